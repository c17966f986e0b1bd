//! German, Dutch and Nordic names.

use super::culture::{Culture, Origin, Pattern};

/// Cultures of this file.
pub(super) const CULTURES: &[Culture] = &[
    // Surnames: Digitales Familiennamenwörterbuch (telephones, 2018) and Wikipedia (Germany 1996, Austria); given
    // names: lower bounds of the classes in Jörg Michael's list of first names (2008).
    Culture {
        name: "german",
        origin: Origin::WestEuropean,
        weight: 28,
        language: "de",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("DE", 800), ("AT", 130), ("CH", 70)],
        male: "Peter:200 Hans/Hannes:190 Michael/Michel:180 Thomas/Tomas:180 Andreas:180 Klaus/Claus:177 Wolfgang:174 Jürgen/Juergen/Jurgen:163 Stefan/Stephan:120 \
               Günter/Guenter/Günther/Gunter:113 Karl/Carl:110 Gerhard/Gerhardt:107 Christian/Kristian:100 Werner:100 Martin:100 Josef/Joseph/Sepp:100 Franz:96 \
               Helmut/Hellmut/Helmuth:95 Manfred:94 Heinz:94 Joachim/Achim:92 Alexander/Alex:88 Dieter:84 Jörg/Joerg/Jorg:83 Bernd/Bernt:82 Uwe Frank Markus/Marcus \
               Matthias/Mathias Horst Walter/Walther Rainer/Reiner Ralf/Ralph Torsten/Thorsten Dirk/Dierk Oliver Daniel Sebastian/Bastian Ulrich/Uli Rolf Jens Georg/Schorsch \
               Holger Robert Norbert Volker Bernhard/Bernhardt Harald Herbert Hermann/Herrmann Wilhelm/Willi/Willy Rudolf/Rudolph/Rudi Roland Tobias Jan Gerd/Gert Heinrich \
               Reinhard/Reinhardt Sven/Swen Siegfried/Sigi Carsten/Karsten Lukas/Lucas Paul Florian Maximilian Johannes Johann Philipp/Philip/Phillip Friedrich/Fritz \
               Kurt/Curt André/Andre Patrick/Patrik Otto Ernst Jonas Felix Tim/Timm Christoph/Kristof Marco/Marko Dennis/Denis Olaf/Olav Udo Lothar Detlef/Detlev Steffen Ingo \
               Marcel Karl-Heinz/Karlheinz Alfred Dietmar Erich Hubert Axel Rüdiger/Ruediger/Rudiger Jochen Richard Heiko Simon Leon Niklas/Niclas Fabian Julian David \
               Dominik/Dominic Benjamin Max Moritz Björn/Bjoern/Bjorn Lars Finn/Fynn Kevin Mario René/Rene Lutz Eberhard Hartmut Wilfried/Wilfrid Sascha/Sasha Kai/Kay Guido \
               Hans-Jürgen/Hans-Juergen/Hansjürgen Anton/Toni Ludwig Albert Marc/Mark Erwin Armin Bruno Nico/Niko Ben Elias Luca/Luka Noah Jakob/Jacob Luis/Louis Emil Leo \
               Hans-Peter/Hanspeter Maik/Meik/Mike Ronny/Ronnie Konrad/Conrad Gerald Burkhard/Burkhardt/Burghard Eduard Eugen Reinhold Dietrich Henning Harry Winfried \
               Waldemar Friedhelm Edgar Erhard Eckhard/Eckhardt/Ekkehard Oskar/Oscar Theo Henry/Henri Jannik/Yannick/Yannik Lennart/Lennard Linus Till Tom Erik/Eric \
               Nils/Niels Sören/Soeren/Soren Malte Hendrik/Henrik Ole Jonathan Vincent/Vinzenz Raphael/Rafael Samuel Benedikt Manuel Marius Mathis/Matthis Justin Pascal Robin \
               Rico/Riko Enrico Mirko/Mirco Arne Thilo/Tilo Jörn/Joern/Jorn Klaus-Dieter/Claus-Dieter Hans-Joachim/Hansjoachim Gregor Arthur/Artur Gustav Hugo Viktor/Victor \
               Theodor Valentin Gabriel Ferdinand Leopold Alois/Aloys Xaver/Xaverl August Adolf Arnold Arno Clemens/Klemens Bodo Boris Egon Ewald Gottfried Roman Ronald Ruben \
               Rupert Urs Reto Beat Ueli/Ulli Jürg/Juerg/Jurg Hansjörg/Hansjoerg/Hans-Jörg Nikolaus/Niklaus Kaspar/Caspar Lorenz Leonhard Othmar/Otmar/Ottmar Raimund/Reimund \
               Siegmund/Sigmund Götz/Goetz/Gotz Veit Wolfram Wolf-Dieter/Wolfdieter Benno Berthold/Bertold Edmund Elmar Emanuel Ludger Justus Kilian Knut Falk Gunnar Hauke \
               Eike Helge Ivo Tino Silvio Cornelius Hinrich Ansgar",
        female: "Maria:146 Elisabeth/Elisabet/Lisbeth:113 Christine/Kristine:113 Monika/Monica:102 Brigitte/Birgitte/Gitte:100 Barbara:100 Andrea:96 Karin/Carin:96 Silvia/Sylvia:95 Sabine:95 \
                 Renate:95 Ingrid:94 Ursula/Uschi:94 Claudia/Klaudia:94 Helga:93 Gabriele/Gabi:93 Susanne/Susanna/Susi:92 Petra:88 Martina:88 Birgit/Birgitt:86 Gisela:84 \
                 Angelika/Angelica:83 Elke:83 Kerstin:82 Heike:80 Anna Stefanie/Stephanie/Steffi Julia Nicole Christina/Kristina Katharina/Catharina/Kathi Sandra Marion Anja \
                 Jutta Ute Christa Katrin/Kathrin/Catrin Eva Bettina Cornelia/Kornelia Marianne Erika/Erica Ulrike/Ulli Michaela Daniela Manuela Simone Silke Tanja/Tania \
                 Sonja/Sonia Melanie Inge Ingeborg Doris Bärbel/Baerbel/Barbel Rita Regina Hannelore/Lore Rosemarie/Rosi Sigrid Gudrun Anke Annette/Anette Dagmar \
                 Christiane/Kristiane Angela Beate Laura Lisa Sarah/Sara Lena Hannah/Hanna Alexandra Anne Johanna Marie Nadine Katja/Katia Britta Antje Astrid Diana Ines/Inés \
                 Yvonne/Ivonne Carmen Anita Carola/Karola Heidi Ilona Iris Irene Ruth Edith Sophie/Sofie Lea/Leah Jessica/Jessika Vanessa Jennifer/Jenny Franziska/Franzi \
                 Sabrina Nina Jana Janine/Janin Gerda Gertrud/Gertrude Hildegard/Hilde Ilse Irmgard Waltraud/Waltraut/Traudl Elfriede/Elfi Anneliese/Annelise \
                 Annemarie/Anne-Marie Christel/Christl Roswitha Heidrun Margarete/Margarethe/Margareta Margit Marina Luise/Louise Dorothea/Dorothee Emma Mia Emilia Leonie \
                 Lina Sophia/Sofia Amelie/Amélie Emily/Emilie Lara Clara/Klara Charlotte/Lotte Ramona Patricia/Patrizia Bianca/Bianka Mandy Doreen Annett Corinna/Korinna \
                 Evelyn/Eveline Judith Kirsten Maren Ina Uta Vera Verena Veronika/Vroni Regine Sibylle/Sybille Gabriela Lieselotte/Liselotte/Lilo Margot \
                 Margret/Margrit/Margreth Marita Marlies/Marlis Lydia Helene/Helena Theresia/Theresa/Resi Edeltraud/Edeltraut Gerlinde Heidemarie/Heide-Marie Heide Sieglinde \
                 Annegret Elvira Erna Ellen Agnes Adelheid Heidelinde Brunhilde/Brunhild Ida Mila Ella Frieda/Frida Greta/Grete Mathilda/Matilda/Mathilde Luisa/Louisa Paula \
                 Pauline Antonia Michelle Chantal Jasmin/Yasmin Jacqueline/Jaqueline Denise Miriam/Mirjam Carina/Karina Carolin/Caroline/Karoline Isabell/Isabel/Isabelle \
                 Janina Sina Svenja/Swenja Wiebke Imke Inka Frauke Meike/Maike Birte/Birthe Dörte/Doerte/Dorte Ilka Esther/Ester Friederike Henriette Rebecca/Rebekka Tina \
                 Nadja/Nadia Natalie/Nathalie Larissa Vivien/Vivian Celine/Céline Zoe/Zoë/Zoé Maja/Maya Nele/Neele Lotta Pia Rosa Ronja Romy Selina Tabea Viktoria/Victoria \
                 Käthe/Kaethe/Kathe Else/Elsa Elsbeth Herta/Hertha Hedwig/Hedi Martha/Marta Wilma Magdalena/Magda Walburga Wilhelmine Leni Mechthild/Mechtild Gundula \
                 Irmtraud/Irmtraut Isolde Karla/Carla Rotraud/Rotraut Sigrun Swantje Thea Valerie Viola Undine Anna-Lena/Annalena Ann-Kathrin/Anne-Kathrin/Ann-Katrin \
                 Eva-Maria/Evamaria Marie-Luise/Marieluise Anni/Annie Gesa Merle Ulla Cordula/Kordula Liane Nelli/Nelly Ottilie Rosina Regula Vreni",
        surnames: "Müller/Mueller/Muller:79 Schmidt/Schmitt/Schmid:58 Schneider:37 Fischer:31 Weber:28 Wagner:27 Meyer/Meier/Maier/Mayer:25 Bauer:22 Becker/Bäcker/Baecker:22 \
                   Schulz/Schultz/Schulze:22 Hoffmann/Hofmann/Hoffman:21 Schäfer/Schaefer/Schafer:18 Koch:18 Richter:17 Wolf/Wolff:17 Klein:16 Schwarz/Schwartz:16 \
                   Schröder/Schroeder/Schroder:15 Neumann/Naumann Zimmermann/Zimmerman Braun Krüger/Krueger/Kruger Hofmann/Hoffmann Hartmann Lange Schmitt/Schmidt Werner \
                   Schmitz Krause/Krauße/Krausse Meier/Meyer Lehmann Schmid/Schmidt Schulze/Schulz Maier/Mayer Köhler/Koehler/Kohler Herrmann/Hermann König/Koenig/Konig \
                   Walter/Walther Mayer/Maier Huber Kaiser Fuchs Peters Lang Scholz Möller/Moeller/Moller Weiß/Weiss/Weis Jung Hahn Schubert Vogel Friedrich Keller \
                   Günther/Guenther/Gunther Frank Berger Winkler Roth Beck Lorenz Baumann Franke Albrecht Schuster Simon Ludwig Böhm/Boehm/Bohm Winter Kraus/Krauß/Krauss \
                   Martin Schumacher Krämer/Kraemer/Kramer Vogt Stein Jäger/Jaeger/Jager Otto Sommer Groß/Gross Seidel Heinrich Brandt/Brand Haas Schreiber Graf Schulte \
                   Dietrich Ziegler Kuhn Kühn/Kuehn Pohl Engel Horn Busch Bergmann Thomas Voigt Sauer Arnold Wolff/Wolf Pfeiffer/Pfeifer Gruber Steiner Moser Hofer Pichler \
                   Leitner Eder Brunner Egger Reiter Wimmer Baumgartner Auer Mayr Binder Lechner Aigner Wallner Ernst Lindner Hübner/Huebner/Hubner Kramer Franz Beyer/Bayer \
                   Wenzel Jansen/Janssen Arndt Peter Haase/Hase Hein Ott Riedel Barth Kern Nowak/Novak Götz/Goetz/Gotz Heß/Hess Fritz Kruse Ritter Hansen Grimm Brinkmann Paul \
                   Förster/Foerster/Forster Witt Reuter Kaufmann Schilling Fink/Finck Mohr Bock Petersen Lutz Bender Nagel Noack Hoppe Adam Marx Thiel Urban Wilhelm Fiedler \
                   Dittrich Schütz/Schuetz/Schutz Scherer Schlüter/Schlueter/Schluter Stahl Ebert Esser Eckert Blum Bach Behrens Bischoff Böttcher/Boettcher/Bottcher Bremer \
                   Burger Conrad/Konrad Decker Döring/Doering/Doring Ehlers Geiger Geisler/Geißler Gebhardt/Gebhard Gerlach Göbel/Goebel/Gobel Hammer Heller Hennig Heuer \
                   Hildebrandt/Hildebrand Jahn Jakob/Jacob Kirchner Klose Körner/Koerner/Korner Kowalski/Kowalsky Krebs Kunz Kunze Lenz Löffler/Loeffler/Loffler Martens \
                   Maurer Mertens Metzger Nickel Philipp Preuß/Preuss Reichert Reinhardt/Reinhard Renner Rieger Röder/Roeder/Roder Rudolph/Rudolf Sander Schenk Schramm \
                   Schreiner Schröter/Schroeter Schüler/Schueler/Schuler Seifert/Seyfert Siebert Singer Springer Stark Stoll Strauß/Strauss Thiele Uhlig Ulrich Unger \
                   Völker/Voelker/Volker Weidner Wendt Wegner Wiese Wild Wirth Witte Wittmann Zander Feldmann Steinbach Holzmann Ammann Bühler/Buehler/Buhler Wyss/Wyß Widmer \
                   Gerber Frei/Frey Suter/Sutter von_der_Heide/Vonderheide von_Berg/Vonberg Abt",
        stems: "Acker Blumen Brücken Buch Eichen Grün Hirsch Kirch Linden Löwen Mühl Neu Rosen Roth Schön Silber Wein Winter Adler Ahorn Birken Bohn Bruch Dorn Eber Eisen Erlen Esch Falken \
                Fichten Flach Fried Gersten Gold Hafer Heide Hoch Käs Kessel Klein Korn Lauten Lerchen Mittel Moos Nieder Ober Oster Rau Reb Schwarz Sonnen Stahl Tannen Unter \
                Weiden Weiß Wester Ziegel Alten Amsel Arnolds Aschen Auer Bären Birn Bohnen Born Braun Breiten Brenn Brunnen Buchen Burgen Dachs Dietrichs Dinkel Distel \
                Dornen Dreier Dürren Ebers Edel Ehren Eich Eichel Eilers Elben Ellen Elster Engel Engels Erb Erdmanns Eschen Espen Eulen Finken Fisch Flachs Forst Franken \
                Freuden Friedrichs Froh Fuchs Fürsten Garten Geiers Geisen Giesen Glocken Gräfen Grau Greifen Groß Grünen Guten Habers Hahnen Hammer Hasel Hasen Hassel Hecken \
                Heiden Heiligen Hell Hengst Henkel Hermanns Herren Herz Hessen Heu Himmel Hinter Hirten Hohen Honig Hopfen Hunds Hütten Immen Jung Kahlen Kalk Kalten Kammer \
                Karls Katzen Kiefern Kirsch Kleber Klingen Kloster Kohl Königs Kranich Krähen Kreuz Kronen Krummen Kupfer Kurz Lammer Lang Langen Lauben Leder Lehm Leiten \
                Lichten Lieben Lilien Loh Lorbeer Lotter Luchs Malz Mandel Marder Markt Mauer Meisen Messer Mitter Mohn Mönch Morgen Mühlen Münch Nadel Nessel Neuen Nord \
                Ochsen Osten Otten Otter Palm Pfaffen Pfeffer Pilgrim Pirch Platten Quell Raben Reben Reh Reichen Reifen Rhein Riesen Rinder Ritters Rohr Roggen Roten Rüben \
                Rupprechts Sachsen Salz Sand Sauer Schaf Schellen Schild Schilf Schlangen Schlehen Schlüssel Schnell Schönen Schützen Schwaben Schwalben Schwan Schwanen \
                Schwarzen Seiden Semmel Siebers Siegel Sommer Speck Spiegel Spiel Sperl Steinen Stern Stock Storch Strauch Streit Stroh Sturm Sulz Süd Tauben Teich Tiefen \
                Trauben Trauten Turm Ulmen Vogel Vogels Vorder Wachen Wacker Waller Wasser Weich Weier Weihen Weißen Weizen Wellen Wenden Wetter Wichers Wiesen Wild Wilden \
                Wind Winkel Wolfs Wollen Wunder Zeisig Zeller Ziegen Zimmer Zinn Zwiebel",
        endings: "mann berger bach meier berg müller stein feld bauer hofer mayer dorf kamp burg brink wald hof horst heim hauer thal holz becker bacher felder brunner egger hausen maier \
                  reuter rath busch baum huber moser hagen reiter",
        tail_per_mille: 840,
    },
    // Surnames: Nederlandse Familienamenbank (2007), Statbel (Flanders, 2022); given names: Statbel, and a curve
    // through the ranks and bearers that Gerrit Bloothooft published from the Nederlandse Voornamenbank (2020, 2021).
    Culture {
        name: "dutch",
        origin: Origin::WestEuropean,
        weight: 18,
        language: "nl",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("NL", 850), ("BE", 150)],
        male: "Johannes/Hans/Joannes:329 Jan:202 Cornelis/Kees/Cees:134 Hendrik/Henk:114 Willem/Wim:107 Petrus/Peet:86 Pieter/Piet:84 Peter:75 Gerrit:71 Wilhelmus:65 Johan:62 Robert/Rob:61 \
               Mark/Marc:59 Jacobus/Jaap/Ko:58 Dirk:54 Adrianus/Ad:51 Franciscus/Frans:50 Antonius/Ton/Toon:48 Marcel:48 Jacob/Koos:45 Thomas:41 Jeroen:39 \
               Hendrikus/Hendricus:39 Gerardus/Gerard:38 Dennis:37 Tom Paul Erik/Eric/Erick Theodorus/Theo Martinus/Tinus Richard Martin Michael Patrick Marinus/Rinus \
               Daniël/Daniel Daan Bart Tim Martijn Ronald/Ron René/Rene Edwin Frank Lambertus/Bert Albert Leonardus/Leo Nicolaas/Nico Klaas David Rudolf/Ruud John Maarten \
               Alexander Sander Stefan/Stephan Kevin Niels Rick Sebastiaan/Sebastian Bas Lars Ruben Sven Abraham Bram Joris Wouter Matthijs/Mathijs Thijs Jasper Arie Simon \
               Luuk/Luc Raymond Danny Roy Mike Wesley Vincent Arjan/Arjen Michiel Erwin Guy Philippe Jonas Kurt Freddy Ronny Rudi/Rudy Stefaan Jens Arthur Davy Mario Robbe \
               Nicolas Roland Bruno Gilbert Andy Wout Glenn Arne Ivan Alfons/Fons Leon Seppe Jules Dimitri/Dimitry Kobe Benjamin Cor Dick Arend Berend Frits Han Harold/Harald \
               Olaf Rolf Marco Marten Niek Onno Benny/Bennie Maxim Steve Senne Francis Kenny Franky William Gilles Georges Tony/Toni Brent Dylan Stan Brecht Björn/Bjorn \
               Kenneth Lander Raf Stef Jimmy Koenraad Jarne Tuur Gunther/Günther Axel Rune Warre Aaron/Aron Wannes Joachim Jason Timothy Antoon Joren Cas Lode Kasper Florian \
               Hannes Brian Jaak Kristiaan Theodoor Adriaan Gabriël/Gabriel Aad Barry Bertus Clemens Ferry Freek Iwan Jacco Perry Sjef Toine Twan Hubertus/Huub André/Andre \
               Remco Roelof/Roel Geert/Geerten Koen/Coen Max Nick Robin Jordy/Jordi Lucas/Lukas Sem Jesse Finn/Fynn Levi Milan Noah Luca/Luka Julian Mees Liam Stijn \
               Thijmen/Tijmen Tijn Jayden Joep Gijsbertus/Gijs Teunis/Teun/Theunis Hugo Floris Pim Jelle Sjoerd Evert Harm Aart Bernardus/Ben Bernard Everardus Willy \
               Eddy/Eddie Jozef/Jef/Joseph Roger Guido Filip/Philip Kristof/Christof Kris/Chris Steven Lieven Jean Louis Michel Walter Ludo Wilfried Joost Joop Jos Harry \
               Henri Frederik/Fred Eduard Ernst Gert Gert-Jan/Gertjan Jan-Willem/Janwillem Pieter-Jan/Pieterjan Jack/Sjaak Ramon Rogier Rutger Reinier Jurgen/Jürgen Jorn \
               Maurice/Maurits Casper/Caspar Olivier Quinten Tobias Tristan Victor/Viktor Oscar/Oskar Boaz Augustinus/Guus Xander Ewout Diederik Govert Huibert/Huib Jurriaan \
               Laurens Lodewijk Meindert Menno Siebe Tjeerd Wietse Douwe Sietse/Sytse Fokke Jouke Ype/IJpe Wiebe Bouke Hidde Jurre Egbert Engelbertus/Engel Gerben \
               Herman/Hermanus Hessel Ivo Jurjen Karel/Carel Leendert/Leen Marnix Mathieu/Matthieu Mats Nathan Otto Pepijn Pascal Ralph/Ralf Rens Samuel/Sam Siem Timo Tygo \
               Valentijn Ward Werner Wilco/Wilko Yannick Yves Arno Arnoldus/Arnold Anton Barend Christiaan/Christian Andries/Dries Elias Emiel/Emile Fabian Felix Gideon Hein \
               Isaac/Izaak Jeffrey Joey Johnny Jonathan Joshua/Jozua Justin Kay Krijn Lieuwe Lennart/Lennert Paulus Rien Ties Wilbert Zeger",
        female: "Maria/Ria:394 Johanna/Hanna/Jo:210 Anna/Annie:167 Cornelia/Corrie:122 Elisabeth/Els/Elizabeth:113 Wilhelmina/Mien:88 Catharina/Katharina/Toos:80 Hendrika/Rika:71 \
                 Adriana/Jana:68 Petronella/Nel:60 Margaretha/Greet:58 Monique:53 Jacoba/Coba:52 Geertruida/Truus:49 Petra:48 Linda:47 Sandra:47 Ingrid:44 Theodora/Dora:38 \
                 Esther/Ester:36 Anne:36 Jacqueline:35 Francisca/Cisca:33 Yvonne:33 Antonia/Tonnie:32 Laura Marianne Anita Marieke Marie Saskia Karin/Carin \
                 Angelique/Angélique Bianca Marjolein Nicole Patricia Mirjam/Miriam Astrid Wendy Carla/Karla Ellen Simone Judith Brigitte Marloes Sanne Femke Lisa Kim \
                 Sarah/Sara Eva Emma Julia Anouk Lotte Fleur Iris Lieke Sophie/Sofie Anneke Ineke Tineke Janneke Joke Mieke Annelies Marijke Hanneke Willemijn Marleen/Marlene \
                 Gerda Gerritje Jannetje/Jannie Neeltje Trijntje Grietje Aaltje/Aaltien Anja Marion Renate Susan/Suzan Annet Ans Carola/Karola Kathleen Elise Elke Magda \
                 Jolien Hanne Hilda Eline Viviane Rosa Francine Karen Lien Simonne Leen Nadia/Nadja Lutgarde Lisette Diane Lea Ella Elena Nina Alice Peggy Pascale Evelien \
                 Jessica Tine Silke Juliette Georgette Sylvie Arlette Vicky/Vicki Sabrina Elisa Erna Yvette Lina Mireille Elza/Elsa Carina Valerie/Valérie Amélie/Amelie \
                 Frieda Daisy Lucienne Martha Dorien Kristien Nelly/Nellie Kimberly/Kimberley Christina Lara Ine Kato Griet Conny/Connie Bernadette Louisa Aline Febe Odette \
                 Janne Emilie Ines Bo Hannah Karolien Liesbet Lise Marthe Justine Sofia Betty Brenda Cynthia Evelyne Anneleen Monica/Monika Tanja Marjon Marije Maartje \
                 Lonneke Moniek Renske Willemien Annemiek Aukje Belinda Coby Corina Corry Dineke Greetje Geertje Hester Hetty Ada Emmy Lenie Riet Trees Rita Martine Ann/An \
                 Hilde Godelieve/Lieve Nathalie/Natalie Christiane Nancy Carine/Karine Katrien/Catrien Christine Charlotte Veerle Inge Caroline/Carolien Jeannine/Janine Cindy \
                 Ilse Liliane Christel/Kristel Nadine Sabine Marina Chantal Sonja/Sonia Kelly Greta Paula Myriam Heidi Annick Nele Isabelle/Isabel Julie Tess Mila Olivia Nora \
                 Yara Saar Noor Zoë/Zoe Lynn Evi/Evy Roos Fenna Milou Renée/Renee Daniëlle/Danielle Michelle Denise Mariska Mariëlle/Marielle Natasja/Natascha Jolanda/Yolanda \
                 Diana Claudia Silvia/Sylvia Suzanne/Susanne Manon Melissa Naomi Priscilla Romy Kirsten Maaike Rianne Leonie/Léonie Lianne Marjan Marian Margriet Marga Irene \
                 Irma Barbara Beatrix/Bea Bertha Clara/Klara Dina Dirkje Elly/Ellie Emily Erica/Erika Frederika Froukje Geesje Gea Gerdien Harmina Helena/Lena \
                 Henriëtte/Henriette Hermina Hubertina Ida Ina Jantje Jantine Jeltje Jikke Josephina/Fien Josina Karlijn/Carlijn Klaasje Liesbeth Lydia/Lidia Louise Lucia \
                 Madelief Magdalena Marit Martina Mathilda/Tilly Mia Nienke Pauline Pieternella/Pietje Pleun Regina Rosalie Roxanne Sietske/Sytske Sjoukje Tamara Tessa Thea \
                 Tjitske Veronique/Véronique Vera Wietske Willeke Wilma Agnes Alida/Alie Amber Angela Annemarie Annemieke Anke/Ank Bregje Britt Jasmijn Jennifer/Jenny Joyce \
                 Kaat/Kaatje Lies Lore Luna Margot Merel Mirthe/Myrthe Puck Ruth Stephanie/Stefanie Sterre Vanessa Wanda Anne-Marie Marie-Louise/Marielouise Marie-José \
                 Willemina Gijsberta Adriaantje Antje Jeanne Jeannette/Janet Lucie Marja Nelleke Reina",
        surnames: "de_Jong/de_Jonge:45 Jansen/Janssen:40 de_Vries/Devries:38 van_den_Berg/vd_Berg/Van_Denberg:31 Janssen/Jansen:31 van_Dijk/van_Dyk/van_Dyck:30 Bakker/Backer:30 \
                   Visser/Visscher:26 Smit/Smid/Smits:23 Meijer/Meyer/Meier:22 de_Boer/Deboer:21 Mulder:19 de_Groot/Groot:19 Bos/Bosch:19 Vos/de_Vos:17 Peters/Peeters:16 \
                   Hendriks/Hendrikx:16 van_Leeuwen/van_Leuven:15 Dekker/Dekkers:15 de_Wit/de_Witt:14 Brouwer/Brouwers:14 Smits/Smit:13 Dijkstra/Dykstra:13 \
                   de_Graaf/de_Graaff:11 van_der_Meer/van_de_Meer:11 van_der_Linden/van_der_Lind Kok/Cock Jacobs de_Haan Vermeulen van_den_Heuvel van_der_Veen van_den_Broek \
                   de_Bruijn/de_Bruyn/de_Bruin de_Bruin/de_Bruijn van_der_Heijden/van_der_Heyden/van_der_Heiden Schouten van_Beek Willems van_Vliet van_de_Ven Hoekstra Maas \
                   Verhoeven Koster/Coster van_Dam van_der_Wal/van_de_Wal Prins Blom/Bloem Huisman/Huysman Peeters/Peters de_Jonge/de_Jong Kuipers/Kuypers van_Veen Post \
                   Kuiper/Kuyper Veenstra Janssens/Janssen Maes Kramer/Cramer van_den_Brink Scholten van_Wijk/van_Wyk Postma Martens Vink de_Ruiter/de_Ruijter Timmermans \
                   Groen Gerritsen Jonker van_Loon Boer van_der_Velde Willemsen Smeets de_Lange Mertens Claes/Claeys Wouters Goossens De_Smet/Desmet de_Vos/Vos Bosch \
                   van_Dongen Schipper/Schippers de_Koning van_der_Laan Koning van_der_Velden Driessen van_Doorn Hermans Evers van_den_Bosch van_der_Meulen Hofman/Hoffman \
                   Bosman Wolters Sanders van_der_Horst Mol Kuijpers/Kuipers Molenaar van_de_Pol de_Leeuw Verbeek Pauwels Aerts/Aarts Michiels De_Clercq/Declercq/De_Klerk \
                   Van_Damme Hendrickx/Hendriks Van_de_Velde/Vandevelde Stevens De_Backer/Debacker Segers Lemmens Coppens Cools De_Cock/Decock De_Smedt/Desmedt \
                   Verstraete/Verstraeten Wauters De_Meyer/Demeyer Verheyen/Verheijen Baert Lauwers De_Wilde/Dewilde De_Pauw Geerts Lenaerts Verbeke \
                   Vandenberghe/Van_den_Berghe Thys/Thijs Lambrechts Moens Wuyts Zijlstra/Zylstra Wiersma Bouwman Bouma Bosma Boersma Terpstra Hofstra Hoogland/Hooglandt \
                   van_Rijn/van_Ryn van_Es van_Houten Gerrits Claassen/Klaassen van_der_Heide van_der_Kolk de_Jager Kroon/Croon van_Rossum Schreuder/Schreuders Hartman \
                   Aarts/Aerts van_'t_Hof/van_het_Hof Bijl/Byl Brands Blok Boon Braam Buijs/Buys Cornelissen/Cornelisse van_der_Ploeg Dijkman/Dykman van_Dijck Doornbos \
                   van_Duijn/van_Duyn Eikelboom van_Eijk/van_Eyk/van_Eck Franken Geurts van_Gelder Goedhart de_Gier de_Goede Haak van_Ham Heijnen/Heynen Hermsen Hoogendoorn \
                   Hoekman Huizinga/Huizenga Jaspers Kamphuis Keijzer/Keizer Kooistra Konings Koopman/Koopmans Kooijman/Kooyman Kuijper/Kuiper Lammers Leenders van_Lier \
                   Linders van_der_Pol van_Maanen Meijers/Meyers Moerman Nijhuis/Nyhuis Nijland Oosterhof Oud van_Oosten Pieters Pietersen/Petersen Poel Pronk \
                   Rademaker/Rademakers van_Rooij/van_Rooy/van_Rooijen Roos Ruijter/Ruiter Schaap Slot van_Schaik Smeenk Snijders/Snyders Spaans Sikkema Steenbergen \
                   van_der_Sluis van_der_Steen Strijbos Tromp ter_Horst ten_Have ten_Brink Tuinstra Teunissen/Theunissen Verhagen/Verhaegen Verkerk Vermeer Versteeg \
                   Verweij/Verwey Vonk Wessels de_Winter Wijnen/Wynen van_der_Wiel Wolf/de_Wolf Zwart/de_Zwart van_Zanten in_'t_Veld/in_het_Veld op_den_Kamp/op_de_Kamp \
                   's-Gravesande Ooms Pot Bol",
        stems: "Bleijen Boer Bronk Eijken Groen Haan Hooger Konings Linde Molen Nieuwen Oost Ooster Rietveld Rozen Schip Steen Zand Zuid Acker Berken Bos Braam Buiten Dorp Eiken Elzen Geer \
                Gras Haver Heide Hemel Hulst Kerk Klaver Kool Kruis Meer Merel Mid Noord Over Poort Riet Ruiter Schaap Sluis Smal Spijk Ster Tulp Vink Vos Water Wester Wilgen \
                Winter Zilver Zomer Akker Appel Arends Baren Beren Bever Bies Bloemen Boeren Boter Bouw Breed Brand Brouwers Bruggen Dal Dekkers Diepen Doorn Duin Duiven Eek \
                Eerden Elst Engel Essen Ever Ganze Geel Gerst Goud Graven Groene Groot Haar Hage Hazel Hazen Heeren Heiligen Hengst Herten Heuvel Hoge Hol Honing Hoog Hooi \
                Houten IJssel IJzer Jonge Kalk Kalver Kamer Keizers Kerken Kersen Kleef Klei Klein Klinken Klooster Koppel Koren Korte Kraan Kraaien Krom Lamme Lange Leeuwen \
                Leien Lichten Linden Loen Lutte Maas Meeuwen Melk Middel Moer Mos Neder Nijen Noorder Ooien Ossen Oude Ouden Paarden Palm Peper Plat Ploeg Raven Reigers Rijn \
                Rijs Rode Roggen Roosen Ruim Schoon Schoten Spaan Speel Spiegel Spijker Sterren Stok Stroom Suiker Tien Toren Turf Uilen Uiter Valken Velden Vier Vlas Vlier \
                Vogel Voor Vorst Vree Vrij Waard Wagen Wal Warm Weer Weiden Wellen Wiel Wijn Wild Wind Witte Wolfs Wouden Zanden Zee Zeven Zoet Zonne Zout Zwaan Zwanen Zwart \
                Zwarte van_Ooster van_Nieuwen van_Steen van_Rozen van_Eiken van_Hoge van_Wester van_Linden van_Klooster van_Ouden van_Lange van_Kralen van_Zonne van_Schoon \
                van_Raven van_Valken van_Noorder van_Middel van_Kruis van_Roosen van_Vogel van_Bronk van_Berken van_Elzen van_Leeuwen van_Ravens van_Wolfs van_Zuider \
                van_Heiligen van_Groenen van_Water van_Winter van_Vossen van_Wijnen van_Zwanen van_Koeven van_Haver van_Hulst van_Linde van_Molen van_Neder van_Kerk \
                van_Bloemen van_Drie",
        endings: "berg veld boom burg dam dijk hout huis huizen kamp laar straat veen beek broek bosch hof horst hoek daal wijk brink land steeg",
        tail_per_mille: 830,
    },
    // Statistical offices and population registers of Sweden, Norway, Denmark and Finland (2011 to 2025), weighted by
    // nationality; given names they leave out: Jörg Michael's list of first names (2008), lower bounds.
    Culture {
        name: "nordic",
        origin: Origin::WestEuropean,
        weight: 15,
        language: "sv",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("SE", 400), ("NO", 200), ("DK", 250), ("FI", 150)],
        male: "Lars:145 Jan:143 Per/Pär/Peer:132 Erik/Eric/Eirik:122 Hans:121 Peter/Petter:117 Mikael/Michael:112 Anders:109 Thomas/Tomas:106 Karl/Carl:91 Henrik/Henrich:85 Johan:85 \
               Nils/Niels:84 Arne:82 Leif:76 Björn/Bjorn/Bjørn:74 Sven/Svend:71 Ole/Ola:71 Bengt:67 Göran/Goeran/Goran:66 Lennart:66 Bo:66 Christian/Kristian:63 \
               Jørgen/Joergen/Jorgen/Jörgen:63 Martin:62 Jens Andreas Daniel Stefan Fredrik/Frederik Magnus Morten Kjell Søren/Soeren/Soren/Sören Jonas Mats Gunnar \
               Olof/Olov/Olaf Knut/Knud Rasmus Mattias/Mathias Marcus/Markus Niklas/Niclas Alexander Håkan/Haakan/Hakan Ulf John Jesper Simon David Svein Geir Tor/Thor Odd \
               Terje Rune Trond Tore Oskar/Oscar Emil Patrik/Patrick Robert Joakim/Joachim Christoffer/Kristoffer Viktor/Victor Torben Rolf Christer/Krister Marius \
               Claus/Klaus Kim Flemming Poul/Paul Steen/Sten Timo Juha Matti Kari Mikko Jari Antti Mika Jukka Markku Pekka Alf Bent Peder Gösta/Gosta/Goesta Keld René/Rene \
               Vagn Steffen/Stephen Egon Gert Petri Jorma Jarmo Pasi Niko/Nico Raimo Toni/Tony Arto Tomi Pertti Vesa Martti Olli Reijo Joni Jouko Tommi Veikko Esko Joonas \
               Eetu Henri Kalle Jarkko Jesse Paavo Tuomo Trygve Asbjørn/Asbjörn/Asbjoern Jarle Kjetil/Ketil Roy Stein Yngve Inge Sune Urban Tord Max Felix Tim/Timm Theo Leon \
               Adrian Elliot Viggo Herman Edvard Uno Göte Svante Niilo Åke/Aake/Ake Stig Mogens Finn Allan Kurt Kenneth Brian Roger Bertil Axel/Aksel Gustav/Gustaf Anton Adam \
               Elias William Lucas/Lukas Noah Oliver Hugo Filip/Philip Isak/Isac Jakob/Jacob Ludvig/Ludwig Sebastian Benjamin Tobias Linus Rickard/Richard/Rikard Heikki Hannu \
               Ari Janne Marko Sami Ville Jani Harri Pentti Seppo Petteri Tapio Esa Tuomas Jussi Teemu Lauri Eero Risto Erkki Jouni Jaakko Ilkka Kimmo Tero Veli-Matti Juhani \
               Henning Bjarne Carsten/Karsten Mikkel Mads Jeppe Troels Preben Palle Aage/Åge Børge/Boerge/Borge/Börje Ib Kaj/Kai Verner/Werner Malthe/Malte August Valdemar \
               Frode Espen Øyvind/Oeyvind/Oyvind Kåre/Kaare/Kare Arild Einar/Ejnar Egil Helge Steinar Sverre Harald Reidar Vidar Roar Sindre Sondre Stian Tommy Ronny \
               Johnny/Jonny Ivar Håvard/Haavard/Havard Dag Jostein Øystein/Oeystein/Oystein Magne Bernt Torbjörn/Torbjørn/Torbjorn Klas/Claes Staffan Ingemar/Ingmar Ingvar \
               Roland Ragnar Sture Folke Torsten/Thorsten Tage Holger Örjan/Oerjan/Orjan Ove Conny Dan Jimmy Pontus Jens_Peter/Jens-Peter Lars-Göran Karl-Erik/Carl-Erik \
               Jan-Erik/Jan_Erik Hans-Christian/Hans_Christian Leo Onni Eino Väinö/Vaino/Vaeinoe Toivo Aleksi Juho Joel Arvid Albin Alfred Edvin Melvin Sixten Ture/Thure \
               Vincent Theodor Nikolaj/Nikolai Kasper/Casper Asger Esben Ulrik Eivind/Ejvind Sigurd Kristen/Christen Laurits/Lauritz Otto Georg Albert Harry Henry Samuel \
               Jonathan Jon Kent Dennis Kjeld Tom Frank Erling Hjalmar Benny Robin Kevin Lasse Liam Villads Bjarke Jørn/Joern/Jorn Pål/Paal/Pal Johannes",
        female: "Anna:139 Anne:133 Marie:113 Kristina/Christina/Kristin:111 Maria:109 Lena/Lene:108 Karin/Carin:106 Eva:103 Birgitta/Birgit:97 Ann:93 Britt:93 Inger:86 Elisabeth/Elisabet:83 \
                 Marianne:80 Susanne/Susanna:79 Ulla:74 Kerstin:71 Anita:66 Helena/Helene:63 Ingrid:63 Lisa/Lise:62 Anette/Annette:59 Maj/May:52 Pia:51 Monica/Monika:49 \
                 Kirsten/Kirstin Hanne Mette Helle Margareta/Margaretha Sara/Sarah Charlotte/Charlotta Malin Johanna/Johanne Emma Camilla/Kamilla Annika Linda \
                 Sofia/Sofie/Sophie Ida Julia/Julie Jenny Katarina/Katharina Åsa/Aasa/Asa Gunilla Bente Tina Louise Heidi Linnéa/Linnea Elin Astrid Cecilia/Cecilie Kari Marit \
                 Solveig/Solvej Liv Berit Tove Carina/Karina Sandra Barbro Yvonne Irene Siv Agneta Ellen Nina Ulrika Sissel/Sidsel Randi Ragnhild Hilde Tone Hege Wenche Turid \
                 Gerd Unni Tuula Päivi/Paivi/Paeivi Ritva Pirjo Minna Sari Marja Riitta Leena Tiina Pirkko Sirpa Tarja Birgitte Lisbeth Britta Christine/Kristine Lotta Margit \
                 Marita Mari Bettina/Betina Annie/Anni Lillian/Lilian Rita Katrine/Cathrine/Kathrine Mary Gunvor Ingela Ingegerd Lovisa Alexandra Erika/Erica Lina Magdalena \
                 Veronica/Veronika Evelina Petra Iris Martina Greta Gertrud Doris Molly Stella Tyra Irma Jorunn Sanna Eija Kirsi Maija Paula Elina Sirkka Raili Anu Hilkka \
                 Jenna Kati Veera Aila Katri Leila Iida Riikka Milla Kerttu Miia Tiia Marja-Liisa Siiri Terhi Anna-Lena Anna-Karin Ann-Charlotte/Ann-Charlott \
                 Ann-Sofie/Ann-Sofi Inga-Lill Ulla-Britt Lillemor Eivor Svea Nellie Aina Hanna/Hannah Gitte Rikke Pernille/Pernilla Lone Dorthe/Dorte Jette Vibeke/Wibeke \
                 Jytte Trine Tine Stine Line Birthe/Birte Bodil Connie Else Kirsti Lis Sonja Laila Winnie Tanja Karoline/Caroline Emilie/Emelie Amanda Alice Ella Olivia Nora \
                 Freja/Freya Alma Ebba Wilma/Vilma Elsa Saga Signe Selma Anneli Satu Merja Raija Arja Jaana Laura Heli Sinikka Maarit Marjatta Virpi Outi Eila Kaisa/Kajsa \
                 Katja Mervi Liisa Clara/Klara Frida Matilda/Mathilde Isabella Thea/Tea Tuva Vera Ester/Esther Märta/Marta Sigrid Ingeborg Alva Maja/Maya Agnes \
                 Therese/Theresa Madeleine Josefin/Josefine Jessica Viktoria/Victoria Rebecka/Rebecca Moa Felicia Ellinor/Elinor Jeanette Ruth/Rut Rose-Marie/Rosmarie \
                 Ann-Marie/Annmarie Ann-Christin/Ann-Kristin Britt-Marie/Britt_Marie Marie-Louise/Marie_Louise Anne_Mette/Anne-Mette Else_Marie/Else-Marie \
                 Maj-Britt/Majbritt/May-Britt Aino Aada/Ada Helmi Venla Eevi Seija Kaija Anja Marika Henna Hannele Kaarina Mirja Noora Niina Piia Saara Taina Terttu Tuija \
                 Suvi Marja-Leena/Marjaleena Ulla-Maija Karen Merete/Merethe Grethe/Grete Lotte Malene Jane Mona Henriette Margrethe Gerda Gun Gunnel Inga Gudrun Edith Dagmar \
                 Dagny Borghild Bjørg/Bjoerg/Bjorg Aud Synnøve/Synnoeve/Synnove Reidun Torill/Toril Vigdis Ingvild Marte/Marthe Maren Gro Guro Oda Mia Nanna Naja Lærke/Laerke \
                 Ditte Iben Jonna Rigmor Sanne Tilde Viola Ylva Siri Stina Sigrun Hjördis/Hjørdis/Hjordis Runa Magda Rakel/Rachel Tora/Thora Annelise/Anneliese Marlene \
                 Natalie/Nathalie Nicole Michelle Mathea Live Åse/Aase/Ase Kjersti",
        surnames: "Jensen:110 Hansen:106 Nielsen:102 Andersson/Anderson:84 Johansson/Johanson:84 Andersen:78 Pedersen:78 Karlsson/Carlsson:62 Larsen:61 Nilsson/Nilson:57 \
                   Eriksson/Ericsson/Ericson:51 Christensen/Kristensen:48 Sørensen/Soerensen/Sorensen:43 Larsson/Larson:42 Jørgensen/Joergensen/Jorgensen:39 Rasmussen:38 \
                   Olsen:38 Olsson/Olson:35 Persson/Pehrsson:35 Gustafsson/Gustavsson:33 Svensson/Swenson:33 Johansen:32 Petersen/Pedersen:32 Pettersson/Petersson/Peterson:31 \
                   Madsen:26 Nilsen/Nielsen Carlsson/Karlsson Kristensen/Christensen Jönsson/Joensson/Jonsson Jonsson/Johnsson Christiansen/Kristiansen \
                   Kristiansen/Christiansen Jansson Thomsen Lund Berg Hansson/Hanson Jakobsen/Jacobsen Holm Poulsen/Paulsen Møller/Moeller/Moller Mortensen Lindberg/Lindbergh \
                   Bengtsson Lindström/Lindstrom/Lindstroem Knudsen/Knutsen Lindqvist/Lindquist/Lindkvist Mikkelsen/Michelsen Lindgren Magnusson Jakobsson/Jacobsson Olesen \
                   Frederiksen/Fredriksen Schmidt Laursen Olofsson/Olovsson Strand Bergström/Bergstrom/Bergstroem Lundberg Axelsson Dahl/Dal Lundgren Karlsen/Carlsen \
                   Lundqvist/Lundquist/Lundkvist Johnsen Berglund Pettersen Clausen/Klausen Sandberg Mattsson Svendsen Eriksen/Erichsen Simonsen Henriksson Eklund Lind \
                   Sjöberg/Sjoberg/Sjoeberg Fredriksson Østergaard/Ostergaard/Oestergaard Forsberg Iversen Engström/Engstrom/Engstroem Jespersen Korhonen Mogensen Bergman \
                   Gundersen Lundin Virtanen Vestergaard Holmberg Wallin Nissen Solberg Danielsson Wikström/Wikstrom/Vikström Nyberg Nyström/Nystrom/Nystroem \
                   Lauridsen/Lauritsen Björk/Bjork/Bjoerk Mäkinen/Makinen/Maekinen Håkansson/Haakansson/Hakansson Frandsen Nieminen Haugen Lindholm Gunnarsson Jeppesen Hagen \
                   Nordström/Nordstrom/Nordstroem Samuelsson Mäkelä/Makela/Maekelae Moen Blomqvist/Blomquist/Blomkvist Kjær/Kjaer Bertelsen Söderberg/Soderberg/Soederberg \
                   Fransson Johannessen/Johannesen Hämäläinen/Hamalainen/Haemaelaeinen Bakken Laine Bruun Nørgaard/Noergaard/Norgaard Arvidsson Heikkinen Eide \
                   Nygård/Nygaard/Nygard Friis Koskinen Krogh Lie Andreassen Jacobsen/Jakobsen Toft Mårtensson/Maartensson/Martensson Aas/Ås Järvinen/Jarvinen/Jaervinen \
                   Ström/Strom/Stroem Winther/Vinther Åberg/Aberg/Aaberg Lehtonen Ekström/Ekstrom/Ekstroem Halvorsen Bech Henriksen Søndergaard/Soendergaard/Sondergaard \
                   Sundberg Lehtinen Myhre Ek Saarinen Hermansson Salminen Sjögren/Sjogren/Sjoegren Amundsen Heinonen Niemi Heikkilä/Heikkila/Heikkilae Hedlund Dahlberg \
                   Hellström/Hellstrom/Hellstroem Kinnunen Strömberg/Stromberg/Stroemberg Falk Martinsen Salonen Sandvik Bakke Öberg/Oberg/Oeberg Turunen \
                   Söderström/Soderstrom/Soederstroem Salo Åström/Astrom/Aastroem Laitinen Sæther/Saether Tuominen Rantanen Karjalainen Norberg Tangen \
                   Åkesson/Aakesson/Akesson Jokinen Mattila Hauge Ødegård/Odegard/Oedegaard Vik Savolainen Lahtinen Lunde Ahonen Ojala Rønning/Roenning/Ronning \
                   Leppänen/Leppanen/Leppaenen Antonsen Ruud Kallio Leinonen Väisänen/Vaisanen/Vaeisaenen Hiltunen Haug Miettinen Pitkänen/Pitkanen/Pitkaenen Aaltonen \
                   Manninen Birkeland Koivisto Anttila Hakala Aune By Räsänen/Rasanen/Raesaenen Bø/Boe/Bo Hirvonen Lehto Nurmi Aho",
        stems: "Björk Blom Dal Ek Engel Gran Hall Hed Hög Kvarn Lind Ljung Nord Norr Ny Öst Rosen Sand Skog Söder Strand Sund Väst Vik Ahl Alm Ask Asp Bjerke Björn Blå Bo Brand Bro Ceder \
                Djup Ed Elf Elm Eng Fager Fjell Frid Frö Furu Glad Gras Grund Gull Gyllen Gärd Hag Hammar Hassel Hav Heden Hell Hjort Horn Hvit Häll Hägger Höst Is Järn Jung \
                Kalm Karl Klar Klint Kron Kull Käll Lager Lag Lejon Lilje Lille Lov Lyng Löf Löv Malm Mel Mellan Mo Myr Mård Nor Näs Oden Palm Pihl Ring Ros Ryd Råd Röd Rönne \
                Sal Salt Sel Silfver Sjö Skär Sköld Snö Sol Sommar Sten Stjern Stock Stor Sved Svan Svart Svärd Säll Sätter Tall Thor Thun Torn Ull Ulv Upp Ved Vest Vester \
                Vid Vide Vild Vind Vinter Vår Wahl Wall West Wester Wetter Wid Wik Zetter Åker Ål Ång Äng Älv Öster",
        endings: "berg ström gren man holm dahl kvist stedt borg mark fors blad ell vall haug heim nes stad gård bäck hult",
        tail_per_mille: 740,
    },
];
