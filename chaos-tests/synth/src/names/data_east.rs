//! Slavic and Greek names. Cyrillic and Greek entries are stored in their own script; Latin forms are derived.

use super::culture::{Culture, Origin, Pattern};

/// Cultures of this file.
pub(super) const CULTURES: &[Culture] = &[
    // Poland's PESEL register (2019 to 2026): the counts, and the order of the other names.
    Culture {
        name: "polish",
        origin: Origin::EastEuropean,
        weight: 55,
        language: "pl",
        script: "Latn",
        pattern: Pattern::Polish,
        nationalities: &[("PL", 980), ("GB", 20)],
        male: "Piotr/Peter:371 Krzysztof/Krzysiek/Christopher:343 Andrzej/Andrew Tomasz/Tomek/Thomas:290 Paweł/Pawel/Paul Jan/Janek Michał/Michal/Michael Marcin/Martin Jakub/Kuba \
                   Adam Marek/Mark Stanisław/Stanislaw/Staszek Łukasz/Lukasz/Lukas Grzegorz/Gregory Mateusz/Matthew Wojciech/Wojtek Mariusz Dariusz/Darek Zbigniew/Zbyszek \
                   Maciej/Maciek Rafał/Rafal Robert Jerzy/Jurek/George Kamil Dawid/David Jacek Szymon/Simon Józef/Jozef/Joseph Kacper/Kasper Ryszard/Richard Tadeusz/Tadek \
                   Bartosz/Bartek Jarosław/Jaroslaw/Jarek Artur/Arthur Sławomir/Slawomir/Sławek Janusz Sebastian Mirosław/Miroslaw/Mirek Damian Patryk/Patrick Henryk/Henry Daniel \
                   Przemysław/Przemyslaw/Przemek Karol Roman Filip/Philip Antoni/Antek Kazimierz/Kazik Adrian Aleksander/Olek/Alexander Wiesław/Wieslaw/Wiesiek Marian Arkadiusz/Arek \
                   Dominik/Dominic Franciszek/Franek Mikołaj/Mikolaj/Nicholas:62 Bartłomiej/Bartlomiej Leszek Krystian/Christian Wiktor/Victor Waldemar/Waldek Radosław/Radoslaw/Radek \
                   Zdzisław/Zdzislaw Bogdan Konrad Hubert Edward/Edek Igor Mieczysław/Mieczyslaw/Mietek Władysław/Wladyslaw/Władek Oskar/Oscar Czesław/Czeslaw/Czesiek Marcel \
                   Eugeniusz/Eugene Maksymilian/Maks/Maximilian Bogusław/Boguslaw/Boguś Miłosz/Milosz Ireneusz/Irek Stefan/Stephen Witold/Witek Zygmunt/Sigmund Sylwester/Sylvester \
                   Nikodem Leon Alan/Allan Włodzimierz/Wlodzimierz/Włodek Cezary/Czarek Zenon Norbert Gabriel Julian Ignacy Tymoteusz Fabian Tymon Błażej/Blazej Eryk/Eric Emil Lech \
                   Bronisław/Bronislaw/Bronek Wacław/Waclaw Bolesław/Boleslaw/Bolek Natan/Nathan Ksawery/Xavier Remigiusz Bernard Borys/Boris Olaf Kajetan Edmund Lucjan/Lucian \
                   Romuald Albert Tobiasz/Tobias Gracjan Seweryn Bruno Szczepan Alfred Kornel Joachim Ludwik/Louis Ernest Lesław/Leslaw Bogumił/Bogumil Gerard Jędrzej/Jedrzej \
                   Feliks/Felix Leonard Juliusz/Julius Alojzy Klaudiusz Dorian Teodor/Theodore Benedykt/Benedict Konstanty Cyprian Rajmund/Raymond Gustaw Milan Mieszko Samuel \
                   Brajan/Brian Rudolf Florian Kevin Marceli Hieronim Iwo Wincenty/Vincent Ariel Fryderyk/Frederick Erwin Beniamin/Benjamin Kordian Zygfryd/Siegfried Aleksy Jeremi \
                   Roland Sergiusz Amadeusz Olgierd Walenty Emilian Brunon Augustyn Leopold Maurycy Arnold Herbert Albin Wilhelm/William Oktawian Alfons Anatol Jeremiasz/Jeremiah \
                   Emanuel Jonasz/Jonas Edwin Jonatan/Jonathan Honorat Teofil Ziemowit Aron/Aaron Tytus/Titus Miron Walerian Lechosław/Lechoslaw Klemens Longin Ferdynand Eliasz/Elias \
                   Wawrzyniec/Lawrence Wit Jaromir Dobromir Gwidon Melchior Narcyz Makary Apoloniusz Zachariasz Bożydar/Bozydar Onufry Krzesimir Świętosław/Swietoslaw",
        female: "Anna/Ania/Anne:537 Maria/Marysia/Mary:316 Katarzyna/Kasia/Catherine:308 Małgorzata/Malgorzata/Gosia/Margaret:296 Agnieszka/Aga/Agnes:281 Barbara/Basia:255 \
                   Ewa/Eva:247 Krystyna/Krystina/Christina:228 Elżbieta/Elzbieta/Ela/Elizabeth:221 Magdalena/Magda:219 Joanna/Asia/Joan Aleksandra/Ola/Alexandra Monika/Monica \
                   Zofia/Zosia/Sofia Teresa/Theresa Danuta/Danka Natalia/Natalie Julia/Julka Karolina/Caroline Marta/Martha Beata Dorota/Dorothy Halina/Halinka Alicja/Ala/Alice \
                   Jadwiga/Hedwig Jolanta/Jola Janina/Janka Iwona/Ivona Grażyna/Grazyna Paulina/Pauline Irena/Irene Justyna/Justine Zuzanna/Zuzia/Susanna Bożena/Bozena/Bożenna \
                   Wiktoria/Wika/Victoria Hanna/Hania/Hannah Renata Urszula/Ula/Ursula Agata/Agatha Sylwia/Sylvia Helena/Helen Maja/Maya Patrycja/Patricia Izabela/Iza/Izabella \
                   Emilia/Emily Aneta Oliwia/Olivia Weronika/Veronica Ewelina/Evelina Martyna/Martina Klaudia/Claudia Gabriela/Gabrysia Marzena Marianna/Marianne Lena \
                   Dominika/Dominica Stanisława/Stanislawa/Stasia Kinga Amelia Edyta/Edith Kamila/Camilla Wiesława/Wieslawa Wanda Alina Lidia/Lydia Mariola Lucyna Nikola/Nicola \
                   Milena Daria Wioletta/Wioleta/Violetta Mirosława/Miroslawa/Mirka Angelika/Angelica Laura Antonina/Tosia Kazimiera Bogumiła/Bogumila Genowefa/Genevieve Olga Sandra \
                   Ilona Michalina Henryka/Henrietta Nadia Józefa/Jozefa/Josephine Marlena/Marlene Sabina/Sabine Bogusława/Boguslawa Stefania/Stephanie Kornelia/Cornelia \
                   Łucja/Lucja/Lucia Anita Regina Iga Czesława/Czeslawa Liliana/Lilianna Władysława/Wladyslawa Marcelina Jagoda Aniela Pola Nina Adrianna/Adriana Karina \
                   Roksana/Roxana Dagmara Malwina Sara/Sarah Cecylia/Cecilia Żaneta/Zaneta/Janet Zdzisława/Zdzislawa Eliza Leokadia Oksana Róża/Roza/Rose Bronisława/Bronislawa Kaja \
                   Bernadeta/Bernadetta Eugenia Klara/Clara Blanka Anastazja/Anastasia Julita/Julitta Aldona Daniela Rozalia Diana Celina Honorata Matylda/Matilda Paula \
                   Brygida/Bridget Gertruda/Gertrude Aurelia Mieczysława/Mieczyslawa Nela Kalina Marika Sonia Elwira/Elvira Marzanna Arleta Luiza/Louise Adela Franciszka/Frances \
                   Judyta/Judith Tatiana Natasza/Natasha Alfreda Jowita Tamara Vanessa/Wanessa Apolonia Romana Inga Jessica/Dżesika Julianna Ludwika Melania/Melanie Larysa \
                   Eleonora/Eleanor Ada Estera/Esther Wacława/Waclawa Zenona Bianka/Bianca Donata Walentyna/Valentina Ludmiła/Ludmila Felicja/Felicia Zenobia Romualda Otylia Amanda \
                   Gizela/Gisela Rita Ida Irmina Pelagia Sławomira/Slawomira Eryka/Erica Bernarda Emma Longina Teodozja Waleria Ryszarda Teodora Adelajda Mirela Albina Gaja Faustyna \
                   Samanta/Samantha Kajetana Olimpia Zoja Maryla Zyta Feliksa Oktawia Leonarda Ksenia Konstancja/Constance Jagna Noemi Bogna Salomea Stella Tola Gerarda Miriam \
                   Jasmina/Yasmin Roma Klementyna Mila Wiera Ruta Greta Dobrosława/Dobroslawa Eulalia Jarosława/Jaroslawa Teofila Malina Gloria Bogdana Wincentyna Scholastyka \
                   Świętosława/Swietoslawa",
        surnames: "Nowak:54 Kowalski:36 Wiśniewski/Wisniewski:29 Wójcik/Wojcik:26 Kowalczyk:26 Kamiński/Kaminski:25 Lewandowski:24 Zieliński/Zielinski:24 Woźniak/Wozniak:23 \
                   Szymański/Szymanski:23 Dąbrowski/Dabrowski:23 Kozłowski/Kozlowski:20 Mazur:18 Jankowski:18 Kwiatkowski:18 Wojciechowski:18 Krawczyk:17 Kaczmarek:16 Piotrowski:16 \
                   Grabowski:16 Zając/Zajac Pawłowski/Pawlowski Król/Krol Michalski Wieczorek Wróbel/Wrobel Jabłoński/Jablonski Nowakowski Majewski Olszewski Adamczyk Dudek \
                   Stępień/Stepien Jaworski Malinowski Górski/Gorski Pawlak Nowicki Sikora Witkowski Rutkowski Walczak Baran Michalak Szewczyk Ostrowski Tomaszewski Zalewski Pietrzak \
                   Wróblewski/Wroblewski Jasiński/Jasinski Marciniak Sadowski Duda Bąk/Bak Zawadzki Jakubowski Włodarczyk/Wlodarczyk Wilk Chmielewski Borkowski Sokołowski/Sokolowski \
                   Szczepański/Szczepanski Sawicki Lis Kucharski Kalinowski Wysocki Mazurek Kubiak Maciejewski Kołodziej/Kolodziej Kaźmierczak/Kazmierczak Czarnecki Sobczak Konieczny \
                   Krupa Głowacki/Glowacki Urbański/Urbanski Mróz/Mroz Zakrzewski Wasilewski Krajewski Laskowski Sikorski Ziółkowski/Ziolkowski Gajewski Szulc Makowski Kozak \
                   Kaczmarczyk Brzeziński/Brzezinski Baranowski Szymczak Przybylski Błaszczyk/Blaszczyk Kania Janik Borowski Szczepaniak Adamski Górecki/Gorecki Chojnacki \
                   Kozioł/Koziol Mucha Leszczyński/Leszczynski Lipiński/Lipinski Kowalewski Mikołajczyk/Mikolajczyk Andrzejewski Czerwiński/Czerwinski Cieślak/Cieslak \
                   Wesołowski/Wesolowski Jarosz Zięba/Zieba Musiał/Musial Kowalik Kołodziejczyk/Kolodziejczyk Markowski Kopeć/Kopec Brzozowski Nowacki Pawlik Piątek/Piatek Tomczyk \
                   Żak/Zak Domański/Domanski Tomczak Orłowski/Orlowski Kurek Ciesielski Markiewicz Wójtowicz/Wojtowicz Kot Wawrzyniak Kruk Polak Wolski Sowa Stankiewicz Stasiak \
                   Jastrzębski/Jastrzebski Karpiński/Karpinski Urbaniak Klimek Piasecki Łuczak/Luczak Czajkowski Wierzbicki Nawrocki Dziedzic Gajda Bielecki Bednarek \
                   Stefański/Stefanski Madej Janicki Milewski Sosnowski Majchrzak Skiba Jóźwiak/Jozwiak Kowal Leśniak/Lesniak Maj Urban Śliwiński/Sliwinski Małecki/Malecki Bednarczyk \
                   Socha Marek Domagała/Domagala Kasprzak Michalik Wrona Dobrowolski Pająk/Pajak Matuszewski Ratajczak Olejniczak Orzechowski Romanowski Świątek/Swiatek \
                   Wilczyński/Wilczynski Kurowski Olejnik Grzelak Owczarek Rogowski Łukasik/Lukasik Mazurkiewicz Bukowski Sroka Sobolewski Kosiński/Kosinski Barański/Baranski \
                   Matusiak Rybak Kędzierski/Kedzierski Sobczyk Zych Marszałek/Marszalek Bednarz Marcinkowski Skowroński/Skowronski Kozieł/Koziel Chrzanowski Lisowski \
                   Świderski/Swiderski Kasprzyk Bednarski Białek/Bialek Kuczyński/Kuczynski Pluta Witek Chmiel Kwiecień/Kwiecien Grzybowski Paluch Małek/Malek Turek \
                   Muszyński/Muszynski Czajka Jędrzejewski/Jedrzejewski Janiszewski Marczak Morawski Czaja Marzec Kaczor Kubicki Śliwa/Sliwa Żukowski/Zukowski Czech Piekarski \
                   Szczęsny/Szczesny Osiński/Osinski Przybysz Janowski Kulesza Krzemiński/Krzeminski Stefaniak Gołębiewski/Golebiewski Rak Biernacki Serafin Lech Smoliński/Smolinski \
                   Szydłowski/Szydlowski Banach",
        stems: "Adam Jan Klim Szym Tom Krup Kop Kub Grab Gołęb Bob Rub Dęb Skib Szczep Lip Rap Sap Bab Chab Gib Grzyb Hab Jarzęb Jastrzęb Lub Rab Szab Szyb Trzeb Wierzb Zięb Żab Cap \
                   Chrup Czap Gap Jop Kap Karp Kęp Kiep Klep Konop Kup Kurp Łap Łup Osip Pap Pop Potap Rup Rzep Skop Skup Słup Sop Stęp Strup Szop Top Wap Zap Żup Achrem Bram Brom \
                   Chełm Chrom Dom Dym Grom Grzym Gum Jam Jarem Jaśm Karm Karczm Klem Kołom Kom Krom Krzem Kuźm Lam Łom Ozim Pom Radom Ram Rem Rom Rym Salam Sam Siem Skrom Słom Strum \
                   Szram Szum Tym Zam Ziem Zim Ban Baran Bedn Bran Bron Cyn Cyran Czarn Czern Dan Domin Don Drewn Dun Furman Gan Gran Gron Grun Gryn Han Hryn Iwan Jarzyn Jesion Kalin \
                   Kan Kapłan Kasztan Kłon Kon Korn Korzen Kostrzyn Kun Lan Len Lin Luban Łan Łun Malin Man Marcin Marian Młyn Mon Nowin Olszan Pan Plon Ran Roman Run Ryn Seweryn \
                   Słon Sołtan Sosn Stan Stefan Suchan Surman Szafran Szczepan Tarn Trojan Urban Walen Wawrzyn Win Wołoszyn Woźn Wron Zen Barw Bogusław Czerw Gaw Gliw Gniew Grzyw Jaw \
                   Kaw Kraw Krzyw Lew Mirosław Naw Niw Paw Piw Plew Płow Raw Saw Siw Sław Staw Szczaw Śliw Traw Zaw Żyw Bas Bies Bos Brus Cis Galas Gąs Głos Gos Grys Has Jaros Jas \
                   Kas Kłos Kołos Kos Kras Krus Krys Kus Kwas Las Les Lis Łos Łys Mas Matus Mos Mus Nos Ols Pas Pias Prus Ros Rus Rys Sas Stas Strus Tas Tomas Tros Tus Wąs Wes Włos \
                   Wrzos Wys Berez Błaz Brzoz Buz Głaz Groz Gruz Guz Gwoz Kaz Koz Kuz Laz Łaz Łoz Maz Mroz Muz Poraz Roz Ruz Wiąz Woz Żelaz Bal Biel Bryl Bul Chmiel Cybul Dal Daniel \
                   Dul Figiel Gal Gawel Gil Gol Góral Grel Grochal Gryl Gul Gumul Hal Jagiel Kal Karol Kiel Kisiel Kobyl Kol Korbiel Kowal Koziel Krol Kubal Kul Mal Marchel Matul \
                   Michal Miel Mikul Mil Mol Motyl Mul Muszal Niedziel Nogal Opal Orzel Pachol Pal Pawel Pękal Pigul Pil Pol Popiel Przybyl Rafal Rogal Rydel Sal Samul Skal Smol \
                   Sobal Sobol Sokol Stal Strzel Sul Szal Szczygiel Szpil Szul Tomal Topol Trybul Trzmiel Tul Tyl Wal Wasil Wesel Wiel Wil Wojtal Wol Ziel",
        endings: "owski iak kowski ek icki ak iński czyk owicz ik ecki kiewicz czak uk eczek aszek owiak as asiak",
        tail_per_mille: 820,
    },
    // Given names: persons in the tax service's register of companies (egrul.nalog.ru). Surnames: A. F. Zhuravlev,
    // 2005, relative to Ivanov, who is taken as one person in a hundred.
    Culture {
        name: "russian",
        origin: Origin::EastEuropean,
        weight: 30,
        language: "ru",
        script: "Cyrl",
        pattern: Pattern::EastSlavic,
        nationalities: &[("RU", 700), ("BY", 80), ("KZ", 80), ("LV", 60), ("EE", 40), ("XXA", 40)],
        male: "Александр:992 Сергей:888 Владимир:603 Андрей:531 Алексей:528 Дмитрий:430 Евгений:332 Николай:325 Юрий:303 Игорь:296 Михаил:286 Виктор:266 Олег:253 Валерий:192 \
                   Анатолий:175 Павел:169 Иван:157 Максим:154 Вячеслав:144 Денис:135 Роман:134 Константин:132 Виталий:129 Василий:117 Геннадий:95 Антон:95 Вадим:94 Илья:76 Борис:74 \
                   Артём:72 Руслан:66 Пётр:64 Станислав:64 Владислав:63 Леонид:60 Эдуард:51 Кирилл:48 Григорий:38 Георгий:37 Артур:36 Валентин:36 Никита:31 Марат:25 Фёдор:23 \
                   Альберт:22 Тимур:19 Егор:18 Аркадий:17 Рустам:17 Ринат:16 Лев Магомед Семён Ильдар Степан Ярослав Рамиль Даниил Шамиль Герман Яков Роберт Радик Данил Дамир Наиль \
                   Айрат Тимофей Армен Глеб Равиль Давид Арсен Ренат Марк Рашид Рафаэль Карен Аслан Ян Мурат Ахмед Вениамин Эльдар Святослав Ашот Филипп Самвел Ибрагим Булат Феликс \
                   Марсель Всеволод Камиль Азамат Тарас Богдан Данила Родион Эмиль Тигран Матвей Ростислав Арсений Ислам Адам Иосиф Рубен Ефим Рудольф Иннокентий Захар Эрнест Артемий \
                   Владлен Спартак Альфред Афанасий Генрих Юлий Мирослав Арнольд Мартин Игнат Макар Леонтий Ким Валериан Назар Радий Бронислав Серафим Демьян Савелий Тихон Прокопий \
                   Юлиан Герасим Мирон Аким Клим Платон Кузьма Зиновий Гавриил Илларион Нил Лазарь Вилен Леонард Оскар Савва Лаврентий Наум Моисей Викентий Елисей Демид Трофим Карл \
                   Климентий Игнатий Самуил Виссарион Влас Спиридон Никифор Радомир Мстислав Пантелей Прохор Лука Митрофан Ефрем Гордей Федот Корней Остап Исай Евграф Емельян \
                   Терентий Харитон Севастьян Дементий Светозар Никанор Фома Порфирий Устин Ермолай Добрыня Яромир",
        female: "Елена:836 Татьяна:730 Наталья:647 Ольга:642 Ирина:548 Светлана:516 Людмила:347 Галина:343 Марина:300 Анна:293 Юлия:279 Валентина:277 Екатерина:268 Надежда:262 \
                   Мария:215 Любовь:201 Нина:181 Оксана:173 Лариса:168 Анастасия:152 Вера:128 Наталия:112 Евгения:107 Тамара:102 Виктория:100 Александра:92 Лидия:90 Алла:68 Инна:61 \
                   Раиса:52 Лилия:51 Маргарита:51 Ксения:50 Олеся:50 Алёна:49 Дарья:48 Антонина:44 Зинаида:41 Яна:38 Кристина:38 Жанна:36 Зоя:36 Альбина:28 Алина:27 Эльвира:27 \
                   Елизавета:27 Валерия:26 Вероника:24 Полина:20 Алевтина:20 Диана Римма Анжелика Роза Гульнара Клавдия Анжела Таисия Софья Альфия Дина Карина Эльмира Нелли Ангелина \
                   Венера Инга Евдокия Ираида Ульяна Майя Регина Марианна Варвара Гузель Мадина Наиля Зульфия Элина Инесса Фатима Алиса Айгуль Лиана Фаина Элла Элеонора София Арина \
                   Луиза Алия Рита Алсу Динара Виолетта Эмма Снежана Фарида Патимат Галия Илона Алеся Лейла Кира Аида Янина Клара Лада Эльза Пелагея Залина Зухра Лия Аминат Розалия \
                   Сусанна Лина Эмилия Ася Серафима Зарина Нонна Юлиана Антонида Прасковья Сабина Эвелина Милана Василиса Земфира Стелла Марьяна Лаура Влада Рената Анфиса Ева Милена \
                   Марта Амина Матрёна Изабелла Белла Владислава Злата Василина Ярослава Руслана Вита Ия Ирма Дарина Мира Камилла Ида Капитолина Тамила Каролина Марфа Августа \
                   Христина Лолита Радмила Джульетта Октябрина Рада Леся Аделина Станислава Мирослава Виталина Изольда Ефросинья Агафья Роксана Акулина Глафира Олимпиада Агния Муза \
                   Неонила Фрида Степанида Аксинья Генриетта Анисья Аграфена Аглая Ванда Ариадна Берта Федосья Дора Есения Калерия Стефания Фёкла Бронислава Агата Устинья Меланья \
                   Анна-Мария Домна Лукерья Эсфирь Нинель",
        surnames: "Иванов:100 Смирнов:74 Кузнецов:70 Попов:53 Васильев:49 Петров:49 Соколов:47 Михайлов:40 Новиков:37 Фёдоров:37 Морозов:36 Волков:36 Алексеев:35 Лебедев:34 \
                   Семёнов:33 Егоров:32 Павлов:32 Козлов:31 Степанов:30 Николаев:30 Орлов:30 Андреев:30 Макаров:29 Никитин:28 Захаров:28 Зайцев Соловьёв Борисов Яковлев Григорьев \
                   Романов Воробьёв Сергеев Кузьмин Фролов Александров Дмитриев Королёв Гусев Киселёв Ильин Максимов Поляков Сорокин Виноградов Ковалёв Белов Медведев Антонов Тарасов \
                   Жуков Баранов Филиппов Комаров Давыдов Беляев Герасимов Богданов Осипов Сидоров Матвеев Титов Марков Миронов Крылов Куликов Карпов Власов Мельников Денисов \
                   Гаврилов Тихонов Казаков Афанасьев Данилов Савельев Тимофеев Фомин Чернов Абрамов Мартынов Ефимов Федотов Щербаков Назаров Калинин Исаев Чернышёв Быков Маслов \
                   Родионов Коновалов Лазарев Воронин Климов Филатов Пономарёв Голубев Кудрявцев Прохоров Наумов Потапов Журавлёв Овчинников Трофимов Леонов Соболев Ермаков \
                   Колесников Гончаров Шевченко Емельянов Никифоров Грачёв Котов Гришин Ефремов Архипов Громов Кириллов Малышев Панов Моисеев Румянцев Акимов Кондратьев Бирюков \
                   Горбунов Магомедов Анисимов Ерёмин Тихомиров Галкин Лукьянов Михеев Скворцов Юдин Белоусов Нестеров Симонов Прокофьев Харитонов Князев Цветков Левин Митрофанов \
                   Воронов Аксёнов Софронов Мальцев Логинов Горшков Савин Краснов Майоров Коваленко Демидов Елисеев Рыбаков Сафонов Плотников Дёмин Хохлов Фадеев Молчанов Игнатов \
                   Литвинов Ершов Ушаков Дементьев Рябов Мухин Калашников Леонтьев Лобанов Кузин Корнеев Бондаренко Евдокимов Бородин Платонов Некрасов Балашов Бобров Жданов Блинов \
                   Игнатьев Коротков Муравьёв Крюков Беляков Богомолов Дроздов Лавров Зуев Алиев Петухов Ларин Никулин Серов Терентьев Зотов Устинов Фокин Самойлов Константинов \
                   Сахаров Шишкин Самсонов Черкасов Чистяков Носов Ткаченко Спиридонов Карасёв Авдеев Воронцов Зверев Владимиров Селезнёв Нечаев Кравченко Кудряшов Седов Фирсов \
                   Андрианов Панфилов Головин Терехов Ульянов Шестаков Ахметов Агеев Никонов Селиванов Баженов Гордеев Кожевников Пахомов Мельник Зимин Костин Широков Филимонов \
                   Ларионов Овсянников Сазонов Суворов Каримов Нефёдов Корнилов Любимов Львов Горбачёв Копылов Лукин Токарев Кулешов Шилов Большаков Панкратов Родин Шаповалов \
                   Покровский Бочаров Никольский Ким Черных Юсупов Ибрагимов Саркисян Миллер Седых Цой",
        stems: "Бал Бар Бас Бел Бер Боб Бол Бор Брус Буд Бул Бур Бут Вал Вар Вас Вед Вер Вет Вил Вин Вод Вол Вор Гал Гам Гар Глаз Глеб Год Гол Гор Град Грив Гром Груз Губ Гул Гур Гус \
                   Дав Дан Дар Дед Дем Дер Дол Дом Дор Дрем Дуб Дуд Дым Ерем Ерм Жар Жел Жив Жил Звер Звон Зел Зим Зол Зуб Каб Каз Кам Кан Кап Кар Кас Кат Кир Кис Клад Клим Коб Ков \
                   Коз Кол Ком Кон Коп Кор Кос Кот Крам Крас Крив Кроп Круп Куб Куд Куз Кул Кум Куп Кур Кус Кут Лав Лад Лаз Лам Лан Лап Лар Лат Лев Лед Лес Лет Лип Лис Лит Лоб Лом \
                   Лоп Лос Луб Лун Лут Люб Мал Мам Ман Мар Мас Мат Мед Мел Мен Мер Мил Мин Мир Мит Мол Мор Мос Мот Мур Мус Мыл Наз Нов Нос Овс Од Ол Он Оп Орл Ост Пав Пал Пан Пар Пас \
                   Пат Пен Пер Пес Пет Пив Пил Пир Плат Плет Плот Пол Пом Пор Пот Прав Прон Пруд Пуз Пул Пур Пус Пут Рад Раз Реб Рез Рем Реп Род Роз Ром Руб Руд Рус Рыб Сав Сад Саз \
                   Сал Сам Сан Сап Сар Сат Свир Сев Сед Сел Сем Сер Сив Сид Сил Сим Син Сит Скоб Скор Слав Слеп Слив Слоб Смол Смор Соб Сов Сол Сом Сон Соп Сор Сот Спас Спир Стар \
                   Степ Стол Стрел Суд Сур Сут Сыр Сыт Тал Там Тан Тар Тат Твер Тел Тем Тер Тет Тим Тит Тол Том Топ Тор Трав Труб Тул Тум Тур Ул Ус Фад Фат Фед Фил Фир Фом Хар Хват \
                   Хлеб Хмел Ход Хом Хор Храп Хром Худ Цар Цвет Чап Чар Чеб Чел Чер Чес Чир Чист Чуб Чуд Чум Чур Шаб Шал Шам Шап Шар Шат Швед Шест Шил Шип Шир Шуб Шул Шум Шур Шут \
                   Щерб Юд Юр Яр Яс",
        endings: "ов ин кин аков енко иков анов ухин енков ушкин овский ачёв ашов ейкин аев",
        tail_per_mille: 700,
    },
    // Genealogical society Ridni (2024, 2025); Tetiana, Nataliia and Olena are at least as common as their counts.
    Culture {
        name: "ukrainian",
        origin: Origin::EastEuropean,
        weight: 22,
        language: "uk",
        script: "Cyrl",
        pattern: Pattern::EastSlavic,
        nationalities: &[("UA", 950), ("MD", 50)],
        male: "Олександр:805 Сергій:615 Володимир Микола Андрій Іван Василь Віктор Юрій Михайло Дмитро Олексій Ігор:241 Анатолій Петро Олег:205 Роман Віталій Максим Євген Валерій \
                   Руслан Ярослав Григорій Богдан Вʼячеслав Вадим Артем Степан Павло Леонід Денис Валентин Станіслав Владислав Борис Антон Костянтин Геннадій Ілля Назар Тарас Микита \
                   Данило Едуард Кирило Єгор Федір Святослав Остап Артур Тимофій Матвій Георгій Йосип Ростислав Мирослав Любомир Лев Марк Давид Зіновій Семен Яків Аркадій Захар Орест \
                   Марʼян Тимур Гліб Арсен Арсеній Герман Адам Назарій Маркіян Омелян Євгеній Пилип Стефан Макар Демʼян Лукʼян Лука Платон Іларіон Ярема Юліан Нестор Северин Мирон \
                   Теодор Антін Всеволод Гаврило Гнат Ернест Єлисей Єфрем Ігнат Казимир Карпо Клим Корній Кузьма Леонтій Марко Мефодій Мечислав Митрофан Модест Никифор Олесь Онуфрій \
                   Опанас Охрім Панас Пантелеймон Порфирій Прокіп Родіон Самійло Сава Савелій Севастян Сидір Софрон Тадей Тихон Трохим Устим Федот Феодосій Филимон Хома Юхим Юстин \
                   Яким Яромир Болеслав Броніслав Вікентій Влас Гордій Демид Дорофій Еміль Йосафат Карл Кіндрат Лаврентій Лазар Леон Матей Мілан Наум Осип Потап Роберт Рудольф Рустам \
                   Серафим Тиміш Ян Янош Альберт Вілен Золтан Аскольд Богуслав Веніамін Давід Зорян Мстислав Радислав Світозар Святополк Силвестр Хрисант Шандор Юлій",
        female: "Тетяна:430 Наталія:430 Олена:430 Ольга:428 Марія Ірина Світлана Галина Людмила Оксана Катерина Надія Ганна Любов Валентина Юлія Анна Ніна Лариса Вікторія Анастасія \
                   Віра Лідія Інна Алла Тамара Євгенія Раїса Христина Олександра Софія Вероніка Дарʼя Яна Аліна Марина Лілія Антоніна Стефанія Зінаїда Зоя Леся Богдана Соломія \
                   Мирослава Маргарита Ксенія Діана Альона Поліна Єлизавета Уляна Марʼяна Іванна Ярослава Олеся Валерія Дарина Анжела Ангеліна Анжеліка Емілія Жанна Злата Зоряна \
                   Інеса Інга Каріна Кіра Клавдія Крістіна Лада Лана Ліана Ліна Лія Магдалина Майя Маріанна Марта Мілана Мілена Неля Неоніла Ніка Нонна Олімпія Орися Павлина Параска \
                   Парасковія Розалія Роксолана Руслана Сабіна Северина Сніжана Станіслава Таїсія Текля Тереза Устина Фаїна Федора Феодосія Фросина Юліана Юстина Ядвіга Яніна Аделіна \
                   Агата Агафія Ада Аліса Аміна Анна-Марія Арина Варвара Василина Віолетта Віталія Влада Владислава Гелена Глафіра Дана Домініка Домна Евеліна Еліна Ельвіра Елеонора \
                   Елла Єва Євдокія Єфросинія Ілона Іраїда Ія Калина Камілла Капітоліна Кароліна Килина Лукія Любомира Любава Меланія Мотрона Настасія Одарка Онисія Пелагія Регіна \
                   Рената Римма Рита Роза Саломея Серафима Стелла Степанія Тамила Улита Ярина Альбіна Алевтина Броніслава Ванда Віта Дзвенислава Ізабелла Іва Квітослава Клара Людвіга \
                   Милослава Нелля Олександрина Орина Радміла Роксана Святослава Софʼя Сусанна",
        surnames: "Мельник:26 Шевченко:25 Коваленко:21 Бондаренко:20 Бойко:20 Ткаченко Кравченко Ковальчук Коваль Олійник Шевчук Поліщук Ткачук Савченко Бондар Марченко Руденко Мороз \
                   Лисенко Петренко Клименко Павленко Кравчук Кузьменко Пономаренко Савчук Василенко Левченко Харченко Сидоренко Карпенко Гаврилюк Швець Мельничук Попович Романюк \
                   Панченко Мазур Хоменко Павлюк Литвиненко Кушнір Юрченко Костенко Костюк Кравець Мартинюк Ткач Гончаренко Іваненко Іванов Приходько Гончар Семенюк Романенко Козак \
                   Гончарук Кравцов Волошенко Бабенко Колесник Семенов Науменко Яковенко Тимошенко Іщенко Демченко Захарченко Остапенко Тарасенко Степаненко Макаренко Білоус Вовк \
                   Козлов Кириченко Кулик Назаренко Тищенко Гриценко Мартиненко Коломієць Кучеренко Дяченко Пилипенко Ярошенко Нестеренко Федоренко Зінченко Кузнецов Попов Петров \
                   Ковалів Бабій Бондарчук Власенко Андрієнко Сорока Терещенко Сергієнко Міщенко Мироненко Прокопенко Ковтун Даниленко Журавель Гуменюк Гордієнко Сірик Лукʼяненко \
                   Шульга Шаповал Денисенко Никитюк Омельченко Тарасюк Климчук Лещенко Герасименко Данилюк Яременко Петрук Бурлака Білик Довженко Онищенко Щербак Гнатюк Яремчук \
                   Ющенко Паламарчук Скрипник Соколов Ільченко Авраменко Антоненко Артеменко Богданов Борисенко Вакуленко Войтенко Волков Гайдук Головко Горбань Григоренко Дорошенко \
                   Дубина Єременко Жук Заєць Іванчук Іванюк Кисіль Киричук Кобзар Корнієнко Король Котенко Кобилянський Кухар Лазаренко Лозинський Лях Матвієнко Матвійчук Михайленко \
                   Морозов Музика Мусієнко Надточій Новак Новиков Овчаренко Олексієнко Онопрієнко Осадчук Панасюк Пархоменко Пастушенко Пащенко Погорілко Радченко Репʼях Рибак Різник \
                   Рябоконь Самойленко Святенко Семененко Сидорчук Сікорський Скляр Слободянюк Собко Соловйов Стельмах Стеценко Стецюк Сушко Тимченко Титаренко Тимчук Тихоненко \
                   Федорчук Федорук Філіпчук Хмара Чередниченко Черненко Чорновіл Чумак Шаповаленко Швачко Шпак Щербина Юрчук Яковлев Яценко Яцюк Яворський Вишневський Янковський \
                   Малиновський Островський Соколовський Грабовський Гак Гук Ґудзь Дзюба Їжак Кіт Лунь Нечипоренко Перебийніс Убийвовк Фіялка Цап Щур Юхно Якубʼяк",
        stems: "Баб Бал Бан Бар Біл Боб Бод Бол Бон Бор Брат Буд Бул Бур Бут Вал Вар Вас Вел Вер Вит Вов Вол Вор Вус Гав Гал Ган Гар Герас Глад Глоб Гнат Гол Гон Гор Град Гриб Гром \
                   Губ Гул Гур Гус Дав Дан Дар Дем Демид Ден Дмитр Дов Дол Дом Дон Дор Дроб Дуб Дуд Зав Зал Звар Зел Зин Зуб Іван Ігнат Каз Кап Кар Кир Клим Коб Ков Коз Кол Кон Коп \
                   Кор Кос Кот Крав Крам Крас Крив Кроп Куб Куз Кул Куп Кур Лав Лаз Лев Лес Лип Лис Лит Лоб Лоз Лук Лун Люб Мак Мал Ман Мар Март Мас Мат Мед Мел Мик Мил Мин Мир Мол \
                   Мор Мос Мур Мус Наз Нест Нов Нос Овс Ол Омел Он Орл Ос Остап Пав Пал Пан Пар Пас Пер Пет Пив Пил Плет Плот Пол Поп Прус Пуз Пуст Рад Реб Рев Рез Реп Род Роз Ром \
                   Рос Руд Рус Сав Сад Сал Сам Свир Сем Сен Сер Сив Сид Сил Син Скиб Скор Слив Слоб Смол Сов Сол Сом Стас Степан Стел Стрел Сур Тар Твер Тел Тер Тим Тит Тол Том Тор \
                   Трет Тур Ус Фед Фес Фил Хар Хмел Ход Хом Хор Чер Чор Чуб Чум Шав Шам Шап Шар Шев Шил Шпак Шуб Шул Шум Шур Юр Юх Ям Яр Яс",
        endings: "енко ук ченко чук ик ко як ець иченко анюк ак ищук овський ович ищенко арчук ашенко аренко ура ило",
        tail_per_mille: 900,
    },
    // Given names: National Statistical Institute (2013, 2014); those with 74 have equal parts of a published sum.
    // Surnames: Wikipedia's list of the commonest (2023).
    Culture {
        name: "bulgarian",
        origin: Origin::EastEuropean,
        weight: 22,
        language: "bg",
        script: "Cyrl",
        pattern: Pattern::EastSlavic,
        nationalities: &[("BG", 950), ("MK", 50)],
        male: "Георги:486 Иван:469 Димитър:361 Николай:270 Петър:219 Христо:179 Александър Стефан Йордан:153 Васил Тодор Стоян Атанас Ангел Красимир Пламен Ивайло Валентин Румен Емил \
                   Мартин Борис Кирил Любомир Цветан Владимир Веселин Илия Милен Светослав Даниел Виктор Михаил Калоян:37 Мехмед:45 Ахмед:40 Мустафа:34 Тихомир Евгени Станислав Антон \
                   Павел Благой Анатолий Асен Андрей Симеон Боян Борислав Венцислав Велизар Живко Захари Здравко Пенчо Марин Костадин Йосиф Филип Теодор Кристиян Явор Драгомир Иво \
                   Ивелин:20 Радослав Росен Огнян Орлин Никола Минчо Митко Методи Младен Момчил Мирослав Недялко Найден Наско Панайот Любен Людмил Лъчезар Божидар Богдан:12 Богомил \
                   Бойко Валери Веско Величко Велико Вълчо Ганчо Генчо Гено Делян Деян Диан Динко Дечко Добри Добромир Дончо Драган Жеко Желязко Златко Златан Игнат Илиян Искрен \
                   Йовчо Калин Камен Кольо Коста Крум Кръстьо Кънчо Лазар Манол Марио Марчо Матей Милан Милко Милчо Мильо Миньо Мирчо Неделчо Нейко Нено Пано Пеньо Пенко Петко Пейчо \
                   Петьо Преслав Продан Радко Радомир Радой Райко Райчо Рангел Русен Русин Руслан Самуил Сава Севдалин Славчо Славейко Слави Спас Станимир Станко Станчо Стойко Стойчо \
                   Стоил Съби Танчо Тервел Тома Тончо Тошко Трифон Трендафил Чавдар Чудомир Цанко Цоньо Цветомир Цветко Яни Янко Яким Ярослав Ясен Кузман Аспарух Апостол Арсен Аврам \
                   Али Басри Бисер Гаврил Герасим Григор Денислав Денис Ерхан Исмаил Ибрям Кемал Никифор Ниязи Осман Орхан Салих Сали Сергей Сашо Хасан Халил Хюсеин Шабан Юсеин Юлиян \
                   Йоан:9 Йоаким Велин Вергил Владислав Галин Горан Ерол Ивко Нягол Ненчо Панчо Първан Раиф Сабри Тинко Фикрет Хари Цончо Щилян Юри Юлиан",
        female: "Мария:323 Иванка:172 Елена:148 Йорданка:108 Пенка:74 Марийка:74 Росица:74 Даниела:74 Петя:74 Десислава:74 Гергана:74 Виолета:74 Маргарита:74 Надежда:74 Стефка:74 \
                   Радка:74 Румяна:74 Стоянка:74 Виктория:74 Цветанка:74 Мариана Анка Ваня:43 Галина Снежана Силвия Донка Тодорка Елка Красимира Антоанета Ивелина:38 Цветелина \
                   Величка Кремена Теодора Милена Лиляна Людмила Живка Василка Веселина Ралица Христина Светла Светлана Диана Анна Анелия Албена Мая Таня Емилия Невена Недялка Катя \
                   Катерина Зорка Павлина Соня София Юлия Николина Наталия Калина Кристина Биляна Боряна Бойка Нели Ирина Жана Женя Вера Весела Веска Венета Ани Александра Габриела \
                   Магдалена Евгения Елисавета Станка Станислава Ивета Ива:24 Йоана:38 Ивана:19 Рая Райна Никол Моника Мирослава Лидия Лилия Лили Лалка Любка Любов Златка Златина \
                   Здравка Захаринка Ганка Гана Гинка Генка Валентина Валя Вяра Вания Бистра Божанка Божидара Боянка Борислава Богдана:9 Блага Благовеста Бонка Бинка Атанаска Ася \
                   Асенка Аделина Айше Емине Фатме Фатма Хатидже Зейнеп Гюлсюм Севда Севдалина Сийка Славка Снежанка Стела Сребра Стойна Стефания Сузана Тинка Тонка Тотка Трендафила \
                   Тошка Цанка Цана Цвета Цветана Ценка Цонка Филипка Христинка Черна Яна Янка Яница Ярослава Рада Радостина Радослава Ружа Руска Русалина Рената Розалина Росина \
                   Пламена Пена Петранка Петра Петрана Поля Полина Параскева Олга Огняна Нонка Нина Нина-Мария Нора Неда Недка Невяна Надя Нанка Наташа Мина Минка Милка Мила Мира \
                   Миглена Мичка Митка Марта Мартина Марина Марияна Малинка Малина Лора Лиана Лена Ленка Лазарина Кунка Куна Коца Костадинка Кичка Керанка Керка Кина Карамфила \
                   Камелия Калинка Йонка Йовка Илияна Илинка Искра Иглика Изабела Зоя Зоица Зорница Зюмбюла Жечка Желязка Елица Ерменка Екатерина Евдокия Ева Ема Добринка Добра Дора \
                   Дочка Димитрина Димитричка Димка Диляна Денислава Деница Дафинка Дарина Дария Дима Грета Грозданка Гроздена Гюргена Галя Вилхелмина Вида Виденка Вилдан Велислава \
                   Велика Василена Вангелия Ванга Ванина Антония Ангелина Анастасия Анета Ангелинка Алиса Адриана Симона Сияна Теменужка Тереза Татяна Тамара Станимира Савка Сабина \
                   Сара Сребрина Юлиана Юлка Ширин Шенай Севинч Севгинар Рейхан Нурие Несрин Мюмюне Мерием Кадрие Джемиле Гюлтен Гюлай Айсел Айтен Емел Фикрие",
        surnames: "Иванов:401 Георгиев:309 Димитров:297 Петров:201 Николов:173 Христов:160 Стоянов:158 Тодоров:154 Илиев:132 Ангелов:130 Василев Атанасов Маринов Йорданов Петков \
                   Стефанов Попов Колев Михайлов Костов Александров Павлов Митев Кръстев Костадинов Цветков Симеонов Марков Спасов Лазаров Добрев Андреев Младенов Русев Вълчев Радев \
                   Найденов Янев Пенев Янков Славов Панайотов Кирилов Борисов Велков Тонев Захариев Желязков Ганев Стойчев Недялков Желев Пеев Манолов Асенов Динев Генов Калчев \
                   Ковачев Минчев Минков Мирчев Митков Неделчев Ненов Нейков Николаев Паскалев Пенчев Пешев Радков Радославов Райков Райчев Рангелов Савов Станев Станчев Стойков \
                   Стойнов Стоилов Тончев Трифонов Филипов Хаджиев Цанев Цанков Цветанов Цонев Ценов Чолаков Благоев Божков Ботев Боянов Бонев Бойчев Бориславов Васков Велчев Велев \
                   Веселинов Владимиров Власев Върбанов Гочев Гатев Господинов Григоров Грозев Гърдев Данаилов Данев Данчев Денев Денчев Делчев Дечев Дойчев Дончев Драганов Драгиев \
                   Дянков Евтимов Емилов Енев Енчев Жеков Жечев Живков Златев Златанов Зафиров Здравков Игнатов Илчев Иванчев Каменов Канев Караиванов Караджов Калоянов Калинов Киров \
                   Киряков Колчев Кочев Коев Кунев Кънев Кънчев Лалев Лазов Лилов Любенов Манев Манчев Матеев Методиев Милев Миланов Милушев Минев Мишев Мичев Моллов Момчилов \
                   Мутафчиев Начев Наков Нанев Недев Нецов Нинов Ников Няголов Обретенов Огнянов Очков Палов Панов Панев Папазов Парушев Первазов Пейчев Петрунов Пламенов Пройчев \
                   Първанов Рачев Ралчев Рашков Рашев Русинов Савчев Сираков Славчев Славейков Сотиров Стаменов Станимиров Стайков Стратиев Събев Табаков Танев Танчев Тасев Ташев \
                   Терзиев Тенев Тинчев Томов Тошев Трендафилов Узунов Урумов Фотев Фиданов Хинков Хубенов Цеков Цолов Цочев Чавдаров Чакъров Чернев Чобанов Шопов Шишков Щерев Юруков \
                   Якимов Яначков Янакиев Ясенов Бояджиев Калайджиев Куюмджиев Арнаудов Сарафов Налбантов Ахмедов Мехмедов Хасанов Алиев Мустафов Юсеинов Османов Исмаилов Ибрямов \
                   Хюсеинов Асанов Ахмед Мехмед Хасан Али Софиянски Овчаров Зидаров Бакалов Абаджиев Казаков Дюлгеров Балабанов Гюров",
        stems: "Бан Бал Бат Бел Бен Бин Бож Бон Бор Бот Бош Бран Буд Бун Вак Вал Ван Вар Вас Вел Вен Вер Вит Влад Вран Вък Гал Ган Гат Ген Гер Гин Год Гоц Гран Гроз Гун Дам Дан Дел \
                   Ден Дим Дин Доб Дон Дор Драг Дуд Дун Ен Жел Жив Зар Зах Злат Зор Ил Ир Искр Йон Кал Кам Кан Кар Кат Кер Кир Кит Коз Кол Кон Кор Кос Кот Кун Куц Лал Лаз Лат Лил Лоз \
                   Лук Люб Мад Мал Ман Мар Мат Мил Мин Мир Мит Млад Мон Мор Мур Над Нан Нед Ник Нин Нон Ор Пав Пан Пар Пел Пен Пер Пет Пир Пол Прод Пун Рад Рал Ран Рах Рет Род Рос \
                   Руж Рун Рус Сав Сал Сар Сев Сер Сид Сим Сир Слав Сред Стам Стан Стой Стоим Стоян Сун Тан Тас Тат Тер Тин Тон Тот Тош Траян Тун Трен Филип Хар Хрис Хуб Цан Цвет Цен \
                   Цон Чав Чан Чер Чил Чол Шин Шир Шоп Щил Юр Яв Ян Яр Яс",
        endings: "ев ов чев ков анов инов ачев ушев овски аров",
        tail_per_mille: 280,
    },
    // Given names: ELSTAT, the statistical authority; Panagiotis to Evangelos: a private count, scaled to it. Surnames:
    // in the order found by ASEP, the civil service council, without counts.
    Culture {
        name: "greek",
        origin: Origin::Greek,
        weight: 22,
        language: "el",
        script: "Grek",
        pattern: Pattern::Greek,
        nationalities: &[("GR", 800), ("CY", 200)],
        male: "Γεώργιος:830 Ιωάννης:650 Δημήτριος:640 Κωνσταντίνος:600 Νικόλαος:570 Παναγιώτης:367 Βασίλειος:281 Χρήστος:278 Αθανάσιος:190 Μιχαήλ:177 Ευάγγελος:154 Ανδρέας Αντώνιος \
                   Σπυρίδων Αναστάσιος Εμμανουήλ Θεόδωρος Ηλίας Χαράλαμπος Αλέξανδρος Σταύρος Πέτρος Στυλιανός Φώτιος Άγγελος Σωτήριος Απόστολος Γρηγόριος Ευστάθιος Παύλος Ιωσήφ \
                   Στέφανος Λάμπρος Θωμάς Ελευθέριος Λεωνίδας Μάριος Λουκάς Κυριάκος Παντελής Σάββας Παρασκευάς Χριστόφορος Γεράσιμος Ευθύμιος Αριστείδης Ραφαήλ Στέργιος Αργύριος \
                   Βλάσιος Ζήσης Μάρκος Θεοφάνης Ιάκωβος Κοσμάς Φίλιππος Νεκτάριος Προκόπιος Ιάσων Ορέστης Αχιλλέας Οδυσσέας Αλέξιος Διονύσιος Ευστράτιος Σεραφείμ Θεοδόσιος Αγαμέμνων \
                   Αδάμ Αιμίλιος Αλκιβιάδης Ανέστης Άρης Αριστοτέλης Αρσένιος Αρτέμιος Ασημάκης Ασκληπιός Βαλάντης Βενιαμίν Βίκτωρ Βύρων Γαβριήλ Δαμιανός Δανιήλ Δαυίδ Διαμαντής Δήμος \
                   Δημοσθένης Διογένης Δωρόθεος Ειρηναίος Έκτωρ Επαμεινώνδας Ερμής Ευγένιος Ευκλείδης Ευριπίδης Ευτύχιος Ζαχαρίας Ζώης Ηρακλής Θεμιστοκλής Θεόκλητος Θεολόγος Θεόφιλος \
                   Θεοχάρης Θησέας Θρασύβουλος Ιερεμίας Ιερόθεος Ίων Ιορδάνης Ισαάκ Ισίδωρος Ιπποκράτης Κίμων Κλεάνθης Κλήμης Κομνηνός Κρίτων Κύριλλος Κωστής Λάζαρος Λέανδρος Λέων \
                   Λυκούργος Μακάριος Μανούσος Ματθαίος Μελέτιος Μενέλαος Μηνάς Μιλτιάδης Νεόφυτος Νέστωρ Νικήτας Νικηφόρος Νικόδημος Ξενοφών Όθων Όμηρος Ορφέας Παΐσιος Παναγής \
                   Πανορμίτης Πάρις Πασχάλης Περικλής Πλάτων Πλούταρχος Πολυζώης Πολύβιος Πολύκαρπος Πολύδωρος Πολυχρόνης Πρόδρομος Ρήγας Ρένος Σαράντης Σαμουήλ Σεβαστιανός Σίμος \
                   Σίμων Σοφοκλής Σπήλιος Σταμάτιος Συμεών Σωκράτης Τηλέμαχος Τιμολέων Τιμόθεος Τριαντάφυλλος Τρύφων Υάκινθος Φαίδων Φανούριος Φραγκίσκος Φοίβος Χαρίλαος Χαρίτων \
                   Χρύσανθος Χρυσόστομος Χριστόδουλος Ανάργυρος Λουκιανός Πάτροκλος Ζαφείρης",
        female: "Μαρία:830 Ελένη:520 Αικατερίνη:370 Βασιλική:320 Σοφία:230 Αγγελική Γεωργία Δήμητρα Κωνσταντίνα Παρασκευή Άννα Ευαγγελία Ιωάννα Χριστίνα Αναστασία Παναγιώτα Δέσποινα \
                   Φωτεινή Ειρήνη Ευγενία Κυριακή Αθανασία Χρυσούλα Στυλιανή Θεοδώρα Ευφροσύνη Αλεξάνδρα Ουρανία Αντωνία Ελευθερία Σταυρούλα Νικολέτα Ανδρούλα Μαρίνα Αθηνά Όλγα \
                   Ελισάβετ Ευθυμία Ζωή Σταματία Αργυρώ Σπυριδούλα Ανθή Ασπασία Ανδρονίκη Βαρβάρα Μαγδαληνή Χαρίκλεια Πηνελόπη Ευδοκία Παναγιούλα Μάρθα Αγάπη Χρυσάνθη Θεανώ Καλλιόπη \
                   Ευτυχία Αφροδίτη Ευανθία Στεφανία Δωροθέα Θεοδοσία Φανή Θωμαή Ιουλία Άρτεμις Δανάη Μυρτώ Νεφέλη Ηλέκτρα Αριάδνη Ραφαηλία Κρυσταλλία Ζαχαρούλα Ζηνοβία Ζαφειρία \
                   Ευσταθία Ευστρατία Γαρυφαλλιά Γαλάτεια Γλυκερία Γιαννούλα Γραμματική Διαμάντω Διονυσία Διαλεχτή Έλλη Έλενα Ελπίδα Ερασμία Ερατώ Εριφύλη Ερμιόνη Έρση Εσμεράλδα \
                   Ευδοξία Ευπραξία Ευρυδίκη Ευρύκλεια Ευτέρπη Ευμορφία Θάλεια Θεοπίστη Θεοφανία Θέτις Ιόλη Ίρις Ιφιγένεια Ισμήνη Κασσιανή Κασσάνδρα Κλεοπάτρα Κλειώ Κλεονίκη Κοραλία \
                   Κορίνα Κρινιώ Λαμπρινή Λαμπρούλα Λευκοθέα Λήδα Λουκία Λυδία Μάγδα Μαλαματή Μαλβίνα Μαρίκα Μαργαρίτα Μαριάνθη Μαριλένα Μαρκέλλα Ματίνα Μελίνα Μελπομένη Μερόπη Μηλιά \
                   Μιράντα Μιχαέλα Μορφούλα Μυροφόρα Ναταλία Νεκταρία Νίκη Νικολίτσα Νίνα Ξανθή Ξανθίππη Ξένια Ολυμπία Πανωραία Πασχαλιά Παγώνα Περσεφόνη Πετρούλα Πολυξένη Πολυτίμη \
                   Πολυχρονία Πουλχερία Ραλλού Ρεβέκκα Ρεγγίνα Ροδάνθη Ρωξάνη Σαπφώ Σάρα Σεβαστή Σεβασμία Σελήνη Σημέλα Σμαράγδα Σουλτάνα Στέλλα Στεργιανή Συμέλα Σωτηρία Τασούλα \
                   Τερψιχόρη Τριανταφυλλιά Τριάδα Φαίδρα Φεβρωνία Φιλιώ Φιλοθέη Φιλίππα Φλώρα Φρειδερίκη Φροσύνη Χάιδω Χάρις Χαρά Χρυσή Χρυσαυγή Χριστιάνα Χριστοδούλα Χρυστάλλα \
                   Ανδριάνα Ανδριανή Αμαλία Αμαρυλλίς Αναστασούλα Αρετή Αρχοντία Αρχοντούλα Ασημίνα Ασημούλα Αυγή Βάγια Βικτώρια Βιολέττα Βενετία Βέρα Βιργινία Χρυσοβαλάντω \
                   Μαρία_Ελένη Άννα_Μαρία",
        surnames: "Παπαδόπουλος Παππάς Καραγιάννης Βλάχος Ιωαννίδης Γεωργίου Οικονόμου Παπαγεωργίου Μακρής Κωνσταντινίδης Δημόπουλος Γεωργιάδης Παπαδημητρίου Παπαδάκης Αντωνίου \
                   Ιωάννου Παπανικολάου Παναγιωτόπουλος Βασιλείου Κωνσταντίνου Γιαννόπουλος Νικολάου Χαραλάμπους Βασιλειάδης Δημητρίου Χριστοδούλου Αθανασίου Αγγελόπουλος Νικολαΐδης \
                   Χατζής Νικολόπουλος Κωνσταντόπουλος Αναγνωστόπουλος Δημητρόπουλος Παπαϊωάννου Παπακωνσταντίνου Παπαθανασίου Αλεξίου Αθανασόπουλος Χριστόπουλος Θεοδωρόπουλος \
                   Αλεξανδρής Σαμαράς Ράπτης Μυλωνάς Κωστόπουλος Γιαννακόπουλος Βασιλόπουλος Δημητριάδης Αναστασιάδης Θεοδωρίδης Παυλίδης Πετρίδης Αντωνιάδης Μιχαηλίδης Στεφανίδης \
                   Χριστοφόρου Ανδρέου Παναγιώτου Κυριάκου Σάββα Στυλιανού Θεοδώρου Μιχαήλ Κυριακίδης Σταυρόπουλος Σωτηρόπουλος Πετρόπουλος Παπασταύρου Παπαχρήστου Παπαναστασίου \
                   Παπαευαγγέλου Αποστολόπουλος Αποστολίδης Αποστόλου Αλεξόπουλος Αλεξιάδης Αλεξανδρίδης Αλεξάνδρου Αναστασίου Αναστασόπουλος Αντωνόπουλος Αντωνάκης Αργυρίου \
                   Αργυρόπουλος Αργύρης Ασλανίδης Βαρδάκης Βλαχόπουλος Βογιατζής Βουλγαράκης Γαλάνης Γαβριηλίδης Γεωργακόπουλος Γεωργόπουλος Γιαννακάκης Γιαννακίδης Γιαννάκης \
                   Γιαννούλης Γκίκας Γρηγορίου Γρηγοριάδης Γρηγορόπουλος Δασκαλάκης Δαμιανού Δελής Δημάκης Δημητρακόπουλος Δήμου Διαμαντής Διαμαντόπουλος Δρακόπουλος Δρόσος \
                   Ελευθερίου Ελευθεριάδης Ευαγγέλου Ευαγγελόπουλος Ευθυμίου Ευσταθίου Ευστρατίου Ζαφειρόπουλος Ζαχαρίου Ζαχαριάδης Ζαχαρόπουλος Ζήσης Ζώης Ηλιάδης Ηλιόπουλος \
                   Θανόπουλος Θεοδοσίου Θεοδωράκης Θεοφίλου Θεοχάρης Θωμόπουλος Ιακωβίδης Ιακώβου Ιορδανίδης Καζαντζής Καλαϊτζής Καλογερόπουλος Καλλέργης Καμπούρης Καπετανάκης \
                   Καραβίτης Καραγιαννίδης Καραμανλής Καρράς Κατσούλης Καφετζής Κεφαλάς Κοκκίνης Κοντογιάννης Κορδάτος Κοσμάς Κοσμίδης Κουρής Κουτσογιάννης Κουτρουμπής Κουκουλάκης \
                   Κυπριανού Κυριακόπουλος Κωστάκης Κωστίδης Κωτσόπουλος Λαζαρίδης Λαζάρου Λάμπρου Λαμπρόπουλος Λάσκαρης Λεονταρίδης Λιάπης Λοΐζου Λουκά Λυμπερόπουλος Μακρίδης \
                   Μανωλάκης Μανωλόπουλος Μάντζαρης Μαργαρίτης Μαρινάκης Μαρίνος Μάρκου Μαρκόπουλος Ματθαίου Μαυρίδης Μαυρομμάτης Μαυρογιάννης Μηλιώτης Μητρόπουλος Μητσόπουλος \
                   Μιχαλόπουλος Μιχαλάκης Μουρατίδης Μουστάκης Μπακόπουλος Μπακάλης Μπαλής Μπούρης Νεοφύτου Νικολακόπουλος Νικολακάκης Ντούσκας Ξανθόπουλος Ξενάκης Ξένος Ορφανίδης \
                   Παντελίδης Παντελής Πανταζής Παπαβασιλείου Παπαγιάννης Παπαθεοδώρου Παπαντωνίου Παπασπύρου Παπαστεργίου Παππής Παρασκευόπουλος Πασχαλίδης Παύλου Παυλόπουλος \
                   Περάκης Πέτρου Πολίτης Πολυχρόνης Ρίζος Ρούσσος Σαββίδης Σαββόπουλος Σακελλαρίου Σακελλαρίδης Σαρρής Σιδέρης Σιδηρόπουλος Σπυρίδης Σπυρόπουλος Σπύρου Σταθόπουλος \
                   Σταματίου Σταματόπουλος Σταματάκης Σταυρίδης Σταύρου Στεργίου Στεφάνου Συμεωνίδης Σωτηρίου Τζαννετάκης Τριανταφύλλου Τριανταφυλλίδης Τσακίρης Τσακαλίδης Τσιρίγος \
                   Τσολάκης Τσουκαλάς Φιλιππίδης Φιλίππου Φραγκούλης Φωτίου Φωτόπουλος Φωτιάδης Χαλκιάς Χαραλαμπίδης Χαραλαμπόπουλος Χατζηγεωργίου Χατζηδάκης Χατζηιωάννου \
                   Χριστοφορίδης Χριστοδουλόπουλος Χρήστου Χρυσάφης Ψαρράς Ψωμάς Ηλία Ζερβάκης",
        stems: "Αγγελ Αθανασ Αλεξ Αλεξανδρ Αναγνωστ Αναστασ Ανδρε Ανδρικ Αντων Αποστολ Αργυρ Αριστ Ασημ Ασλαν Βαγγελ Βαρδ Βασιλ Βερν Βλαχ Βογιατζ Βουλγαρ Βουρ Γαβριηλ Γαλαν Γερασιμ \
                   Γεωργ Γιανν Γκικ Γκολφ Γληγορ Γρηγορ Δαμιαν Δανιηλ Δασκαλ Δελ Δημ Δημητρ Διακ Διαμαντ Δρακ Δροσ Ελευθερ Ευαγγελ Ευθυμ Ευσταθ Ευστρατ Ζαχαρ Ζαφειρ Ζερβ Ζηκ Ζηρ Ζησ \
                   Ζωγραφ Θανασ Θεοδοσ Θεοδωρ Θεοφιλ Θεοχαρ Θωμ Ιακωβ Ιορδαν Καζαντζ Καλαμ Καλαντζ Καλογερ Καλογιανν Καμπουρ Καναρ Καπετ Καραβ Καραγιανν Καραμ Καραμαν Καρβουν Καρρ \
                   Κασιμ Κατσ Κατσαρ Κατσικ Καψ Κεφαλ Κιτσ Κοκκιν Κοκκ Κολ Κομν Κοντ Κοντογιανν Κοσμ Κοτσ Κουβ Κουκ Κουλ Κουμ Κουρ Κουτσ Κουτσογιανν Κρεμμυδ Κυπαρισσ Κυριακ Κυριαζ \
                   Κωνσταντιν Κωστ Κωτσ Λαγ Λαζαρ Λαμπρ Λασκαρ Λεβεντ Λεκκ Λεοντ Λιαπ Λιβαδ Λιβαν Λουκ Λυκ Λυμπερ Μαγγ Μαγειρ Μακρ Μαλλ Μαμ Μανιατ Μανουσ Μανωλ Μαντζ Μαργαρ Μαριν \
                   Μαρκ Μαυρ Μαυρογιανν Μελ Μερ Μεταξ Μηλ Μητρ Μητσ Μιχαηλ Μιχαλ Μουρ Μουσ Μουστ Μπακ Μπακαλ Μπαλ Μπαρ Μπαρμπ Μπεκ Μπιλ Μποτσ Μπουρ Μυλων Νεοφυτ Νικηφορ Νικολ Νταλ \
                   Ντουν Ξανθ Ξεν Ξυδ Οικονομ Ορφαν Παν Παναγ Παναγιωτ Πανταζ Παντελ Παπαγιανν Παππ Παρασκευ Παρασχ Πασχαλ Παυλ Περδικ Πετρ Πιπερ Πλατ Πολυζ Πολυχρον Πουλ Ραπτ Ρεπουσ \
                   Ρηγ Ριζ Ροδ Ρουσσ Σαββ Σακελλαρ Σαμαρ Σαμ Σαραντ Σαρρ Σεβαστ Σερ Σιδερ Σιμ Σισμαν Σκαρλατ Σκλαβ Σκουρ Σολωμ Σουλ Σπαν Σπυρ Σταθ Σταμ Σταματ Σταυρ Σταυριαν Στεργ \
                   Στεφαν Στρατ Στυλιαν Σωτηρ Τασ Τζαν Τζιμ Τριανταφυλλ Τσαγκαρ Τσακ Τσακαλ Τσαλ Τσαμ Τσαρουχ Τσελ Τσιλ Τσιμ Τσιτσ Τσολ Τσουκαλ Φασουλ Φιλ Φιλιππ Φλωρ Φουντ Φουρν \
                   Φραγκ Φωτ Φωτειν Χαλκ Χαραλαμπ Χαρισ Χαρτ Χατζ Χατζηγιανν Χονδρ Χριστ Χριστοδουλ Χριστοφορ Χρον Χρυσ Χρυσανθ Ψαρ Ψυχ Ψωμ",
        endings: "όπουλος ίδης άκης ακόπουλος ιάδης ουλάκης άκος έλης άτος ούδης ουδάκης ακίδης ιώτης άρης ούλης",
        tail_per_mille: 850,
    },
];
