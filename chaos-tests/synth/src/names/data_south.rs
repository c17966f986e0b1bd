//! Arabic, Turkish and Iranian names. Each entry has the Latin spellings used in documents, then `=`, then the native
//! script.

use super::culture::{Culture, Origin, Pattern};

/// Cultures of this file.
pub(super) const CULTURES: &[Culture] = &[
    // Counts: boys born in Jordan in 2011 and 2012 (its Department of Statistics and civil registry); no counts of
    // surnames were at hand.
    Culture {
        name: "arab-levant-gulf",
        origin: Origin::Arab,
        weight: 70,
        language: "ar",
        script: "Arab",
        pattern: Pattern::Arab,
        nationalities: &[
            ("IQ", 260),
            ("SY", 260),
            ("SD", 110),
            ("YE", 60),
            ("EG", 120),
            ("LB", 60),
            ("JO", 40),
            ("KW", 30),
            ("SA", 30),
            ("XXA", 30),
        ],
        male: "Mohammed/Muhammad/Mohamed/Mohammad/Mohamad=محمد:1170 Ahmed/Ahmad=أحمد:560 Ali/Aly=علي Hussein/Husain/Hussain/Husayn=حسين Hassan/Hasan=حسن \
               Mahmoud/Mahmood/Mahmud=محمود Mustafa/Mostafa/Moustafa=مصطفى Ibrahim/Ebrahim=إبراهيم Omar/Umar/Omer=عمر Abdullah/Abdallah/Abdulla=عبد_الله Khaled/Khalid/Khaleed=خالد \
               Yousef/Yusuf/Yousif/Youssef=يوسف Abdulrahman/Abdel_Rahman/Abdurrahman=عبد_الرحمن Ismail/Ismael/Esmail=إسماعيل Saleh/Salih=صالح Hamza/Hamzah=حمزة \
               Saeed/Said/Saiid=سعيد Karim/Kareem=كريم Tariq/Tarek/Tareq=طارق Bilal/Belal=بلال Osama/Usama=أسامة Salah/Sallah=صلاح Abbas=عباس Haidar/Haider/Haydar/Hayder=حيدر \
               Jassim/Jasim/Jasem=جاسم Faisal/Faysal/Feisal=فيصل Nasser/Nasir/Naser=ناصر Jamal/Gamal=جمال Walid/Waleed=وليد Samir/Sameer=سمير Ziad/Ziyad=زياد Majid/Majed=ماجد \
               Adel/Adil=عادل Abdelaziz/Abdulaziz/Abdul_Aziz=عبد_العزيز Othman/Osman/Uthman=عثمان Suleiman/Sulaiman/Soliman=سليمان Musa/Mousa/Moussa=موسى Issa/Isa/Eissa=عيسى \
               Kadhim/Kazem/Kadhem=كاظم Jaafar/Jafar/Gaafar=جعفر Qasim/Kassem/Qassim=قاسم Hisham/Hesham=هشام Ammar=عمار Amer/Aamer=عامر Amir/Ameer=أمير Maher/Mahir=ماهر \
               Bassam/Basam=بسام Bashar=بشار Imad/Emad=عماد Iyad/Eyad/Ayad=إياد Ayman/Aiman=أيمن Anas=أنس Ashraf=أشرف Akram=أكرم Amjad=أمجد Anwar=أنور Amin/Ameen=أمين \
               Rashid/Rasheed=رشيد Rashed=راشد Salem=سالم Salim/Saleem=سليم Salman=سلمان Saad/Sa'ad=سعد Saif/Seif/Sayf=سيف Sami/Samy=سامي Samer=سامر Yasser/Yasir/Yaser=ياسر \
               Yassin/Yaseen=ياسين Younis/Yunus/Younes=يونس Yahya/Yehia=يحيى Yaqoub/Yaqub/Yacoub=يعقوب Zaid/Zayd/Zeid=زيد Zakaria/Zakariya=زكريا Adnan=عدنان Alaa/Ala=علاء \
               Ayoub/Ayyub=أيوب Dawood/Daoud=داود Firas/Feras=فراس Fadi/Fady=فادي Fahd/Fahad=فهد Faris/Fares=فارس Fawzi/Fawzy=فوزي Fouad/Fuad=فؤاد Fadel/Fadhil/Fadil=فاضل \
               Farid/Fareed=فريد Farouk/Farooq/Faruq=فاروق Fathi/Fathy=فتحي Ghassan=غسان Ghazi=غازي Ghaith/Gaith=غيث Hadi=هادي Haitham/Haytham=هيثم Hani/Hany=هاني \
               Hashim/Hashem=هاشم Hatem/Hatim=حاتم Hazem/Hazim=حازم Hamad=حمد Hamed=حامد Hamid/Hameed=حميد Hossam/Hussam/Husam=حسام Ihab/Ehab=إيهاب Ihsan/Ehsan=إحسان \
               Issam/Essam/Isam=عصام Jaber/Jabir=جابر Jalal/Galal=جلال Jawad=جواد Jihad/Jehad=جهاد Kamal=كمال Khalil/Khaleel=خليل Khalaf=خلف Khader/Khidr/Khodr=خضر Laith/Layth=ليث \
               Louay/Luay/Loai=لؤي Lutfi/Lotfy=لطفي Mahdi/Mehdi=مهدي Majdi/Magdy/Majdy=مجدي Malik/Malek=مالك Mamdouh/Mamdooh=ممدوح Mansour/Mansoor=منصور Marwan=مروان \
               Mazen/Mazin=مازن Medhat/Midhat=مدحت Mohannad/Muhannad=مهند Mohsen/Muhsin=محسن Moataz/Mutaz/Moutaz=معتز Muayad/Moayad=مؤيد Mubarak/Mobarak=مبارك \
               Munir/Mounir/Muneer=منير Murad/Mourad=مراد Muslim/Moslem=مسلم Muthanna/Mothana=مثنى Muath/Moaz/Muadh=معاذ Nabil/Nabeel=نبيل Nader/Nadir=نادر Nayef/Naif/Nayif=نايف \
               Najib/Najeeb/Naguib=نجيب Nizar/Nezar=نزار Nawaf=نواف Nidal/Nedal=نضال Nouri/Nuri=نوري Imran/Omran=عمران Qais/Kais/Qays=قيس Qusay/Qusai/Kusai=قصي Raad/Ra'ad=رعد \
               Raed/Raid=رائد Rafiq/Rafic/Rafeeq=رفيق Raafat/Rafat=رأفت Rami/Ramy=رامي Ramadan/Ramazan=رمضان Ramzi/Ramzy=رمزي Rayan/Rayyan=ريان Riyadh/Riad/Riyad=رياض \
               Reda/Rida/Ridha=رضا Sabah=صباح Sabri/Sabry=صبري Saddam=صدام Sajjad/Sajad=سجاد Shadi/Shady=شادي Shaker/Shakir=شاكر Sharif/Sherif/Shareef=شريف Sinan=سنان \
               Sufyan/Sofian=سفيان Sultan=سلطان Taha=طه Talal=طلال Tamer=تامر Tawfiq/Toufic/Tewfik=توفيق Taim/Taym=تيم Thaer/Thair=ثائر Turki=تركي Wael/Wail=وائل Waddah=وضاح \
               Wissam/Wisam=وسام Waseem/Wassim=وسيم Zain/Zein=زين Zuhair/Zouhair/Zuhayr=زهير Abdulkarim/Abdul_Karim/Abdelkarim=عبد_الكريم \
               Abdulqader/Abdelkader/Abdul_Qadir=عبد_القادر Abdulhamid/Abdel_Hamid=عبد_الحميد Abdulhadi/Abdel_Hadi=عبد_الهادي Abdulsalam/Abdel_Salam=عبد_السلام \
               Abdulmajid/Abdul_Majeed=عبد_المجيد Abdulwahab/Abdel_Wahab=عبد_الوهاب Abdulameer/Abdul_Amir=عبد_الأمير Abdulhussein/Abdul_Hussain=عبد_الحسين \
               Abdulrazzaq/Abdul_Razzak=عبد_الرزاق Abdullatif/Abdel_Latif=عبد_اللطيف Abdulwahid/Abdul_Wahed=عبد_الواحد Abdulrahim/Abdel_Rahim=عبد_الرحيم Abdo/Abdou/Abdu=عبده \
               Abu_Bakr/Abubakr=أبو_بكر Adam=آدم Adham=أدهم Atef/Atif=عاطف Ayham=أيهم Aws=أوس Arkan=أركان Asaad=أسعد Awad/Awadh=عوض Aqeel/Akeel=عقيل Azzam=عزام Baha/Bahaa=بهاء \
               Badr/Bader=بدر Basel/Bassel=باسل Bashir/Basheer=بشير Bassem/Basim/Basem=باسم Bandar=بندر Burhan=برهان Babiker/Babikir=بابكر Bakri/Bakry=بكري Dhiaa/Diaa/Dhia=ضياء \
               Eid=عيد El-Sayed/Elsayed/Al-Sayed=السيد El-Tayeb/Eltayeb/Altayeb=الطيب Falah=فلاح Ghaleb/Ghalib=غالب Habib=حبيب Hafez/Hafiz=حافظ Hamdi/Hamdy=حمدي Harith/Hareth=حارث \
               Hikmat/Hekmat=حكمت Hilal/Helal=هلال Idris/Idriss=إدريس Ishaq/Ishak=إسحاق Karam=كرم Karrar=كرار Mishal/Meshal=مشعل Muddathir/Mudathir=مدثر Muntadhar/Muntazer=منتظر \
               Murtadha/Murtada/Mortada=مرتضى Mujtaba=مجتبى Naji/Nagy=ناجي Qutaiba/Kutaiba=قتيبة Rabih/Rabee/Rabie=ربيع Sadiq/Sadeq/Sadek=صادق Safaa=صفاء Saud/Saoud=سعود \
               Siddig/Siddiq=صديق Shawqi/Shawky=شوقي Tahseen/Tahsin=تحسين Taher/Tahir=طاهر Thamer/Thamir=ثامر Uday/Odai/Oday=عدي Yazan=يزن Yazid/Yazeed=يزيد Zaki/Zaky=زكي \
               George/Georges=جورج Elias/Ilyas=إلياس Antoine/Antoun=أنطوان Boutros/Botros/Butrus=بطرس Charbel/Sharbel=شربل Girgis/Gerges=جرجس Hanna=حنا Michel=ميشيل Mina=مينا \
               Tony=طوني",
        female: "Fatima/Fatma/Fatimah/Fatema=فاطمة Maryam/Mariam/Meryem=مريم Zainab/Zeinab/Zaynab=زينب Aisha/Ayesha/Aysha/Aicha=عائشة Noor/Nour/Nur=نور Sara/Sarah=سارة \
                 Khadija/Khadijah/Khadeeja=خديجة Amina/Aminah/Ameena=أمينة Huda/Hoda=هدى Layla/Leila/Laila=ليلى Iman/Eman=إيمان Hanan/Hanane=حنان Mona/Muna=منى Amal=أمل \
                 Asma/Asmaa=أسماء Nadia/Nadya=نادية Salma/Selma=سلمى Samira/Sameera=سميرة Rania/Raniya=رانيا Hala/Halah=هالة Rasha=رشا Dina/Deena=دينا Reem/Rim=ريم \
                 Yasmin/Yasmeen/Jasmine=ياسمين Zahra/Zahraa=زهراء Nawal=نوال Hana/Hanaa=هناء Wafa/Wafaa=وفاء Suad/Souad=سعاد Samia/Samya=سامية Sanaa/Sana=سناء Siham/Seham=سهام \
                 Ruqaya/Ruqayya/Rokaya=رقية Rana=رنا Raja/Rajaa=رجاء Heba/Hiba=هبة Marwa/Marwah=مروة Maha=مها Manal=منال Nada=ندى Najat/Nagat=نجاة Najla/Naglaa=نجلاء Najwa/Nagwa=نجوى \
                 Shaima/Shaimaa/Shayma=شيماء Aya/Ayah=آية Israa/Esraa=إسراء Doaa/Duaa=دعاء Alaa=آلاء Abeer/Abir=عبير Amani/Amany=أماني Amira/Ameera=أميرة Ahlam=أحلام Aamal=آمال \
                 Afaf=عفاف Aliaa/Alya=علياء Alia/Aliya=عالية Areej/Arij=أريج Arwa=أروى Asia/Asya=آسيا Azhar=أزهار Azza=عزة Badria/Badriya=بدرية Balqis/Bilqis=بلقيس Basma/Basmah=بسمة \
                 Batoul/Batool=بتول Bayan=بيان Buthaina/Bouthaina=بثينة Bushra/Boshra=بشرى Dalal=دلال Dalia/Dalya=داليا Dana=دانا Dima/Deema=ديما Duha/Doha=ضحى Enas/Inas=إيناس \
                 Faiza/Fayza=فايزة Farah=فرح Farida/Fareeda=فريدة Fadia/Fadya=فادية Fathia/Fathiya=فتحية Fawzia/Fouzia=فوزية Feryal/Ferial=فريال Ghada=غادة Ghadeer/Ghadir=غدير \
                 Ghufran=غفران Hadeel/Hadil=هديل Hafsa/Hafsah=حفصة Hajar/Hagar=هاجر Halima/Haleema=حليمة Hamida/Hameeda=حميدة Hanadi=هنادي Haneen/Hanin=حنين Hawa/Hawwa=حواء \
                 Hayat=حياة Hind/Hend=هند Hiyam/Hiam=هيام Howaida/Huwaida=هويدا Ibtisam/Ebtisam=ابتسام Ikhlas/Ekhlas=إخلاص Ikram=إكرام Ilham/Elham=إلهام Inaam/Enaam=إنعام \
                 Intisar/Entisar=انتصار Jamila/Gamila/Jameela=جميلة Jana=جنى Jawaher=جواهر Joumana/Jumana=جمانة Kawthar/Kawther/Kauthar=كوثر Karima/Kareema=كريمة Khawla/Khaula=خولة \
                 Kholoud/Khulood=خلود Lamia/Lamya=لمياء Lana=لانا Latifa/Lateefa=لطيفة Lina/Leena=لينا Lubna/Lobna=لبنى Lujain/Lojain=لجين Mai/May=مي Majida/Magda=ماجدة Malak=ملاك \
                 Manar=منار Maysa/Maysaa=ميساء Maysoon/Maysoun=ميسون Mayada=ميادة Mervat/Mirvat=ميرفت Munira/Mounira=منيرة Nabila/Nabeela=نبيلة Nafisa/Nafeesa=نفيسة Nahed/Nahid=ناهد \
                 Nahla=نهلة Naima/Naeema=نعيمة Nariman=ناريمان Nermin/Nermeen=نرمين Nisreen/Nesreen/Nisrin=نسرين Noha/Nuha=نهى Noura/Nora/Nourah=نورة Nourhan=نورهان Ola/Ula=علا \
                 Omnia/Umniya=أمنية Qamar=قمر Rabab=رباب Rabia/Rabiah=رابعة Raghad=رغد Rahaf=رهف Rahma/Rahmah=رحمة Randa=رندا Rawan=روان Rima/Reema=ريما Reham/Riham=ريهام \
                 Rehab/Rihab=رحاب Rola/Rula=رولا Ruba/Rouba=ربى Saadia/Sadia=سعدية Sabah=صباح Sabiha/Sabeeha=صبيحة Sabreen/Sabrine=صابرين Safa/Safaa=صفاء Safia/Safiya=صفية Sahar=سحر \
                 Saida/Saeeda=سعيدة Sajida=ساجدة Salwa=سلوى Samah=سماح Samar=سمر Sawsan/Sausan=سوسن Shahd/Shahed=شهد Shatha/Shaza=شذى Shereen/Sherin=شيرين Soha/Suha=سهى \
                 Suhair/Soheir=سهير Suhaila/Soheila=سهيلة Sukaina/Sakina=سكينة Sumaya/Sumayya/Somaya=سمية Suzan/Susan=سوزان Taghreed/Taghrid=تغريد Tahani=تهاني Tala=تالا \
                 Thuraya/Soraya=ثريا Umm_Kulthum/Om_Kalthoum=أم_كلثوم Umaima/Omaima=أميمة Warda=وردة Widad/Wedad=وداد Wijdan/Wejdan=وجدان Yusra/Yosra=يسرى Zahrah=زهرة \
                 Zakia/Zakiya=زكية Zeina/Zaina=زينة Zubaida/Zobaida=زبيدة Christine=كريستين Mariana=ماريانا Marie/Mary=ماري Nadine=نادين Rita=ريتا Therese=تريز",
        surnames: "Mohammed/Muhammad/Mohamed=محمد Ahmed/Ahmad=أحمد Ali=علي Hassan/Hasan=حسن Hussein/Husain=حسين Ibrahim/Ebrahim=إبراهيم Mahmoud/Mahmood=محمود Abdullah/Abdallah=عبد_الله \
                   Khalil/Khaleel=خليل Saleh/Salih=صالح Al-Masri/El-Masry/Almasri=المصري Ismail/Ismael=إسماعيل Othman/Osman/Uthman=عثمان Omar/Omer=عمر Mustafa/Mostafa=مصطفى \
                   Suleiman/Sulaiman/Soliman=سليمان Haddad/Hadad=حداد Mansour/Mansoor=منصور Youssef/Yousif/Yusuf=يوسف Al-Khatib/El-Khatib/Alkhateeb=الخطيب Khalaf=خلف \
                   Al-Jubouri/Al-Jaburi/Aljabouri=الجبوري Al-Obaidi/Al-Ubaydi/Alobaidi=العبيدي Jassim/Jasim/Jasem=جاسم Al-Ali=العلي Al-Ahmad=الأحمد Al-Mohammad/Almohamad=المحمد \
                   Al-Hussein=الحسين Al-Hassan=الحسن Khoury/Khouri/Khuri=خوري Najjar/Najar=نجار Abbas=عباس Issa/Isa/Eissa=عيسى Qasim/Kassem=قاسم Nasser/Nasir=ناصر Saeed/Said=سعيد \
                   Salem/Salim=سالم Musa/Mousa/Moussa=موسى Darwish/Darweesh=درويش Hamad=حمد Hamid/Hameed=حميد Adam=آدم Idris/Idriss=إدريس Abdulrahman/Abdelrahman=عبد_الرحمن \
                   Al-Dulaimi/Al-Dulaymi/Aldulaimi=الدليمي Al-Maliki/Almaliki=المالكي Al-Saadi/Alsaadi=السعدي Al-Saedi/Al-Saidi=الساعدي Al-Zubaidi/Al-Zubaydi=الزبيدي \
                   Al-Shammari/Alshammari=الشمري Al-Mousawi/Al-Musawi/Almosawi=الموسوي Al-Tamimi/Altamimi=التميمي Al-Janabi=الجنابي Al-Hashimi/Hashemi=الهاشمي \
                   Al-Rubaie/Al-Rubaye=الربيعي Al-Bayati=البياتي Al-Azzawi/Alazawi=العزاوي Al-Kaabi=الكعبي Al-Lami=اللامي Al-Khafaji=الخفاجي Al-Hussaini/Al-Husseini=الحسيني \
                   Al-Otaibi/Alotaibi/Al-Utaybi=العتيبي Al-Qahtani/Alqahtani=القحطاني Al-Ghamdi/Alghamdi=الغامدي Al-Zahrani/Alzahrani=الزهراني Al-Harbi/Alharbi=الحربي \
                   Al-Mutairi/Almutairi=المطيري Al-Dosari/Aldossari=الدوسري Al-Shehri/Alshehri=الشهري Al-Enezi/Al-Anazi/Alenezi=العنزي Awad/Awadh=عوض Bakr/Bakir=بكر Bakri/Bakry=بكري \
                   Abu_Bakr/Abubakr/Abou_Bakr=أبو_بكر Hamdan=حمدان Hammoud/Hamoud=حمود Jaber/Jabir=جابر Fares/Faris=فارس Shaheen/Shahin/Chahine=شاهين Tawfiq/Tewfik/Toufic=توفيق \
                   Sabbagh/Sabagh=صباغ Al-Shami/El-Shamy=الشامي Al-Halabi=الحلبي Al-Homsi=الحمصي Al-Hamwi=الحموي Al-Hariri=الحريري Al-Zoubi/Al-Zoabi=الزعبي Al-Khalaf=الخلف \
                   Al-Saleh=الصالح Al-Omar=العمر Al-Ibrahim=الإبراهيم Al-Abdullah/Alabdullah=العبد_الله Al-Sayed/El-Sayed=السيد Al-Tikriti/Tikriti=التكريتي Al-Rashid/Alrashid=الرشيد \
                   Al-Rashidi=الرشيدي Al-Ani=العاني Al-Samarrai/Al-Samaraie=السامرائي Al-Mashhadani=المشهداني Al-Baghdadi=البغدادي Al-Basri=البصري Al-Asadi=الأسدي Al-Taie/Al-Tai=الطائي \
                   Al-Qaisi/Al-Kaisi=القيسي Al-Hamdani=الحمداني Al-Mosuli/Al-Mousili=الموصلي Al-Luhaibi=اللهيبي Al-Fatlawi=الفتلاوي Al-Yasiri=الياسري Al-Sudani=السوداني \
                   Al-Ameri=العامري Al-Jaberi=الجابري Al-Darraji=الدراجي Al-Khazraji=الخزرجي Al-Ansari=الأنصاري Al-Nuaimi/Al-Naimi=النعيمي Al-Rawi=الراوي Al-Hadithi=الحديثي \
                   Al-Hassani=الحسني Barzani=بارزاني Saad=سعد Salameh/Salama=سلامة Khalifa/Khalifeh=خليفة Barakat=بركات Daoud/Dawood=داود Younis/Younes=يونس Yassin/Yaseen=ياسين \
                   Yaqoub/Yacoub=يعقوب Kamal=كمال Farah=فرح Taha=طه Zaki/Zaky=زكي Sharif/Sherif=شريف Salman=سلمان Ramadan=رمضان Ghanem/Ghanim=غانم Habib=حبيب Jawad=جواد \
                   Kadhim/Kazem=كاظم Mahdi/Mehdi=مهدي Murad/Mourad=مراد Rashid/Rasheed=رشيد Shaker/Shakir=شاكر Sultan=سلطان Taher/Tahir=طاهر Zidan/Zaidan=زيدان Abdo/Abdou=عبده \
                   Abu_Salem/Abusalem=أبو_سالم Abu_Zaid/Abou_Zeid=أبو_زيد Abu_Ali=أبو_علي Abu_Hassan=أبو_حسن Abdulaziz/Abdelaziz=عبد_العزيز Abdelrahim=عبد_الرحيم Abdelhamid=عبد_الحميد \
                   Mohamed_Ahmed=محمد_أحمد Babiker=بابكر El-Tayeb/Eltayeb=الطيب El-Amin/Elamin=الأمين El-Nour/Elnour=النور Bashir/Basheer=بشير Ishaq/Ishag=إسحاق Haroun/Haroon=هارون \
                   Jibril/Gibril=جبريل Fadl/Fadul=فضل Abakar=أبكر Attia/Attiya=عطية Farag/Faraj=فرج Ghoneim/Ghunaim=غنيم Gad/Jad=جاد Metwally=متولي Shehata=شحاتة Shehadeh/Shahada=شحادة \
                   Hegazy/Hijazi=حجازي Hanna=حنا Mikhail/Mikhael=ميخائيل Girgis/Gerges=جرجس Boutros/Botros=بطرس Tadros=تادرس Kamel/Kamil=كامل El-Banna/Al-Banna=البنا \
                   El-Sharkawy/Al-Sharqawi=الشرقاوي El-Desouky/El-Desouki=الدسوقي El-Shazly/Al-Shadhili=الشاذلي Odeh/Awda=عودة Obeidat=عبيدات Barghouthi/Barghouti=البرغوثي \
                   Al-Khalidi/Khalidi=الخالدي Al-Nabulsi/Nabulsi=النابلسي Al-Majali/Majali=المجالي Al-Momani/Momani=المومني Al-Rawashdeh/Rawashdeh=الرواشدة Dajani=الدجاني \
                   Al-Natsheh/Natsheh=النتشة Asfour=عصفور Kanaan/Canaan=كنعان Hajj/El-Hajj/Haj=الحاج Hamadeh/Hamada=حمادة Harb=حرب Itani=عيتاني Jumaa/Jomaa=جمعة Karam=كرم \
                   Maalouf/Malouf=معلوف Matar=مطر Nassar=نصار Nasrallah/Nasr_Allah=نصر_الله Nehme/Nemeh=نعمة Rahal/Rahhal=رحال Rizk/Rizq=رزق Saab=صعب Saliba=صليبا Srour/Surour=سرور \
                   Tannous=طنوس Zein/Zain=زين Zaiter/Zeaiter=زعيتر Bazzi=بزي Fayad/Fayyad=فياض Fakhoury/Fakhouri=فاخوري Qabbani/Kabbani=قباني Gemayel=الجميل \
                   Al-Balushi/Al-Baloushi=البلوشي Al-Marri=المري Al-Hajri=الهاجري Al-Ajmi=العجمي Al-Subaie=السبيعي Al-Balawi=البلوي Al-Juhani=الجهني Al-Amri=العمري Asiri/Aseeri=عسيري \
                   Al-Kuwari=الكواري Al-Kandari=الكندري Al-Azmi=العازمي Al-Qurashi=القرشي Al-Harthi=الحارثي Al-Hadrami=الحضرمي Al-Sanaani=الصنعاني Al-Yamani=اليماني Al-Ahmar=الأحمر \
                   Al-Ansi=العنسي Al-Wesabi=الوصابي Al-Sharabi=الشرعبي Al-Qadi/Al-Qadhi=القاضي Al-Maqtari=المقطري Bawazir/Ba_Wazir=باوزير Salah_Al-Din/Salaheddin=صلاح_الدين \
                   Nour_Al-Din/Nureddin=نور_الدين",
        // `=` alone is an empty stem: Haddad beside Al-Haddad.
        stems: "Al-=ال =",
        endings: "Hallaq=حلاق Khayyat=خياط Qassab=قصاب Attar=عطار Sayegh=صايغ Samman=سمان Dabbagh=دباغ Farran=فران Khabbaz=خباز Labban=لبان Nahhas=نحاس Naddaf=نداف Qattan=قطان \
                  Sarraf=صراف Shaar=شعار Tahhan=طحان Zayyat=زيات Warraq=وراق Jazzar=جزار Lahham=لحام Hattab=حطاب Hammal=حمال Jammal=جمال Baqqal=بقال Saqqaf=سقاف Saffar=صفار \
                  Haffar=حفار Hakim=حكيم Tabib=طبيب Mudarris=مدرس Muallem=معلم Imam=إمام Mufti=مفتي Hafez=حافظ Kateb=كاتب Bawab=بواب Jundi=جندي Askari=عسكري Turjuman=ترجمان Rayes=ريس \
                  Naqib=نقيب Agha=آغا Tawil=طويل Qasir=قصير Asmar=أسمر Ashqar=أشقر Aswad=أسود Abyad=أبيض Azraq=أزرق Akhras=أخرس Atrash=أطرش Aaraj=أعرج Ahdab=أحدب Akkad=عقاد \
                  Kahhal=كحال Tarabulsi=طرابلسي Dimashqi=دمشقي Baalbaki=بعلبكي Saidawi=صيداوي Beiruti=بيروتي Safadi=صفدي Yafawi=يافاوي Ghazzawi=غزاوي Khalili=خليلي Karaki=كركي \
                  Salti=سلطي Ajlouni=عجلوني Hourani=حوراني Idlibi=إدلبي Raqqawi=رقاوي Tadmuri=تدمري Ladhiqani=لاذقاني Jablawi=جبلاوي Tartousi=طرطوسي Kirkuki=كركوكي Najafi=نجفي \
                  Karbalai=كربلائي Kufi=كوفي Hilli=حلي Wasiti=واسطي Anbari=أنباري Fallouji=فلوجي Sinjari=سنجاري Kurdi=كردي Turkmani=تركماني Farsi=فارسي Hindi=هندي Afghani=أفغاني \
                  Makki=مكي Madani=مدني Najdi=نجدي Taifi=طائفي Qatifi=قطيفي Ahsai=أحسائي Bahrani=بحراني Omani=عماني Lubnani=لبناني Adani=عدني Taizi=تعزي Dhamari=ذماري Yafai=يافعي \
                  Mahri=مهري Khawlani=خولاني Arhabi=أرحبي Nubi=نوبي Iskandarani=إسكندراني Damanhuri=دمنهوري Tantawi=طنطاوي Mansouri=منصوري Banhawi=بنهاوي Fayoumi=فيومي Minyawi=منياوي \
                  Asyouti=أسيوطي Aswani=أسواني Qinawi=قناوي Suweisi=سويسي Dimyati=دمياطي Mahallawi=محلاوي Maghribi=مغربي Tunisi=تونسي Jazairi=جزائري Libi=ليبي Fasi=فاسي Habashi=حبشي \
                  Bukhari=بخاري Shirazi=شيرازي Isfahani=أصفهاني Tabrizi=تبريزي Khorasani=خراساني Daghestani=داغستاني Arnaout=أرناؤوط Ruwaili=رويلي Sharari=شراري Sulami=سلمي \
                  Thaqafi=ثقفي Hudhali=هذلي Bishi=بيشي Shahrani=شهراني Yami=يامي Sahli=سهلي Fadhli=فضلي Dhafiri=ظفيري Mazrouei=مزروعي Ketbi=كتبي Shamsi=شامسي Dhaheri=ظاهري \
                  Muhairi=مهيري Suwaidi=سويدي Zaabi=زعابي Marzouqi=مرزوقي Hammadi=حمادي Mulla=ملا Siyabi=سيابي Busaidi=بوسعيدي Habsi=حبسي Hinai=هنائي Kindi=كندي Lawati=لواتي \
                  Maskari=مسكري Rawahi=رواحي Riyami=ريامي Shukaili=شكيلي Wahaibi=وهيبي Abri=عبري Maamari=معمري Bahri=بحري Sarhani=سرحاني Atawi=عطوي Huwaiti=حويطي Karbouli=كربولي \
                  Isawi=عيساوي Falahi=فلاحي Alwani=علواني Zawbai=زوبعي Ugaidi=عكيدي Hadidi=حديدي Juhaishi=جحيشي Salihi=صالحي Hayali=حيالي Ghurairi=غريري Sumaidai=صميدعي Rikabi=ركابي \
                  Gharawi=غراوي Kinani=كناني Budairi=بديري Shibli=شبلي Ziyadi=زيادي Jayashi=جياشي Abadi=عبادي Zamili=زاملي Quraishi=قريشي Ibrahimi=إبراهيمي Battat=بطاط Sharifi=شريفي \
                  Mayahi=مياحي Halfi=حلفي Maksousi=مكصوصي Hajjami=حجامي Nasrawi=نصراوي Sadr=صدر Khoei=خوئي Jawahiri=جواهري Shahristani=شهرستاني Haidari=حيدري Jafari=جعفري Radhawi=رضوي \
                  Mahdawi=مهداوي Aboud=عبود Ajaj=عجاج Ajeel=عجيل Alloush=علوش Alwan=علوان Aqil=عقيل Aref=عارف Asaad=أسعد Ashour=عاشور Assaf=عساف Atwan=عطوان Awwad=عواد Ayyash=عياش \
                  Ayyoub=أيوب Azzam=عزام Badawi=بدوي Badran=بدران Bakkar=بكار Baroudi=بارودي Barazi=برازي Bitar=بيطار Bustani=بستاني Daher=ضاهر Dahham=دحام Dakhil=دخيل Dibs=دبس \
                  Dhiab=ذياب Fadel=فاضل Faleh=فالح Farhan=فرحان Farhat=فرحات Fawaz=فواز Fulayyih=فليح Gharib=غريب Ghazal=غزال Ghazi=غازي Hadi=هادي Haidar=حيدر Hajjar=حجار Hammad=حماد \
                  Hammouda=حمودة Hanoun=حنون Harfoush=حرفوش Hashem=هاشم Hatem=حاتم Hayek=حايك Hazim=حازم Hilal=هلال Hindawi=هنداوي Humaidan=حميدان Husni=حسني Jabr=جبر Jabbour=جبور \
                  Jarrah=جراح Jasser=جاسر Jubran=جبران Kabbara=كبارة Karim=كريم Kassab=كساب Kayali=كيالي Khairi=خيري Khattab=خطاب Khoder=خضر Khudair=خضير Khuzaie=خزاعي Kilani=كيلاني \
                  Latif=لطيف Madi=ماضي Mahfouz=محفوظ Majid=ماجد Makhlouf=مخلوف Marzouq=مرزوق Masoud=مسعود Mukhtar=مختار Murshid=مرشد Nabhan=نبهان Naji=ناجي Najm=نجم Nashef=ناشف \
                  Nasif=ناصيف Nayef=نايف Nimr=نمر Numan=نعمان Qaddour=قدور Qudsi=قدسي Rabie=ربيع Radwan=رضوان Rajab=رجب Rashwan=رشوان Rifai=رفاعي Sadeq=صادق Safi=صافي Saqr=صقر \
                  Salloum=سلوم Sarhan=سرحان Sawwan=صوان Shabib=شبيب Shaaban=شعبان Shalabi=شلبي Shallal=شلال Shawish=شاويش Sheikh=شيخ Shihab=شهاب Shukri=شكري Sibai=سباعي Subhi=صبحي \
                  Sukkar=سكر Taleb=طالب Tarazi=ترزي Thabet=ثابت Wakil=وكيل Yaziji=يازجي Zahir=زاهر Zaim=زعيم Zakkour=زكور Zeitoun=زيتون Zoghbi=زغبي Zuhairi=زهيري",
        tail_per_mille: 480,
    },
    // Counts: Moroccans living in Spain (Instituto Nacional de Estadística); no counts of surnames were at hand.
    Culture {
        name: "maghreb",
        origin: Origin::Arab,
        weight: 45,
        language: "ar",
        script: "Arab",
        pattern: Pattern::Arab,
        nationalities: &[("DZ", 400), ("MA", 300), ("TN", 120), ("LY", 110), ("FR", 70)],
        male: "Mohamed/Mohammed/Muhammad=محمد:1400 Ahmed/Ahmad=أحمد:350 Said/Saïd/Saeed=سعيد:220 Youssef/Youcef/Yousef/Yusuf=يوسف Ali=علي \
               Abdelkader/Abd_el-Kader/Abdulqadir=عبد_القادر Rachid/Rashid=رشيد Mustapha/Moustafa/Mustafa=مصطفى Hassan/Hassen=حسن Omar/Umar=عمر Khalid/Khaled=خالد Karim/Kareem=كريم \
               Brahim/Ibrahim=إبراهيم Abdellah/Abdallah=عبد_الله Hamid/Hameed=حميد Amine/Amin=أمين Mehdi/Mahdi=مهدي Hamza=حمزة Aziz=عزيز Abdelaziz/Abdulaziz=عبد_العزيز \
               Djamel/Jamal=جمال Kamel/Kamal=كمال Nabil/Nabeel=نبيل Mourad/Murad=مراد Hicham/Hisham=هشام Abderrahmane/Abdulrahman=عبد_الرحمن \
               Noureddine/Nuruddin/Nour_Eddine=نور_الدين Sofiane/Soufiane/Sufyan=سفيان Bilel/Bilal=بلال Yacine/Yassine/Yassin/Yasin=ياسين Tarik/Tarek/Tariq=طارق Samir=سمير \
               Farid=فريد Fouad/Fuad=فؤاد Ayoub=أيوب Anas/Anass=أنس Ismail/Smail=إسماعيل Ilyas/Ilyes/Elyes=إلياس Othmane/Otmane/Osman=عثمان Imad/Imed=عماد Reda/Redha/Rida=رضا \
               Adil/Adel=عادل Houcine/Hocine/Hussein=حسين Lahcen/Lahcene/Lahsen=لحسن Walid/Oualid=وليد Younes/Younès=يونس Zakaria/Zakariya=زكريا Oussama/Osama=أسامة Salah=صلاح \
               Salem=سالم Salim/Selim=سليم Sami=سامي Slimane/Sliman/Suleiman=سليمان Moussa/Musa=موسى Abdelhak/Abdulhaq=عبد_الحق Abdelhamid/Abdulhamid=عبد_الحميد \
               Abdelkrim/Abdelkarim=عبد_الكريم Abdelmajid/Abdelmadjid=عبد_المجيد Abdeslam/Abdessalam=عبد_السلام Abdelouahab/Abdelwahab=عبد_الوهاب Abdellatif=عبد_اللطيف \
               Abdelghani=عبد_الغني Abderrahim=عبد_الرحيم Abderrazak=عبد_الرزاق Abdelhadi=عبد_الهادي Abdelilah/Abdelillah=عبد_الإله Abdelmalek/Abdelmalik=عبد_المالك \
               Abdelali=عبد_العالي Abdelhafid=عبد_الحفيظ Abdeljalil/Abdeldjalil=عبد_الجليل Abdelouahed/Abdelwahed=عبد_الواحد Abdelfattah=عبد_الفتاح \
               Abdelmoumen/Abdelmoumene=عبد_المؤمن Azzedine/Azeddine=عز_الدين Badreddine/Badr_Eddine=بدر_الدين Salaheddine=صلاح_الدين Nasreddine=نصر_الدين \
               Kheireddine/Khaireddine=خير_الدين Alaeddine/Alae_Eddine=علاء_الدين Charafeddine/Charaf_Eddine=شرف_الدين Zineddine/Zine_Eddine=زين_الدين Houssam/Houssem=حسام \
               Larbi/Laarbi=العربي Lakhdar=لخضر Lamine=لمين Miloud=ميلود Mokhtar=مختار Messaoud=مسعود Mansour=منصور Maamar/Mammar=معمر Mahfoud=محفوظ Mahmoud=محمود Malek/Malik=مالك \
               Marouane/Marwane/Marwan=مروان Mounir/Munir=منير Mouloud=مولود Nacer/Naceur/Nasser=ناصر Nassim/Nacim=نسيم Nadir/Nadhir=نذير Nizar=نزار Rabah=رابح Rafik/Rafiq=رفيق \
               Ramzi=رمزي Ramdane/Romdhane=رمضان Redouane/Redouan/Ridouane=رضوان Riad/Ryad=رياض Rayan/Rayane=ريان Saad=سعد Saber=صابر Sadek/Sadok=صادق Tahar/Taher=طاهر \
               Taieb/Tayeb=طيب Taoufik/Toufik/Tewfik=توفيق Wahid=وحيد Wassim=وسيم Yahia/Yahya=يحيى Yassir/Yasser=ياسر Ziad/Zied=زياد Zouhair/Zoheir/Zouhaier=زهير Achraf/Ashraf=أشرف \
               Adam=آدم Aissa/Aïssa=عيسى Akram=أكرم Allal=علال Amar/Ammar=عمار Anouar/Anwar=أنور Aymen/Aymane/Ayman=أيمن Bachir/Béchir=بشير Badr=بدر Belkacem/Belgacem=بلقاسم \
               Belaid/Belaïd=بلعيد Boualem=بوعلام Boubker/Boubekeur/Boubaker=بوبكر Boudjemaa/Boujemaa=بوجمعة Bouchaib/Bouchaïb=بوشعيب Bouazza=بوعزة Bouziane=بوزيان Chakib=شكيب \
               Cherif/Chérif=شريف Chokri=شكري Daoud=داود Djelloul/Jelloul=جلول Djillali/Jilali=جيلالي Driss/Idriss=إدريس Fares=فارس Faouzi/Fawzi=فوزي Fathi/Fethi=فتحي \
               Faycal/Fayçal/Faisal=فيصل Ferhat=فرحات Fodil/Foudil=فضيل Ghali=غالي Habib=حبيب Hafid/Hafedh=حفيظ Hakim=حكيم Halim=حليم Hamadi/Hammadi=حمادي Hatem=حاتم Hedi=هادي \
               Houari=هواري Jaouad/Jawad=جواد Jaber=جابر Jalal/Djalal=جلال Kaddour=قدور Kais/Qais=قيس Khelifa=خليفة Lotfi/Lutfi=لطفي Lounis/Lounès=لونيس Mabrouk=مبروك \
               Madjid/Majid=مجيد Maher=ماهر Maati=المعطي Moez=معز Moncef=منصف Mongi=منجي Mohsen/Mohcine=محسن Montassar=منتصر Miftah=مفتاح Milad=ميلاد Faraj=فرج Nabih=نبيه \
               Nordine=نوردين Okba=عقبة Rached=راشد Sabri=صبري Seddik=صديق Seghir=صغير Skander=إسكندر Tahsine=تحسين Tijani/Tidjani=تيجاني Wael=وائل Zoubir/Zubair=زبير Idir=يدير \
               Aghiles=أغيلاس Amokrane=أمقران Juba=يوبا Massinissa=ماسينيسا Mohand=محند Ziri=زيري",
        female: "Fatima/Fatma=فاطمة:520 Khadija/Khadidja=خديجة:240 Aicha/Aïcha/Aisha=عائشة Meriem/Mariam/Maryam=مريم Fatima_Zahra/Fatima-Zohra=فاطمة_الزهراء Zineb/Zainab=زينب \
                 Nadia=نادية Samira=سميرة Amina=أمينة Malika/Melika=مليكة Fatiha=فتيحة Naima/Naïma/Naeema=نعيمة Zohra/Zahra=زهرة Rachida/Rashida=رشيدة Leila/Laila/Layla=ليلى \
                 Karima=كريمة Latifa=لطيفة Saida/Saïda=سعيدة Sara/Sarah=سارة Salma/Selma=سلمى Imane/Iman=إيمان Asma/Asmae=أسماء Hayat/Hayet=حياة Halima=حليمة Jamila/Djamila=جميلة \
                 Nora/Noura=نورة Nawal/Naouel=نوال Siham/Sihem=سهام Sanaa/Sana=سناء Hanane/Hanan=حنان Amel/Amal=أمل Souad/Suad=سعاد Yamina=يمينة Hafida/Hafidha=حفيظة \
                 Houria/Huriya=حورية Hasna/Hasnaa=حسناء Loubna/Lobna=لبنى Bouchra/Bushra=بشرى Ibtissam/Btissam=ابتسام Fadma=فاضمة Fadila=فضيلة Fairouz/Feyrouz=فيروز Farida=فريدة \
                 Fouzia/Faouzia=فوزية Ghania=غنية Ghizlane/Ghizlan=غزلان Habiba=حبيبة Hadda=حدة Hajar=هاجر Hakima=حكيمة Hind=هند Houda/Huda=هدى Ikram/Ikrame=إكرام Ilham/Ilhem=إلهام \
                 Jihane/Jihan=جيهان Kaoutar/Kawther/Kaouther=كوثر Keltoum/Kaltoum=كلثوم Kenza=كنزة Kheira=خيرة Lamia=لمياء Lilia=ليليا Lina=لينا Louiza/Louisa=لويزة Lynda/Linda=ليندا \
                 Mabrouka=مبروكة Maha=مها Majda=ماجدة Malak=ملاك Manel/Manal=منال Maroua/Marwa=مروة Mbarka/M'barka=مباركة Messaouda=مسعودة Milouda=ميلودة Mina=مينة Mouna/Mona=منى \
                 Mounia=منية Nabila=نبيلة Nacera/Nacira=نصيرة Najat/Nadjet=نجاة Najia/Nadjia=ناجية Najoua/Najwa=نجوى Nassima/Nacima=نسيمة Nesrine/Nisrine=نسرين Nezha=نزهة Nihad=نهاد \
                 Nour/Nur=نور Olfa=ألفة Ouafa/Wafa/Wafaa=وفاء Ouarda/Warda=وردة Oumaima/Oumayma=أميمة Rabha=رابحة Rabia=ربيعة Rahma=رحمة Raja/Rajae=رجاء Rania=رانيا Razika=رزيقة \
                 Rim/Rym=ريم Rkia/Rokia=رقية Romaissa/Romaïssa=رميساء Sabah=صباح Sabrina=صبرينة Safae/Safa=صفاء Safia=صفية Soukaina/Sakina=سكينة Salima=سليمة Saliha=صليحة Samia=سامية \
                 Sonia=سونيا Touria/Soraya=ثريا Soumia/Soumaya/Somaya=سمية Wahiba/Ouahiba=وهيبة Widad/Wided=وداد Wissal=وصال Yamna=يمنة Yasmine/Yasmin=ياسمين Yasmina=ياسمينة \
                 Yousra=يسرى Zakia=زكية Zhor/Zhour=زهور Zoubida=زبيدة Zoulikha=زليخة Aya=آية Ahlam/Ahlem=أحلام Aziza=عزيزة Assia=آسيا Baya=باية Bahia=بهية Chaima/Shaima/Chaïma=شيماء \
                 Chahrazed/Chahrazad=شهرزاد Cherifa=شريفة Dalila=دليلة Dounia=دنيا Emna=آمنة Faiza/Faïza=فائزة Ferdaous=فردوس Ines/Inès=إيناس Jalila/Djalila=جليلة Jouhaina=جهينة \
                 Khaoula/Khawla=خولة Mahjouba=محجوبة Monia=مونية Nouria=نورية Rihab/Rihabe=رحاب Rihana=ريحانة Sirine/Cyrine=سيرين Tassadit=تسعديت Dihia/Dihya=ديهيا \
                 Tinhinane/Tinhinan=تينهينان Thiziri/Tiziri=تيزيري Itto=إيطو Zahia=زهية Zina/Zeina=زينة Maissa/Maïssa=ميساء Nedjma/Najma=نجمة Taous=طاوس Ouiza=ويزة Cylia/Silya=سيليا \
                 Abla=عبلة Atika=عتيقة Bakhta=بختة Batoul=بتول Chafia=شافية Djohar=جوهر Fella=فلة Ghalia=غالية Hamida=حميدة Hniya=هنية Kamilia=كاميليا Kmar/Kamar=قمر Mimouna=ميمونة \
                 Naziha=نزيهة Nouha=نهى Radia/Radhia=راضية Rahmouna=رحمونة Raouia=راوية Saadia=سعدية Salha=صالحة Sabiha=صبيحة Tamou=طامو Wassila/Ouassila=وسيلة Wiam/Wiame=وئام",
        surnames: "Alaoui/El_Alaoui/Alawi=العلوي Benali/Ben_Ali/Bin_Ali=بن_علي Saidi/Saïdi=سعيدي Trabelsi/Trabulsi=الطرابلسي El_Idrissi/Idrissi/Al-Idrisi=الإدريسي \
                   Brahimi/Ibrahimi=براهيمي Mansouri/Mansoori=منصوري Amrani/El_Amrani=العمراني Bouzid/Bouazid=بوزيد Cherif/Sharif/Chérif=شريف Hamdi=حمدي Ziani/Zayani=زياني \
                   Belkacem/Bel_Kacem/Belqasim=بلقاسم Benmoussa/Ben_Moussa=بن_موسى Hammami=الهمامي Cherkaoui/Sharqawi=الشرقاوي Gharbi/El_Gharbi=الغربي Haddad=حداد Khelifi/Khalifi=خليفي \
                   Meziane/Mezian=مزيان Taleb/Talib=طالب Saadi=سعدي Rahmani=رحماني Slimani=سليماني Moussaoui/El_Moussaoui=موساوي Belhadj/Belhaj=بلحاج Benaissa/Ben_Aissa=بن_عيسى \
                   Benahmed/Ben_Ahmed=بن_أحمد Bennani/Benani=بناني Tazi=التازي Boudjemaa/Boujemaa=بوجمعة Ouali/Wali=والي Bouchareb/Boushareb=بوشارب Jaziri/Djaziri=الجزيري \
                   Ayari/Ayyari=العياري Ferhat/Farhat=فرحات Benyoussef/Ben_Youssef=بن_يوسف Jebali=الجبالي Mejri=الماجري Dridi=الدريدي Riahi=الرياحي Khemiri=الخميري Chebbi=الشابي \
                   Mathlouthi=المثلوثي Ouerghi=الورغي Jlassi=الجلاصي Ben_Salah/Bensalah=بن_صالح Ben_Amor/Benamor=بن_عمر Ben_Romdhane=بن_رمضان Ben_Mohamed=بن_محمد Ben_Hassine=بن_حسين \
                   Benabdallah/Ben_Abdallah=بن_عبد_الله Ben_Khalifa/Benkhelifa=بن_خليفة Bensaid/Ben_Said=بن_سعيد Benamar/Ben_Amar=بن_عمار Benabdelkader=بن_عبد_القادر \
                   Benyahia/Ben_Yahia=بن_يحيى Benslimane/Ben_Slimane=بن_سليمان Bensalem/Ben_Salem=بن_سالم Benbrahim/Ben_Brahim=بن_إبراهيم Bencheikh/Benchikh=بن_الشيخ Benkirane=بنكيران \
                   Benjelloun=بنجلون Benhaddou=بن_حدو Benhamou=بن_حمو Benmansour=بن_منصور Bensouda=بنسودة Benkaddour=بن_قدور Benhamza=بن_حمزة Benchaabane=بن_شعبان Benameur=بن_عامر \
                   Belaid/Belaïd=بلعيد Belarbi=بلعربي Belkhir/Belkheir=بلخير Belghazi=بلغازي Belmokhtar=بلمختار Belabbes=بلعباس Belhassen=بلحسن Belkadi=بلقاضي Boukhari=بوخاري \
                   Boudiaf=بوضياف Bouazza=بوعزة Bouaziz=بوعزيز Boumediene=بومدين Bouras=بوراس Boutaleb=بوطالب Bouchikhi=بوشيخي Boukhatem=بوخاتم Boulahia=بولحية Bouguerra=بوقرة \
                   Bouali=بوعلي Bouabdallah=بوعبد_الله Bouzidi=بوزيدي Bouhafs=بوحفص Ait_Ahmed/Aït_Ahmed=آيت_أحمد Ait_Ali/Aït_Ali=آيت_علي Ait_Lahcen=آيت_لحسن Ait_Said=آيت_سعيد \
                   Ait_Taleb=آيت_طالب Ait_Hammou=آيت_حمو Ould_Ali=ولد_علي Amara=عمارة Amari=عماري Amrouche=عمروش Aouad=عواد Attia=عطية Ayad=عياد Azzouz=عزوز Azzouzi=العزوزي \
                   Bakkali=البقالي Baraka=بركة Berrada=برادة Berkane=بركان Bekkouche=بكوش Chaabane=شعبان Chaoui=الشاوي Chaouch=شاوش Chergui=الشرقي Chraibi/Chraïbi=الشرايبي \
                   Cheikh/Chikh=شيخ Dahmani=دحماني Daoudi=داودي Dahbi=الذهبي Derbal=دربال Djebbar/Jebbar=جبار Drissi=الدريسي El_Fassi/Fassi=الفاسي El_Hamdaoui=الحمداوي \
                   El_Kadiri/Kadiri=القادري El_Khattabi/Khattabi=الخطابي El_Kabbaj/Kabbaj=القباج El_Othmani=العثماني El_Ouafi=الوافي El_Yousfi/Yousfi=اليوسفي El_Hachimi=الهاشمي \
                   El_Ouardi=الوردي El_Amri=العمري Filali=الفيلالي Ghezali=غزالي Guessoum=قسوم Habibi=حبيبي Hachemi=هاشمي Hadjadj=حجاج Hadji=حاجي Hamadi/Hammadi=حمادي Hamidi=حميدي \
                   Hammou=حمو Hammouche=حموش Hamza=حمزة Hamzaoui=حمزاوي Hassani=حساني Houari=هواري Ikhlef=يخلف Aissaoui/Issaoui=عيساوي Jabri=الجابري Kaci=قاسي Kacemi/Kassemi=قاسمي \
                   Kaddouri=قدوري Kadri=قادري Kebir=كبير Khaldi=خالدي Khalfaoui=خلفاوي Khelil=خليل Khellaf=خلاف Khiari=الخياري Lahlou=لحلو Lahmar=لحمر Lakhal=لكحل Larbi=العربي \
                   Laroui=العروي Lazrak/Lazreg=الأزرق Loucif=لوصيف Maamri/Mammeri=معمري Mahdaoui=مهداوي Makhlouf=مخلوف Makhloufi=مخلوفي Maliki=مالكي Mebarki=مباركي \
                   Medjdoub/Majdoub=مجدوب Mehenni=مهني Menad=مناد Merabet=مرابط Messaoudi=مسعودي Mezouar=مزوار Mimouni=ميموني Mokhtari/El_Mokhtari=مختاري Mokrani=مقراني Moussa=موسى \
                   Naciri/Nasiri=الناصري Nasri=نصري Nouri=نوري Ouazzani=الوزاني Ouahbi/Wahbi=وهبي Rahmouni=رحموني Rais/Raïs=رايس Ramdani=رمضاني Saadaoui=سعداوي Sahli=ساحلي \
                   Sahraoui=صحراوي Salah=صالح Salhi=صالحي Sassi=ساسي Seddiki=صديقي Sefrioui=الصفريوي Selmani=سلماني Senhaji=الصنهاجي Skalli=الصقلي Soltani=سلطاني Souissi=السويسي \
                   Tahiri=الطاهري Tlemcani=التلمساني Touati=تواتي Touil=طويل Toumi=تومي Yahiaoui=يحياوي Yacoubi=يعقوبي Zaidi=زايدي Zaoui=زاوي Zekri=زكري Zemmouri=زموري Zenati=زناتي \
                   Zerhouni=الزرهوني Zeroual=زروال Zerrouki=زروقي Zitouni=زيتوني Zouaoui=زواوي Al-Werfalli=الورفلي Al-Misrati/El_Misrati=المصراتي Al-Zawi=الزاوي \
                   Al-Tarhuni/Tarhouni=الترهوني Al-Mabrouk=المبروك Al-Senussi=السنوسي Al-Fitouri/Fitouri=الفيتوري Al-Gharyani=الغرياني Al-Majbri=المجبري Al-Obeidi=العبيدي \
                   M'Hamdi/Mhamdi=المحمدي M'Barek/Mbarek=مبارك",
        // `=` alone is an empty ending: Mansour beside Mansouri.
        stems: "Abbas=عباس Abed=عابد Abid=عبيد Achour=عاشور Adnan=عدنان Aggoun=عقون Allal=علال Allouch=علوش Amrouch=عمروش Aouin=عوين Arab=عراب Arous=عروس Attar=عطار Azouz=عزوز \
                Bachir=بشير Badis=باديس Barkat=بركات Bayoud=بيوض Bekkar=بكار Brik=بريك Chaker=شاكر Chaib=شايب Chenouf=شنوف Cherrad=شراد Chihab=شهاب Dahman=دحمان Daoud=داود \
                Debbagh=دباغ Derrar=درار Djabr=جبر Djaber=جابر Djelal=جلال Djelloul=جلول Djemil=جميل Fadel=فاضل Faradj=فرج Farouk=فاروق Fares=فارس Fellah=فلاح Ghalem=غالم \
                Ghanem=غانم Ghazal=غزال Ghennam=غنام Ghrib=غريب Guendouz=قندوز Habib=حبيب Hachem=هاشم Haddouch=حدوش Hafid=حفيظ Hakem=حاكم Hakim=حكيم Halim=حليم Hamdan=حمدان \
                Hamid=حميد Hamoud=حمود Harrath=حراث Hassan=حسن Hassoun=حسون Hilal=هلال Houssin=حسين Idir=يدير Kamel=كامل Karim=كريم Kassem=قاسم Khaled=خالد Khatir=خطير Khelaf=خلاف \
                Khemis=خميس Khelouf=خلوف Kherrouf=خروف Khettab=خطاب Khodr=خضر Lakhdar=لخضر Latrech=لطرش Loukil=لوكيل Lounis=لونيس Maarouf=معروف Madjid=مجيد Mahfoud=محفوظ \
                Mahmoud=محمود Malek=مالك Marzoug=مرزوق Mebrouk=مبروك Meddah=مداح Mehdad=مهداد Menasr=مناصر Meftah=مفتاح Mesbah=مصباح Messaoud=مسعود Miloud=ميلود Mokhtar=مختار \
                Mokran=مقران Mouloud=مولود Mourad=مراد Nacer=ناصر Nadir=نذير Naim=نعيم Nedjar=نجار Nemr=نمر Nouar=نوار Ouadah=وضاح Ouahab=وهاب Rabah=رابح Rachid=رشيد Rahal=رحال \
                Rahmoun=رحمون Ramdan=رمضان Redjeb=رجب Rekab=ركاب Rezig=رزيق Rezzoug=رزوق Saad=سعد Saadoun=سعدون Sabeur=صابر Sadek=صادق Safouan=صفوان Salim=سليم Seddik=صديق \
                Seghir=صغير Sekkal=سقال Selman=سلمان Semmar=سمار Serhan=سرحان Soltan=سلطان Taher=طاهر Taieb=طيب Yacoub=يعقوب Yazid=يزيد Younes=يونس Zaid=زيد Zekkour=زكور \
                Zerrouk=زروق Zian=زيان Zidan=زيدان Zitoun=زيتون Zoubir=زبير Zouheir=زهير Ayach=عياش Djaafar=جعفر Djebbour=جبور Farhan=فرحان Hamdoun=حمدون Hammad=حماد Kherbach=خرباش \
                Maamar=معمر Mebarek=مبارك Nasr=نصر Otman=عثمان Sahnoun=سحنون Zahaf=زحاف Adjal=عجال Aidoud=عيدود Allam=علام Ayoub=أيوب Dris=إدريس Haroun=هارون Ishak=إسحاق \
                Merouan=مروان Moumen=مومن Ridouan=رضوان Sefian=سفيان Yamoun=يامون Zemmour=زمور Achir=عشير Amir=أمير Amran=عمران Bahloul=بهلول Bakir=بكير Belal=بلال Chahid=شهيد \
                Chater=شاطر Cherif=شريف Chouaib=شعيب Dabouz=دبوز Djedid=جديد Ferchich=فرشيش Fetouh=فتوح Fodil=فضيل Gacem=قاسم Ghoul=غول Hamed=حامد Houcin=حسين Kebir=كبير Kettan=كتان \
                Maatoug=معتوق Makhlouf=مخلوف Mazouz=معزوز Mehrez=محرز Messaad=مسعد Mimoun=ميمون Mounir=منير Nedjm=نجم Omar=عمر Ounis=ونيس Raouf=رؤوف Rebah=رباح Rezk=رزق Riah=رياح \
                Sahel=ساحل Said=سعيد Salah=صالح Sebban=صبان Sellam=سلام Semlal=سملال Soudan=سودان Souhail=سهيل Tabet=ثابت Tlil=تليل Yamin=يمين Youcef=يوسف Zaghdoud=زغدود Zahar=زهار \
                Zaim=زعيم Zeghoud=زغود Ziad=زياد Zouar=زوار Jamal=جمال Aouf=عوف Atik=عتيق Chahed=شاهد Chams=شمس Dakhil=دخيل Djerad=جراد Fakhr=فخر Ghalib=غالب Hadid=حديد Hadjar=حجار \
                Khazen=خازن Khayat=خياط Lachhab=لشهب Najem=ناجم Nabet=نابت Nouaim=نعيم Racim=راسم Reguieg=رقيق Sabour=صبور Safar=سفر Seif=سيف Semsar=سمسار Tebib=طبيب Zemzem=زمزم \
                Ardjoun=عرجون Hannach=حناش Kerroum=كروم Khoudir=خضير Merdas=مرداس Benabbas=بن_عباس Benabed=بن_عابد Benabid=بن_عبيد Benachour=بن_عاشور Benadnan=بن_عدنان \
                Benallal=بن_علال Benarab=بن_عراب Benazouz=بن_عزوز Benbachir=بن_بشير Benbadis=بن_باديس Benbarkat=بن_بركات Benbekkar=بن_بكار Benbrik=بن_بريك Benchaker=بن_شاكر \
                Benchaib=بن_شايب Benchihab=بن_شهاب Bendahman=بن_دحمان Bendaoud=بن_داود Bendjabr=بن_جبر Bendjaber=بن_جابر Bendjelal=بن_جلال Bendjelloul=بن_جلول Benfadel=بن_فاضل \
                Benfaradj=بن_فرج Benfares=بن_فارس Benghalem=بن_غالم Benghanem=بن_غانم Benghrib=بن_غريب Benguendouz=بن_قندوز Benhabib=بن_حبيب Benhachem=بن_هاشم Benhafid=بن_حفيظ \
                Benhakem=بن_حاكم Benhalim=بن_حليم Benhamdan=بن_حمدان Benhamid=بن_حميد Benhamoud=بن_حمود Benhassan=بن_حسن Benhassoun=بن_حسون Benhilal=بن_هلال Benkamel=بن_كامل \
                Benkarim=بن_كريم Benkassem=بن_قاسم Benkhaled=بن_خالد Benkhatir=بن_خطير Benkhemis=بن_خميس Benkhelouf=بن_خلوف Benkhettab=بن_خطاب Benlakhdar=بن_لخضر Benmaarouf=بن_معروف \
                Benmadjid=بن_مجيد Benmahfoud=بن_محفوظ Benmahmoud=بن_محمود Benmalek=بن_مالك Benmarzoug=بن_مرزوق Benmebrouk=بن_مبروك Benmeftah=بن_مفتاح Benmesbah=بن_مصباح \
                Benmessaoud=بن_مسعود Benmiloud=بن_ميلود Benmokhtar=بن_مختار Benmourad=بن_مراد Bennacer=بن_ناصر Bennedjar=بن_نجار Bennouar=بن_نوار Benouahab=بن_وهاب Benrabah=بن_رابح \
                Benrachid=بن_رشيد Benrahal=بن_رحال Benrahmoun=بن_رحمون Benramdan=بن_رمضان Benredjeb=بن_رجب Benrezig=بن_رزيق Bensaad=بن_سعد Bensaadoun=بن_سعدون Bensabeur=بن_صابر \
                Bensadek=بن_صادق Bensalim=بن_سليم Benseddik=بن_صديق Benselman=بن_سلمان Benserhan=بن_سرحان Bensoltan=بن_سلطان Bentaher=بن_طاهر Bentaieb=بن_طيب Benyacoub=بن_يعقوب \
                Benyazid=بن_يزيد Benyounes=بن_يونس Benzaid=بن_زيد Benzerrouk=بن_زروق Benzian=بن_زيان Benzidan=بن_زيدان Benzitoun=بن_زيتون Benzoubir=بن_زبير Benayach=بن_عياش \
                Bendjaafar=بن_جعفر Benhammad=بن_حماد Benmaamar=بن_معمر Benmebarek=بن_مبارك Bennasr=بن_نصر Benotman=بن_عثمان Bensahnoun=بن_سحنون Benallam=بن_علام Benayoub=بن_أيوب \
                Bendris=بن_إدريس Benharoun=بن_هارون Benishak=بن_إسحاق Benmerouan=بن_مروان Benmoumen=بن_مومن Benridouan=بن_رضوان Bensefian=بن_سفيان Benamir=بن_أمير Benamran=بن_عمران \
                Benbahloul=بن_بهلول Benbakir=بن_بكير Benbelal=بن_بلال Bencherif=بن_شريف Benchouaib=بن_شعيب Benfodil=بن_فضيل Bengacem=بن_قاسم Benhamed=بن_حامد Benhoucin=بن_حسين \
                Benkebir=بن_كبير Benmaatoug=بن_معتوق Benmakhlouf=بن_مخلوف Benmazouz=بن_معزوز Benmehrez=بن_محرز Benmessaad=بن_مسعد Benmimoun=بن_ميمون Benmounir=بن_منير Benomar=بن_عمر \
                Benounis=بن_ونيس Benrebah=بن_رباح Benrezk=بن_رزق Benriah=بن_رياح Bensaid=بن_سعيد Bensalah=بن_صالح Bensellam=بن_سلام Bensouhail=بن_سهيل Bentabet=بن_ثابت \
                Benyamin=بن_يمين Benyoucef=بن_يوسف Benzaim=بن_زعيم Benziad=بن_زياد Benjamal=بن_جمال Benaouf=بن_عوف Benatik=بن_عتيق Bendakhil=بن_دخيل Benghalib=بن_غالب \
                Benhadid=بن_حديد Benhadjar=بن_حجار Benseif=بن_سيف Benmerdas=بن_مرداس Bouabid=بوعبيد Bouallal=بوعلال Bouarab=بوعراب Boudahman=بودحمان Boudaoud=بوداود Boudjelal=بوجلال \
                Boufaradj=بوفرج Boughrib=بوغريب Bouhafid=بوحفيظ Bouhamid=بوحميد Boukhatir=بوخطير Boukhemis=بوخميس Boukhelouf=بوخلوف Boulakhdar=بولخضر Boumansour=بومنصور \
                Boumarzoug=بومرزوق Boumesbah=بومصباح Bounouar=بونوار Bouramdan=بورمضان Bourezig=بورزيق Bousaad=بوسعد Bouzian=بوزيان Bouzitoun=بوزيتون Bouayach=بوعياش \
                Bouamran=بوعمران Boucherif=بوشريف Bouhamed=بوحامد Boumakhlouf=بومخلوف Bourebah=بورباح Bousaid=بوسعيد Bousalah=بوصالح Bousellam=بوسلام Bouyoucef=بويوسف \
                Bouhadid=بوحديد Bouhadjar=بوحجار",
        endings: "i=ي =",
        tail_per_mille: 810,
    },
    // Counts: address-based population register (TÜİK), about 2023; the order of most other given names follows its
    // ranks by year of birth.
    Culture {
        name: "turkish",
        origin: Origin::Turkish,
        weight: 28,
        language: "tr",
        script: "Latn",
        pattern: Pattern::Western,
        nationalities: &[("TR", 900), ("CY", 40), ("DE", 60)],
        male: "Mehmet/Mehmed/Memet:301 Mustafa:250 Ahmet/Ahmed:202 Ali:174 Hüseyin/Huseyin/Hussein:135 Hasan:126 Murat/Murad:124 Yusuf:123 İbrahim/Ibrahim:119 İsmail/Ismail:103 \
               Ömer/Omer/Omar Ramazan/Ramadan Osman Abdullah Fatih Emre Halil/Khalil Süleyman/Suleyman/Suleiman Hakan Adem Recep/Recip Kadir Mahmut/Mahmud Furkan Salih/Saleh Burak \
               Enes Muhammed/Muhammet/Muhammad Metin Mehmet_Ali Kemal/Kamal Orhan Yasin Yaşar/Yasar Onur Gökhan/Gokhan Musa Uğur/Ugur Bayram Serkan Berat Emirhan Yakup Mert \
               Yunus_Emre Bilal Arda Yunus Eren Samet Umut Emrah İsa/Isa Sinan Harun Erkan Bekir Barış/Baris Mesut Yılmaz/Yilmaz Ayhan Ömer_Faruk/Omer_Faruk Erol Ferhat Cemal Sedat \
               Halil_İbrahim/Halil_Ibrahim Serhat Emir Ercan Kenan Batuhan Kerem Hamza Oğuzhan/Oguzhan Arif Zeki Şaban/Saban Aydın/Aydin Cengiz Ümit/Umit Abdulkadir Abdurrahman \
               Muzaffer Serdar İsmet/Ismet Selahattin Özgür/Ozgur Celal Erdal Faruk Nihat Ekrem Yiğit/Yigit Deniz Şahin/Sahin Muharrem Alperen Dursun Efe Fırat/Firat Erhan Nurettin \
               Şükrü/Sukru Semih Berkay Veysel Engin Necati Baran İrfan/Irfan Kaan Erdem Volkan İlhan/Ilhan Adnan Burhan Eymen Mehmet_Emin Vedat Cemil Mevlüt/Mevlut Bülent/Bulent \
               Emin Muhammed_Ali/Muhammet_Ali Yüksel/Yuksel Erdoğan/Erdogan Miraç/Mirac Okan Muammer Cihan İhsan/Ihsan Nevzat Nuri Selim Zafer Fikret Hikmet Kamil Veli Çınar/Cinar \
               Alper Caner Muhammed_Emin/Muhammet_Emin Tolga Özcan/Ozcan Sefa Ege İlyas/Ilyas İbrahim_Halil/Ibrahim_Halil Tuncay Ozan Selçuk/Selcuk Soner Levent Özkan/Ozkan Ersin \
               Yavuz Rıdvan/Ridvan Sabri Metehan Ufuk Talha Bedirhan Bünyamin/Bunyamin Doğukan/Dogukan Doğan/Dogan Oktay Sami Turan Remzi Melih Ayaz Sercan \
               Hasan_Hüseyin/Hasan_Huseyin Halit Eray Sadık/Sadik Enver Haydar Ferdi Çetin/Cetin Niyazi Aykut Cafer Kazım/Kazim Hayrettin Can Durmuş/Durmus Gürsel/Gursel \
               Muhammed_Enes Aziz Rüzgar/Ruzgar Şenol/Senol Eyüp/Eyup Tahsin Anıl/Anil Muhammed_Mustafa Fahrettin Nurullah Yağız/Yagiz Poyraz Taner Mehmet_Akif Taha Mehmet_Can \
               Oğuz/Oguz Muhammed_Emir Emircan Egemen Görkem/Gorkem Kuzey Doruk Birol Mehmet_Efe Mücahit/Mucahit Sezer Sebahattin Tayfun Fevzi Aras Necdet Abdulsamet Diyar \
               İlker/Ilker Muhammed_Yusuf Kayra Tunahan Şevket/Sevket Hakkı/Hakki Salim Ömer_Asaf/Omer_Asaf Ensar Cem Hamdi Ziya Fahri Adil Duran Ali_Osman Rıza/Riza \
               Şerafettin/Serafettin Cuma Tahir İzzet/Izzet Hamit Resul Turgay Ertuğrul/Ertugrul Ebubekir Yavuz_Selim Toprak Berke Atakan Mertcan Suat Tugay Mete Utku Yusuf_Eymen \
               Savaş/Savas Erdi Devran Mahir Azad/Azat Ahmet_Efe Muhammed_Talha Kerim Muhammed_Eymen Boran Evren Mehmet_Emir Tarık/Tarik Sıraç/Sirac Yusuf_Ali Berk Yalçın/Yalcin \
               Polat Çağlar/Caglar Işık/Isik Abdülkerim/Abdulkerim Cevat Cüneyt/Cuneyt Davut Ender Erkut Ferit Gürkan/Gurkan Hüsamettin/Husamettin İdris/Idris İlhami/Ilhami \
               Kürşat/Kursat Lütfi/Lutfi Mithat Nejat Orçun/Orcun Refik Rüştü/Rustu Sarp Şakir/Sakir Şeref/Seref Tamer Tekin Tufan Turhan Ünal/Unal Vural Yekta Zeynel",
        female: "Fatma/Fatima:273 Ayşe/Ayse/Aysha:215 Emine/Amina:184 Hatice/Khadija:168 Zeynep/Zainab:165 Elif:130 Meryem/Maryam:75 Merve:69 Zehra/Zahra:63 Esra Sultan Büşra/Busra \
                 Özlem/Ozlem Hülya/Hulya Aysel Leyla Sevim Fadime Yasemin Melek Rabia Kübra/Kubra Hacer Şerife/Serife/Sharifa Songül/Songul Aynur İrem/Irem Havva/Hava Dilek \
                 Yağmur/Yagmur Hanife Tuğba/Tugba Zeliha Ayşegül/Aysegul Sevgi Gamze Selma Derya Kadriye Filiz Sibel Ebru Pınar/Pinar Ayten Esma Cemile Betül/Betul Melike Semra Hilal \
                 Şükran/Sukran Medine Halime Gizem Gülsüm/Gulsum Sümeyye/Sumeyye Ecrin Seher Nisanur/Nisa_Nur Türkan/Turkan Nuray Bahar Arzu Nurten Beyza Burcu Asiye Serpil Nurcan \
                 İlknur/Ilknur Seda Rukiye Hayriye Eda Özge/Ozge Eylül/Eylul Azra Gönül/Gonul Gülay/Gulay Nehir Döndü/Dondu Duygu Çiğdem/Cigdem Cansu Sevda Ceren Şeyma/Seyma \
                 Sıla/Sila Ayşenur/Aysenur/Ayşe_Nur Tuğçe/Tugce Aleyna Sema Neslihan Güler/Guler Tuba Aslı/Asli Melisa Gülten/Gulten İlayda/Ilayda Deniz Damla Gülcan/Gulcan Canan \
                 Kezban/Keziban Hiranur/Hira_Nur Sinem Saniye Serap Dilara Naciye Şevval/Sevval Meral Perihan Nuriye Gülşen/Gulsen Necla Berfin Kader Dilan Yaren Zekiye Tülay/Tulay \
                 Buse Yıldız/Yildiz Remziye Nazlı/Nazli Nermin Şengül/Sengul Ela Ayfer Yeter Hanım/Hanim Sudenaz/Sude_Naz Neriman Nazmiye Edanur Safiye Esmanur/Esma_Nur \
                 Gülseren/Gulseren Güllü/Gullu Nuran Münevver/Munevver Hamide Nisa Sude Selin Ezgi Aysun Belinay Saliha Zübeyde/Zubeyde Elanur/Ela_Nur Huriye Irmak Tuana Rahime \
                 Rumeysa/Rümeysa Fatma_Nur/Fatmanur Saadet Emel Reyhan Makbule Feride Ece Semanur Arife Sena Meliha Öznur/Oznur Nurgül/Nurgul Beyzanur/Beyza_Nur Ceylan \
                 Müzeyyen/Muzeyyen İpek/Ipek Ebrar Gülşah/Gulsah Defne Duru Miray Nevin Mehtap Melahat Meltem Birgül/Birgul Cemre Beren Fikriye Asya Sebahat Dudu Gözde/Gozde Elmas \
                 Nazife Hediye Ceylin Nesrin Demet Yeliz Şükriye/Sukriye Helin Berivan Hayrunnisa Nebahat Bedriye Elif_Nur/Elifnur Zahide Yüksel/Yuksel Ada Cennet Semiha Hazal \
                 Kıymet/Kiymet Selda Funda Nimet Berra Elif_Naz Buğlem/Buglem Asmin Havin Eslem Nilgün/Nilgun Hira Yeşim/Yesim Derin Birsen Öykü/Oyku Mine Esila Melis Nihal Kardelen \
                 Rojin Ceyda Zümra/Zumra Sudenur Şule/Sule Pelin Berna Hafize Erva Mira Aylin Sedanur Satı/Sati Raziye Gülüzar/Guluzar Pakize Mina Neşe/Nese Döne/Done Hümeyra/Humeyra \
                 Aysima Hatun Habibe Zilan Lütfiye/Lutfiye Şaziye/Saziye Nazar Sabriye Kamile Elife Aliye Fatma_Zehra Naime Şenay/Senay Simge Aslıhan/Aslihan Feyza \
                 Hatice_Kübra/Hatice_Kubra Şeyda/Seyda Beril Kevser Elif_Su/Elifsu Cansel Nazlıcan/Nazlican Seval Çağla/Cagla Ravza Sedef Didem Sevil Mihriban İkra/Ikra Naz Narin \
                 Tansu Buket Tülin/Tulin Sare Arin Güneş/Gunes Zerda Ekin Sevcan Suna Alya Ezel Elif_Ada Nilüfer/Nilufer Gülhan/Gulhan Şilan/Silan Nurhan Ayla Belgin Berrin Bilge \
                 Dürdane/Durdane Esin Fahriye Feriha Figen Füsun/Fusun Gülbahar/Gulbahar Handan Hande Işıl/Isil İnci/Inci Jale Lale Leman Mualla Mukaddes Müge/Muge Müjgan/Mujgan \
                 Nalan Nazan Oya Seçil/Secil Sıdıka/Sidika Şirin/Sirin Tijen Ümmü/Ummu Vildan Zerrin Zuhal",
        surnames: "Yılmaz/Yilmaz:138 Kaya:105 Demir:102 Çelik/Celik:84 Yıldız/Yildiz:81 Şahin/Sahin/Shahin:80 Yıldırım/Yildirim:78 Öztürk/Ozturk/Oeztuerk:69 Aydın/Aydin:68 \
                   Özdemir/Ozdemir:65 Arslan Doğan/Dogan Kılıç/Kilic Aslan Çetin/Cetin Kara Kurt Koç/Koc Özkan/Ozkan Polat Şimşek/Simsek Özcan/Ozcan Korkmaz Çakır/Cakir Erdoğan/Erdogan \
                   Yavuz Can Acar Güneş/Gunes Aktaş/Aktas Bozkurt Güler/Guler Yalçın/Yalcin Bulut Keskin Ünal/Unal Turan Gül/Gul Özer/Ozer Işık/Isik Kaplan Avcı/Avci Sarı/Sari Tekin \
                   Taş/Tas Yüksel/Yuksel Aksoy Ateş/Ates Köse/Kose Karaca Demirci Çiftçi/Ciftci Tunç/Tunc Bayram Ceylan Coşkun/Coskun Ekinci Erdem Yaman Uysal Durmaz Çınar/Cinar \
                   Çoban/Coban Yiğit/Yigit Toprak Duman Karaman Bayrak Sönmez/Sonmez Güven/Guven Gündüz/Gunduz Demirel Demirtaş/Demirtas Kahraman Karakaya Karataş/Karatas \
                   Karadağ/Karadag Tan Uçar/Ucar Uzun Sezer Gürbüz/Gurbuz Altun Akın/Akin Akbulut Akgül/Akgul Akkaya Akman Akpınar/Akpinar Aksu Aktürk/Akturk Akyol Akyüz/Akyuz Alkan \
                   Alp Altıntaş/Altintas Altay Apaydın/Apaydin Aras Arı/Ari Arıkan/Arikan Atalay Atasoy Atmaca Ay Aygün/Aygun Ayhan Aytekin Bakır/Bakir Balcı/Balci Baş/Bas \
                   Başaran/Basaran Bayar Bayraktar Baysal Bektaş/Bektas Bilgin Bilgiç/Bilgic Bilir Bingöl/Bingol Boz Bozdağ/Bozdag Budak Candan Çağlar/Caglar Çakmak/Cakmak \
                   Çalışkan/Caliskan Çam/Cam Çiçek/Cicek Çolak/Colak Dağ/Dag Dal Deniz Dinç/Dinc Dinçer/Dincer Doğru/Dogru Duran Durmuş/Durmus Dursun Efe Ekici Elmas Er Erbaş/Erbas \
                   Eren Ergin Ergün/Ergun Erkan Erol Ertaş/Ertas Ertürk/Erturk Esen Fidan Genç/Genc Gök/Gok Gökçe/Gokce Gökmen/Gokmen Göktaş/Goktas Gültekin/Gultekin Gümüş/Gumus \
                   Günay/Gunay Gündoğdu/Gundogdu Güney/Guney Güngör/Gungor Gürel/Gurel Gürsoy/Gursoy Güzel/Guzel İnan/Inan İnce/Ince İpek/Ipek Kaçar/Kacar Kalkan Karaaslan Karabulut \
                   Karadeniz Karagöz/Karagoz Karahan Karakaş/Karakas Karakoç/Karakoc Karakuş/Karakus Kartal Kaygısız/Kaygisiz Kayhan Keleş/Keles Kılınç/Kilinc Koca Koçak/Kocak Korkut \
                   Köksal/Koksal Kuş/Kus Kutlu Mert Metin Mutlu Oğuz/Oguz Okumuş/Okumus Oral Orhan Oruç/Oruc Önal/Onal Önder/Onder Öner/Oner Öz/Oz Özbek/Ozbek Özçelik/Ozcelik Özel/Ozel \
                   Özen/Ozen Özgür/Ozgur Özmen/Ozmen Özsoy/Ozsoy Öztekin/Oztekin Pala Pehlivan Peker Sağlam/Saglam Sarıkaya/Sarikaya Savaş/Savas Sever Sezgin Solmaz Soylu Şeker/Seker \
                   Şen/Sen Şener/Sener Şengül/Sengul Tanrıverdi/Tanriverdi Taşdemir/Tasdemir Taşkın/Taskin Taştan/Tastan Temel Temiz Tepe Topal Topçu/Topcu Tosun Tuncer Turgut \
                   Türk/Turk Türkmen/Turkmen Türkoğlu/Turkoglu Uğur/Ugur Uyar Ünlü/Unlu Ünver/Unver Vural Yaşar/Yasar Yazıcı/Yazici Yolcu Yücel/Yucel Zengin Erdoğmuş/Erdogmus",
        stems: "Ak Akça Altın Arı Ay Bal Bey Bilge Boz Büyük Çakır Çam Deli Dik Dinç Ege El Er Eski Genç Gök Gökçe Gümüş Güç Gür Güven Güzel Hacı Has İl İnce Kara Karaca Kızıl Koca \
                Köse Kut Mert Molla Oğuz Öz Pek Sağ Sarı Sarp Ser Sert Sivri Şen Tek Tok Tunç Ulu Uz Uzun Yağız Yalın Yaman Yavuz Yeni Yiğit Yüce",
        endings: "taş demir kaya soy oğlu can türk gül dağ tepe bulut han kan baş pınar gün su tan çelik yıldız doğan kurt alp bay polat tekin toprak yol kılıç şahin koç kuş dal duman \
                  ok yurt tay",
        tail_per_mille: 640,
    },
    // Counts: National Organization for Civil Registration, 2010 to 2025, given names as shares of all persons
    // registered since 1918.
    Culture {
        name: "iranian",
        origin: Origin::Iranian,
        weight: 40,
        language: "fa",
        script: "Arab",
        pattern: Pattern::Western,
        nationalities: &[("IR", 620), ("AF", 360), ("TJ", 20)],
        male: "Mohammad/Muhammad/Mohammed=محمد:487 Ali=علی:448 Hossein/Hussein/Husain=حسین:338 Mehdi/Mahdi=مهدی Reza/Riza=رضا Hassan/Hasan=حسن \
               Mohammad_Reza/Mohammadreza=محمدرضا:171 Ahmad/Ahmed=احمد:152 Abbas=عباس Amir/Ameer=امیر Alireza/Ali_Reza=علیرضا Abolfazl/Abulfazl=ابوالفضل \
               Amirhossein/Amir_Hossein=امیرحسین Mohammad_Ali/Mohammadali=محمدعلی:97 Mostafa/Mustafa=مصطفی:80 Mohammad_Hossein/Mohammadhossein=محمدحسین:72 Mojtaba/Mujtaba=مجتبی:59 \
               Mohammad_Mehdi/Mohammadmehdi=محمدمهدی:42 Rasoul/Rasul=رسول:40 Mohammad_Amin/Mohammadamin=محمدامین:32 Saeed/Said/Saeid=سعید Majid=مجید Hamid/Hameed=حمید \
               Mahmoud/Mahmud/Mahmood=محمود Ebrahim/Ibrahim=ابراهیم Javad/Jawad=جواد Esmail/Ismail=اسماعیل Masoud/Massoud=مسعود Morteza/Murtaza=مرتضی Mohsen/Muhsin=محسن \
               Hamidreza/Hamid_Reza=حمیدرضا Karim/Kareem=کریم Rahim/Raheem=رحیم Akbar=اکبر Asghar=اصغر Ali_Akbar/Aliakbar=علی‌اکبر Ali_Asghar/Aliasghar=علی‌اصغر \
               Gholamreza/Gholam_Reza=غلامرضا Gholamhossein/Gholam_Hossein=غلامحسین Gholam/Ghulam=غلام Yousef/Yusuf=یوسف Yaghoub/Yaqub=یعقوب Davoud/Dawood/Davood=داوود \
               Mousa/Musa=موسی Isa/Eisa=عیسی Kazem/Kazim=کاظم Sadegh/Sadiq=صادق Jafar/Jaffar=جعفر Bagher/Baqir=باقر Naser/Nasir=ناصر Nader/Nadir=نادر Mansour/Mansur=منصور \
               Abdollah/Abdullah=عبدالله Ghasem/Qasem/Qasim=قاسم Hadi=هادی Hamed=حامد Omid/Umid=امید Ehsan/Ihsan=احسان Amin=امین Vahid/Wahid=وحید Behrouz/Behrooz=بهروز Behnam=بهنام \
               Behzad/Behzaad=بهزاد Bahman=بهمن Bahram=بهرام Babak=بابک Arash=آرش Farhad/Farhaad=فرهاد Farid/Fareed=فرید Farshid=فرشید Farshad=فرشاد Farzad=فرزاد Fariborz=فریبرز \
               Faramarz=فرامرز Fereydoun/Faridun=فریدون Farrokh/Farukh=فرخ Fardin=فردین Farzin=فرزین Firouz/Firooz=فیروز Dariush/Daryoush/Darius=داریوش Kourosh/Cyrus/Koorosh=کوروش \
               Siavash/Siyavash=سیاوش Siamak=سیامک Sirous/Sirus=سیروس Soheil/Sohail=سهیل Sohrab=سهراب Soleiman/Sulaiman=سلیمان Soroush=سروش Shahram=شهرام Shahin=شاهین Shahab=شهاب \
               Shahrokh=شاهرخ Shahriar/Shahryar=شهریار Shayan=شایان Sasan/Sassan=ساسان Saman=سامان Salar=سالار Salman=سلمان Sajjad/Sajad=سجاد Saber/Sabir=صابر Sepehr=سپهر Sina=سینا \
               Rouhollah/Ruhollah=روح‌الله Rahman=رحمان Ramin=رامین Rostam/Rustam=رستم Parviz/Parwiz=پرویز Payam=پیام Pedram=پدرام Pejman/Pezhman=پژمان Peyman/Paiman=پیمان \
               Pouria/Pourya=پوریا Pouya/Pooya=پویا Parham=پرهام Parsa=پارسا Nima=نیما Navid/Nawid=نوید Milad=میلاد Meysam/Maysam=میثم Mehran=مهران Mehrdad=مهرداد Mehrzad=مهرزاد \
               Manouchehr/Manuchehr=منوچهر Maziar/Mazyar=مازیار Mahyar=مهیار Moein/Moin=معین Morad/Murad=مراد Kamran=کامران Kambiz=کامبیز Kamyar=کامیار Kaveh/Kawa=کاوه \
               Keyvan/Kayvan=کیوان Kamal=کمال Khalil=خلیل Khosrow/Khosro=خسرو Kian=کیان Kianoush=کیانوش Kiarash=کیارش Kioumars/Kiumars=کیومرث Jalal=جلال Jalil=جلیل Jamal=جمال \
               Jamshid=جمشید Jahangir=جهانگیر Iraj=ایرج Iman=ایمان Houshang/Hooshang=هوشنگ Houman/Hooman=هومن Homayoun/Humayun=همایون Hojjat/Hojat=حجت Hesam/Hessam=حسام \
               Heydar/Haidar=حیدر Hashem/Hashim=هاشم Habib=حبیب Habibollah/Habibullah=حبیب‌الله Ghodratollah/Qudratullah=قدرت‌الله Nematollah/Nematullah=نعمت‌الله \
               Rahmatollah/Rahmatullah=رحمت‌الله Asadollah/Asadullah=اسدالله Ezzatollah/Ezatullah=عزت‌الله Yadollah=یدالله Nasrullah/Nasrollah=نصرالله Nemat=نعمت Taghi/Taqi=تقی \
               Naghi/Naqi=نقی Vali/Wali=ولی Taher/Tahir=طاهر Taha=طاها Touraj/Tooraj=تورج Yaser/Yasir=یاسر Yasin=یاسین Younes/Yunus=یونس Zakaria=زکریا Amirali/Amir_Ali=امیرعلی \
               Amirmohammad/Amir_Mohammad=امیرمحمد Amirreza/Amir_Reza=امیررضا Amirabbas/Amir_Abbas=امیرعباس Danial/Daniel=دانیال Erfan/Irfan=عرفان Emad/Imad=عماد Elyas/Ilyas=الیاس \
               Eskandar/Iskandar=اسکندر Esfandiar=اسفندیار Ardeshir=اردشیر Arman=آرمان Armin=آرمین Arvin=آروین Artin=آرتین Aria/Arya=آریا Ashkan=اشکان Ayoub/Ayub=ایوب Aziz=عزیز \
               Bijan/Bizhan=بیژن Abdolreza/Abdol_Reza=عبدالرضا Abdolkarim/Abdul_Karim=عبدالکریم Abdolhamid/Abdul_Hamid=عبدالحمید Abdul_Rahman/Abdolrahman=عبدالرحمن \
               Abdul_Rahim=عبدالرحیم Abdul_Ghafoor/Abdul_Ghafur=عبدالغفور Abdul_Qadir/Abdolghader=عبدالقادر Abdul_Aziz=عبدالعزیز Abdul_Wahid=عبدالواحد Abdul_Basir=عبدالبصیر \
               Abdul_Hadi=عبدالهادی Najibullah/Najib_Ullah=نجیب‌الله Zabihullah/Zabiullah/Zabihollah=ذبیح‌الله Hamidullah/Hamid_Ullah=حمیدالله Shafiqullah=شفیق‌الله \
               Esmatullah/Ismatullah=عصمت‌الله Hekmatullah/Hikmatullah=حکمت‌الله Naqibullah=نقیب‌الله Samiullah/Sami_Ullah=سمیع‌الله Ehsanullah/Ihsanullah=احسان‌الله \
               Matiullah=مطیع‌الله Khairullah=خیرالله Noor_Mohammad/Nur_Mohammad=نورمحمد Jan_Mohammad=جان‌محمد Gul_Mohammad=گل‌محمد Sher_Mohammad=شیرمحمد Mirwais/Mirwis=میرویس \
               Ajmal=اجمل Zalmay/Zalmai=زلمی Shafiq=شفیق Nasim/Naseem=نسیم Nazir=نذیر Omar/Umar=عمر Qais=قیس Ramazan/Ramezan=رمضان Rashad/Reshad=رشاد Romal=رومل Sharif=شریف \
               Sultan/Soltan=سلطان Tariq/Tareq=طارق Yama=یما Zaher/Zahir=ظاهر Zia=ضیا Fawad/Fouad=فواد Haroon/Haroun=هارون Idris/Edris=ادریس Jawid/Javid=جاوید",
        female: "Fatemeh/Fatima/Fatimah=فاطمه:779 Zahra/Zehra=زهرا:520 Maryam/Mariam=مریم:316 Masoumeh/Masuma=معصومه:222 Zeinab/Zainab=زینب:180 Roghayeh/Ruqayya=رقیه \
                 Sakineh/Sakina=سکینه Leila/Layla=لیلا Khadijeh/Khadija=خدیجه Marzieh/Marzia=مرضیه Somayeh/Sumaya=سمیه Narges/Nargis=نرگس Sara/Sarah=سارا Zohreh/Zohra=زهره \
                 Tahereh/Tahira=طاهره Sedigheh/Sediqa=صدیقه Fariba=فریبا Farideh/Farida=فریده Akram=اکرم Azam=اعظم Elham=الهام Razieh/Razia=راضیه Ameneh/Amina=آمنه \
                 Parvin/Parveen=پروین Nasrin/Nasreen=نسرین Mina=مینا Mahin=مهین Kobra/Kubra=کبری Soghra/Sughra=صغری Nahid/Naheed=ناهید Shahnaz=شهناز Shahla=شهلا Mahnaz=مهناز \
                 Mansoureh/Mansura=منصوره Mahboubeh/Mahbuba=محبوبه Tayebeh/Tayyeba=طیبه Azar=آذر Ashraf=اشرف Batoul/Batool=بتول Ezzat=عزت Esmat=عصمت Farzaneh/Farzana=فرزانه \
                 Fereshteh/Freshta=فرشته Fahimeh/Fahima=فهیمه Faezeh/Faiza=فائزه Farahnaz=فرحناز Farangis=فرنگیس Farkhondeh/Farkhunda=فرخنده Forough=فروغ \
                 Fatemeh_Zahra/Fatima_Zahra=فاطمه‌زهرا Afsaneh/Afsana=افسانه Arezou/Arezoo/Arzu=آرزو Atefeh/Atifa=عاطفه Azadeh/Azade=آزاده Azita=آزیتا Atousa/Atossa=آتوسا Ava=آوا \
                 Bahar=بهار Bahareh/Bahara=بهاره Behnaz=بهناز Bita=بیتا Boshra/Bushra=بشری Darya=دریا Donya/Dunya=دنیا Delaram=دلارام Elaheh/Elaha=الهه Elnaz=الناز \
                 Ensieh/Ensiya=انسیه Ghazal=غزل Ghazaleh/Ghazala=غزاله Giti=گیتی Golnaz/Gulnaz=گلناز Golnar=گلنار Habibeh/Habiba=حبیبه Hadis=حدیث Hajar=هاجر Haleh/Hala=هاله \
                 Halimeh/Halima=حلیمه Hamideh/Hamida=حمیده Hanieh/Hania=هانیه Hasti=هستی Hedieh/Hadia=هدیه Hengameh=هنگامه Homa/Huma=هما Hoda/Huda=هدی Jamileh/Jamila=جمیله \
                 Kiana=کیانا Kimia=کیمیا Kolsoum/Kulsum=کلثوم Ladan=لادن Laleh/Lala=لاله Mahdieh/Mahdia=مهدیه Mahsa=مهسا Mahshid=مهشید Mahtab=مهتاب Maliheh/Maliha=ملیحه \
                 Mandana=ماندانا Manijeh/Manizha=منیژه Marjan=مرجان Mehri=مهری Mehrnoush=مهرنوش Melika=ملیکا Minoo/Minou=مینو Mitra=میترا Mobina=مبینا Mojgan/Mozhgan=مژگان \
                 Mozhdeh/Mojdeh/Mozhda=مژده Mona=مونا Monireh/Munira=منیره Najmeh/Najma=نجمه Nasim=نسیم Nastaran=نسترن Nazanin=نازنین Nazanin_Zahra=نازنین‌زهرا Nazila=نازیلا \
                 Neda/Nida=ندا Negar/Nigar=نگار Negin=نگین Nayereh=نیره Nilofar/Niloufar=نیلوفر Niayesh=نیایش Noushin/Nooshin=نوشین Nosrat=نصرت Parastoo/Parastou=پرستو Pari=پری \
                 Parisa=پریسا Parnian=پرنیان Parvaneh/Parwana=پروانه Pegah=پگاه Pouran=پوران Raheleh/Rahela=راحله Rana=رعنا Reyhaneh/Rihana=ریحانه Robabeh/Rubaba=ربابه \
                 Roya/Rouya=رویا Roxana/Roksana=رکسانا Saba=صبا Sadaf=صدف Safoura=صفورا Saghar=ساغر Sahar=سحر Samaneh/Samana=سمانه Samira=سمیرا Sanaz=ساناز Saeideh/Saida=سعیده \
                 Sepideh/Sapida=سپیده Setareh/Sitara=ستاره Setayesh=ستایش Shabnam=شبنم Shadi=شادی Shaghayegh=شقایق Shahrbanou/Shahrbanu=شهربانو Shahrzad/Sheherazade=شهرزاد Shima=شیما \
                 Shirin/Shireen=شیرین Shiva=شیوا Shohreh/Shuhra=شهره Shokoufeh/Shokofa=شکوفه Sima=سیما Simin=سیمین Soheila/Suhaila=سهیلا Solmaz=سولماز Soraya/Suraya=ثریا \
                 Soudabeh/Sudaba=سودابه Sousan/Susan=سوسن Tahmineh/Tahmina=تهمینه Tannaz=طناز Taraneh/Tarana=ترانه Touba/Tuba=طوبی Touran=توران Vahideh/Wahida=وحیده Vida/Wida=ویدا \
                 Yalda=یلدا Yasaman=یاسمن Yasna=یسنا Yeganeh/Yagana=یگانه Zari=زری Zarrin=زرین Ziba=زیبا Zinat=زینت Zoleikha/Zulaikha=زلیخا Karimeh/Karima=کریمه Rahimeh/Rahima=رحیمه \
                 Latifeh/Latifa=لطیفه Najibeh/Najiba=نجیبه Azizeh/Aziza=عزیزه Zakia/Zakieh=ذکیه Nadia=نادیا Shukria/Shokria=شکریه Shakila=شکیلا Tamana/Tamanna=تمنا \
                 Frozan/Forouzan=فروزان Nazifa=نظیفه Mursal/Morsal=مرسل Zarghuna/Zarghona=زرغونه Palwasha=پلوشه Wazhma/Wajma=وژمه Malalai/Malalay=ملالی Golalai/Gulalai=گلالی \
                 Spozhmai/Spogmai=سپوژمی Storay/Storai=ستوری Bibi_Gul=بی‌بی‌گل",
        surnames: "Mohammadi/Muhammadi=محمدی:112 Hosseini/Husseini/Hussaini=حسینی:77 Ahmadi=احمدی:71 Rezaei/Rezai/Rezayi=رضایی Moradi/Muradi=مرادی Heydari/Haidari/Haydari=حیدری \
                   Karimi/Kareemi=کریمی Mousavi/Musawi/Moosavi=موسوی Jafari/Jaffari=جعفری Ghasemi/Qasemi/Qasimi=قاسمی Rahimi/Raheemi=رحیمی Ebrahimi/Ibrahimi=ابراهیمی \
                   Sadeghi/Sadiqi=صادقی Hashemi/Hashimi=هاشمی Akbari=اکبری Abbasi/Abassi=عباسی Zarei/Zareie=زارعی Mahmoudi/Mahmudi=محمودی Gholami/Ghulami=غلامی Mirzaei/Mirzai=میرزایی \
                   Ghorbani/Qurbani=قربانی Salehi/Salihi=صالحی Kazemi/Kazimi=کاظمی Amiri=امیری Asadi/Assadi=اسدی Amini=امینی Bagheri/Baqeri/Baqiri=باقری Taheri/Tahiri=طاهری \
                   Noori/Nouri/Nuri=نوری Alizadeh/Alizada=علی‌زاده Sharifi=شریفی Soltani/Sultani=سلطانی Najafi=نجفی Rostami/Rustami=رستمی Azizi=عزیزی Nazari=نظری Yousefi/Yusufi=یوسفی \
                   Esmaeili/Ismaili=اسماعیلی Norouzi/Nowruzi=نوروزی Shahbazi=شهبازی Eskandari=اسکندری Safari=صفری Rajabi=رجبی Bahrami=بهرامی Rahmani=رحمانی Khosravi=خسروی Jalali=جلالی \
                   Nasiri=نصیری Davoudi/Dawoodi=داوودی Fathi=فتحی Hassani/Hasani=حسنی Mansouri/Mansoori=منصوری Maleki=ملکی Rashidi=رشیدی Ranjbar=رنجبر Zamani=زمانی \
                   Yaghoubi/Yaqubi=یعقوبی Habibi=حبیبی Hamidi=حمیدی Rezazadeh/Rezazada=رضازاده Hosseinzadeh/Hussainzada=حسین‌زاده Mohammadzadeh/Mohammadzada=محمدزاده Safi=صافی \
                   Ahmadzai=احمدزی Stanikzai/Stanekzai=ستانکزی Wardak=وردک Noorzai/Nurzai=نورزی Sadat=سادات Faizi/Feyzi=فیضی Sediqi/Siddiqi=صدیقی Omari/Umari=عمری Niazi=نیازی \
                   Barakzai=بارکزی Popalzai=پوپلزی Hotak=هوتک Yousafzai/Yusufzai=یوسفزی Mohmand/Momand=مومند Shinwari=شینواری Kakar=کاکر Hatami=حاتمی Hamzei/Hamzai=حمزه‌ای \
                   Jamshidi=جمشیدی Javadi/Jawadi=جوادی Jahangiri=جهانگیری Jamali=جمالی Kamali=کمالی Karami=کرمی Kaviani=کاویانی Khalili=خلیلی Khani=خانی Khodadadi/Khudadadi=خدادادی \
                   Kiani=کیانی Lotfi/Lutfi=لطفی Mahdavi/Mahdawi=مهدوی Majidi=مجیدی Mohebi/Muhibi=محبی Mokhtari/Mukhtari=مختاری Molaei/Mowlaei=مولایی Momeni/Mumini=مومنی Monfared=منفرد \
                   Mortazavi/Murtazawi=مرتضوی Motamedi=معتمدی Naderi/Nadiri=نادری Naseri/Nasiry=ناصری Nejati=نجاتی Nikbakht=نیکبخت Omidi=امیدی Panahi=پناهی Parsa=پارسا \
                   Ramezani/Ramazani=رمضانی Rasouli/Rasuli=رسولی Razavi/Razawi=رضوی Rouhani/Rohani=روحانی Saberi=صابری Sadri=صدری Saeedi/Saidi=سعیدی Safaei/Safai=صفایی \
                   Sajjadi/Sajadi=سجادی Salimi=سلیمی Salari=سالاری Samadi=صمدی Sattari=ستاری Sepehri=سپهری Shafiei/Shafii=شفیعی Shahidi=شهیدی Shakeri=شاکری Shams=شمس Shariati=شریعتی \
                   Shojaei/Shojai=شجاعی Sohrabi=سهرابی Soleimani/Sulaimani=سلیمانی Tabatabaei/Tabatabai=طباطبایی Taghavi/Taqawi=تقوی Talebi=طالبی Tavakoli/Tawakuli=توکلی \
                   Torabi/Turabi=ترابی Vaziri/Waziri=وزیری Yazdani=یزدانی Zahedi/Zahidi=زاهدی Zand=زند Zandi=زندی Ziaei/Ziai=ضیایی Abedi/Abidi=عابدی Abdollahi/Abdullahi=عبداللهی \
                   Afshar=افشار Aghaei/Aghai=آقایی Ahangar=آهنگر Alavi/Alawi=علوی Alipour=علی‌پور Ansari=انصاری Arabi=عربی Ardalan=اردلان Asghari=اصغری Ashrafi=اشرفی Askari=عسکری \
                   Azadi=آزادی Azari=آذری Bahmani=بهمنی Bakhtiari=بختیاری Barati=براتی Bayat=بیات Behzadi=بهزادی Borhani/Burhani=برهانی Darvishi/Darwishi=درویشی Dehghan/Dehqan=دهقان \
                   Dehghani/Dehqani=دهقانی Ebadi=عبادی Ehsani=احسانی Emami/Imami=امامی Etemadi=اعتمادی Fallah=فلاح Fallahi=فلاحی Farahani=فراهانی Farhadi=فرهادی Farrokhi/Farokhi=فرخی \
                   Fazeli/Fazili=فاضلی Firouzi/Firoozi=فیروزی Ganji=گنجی Ghaderi/Qaderi/Qadiri=قادری Ghaffari=غفاری Ghahremani/Qahramani=قهرمانی Ghanbari/Qanbari=قنبری \
                   Goudarzi/Goodarzi=گودرزی Haghighi/Haqiqi=حقیقی Hajizadeh/Hajizada=حاجی‌زاده Hakimi=حکیمی Hejazi/Hijazi=حجازی Hemmati/Himmati=همتی Izadi=ایزدی Jabbari=جباری \
                   Keshavarz=کشاورز Kordi/Kurdi=کردی Mardani=مردانی Mazaheri=مظاهری Mehrabi=محرابی Moghaddam/Moghadam/Muqadam=مقدم Mohseni/Muhsini=محسنی Nabavi/Nabawi=نبوی \
                   Nemati/Nimati=نعمتی Papi=پاپی Shirvani/Sherwani=شیروانی Zolfaghari/Zulfiqari=ذوالفقاری Tehrani/Tehraani=تهرانی Shirazi/Sheerazi=شیرازی Esfahani/Isfahani=اصفهانی \
                   Kermani=کرمانی Kashani=کاشانی Tabrizi=تبریزی Yazdi=یزدی Ghomi/Qomi=قمی Karimian=کریمیان Rahimian=رحیمیان Hosseinian=حسینیان Sadeghian=صادقیان Petrosian=پطروسیان \
                   Sarkisian/Sarkissian=سرکیسیان Achakzai=اچکزی Alokozai/Alkozai=الکوزی Atai/Ataei=عطایی Formuli=فرملی Hazara=هزاره Herawi/Heravi=هروی Khogyani=خوگیانی Mangal=منگل \
                   Osmani/Usmani=عثمانی Panjshiri=پنجشیری Sarwari/Sarvari=سروری Sherzad/Shirzad=شیرزاد Tajik=تاجیک Wahidi/Vahidi=وحیدی Zadran/Jadran=جدران",
        // Stems whose last letter would join the ending close with a zero-width non-joiner.
        stems: "Ahmad=احمد Mohammad=محمد Ali=علی‌ Hassan=حسن‌ Hossein=حسین‌ Reza=رضا Abbas=عباس‌ Akbar=اکبر Asghar=اصغر Karim=کریم‌ Rahim=رحیم‌ Rahman=رحمان‌ Jafar=جعفر Kazem=کاظم‌ \
                Bagher=باقر Sadegh=صادق‌ Taghi=تقی‌ Naghi=نقی‌ Ebrahim=ابراهیم‌ Esmail=اسماعیل‌ Eshagh=اسحاق‌ Yaghoub=یعقوب‌ Yousef=یوسف‌ Davoud=داوود Soleiman=سلیمان‌ Mousa=موسی‌ \
                Isa=عیسی‌ Yahya=یحیی‌ Younes=یونس‌ Ghasem=قاسم‌ Heydar=حیدر Safdar=صفدر Ghanbar=قنبر Salman=سلمان‌ Abouzar=ابوذر Morad=مراد Ghorban=قربان‌ Ramezan=رمضان‌ \
                Shaban=شعبان‌ Rajab=رجب‌ Moharram=محرم‌ Safar=صفر Norouz=نوروز Bahram=بهرام‌ Bahman=بهمن‌ Rostam=رستم‌ Sohrab=سهراب‌ Khosrow=خسرو Jamshid=جمشید Fereydoun=فریدون‌ \
                Iraj=ایرج‌ Manouchehr=منوچهر Farhad=فرهاد Parviz=پرویز Shahbaz=شهباز Amir=امیر Mir=میر Mirza=میرزا Molla=ملا Sheikh=شیخ‌ Haji=حاجی‌ Khalil=خلیل‌ Jalil=جلیل‌ \
                Jalal=جلال‌ Jamal=جمال‌ Kamal=کمال‌ Habib=حبیب‌ Majid=مجید Hamid=حمید Saeed=سعید Masoud=مسعود Mahmoud=محمود Mansour=منصور Nasir=نصیر Naser=ناصر Nader=نادر Najaf=نجف‌ \
                Nazar=نظر Nemat=نعمت‌ Rasoul=رسول‌ Nabi=نبی‌ Vali=ولی‌ Emam=امام‌ Gholam=غلام‌ Aziz=عزیز Azim=عظیم‌ Rashid=رشید Salim=سلیم‌ Samad=صمد Sattar=ستار Ghaffar=غفار \
                Ghader=قادر Jabbar=جبار Latif=لطیف‌ Hatam=حاتم‌ Hashem=هاشم‌ Hadi=هادی‌ Mehdi=مهدی‌ Javad=جواد Fath=فتح‌ Faraj=فرج‌ Feyz=فیض‌ Firouz=فیروز Goudarz=گودرز \
                Eskandar=اسکندر Darvish=درویش‌ Pir=پیر Khodadad=خداداد Tajik=تاجیک‌ Soltan=سلطان‌ Shir=شیر Shirzad=شیرزاد Gol=گل‌ Golmohammad=گل‌محمد Nour=نور Zaman=زمان‌ \
                Zeynal=زینل‌ Arab=عرب‌ Kord=کرد Attar=عطار Zargar=زرگر Sarraf=صراف‌ Ostad=استاد Asad=اسد Allahverdi=الله‌وردی‌ Dadash=داداش‌ Ehsan=احسان‌ Ghodrat=قدرت‌ Hojjat=حجت‌ \
                Jahan=جهان‌ Karam=کرم‌ Mohsen=محسن‌ Morteza=مرتضی‌ Mostafa=مصطفی‌ Motalleb=مطلب‌ Pahlavan=پهلوان‌ Shafi=شفیع‌ Sharif=شریف‌ Siavash=سیاوش‌ Taher=طاهر Teymour=تیمور \
                Yadollah=یدالله‌ Zahed=زاهد Zolfaghar=ذوالفقار",
        endings: "zadeh=زاده pour=پور nejad=نژاد nia=نیا far=فر khani=خانی abadi=آبادی beigi=بیگی vand=وند doust=دوست lou=لو yar=یار",
        tail_per_mille: 770,
    },
];
