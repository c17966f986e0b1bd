//! French, Spanish, Portuguese, Italian and Romanian names.

use super::culture::{Culture, Origin, Pattern};

/// Cultures of this file.
pub(super) const CULTURES: &[Culture] = &[
    // Surnames: INSEE, births since 1891; given names: INSEE, births of 1900 to 2021, weighted by how many may be
    // alive.
    Culture {
        name: "french",
        origin: Origin::WestEuropean,
        weight: 28,
        language: "fr",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("FR", 800), ("BE", 120), ("CH", 50), ("LU", 30)],
        male: "Jean:324 Michel:197 Philippe/Filip:166 Alain:149 Pierre:146 Nicolas:128 Patrick:125 Christophe:123 Christian:116 Daniel:115 Bernard:110 Éric/Eric/Erik:105 \
               Frédéric/Frederic/Fred:104 Laurent:103 David:101 Stéphane/Stephane:100 Sébastien/Sebastien/Seb:99 Pascal:98 Julien:97 Gérard/Gerard:95 Alexandre/Alex:94 Thierry:94 \
               Jacques:92 Olivier:89 Claude:88 Thomas André/Andre François/Francois Didier Dominique Mathieu/Matthieu Vincent Bruno Mickaël/Mickael/Michaël/Michael Guillaume \
               Jérôme/Jerome Marc Antoine Maxime Jean-Pierre/Jean_Pierre Anthony/Antony Franck/Frank Romain Paul Louis Serge Guy Gilles Kévin/Kevin René/Rene \
               Jérémy/Jeremy/Jérémie/Jeremie Robert Cédric/Cedric Yves Jean-Claude/Jean_Claude Rémi/Remi/Rémy/Remy Benjamin Clément/Clement Lucas Roger Joël/Joel Fabrice Denis \
               Patrice Georges Arnaud Hervé/Herve Sylvain Alexis Ludovic Florian Damien Emmanuel/Manu Cyril/Cyrille Henri/Henry Francis Quentin Marcel Benoît/Benoit Hugo Joseph \
               Raphaël/Raphael Jean-Luc/Jeanluc Fabien Xavier Jonathan Théo/Theo Loïc/Loic Adrien Gilbert Thibault/Thibaut/Thibaud Gabriel Maurice \
               Jean-François/Jean-Francois/Jean_François/Jean_Francois Valentin Charles Grégory/Gregory/Greg Jean-Marc/Jean_Marc Yann/Yan Enzo Yoann/Yohan/Yohann Lionel Raymond \
               Yannick/Yannic Mohamed/Mohammed Baptiste Jean-Michel/Jean_Michel Samuel/Sam Arthur Léo/Leo Nathan Jean-Paul/Jean_Paul Mathis/Mathys Aurélien/Aurelien Jacky/Jackie \
               Richard Roland Jean-Marie/Jean_Marie Jean-Louis/Jean_Louis Victor Simon Jules Mathéo/Matheo/Mattéo/Matteo Axel William Florent Tom Dylan Bertrand Lucien Luc \
               Régis/Regis Noah/Noa Yanis/Yannis José/Jose Jordan Étienne/Etienne Corentin Johan/Johann Jean-Jacques/Jean_Jacques Albert Bastien Tony Gaëtan/Gaetan Maxence Martin \
               Mathias/Matthias Jean-Philippe/Jean_Philippe Adam Maël/Mael Robin Rayan/Ryan Mehdi Hubert Ethan Kylian/Killian Jean-Baptiste/Jean_Baptiste Christopher Karim \
               Dimitri Tristan Jean-Yves/Jean_Yves Geoffrey/Geoffroy Sacha Erwan Alan/Allan Édouard/Edouard Émile/Emile Jimmy Manuel Steven Jean-Christophe/Jean_Christophe \
               Noël/Noel Gaël/Gael Camille Gérald/Gerald Dorian Yvan/Ivan Evan Nolan Noé/Noe Léon/Leon Morgan Yvon Brice Martial Gabin Marius Samy/Sami Max Armand Fernand Antonin \
               Eddy Timéo/Timeo Renaud Ali Grégoire/Gregoire Gauthier/Gautier Teddy Bryan Hugues Lilian Steve Alban Félix/Felix Liam Timothée/Timothee/Tim Esteban Eliott/Elliot \
               Augustin Aymeric Sofiane Rodolphe Rudy Romuald Jason Jean-Charles/Jean_Charles Lorenzo Élie/Elie Rachid Ahmed Pierrick Farid Antonio Tanguy Charly Amine Aaron \
               Lenny Eugène/Eugene Dany Willy Norbert Gaston Samir Yassine Freddy Émilien/Emilien Amaury Titouan Ronan Johnny Boris Youssef Joris Gaspard Jean-Noël/Jean-Noel \
               Alfred Stanislas Edmond Auguste",
        female: "Marie:340 Nathalie/Natalie:125 Isabelle/Isabel:120 Catherine/Katherine:118 Sylvie:118 Françoise/Francoise:109 Monique:105 Martine:102 Christine:90 \
                 Michèle/Michele/Michelle:87 Nicole:83 Anne:82 Valérie/Valerie:82 Jacqueline:80 Sandrine:79 Stéphanie/Stephanie:77 Sophie:77 Véronique/Veronique:76 \
                 Céline/Celine:75 Chantal:73 Danielle/Danièle/Daniele:72 Jeannine/Janine/Jeanine:67 Patricia:67 Christiane:65 Brigitte:64 Annie:64 Julie:62 Corinne/Corine:59 \
                 Aurélie/Aurelie:58 Christelle/Christel:58 Hélène/Helene:58 Laurence:57 Émilie/Emilie:56 Sarah/Sara:56 Karine/Carine:55 Camille:54 Virginie:54 Dominique:54 \
                 Élodie/Elodie:52 Léa/Lea:52 Jeanne Caroline Manon Florence Laëtitia/Laetitia Audrey Laura Cécile/Cecile Claudine Élisabeth/Elisabeth/Elizabeth Claire Chloé/Chloe \
                 Béatrice/Beatrice Lucie Pauline Nadine Colette Delphine Évelyne/Evelyne Mélanie/Melanie Marion Annick Denise Anaïs/Anais Marine Simone/Simonne Yvette Josette \
                 Mathilde Emma Bernadette Josiane Geneviève/Genevieve Muriel/Murielle Charlotte Carole Mireille Fabienne Sandra Pascale Magali/Magalie Jocelyne Louise \
                 Myriam/Miriam Agnès/Agnes Séverine/Severine Sabrina Alice Amandine Thérèse/Therese Alexandra Madeleine Joëlle/Joelle Angélique/Angelique Paulette \
                 Anne-Marie/Anne_Marie Margaux/Margot Liliane Suzanne Juliette Gisèle/Gisele Maryse Andrée/Andree Éliane/Eliane Inès/Ines Sonia Justine Vanessa Amélie/Amelie \
                 Emmanuelle Ginette Clara Océane/Oceane Renée/Renee Odile Fanny Marie-Christine/Marie_Christine Élise/Elise Nadia Morgane Laure Jessica Micheline Estelle Odette \
                 Aline Marie-Thérèse/Marie-Therese/Marie_Thérèse/Marie_Therese Jennifer Jade Francine Eva Cindy Aurore Clémence/Clemence Sabine Mélissa/Melissa Yvonne Marcelle \
                 Maria Marguerite Noémie/Noemie Gaëlle/Gaelle Nelly Ghislaine Raymonde Lisa Arlette Anna Marie-Claude/Marie_Claude Lydie Huguette Coralie Régine/Regine Pierrette \
                 Marie-France/Marie_France Maéva/Maeva Célia/Celia Lola Solange Adeline Sylviane Frédérique/Frederique Maryline/Marilyne Viviane Lucienne Nadège/Nadege Rose Julia \
                 Zoé/Zoe Claude Léna/Lena Georgette Romane Édith/Edith Géraldine/Geraldine Marina Alicia Ludivine Agathe Irène/Irene Lucette Élisa/Elisa Gabrielle Maud/Maude \
                 Roselyne/Roseline Lina Yolande Lucile/Lucille Rachel Elsa Claudette Marie-Hélène/Marie-Helene Ambre Marie-Laure/Marie_Laure Germaine Ophélie/Ophelie Marianne \
                 Alexia Olivia Marie-Claire/Marie_Claire Mauricette Bénédicte/Benedicte Marie-José/Marie-Jose Émeline/Emeline Maryvonne Anne-Sophie/Anne_Sophie Lou \
                 Charlène/Charlene Marie-Pierre/Marie_Pierre Marlène/Marlene Nina Aude Katia Valentine Natacha/Natasha Linda Déborah/Deborah Marjorie Solène/Solene Henriette \
                 Laurie Maëlys/Maelys Lise Lydia Victoria Joséphine/Josephine Lilou Ingrid Charline Cathy Andréa/Andrea Maëlle/Maelle Anita Marie-Françoise/Marie-Francoise \
                 Blandine Fatima Johanna Leïla/Leila Léonie/Leonie Barbara Angèle/Angele Clémentine/Clementine Armelle Clarisse Marthe Noëlle/Noelle Mylène/Mylene Antoinette \
                 Gilberte Adèle/Adele Carla Laurine Kelly Louna Malika Annette Claudie Cynthia Cassandra Axelle Yasmine Marie-Noëlle/Marie-Noelle Perrine Anne-Laure/Anne_Laure \
                 Sylvia",
        surnames: "Martin:36 Bernard:16 Dubois/Du_Bois:15 Thomas:15 Robert:14 Richard:14 Petit:13 Durand/Durant:13 Leroy/Le_Roy:12 Moreau:12 Simon:12 Laurent:11 \
                   Lefebvre/Lefebure:11 Michel:11 Garcia:10 David:9 Bertrand:9 Roux:9 Vincent:9 Fournier:9 Morel:9 Girard:8 André/Andre:8 Lefèvre/Lefevre:8 Mercier:8 \
                   Dupont/Dupond Lambert Bonnet François/Francois Martinez Legrand/Le_Grand Garnier Faure Rousseau Blanc Guérin/Guerin Muller/Müller Henry Roussel Nicolas Perrin \
                   Morin Mathieu/Matthieu Clément/Clement Gauthier/Gautier Dumont Lopez Fontaine Chevalier Robin Masson Sanchez Gérard/Gerard Nguyen Boyer Denis Lemaire Duval \
                   Joly Roger Roche Roy Noël/Noel Meyer/Meyers Lucas Meunier Jean Perez Marchand Dufour Blanchard Marie Barbier Brun Dumas Brunet Schmitt/Schmidt Leroux/Le_Roux \
                   Colin Fernandez Renard Arnaud Rolland Caron Aubert Giraud Leclerc/Le_Clerc Vidal Bourgeois Renaud Lemoine Picard Gaillard Philippe Leclercq Lacroix Fabre \
                   Dupuis Olivier Rodriguez Da_Silva Hubert Louis Charles Guillot Rivière/Riviere Le_Gall/Legall Guillaume Adam Rey Moulin Gonzalez Berger Lecomte/Le_Comte \
                   Ménard/Menard Fleury Deschamps Carpentier Julien Benoît/Benoit Paris Maillard Marchal Aubry Vasseur Renault Jacquet Collet Prévost/Prevost Poirier Charpentier \
                   Royer Huet Baron Dupuy Pons Paul Lainé/Laine Carré/Carre Breton Rémy/Remy Schneider Perrot Guyot Barré/Barre Marty Cousin Le_Goff/Legoff Bailly Hervé/Herve \
                   Évrard/Evrard Boucher Germain Gilbert Étienne/Etienne Leblanc/Le_Blanc Tessier Pierre Lebrun/Le_Brun Millet Besson Antoine Weber Hamon Jacob Monnier Michaud \
                   Bouvier Rodrigues Léger/Leger Bertin Ferreira Gillet Launay Maréchal/Marechal Cohen Ollivier Bouchet Bénard/Benard Daniel Pelletier Reynaud Gomez Weiss Chauvin \
                   Perret Albert Langlois Klein Pasquier Guichard Jacques Mallet Lamy Lévêque/Leveque Marin Humbert Hoarau Payet Delaunay/De_Launay Delattre Delacroix Delorme \
                   Descamps Devaux Dos_Santos Dupré/Dupre Fischer Georges Grondin Guillet Hernandez Imbert Jourdan L'Hostis/Lhostis Lacoste Lagarde Le_Bihan/Lebihan \
                   Le_Guen/Leguen Lebon Levy/Lévy Loiseau Mahé/Mahe Maurice Merle Navarro N'Diaye/Ndiaye Diallo Traoré/Traore Parent Pichon Poulain Raynaud Renou Ribeiro Rossi \
                   Saint-Martin/Saint_Martin Salmon Sauvage Tanguy Verdier Vallet Wagner Zimmermann Peeters Janssens De_Smet D'Hondt/Dhondt",
        stems: "Ab Agn Alb Alk All Amb Ans Arb Arn Arr Aub Aud Aum Aur Avr Bach Bad Bagn Baill Bal Ball Balm Band Bar Barb Bard Barr Bart Bass Bast Baud Baum Bay Bech Bel Bell \
                Ben Berg Bern Berr Bert Bess Bett Bich Bid Bill Bin Bir Biss Blanch Blond Bod Boiss Boll Bon Bonn Bord Borr Boss Bouch Boud Boul Bour Bourd Bourr Bout Bouv Boy \
                Brach Brand Brass Brell Bress Bret Brich Briss Brod Bross Brouss Bruch Brun Brut Buch Buff Bur Buss But Cabr Cad Caill Call Calv Camb Camp Can Cant Cap Card Carn \
                Carp Carr Cart Cass Cast Caud Causs Cav Cay Chab Chaill Chal Chamb Champ Chand Chant Chap Charb Chard Charl Charp Charr Chart Chass Chat Chaum Chauss Chauv Chav \
                Chen Chev Choll Chop Clav Clem Coiff Coll Comb Cond Corb Cord Corm Corn Coss Cott Couch Coud Coul Cour Court Coust Cout Couv Crep Crest Croch Cros Cuss Cuv Dagn \
                Dall Dan Dand Dard Darr Dauch Dav Delm Den Derr Desm Dev Dod Doll Donn Dor Doss Doubl Dour Dout Drap Drou Dub Duch Duf Dum Dur Duss Duv Esp Estr Etch Fabr Fagn \
                Fall Farr Fauch Faur Fav Fay Fell Fen Ferr Feuill Fich Fill Flam Fleur Flor Foll Font Forest Forn Fort Fouch Foul Fouss Fram Frap Frem Fress Frich From Gab Gach \
                Gad Gagn Gaill Gal Gall Gamb Gand Gar Gard Garr Gass Gast Gat Gaub Gaud Gaul Gauss Gav Gay Gend Gen Gerb Germ Gib Gill Gir God Gomb Gond Gorr Goub Gouj Goul Gour \
                Gouss Gout Grand Grass Grav Grell Gren Grim Gross Guib Guich Guill Guim Guin Guit Haill Ham Hard Harr Haud Herb Houd Houss Hum Hur Jabl Jacq Jaill Jal Jamm Jan \
                Janv Jarr Jaub Jaum Joll Jonch Joub Jouff Jourd Jouss Jouv Juss Labr Lach Lafarg Lagn Lall Lam Lamb Land Lang Lann Lant Larr Lass Latt Laud Laur Lav Lebr Lem Lev \
                Lib Lign Lim Loch Lomb Long Lorr Loub Louv Mach Mad Magn Maill Maiss Mal Mall Malv Man Mand Mang Mann Mans Mar Marc Marg Marr Mart Mass Math Maub Maud Maur Maz \
                Mell Men Mer Merl Mess Mett Mich Mign Mill Min Mir Miss Moll Monn Mont Mor Morr Moss Mott Mouch Moul Mour Mouss Mout Nall Narb Nav Ner Niv Noir Norm Nouv Odd Orl \
                Pag Paill Pall Pann Pant Par Pasc Pass Past Pat Paul Pech Pell Penn Per Pern Perr Pess Pet Pich Pill Pin Plan Plant Plass Poch Poiss Pomm Pont Port Poss Pott \
                Pouch Pouj Poul Pour Prad Prov Prud Rab Raff Rag Raim Ramb Ran Rass Rav Ray Reb Regn Rem Ren Rev Rib Rich Rig Riv Rob Roch Rod Roll Rom Ronc Ross Rouch Roul Rouss \
                Rouv Roz Ruff Sabl Saill Salv Sam Sand Sap Sarr Sass Sauss Sauv Sav Seg Sell Sen Serr Sev Sib Sign Sim Soub Souch Soul Tabl Taill Tall Tar Tard Tass Teill Terr \
                Test Teyss Thib Tholl Till Tiss Torr Touch Tour Touss Trad Trem Troch Tron Trouill Turl Vach Vaill Val Vall Vann Var Varr Vass Vaud Vauth Vav Verd Vern Verr Vess \
                Vial Vid Vign Vill Vin Viss Viv Voll Voss Vuill",
        endings: "ard at aud ault aux eau eaux el elet elier elin elle ellier elot enet er eret eron et eteau ette ey ier ière ieux illard illaud illon illot in ineau inet ion \
                  iot ois on onnet onnier ot oteau otin ou oux oy uet emont eville as al ac",
        tail_per_mille: 890,
    },
    // Surnames and given names: Instituto Nacional de Estadística, residents of Spain in 2015.
    Culture {
        name: "spanish",
        origin: Origin::WestEuropean,
        weight: 26,
        language: "es",
        script: "Latn",
        pattern: Pattern::TwoSurnames,
        nationalities: &[("ES", 600), ("CO", 120), ("EC", 80), ("MX", 80), ("AR", 70), ("PE", 50)],
        male: "Antonio:332 José/Jose/Pepe:299 Manuel/Manolo:288 Francisco/Paco:247 Juan:171 David:167 José_Antonio/Jose_Antonio:147 Javier:141 José_Luis/Jose_Luis:140 \
               Francisco_Javier:134 Daniel/Dani:134 Jesús/Jesus:133 Carlos:130 Miguel:119 Alejandro:117 José_Manuel/Jose_Manuel:114 Rafael/Rafa:114 Pedro:110 \
               Miguel_Ángel/Miguel_Angel:106 Ángel/Angel:106 José_María/Jose_Maria:101 Fernando:98 Pablo:97 Luis:94 Sergio:94 Jorge Alberto Juan_Carlos Juan_José/Juan_Jose/Juanjo \
               Álvaro/Alvaro Diego Adrián/Adrian Raúl/Raul Juan_Antonio Enrique/Quique Ramón/Ramon Iván/Ivan Vicente Rubén/Ruben Óscar/Oscar Andrés/Andres Joaquín/Joaquin \
               Juan_Manuel/Juanma Santiago/Santi Eduardo/Edu Víctor/Victor Roberto Jaime Francisco_José/Francisco_Jose Mario Ignacio/Nacho Alfonso Marcos Salvador Ricardo Jordi \
               Emilio Cristian/Christian Julián/Julian Guillermo Julio Gabriel Tomás/Tomas Agustín/Agustin José_Miguel/Jose_Miguel Hugo Marc Gonzalo José_Ramón/Jose_Ramon \
               Félix/Felix Joan Nicolás/Nicolas Ismael Samuel Martín/Martin Josep Mariano Aitor Juan_Francisco Domingo Alfredo José_Carlos/Jose_Carlos Sebastián/Sebastian \
               Héctor/Hector César/Cesar Felipe Jonathan/Jonatan Iker José_Ángel/Jose_Angel José_Ignacio/Jose_Ignacio Víctor_Manuel/Victor_Manuel Álex/Alex Luis_Miguel Gregorio \
               Rodrigo José_Francisco/Jose_Francisco Lucas Juan_Luis Eric/Erik Albert Xavier Lorenzo Esteban Cristóbal/Cristobal Antonio_José/Antonio_Jose Arturo Eugenio Borja \
               Pau José_Javier/Jose_Javier Juan_Miguel Jesús_María/Jesus_Maria Antonio_Jesús/Antonio_Jesus Jaume Francisco_Manuel Aarón/Aaron Valentín/Valentin Isaac \
               Germán/German Pedro_José/Pedro_Jose José_Vicente/Jose_Vicente Mateo Abel Asier Joel Moisés/Moises Adolfo Juan_Ramón/Juan_Ramon Mikel Sergi Juan_Pedro Benito Isidro \
               Manuel_Jesús/Manuel_Jesus Íñigo/Inigo Unai Ernesto Bernardo Gerardo Darío/Dario Izan Gerard Carmelo Miquel Jon Pascual Israel Federico Oriol Francesc Pol Omar Eloy \
               Arnau Bruno Bartolomé/Bartolome José_Alberto/Jose_Alberto Marcelino Josep_Maria Juan_Jesús/Juan_Jesus Luis_Alberto Fermín/Fermin Pere Benjamín/Benjamin Iñaki/Inaki \
               Aurelio Marco Lluís/Lluis Antoni Adrià/Adria Elías/Elias Roger Carles Pedro_Antonio Kevin Matías/Matias Marco_Antonio Juan_Pablo Alonso Eusebio \
               Ángel_Luis/Angel_Luis Jacinto Juan_Ignacio Carlos_Alberto Victoriano Guillem Jerónimo/Jeronimo Ander Alexander Isidoro Román/Roman Gustavo Martí/Marti Saúl/Saul \
               Xabier Teodoro Gorka Dionisio Ferran Blas Abraham Damián/Damian Cándido/Candido Luis_Fernando Juan_Bautista Florencio Justo Armando Santos Enric Ginés/Gines \
               Leonardo Aleix Emiliano Serafín/Serafin Yeray Óliver/Oliver Faustino Julen Máximo/Maximo Fidel Ramiro Amador Jairo Claudio Julio_César/Julio_Cesar Edgar Rogelio \
               Eneko Simón/Simon Luciano Modesto Florentino Jacobo Ildefonso Ezequiel Paulino Avelino Segundo Bryan/Brayan John/Jhon Nelson Edwin Wilson Freddy Wilmer",
        female: "María_Carmen/Maria_Carmen/María_del_Carmen/Mari_Carmen/Maria_del_Carmen:303 María/Maria:288 Carmen:189 Josefa/Pepa:136 Isabel/Ysabel:127 Ana_María/Ana_Maria:126 \
                 María_Teresa/Maria_Teresa/Maite:122 María_Pilar/Maria_Pilar/María_del_Pilar/Maria_del_Pilar:121 María_Dolores/Maria_Dolores:120 Ana:116 Laura:115 \
                 María_Ángeles/Maria_Angeles/María_de_los_Ángeles/Maria_de_los_Angeles:104 Cristina:104 Francisca/Paqui:104 Dolores/Lola:103 Marta/Martha:101 Antonia:100 \
                 María_Isabel/Maria_Isabel/Maribel:95 María_José/Maria_Jose:93 Lucía/Lucia:86 María_Luisa/Maria_Luisa/Marisa:77 Sara:73 Elena:73 Pilar/Pili:72 Paula:72 \
                 Concepción/Concepcion/Concha:72 Manuela:68 Rosa_María/Rosa_Maria:67 Raquel:67 Mercedes/Merche:67 María_Jesús/Maria_Jesus/Chus:64 Rosario:59 Juana:59 Teresa:58 \
                 Beatriz/Bea:56 Encarnación/Encarnacion:56 Silvia/Sylvia:55 Nuria/Núria:55 Julia:54 Montserrat/Montse:52 Irene Patricia Rosa Alba Andrea Rocío/Rocio Mónica/Monica \
                 María_Mar/Maria_Mar/María_del_Mar/Maria_del_Mar Ángela/Angela Alicia Sonia Sandra Esther/Ester Susana Marina Margarita Yolanda/Iolanda Natalia \
                 María_Josefa/Maria_Josefa María_Rosario/Maria_Rosario/María_del_Rosario/Maria_del_Rosario Inmaculada/Inma Eva María_Mercedes/Maria_Mercedes Ana_Isabel \
                 Vanesa/Vanessa Claudia Ángeles/Angeles Miriam/Míriam/Mirian Noelia Verónica/Veronica Gema/Gemma Carla Amparo Carolina María_Rosa/Maria_Rosa \
                 María_Victoria/Maria_Victoria Nerea Lidia/Lydia Sofía/Sofia Eva_María/Eva_Maria María_Concepción/Maria_Concepcion Lorena Ana_Belén/Ana_Belen Victoria Inés/Ines \
                 María_Elena/Maria_Elena María_Antonia/Maria_Antonia Catalina Consuelo María_Soledad/Maria_Soledad/Marisol \
                 María_Nieves/Maria_Nieves/María_de_las_Nieves/Maria_de_las_Nieves Emilia Luisa Celia Gloria Olga Daniela Aurora Esperanza Alejandra Milagros Josefina \
                 María_Cristina/Maria_Cristina Elisabet/Elisabeth/Elizabeth Fátima/Fatima Ainhoa Virginia María_Luz/Maria_Luz Clara Purificación/Purificacion/Puri Anna Lourdes \
                 Begoña/Begona Judith/Judit Isabel_María/Isabel_Maria María_Belén/Maria_Belen Martina Estefanía/Estefania Blanca Magdalena Adriana Elisa Asunción/Asuncion Vicenta \
                 Matilde Araceli María_Paz/Maria_Paz Remedios Belén/Belen Leire/Leyre Trinidad Elvira Soledad Natividad Tamara Paloma Ascensión/Ascension Rebeca \
                 María_Cruz/Maria_Cruz Almudena Felisa Laia Mireia Nieves Jessica/Yésica/Yesica Rafaela Noemí/Noemi Adela Tania María_Eugenia/Maria_Eugenia Amalia Amelia Ariadna \
                 Juana_María/Juana_Maria Ramona Diana Emma María_Rocío/Maria_Rocio Carmen_María/Carmen_Maria Carlota Joaquina Aitana Leonor Valeria Amaia/Amaya Petra Mariana \
                 Bárbara/Barbara Guadalupe Leticia Valentina Juliana Ainara Noa Cecilia Agustina Rosalía/Rosalia Jennifer/Yénifer/Yenifer Lara Arantxa/Aranzazu Sheila Estrella \
                 Adoración/Adoracion Aroa Gabriela Berta Alexandra Soraya Ruth Candela Eugenia Nadia Aída/Aida Eulalia Erika Herminia Naiara Enriqueta Nora Estela Paola Macarena \
                 Elsa Tatiana Piedad Mar Jimena/Ximena Gregoria Yaiza Florentina Aina Saray Aurelia África/Africa Itziar Joana Cándida/Candida Sagrario Caridad Rita Meritxell \
                 Desirée/Desiree Iria Ane Tomasa Águeda/Agueda Neus Violeta Candelaria Azucena Luz_Marina Nancy Blanca_Nieves Gladys Martha_Cecilia Flor Yuliana",
        surnames: "García/Garcia:316 González/Gonzalez/Gonzales:200 Rodríguez/Rodriguez:199 Fernández/Fernandez:197 López/Lopez:187 Martínez/Martinez:179 Sánchez/Sanchez:176 \
                   Pérez/Perez:167 Gómez/Gomez:106 Martín/Martin:105 Jiménez/Jimenez:84 Ruiz:79 Hernández/Hernandez:77 Díaz/Diaz:73 Moreno:69 Muñoz/Munoz:61 Álvarez/Alvarez:60 \
                   Romero:47 Alonso:43 Gutiérrez/Gutierrez:42 Navarro:38 Torres:36 Domínguez/Dominguez:34 Vázquez/Vazquez/Vásquez/Vasquez:34 Ramos:31 Gil Ramírez/Ramirez Serrano \
                   Blanco Molina Morales Suárez/Suarez Ortega Delgado Castro Ortiz Rubio Marín/Marin Sanz Núñez/Nunez Iglesias Medina Garrido Cortés/Cortes Castillo Santos Lozano \
                   Peña/Pena Guerrero Cano Prieto Méndez/Mendez Calvo Cruz Gallego Vidal León/Leon Márquez/Marquez Herrera Flores Cabrera Campos Vega Fuentes Díez/Diez Carrasco \
                   Caballero Nieto Reyes Aguilar Pascual Herrero Santana Lorenzo Montero Hidalgo Giménez/Gimenez Ibáñez/Ibanez Ferrer Durán/Duran Santiago Vicente Benítez/Benitez \
                   Mora Arias Vargas Carmona Crespo Román/Roman Pastor Espinosa/Espinoza Soto Sáez/Saez Velasco Moya Soler Esteban Parra Bravo Gallardo Rojas Pardo Merino Franco \
                   Lara Izquierdo Rivas Rivera Casado Camacho Arroyo Redondo Vera Rey Silva Galán/Galan Luque Otero Montes Sierra Ríos/Rios Segura Carrillo \
                   de_la_Fuente/De_la_Fuente/Lafuente Marcos Martí/Marti Soriano Mendoza Bernal Robles Vila Valero de_la_Torre/De_la_Torre/Latorre Heredia Expósito/Exposito \
                   Palacios Macías/Macias Benito Varela Guerra Andrés/Andres Roldán/Roldan Bueno Mateo Contreras Villar Pereira Miranda Guillén/Guillen Mateos Escudero Aguilera \
                   Casas Aparicio Menéndez/Menendez Rivero Estévez/Estevez Padilla Beltrán/Beltran Gálvez/Galvez Calderón/Calderon Rico Gracia Jurado Conde Abad Salas Quintana \
                   Plaza Acosta Aranda Bermúdez/Bermudez Blázquez/Blazquez Roca Salazar Guzmán/Guzman Santamaría/Santamaria Miguel Costa Manzano Villanueva Serra Cuesta Hurtado \
                   Tomás/Tomas Trujillo Rueda Ávila/Avila Pacheco Simón/Simon Mesa Pons Lázaro/Lazaro del_Río/del_Rio/Del_Río/Del_Rio Sancho Escobar Millán/Millan Luna \
                   Alarcón/Alarcon Zamora Blasco Castaño/Castano Salvador Bermejo Ballesteros Paredes Valverde Maldonado Antón/Anton Bautista Valle Ponce Oliva \
                   de_la_Cruz/De_la_Cruz/Delacruz Lorente Cordero Rodrigo Juan Montoya Collado Mas Pozo Murillo Cuevas Quesada Barroso Marco Barrera Ros Ordóñez/Ordonez Puig Saiz \
                   Chaves/Chávez/Chavez Aguirre Ojeda Etxebarria/Echevarría/Echeverría/Echevarria/Echeverria Cárdenas/Cardenas Saavedra Piñeiro/Pineiro Zambrano Goñi/Goni Quispe \
                   Restrepo Mamani Huamán/Huaman Sáenz_de_Santamaría/Saenz_de_Santamaria",
        stems: "Ab Agr Al Alb Albarr Ald Alm Almend Alt Alv Am Amar And Ant Ar Arb Ard Arell Arm Arn Arr Arrib Art Asp Ast Av Bal Ball Band Bañ Bar Barb Barr Bas Bast Bat Becerr \
                Bel Bell Benav Berm Bern Berr Bert Bod Bol Bor Borr Brav Brit Buitr Burr Bust Cab Cad Cald Call Calv Cam Camp Can Canal Cand Cant Cañ Cañav Cap Carb Card Carr \
                Carrasc Cart Cas Cast Castell Cebr Ced Cerd Cerr Cerv Cham Chav Chinch Cob Col Coll Colm Cord Corn Corr Corral Cort Cosc Cot Crist Cub Cuend Cuerv Culebr Dav Del \
                Dom Don Dor Dur Elv Encin Enr Escal Escob Escrib Esp Espad Espart Espin Estrad Fab Faj Fan Fern Ferr Figuer Flor Font Fraj Fresn Fuent Gad Gal Gall Gam Gand Gar \
                Garb Garr Gat Gav Gom Gord Gorr Gran Granad Gren Guad Guard Guij Guin Hel Herm Herr Hin Hoj Hom Horn Hort Hoy Huert Hurt Ibarr Infant Iriart Jab Jar Jaram Jim \
                Jord Jov Jun Lam Land Lar Larr Last Lav Led Legan Len Ler Lim Lin Llam Llan Llor Lob Lom Lop Lor Los Luc Lud Lum Madr Maj Mal Mall Man Mand Manj Manr Mañ Mar \
                Marañ Mart Mat Mayor Med Mel Mell Mend Mer Merl Mestr Mill Min Mir Mol Molin Mon Monast Mond Montalb Montan Mor Morat Morcill Morr Mosc Mosquer Mot Mur Nab Nar \
                Narv Nav Navarr Nebr Nog Nogal Nov Ol Olib Olm Oliv Ont Ord Orell Orn Ort Osor Ot Pab Padr Paj Pal Palom Pan Par Pard Parr Past Patr Pedr Pel Pell Peñ Peñalv Per \
                Peral Perd Pic Pim Pin Piñ Piz Plat Polv Pom Port Porr Pos Pov Prad Prend Puert Pulg Quem Quij Quin Quir Rab Ram Ranch Rasc Raj Reb Rebol Red Regal Regu Reinos \
                Ren Requ Ret Rib Rinc Riof Riv Rob Rod Rom Ronc Ros Rub Rued Saav Sab Salam Salced Sald Salm Salv Sand Sant Sarm Sarr Saust Seb Segov Semp Sent Ser Sev Sil Simar \
                Sob Sol Solan Som Sor Sot Tab Taj Tal Tam Tap Tard Tej Tel Ten Terr Tol Tom Tor Torn Torr Tort Tosc Trev Tron Tud Urb Urr Us Val Valb Vald Valdes Valdiv Vall Var \
                Vaqu Vel Vend Vent Verd Vidr Vil Villal Villam Villar Viv Yep Zabal Zald Zam Zapat Zarr Zubi",
        endings: "ada ado al ales ana ano ar ares as eda edo eira ejo ejos elo eña eño eras ero eros eta ete ez illa illas illo illos ín ina ino iño ón ona osa oso uela uelo \
                  uelos",
        tail_per_mille: 530,
    },
    // Surnames: Sociedade Portuguesa de Informação Económica, 2004, halved, since a person bears about two; given
    // names: IBGE, census of Brazil, 2010.
    Culture {
        name: "portuguese",
        origin: Origin::WestEuropean,
        weight: 20,
        language: "pt",
        script: "Latn",
        pattern: Pattern::TwoSurnames,
        nationalities: &[("PT", 650), ("BR", 300), ("AO", 50)],
        male: "José/Jose/Zé/Ze:614 João/Joao:318 António/Antonio/Antônio:275 Manuel/Manoel Francisco/Chico:189 Carlos Luís/Luis/Luiz Paulo Pedro Fernando Joaquim/Quim Jorge \
               Rui/Ruy Miguel Nuno Ricardo Tiago/Thiago Bruno Hugo Mário/Mario Vítor/Vitor/Victor André/Andre Daniel Sérgio/Sergio Filipe/Felipe Diogo Gonçalo/Goncalo Rafael \
               Domingos Álvaro/Alvaro Armando Alberto Eduardo Marco Gabriel Augusto Américo/Americo Adelino Armindo Alexandre Henrique Rodrigo Duarte Fábio/Fabio David/Davi \
               Hélder/Helder/Élder/Elder Artur/Arthur Júlio/Julio Jaime Raul Ramiro Vasco Lucas Marcos Marcelo Renato Roberto Leandro Guilherme Bernardo Tomás/Tomas/Thomaz Afonso \
               Martim Santiago Simão/Simao Salvador Lourenço/Lourenco Samuel Emanuel Agostinho Abílio/Abilio Avelino Adriano Aníbal/Anibal Albino Alfredo Arlindo Arnaldo Alcino \
               Amadeu Amândio/Amandio Amílcar/Amilcar Anselmo Aurélio/Aurelio Baltazar Belmiro Benjamim Bento Boaventura Caetano Camilo Casimiro Celestino Celso César/Cesar \
               Cláudio/Claudio Constantino Cristiano Custódio/Custodio Delfim Dinis/Diniz Edgar Elias Elísio/Elisio Ernesto Estêvão/Estevao Eugénio/Eugenio/Eugênio \
               Eusébio/Eusebio Evaristo Ezequiel Feliciano Félix/Felix Fausto Firmino Flávio/Flavio Florindo Frederico Germano Gil Gilberto Guilhermino Gustavo Hermínio/Herminio \
               Hilário/Hilario Horácio/Horacio Humberto Igor Ilídio/Ilidio Inácio/Inacio Isaías/Isaias Isidro Ivo Jacinto Jerónimo/Jeronimo/Jerônimo João_Carlos/Joao_Carlos \
               João_Paulo/Joao_Paulo João_Pedro/Joao_Pedro Joel Jonas José_António/Jose_Antonio José_Carlos/Jose_Carlos José_Luís/Jose_Luis José_Manuel/Jose_Manuel \
               José_Maria/Jose_Maria Juvenal Laurindo Leonel Leonardo Lino Luciano Luís_Filipe/Luis_Filipe Luís_Miguel/Luis_Miguel Manuel_António/Manuel_Antonio Marcelino \
               Mateus/Matheus Maurício/Mauricio Mauro Maximino Micael/Michael Moisés/Moises Narciso Nélson/Nelson Norberto Octávio/Octavio/Otávio/Otavio Olívio/Olivio Orlando \
               Óscar/Oscar Osvaldo/Oswaldo Patrício/Patricio Paulo_Jorge Pedro_Miguel Plácido/Placido Porfírio/Porfirio Quintino Reinaldo Rogério/Rogerio Romeu Ruben/Rúben Rufino \
               Saúl/Saul Sebastião/Sebastiao Serafim Severino Silvério/Silverio Silvino Teodoro Teófilo/Teofilo Tomé/Tome Torcato Ulisses Valdemar/Waldemar Valentim Valter/Walter \
               Vicente Virgílio/Virgilio Vitorino Wilson Xavier Zacarias Rui_Manuel Carlos_Alberto Fernando_Manuel Kevin Enzo Wagner/Vágner/Vagner Anderson Edson Luiz_Carlos \
               Antônio_Carlos/Antonio_Carlos",
        female: "Maria:1203 Ana:317 Isabel Paula Teresa/Thereza Sandra Carla Cristina/Christina Maria_de_Fátima/Maria_de_Fatima/Fátima/Fatima Sónia/Sonia/Sônia Helena Rosa \
                 Catarina/Catharina Joana Maria_da_Conceição/Maria_da_Conceicao/Conceição/Conceicao Susana/Suzana Patrícia/Patricia Marta Inês/Ines Sofia/Sophia Sara \
                 Maria_José/Maria_Jose/Zezinha Beatriz Rita Mariana Ana_Paula Cláudia/Claudia Maria_de_Lurdes/Lurdes/Lourdes Mónica/Monica/Mônica Margarida Andreia/Andréia \
                 Luísa/Luisa/Luiza Fernanda Vera Raquel Ana_Maria Anabela Alexandra Maria_Manuela Manuela Carolina Maria_Teresa Daniela Diana Tânia/Tania Filipa Liliana \
                 Cátia/Catia/Kátia/Katia Elisabete/Elizabete Vanessa Bruna Francisca Leonor Matilde Maria_do_Carmo Graça/Graca Maria_da_Graça/Maria_da_Graca Natália/Natalia Olga \
                 Ana_Cristina Ana_Isabel Adelaide Adelina Adriana Albertina Alda Alice Alzira Amália/Amalia Amélia/Amelia Angelina Ângela/Angela Antónia/Antonia/Antônia Arminda \
                 Aurora Ana_Rita Ana_Sofia Ana_Catarina Ana_Luísa/Ana_Luisa Augusta Aurélia/Aurelia Bárbara/Barbara Benedita Berta/Bertha Branca Camila Carlota Carmen \
                 Cármen_Lúcia/Carmen_Lucia Cecília/Cecilia Celeste Célia/Celia Celina Clara Clarisse/Clarice Constança/Constanca Dália/Dalia Débora/Debora Delfina Deolinda Dina \
                 Dora Dulce Eduarda Elisa Elsa/Elza Elvira Ema/Emma Emília/Emilia Ermelinda Esmeralda Estela Ester/Esther Eugénia/Eugenia/Eugênia Eunice Eva Fabiana Felicidade \
                 Filomena Flora Florinda Gabriela Gisela Glória/Gloria Gorete/Goretti Gracinda Guilhermina Guiomar Hermínia/Herminia Hortense Idalina Ilda/Hilda Irene Íris/Iris \
                 Isaura Ivone Jacinta Jéssica/Jessica Joaquina Jorgina Josefa Josefina Judite/Judith Júlia/Julia Juliana Lara Laura Laurinda Lídia/Lidia Lígia/Ligia Lúcia/Lucia \
                 Luciana Lucília/Lucilia Lucinda Ludovina Luana Madalena Mafalda Mara Márcia/Marcia Maria_Alice Maria_Amélia/Maria_Amelia Maria_Antónia/Maria_Antonia Maria_Clara \
                 Maria_Eduarda Maria_Emília/Maria_Emilia Maria_Fernanda Maria_Helena Maria_Inês/Maria_Ines Maria_Isabel Maria_João/Maria_Joao Maria_Luísa/Maria_Luisa Maria_Odete \
                 Maria_Rosa Mariana_Filipa Marina Marisa/Mariza Marlene Melissa Micaela/Michaela Miriam Natércia/Natercia Nádia/Nadia Noémia/Noemia/Noêmia Odete/Odette \
                 Ofélia/Ofelia Olinda Olívia/Olivia Otília/Otilia Palmira Perpétua/Perpetua Piedade Preciosa Regina Rosalina Maria_do_Rosário/Maria_do_Rosario/Rosário/Rosario \
                 Rosária/Rosaria Rute/Ruth Sílvia/Silvia Silvina Solange Telma/Thelma Umbelina Valentina Valéria/Valeria Virgínia/Virginia Vitória/Vitoria/Victória/Victoria \
                 Viviana Yara/Iara Zélia/Zelia Zulmira Aline Fabíola/Fabiola Simone Larissa Letícia/Leticia",
        surnames: "Silva/da_Silva:472 Santos/dos_Santos:298 Ferreira:262 Pereira:244 Oliveira/d'Oliveira:186 Costa/da_Costa:184 Rodrigues/Rodriguez:178 Martins:162 \
                   Jesus/de_Jesus:150 Sousa/Souza/de_Sousa:148 Fernandes/Fernandez:141 Gonçalves/Goncalves:138 Gomes/Gomez:128 Lopes/Lopez:126 Marques/Marquez:126 Alves/Alvez:118 \
                   Almeida/d'Almeida/de_Almeida:114 Ribeiro:114 Pinto:104 Carvalho/de_Carvalho:98 Teixeira:84 Moreira:77 Correia/Corrêa/Correa:76 Mendes/Mendez:70 Nunes/Nunez:66 \
                   Soares/Soarez Vieira Monteiro Cardoso/Cardozo Rocha/da_Rocha Neves/das_Neves Coelho Cruz/da_Cruz Cunha/da_Cunha Pires Duarte Reis/dos_Reis Simões/Simoes \
                   Antunes Matos/de_Matos Fonseca/da_Fonseca Machado Araújo/Araujo/de_Araújo/de_Araujo Barbosa/Barboza Tavares Lourenço/Lourenco Castro/de_Castro Figueiredo \
                   Azevedo/de_Azevedo Freitas/de_Freitas Dias Ramos Lima/de_Lima Campos Leite Melo/Mello/de_Melo Magalhães/Magalhaes Henriques Pinheiro Baptista/Batista Borges \
                   Macedo Nogueira Brito/de_Brito Miranda Barros/de_Barros Faria Andrade/de_Andrade Nascimento/do_Nascimento Morais/Moraes Moura Esteves Abreu/de_Abreu \
                   Amaral/do_Amaral Guerreiro Branco Garcia Vaz Domingues Valente Paiva Leal Torres Sá/Sa/de_Sá/de_Sa Carneiro Guimarães/Guimaraes Vicente Matias Sampaio Pacheco \
                   Pimentel Salgado Bastos Aguiar Cabral Medeiros Raposo Serra Viegas Bento Queirós/Queiros/Queiroz Rosa/da_Rosa Vasconcelos Sequeira Maia Mota/Motta Coutinho \
                   Trindade Gaspar Caetano Neto Lobo Rebelo Marinho Xavier Afonso Ventura Loureiro Carmo/do_Carmo Graça/Graca Assunção/Assuncao \
                   Conceição/Conceicao/da_Conceição/da_Conceicao Encarnação/Encarnacao Luz/da_Luz Pestana Câmara/Camara Gouveia Camacho Furtado Arruda Bettencourt/Bitencourt \
                   Ávila/Avila Ornelas Teles/Telles Bernardo Veiga/da_Veiga Godinho Galvão/Galvao Fialho Palma Guerra Mestre Mendonça/Mendonca Franco Cordeiro Louro Lemos \
                   Salvador Cerqueira Peixoto Barreto Barreiros Barroso Bessa Brandão/Brandao Calado Caldeira Carreira Casimiro Coimbra Dinis/Diniz Durão/Durao Estrela \
                   Falcão/Falcao Félix/Felix Fontes Frade Frazão/Frazao Gama/da_Gama Gameiro Geraldes Gil Goulart Horta Inácio/Inacio Jorge Lacerda Leitão/Leitao Lino Lisboa \
                   Madeira Malheiro Marçal/Marcal Martinho Mateus Mesquita Moniz Montenegro Moreno Moutinho Noronha Novais Osório/Osorio Paixão/Paixao Pais/Paes Patrício/Patricio \
                   Paulino Paulo Pedrosa Pimenta Pinho Portela Proença/Proenca Quaresma Quintela Resende/Rezende Rego/do_Rego Rosário/Rosario/do_Rosário/do_Rosario Rosado Ruivo \
                   Santana/Sant'Ana/Sant'Anna Saraiva Seabra Serrano Serrão/Serrao Sobral Souto Tomás/Tomas Vale/do_Vale Valadares Varela Vargas Vidal Vilaça/Vilaca Vilela \
                   Espírito_Santo/Espirito_Santo Castelo_Branco/Castelo-Branco Corte-Real/Corte_Real Vilas-Boas/Vilas_Boas/Villas-Boas Domingos Feliciano Zacarias",
        stems: "Alb Ald Alm Alv Amor And Arr Arrud Av Bac Bal Bald Bar Barr Bat Bel Bern Bic Bol Bord Bot Brag Brit Cab Cabr Cald Cam Camp Can Cand Cant Car Carr Cart Carval Cas \
                Casal Cast Castanh Cav Cerd Cerv Chav Cid Cob Col Cord Corr Cort Cout Crist Curr Dam Dor Esp Espad Espinh Far Fer Ferr Fid Fig Figueir Font Form Forn Fort Frag \
                Freit Fund Gal Gam Gand Garr Gat God Gond Gord Gouv Gralh Gran Grad Guard Guim Herd Jard Lam Lanç Land Lar Laranj Lav Ler Lim Lob Lom Lour Lous Mac Madur Maj Mal \
                Malh Man Mang Mar Marr Mart Mat Med Mel Mend Mer Mesqu Mil Mir Mon Mont Mor Moss Mour Murt Nat Nav Nobr Nog Nor Nov Oliv Our Out Pad Pal Palh Palm Pard Parr Past \
                Patr Pedr Penh Per Perd Pesqu Pim Pinh Port Pov Pous Prat Prad Quint Quinteir Ram Ran Rapos Reb Red Regal Rod Roqu Ros Sabr Sal Salg Salv Samp Sand Sant Sard Seab \
                Seix Sepulv Ser Serr Sever Silv Sobr Sob Sol Sous Souz Tab Tam Tav Teix Ter Torr Tour Trav Trind Val Vald Valad Var Vasc Vel Vent Ver Verd Verm Vian Vid Vil Vilar \
                Vin",
        endings: "ada ado ais al ana ano ão ares eda edo eira eiras eiro eiros ela elo elos ido ilha ilho inha inho ino ões osa oso ote ura",
        tail_per_mille: 200,
    },
    // Surnames: telephone directories (cognomix.it); given names: directories of Pagine Sì!, 2014, and De Felice, Nomi
    // d'Italia.
    Culture {
        name: "italian",
        origin: Origin::WestEuropean,
        weight: 25,
        language: "it",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("IT", 950), ("CH", 50)],
        male: "Giuseppe/Beppe/Pino:590 Antonio:440 Giovanni/Gianni:390 Francesco:310 Mario Luigi/Gigi Salvatore/Totò/Toto Angelo Vincenzo/Enzo Marco Roberto Andrea Pietro/Piero \
               Domenico/Mimmo Carlo Paolo Alessandro/Sandro Stefano Michele Franco Giorgio Bruno Claudio Maurizio Sergio Massimo Luca Fabio Matteo Davide Luciano Lorenzo Simone \
               Riccardo Alberto Raffaele/Lello Giancarlo Daniele Gianluca Enrico Renato Nicola Massimiliano Gennaro Emanuele Pasquale Federico Filippo Mauro Walter/Valter Aldo \
               Fabrizio Alessio Tommaso Guido Cristian/Christian Gabriele Ettore Gianfranco Jacopo/Iacopo Leonardo Diego Giacomo Mattia Rocco Umberto Silvio Ugo Gaetano/Tano \
               Carmine Renzo Dario Gino Cosimo Sebastiano Valerio Giulio Ivan Pierluigi/Pier_Luigi Benito Rosario Adriano Ernesto Edoardo Calogero/Lillo Ciro Agostino Alfredo \
               Nicolò/Niccolò/Nicolo/Niccolo Cesare Danilo Gianpaolo/Giampaolo Gerardo Samuele Attilio Armando Ignazio Benedetto Oreste Emilio Alfonso Donato Gianmarco/Giammarco \
               Piergiorgio/Pier_Giorgio Vittorio Loris Manuel Mirko/Mirco Moreno Denis Omar Fausto Corrado Manlio Marcello Egidio Eugenio Eros Giampiero/Gianpiero \
               Gianpietro/Giampietro Biagio Santo Sante Vito Arturo Dino Romano Remo Rino Tullio Tiziano Nino Nunzio Orazio Osvaldo Otello Ottavio Palmiro Primo Quinto Raimondo \
               Rodolfo Romeo Rolando Ruggero/Ruggiero Severino Silvano Virgilio Vitantonio Vittorino Zeno Alvaro Amedeo Amerigo Anselmo Antonino Arcangelo Arnaldo Battista \
               Bartolomeo Bernardo Camillo Cataldo Celestino Costantino Cristiano Damiano Demetrio Elio Elia Enea Ermanno Erminio Ezio Fedele Felice Ferdinando Fernando Fiorenzo \
               Flavio Fortunato Fulvio Gavino Gaspare Germano Gian_Carlo Giambattista/Giovanni_Battista/Gianbattista Girolamo Giuliano Guglielmo Gualtiero Igor Italo Ivano \
               Lamberto Lino Livio Ludovico Martino Michelangelo Natale Natalino Nazzareno/Nazareno Nello Nevio Norberto Olindo Oscar Patrizio Pierangelo Pierpaolo/Pier_Paolo Pio \
               Raul Saverio Sirio Achille Teodoro Thomas Ubaldo Valentino Daniel Kevin Nathan",
        female: "Maria:550 Anna Francesca Giuseppina/Pina:224 Rosa:207 Angela Giovanna/Gianna:196 Teresa Laura Lucia Carmela/Melina Caterina Paola Antonella Antonietta Elena Rita \
                 Daniela Carla Sara/Sarah Franca Patrizia Margherita Giulia Chiara Silvia Barbara Roberta Monica Cristina Valentina Alessandra/Sandra Federica Simona Elisa \
                 Martina Concetta Stefania Luisa Sabrina Michela Elisabetta Emanuela Maria_Teresa/Mariateresa:53 Maria_Luisa/Marialuisa:51 Manuela Marina Claudia Eleonora Ilaria \
                 Alessia Giorgia Sonia Donatella Raffaella/Raffaela Cinzia Loredana Tiziana Anna_Maria/Annamaria Serena Vincenza/Enza Maria_Grazia/Mariagrazia:37 \
                 Rosanna/Rossana:36 Gabriella Nicoletta Lorena Ornella Marisa Grazia Silvana Maria_Rosa/Mariarosa:32 Graziella Luciana Debora/Deborah Katia/Catia Irene Beatrice \
                 Veronica Erika/Erica Jessica/Gessica Arianna Sofia Alice Aurora Emma Noemi Gaia Greta Matilde Camilla Ginevra Rebecca Viola Vittoria Bianca Marta Miriam Ludovica \
                 Nicole Asia Melissa Benedetta Domenica/Mimma Filomena/Mena Assunta Immacolata/Imma Antonia Agnese Adele Ada Adriana Agata Alba Albina Alberta Alda Amalia Amelia \
                 Angiolina Angelina Annalisa Annunziata/Nunzia Armida Aurelia Bruna Brigida Carlotta Carolina Cecilia Celeste Clara Clelia Clementina Colomba Consiglia Costanza \
                 Cosima Desirée/Desiree Diana Dina Dora Edda Elda Elide Elvira Emilia Ermelinda Ernesta Ersilia Ester/Esther Eugenia Eva Fabiola Fabrizia Fiorella Fiorenza Flavia \
                 Flora Fortunata Fulvia Gemma Genoveffa Gilda Gina Ginetta Giacoma Gisella Giuliana Gloria Ida Ileana Imelda Ines Iolanda/Jolanda Iole/Jole Isabella Italia Ivana \
                 Lara Lea Leda Letizia Licia Lidia Lia Liliana Lina Linda Livia Lisa Lorenza Lorella Luigina Luigia Maddalena Mara Marcella Maria_Pia/Mariapia \
                 Maria_Cristina/Mariacristina Mariangela/Maria_Angela Marianna Marilena Mariella Marinella Marzia Matilda Mirella Morena Natalina Natalia Norma Olga Olimpia \
                 Oriana Orsola Ortensia Ottavia Palma Palmira Pamela Pierina Piera Renata Romina Rosalba Rosalia Rosaria Rosetta Rosina Rossella Samantha Santa Santina Savina \
                 Sebastiana Serafina Susanna Tamara Tina Tosca Ursula Valeria Vanda/Wanda Vanessa Velia Vera Vilma/Wilma Virginia Viviana Zaira",
        surnames: "Rossi:32 Russo:21 Ferrari:19 Esposito/Sposito:15 Bianchi:13 Romano:12 Colombo:12 Bruno:11 Ricci:10 Marino:10 Greco/Grego:10 Gallo:10 De_Luca/Deluca:9 Conti:9 \
                   Costa:9 Mancini:9 Giordano:9 Rizzo:9 Lombardi:8 Barbieri:8 Moretti:8 Fontana:8 Caruso:8 Mariani:8 Ferrara:7 Santoro Rinaldi Leone D'Angelo/Dangelo/D_Angelo \
                   Longo Galli Martini Martinelli Serra Conte Vitale De_Santis/Desantis Marchetti Messina Gentile Villa Marini Lombardo Coppola Ferri Parisi De_Angelis/Deangelis \
                   Bianco Amato Fabbri Gatti Sala Morelli Grasso Pellegrini Ferraro Monti Palumbo Grassi Testa Valentini Carbone Benedetti Silvestri Farina D'Amico/Damico Martino \
                   Bernardi Caputo Mazza Sanna Fiore De_Rosa/Derosa Pellegrino Giuliani Rizzi Di_Stefano/Distefano Cattaneo Rossetti Orlando Basile Neri Barone Palmieri Riva \
                   Romeo Franco Sorrentino Pagano D'Agostino/Dagostino Piras Ruggiero Montanari Battaglia Bellini Castelli Guerra Poli Valente Ferretti Fusco Milani Guidi Negri \
                   Vitali Rota Marchi Leonardi Piazza Gargiulo Melis Perrone Calabrese Cirillo Pace Ruggeri Bassi Grimaldi Ferrante Antonelli Catalano Cocco Costantini Napolitano \
                   De_Simone/Desimone Di_Marco/Dimarco Di_Pietro/Dipietro Raimondi Sartori Serafini Brambilla Locatelli Ceccarelli Baldi Aiello Albanese Alfano Angelini Arena \
                   Barbato Bartoli Basso Benvenuti Berardi Bevilacqua Bonetti Bosco Brunetti Carta Casella Castellani Cavallo Cecchini Cortese Corsi Croce Damiani \
                   De_Martino/Demartino De_Marco/Demarco Di_Lorenzo/Dilorenzo Di_Giovanni/Digiovanni Di_Martino/Dimartino Di_Matteo/Dimatteo Donati Fadda Falcone Fava Federici \
                   Filippi Fumagalli Franchi Franceschini Garofalo Genovese Giannini Giorgi Grandi Graziani Grieco Iannone/Jannone Innocenti La_Rosa/Larosa Landi Liguori \
                   Lo_Presti/Lopresti Loi Longhi Luciani Maggi Magnani Mancuso Manca Manfredi Marra Masi Massa Mauro Mazzoni Mele Merlo Miceli Monaco Morandi Mori Moro Motta \
                   Murgia Nardi Natale Olivieri Orsini Pagani Palma Pastore Pavan Pesce Petrucci Pini Pinna Piva Poggi Porcu Proietti Puddu Ranieri Righi Rocca Rubino Sacchi \
                   Salerno Salvi Santini Schiavone Simonetti Spada Spina Stella Tedesco Tosi Trevisan Vaccaro Venturi Venturini Volpe Zanella Zanetti D'Alessandro/Dalessandro \
                   Dell'Acqua/Dellacqua Dell'Orto/Dellorto Dall'Aglio/Dallaglio Lo_Bianco/Lobianco Lo_Iacono/Loiacono Li_Causi/Licausi Hofer Re",
        stems: "Abb Acc Add Agn Agost Alb Ald All Alt Am Ambros And Andr Ang Angel Ans Ant Anz Ard Arm Arn Arr Ass Azz Bab Bacc Bad Bagn Bal Bald Ball Balz Bamb Band Bar Barb \
                Bard Barr Bart Bartol Bas Bass Batt Bav Bazz Bell Ben Ber Bern Berr Bert Bertol Bess Bett Bill Bin Bis Bizz Bocc Boll Bolz Bon Bond Bonn Bor Bord Borr Bors Bort \
                Boss Bott Bov Bozz Bram Brand Brav Brizz Brocc Brod Brun Buff Bur Bus Buss Butt Buzz Cacc Cad Cal Cald Call Calv Calz Cam Camp Can Canal Cand Cann Cant Cap Capp \
                Cappell Capr Car Carb Card Carl Carn Carp Carr Cart Cas Casal Cass Cast Castell Cat Catal Cattan Cav Cavall Cecc Cell Cer Cerr Cerv Ces Chiar Chies Cicc Cim \
                Cipoll Ciull Cocc Cod Col Coll Colomb Con Cont Copp Cord Corn Corr Cors Cort Coss Cost Cozz Cresp Crist Crocc Cucc Dam Dan Dar Dav Dom Don Donat Dott Dur Erb \
                Ercol Fabb Fabr Facc Fal Fall Fant Far Fass Fatt Fav Fazz Feder Fell Ferr Filipp Fin Fior Flor Foll Font Form Forn Fort Foss Franz Fras Friz Frol Fum Fus Gabb Gal \
                Gall Galv Gamb Gand Gar Garb Gard Gasp Gatt Gavazz Gazz Gemm Gen Germ Gherard Ghed Ghid Ghil Giacom Giann Giard Gin Giord Giul Giust Gobb God Gol Gord Gott Gran \
                Grand Grass Graz Grill Gross Grott Guald Guar Guarn Guast Guerr Guid Gust Iann Imper Ing Iov Lamb Lamp Lan Land Lann Lanz Latt Laur Lav Laz Lazz Len Leonard Lion \
                Lip Lod Lomb Lon Lor Lorenz Lott Lucc Lun Lup Luzz Macc Madd Maff Magn Mai Mal Malv Mamm Man Manc Mand Mann Mant Manz Mar Marc Marcon Marin Marr Mart Marz Mas \
                Mass Mast Matt Maur Mazz Med Mel Mell Men Mer Merl Mic Mign Mil Min Miott Mol Moll Mon Mond Mont Montan Mor Morand Mosc Mosch Moss Mott Mur Mus Muss Muzz Nann Nap \
                Nard Nav Negr Nic Nicol Nobil Noc Nov Odd Oliv Ors Ott Pacc Pad Pagl Pal Pall Palm Panc Pand Pann Panz Paol Pap Par Parr Pas Pasqu Pass Past Pat Pav Pecc Ped Pell \
                Pen Per Pers Pes Pet Petr Pezz Piccol Picc Pier Pign Pin Pir Pitt Piv Pizz Pol Pont Porr Port Pozz Prat Prev Pucc Quagl Quint Rab Racc Rad Raff Raim Ram Ran Rav \
                Rebecc Regg Ren Rest Ribold Ricc Rig Rin Riv Rob Rocc Rod Rom Romagn Ronc Ros Rosell Rot Rov Rub Ruff Rug Rum Rus Sabat Sacc Sal Sald Salv Samb Sand Sant Sap \
                Sarac Sart Sass Sav Sbarr Scal Scand Scar Scarp Scatt Scott Seb Segr Sell Ser Serv Sev Sforz Sgar Sign Silv Simon Sin Sol Sor Spad Spagn Spall Spin Stell Stor \
                Strad Strozz Tacc Tagl Tall Tamb Tard Tass Tav Ted Temp Ter Tess Test Tin Tir Tod Tof Tom Tomass Ton Tor Torr Tort Tosc Tram Trent Trev Tromb Tron Tucc Tur Ubald \
                Urb Vacc Val Valent Vall Van Vann Var Vass Vec Ven Vent Ver Verd Vern Verr Vett Vic Vign Vill Vinc Visc Vit Viv Volp Zamb Zamp Zan Zanin Zann Zapp Zecc Zenn Zin \
                Zorz Zucc Zull",
        endings: "acci ali andi ani ano ardi ardo ari aro ato atti ella elli ello eri ero etta etti etto iani iano iello ieri iero illo in ini ino itto on one onetti oni otti \
                  otto ozzi ucci uzzi uzzo i",
        tail_per_mille: 910,
    },
    // Given names: population register, as published on name days from 2008 to 2022; of surnames only the number of
    // Popa was at hand.
    Culture {
        name: "romanian",
        origin: Origin::EastEuropean,
        weight: 55,
        language: "ro",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("RO", 900), ("MD", 100)],
        male: "Alexandru/Alex Andrei Gheorghe/Ghiță/Ghita:413 Ioan:411 Vasile:396 Constantin/Costel Mihai/Mihail:339 Nicolae/Nicu Ionuț/Ionut:332 Ion:309 \
               Cristian/Cristi/Christian:298 Gabriel:298 Ștefan/Stefan/Fane:287 Adrian/Adi Florin Marian Daniel Dumitru/Mitică/Mitica Marius Bogdan Alin Cătălin/Catalin \
               George:144 Ionel/Nelu:123 Marin Petru/Petre Aurel Sorin Viorel Ilie Cosmin Răzvan/Razvan Robert Costică/Costica Claudiu Ciprian Liviu Ovidiu Lucian Iulian Dan \
               Valentin Radu Laurențiu/Laurentiu Vlad Eduard Dragoș/Dragos Remus Emil Sebastian Silviu Octavian Virgil Mircea Tudor Dorin Traian Denis Mihăiță/Mihaita Darius Luca \
               Matei David Rareș/Rares Victor Horia Raul Paul Toma Teodor/Theodor Ilarion Pavel Simion Grigore Gavril/Gavrilă/Gavrila Iosif/Iosef Samuel Iacob Filip Eugen \
               Corneliu Cornel Romeo Romică/Romica Romulus Sergiu Tiberiu Titus Valeriu Vasilică/Vasilica Zaharia Costin Codruț/Codrut Călin/Calin Doru Dorel Emanuel/Manuel \
               Eusebiu Fănel/Fanel Fănică/Fanica Felix Flaviu Florea Florentin Gelu Gică/Gica Giani Haralambie Iancu Ionică/Ionica Iustin Iuliu Ladislau/László/Laszlo Laurian \
               Leon Leonard Leonid Marcel Marcu Maximilian Miron Mitruț/Mitrut Narcis Nechita Neculai/Niculai Niculae/Nicolaie Nicușor/Nicusor Norbert Nicolas Octav Pompiliu \
               Petrică/Petrica Petrișor/Petrisor Rafael Relu Roland Ruben Sandu Sabin Sandel Savu Sever Sorinel Stan Stelian Stelică/Stelica Ștefănel/Stefanel Ștefăniță/Stefanita \
               Tănase/Tanase Teofil Tiberius Timotei Trandafir Tudorel Valer Valerică/Valerica Vali Veniamin Vicențiu/Vicentiu Visarion Vladimir Vlăduț/Vladut Zoltán/Zoltan \
               István/Istvan Attila Sándor/Sandor Lóránd/Lorand/Loránd Levente Árpád/Arpad Ferenc József/Jozsef János/Janos Artur Albert Alexandru_Ioan Anton Anghel Aristide \
               Arsenie Augustin Aurelian Avram Benone Benjamin/Beniamin Carol Cezar/Cezarin Casian Cristinel Damian Decebal Dionisie Dimitrie Edi Edmond Edward Eremia Ernest \
               Kevin Vitalie/Vitali Veaceslav/Slavic Igor Oleg Iurie/Iuri Serghei/Sergei Maxim",
        female: "Maria/Marioara:1210 Elena/Lenuța/Lenuta Ana Ioana/Joana:343 Mihaela:323 Andreea Alexandra Cristina:252 Mariana Gabriela/Gabi:224 Daniela Georgiana:134 Ionela:130 \
                 Florentina Ștefania/Stefania:113 Georgeta:107 Alina Nicoleta Simona Raluca Roxana Floarea Vasilica:68 Florica Gheorghița/Gheorghita Rodica Viorica Oana:61 \
                 Adriana Ecaterina/Catinca Mădălina/Madalina Diana Monica Laura Bianca Carmen Anca Camelia Ileana Valentina Constantina Aurelia Lucia Liliana Doina Paraschiva \
                 Loredana Violeta Corina Claudia Irina Denisa Larisa/Larissa Lavinia Iuliana Luminița/Luminita Marinela Margareta Angela Tatiana Nadia Victoria Veronica Steliana \
                 Silvia Sorina Sofia Sanda Sabina Rebeca Ramona Petronela Paula Patricia Otilia Olga Olimpia Natalia Mirela Mioara Minodora Melania Medeea Marta Marilena Marcela \
                 Magdalena Mălina/Malina Lidia Livia Letiția/Letitia Lăcrămioara/Lacramioara Julieta Izabela/Isabela Ivona Iulia Ioana_Maria Ina Ilinca Iasmina Henrieta Hortensia \
                 Grațiela/Gratiela Gina Georgia Geanina/Gianina Genoveva Flavia Felicia Eva Evelina Eugenia Estera Emilia Emanuela Elvira Eliza Elisabeta/Elisaveta Eleonora Elisa \
                 Dumitra Domnica Dorina Dorica Delia Daria Dalia Crina Cornelia Codruța/Codruta Clara Cezara Cecilia Cătălina/Catalina Catrina Casandra Carina Carla \
                 Brândușa/Brandusa Beatrice Bogdana Aurica Aurora Anișoara/Anisoara Antonia Angelica Anghelina Anastasia Ana-Maria/Ana_Maria/Anamaria Amalia Amelia Alis/Alice \
                 Alexia Agripina Agata Ada Adina Adela Zoița/Zoita Zoe Zina Zamfira Voichița/Voichita Viviana Vioreta Virginia Vicenția/Vicentia Veta Vera Valeria \
                 Tudorița/Tudorita Tudora Tinca Teodora/Theodora Tereza Tania Tamara Tabita Stanca Stela Smaranda Sevastița/Sevastita Silvana Saveta Sara \
                 Sânziana/Sanziana/Sînziana/Sinziana Ruxandra Rozalia Roza Romina Reghina Rada Profira Polina Petruța/Petruta Persida Nuța/Nuta Nina Niculina Nicolina Neli/Nelly \
                 Narcisa Mona Miruna Minerva Miorița/Miorita Matilda Marinica Marieta Maricica Marița/Marita Lucreția/Lucretia Luiza Lorena Lia Leontina Leana Katalin \
                 Erzsébet/Erzsebet Ildikó/Ildiko Zsuzsanna/Zsuzsana Ibolya Melinda Emese Galina Ludmila/Liudmila Svetlana Lilia Nelea Aliona",
        surnames: "Popa:88 Popescu/Popesco Pop Radu Dumitru Stan Stoica Gheorghe Matei Ciobanu Ionescu/Jonescu/Ionesco Rusu Munteanu Moldovan Dumitrescu Ioniță/Ionita Tudor Dobre \
                   Barbu Nistor Florea Ene Dinu/Dinnu Georgescu Constantin Marin Lungu Mureșan/Muresan Stanciu Diaconu Ungureanu Lazăr/Lazar Oprea Mocanu Constantinescu Toma \
                   Șerban/Serban Vasile Cristea Sandu Manole Stănescu/Stanescu Preda Mihai Nicolae Voicu Cojocaru Anghel Iordache Neagu Moldoveanu Rotaru/Rotari Albu Voinea \
                   Diaconescu Grigore Ilie Tănase/Tanase Petre Păun/Paun Crăciun/Craciun Lupu Costache Bucur Bălan/Balan Țăranu/Taranu Mihalache Olteanu Iancu Dragomir Marinescu \
                   Manea Coman Avram Simion Bratu Petcu Vlad Roman Badea Roșu/Rosu Rus Suciu Ștefan/Stefan Nagy Szabó/Szabo/Sabo Kovács/Kovacs/Covaci Kiss Crișan/Crisan Marcu \
                   Pavel Filip Croitoru Dima Drăgan/Dragan Nedelcu Mitrea Dănilă/Danila Muntean Enache Sima Alexandru Apostol Andrei Chiriac Chiriță/Chirita Ispas \
                   Pîrvu/Pirvu/Pârvu/Parvu Neacșu/Neacsu Trifan Gavrilă/Gavrila Ursu Sava Soare Niculae Costea Moraru Stroe Oancea Paraschiv Zamfir Vasilescu Vlădescu/Vladescu \
                   Bogdan Banu Ardelean Bejan Blaga Bota Botezatu Bunea Burlacu Buzatu Călin/Calin Cazacu Ceban Cebotari/Cebotaru Chirilă/Chirila \
                   Cîmpeanu/Cimpeanu/Câmpeanu/Campeanu Cozma/Cosma Cucu Damian Dăscălescu/Dascalescu David Dinca/Dincă Dogaru Duță/Duta Epure/Iepure Fodor Frățilă/Fratila \
                   Fântână/Fantana Gal Ganea Gherman Gheorghiu Ghiță/Ghita Grecu Grosu Guțu/Gutu Hanganu Horvath/Horváth Iacob Ignat Ion Iosif Istrate Ivan Jitaru Leonte Luca \
                   Macovei Maftei Marian Melnic Micu Miron Mitu Moise Murariu Năstase/Nastase Negru Nica Nicolescu Nicoară/Nicoara Niță/Nita Novac Olaru Onofrei Pană/Pana Pascu \
                   Pătrașcu/Patrascu Pintilie Pletea Pricop Prodan Rădulescu/Radulescu Răducanu/Raducanu Roșca/Rosca Rotar Sârbu/Sarbu/Sîrbu/Sirbu Săvulescu/Savulescu Scarlat \
                   Secară/Secara Sorescu Spătaru/Spataru Stancu Stoian Surdu Székely/Szekely Șandor/Sandor/Sándor Tănăsescu/Tanasescu Timofte Trandafir \
                   Țurcan/Turcan/Țurcanu/Turcanu Ursache Văcaru/Vacaru Varga Vieru Vîlcu/Vilcu/Vâlcu/Valcu Zaharia Zamfirescu",
        stems: "Agap Alb Alex Aman Amar Andr Andri Andron Ang Anton Apost Arb Ard Ari Arm Arsen Avr Axint Bab Bac Bad Băl Balab Balt Ban Băn Bărb Barn Bas Bășt Băt Beld Ben Berb \
                Berch Bers Bez Bib Bic Bir Bist Blăj Blând Blid Bob Boboc Bod Bogd Boj Bol Bold Bon Bor Borc Bord Bost Bot Boz Brad Brăd Brăil Brăn Brât Breb Brez Bud Buf Buh Buj \
                Bul Bulg Bun Bur Burd Burl Bust But Buz Cal Călin Călug Cant Capr Car Cărăm Cârl Cârst Căt Catr Cerb Cern Chel Chir Chis Chit Cior Ciot Ciub Ciuc Ciuf Ciul Ciurd \
                Coc Codr Coj Col Colț Com Con Cor Corb Corn Corl Cos Cost Cot Cov Cozm Crac Cret Crist Croit Crud Cuc Cul Cup Curt Cust Dăn Dăncil Dăr Dasc Del Dem Dinc Dob Dobr \
                Dobrot Dogăr Dolh Dor Dosp Drăg Drăghic Dud Dul Dum Dumb Dun Dur Enăch Fag Făgăr Farc Făt Ferar Fil Filip Flor Florin Flut Fota Frăs Frunz Furt Fus Gălăț Gâlc \
                Găman Gârb Gavr Georg Gherg Gherm Ghin Ghioc Ghit Gligor Glod Godean Gol Gorg Grăd Grăm Grig Grigor Groz Gur Guș Hag Hal Har Hăș Herm Hod Hol Hor Hort Hulub Huș \
                Iac Iacobin Iftim Iord Isăc Iv Ivăn Jian Jip Jug Lăc Lăp Lătăr Laz Lep Lic Lip Lob Log Luc Lun Lup Măc Măcel Mad Măg Măl Man Mănăil Mănc Manol Mărc Mărg Mărin \
                Mart Măt Matei Măz Med Mel Mer Mih Mihăil Mil Min Mir Mirc Misch Mitr Mitrof Mog Mold Mor Morar Mos Moț Mov Mud Munt Mur Mușăt Năd Năst Neac Nec Ned Nedel Negoiț \
                Negr Nichif Nicol Nicor Nicul Nist Niț Not Nov Oan Obr Ol Olăr Onic Opr Oprin Orăș Ostaf Oț Păc Păd Păl Palad Pand Pant Par Părp Păsc Păscăl Păt Pătr Păun Pav Pel \
                Per Pet Petrăch Petr Pic Pint Pis Piț Plăm Pleș Pod Poen Pol Pop Popov Porum Post Pred Prel Prip Prisăc Proc Prot Puf Puic Purc Puș Răc Răchit Răd Răil Ral Ran \
                Răt Răz Rob Rom Roman Ros Roșc Rot Rud Rug Rum Rus Rusn Săc Săl Sălăj Samoil Sănd Săp Săr Sav Săv Sbârc Scăn Scarl Scort Scurt Seb Sec Sem Serb Sfet Silv Sim \
                Simion Slăv Smăr Sob Soc Sof Solom Sor Spân Spir Stam Stăn Stănc Stănil Stath Stef Ștefăn Sterg Stoen Stoic Stol Străch Strâmb Stro Sturz Suc Șuf Sulț Surd Tab \
                Tăl Tăn Tărn Tăt Tem Teodor Teod Tim Tinc Tir Tod Tom Top Torc Trif Troc Trof Truș Tud Tudor Tulb Turc Turl Țan Țepel Țur Urd Urs Văc Văd Văl Vals Varl Vârl Vasil \
                Vătăm Velc Verd Vint Vis Vișin Vlad Vlăd Vlăsc Voic Voin Voit Vrăb Vrânc Vulp Vult Zăg Zah Zamf Zăp Zăr Zav Zgăv Zlot Zor Zub",
        endings: "escu eanu aru oiu ache ulescu ineanu ică ean inescu an ănescu uță aș ea ăreanu ei ilă ărescu iu uș uț eț",
        tail_per_mille: 770,
    },
];
