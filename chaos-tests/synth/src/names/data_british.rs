//! Names of Great Britain and Ireland.

use super::culture::{Culture, Origin, Pattern};

/// Cultures of this file.
pub(super) const CULTURES: &[Culture] = &[
    // Surnames: deaths in England and Wales, 1984-97 (Guild of One-Name Studies). Given names: estimated from births
    // since 1934 (Office for National Statistics, National Records of Scotland) and the ages of the living.
    Culture {
        name: "british",
        origin: Origin::British,
        weight: 330,
        language: "en",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("GB", 970), ("AU", 10), ("CA", 8), ("ZA", 6), ("US", 6)],
        male: "David/Dave:381 John:311 Stephen/Steven/Steve:297 Michael/Mike/Mick:280 James/Jim/Jimmy:277 Paul:252 Christopher/Chris:239 \
               Robert/Rob/Bob:222 Andrew/Andy:214 Richard/Rick/Dick:203 Peter/Pete:201 Mark/Marc:197 Anthony/Antony/Tony:182 Thomas/Tom/Tommy:174 \
               Daniel/Dan/Danny:158 William/Will/Bill:156 Alan/Allan/Allen:153 Ian/Iain:146 Matthew/Matt/Mathew:141 Philip/Phillip/Phil:118 \
               Brian/Bryan:114 Simon:106 Martin/Martyn:104 Benjamin/Ben:104 Kevin:96 Gary/Garry:94 Joseph/Joe:92 Jonathan/Jonathon/Jon:87 \
               Alexander/Alex:86 Graham/Graeme:85 Nicholas/Nick/Nicolas Colin George Jack Adam Stuart/Stewart Keith Lee/Leigh Samuel/Sam \
               Sean/Shaun/Shawn Charles/Charlie/Chas Joshua/Josh Kenneth/Ken Neil/Neal Ryan Craig Barry/Barrie Edward/Ed/Ted Terence/Terry/Terrence \
               Timothy/Tim Raymond/Ray Luke Darren/Darran Carl/Karl Patrick/Pat Scott Geoffrey/Geoff/Jeffrey Lewis/Louis Jamie Jason Nigel \
               Derek/Derrick Oliver/Ollie Callum/Calum Liam Adrian Trevor Connor/Conor Harry Roger/Rodger Dean Malcolm Wayne Jordan Ronald/Ron/Ronnie \
               Nathan Gareth/Gaz Jake Aaron/Arron Kieran/Kieron Roy Rhys/Reece Francis/Frank Gordon Leslie/Les Cameron Bradley/Brad Ross Jacob \
               Dennis/Denis Kyle Russell/Russel Ashley Eric/Erik Jeremy/Jerry Robin Dylan Frederick/Fred/Freddie Dominic/Dominick Clive Henry Ethan \
               Gregory/Greg Douglas/Doug Gavin Brandon Shane/Shayne Donald/Don Bernard/Bernie Christian/Kristian Max Elliot/Elliott/Eliot Gerald/Gerry \
               Tyler Justin Arthur Owen/Owain Aidan/Aiden Alfie Duncan Norman/Norm Leon Ewan/Euan/Ewen Julian Zachary/Zak/Zac Marcus/Markus \
               Alistair/Alastair/Alasdair/Alister Harrison Harvey Vincent/Vince Finlay/Finley/Findlay Toby Stanley/Stan Howard Leonard/Len \
               Lawrence/Laurence/Larry Billy Declan Glen/Glenn Fraser/Frazer Jay Joel Albert/Bert Corey/Cory Isaac/Issac Dale Gerard Damian/Damien \
               Rory/Ruairidh Archie Curtis/Kurtis Victor/Vic Oscar Hugh/Huw Mitchell Ricky Lucas Grant Ellis Clifford/Cliff Maurice/Morris Leo Mason \
               Guy Alfred/Alf Sebastian/Seb Logan Theodore/Theo Kane Noah Niall Miles/Myles Rodney/Rod Robbie Brett Reuben/Ruben Evan/Ifan Angus \
               Nathaniel Gabriel Reginald/Reg Harley Ernest/Ernie Harold Caleb Tristan Bruce Brendan Lloyd Maxwell Felix Rowan Blake Jude Travis \
               Ieuan/Iwan Bobby Drew Walter/Wally Ralph/Rafe Gregor Spencer Hamish Murray Benedict Hugo Darryl/Daryl Edwin Blair Fergus Troy \
               Sidney/Sydney/Sid Ivan Calvin Melvyn/Melvin Warren Wesley/Wes Jasper Barnaby Tomos Alec/Alick Damon Roderick/Roddy Perry Dafydd Bryn \
               Kelvin Cyril Lachlan/Lachie Rupert Aled Piers Wilfred/Wilf Archibald Hector Herbert/Herb Desmond/Des Kirk Giles Magnus Struan Dewi \
               Neville Ivor/Ifor John-Paul/John_Paul Quentin/Quintin Alun Hywel/Howell Llewellyn/Llywelyn Torquil",
        female: "Sarah/Sara:160 Katherine/Catherine/Kathryn/Cathy:153 Susan/Sue/Suzan:144 Anne/Ann/Annie:139 Claire/Clare/Clair:133 \
                 Elizabeth/Elisabeth/Liz:114 Emma:102 Carol/Carole:101 Tracey/Tracy:99 Helen/Helene:98 Margaret/Maggie:98 Jane/Jayne:97 \
                 Christine/Chris:97 Jennifer/Jenny/Jenifer:95 Linda/Lynda:94 Rebecca/Becky/Rebekah:93 Karen/Karin:92 Nicola/Nicky/Nichola:90 \
                 Patricia/Pat/Trish:90 Rachel/Rachael:89 Julie:89 Jacqueline/Jackie:89 Deborah/Debra/Debbie:86 Mary:84 Angela/Angie:78 \
                 Gillian/Gill/Jill:76 Janet/Jan:76 Caroline/Carolyn:73 Amanda/Mandy:73 Amy/Aimee:73 Laura:72 Lisa:70 Michelle/Michele:69 \
                 Charlotte/Lottie:68 Joanne/Jo:68 Katie/Katy:66 Emily:66 Sophie/Sofie:65 Louise:65 Hannah/Hanna:64 Sandra/Sandie:64 Samantha/Sam:62 \
                 Lucy/Lucie:62 Alison/Allison:61 Victoria/Vicky/Vicki:60 Jessica/Jess:59 Diane/Dianne:58 Lauren:56 Chloe:55 Sharon/Sharron:54 \
                 Gemma/Jemma Barbara/Barbra Maria Wendy Pauline Jean Sally Donna Elaine/Elayne Lynn/Lynne/Lyn Anna Maureen/Mo Megan/Meghan Pamela/Pam \
                 Fiona Valerie/Val Zoe/Zoë Natalie/Nathalie Heather Kathleen/Kath Lesley Dawn Kelly/Kelley Holly/Hollie Marie Denise Abigail/Abi/Abbie \
                 Marion/Marian Ruth Suzanne/Susanne Lorraine/Loraine Joan Joanna/Johanna Sheila/Shelagh Judith/Judy Bethany/Beth Kirsty/Kirstie \
                 Kerry/Kerrie Hayley/Haley Stephanie/Steph Shirley Teresa/Theresa Yvonne/Evonne Danielle Natasha/Tasha Paula Georgia Olivia/Liv \
                 Rosemary/Rosemarie Isabella/Isabelle/Isabel/Isobel Melanie/Mel Julia Andrea Shannon Molly/Mollie June Alexandra/Alex Janice/Janis \
                 Ellie Brenda Eleanor/Elinor/Ellenor Leanne/Lianne Kate Jade Eileen/Aileen Alice/Alys Beverley/Beverly/Bev Georgina Cheryl/Sheryl \
                 Sylvia/Silvia Dorothy/Dot/Dorothea Grace Stacey/Stacy Joyce Frances/Fran Josephine/Josie Kimberley/Kimberly Irene/Rene Jodie/Jodi \
                 Caitlin/Kaitlyn/Caitlyn Kim Doreen Tina Ella Melissa Hazel Leah/Lea Marilyn Nicole/Nikki Courtney Amelia/Emilia Rita \
                 Lindsay/Lindsey/Lynsey Lily/Lilly Jenna Jasmine/Jasmin Paige Amber Gail/Gayle Chelsea/Chelsie Ashleigh/Ashley Mia Alisha/Alicia Naomi \
                 Diana Hilary/Hillary Jeanette/Janette Kay/Kaye Erin Millie/Milly Kayleigh/Kayley Christina/Kristina Anita Beryl Carly/Carley Ruby \
                 Phoebe Sian/Siân Daisy Tanya/Tania Annette Eve/Eva Audrey Sophia/Sofia Harriet/Hattie Penelope/Penny Madeleine/Madeline Lydia Rosie \
                 Norma Freya Ellen Francesca Madison/Maddison Marjorie/Margery Niamh Betty/Betsy Keira/Kiera Joy Veronica Poppy Vanessa Tara Evelyn \
                 Charlene Imogen Mavis Carla Yasmin/Yasmine Katrina/Catrina/Catriona Annabel/Annabelle Iris Heidi Evie Robyn/Robin Cara/Kara \
                 Lilian/Lillian Bethan Maisie Gloria Glynis/Glenys Lorna Matilda/Tilly Sonia/Sonya Cynthia Vera Maxine Rhiannon Chantelle/Chantel \
                 Geraldine Scarlett/Scarlet Brooke Faye/Fay Libby Kirsten/Kirstin Florence/Flo Marlene Zara/Zarah Gabrielle Rose Eloise Lara Summer \
                 Bridget Lois Constance/Connie Daphne Shona Eilidh Ailsa Morag Bronwen/Bronwyn Anne-Marie/Annemarie Sarah-Jane/Sarah_Jane Elspeth \
                 Mary-Ann/Maryann Myfanwy Ida Mair Nerys",
        surnames: "Smith/Smyth:137 Jones:114 Williams/William:73 Taylor/Tayler:63 Brown/Browne:58 Davies/Davis:58 Evans:47 Thomas:41 Wilson/Willson:39 \
                   Roberts:38 Johnson/Johnston:37 Robinson:33 Wright:32 Thompson/Thomson:31 Walker:31 White/Whyte:31 Edwards:30 Green/Greene:30 \
                   Hall:30 Wood/Woods:30 Harris:29 Hughes:29 Lewis Jackson Martin/Martyn Clarke/Clark/Clerk Clark/Clarke Turner Hill Cooper Ward \
                   Moore/Moor Morris/Maurice King Watson Harrison Scott Baker Lee/Leigh Allen/Allan James Morgan Anderson Parker Bennett/Bennet \
                   Phillips/Philips Mitchell Price Campbell Young Davis/Davies Cook/Cooke Griffiths/Griffith Shaw Bailey/Bayley Bell Stewart/Stuart \
                   Cox Miller Richardson Marshall Carter Collins Robertson Murray Kelly/Kelley Thomson/Thompson Wilkinson Richards Ellis Chapman \
                   Simpson Foster Rogers/Rodgers Webb/Web Adams Macdonald/McDonald/MacDonald Mills Hunt Palmer Barker Gray/Grey Mason Matthews/Mathews \
                   Murphy Russell/Russel Knight Lloyd Holmes Butler Barnes Reid/Reed/Read Jenkins Fisher Graham Stevens/Stephens Owen Dixon/Dickson \
                   Fletcher Reynolds Ross Saunders/Sanders Howard Harvey Pearson/Pierson Day Brooks/Brookes Powell Payne/Paine Andrews Walsh Bradley \
                   Burton Newman Ford Armstrong Cole Hart/Harte Hudson Spencer/Spenser Lawrence Watts Atkinson Perry Carr Rose Ball Johnston/Johnstone \
                   Harding Gibson Francis Elliott/Elliot/Eliot Burns Hawkins Dunn/Dunne Gardner/Gardiner Berry Webster Ryan Willis Oliver Hopkins West \
                   Austin/Austen Crawford Arnold Fox Stone Gregory Davidson/Davison Nicholls/Nichols Wallace Hamilton Henderson Hunter O'Brien \
                   Morrison Paterson/Patterson Kennedy Ferguson/Fergusson Cunningham Wells Grant Stephenson/Stevenson Porter Lane Kerr Parsons Jordan \
                   Long Rowe Fraser/Frazer Black Bird/Byrd Tucker Cameron Dean/Deane Lowe Pearce/Pierce Mackenzie/McKenzie Hayes Riley/Reilly Boyd \
                   Woodward Burgess Gordon Pritchard/Prichard Barrett Bishop Read/Reed/Reid Hodgson Carpenter Freeman Gilbert Bates Wheeler Sutton \
                   Sharp/Sharpe Harper Field Peters George Warren Davey/Davy Hewitt Cross May Townsend Page/Paige Nelson Chambers Lynch Norman \
                   Nicholson/Nicolson Potter Curtis Holland Fuller Goodwin Humphreys/Humphries Rees/Reese/Rhys Bryant Bowen Coleman/Colman Doyle Parry \
                   Walters Osborne/Osborn Robson Perkins Poole/Pool Moss Blake Duncan Owens Newton Lamb Mackay/McKay/MacKay MacLeod/McLeod Sinclair \
                   Sutherland Douglas Milne Kaye/Kay Orr O'Neill Llewellyn/Llewelyn D'Arcy/Darcy St_John Lloyd-Jones/Lloyd_Jones Patrick",
        stems: "Ash Black Brad Brom Burn Clay Cran Dun Elling Farn Gold Had Hart Hazel Holling Kirk Lang Lind Marl Mel Nether North Oak Pem Quen Rad \
                Raven Ros Shel Stan Sut Thorn Under Wal Wether Whit Wil Win Wood Yar Al Ald Ap Ar Bag Bal Bar Bas Beck Ben Berk Bick Bir Bram Bur Cal \
                Cas Chad Chel Cod Col Comp Cot Cul Dal Dray Dud Eger El Fal Fen Flax Gar Glen Gor Hal Ham Har Hen Hol Hor Ket Kim Lam Lock Mar Mid Nor \
                Ped Pel Pres Red Rip Rud Sal Sed Sher Sin Som Stam Swin Tam Tar Tet Tun Wat Wes Wim Wool Wy Acker Adder Alder Alver Amber Ames Arling \
                Arm Arrow Arun Ask Atter Ayles Bad Bam Ban Barl Barn Bart Bed Bel Bent Ber Bever Bil Birk Blan Blox Bol Bos Bour Box Brack Brain Brand \
                Brant Brat Bray Breck Brent Brid Brier Bright Brim Bris Brock Brun Buck Bul Bun Cad Cam Can Cap Carl Catter Cater Caw Chal Charl Chat \
                Ched Chester Chil Chip Chor Clap Clare Clif Clin Clop Clover Conis Copp Corn Cors Craw Cray Cres Crom Crox Cud Cutter Dag Dan Dar Dart \
                Daven Deb Ded Del Den Der Did Din Dit Dod Don Dor Drew Drif Dry Dul Dur East Eck Ed Eden Elm Elmer Elster Em Ender Ever Ex Fair Far \
                Faver Fern Fer Fil Fin Flam Fleet Flet Flin Forn Fox Fram Fres Frim Ful Gal Gals Gat Ged Gis Glas God Gos Gran Gray Gren Grim Grin \
                Hack Hail Hales Hallam Han Hand Hard Hare Harle Harring Hat Hather Haver Haw Hay Head Heb Hed Hel Hem Heron Hert Hes Hether Hex Hil \
                Hin Holm Hon Hop Horn Horse How Hox Hul Hun Hur Hux Il Ing Ips Ivor Keg Kel Kemp Ken Kes Kil Kin Kip Kirt Knap Knot Lark Las Laver Law \
                Leather Led Lem Len Les Lever Lid Lil Lim Lin Lit Long Lost Low Lud Lul Lut Lym Lyn Mal Man Map Mat May Mead Med Mer Mil Min Mit Mon \
                Mor Mos Mul Mus Nar Nes New Nos Nun Nut Oaken Ock Od Old Or Orm Os Other Otter Over Ox Pad Pan Park Pat Pax Peck Pen Per Pick Pil Plum \
                Pol Por Pot Pud Pul Purl Ram Ran Ras Rat Ray Read Ren Rib Rick Ring Rock Rod Rom Row Rox Ruf Rum Run Rus Ryd Sad Saf Sand Saw Sax Scar \
                Seal Sea Sel Shaf Shar Shen Ship Shor Sid Sil Skel Skip Slat Sling Snel Sol South Spar Spen Spof Spring Spur Staf Stain Stal Stap \
                Stock Stour Strat Stret Stud Sud Sul Sum Sun Swaf Swan Syl Tad Tal Tan Tat Tem Ten Thack Thax Thirl Thor Thur Til Tim Tip Tiver Tod \
                Tol Tor Tow Trow Tut Twy Up Ux Ver Wad Wain Wake Walt War Warm Was Water Way Weather Web Wed Wel Wen Wer West Wet Wex Whar Wheat Whel \
                Whis Wick Wid Wig Wing Wins Wint Wis Wol Wor Wrot Wyke Wym Yel Yox",
        endings: "ford ham ton well ley field worth wood bury by combe croft den dale gate grove hurst man more ridge shaw stead stone thorpe wick \
                  land burn bourne brook bridge ward holme cott hill",
        tail_per_mille: 650,
    },
    // Surnames: births of 1890 (Matheson, Special Report on Surnames in Ireland). Given names: estimated from births
    // since 1964 (Central Statistics Office of Ireland) and the ages of the living.
    Culture {
        name: "irish",
        origin: Origin::British,
        weight: 45,
        language: "en-IE",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("IE", 750), ("GB", 250)],
        male: "John:693 Michael/Mick/Mike:458 Patrick/Paddy/Pat:443 James/Jim/Jimmy:355 David:350 Paul:320 Thomas/Tom/Tommy:293 Brian/Bryan:192 \
               Stephen/Steven:187 William/Bill/Willie:183 Mark/Marc:182 Martin:172 Joseph/Joe:155 Gerard/Gerry/Ger:151 Anthony/Tony:149 \
               Kevin/Caoimhín:146 Seán/Sean/Shaun/Shawn:141 Daniel/Dan/Danny:136 Alan/Allen:136 Ciarán/Kieran/Ciaran:134 Peter:132 Robert/Bobby:131 \
               Conor/Connor:110 Shane:109 Eoin/Owen/Eoghan:107 Brendan/Breandán Declan/Deaglán Christopher/Christy Andrew Edward/Eddie/Ned Richard \
               Niall/Nial/Neill Noel/Nollaig Francis/Frank/Proinsias Derek Denis/Dennis Philip/Phillip Aidan/Aodhán/Aiden Damien/Damian \
               Diarmuid/Dermot/Diarmaid Colm/Colum Keith Timothy/Tim Gary/Garry Ian Raymond/Ray Jason Kenneth/Ken Barry Darren Liam \
               Darragh/Dara/Daragh Ronan/Rónán Adam Matthew/Matt Eamon/Eamonn/Éamonn Jack Jonathan Donal/Dónal/Donall Aaron Cian/Kian Bernard/Barney \
               Pádraig/Padraig/Padraic/Pauric Colin Luke Karl/Carl Vincent Dylan/Dillon Ruairí/Rory/Ruari Gavin Adrian Cathal/Cahal Séamus/Seamus \
               Charles/Charlie Laurence/Lawrence/Larry Ryan Cornelius/Con Jeremiah/Jerry Simon Desmond/Des Enda/Éanna Jamie Hugh/Aodh Maurice/Muiris \
               Eugene/Gene Cormac/Cormack Benjamin/Ben Dean Alexander/Alex Gerald/Gearóid Terence/Terry Graham Nicholas/Nicky Neil George \
               Fergal/Feargal Trevor Cillian/Killian Oliver/Ollie Henry/Harry Finbarr/Finbar/Barra Samuel/Sam Oisín/Oisin Ross Evan Garrett/Garret \
               Eric Joshua/Josh Lee/Leigh Gregory/Greg Glenn/Glen Craig Fergus/Feargus/Fearghus Edmond/Edmund Wayne Nathan Emmet/Emmett Nigel Gareth \
               Jordan Stuart/Stewart Dominic/Dominick Justin Fintan Jake Jeffrey/Geoffrey Kyle Fionn/Finn Leo Tomás/Tomas Tadhg/Tadgh Austin/Augustine \
               Lorcan/Lorcán Ivan Scott Pierce/Pearse/Piaras Gordon Micheál/Micheal/Mícheál Callum/Calum Gabriel Arthur/Art Roy \
               Donagh/Donnacha/Donncha Marcus Louis/Lewis Leon Cyril Ronald Leonard Roger Bartholomew/Bart/Batt Donald Ethan Myles/Miles Dáire/Daire \
               Morgan Clive Albert Leslie Conall/Conal Frederick/Fred Odhrán/Oran/Odhran Walter Paschal/Pascal Colman/Coleman Wesley Warren Brandon \
               Christian Allan Caolán/Caolan/Keelan Victor Malachy/Malachi Jarlath/Iarlaith Malcolm Norman Daryl Hubert Fiachra/Fiachna \
               Tiernan/Tiarnán Jerome Julian Jude Aengus/Aonghus/Angus Senan/Senán Ultan Edwin Jeremy Douglas Valentine/Val Robin Corey Max Mervyn \
               Rian/Rían Phelim/Felim/Feidhlim Peadar Finian/Finnian Noah Neville Manus/Mánus Ambrose Eunan/Adhamhnán Alphonsus/Fonsie Conleth \
               Turlough/Toirdhealbhach Redmond/Réamonn Naoise Garvan Rossa Canice Lochlann/Loughlin Iarla John-Paul/John_Paul",
        female: "Mary/Maire/Máire:568 Catherine/Katherine/Kathryn/Kate:323 Anne/Ann/Annie:322 Margaret/Peggy:236 Sarah/Sara:169 \
                 Bridget/Brigid/Bríd:156 Elizabeth/Lizzie:152 Caroline:128 Deirdre/Deidre:125 Michelle/Michele:122 Patricia/Pat/Patsy:114 \
                 Claire/Clare:110 Niamh/Neve:110 Fiona:108 Emma:105 Sinéad/Sinead:102 Laura:100 Karen:97 Ciara/Keira/Kiera:97 Jennifer/Jenny:96 \
                 Linda/Lynda:94 Geraldine/Ger:94 Sharon:91 Aoife/Eefa:91 Helen:91 Sandra Susan/Sue Martina Rachel/Rachael Teresa/Theresa/Treasa Louise \
                 Lisa Aisling/Ashling/Aislinn Elaine Orla/Orlagh/Orlaith Siobhán/Siobhan/Shevaun Jacqueline/Jackie Marie Maria Bernadette/Bernie \
                 Lorraine/Loraine Eileen/Eibhlín Kathleen/Cathleen Amy/Aimee Anna Eimear/Emer/Éimear Ellen/Nellie Nora/Norah/Hanora Paula Pauline \
                 Carmel Angela Denise Yvonne Rebecca Carol Nicola Amanda/Mandy Suzanne/Susanne Gillian/Jillian Josephine/Josie Joan \
                 Gráinne/Grainne/Grania Christina/Chrissie Áine/Aine Deborah/Debbie Ruth Róisín/Roisin/Rosheen Alison/Allison Edel Katie Sheila/Síle \
                 Tracey/Tracy Grace Valerie Catriona/Caitríona/Catríona Barbara Colette/Collette Jane Tara Jessica Chloe Hannah Lauren Joanne Shauna \
                 Audrey Frances Christine Johanna/Joanna Marian/Marion Megan Mairéad/Mairead Emily Stephanie Maeve/Medb/Meadhbh Julia Una/Oonagh/Úna \
                 Rose Pamela Alice/Ailís Helena Brenda Nicole Noreen/Nóirín Olivia Veronica Noelle/Noeleen Miriam Jean Julie Caoimhe/Keeva Annette \
                 Donna Sophie Gemma/Jemma Clodagh Rosemary/Rosemarie Leah Aileen Kelly/Kellie Danielle Lorna Evelyn Lucy Samantha Eleanor Andrea Anita \
                 Jacinta Eilish/Ailish/Eilís Irene Regina Majella Melissa Antoinette Shirley Hazel Leanne Rita Nuala Janet Olive Shannon Victoria \
                 Monica Fionnuala/Finola/Fionnghuala Adrienne Philomena/Phil Imelda Maureen/Máirín Natasha Cliona/Clíona/Clíodhna Avril Aideen Therese \
                 Kim Caitlin/Katelyn Dolores/Delores Rosaleen Georgina Tanya Eithne/Ethna/Enya Eva Celine Ursula Winifred/Winnie Hilary Lynn/Lynne \
                 Abbie/Abigail Leona/Leonie Martha Sonya/Sonia Jade Saoirse/Seersha Esther Natalie Charlotte Heather Sylvia Ella Vivienne/Vivian Zoe \
                 Holly Breda Vanessa Agnes Ava Alannah/Alanna Cora Sabrina Naomi June Judith Janice Maura Dorothy Ita/Íde Dympna/Dymphna Sorcha Stacey \
                 Fidelma Wendy Molly Isobel/Isabel Diane Erin Dawn Lesley Joyce Alexandra Eve Kayleigh Melanie Marguerite Robyn Madeline/Madeleine \
                 Marcella Clara Charlene Michaela Sally Nessa/Neasa Ailbhe Erica Nadine Norma Anastasia/Statia Gabrielle Cara Dearbhla/Dervla/Derbhla \
                 Concepta Aoibheann/Aoibhinn Muireann Mia Ellie Doreen Sophia Lydia Shona Bronagh/Brónach Sheena Serena Belinda \
                 Blathnaid/Bláthnaid/Bláithín Marina Sadhbh/Sive Rhona Anne-Marie/Annmarie/Ann_Marie Mary-Kate/Mary_Kate",
        surnames: "Murphy/Murphey:133 Kelly/O'Kelly:119 O'Sullivan/Sullivan:92 Walsh/Welsh/Walshe:88 Smith/Smyth:71 O'Brien/O'Bryan:71 \
                   Byrne/Byrnes/Burn:71 Ryan/O'Ryan:68 O'Connor/Connor/O'Conor:66 O'Neill/O'Neil/Neill:62 O'Reilly/Reilly/Riley:61 Doyle:49 \
                   McCarthy/MacCarthy:47 Gallagher/Gallaher:46 O'Doherty/Doherty/Dougherty:44 Kennedy:42 Lynch:42 Murray:42 Quinn/O'Quinn:39 \
                   Moore/O'Moore:38 McLoughlin/McLaughlin/MacLochlainn:37 Carroll/O'Carroll:37 Connolly/Conolly:36 Daly/Daley:36 O'Connell/Connell:35 \
                   Wilson:35 Dunne/Dunn:35 Brennan:34 Burke/Bourke:34 Collins:33 Campbell:33 Clarke/Clark:33 Johnston/Johnson:32 Hughes:32 \
                   O'Farrell/Farrell:31 Fitzgerald/Fitz-Gerald:31 Brown/Browne:31 Martin:31 Maguire/McGuire:31 Nolan:30 Flynn/O'Flynn:30 \
                   Thompson/Thomson:30 O'Callaghan/Callaghan:30 O'Donnell/Donnell:29 Duffy:29 Mahony/O'Mahony:29 Boyle/O'Boyle:28 Healy/Healey:28 \
                   O'Shea/Shea:28 White/Whyte:28 Sweeney/McSweeney Hayes/Hays Kavanagh/Cavanagh Power/Powers McGrath/Magrath Moran Brady \
                   Stewart/Stuart Casey Foley Fitzpatrick O'Leary/Leary McDonnell/MacDonnell McMahon/MacMahon Donnelly O'Regan/Regan O'Donovan/Donovan \
                   Burns Flanagan/Flannagan Mullan/Mullen Barry Kane/O'Kane Robinson Cunningham Griffin Kenny/Kenney Sheehan Ward Whelan/Phelan Lyons \
                   Reid/Reed Graham Higgins Cullen Keane/Kane King Maher/Meagher McKenna Bell Scott Hogan O'Keeffe/Keeffe Magee/McGee \
                   McNamara/MacNamara McDonald/MacDonald McDermott/MacDermott Moloney/Maloney O'Rourke/Rourke Buckley O'Dwyer/Dwyer McDonagh/McDonough \
                   Kearney O'Hara Butler Roche O'Grady/Grady Corcoran Fahy/Fahey Hickey Cullinane Coleman/Colman Crowley Curran Delaney Dolan Dillon \
                   Donohoe/Donoghue/O'Donoghue Egan/Keegan Fagan Farrelly Feeney Finnegan/Finegan Fleming Forde/Ford Gibbons Gorman/O'Gorman Hanley \
                   Hennessy Hurley Jordan Joyce Keating Kelleher/Kelliher Keogh/Kehoe Kirwan Lawlor/Lalor Leahy Lennon Madden Malone Mannion Meehan \
                   Monaghan/Monahan Mooney Moriarty Morris Mulligan Mulcahy Murtagh/Murtaugh Nugent O'Meara/Meara O'Toole/Toole O'Hagan/Hagan \
                   O'Halloran/Halloran O'Hanlon/Hanlon O'Malley/Malley O'Riordan/Riordan Prendergast Quigley Quirke/Quirk Rafferty Redmond Rooney \
                   Scanlon/Scanlan Shanahan Sheridan Slattery Tobin Tierney Tracey/Treacy Twomey/Toomey Woods Hegarty/Haggerty Conway \
                   Costello/Costelloe Cronin Devlin Devine/Divine Conroy Cahill Carey Cassidy Coughlan/Coughlin Conlon/Conlan Cusack Dempsey Doran \
                   Dowling Duggan/Dugan Fallon Fitzsimons/Fitzsimmons Fogarty Gaffney Galvin Garvey Geraghty/Gerety Gilligan Gleeson/Gleason Glynn \
                   Greene/Green Hackett Harrington Heffernan Lacey/Lacy Larkin Lenihan/Linehan McArdle McBride McCabe McCann McCormack/McCormick \
                   McCorry McCaffrey/McCaffery McElroy/McIlroy McEvoy McFadden McGinty McGovern McGowan/MacGowan McHale McHugh McInerney \
                   McKeown/McKeon McKeever McManus McNally McNulty McParland/McPartlan McQuaid McQuillan McTiernan McVey/McVeigh McWilliams \
                   McAuliffe/MacAuliffe Molloy Mullins Mulhern Naughton/Naughten Neary Noone O'Dea O'Driscoll/Driscoll O'Hare/Hare O'Loughlin Plunkett \
                   Reynolds Traynor/Treanor",
        stems: "Bann Barr Beh Blan Boh Bol Brad Brann Bredd Breh Brohn Broll Call Calv Cann Carb Carr Cass Catt Clann Cloh Clon Coll Comm Conn Corr \
                Cost Cott Cran Cregg Crenn Crimm Crinn Croh Cron Crow Cudd Cull Cumm Cunn Curl Curr Cush Dall Darr Dav Deen Dell Denn Derr Dill Dinn \
                Doh Doll Donn Dool Dorr Drenn Drisk Duh Dull Dunn Durk Fadd Fall Farr Feh Fenn Ferr Finn Flah Flann Flatt Foh Foll Forr Furl Gall Gann \
                Garr Gav Geogh Gerr Gill Glann Glenn Goh Gorm Grenn Hall Hann Harr Hegg Helt Henn Herr Hess Hogg Hoh Holl Horr Hurl Keel Keen Kell \
                Kenn Kerr Kiel Kill Kinn Kinsell Lah Lann Larr Lav Lenn Loh Lonn Lunn Madd Mall Mann Marr Meen Mell Merr Mill Minn Moh Moll Monn Moyn \
                Mulk Mull Mulr Mulv Munn Murr Nall Neel Noll Noon Norr Rabb Rah Rall Redd Reen Renn Riell Rodd Roh Roon Scall Scann Shall Shann Sharr \
                Sheeh Sherr Shinn Skell Slatt Spell Sull Swinn Tall Tann Tarr Teel Tenn Tiern Tinn Toll Torr Trann Trenn Tull Tunn Tymm McAll McBrann \
                McCall McCarr McClann McClosk McColl McConn McCorr McCran McCudd McCull McCush McDall McDonn McEll McElh McEnn McErl McFadd McFarr \
                McFall McGann McGarr McGeogh McGerr McGett McGill McGinn McGlann McGonn McGorr McGrann McGurr McHann McKell McKenn McKerr McKill \
                McKinn McLarn McLenn McMenn McMull McNall McNeel McNern McParr McQuill McRann McShann McTigg McVarr McVann O'Brann O'Call O'Cass \
                O'Conn O'Dall O'Dinn O'Donn O'Fall O'Flah O'Flann O'Gall O'Garr O'Gorm O'Hall O'Hann O'Harr O'Hegg O'Kenn O'Kerr O'Lenn O'Loh O'Mull \
                O'Murr O'Rah O' O'Shann O'Sheeh O'Tarr O'Toll",
        endings: "an ey igan in ahan erty y agan ane ery aghan ihan on eran",
        tail_per_mille: 540,
    },
];
