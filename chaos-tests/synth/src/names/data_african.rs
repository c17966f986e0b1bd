//! West African names.

use super::culture::{Culture, Origin, Pattern};

/// Cultures of this file.
pub(super) const CULTURES: &[Culture] = &[
    // Surnames and men's names: 1,784 members of the federal and state assemblies (shineyoureye.org); women's without
    // counts.
    Culture {
        name: "nigerian",
        origin: Origin::WestAfrican,
        weight: 38,
        language: "en-NG",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("NG", 920), ("GB", 80)],
        male: "Mohammed/Muhammad/Mohamed:370 Abubakar/Aboubakar:157 Ibrahim:146 Yusuf/Yusufu:140 Abdullahi/Abdulahi:140 Ahmed/Ahmad:129 Umar/Umaru:95 Kabiru/Kabir:84 Emmanuel:78 \
               Musa/Moussa:78 Aliyu/Aliu:73 Aminu:73 Suleiman/Sulaiman:67 Garba:62 Hassan:62 Sani:62 Haruna:62 Adamu:62 Nasiru/Nasir:62 Isa/Isah:62 Ali:56 Shehu/Sheu:50 \
               Usman/Uthman:45 Salisu:45 Mustapha/Mustafa:45 Samuel/Sam John Joseph Sunday David Daniel Peter Michael/Micheal Victor Francis Emeka/Chukwuemeka Oluwaseun/Seun \
               Babatunde/Tunde Chinedu/Nedu Ifeanyi Paul Kehinde/Kenny Taiwo/Taiye Obinna Chidi/Chidiebere Segun/Olusegun Kayode Femi/Olufemi Adebayo/Bayo Olumide Friday Godwin \
               Solomon Moses Bala Uchenna/Uche Ikechukwu/Ike Ayodele/Ayo Nnamdi Kingsley James Stephen/Steven Isaac Anthony/Tony Augustine/Austin Okechukwu/Okey Abiodun \
               Olanrewaju/Lanre Adewale/Wale Tajudeen/Taju Idris/Idrisu Yakubu/Yakub Yahaya/Yahya Bashir/Bashiru Murtala Jibrin/Jibril Danladi Danjuma Lawal/Lawali Tijani/Tijjani \
               Auwal/Auwalu Sadiq/Saddiq Abdulrahman/Abdurrahman Ismail/Ismaila Hamza Tobi/Oluwatobi Chibuzor/Chibuzo Chukwudi Chukwuma Kelechi Chijioke/Chijoke Onyekachi/Kachi \
               Kenechukwu/Kene Tochukwu/Tochi Chinonso/Nonso Chigozie/Gozie Ebuka/Chukwuebuka Somtochukwu/Somto Chibueze Chimezie Nwabueze Okwudili Onyebuchi Azubuike \
               Ugochukwu/Ugo Gbenga/Olugbenga Damilola/Dami Tosin/Oluwatosin Dele/Bamidele Rotimi Wole/Oluwole Ademola Adekunle/Kunle Akinwale Akintunde Olawale Oladapo/Dapo \
               Olajide/Jide Olatunji/Tunji Olakunle Gboyega/Adegboyega Niyi/Adeniyi Yinka/Olayinka Sola/Olusola Dotun/Oladotun Biodun Muyiwa/Olumuyiwa Deji/Ayodeji Jimoh \
               Lateef/Latif Rasheed/Rashidi Sikiru/Shukuru Wasiu Kazeem/Kasim Akeem/Hakeem Mufutau Ganiyu Saheed/Saidi Nurudeen/Nuru Kamoru/Kamaru Monsuru/Mansur Ridwan Toheeb \
               Jamiu Sodiq Joshua Benjamin/Ben Matthew/Mathew Philip/Phillip Patrick Charles Christopher/Chris Christian Simon Thomas Andrew Gabriel Jonathan Abraham Elijah \
               Ezekiel Jeremiah Timothy Titus Innocent Goodluck Festus Felix Lucky Monday Thursday Saturday Clement Cletus Cyril Dennis Donatus Ebenezer Edward Edwin Elvis Ernest \
               Eugene Fidelis George Gideon Godspower/God'spower Henry Hyacinth Ignatius Isaiah Jacob Jude Justin Kenneth Lawrence Leonard Livinus Luke Mark Martin Nathaniel \
               Nelson Nicholas Obadiah Oliver Paschal/Pascal Precious Prince Prosper Raphael Raymond Richard Robert Samson Saviour Silas Sylvester Theophilus Valentine Vincent \
               Wilson Wisdom Bello Abba Abbas Abdulkadir Abdulkareem Abdulmalik Abdulaziz Ado Alhassan Ango Audu Auta Ayuba Babangida Baba Balarabe Bukar Buhari Dahiru \
               Dauda/Dawood Faruk/Farouk Gambo Habib/Habibu Haladu Hussaini/Hussein Ilyasu Inuwa Jamilu Junaidu Kawu Ladan Maikudi Mainasara Mamman Mukhtar/Muktar Nuhu Rabiu \
               Rilwanu Sabiu Sa'ad/Saad Sa'idu/Saidu Salihu/Saleh Shamsuddeen Shuaibu Tanimu Tanko Tukur Ubale Yunusa Zakari/Zakariya Zubairu Bulus Ishaya Istifanus Iliya Yohanna \
               Markus Luka Dung Gyang Okon Etim Effiong Edet Ekong Aniekan Nsikak Ubong Uduak Imoh Itoro Otobong Emem Bassey Asuquo Ekpenyong Osagie Osaze Efosa Nosa/Nosakhare \
               Osaro Eghosa Ehis/Ehiosu Aigbe Ejiro/Oghenejiro Oghenekaro/Karo Efe/Efetobore Ovie Tega/Oghenetega Ochuko Tonye Preye Ebiowei Tamuno/Tamunotonye Boma Dagogo Terver \
               Terhemen Aondona Sesugh Ọlá/Ola Ojo Ajayi Ige Dada Aina Idowu Alaba Bolaji/Bolarinwa Gbolahan Kolawole/Kola Korede/Oluwakorede Dayo/Oladayo Temidayo Ifedayo Ireti \
               Ọpẹyẹmi/Opeyemi Lawan",
        female: "Blessing Fatima/Fatimah Aisha/Aishatu/Aishat Mary Grace Joy Patience Ngozi Comfort Mercy Zainab/Zainabu Hauwa/Hawa Maryam/Mariam Chioma Esther Elizabeth/Eliza \
                 Hadiza/Khadija Halima/Halimat Funmilayo/Funmi Amina/Aminat Faith Peace Ifeoma/Ify Nneka Chinyere Rukayya/Rukayat Hafsat/Hafsa Amaka/Chiamaka Folake/Folakemi \
                 Yetunde Bukola/Bukky Temitope/Tope Adaeze/Ada Omolara/Lara Titilayo/Titi Kemi/Oluwakemi Ronke/Aderonke Uju/Obiageli Rose Sarah/Sara Ruth Deborah/Debora \
                 Rebecca/Rebekah Rachael/Rachel Victoria/Vicky Florence Helen Janet Veronica Theresa/Teresa Agnes Margaret Juliana Juliet Christiana/Christy Felicia Monica Martha \
                 Hannah/Hanna Dorcas Lydia Happiness Gift Precious Favour/Favor Goodness Charity Glory Hope Victory Success Promise Miracle Treasure Mabel Stella Gloria Queen \
                 Princess Beauty Endurance Safiya/Safiyat Sa'adatu/Saadatu Rabi/Rabiatu Salamatu/Salamat Asma'u/Asmau Jamila/Jamilat Bilkisu/Bilkis Zulaihat/Zulaikha \
                 Ramatu/Rahmat Habiba/Habibat Balkisu Hassana Hussaina Ladi Laraba Talatu Jummai Asabe Lami Binta Hajara/Hajarat Rahila Maimuna/Maimunat Nafisa/Nafisat \
                 Sadiya/Sadia Sumayya Firdausi Khadijah/Khadijat Kulu Delu Hasiya Indo Lubabatu Samira Shafa'atu Farida/Faridat Sakinat/Sakina Barira Umma/Ummi Zuwaira \
                 Ebere/Eberechi Chidinma/Chidimma Chinwe/Chinwendu Chizoba/Zoba Chinenye/Nenye Nkechi/Nkechinyere Nkiru/Nkiruka Ogechi/Oge Onyinye/Onyinyechi Ijeoma Uchechi \
                 Ugochi Uzoamaka Adanna Adaobi Akunna Amarachi/Amara Anuli Chika/Chikaodili Chinasa Obioma Ezinne Ezinwa Ginika Ifeyinwa Kosisochukwu/Kosi Nwakaego Nwanyieze \
                 Nwanyibuife Ogochukwu/Ogo Oluchi Somadina Urenna Chetachi Munachi Olanma Ukamaka Ulomma Kambili Lotanna Bolanle/Bola Abimbola/Bimbola Adenike/Nike Adeola Adesola \
                 Abiola Abosede/Bose Ayomide Damilola/Dami Ebunoluwa Ebun Folasade/Sade Foluke/Foluso Ibironke Ibukun/Ibukunoluwa Iyabo Jumoke/Olajumoke Kehinde Taiwo/Taiye Idowu \
                 Modupe/Dupe Monisola Morenike Mojisola/Moji Morayo Motunrayo Olabisi/Bisi Oluwatoyin/Toyin Oluwaseyi/Seyi Omotola/Tola Omowunmi/Wunmi Opeyemi/Ope \
                 Oyinkansola/Oyinkan Ọmọtade/Omotade Peju/Adepeju Remi/Oluremi Simisola/Simi Sikirat Tinuke Tosin/Oluwatosin Tolulope/Tolu Yewande Yemisi/Oluyemisi Bunmi/Olubunmi \
                 Shade/Folashade Titilope Wuraola Anuoluwapo/Anu Aduke Asake Amoke Abeke Alake Arike Ajoke Feyisayo/Feyi Gbemisola/Gbemi Ireti Ini/Iniobong Risikat/Rizikat Muinat \
                 Sherifat/Sharifat Kudirat Mulikat Rashidat Basirat Latifat Nimota/Nimotallah Silifat Sidikat Wasilat Ganiyat Modinat Monsurat Taibat Bushirat/Bushra Suliat \
                 Falilat Ruqayyah Eno/Enobong Ekaette Arit Nkoyo Affiong Mfon/Mfonobong Idara Imaobong Uduak Unyime Ubong/Ubongabasi Itohan Isoken Osayuki Osarugue Esosa Ivie \
                 Adesuwa Omosede Eki Efe/Efemena Ejiro/Oghenejiro Onome/Oghenenome Ufuoma Ese/Eseoghene Oke/Okeoghene Rukevwe/Ruke Tejiri Voke/Oghenevoke Aghogho Ebiere Ebinabo \
                 Tariere Ibinabo Boma Data Sokari Ibiere Doofan Ngunan Mwuese Iveren Seember Dooshima Cecilia Catherine/Katherine Caroline/Carol Beatrice Bridget Angela Anna/Ann \
                 Abigail Augusta Clara Edith Eunice Evelyn Josephine Joan Naomi Philomena Priscilla Regina Rita Roseline Susan Uloma Virginia Winifred",
        surnames: "Mohammed/Muhammad/Mohamed:200 Ibrahim:140 Musa/Moussa:107 Abdullahi/Abdulahi:100 Ahmed/Ahmad:95 Umar/Umaru:90 Abubakar/Aboubakar:78 Sani:67 Garba:67 \
                   Isa/Isah:62 Aliyu/Aliu:50 Hassan:50 Adamu:50 Usman:45 Bassey:39 Lawan:34 Bala:34 Yahaya/Yahya:34 Lawal:34 Mustapha/Mustafa:28 Salihu/Saleh:28 Aminu:28 \
                   Suleiman/Sulaiman:28 Bello:28 Okafor/Okafo Yusuf Eze/Ezeh Okeke Okoro/Okoroh Adeyemi Okonkwo Nwosu Adebayo Balogun John Emmanuel Joseph Peter Sunday James \
                   Samuel David Haruna Shehu/Sheu Yakubu/Yakub Idris Obi Ojo Ajayi Nwankwo Afolabi Adeleke Ogunleye Onyekachi Chukwu Igwe Nwachukwu/Nwachuku Ogbonna/Ogbona Uzoma \
                   Akpan Effiong Etim Danjuma Oyelaran Oladipo/Oladipupo Olawale Oyedepo Agbaje Alabi Okoye Okolo/Okoloh Onyeka Uche Udeh/Ude Ugwu Ugwuanyi Uzor Okorie Okpara \
                   Okereke Okechukwu Okolie Obiora Obioha Obinna Nwafor Nwachi Nwoye Nwokedi Nwogu Nwaneri Nwokocha Nwabueze Nwakaeze Nnadi Nnamani Nnaji Mbah/Mba Mbanefo Madu \
                   Maduka Madueke Iwu Iwuchukwu Iheanacho Ihejirika Ikenna Ifeanyi Ibe Ibeh Ezeugo Ezenwa Ezeani Ezekwesili Emenike Ekwueme Ekeh Eke Egwu Ejiofor Dike Chukwuma \
                   Chukwuemeka Chima Azikiwe Azubuike Anyanwu Anyaoku Anozie Aniebo Aneke Ani Amadi Amaechi Amah Alozie Akunyili Akubueze Agu Agbo Achebe Onwuka Onwuachi Onuoha \
                   Onuorah Onyema Onyeama Opara Orji Osuji Osondu Otti Udoh Umeh/Ume Umeadi Unachukwu Uwazie Chidozie Kalu Okoli Okogbue Ogbu Ofoegbu Oduah Ekong Edet Ekpenyong \
                   Ekpo Essien Eyo Inyang Asuquo Archibong Antigha Bassey-Duke Henshaw Nkanga Ntuk Okon Udofia Umoh/Umo Umoren Usoro Utuk Osagie Osaze Omoruyi Omoregie/Omorogie \
                   Ogbeide Ehigiator Ehiorobo Eweka Idahosa Igbinedion Ighodaro Imasuen Iyamu Izedonmwen Obaseki Obasuyi Odigie Oviawe Uwaifo Aigbe Agbogidi Edafe Efe Ejeh Etuk \
                   Ibori Ogheneovo Okagbare Okotie Okowa Oritsejafor Oshevire Uduaghan Whiskey Amachree Briggs Cookey-Gam Dokubo Fubara Georgewill Green Harry Horsfall Jumbo Koko \
                   Lawson Pepple Peterside West Wike Woke Diri Dickson Tamuno Akume Aper Ayu Ortom Suswam Terna Tyoden Unongo Ochefu Ogbeh Onoja Ochai Ameh Adah Audu Achimugu \
                   Agaba Abba Abbas Abdulkadir Abdulkareem Abdulrahman/Abdurrahman Ado Alhassan Alkali Ayuba Baba Babangida Balarabe Bature Bako Bayero Buba Bukar Buhari Bulama \
                   Dahiru Danladi Dantata Dauda Dogara Dogo Galadima Gambo Gana Gumel Gwarzo Habib Inuwa Jibrin/Jibril Kabir/Kabiru Kaita Kano Katsina Kwankwaso Kyari Ladan \
                   Magaji Maigari Maikano Mamman Modibbo Muktar/Mukhtar Nuhu Rabiu Ribadu Rimi Rufa'i/Rufai Sa'ad/Saad Saidu Sambo Shagari Shettima Shuaibu Tambuwal Tanko Tukur \
                   Waziri Yaradua/Yar'Adua Yaro Yerima Yunusa Zakari Zanna Zubairu Gyang Pam Dung Davou Dakwak Lar Choji Bitrus Bulus Dariye Jang Abiola Adekunle Adeoye Adesina \
                   Adewale Aina Akande Akinola Awolowo Bakare Bamidele Dada Fagbemi Falana Fashola Gbadamosi Idowu Jimoh Kuti Oke Oni Osho Owolabi Salami/Salaam Sanni \
                   Shonibare/Sonibare Soyinka Taiwo Tijani Williams Cole Coker Johnson Da-Silva",
        stems: "Ade Ola Ogun Akin Oye Olu Ayo Fa Awo Ifa Odu Omo Osun Oso",
        endings: "bayo biyi bode bowale bunmi dapo dayo deji dele demi depo dipe dipo diran dire diya dokun dola dotun doyin duro femi fowora funmi gbade gbami gbemi gbenga \
                  gbenle gbesan gbile gbite gboye goke jide jinmi jobi juwon kanmi kola koya kunle lade laja lana lapo laru leke leye lola lowo lusi mide mola mosu mowo niran \
                  niyi nuga nusi pitan ponle poju rinde rinola rotimi sanmi sanwo sanya segun seun seye sina sola soji sote tade tayo tobi tola toye tunde tunji wale wande wole \
                  wolu wumi yanju yele yemi yinka yomi",
        tail_per_mille: 420,
    },
    // Surnames: 473 members of the parliaments of Ghana, Senegal and Sierra Leone (EveryPolitician); given names
    // without counts.
    Culture {
        name: "ghanaian-senegambian",
        origin: Origin::WestAfrican,
        weight: 20,
        language: "en-GH",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("GH", 550), ("SN", 120), ("GM", 130), ("SL", 130), ("ML", 70)],
        male: "Emmanuel Samuel/Sam Mohammed/Muhammad/Mohamed/Modou Kwame/Kwami Kofi/Coffie Daniel Isaac Joseph Mamadou/Mamadu Kwabena/Kobina/Kwabina Kwaku/Kweku Yaw/Yao \
               Kwasi/Kwesi/Akwasi Kojo/Kwadwo/Cudjoe Ibrahim/Ibrahima/Ebrima Michael Francis Richard John Stephen/Steven Ousmane/Usman/Ousman Lamin/Lamine \
               Abdoulaye/Abdulai/Abdullah Moussa/Musa Amadou/Ahmadu Cheikh/Sheikh Alhaji/Alhagie/Aladji Eric Prince Ebenezer Benjamin/Ben David James George Charles \
               Alhassan/Alassane Issah/Issa Iddrisu/Idrissa Frank Felix Foday/Fodé Abubakar/Aboubacar/Boubacar Omar/Oumar/Umar Yusif/Yusuf/Youssouf/Youssoupha Peter Paul Patrick \
               Robert Thomas Augustine Bernard Collins Desmond Dennis Edward Enoch Ernest Evans Frederick/Fred Gabriel Gideon Godfred Godwin Henry Jacob Jonathan Joshua Justice \
               Kenneth Kingsley Kwabla Lawrence Mark Martin Matthew Maxwell Moses Nana Nathaniel Nicholas Bright Philip/Phillip Raymond Seth Simon Solomon Stanley Theophilus \
               Victor Vincent William Andrews Andrew Anthony Albert Alex/Alexander Alfred Christian Christopher Clement Cosmos Elvis Ekow Ebo Fiifi Kwamena Kwaw Kobla Komla Korku \
               Kosi Kodzo/Kodjo Yawo Mawuli Selorm Senyo Edem Elikem Etse Nii Nii_Armah Ayi Ayitey Tetteh Teye Narh Sekou/Sékou Bakary/Bakari Babacar/Baboucarr Modou_Lamin \
               Pape/Papa Alioune/Aliou/Alieu Assane Malick/Malik Mbaye/Mbye Demba Samba Saliou/Salieu Souleymane/Sulayman/Sulaiman/Sulemana Seydou/Saidu Sidi/Sidy Tidiane/Tijan \
               Thierno/Cherno Adama Alpha Amara Ansumana Arona Bai Baba Birame/Biram Bocar Boubou Brima Buba/Bubacarr Daouda/Dawda Djibril/Jibril/Gibril El_Hadji/El_Hadj/El-Hadji \
               Famara Gorgui Habib/Habibou Hamidou/Hamidu Hassan/Hassane Ismaila/Ismaël Jerreh Kaba Kalifa/Khalifa Kebba Khadim Landing Lassana Lansana Madou Mahamadou/Muhammadou \
               Makhtar/Moctar Mamoudou Mansour Matar Momodou/Momodu Mor Mory Moustapha/Mustapha N'Famara Ndiaga Ngagne Nfally Ousainou/Ousseynou Pa Pateh Pierre Saikou/Saikouba \
               Salif/Salifu Sana Sanna Sanjally Sheku Sorie Serigne/Sering Sulay Suntou Tamba Sahr Aiah Komba Kai Fallou Yankuba/Yancouba Yaya/Yahya Yoro Yunusa Zakaria/Zakari \
               Abass/Abbas Abdul-Rahman Abdul-Razak Abukari Adam/Adamu Ayuba/Ayouba Fuseini Haruna Inusah Imoro Issifu Jamal Latif Mahama Majeed Mumuni Mutawakil Osman Rashid \
               Razak Sadat Sadik Salam Shaibu Tahiru Tanko Wumbei Yakubu Atta Atsu Agyei Akoto Amoako Ampofo Bonsu Boakye Donkor Kwarteng Manu Ofori Opoku Osei Owusu Sarfo \
               Sarpong Yeboah Wisdom Worlanyo Nyame Nyarko Charlie",
        female: "Mary Grace Comfort Mercy Akosua/Esi Adwoa/Adjoa/Ajua Abena/Araba Akua/Ekua Yaa/Yaaba Afia/Efua/Afua Ama/Amma Fatou/Fatu/Fatoumata/Fatima Aminata/Aminatta \
                 Mariama/Mariam/Mariatu Isatou/Aisatou/Aïssatou/Isata Elizabeth/Eliza Esther Sarah/Sara Gifty Joyce Aisha/Ayishatu Binta/Bintou Awa/Hawa Ndeye/Ndey \
                 Khady/Khadija/Haddy Kadiatu/Kadiatou Adama Janet Victoria Felicia Vida Rita Patience Beatrice Cecilia Charity Christiana Dorcas Doris Georgina Gladys Gloria \
                 Hannah/Hanna Helen Juliana Linda Lydia Margaret Martha Matilda Mavis Monica Naomi Olivia Patricia Peace Perpetual Priscilla Rebecca Regina Rose Rosemary Ruth \
                 Salamatu Sandra Stella Theresa/Teresa Veronica Vivian Abigail Agnes Alberta Alice Angela Anita Anna Barbara Belinda Benedicta Bernice Bridget Catherine/Katherine \
                 Charlotte Clara Cynthia Deborah Diana Dora Edith Emelia Emma Ernestina Eunice Eva Evelyn Faustina Florence Francisca Freda Harriet Hilda Irene Jennifer Jessica \
                 Josephine Judith Justina Love Lucy Mabel Millicent Pamela Philomena Portia Precious Princess Rejoice Rhoda Sophia Susana/Susanna Aba Adzo Afi Abla Akofa Akorfa \
                 Aku Ami Dzifa Edinam Eyram Kafui Mawusi Sena Sitsofe Yayra Xoese Naa Naa_Dei Korkor Dede Maku Lamiley Serwaa Konadu Pokuaa Afriyie Agyeiwaa Ohemaa Adomaa \
                 Boatemaa Asantewaa Frema Maame Nana_Ama Nhyira Obaa Oforiwaa Takyiwaa Birago Tawiah Amina/Aminatu Adiza Alimatu Asana Barikisu Damata Fati Fuseina Habiba \
                 Hajara/Hajaratu Hamdiya Hikmatu Jamila Lariba Latifa Memunatu/Maimouna/Memuna Nafisatu/Nafissatou Rahinatu Ramatu/Ramata/Ramatoulie Rashida Rukaya/Rougui Sadia \
                 Safia/Safiatou Sahadatu Sakina Sanatu Selina Shakira Sherifa Sumaya Wasila Zainab/Zeynab/Zenabu Zuleiha Sira Penda Coumba/Kumba Astou Arame Amy Anta Adja/Aja Aby \
                 Absa Aida/Aïda Aissata/Aïssata Assa Assetou/Assiatou Bineta Dieynaba/Djenaba/Jainaba Dado Diarra Fama Fanta Fatma Fily/Filly Gnagna Houleye/Ouleye \
                 Jariatou/Jarietou Jabou Jankeh Kaddy Kani Khadidiatou/Khadijatou Khary Korka Lala Lalia Lissa Maguette/Magatte Mame Mamie Marème/Mareme Mariétou/Marietou Marie \
                 Mariem Mbène/Mbene Mbayang Mabinty Musu Ndella Nene/Néné Ngoné/Ngone Nyima Nogaye Oulimata Oumou/Umu/Oumy Rokia Rokhaya/Rohey Sainabou/Seynabou \
                 Salimata/Salimatou Satou Sally Sia Finda Hawanatu Haja Hassanatu Isha Jeneba Sokhna/Sohna Soda Sukai/Soukeye Tabara Tening Tida Tacko/Tako Tiguidanke/Tigidankay \
                 Yacine/Yassin Yama Ya_Fatou Yandé/Yande",
        surnames: "Ceesay/Sesay/Cissé:169 Diouf/Joof:135 Diop/Jobe:118 Ndiaye/Njie/N'Diaye/Njai:118 Diallo/Jallow/Jalloh:101 Kamara/Camara:101 Mensah/Mensa:89 Osei/Osai:89 \
                   Koroma:84 Sow/Sowe:68 Sarr/Saar:68 Fall/Faal:68 Seck:68 Sall:68 Thiam/Cham:68 Dieng/Jeng:68 Acheampong/Akyeampong Adjei Owusu Mohammed/Muhammad Boateng/Boaten \
                   Touray/Touré/Turay Ba/Bah Asante/Ashanti Appiah/Apia Amoah/Amoa Addo/Ado Agyemang/Agyeman/Adjeman Annan Ofori Darko Antwi Frimpong/Frempong Yeboah/Yeboa \
                   Opoku/Poku Bangura Conteh/Konteh Traoré/Traore/Trawally/Tarawally Keita/Keïta Barry Ansah Quaye/Quay Tetteh/Teteh Nkrumah Sarpong Boakye/Boachie Asare Amponsah \
                   Gyamfi Danso Oppong/Opong Kwarteng Donkor/Donkoh Aidoo Arthur Quansah Essien Baidoo Abdulai/Abdulahi Issah/Issa Alhassan Ibrahim Iddrisu/Idrissu Yakubu Mahama \
                   Fuseini Seidu/Saidu Sulemana Adam Adams Abubakari/Abubakar Mumuni Salifu Braimah Awuni Ayariga Atinga Azure Sanneh/Sané Jatta/Diatta Bojang Gueye/Gaye \
                   Drammeh/Dramé Darboe/Dabo Jammeh Jawara/Diawara Jarju Badjie/Badji Manneh/Mané Saidy/Seydi Sonko Colley/Coly Sambou/Sambu Fatty/Faty Sillah/Sylla Susso \
                   Kanteh/Kanté Coulibaly/Koulibaly Diarra/Jarra Konaté/Konateh Kouyaté/Kuyateh Sidibé/Sidibeh Sangaré/Sankareh Dembélé/Dembele Doumbia/Dumbuya Maïga/Maiga Samaké \
                   Fofana/Fofanah Bagayoko Koné/Kone Cissoko/Sissoko/Sissoho Tounkara/Tunkara Diakité/Jakiteh Kanouté/Kanuteh Bathily Sacko/Sakho Gassama Mbaye/Mbye Faye Niang Sy \
                   Tall Kane Wade Ka/Kah Lo Dia/Jah Diagne/Jagne Diaw/Jaw Ndoye Ngom/Ngum Samb Senghor/Senghore Thiaw Mbacké/Mbacke Niasse/Nyass Mbodj/Mbodji/Mboge Diouck Dione \
                   Diène/Diene Gning Baldé/Baldeh Mballo/Embaló Kandé/Kandeh Diémé Diédhiou/Diedhiou Goudiaby Manga Tendeng Bassène/Bassen Mendy/Mendes Gomis/Gomes Preira/Pereira \
                   Sagna/Sanyang Tamba Kargbo Mansaray Kabia Kanu Fornah/Forna Conté Kallon Kanneh/Kaneh Bockarie Lahai Marrah/Marah Momoh Sheriff Swaray/Swarray Tucker Thoronka \
                   Bundu Brima Vandi Kpaka Jabbie/Jabbi Lebbie Massaquoi Macauley Cole Davies Johnson Williams Wright Coker Decker George Nicol Pratt Thomas Taylor-Kamara \
                   Macarthy Rogers Caulker Aboagye Abban Abbey Abeka Abankwa Aboagye-Mensah Ababio Acquah/Acquaah Ackah Acheaw Adade Addai/Adai Addy/Ady Adomako Adu Adusei Afful \
                   Afrifa Afriyie Agbeko Agbenyega Agbo Aggrey Agyapong Agyei Agyekum Ahenkorah Akoto Akuffo/Akufo Akuamoah Amankwah/Amankwa Amartey Amegashie Amenyo Amissah \
                   Amoako Amoateng Ampadu Ampofo Amuzu Andoh Anim Ankomah/Ankoma Ankrah/Ankra Anokye Ansong Apraku Armah Arhin Aryee Aryeetey Asamoah Asiedu Asiamah Attah/Atta \
                   Awuah Ayisi Ayivor Badu Baah Baffour/Baffoe Bediako Bekoe Berko Biney Boadi Boadu Boahen Boamah Bonsu Botchway/Botchwey Brempong Brobbey Buabeng Busia Dadzie \
                   Dankwah/Danquah Dapaah Darkwah Dartey Debrah Djan/Gyan Dodoo Doe Dogbe Duah Dwomoh Effah Egyir Essel Eshun Fiagbe Fianko Fordjour/Fodjour Forson Gbedemah \
                   Ghartey Gyasi Hagan Hammond Hayford Inkoom Kissi Koomson Korsah Kottoh Kumah/Kuma Kumi Kusi Kwakye Kwapong Kyei Kyeremeh/Kyeremateng Lamptey Larbi Lartey \
                   Laryea Mante Manu Marfo Mireku Nartey Narh Nimo Nkansah Nortey Ntim Ntiamoah Nuamah Nyarko Nyamekye Obeng Ocansey Ocloo Odoom Oduro Ofosu Okai Okine Okyere \
                   Omari Oteng Otoo Otu Peprah Pobee Prempeh Quartey Quarshie/Quashie Quaicoe Quist Sackey Sackeyfio Safo Sakyi Sarfo Sarkodie Sekyere Sowah Sowu Takyi Tagoe \
                   Tawiah Teye Tuffour/Tuffuor Twum Twumasi Vanderpuye/Vanderpuije Wiafe Wiredu Wilson Yankah/Yanka Yankson Yiadom Yirenkyi Zigah Loum Gibba Tweneboah Tenkorang \
                   Koranteng Gyimah Siaw Ohene Bempah Brako",
        stems: "Owusu- Osei- Adu- Opoku- Ofori- Amoako- Appiah- Asante- Boakye- Addo- Kwakye- Oppong- Agyeman- Asare- Nkansah- Adjei- Afari- Ameyaw- Baah- Badu- Boadu- Konadu- \
                Kusi- Kyei- Manu- Ntiamoah- Obeng- Oduro- Okyere- Opare- Oteng- Poku- Sarfo- Twum- Wiafe- Yeboah- Gyan- Nyarko- Ampratwum- Antwi- Ofosu- Frimpong- Akoto- Asiedu- \
                Danso- Darko- Ohene- Adomako- Takyi- Tweneboah-",
        endings: "Mensah Ansah Boateng Gyamfi Acheampong Amponsah Agyapong Agyekum Bonsu Yiadom Asamoah Amankwah Amoah Ampofo Ankomah Afriyie Aboagye Akyea Anane Ayisi Baffour \
                  Bediako Boahen Boamah Brempong Dankwa Debrah Donkor Duah Dwomoh Gyasi Kuma Kwarteng Larbi Marfo Mireku Nimako Nkrumah Ntim Nuamah Prempeh Sarpong Sekyere \
                  Twumasi Wiredu Ababio Adusei Akuffo Ampadu Anokye Ansong Attah Awuah Bempah Brobbey Dapaah Fordjour Gyimah Kankam Kissi Koranteng Kyeremeh Panin Siaw Tawiah \
                  Tenkorang Tuffour",
        tail_per_mille: 150,
    },
];
