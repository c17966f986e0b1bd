//! South Asian names. Each entry has the Latin spellings used in documents, then `=`, then the native script.

use super::culture::{Culture, Origin, Pattern};

/// Cultures of this file.
pub(super) const CULTURES: &[Culture] = &[
    // Surnames: Forebears (2014) for Bangladesh, the British electoral roll of 1998 (Tucker, Nomina 27, 2004) for
    // Britain and, as an estimate, Pakistan; women's titles left out. Given names have no counts.
    Culture {
        name: "pakistani-bangladeshi",
        origin: Origin::SouthAsian,
        weight: 62,
        language: "ur",
        script: "Arab",
        pattern: Pattern::SouthAsianMuslim,
        nationalities: &[("PK", 500), ("BD", 240), ("GB", 230), ("IN", 30)],
        male: "Mohammed/Muhammad/Mohammad/Md/Mohd=محمد Ali=علی Ahmed/Ahmad=احمد Imran=عمران Hassan/Hasan=حسن Usman/Osman/Uthman=عثمان Bilal=بلال Abdullah/Abdulla=عبداللہ Asif=آصف \
               Hussain/Husain/Hossain=حسین Umar/Omar/Omer=عمر Zahid=زاہد Tariq/Tareq=طارق Khalid/Khaled=خالد Shahid/Shaheed=شاہد Rashid/Raashid=راشد Nadeem/Nadim=ندیم \
               Faisal/Faysal=فیصل Kashif=کاشف Waqas/Waqqas=وقاص Amjad=امجد Arshad=ارشد Iqbal/Eqbal=اقبال Javed/Javaid/Jawed=جاوید Naveed/Navid=نوید Saqib=ثاقب Shabir/Shabbir=شبیر \
               Abdul_Rahman/Abdur_Rahman/Abdurrahman=عبدالرحمن Hamza/Hamzah=حمزہ Adnan=عدنان Irfan/Erfan=عرفان Kamran=کامران Rizwan=رضوان Sajid=ساجد Abid=عابد Aamir/Amir=عامر \
               Ibrahim/Ebrahim=ابراہیم Yousaf/Yusuf/Yousuf=یوسف Ismail/Esmail=اسماعیل Junaid/Junayd=جنید Sohail/Suhail/Sohel=سہیل Wasim/Waseem=وسیم Naeem/Naim=نعیم \
               Saleem/Salim/Selim=سلیم Shoaib/Shuaib=شعیب Zeeshan/Zishan=ذیشان Salman=سلمان Farhan=فرحان Arif=عارف Babar/Baber=بابر Zubair/Zubayr=زبیر Akram=اکرم Aslam=اسلم \
               Ashraf=اشرف Anwar/Anwer=انور Akbar=اکبر Abdul_Karim/Abdul_Kareem=عبدالکریم Ghulam/Gulam=غلام Jamal=جمال Nazrul=نذرل Saeed/Said=سعید Mahmood/Mehmood/Mahmud=محمود \
               Mustafa/Mostafa=مصطفیٰ Nasir=ناصر Tahir=طاہر Farooq/Faruk/Farook=فاروق Rafiq/Rafique=رفیق Shafiq/Shafique=شفیق Bashir/Basheer=بشیر Iftikhar=افتخار Ijaz/Ejaz=اعجاز \
               Imtiaz/Imtiyaz=امتیاز Mushtaq/Mustaq=مشتاق Munir/Muneer/Monir=منیر Masood/Masud=مسعود Riaz/Riyaz=ریاض Parvez/Pervaiz/Pervez=پرویز Shehzad/Shahzad=شہزاد Sajjad=سجاد \
               Waqar=وقار Haroon/Harun=ہارون Yasir/Yasser=یاسر Mahbub/Mahboob=محبوب Mamun=مامون Rana=رانا Rubel=روبیل Masum=معصوم Mizanur_Rahman=میزان_الرحمٰن \
               Rafiqul_Islam=رفیق_الاسلام Shafiqul_Islam=شفیق_الاسلام Saiful_Islam=سیف_الاسلام Nurul_Islam=نور_الاسلام Aminul_Islam=امین_الاسلام Monirul_Islam=منیر_الاسلام \
               Habibur_Rahman=حبیب_الرحمٰن Mahbubur_Rahman=محبوب_الرحمٰن Anisur_Rahman=انیس_الرحمٰن Shamsul_Haque=شمس_الحق Nurul_Haque=نور_الحق Mahmudul_Hasan=محمود_الحسن \
               Nazmul_Hasan/Najmul_Hasan=نجم_الحسن Kamruzzaman/Qamaruzzaman=قمرالزماں Abdul_Aziz=عبدالعزیز Abdul_Hamid/Abdul_Hameed=عبدالحمید Abdul_Majid/Abdul_Majeed=عبدالمجید \
               Abdul_Ghafoor/Abdul_Gafur=عبدالغفور Abdul_Ghani/Abdul_Gani=عبدالغنی Abdul_Haq/Abdul_Haque=عبدالحق Abdul_Jabbar/Abdul_Jobbar=عبدالجبار \
               Abdul_Khaliq/Abdul_Khalique=عبدالخالق Abdul_Latif/Abdul_Lateef=عبداللطیف Abdul_Malik/Abdul_Malek=عبدالمالک Abdul_Mannan=عبدالمنان Abdul_Qadir/Abdul_Kadir=عبدالقادر \
               Abdul_Quddus/Abdul_Kuddus=عبدالقدوس Abdur_Rashid/Abdul_Rashid=عبدالرشید Abdur_Razzaq/Abdul_Razzaq/Abdur_Razzak=عبدالرزاق Abdus_Salam/Abdul_Salam=عبدالسلام \
               Abdus_Sattar/Abdul_Sattar=عبدالستار Abdus_Samad/Abdul_Samad=عبدالصمد Abdul_Wahid=عبدالواحد Abdul_Hakim/Abdul_Hakeem=عبدالحکیم Abdul_Halim/Abdul_Haleem=عبدالحلیم \
               Abu_Bakr/Abubakar/Abu_Bakar=ابوبکر Ghulam_Rasool/Ghulam_Rasul=غلام_رسول Ghulam_Mustafa/Golam_Mostafa=غلام_مصطفیٰ Afzal=افضل Ajmal=اجمل Azam=اعظم Atif=عاطف Asad=اسد \
               Azhar=اظہر Mazhar=مظہر Zafar=ظفر Jafar/Jaffar=جعفر Zulfiqar/Zulfikar=ذوالفقار Ishaq/Ishaque=اسحاق Ashfaq/Ishfaq=اشفاق Ishtiaq/Ishtiaque=اشتیاق Israr=اسرار \
               Altaf=الطاف Aftab=آفتاب Mehtab=مہتاب Sarfraz/Sarfaraz=سرفراز Shahbaz=شہباز Khurram=خرم Khurshid/Khorshed=خورشید Jamshed/Jamshaid=جمشید Sikandar/Sikander=سکندر \
               Jahangir/Jehangir=جہانگیر Alamgir=عالمگیر Humayun/Humayoun=ہمایوں Aurangzeb=اورنگزیب Tanveer/Tanvir=تنویر Tauseef/Touseef=توصیف Tauqeer/Touqeer=توقیر \
               Taimoor/Taimur=تیمور Talha=طلحہ Usama/Osama=اسامہ Huzaifa/Hudhaifa=حذیفہ Anas=انس Saad=سعد Saif=سیف Saifullah=سیف_اللہ Suleman/Sulaiman/Sulayman=سلیمان \
               Dawood/Daud=داؤد Musa/Moosa=موسیٰ Isa/Eesa=عیسیٰ Yahya=یحییٰ Yaqoob/Yakub/Yaqub=یعقوب Yaseen/Yasin=یاسین Younas/Yunus/Younis=یونس Ayub/Ayyub=ایوب \
               Idrees/Idris=ادریس Ilyas/Elias=الیاس Luqman/Lukman=لقمان Zakariya/Zakaria=زکریا Naseer/Nasser=نصیر Nazir/Nazeer=نذیر Mansoor/Mansur=منصور Maqsood/Maqsud=مقصود \
               Maqbool/Maqbul=مقبول Manzoor/Manzur=منظور Mukhtar=مختار Mumtaz=ممتاز Murtaza/Mortaza=مرتضیٰ Mujahid=مجاہد Mubashir/Mubashar=مبشر Mudassar/Mudasir=مدثر \
               Muzammil/Muzamil=مزمل Muzaffar/Muzafar=مظفر Mohsin/Muhsin=محسن Moin/Moeen=معین Majid/Maajid=ماجد Qasim/Kasim=قاسم Qaiser/Kaiser=قیصر Qamar/Kamar=قمر Noor/Nur=نور \
               Nawaz/Navaz=نواز Niaz/Niyaz=نیاز Fayyaz/Fayaz=فیاض Faraz=فراز Fahad/Fahd=فہد Fawad=فواد Fazal=فضل Farrukh=فرخ Fida=فدا Feroz/Firoz=فیروز Habib/Habeeb=حبیب \
               Hafeez/Hafiz=حفیظ Hamid/Haamid=حامد Hameed=حمید Hanif/Haneef=حنیف Haider/Hyder/Haidar=حیدر Haris/Harris=حارث Inayat=عنایت Inam=انعام Ikram/Ekram=اکرام \
               Ehsan/Ihsan=احسان Jamil/Jameel=جمیل Jalal=جلال Jalil/Jaleel=جلیل Kamal=کمال Kaleem/Kalim=کلیم Khalil/Khaleel=خلیل Khadim=خادم Karim/Kareem=کریم Rahim/Raheem=رحیم \
               Liaqat/Liaquat=لیاقت Latif/Lateef=لطیف Sharif/Shareef=شریف Shakeel/Shakil=شکیل Shaukat/Shoukat=شوکت Shahnawaz=شاہنواز Shahin/Shaheen=شاہین Shams=شمس \
               Shamim/Shameem=شمیم Siddique/Siddiq=صدیق Siraj/Seraj=سراج Sabir=صابر Sadiq/Sadique=صادق Safdar=صفدر Sagheer/Saghir=صغیر Sarwar/Sarowar=سرور Shafqat=شفقت \
               Sultan=سلطان Samiullah=سمیع_اللہ Sanaullah=ثناء_اللہ Amanullah=امان_اللہ Ataullah=عطاء_اللہ Nasrullah=نصر_اللہ Zaheer/Zahir=ظہیر Zahoor/Zahur=ظہور Zain=زین \
               Zaman=زمان Zia/Ziya=ضیاء Zakir=ذاکر Wajid=واجد Wajahat=وجاہت Waheed=وحید Waleed/Walid=ولید Wali=ولی Rafi=رفیع Rehmat/Rahmat=رحمت Raees/Rais=رئیس Raza/Reza=رضا \
               Rehan/Rayhan=ریحان Rauf/Raouf=رؤف Ramzan/Ramadan=رمضان Rustam=رستم Rasheed=رشید Basharat=بشارت Badar/Badr=بدر Barkat=برکت Danish=دانش Dilawar=دلاور Dildar=دلدار \
               Ehtesham/Ihtisham=احتشام Gulzar=گلزار Gulfam=گلفام Gohar=گوہر Noman/Nauman=نعمان Najeeb/Najib=نجیب Nisar=نثار Nazim=ناظم Owais/Awais=اویس Azeem/Azim=عظیم Aziz=عزیز \
               Aqeel/Aqil=عقیل Atiq/Ateeq=عتیق Anis/Anees=انیس Amin/Ameen=امین Ameer=امیر Allah_Ditta=اللہ_دتہ Allah_Bakhsh/Allah_Bux=اللہ_بخش Alauddin/Allauddin=علاؤالدین \
               Nizamuddin=نظام_الدین Jalaluddin=جلال_الدین Salahuddin=صلاح_الدین Shamsuddin=شمس_الدین Nasiruddin=نصیر_الدین Moinuddin=معین_الدین Sirajuddin=سراج_الدین \
               Tajuddin=تاج_الدین Ziauddin=ضیاء_الدین Fakhruddin=فخر_الدین Liton=لٹن Milon=ملن Ripon=رپن Babul=بابل Sumon=سمن Jewel=جیول Jasim=جسیم Sher=شیر Gul=گل",
        female: "Fatima/Fatema=فاطمہ Ayesha/Aisha/Aysha=عائشہ Maryam/Mariam/Moriom=مریم Zainab/Zaynab=زینب Khadija/Khadeeja=خدیجہ Nasreen/Nasrin=نسرین Shazia/Shaziya=شازیہ \
                 Saima/Saimah=صائمہ Sadia/Sadiya=سعدیہ Bushra=بشریٰ Rukhsana/Roksana=رخسانہ Shabana/Shabanah=شبانہ Farzana=فرزانہ Samina/Sameena=ثمینہ Parveen/Parvin=پروین \
                 Noreen/Naureen=نورین Rubina/Robina=روبینہ Tahira=طاہرہ Nusrat=نصرت Shahida=شاہدہ Yasmin/Yasmeen/Jasmin=یاسمین Salma=سلمیٰ Sana=ثناء Hina/Henna=حنا \
                 Amina/Aminah=آمنہ Asma=اسماء Rabia/Rabeya=رابعہ Saira/Sayra=سائرہ Sara/Sarah=سارہ Iqra=اقرا Sidra=سدرہ Nazia=نازیہ Nadia=نادیہ Naila=نائلہ Najma/Nazma=نجمہ \
                 Nargis=نرگس Naseem/Nasim=نسیم Nasima/Naseema=نسیمہ Sumaira/Samira=سمیرا Sobia/Sobiya=صوبیہ Farhana=فرحانہ Farida/Fareeda=فریدہ Fauzia/Fouzia=فوزیہ \
                 Halima/Haleema=حلیمہ Kausar/Kawsar=کوثر Khalida=خالدہ Kulsoom/Kulsum=کلثوم Razia=رضیہ Rehana/Rihana=ریحانہ Shahnaz/Shehnaz=شہناز Shamim/Shameem=شمیم \
                 Sultana=سلطانہ Uzma=عظمیٰ Zahida=زاہدہ Zarina/Zareena=زرینہ Zubaida/Zubeda=زبیدہ Bibi=بی‌بی Begum/Begam=بیگم Khatoon/Khatun=خاتون Ruqayya/Ruqaiya/Rokeya=رقیہ \
                 Saba=صبا Sabina/Sabeena=سبینہ Sabiha=صبیحہ Safia/Safiya=صفیہ Sajida=ساجدہ Sakina/Sakeena=سکینہ Salima/Saleema=سلیمہ Shaista=شائستہ Shagufta=شگفتہ Shaheen=شاہین \
                 Shakila/Shakeela=شکیلہ Sharifa/Shareefa=شریفہ Shumaila=شمائلہ Surayya/Suraiya/Soraya=ثریا Tabassum=تبسم Tanzila/Tanzeela=تنزیلہ Taslima/Tasleema=تسلیمہ \
                 Tasneem/Tasnim=تسنیم Tayyaba/Tayyiba=طیبہ Tehmina/Tahmina=تہمینہ Ulfat=الفت Umaima=امیمہ Wajiha=وجیہہ Warda=وردہ Zahra=زہرا Zohra=زہرہ Zakia/Zakiya=ذکیہ \
                 Zeba=زیبا Zulekha/Zulaikha=زلیخا Abida=عابدہ Adeela=عدیلہ Afshan=افشاں Afroza=افروزہ Aliya/Alia/Aaliyah=عالیہ Amber=عنبر Ambreen=عنبرین Ameena=امینہ Anam=انعم \
                 Andleeb=عندلیب Anila/Aneela=انیلہ Anisa/Aneesa=انیسہ Anjum=انجم Anwara/Anowara=انورہ Aqsa=اقصیٰ Areeba/Ariba=اریبہ Arifa=عارفہ Asiya/Asia=آسیہ Atiya/Atia=عطیہ \
                 Azra=عذرا Aziza=عزیزہ Bano/Banu=بانو Bashiran/Basheeran=بشیراں Benazir=بینظیر Bilqis/Bilquis=بلقیس Erum/Iram=ارم Faiza=فائزہ Farah=فرح Farhat=فرحت Fariha=فریحہ \
                 Firdous/Ferdous=فردوس Firoza/Feroza=فیروزہ Ghazala=غزالہ Gul=گل Gulnaz=گلناز Gulshan=گلشن Habiba=حبیبہ Hafsa=حفصہ Hajra/Hajira=ہاجرہ Hamida/Hameeda=حمیدہ \
                 Hasina/Haseena=حسینہ Humaira/Humera=حمیرا Huma=ہما Husna=حسنیٰ Hosne_Ara=حسن_آرا Iffat=عفت Ishrat=عشرت Ismat=عصمت Jahanara=جہاں_آرا Jamila/Jameela=جمیلہ \
                 Jannat=جنت Javeria/Jaweria=جویریہ Kaneez=کنیز Khurshid=خورشید Kiran=کرن Komal=کومل Kubra=کبریٰ Laila/Leila=لیلیٰ Lubna=لبنیٰ Madiha/Madeeha=مدیحہ Maha=ماہا \
                 Maheen=ماہین Mahnoor=ماہ_نور Mahmuda=محمودہ Mehwish/Mahwish=مہوش Majida=ماجدہ Maimuna/Maimoona=میمونہ Malika/Maleeka=ملکہ Maria=ماریہ Masuma/Masooma=معصومہ \
                 Mehreen=مہرین Mehrunnisa/Mehrunisa=مہر_النساء Misbah=مصباح Momina=مومنہ Mumtaz=ممتاز Munazza=منزہ Munira/Muneera=منیرہ Monowara/Munawara=منورہ Musarrat=مسرت \
                 Nabila/Nabeela=نبیلہ Naeema/Naima=نعیمہ Nafisa/Nafeesa=نفیسہ Naheed/Nahid=ناہید Nasira=ناصرہ Nazneen/Naznin=نازنین Nida=ندا Nighat=نگہت Nimra=نمرہ Noor=نور \
                 Nurjahan/Noor_Jahan=نور_جہاں Nuzhat=نزہت Qudsia=قدسیہ Quratulain/Qurat-ul-Ain=قرۃ_العین Rafia=رافعہ Raheela/Rahela=راحیلہ Rahima/Raheema=رحیمہ Rahat=راحت \
                 Raisa=رئیسہ Rashida/Rasheeda=رشیدہ Rifat/Riffat=رفعت Rimsha=رمشا Rina=رینا Rizwana=رضوانہ Romana/Rumana=رومانہ Ruby/Rubi=روبی Sabira/Sabera=صابرہ Sadaf=صدف \
                 Saeeda/Sayeeda=سعیدہ Shabnam=شبنم Shafaq=شفق Shaila/Shaela=شائلہ Shamima=شمیمہ Shamsun_Nahar=شمس_النہار Kamrun_Nahar=قمر_النہار Nurun_Nahar=نور_النہار \
                 Lutfun_Nahar=لطف_النہار Khairun_Nisa=خیر_النساء Zebunnesa/Zaibunnisa=زیب_النساء Shirin/Shireen=شیریں Sitara=ستارہ Sufia=صوفیہ Tania/Taniya=تانیہ Kohinoor=کوہ_نور \
                 Dilara=دل_آرا Lipi=لپی Rubab=رباب Rida=ردا Aiman=ایمن Alina=علینہ Hania/Haniya=ہانیہ Laiba=لائبہ Mahira=ماہرہ Mishal=مشعل Rubaba=ربابہ Sehrish=سحرش \
                 Sehar/Sahar=سحر Shanza=شانزہ Sumbal/Sumbul=سنبل Sundas=سندس Tooba/Tuba=طوبیٰ Wafa=وفا Yusra=یسریٰ Zara=زارا Zunaira=زنیرہ Zoya=زویا Ghulam_Fatima=غلام_فاطمہ \
                 Allah_Rakhi=اللہ_رکھی Nasib=نصیب Sharifan=شریفاں Rasoolan/Rasulan=رسولاں Hanifan=حنیفاں Zaitoon=زیتون Sughra=صغریٰ",
        surnames: "Hussain/Hossain/Husain/Hussein=حسین:784 Khan=خان:747 Ahmed/Ahmad=احمد:642 Ali=علی:602 Islam=اسلام:270 Akhtar/Akther=اختر:270 Rahman/Rehman=رحمٰن:200 \
                   Shah=شاہ:188 Hasan/Hassan=حسن:182 Mahmood/Mehmood/Mahmud=محمود:153 Iqbal=اقبال:144 Miah/Mia/Miya=میاں:140 Mohammed/Muhammad/Mohammad=محمد:137 \
                   Malik/Malick=ملک:133 Rashid=رشید:97 Uddin/Ud-Din/Udin=الدین:87 Chaudhry/Chowdhury/Choudhury/Chaudhary=چوہدری:82 Ullah=اللہ:65 Sheikh/Shaikh/Sheik=شیخ:64 \
                   Aslam=اسلم:62 Zaman=زمان:62 Bashir/Basheer=بشیر:56 Aziz=عزیز:54 Qureshi/Quraishi/Koreshi=قریشی:53 Bhatti=بھٹی:50 Alam=عالم:49 Haque/Haq/Hoque=حق:46 \
                   Butt/Bhatt=بٹ Siddiqui/Siddiqi/Siddique=صدیقی Mirza=مرزا Raja=راجہ Rana=رانا Syed/Sayed=سید Ansari=انصاری Baig/Beg=بیگ Awan=اعوان Mughal/Moghal=مغل \
                   Abbasi=عباسی Anwar/Anwer=انور Akram=اکرم Ashraf=اشرف Nawaz/Navaz=نواز Javed/Javaid=جاوید Saleem/Salim=سلیم Riaz/Riyaz=ریاض Rafiq/Rafique=رفیق Karim/Kareem=کریم \
                   Sarkar/Sarker=سرکار Amin/Ameen=امین Kabir=کبیر Hashmi/Hashemi=ہاشمی Naqvi/Naqavi=نقوی Kazmi=کاظمی Latif/Lateef=لطیف Talukdar/Talukder=تعلقدار \
                   Bukhari/Bokhari=بخاری Gilani/Jilani=گیلانی Zaidi=زیدی Rizvi=رضوی Jafri/Jaffri=جعفری Farooqi/Farooqui/Faruqi=فاروقی Usmani/Osmani=عثمانی Alvi/Alavi=علوی \
                   Kayani/Kiani=کیانی Satti=ستی Janjua=جنجوعہ Bajwa=باجوہ Cheema=چیمہ Chattha=چٹھہ Warraich/Waraich=وڑائچ Gondal=گوندل Ranjha=رانجھا Tarar=تارڑ Sial=سیال \
                   Khokhar=کھوکھر Rajput=راجپوت Gujjar/Gujar=گجر Arain=آرائیں Jutt/Jatt=جٹ Dar=ڈار Lone=لون Mir=میر Khawaja/Khwaja=خواجہ Wani=وانی Lodhi=لودھی Niazi=نیازی \
                   Afridi=آفریدی Khattak=خٹک Yousafzai/Yusufzai=یوسفزئی Bangash=بنگش Orakzai=اورکزئی Mohmand=مہمند Shinwari=شنواری Wazir=وزیر Mehsud/Mahsud=محسود Marwat=مروت \
                   Durrani=درانی Tareen=ترین Kakar=کاکڑ Achakzai=اچکزئی Barakzai=بارکزئی Baloch=بلوچ Bugti=بگٹی Marri=مری Mengal=مینگل Rind=رند Leghari/Laghari=لغاری Mazari=مزاری \
                   Khosa=کھوسہ Jatoi=جتوئی Chandio=چانڈیو Soomro=سومرو Bhutto=بھٹو Memon=میمن Junejo=جونیجو Khuhro=کھوڑو Panhwar=پنہور Abro=ابڑو Palijo=پلیجو Solangi=سولنگی \
                   Brohi=بروہی Magsi=مگسی Jamali=جمالی Jokhio=جوکھیو Talpur=تالپور Kalhoro=کلہوڑو Paracha=پراچہ Swati=سواتی Tanoli=تنولی Gakhar=گکھڑ Minhas=منہاس Sulehri=سلہری \
                   Virk=ورک Sandhu=سندھو Gill=گل Bhuiyan/Bhuiya=بھوئیاں Mollah/Molla=ملا Mondal/Mandal=منڈل Sikder/Sikdar=سکدار Howlader/Hawlader=حوالدار Biswas=بسواس \
                   Patwary/Patwari=پٹواری Majumder/Mazumder=مجمدار Khandaker/Khondoker=خوندکار Kazi/Quazi/Qazi=قاضی Gazi/Ghazi=غازی Bepari/Byapari=بیپاری Fakir/Faqir=فقیر \
                   Pramanik=پرامانک Akhund/Akond=آخوند Laskar/Lashkar=لشکر Dewan=دیوان Munshi=منشی Matubbar=معتبر Tarafdar=طرفدار Mridha=مردھا Khalifa=خلیفہ Sardar/Sarder=سردار \
                   Pathan=پٹھان Reza/Raza=رضا Mamun=مامون Arshad=ارشد Asghar=اصغر Akbar=اکبر Ayub/Ayoub=ایوب Azam=اعظم Abbas=عباس Abdullah/Abdulla=عبداللہ Altaf=الطاف Arif=عارف \
                   Farooq/Faruk=فاروق Ghafoor/Gafur=غفور Ghani/Gani=غنی Gulzar=گلزار Habib=حبیب Hameed/Hamid=حمید Hanif/Haneef=حنیف Haider/Hyder=حیدر Hayat=حیات Ibrahim=ابراہیم \
                   Ilyas=الیاس Ishaq/Ishaque=اسحاق Ismail=اسماعیل Jamil/Jameel=جمیل Jan=جان Khalid=خالد Khalil=خلیل Majeed/Majid=مجید Mahboob/Mahbub=محبوب Manzoor=منظور \
                   Masood/Masud=مسعود Mustafa/Mostafa=مصطفیٰ Munir=منیر Nazir/Nazeer=نذیر Nasir=ناصر Noor=نور Parvez/Pervez=پرویز Qadir/Quadir=قادر Qasim=قاسم Qayyum/Qayum=قیوم \
                   Ramzan=رمضان Rauf=رؤف Razzaq/Razzak=رزاق Sabir=صابر Sadiq=صادق Saeed=سعید Salam=سلام Samad=صمد Sarwar=سرور Sattar=ستار Shafi=شفیع Shafiq/Shafique=شفیق \
                   Sharif/Shareef=شریف Sultan=سلطان Tahir=طاہر Tariq=طارق Wahid=واحد Waheed=وحید Yaqub/Yaqoob=یعقوب Yasin/Yaseen=یاسین Younis/Younus=یونس Yousaf/Yusuf=یوسف \
                   Zafar=ظفر",
        stems: "Habib=حبیب Hafiz=حفیظ Inayat=عنایت Karam=کرم Nasir=نصیر Sana=ثناء Shams=شمس Zia=ضیاء Fazl=فضل Asad=اسد Aman=امان Ata=عطاء Saif=سیف Nur=نور Rahmat=رحمت Barkat=برکت \
                Hidayat=ہدایت Himayat=حمایت Wali=ولی Shafi=شفیع Sami=سمیع Rafi=رفیع Badi=بدیع Aziz=عزیز Khalil=خلیل Hamid=حمید Majid=مجید Wahid=وحید Farid=فرید Said=سعید \
                Munir=منیر Zahir=ظہیر Basir=بصیر Nizam=نظام Jamal=جمال Kamal=کمال Jalal=جلال Siraj=سراج Taj=تاج Moin=معین Burhan=برہان Salah=صلاح Najm=نجم Badr=بدر Qamar=قمر \
                Misbah=مصباح Mujib=مجیب Mati=مطیع Atiq=عتیق Anis=انیس Azim=عظیم Amin=امین Khair=خیر Lutf=لطف Mahfuz=محفوظ Mizan=میزان Obaid=عبید Ihsan=احسان Ikram=اکرام \
                Inam=انعام Ehtesham=احتشام Shafiq=شفیق Sharif=شریف Rafiq=رفیق Latif=لطیف Karim=کریم Rahim=رحیم Nazir=نذیر Bashir=بشیر Salim=سلیم Naqib=نقیب Najib=نجیب Zabih=ذبیح \
                Nimat=نعمت Azmat=عظمت Ismat=عصمت Hikmat=حکمت Izzat=عزت Qudrat=قدرت Wasi=وصی Zafar=ظفر Nasr=نصر Fath=فتح Saad=سعد Mahbub=محبوب Mahmud=محمود Anwar=انور Mazhar=مظہر \
                Azhar=اظہر Akhtar=اختر Ruh=روح Fakhr=فخر Imdad=امداد Waqar=وقار",
        endings: "ullah=_اللہ uddin=_الدین -ur-Rahman=_الرحمٰن -ul-Haq=_الحق ul_Islam=_الاسلام ul_Hasan=_الحسن ul_Alam=_العالم ur_Rashid=_الرشید ul_Karim=_الکریم ul_Huda=_الہدیٰ \
                  uzzaman=_الزماں ul_Amin=_الامین ul_Kabir=_الکبیر -ul-Hussain=_الحسین",
        tail_per_mille: 130,
    },
    // Surnames: Forebears (2014; the lesser ones estimated from their ranks) and the British electoral roll of 1998
    // (Tucker, Nomina 27, 2004). Given names have no counts.
    Culture {
        name: "indian",
        origin: Origin::SouthAsian,
        weight: 38,
        language: "hi",
        script: "Deva",
        pattern: Pattern::Western,
        nationalities: &[("IN", 650), ("GB", 200), ("LK", 70), ("NP", 80)],
        male: "Deepak/Dipak=दीपक Rahul=राहुल Amit=अमित Ram/Rama=राम Sanjay/Sanjai=संजय Ravi=रवि Sunil=सुनील Ajay/Ajai=अजय Manoj=मनोज \
               Vijay/Vijai/Bijay=विजय Rohit=रोहित Rajesh/Rajeesh=राजेश Mukesh=मुकेश Sandeep/Sandip=संदीप Anil=अनिल Raju=राजू Manish/Maneesh=मनीष \
               Ashok/Asok=अशोक Rakesh=राकेश Sonu=सोनू Pawan/Pavan=पवन Vikas/Vikash/Bikash=विकास Dinesh=दिनेश Suraj/Sooraj=सूरज Vinod/Binod=विनोद \
               Raj=राज Suresh=सुरेश Ankit=अंकित Pankaj=पंकज Gaurav/Gourav=गौरव Pradeep/Pradip/Pardeep=प्रदीप Vishal=विशाल Mohit=मोहित \
               Sumit/Sumeet=सुमित Akash/Aakash=आकाश Sachin=सचिन Shiva/Shiv/Siva=शिव Ramesh=रमेश Jitendra/Jitender=जितेंद्र Krishna/Krishnan/Krishan=कृष्ण \
               Vikram/Bikram=विक्रम Arun=अरुण Mahesh=महेश Ganesh=गणेश Harish=हरीश Nikhil=निखिल Hitesh=हितेश Jayesh=जयेश Bhavesh=भावेश Prakash/Parkash=प्रकाश \
               Venkatesh/Venkatesan=वेंकटेश Karthik/Kartik=कार्तिक Srinivas/Shrinivas=श्रीनिवास Murugan=मुरुगन Abhishek=अभिषेक Satish/Sathish=सतीश Neeraj/Niraj=नीरज Santosh=संतोष \
               Aman=अमन Jai/Jay=जय Monu=मोनू Naresh=नरेश Kuldeep/Kuldip=कुलदीप Sanjeev/Sanjiv=संजीव Ravindra/Ravinder/Rabindra=रवींद्र Karan=करण Prem=प्रेम Rajkumar=राजकुमार \
               Kishan/Kisan=किशन Surendra/Surender=सुरेंद्र Narendra/Narender=नरेंद्र Mohan=मोहन Rajendra/Rajender=राजेंद्र Nitin/Nithin=नितिन Ashish/Asish=आशीष Raja=राजा \
               Kamal=कमल Subhash=सुभाष Shyam/Sham=श्याम Sagar=सागर Om=ओम Virendra/Virender=वीरेंद्र Vinay=विनय Vivek=विवेक Rajeev/Rajiv=राजीव Vicky/Vikki=विक्की Kapil=कपिल \
               Shivam=शिवम Arvind/Aravind=अरविंद Jagdish/Jagadish=जगदीश Naveen/Navin/Nabin=नवीन Lalit=ललित Laxman/Lakshman=लक्ष्मण Arjun=अर्जुन Gopal=गोपाल Bharat/Bharath=भरत \
               Yogesh=योगेश Praveen/Pravin/Parveen=प्रवीण Dharmendra/Dharmender=धर्मेंद्र Himanshu=हिमांशु Chandra/Chander=चंद्र Mahendra/Mahender=महेंद्र Lokesh=लोकेश \
               Shankar/Sankar=शंकर Devendra/Devender=देवेंद्र Anand/Ananda=आनंद Balaji=बालाजी Kumar=कुमार Mani=मणि Senthil=सेंथिल Saravanan=सरवनन \
               Subramani/Subramaniam/Subramanian=सुब्रमणि Sivakumar/Shivakumar=शिवकुमार Vijayakumar/Vijaykumar=विजयकुमार Chandrasekhar/Chandrashekar/Chandrasekar=चंद्रशेखर \
               Ramachandran/Ramachandra=रामचंद्रन Selvam=सेल्वम Manikandan=मणिकंदन Prabhu=प्रभु Prasad=प्रसाद Prashant/Prasanth=प्रशांत Dilip/Dileep=दिलीप Kiran=किरण \
               Kishor/Kishore=किशोर Umesh=उमेश Uday/Udaya=उदय Gautam/Goutam/Gowtham=गौतम Nilesh=नीलेश Jignesh=जिग्नेश Shailesh/Sailesh=शैलेश Mahadev=महादेव Murali/Muralee=मुरली \
               Manjunath/Manjunatha=मंजुनाथ Basavaraj=बसवराज Nagaraj/Nagaraju=नागराज Raghavendra=राघवेंद्र Gopalakrishnan=गोपालकृष्णन Balakrishnan=बालकृष्णन Ramakrishna=रामकृष्ण \
               Satyanarayana/Satyanarayan=सत्यनारायण Venkateswarlu=वेंकटेश्वरलु Nageswara_Rao=नागेश्वर_राव Narasimha/Narsimha=नरसिंह Rambabu=रामबाबू Ramana=रमण Bablu=बबलू \
               Vipin/Bipin=विपिन Atul=अतुल Anuj=अनुज Roshan=रोशन Tarun=तरुण Madan=मदन Chandan=चंदन Vishnu/Bishnu=विष्णु Kailash=कैलाश Hari=हरि Pramod=प्रमोद \
               Saurabh/Sourabh/Sourav=सौरभ Pappu=पप्पू Ranjit/Ranjeet/Ranjith=रणजीत Sushil/Susheel=सुशील Babu=बाबू Amar=अमर Dheeraj/Dhiraj=धीरज Pintu=पिंटू Gulshan=गुलशन \
               Hemant=हेमंत Govind=गोविंद Harsh=हर्ष Rajan=राजन Ajit/Ajeet/Ajith=अजीत Nitesh=नितेश Sundar/Sunder=सुंदर Omprakash/Om_Prakash=ओमप्रकाश Aditya=आदित्य Satpal=सतपाल \
               Kamlesh=कमलेश Narayan=नारायण Alok=आलोक Akhilesh=अखिलेश Avinash=अविनाश Ashutosh=आशुतोष Anurag=अनुराग Anup/Anoop=अनूप Amol=अमोल Akshay=अक्षय Abhay=अभय Abhinav=अभिनव \
               Ayush/Aayush=आयुष Baldev=बलदेव Balram=बलराम Banwari=बनवारी Bhagwan=भगवान Bhola=भोला Brijesh=बृजेश Chhotelal/Chhote_Lal=छोटेलाल Dev=देव Ghanshyam=घनश्याम \
               Girish/Gireesh=गिरीश Guddu=गुड्डू Hansraj=हंसराज Ishwar/Eshwar=ईश्वर Kalu=कालू Kanhaiya=कन्हैया Kedar=केदार Lakhan=लखन Madhav=माधव Manohar=मनोहर Mithilesh=मिथिलेश \
               Munna=मुन्ना Nandlal=नंदलाल Puran/Pooran=पूरन Ramlal=रामलाल Ratan=रतन Satyendra=सत्येंद्र Sitaram/Sita_Ram=सीताराम Sohan=सोहन Upendra=उपेंद्र Vimal/Bimal=विमल \
               Kunal=कुणाल Varun=वरुण Rishabh=ऋषभ Rohan=रोहन Shubham=शुभम Vaibhav=वैभव Pranav=प्रणव Mayank=मयंक Ritesh=रितेश Rupesh=रूपेश Yash=यश Siddharth/Siddhartha=सिद्धार्थ \
               Dhruv=ध्रुव Aryan=आर्यन Chirag=चिराग Dharmesh=धर्मेश Hasmukh=हसमुख Ketan=केतन Kalpesh=कल्पेश Kaushik=कौशिक Kirit=किरीट Mehul=मेहुल Mitesh=मितेश Paresh=परेश \
               Parth/Partha=पार्थ Piyush=पीयूष Tushar=तुषार Vipul=विपुल Kantilal=कांतिलाल Mansukh=मनसुख Bhupendra=भूपेंद्र Rasik=रसिक Chhagan=छगन Magan=मगन Jayantilal=जयंतीलाल \
               Ashwin/Ashvin=अश्विन Samir/Sameer=समीर Dattatray/Dattatreya=दत्तात्रय Balasaheb=बालासाहेब Dnyaneshwar=ज्ञानेश्वर Tukaram=तुकाराम Eknath=एकनाथ Vitthal/Vithal=विठ्ठल \
               Pandurang=पांडुरंग Namdev=नामदेव Maruti=मारुती Shivaji=शिवाजी Sambhaji=संभाजी Uttam=उत्तम Vilas=विलास Vasant=वसंत Vinayak=विनायक Anant=अनंत Bhaskar=भास्कर \
               Gajanan=गजानन Hanumant/Hanumanth=हनुमंत Kashinath=काशीनाथ Milind=मिलिंद Sharad=शरद Shrikant/Srikanth=श्रीकांत Sudhir/Sudheer=सुधीर Swapnil=स्वप्निल \
               Abhijit/Abhijeet=अभिजीत Arindam=अरिंदम Arup=अरूप Asim/Ashim=असीम Biplab=बिप्लब Biswajit/Vishwajeet=विश्वजीत Debasish/Debashish=देबाशीष Dipankar=दीपंकर \
               Joydeep/Jaydeep=जयदीप Nirmal=निर्मल Prasenjit/Prosenjit=प्रसेनजीत Shyamal=श्यामल Somnath=सोमनाथ Subrata=सुब्रत Sujit/Sujeet=सुजीत Sukumar=सुकुमार Swapan=स्वपन \
               Tapan=तपन Tapas=तापस Dulal=दुलाल Jagannath=जगन्नाथ Hiren=हीरेन Bhupen=भूपेन Muthu=मुत्तु Palani=पलनी Perumal=पेरुमल Karuppasamy/Karuppaswamy=करुप्पासामी \
               Kannan=कन्नन Loganathan=लोगनाथन Natarajan=नटराजन Padmanabhan=पद्मनाभन Rajagopal=राजगोपाल Ramasamy/Ramaswamy=रामास्वामी Sekar/Shekhar/Sekhar=शेखर Shanmugam=षण्मुगम \
               Sundaram=सुंदरम Vasudevan=वासुदेवन Viswanathan/Vishwanathan=विश्वनाथन Vignesh=विग्नेश Mallesh=मल्लेश Yadagiri=यादगिरी Rajasekhar/Rajashekar=राजशेखर \
               Siddappa=सिद्दप्पा Nagappa=नागप्पा Mallikarjun=मल्लिकार्जुन Chetan/Chethan=चेतन Unnikrishnan=उन्नीकृष्णन Sreekumar=श्रीकुमार Biju=बीजू Shaji=शाजी Joseph=जोसेफ \
               Thomas=थॉमस John=जॉन Anthony/Antony=एंटनी Bhim=भीम Man_Bahadur=मान_बहादुर Tek_Bahadur=टेक_बहादुर Dhan_Bahadur=धन_बहादुर Purna=पूर्ण Suman=सुमन Sujan=सुजन \
               Dipendra=दीपेंद्र Padam=पदम Pasang=पासंग Pemba=पेंबा Nimal=निमल Upul=उपुल Ruwan=रुवन Kasun=कसुन Nuwan=नुवन Mahinda=महिंदा Saman=समन Gamini=गामिनी \
               Priyantha=प्रियंथा",
        female: "Pooja/Puja=पूजा Jyoti/Jyothi=ज्योति Sunita/Suneeta/Sunitha=सुनीता Poonam/Punam=पूनम Aarti/Arti/Arati=आरती Seema/Sima=सीमा \
                 Mamta/Mamata=ममता Neha=नेहा Preeti/Priti/Preethi=प्रीति Rekha=रेखा Lakshmi/Laxmi=लक्ष्मी Priyanka=प्रियंका Suman=सुमन \
                 Pinki/Pinky=पिंकी Nisha=निशा Anita/Aneeta/Anitha=अनीता Kavita/Kavitha/Kabita=कविता Manju=मंजू Geeta/Gita/Geetha=गीता Kajal=काजल \
                 Komal=कोमल Manisha/Maneesha=मनीषा Reena/Rina=रीना Sonia/Soniya=सोनिया Kiran=किरण Sangeeta/Sangita/Sangeetha=संगीता Shivani/Shiwani=शिवानी \
                 Asha/Aasha=आशा Monika/Monica=मोनिका Renu=रेणु Priya=प्रिया Soni=सोनी Neelam/Nilam=नीलम Babita=बबीता Rajni/Rajani=रजनी Neetu/Nitu=नीतू \
                 Meena/Mina=मीना Anjali=अंजलि Anju=अंजू Sapna=सपना Deepa/Dipa=दीपा Usha=उषा Shanti/Shanthi/Santhi=शांति Radha=राधा Savita/Savitha/Sabita=सविता \
                 Hansa=हंसा Bhavna/Bhavana/Bhawna=भावना Hema=हेमा Divya=दिव्या Swati/Swathi=स्वाति Kanchan=कंचन Rani=रानी Rakhi=राखी Pushpa=पुष्पा Maya=माया Sarita/Saritha=सरिता \
                 Santosh=संतोष Madhu=मधु Sonam=सोनम Bharti/Bharati/Bharathi=भारती Lalita/Lalitha=ललिता Saroj=सरोज Meenu=मीनू Simran=सिमरन Varsha=वर्षा Chandni=चांदनी \
                 Muskan=मुस्कान Ritu=ऋतु Payal=पायल Meera/Mira=मीरा Meenakshi/Minakshi=मीनाक्षी Durga=दुर्गा Urmila=उर्मिला Sheetal/Shital=शीतल Kamla/Kamala=कमला \
                 Saraswati/Saraswathi=सरस्वती Selvi=सेल्वी Revathi/Revati=रेवती Vijaya=विजया Vijayalakshmi/Vijaylaxmi=विजयलक्ष्मी Sujata/Sujatha=सुजाता Padma=पद्मा \
                 Nirmala=निर्मला Parvati/Parvathi/Parwati=पार्वती Savitri/Savithri=सावित्री Sudha=सुधा Vasanti/Vasanthi=वसंती Gayatri/Gayathri=गायत्री Chitra/Chithra=चित्रा \
                 Uma=उमा Rajeshwari/Rajeswari=राजेश्वरी Mahalakshmi=महालक्ष्मी Dhanalakshmi=धनलक्ष्मी Latha/Lata=लता Jaya=जया Mary=मेरी Manjula=मंजुला Sumathi/Sumati=सुमति \
                 Malathi/Malati/Malti=मालती Shalu=शालू Kamlesh=कमलेश Rinki=रिंकी Chanchal=चंचल Anu/Annu=अनु Ruby/Rubi=रूबी Hemlata/Hemalatha=हेमलता Archana=अर्चना Babli=बबली \
                 Munni=मुन्नी Vimla/Vimala/Bimla=विमला Sushma/Sushama=सुषमा Sumitra=सुमित्रा Gudiya=गुड़िया Sandhya=संध्या Sheela/Shila=शीला Khushboo/Khushbu=खुशबू \
                 Sita/Seeta/Seetha=सीता Roshni=रोशनी Kusum=कुसुम Deepika/Dipika=दीपिका Radhika=राधिका Sushila/Susheela=सुशीला Chanda=चंदा Nidhi=निधि Rita/Reeta=रीता \
                 Rachna/Rachana=रचना Baby=बेबी Leela/Lila=लीला Vandana/Bandana=वंदना Shikha=शिखा Mona=मोना Sharda/Sharada/Sarada=शारदा Dolly/Doli=डॉली Shweta/Sweta/Swetha=श्वेता \
                 Rupa/Roopa=रूपा Guddi=गुड्डी Kanta=कांता Nikita=निकिता Anuradha=अनुराधा Indira/Indra=इंदिरा Sonali=सोनाली Rashmi=रश्मि Shobha/Sobha=शोभा \
                 Muthulakshmi=मुत्तुलक्ष्मी Bhagyalakshmi/Bhagyalaxmi=भाग्यलक्ष्मी Jayalakshmi=जयलक्ष्मी Subbulakshmi=सुब्बुलक्ष्मी Eswari/Ishwari=ईश्वरी \
                 Maheswari/Maheshwari=महेश्वरी Parameswari=परमेश्वरी Bhuvaneswari=भुवनेश्वरी Kaveri/Cauvery=कावेरी Kalpana=कल्पना Mariammal=मारियम्माल Ponni=पोन्नी \
                 Vennila=वेन्निला Yamuna/Jamuna=यमुना Jayanthi/Jayanti=जयंती Kala=कला Kaushalya/Kousalya=कौशल्या Padmavathi/Padmavati=पद्मावती Prema=प्रेमा Rama=रमा \
                 Ramya/Remya=रम्या Rohini=रोहिणी Rukmini/Rukmani=रुक्मिणी Shashikala/Sasikala=शशिकला Shakuntala/Sakunthala=शकुंतला Sharmila/Sarmila=शर्मिला Sneha=स्नेहा \
                 Sridevi/Shridevi=श्रीदेवी Sulochana=सुलोचना Tulsi/Tulasi=तुलसी Valli=वल्ली Vani=वाणी Vidya/Vidhya=विद्या Bindu=बिंदु Sindhu=सिंधु Sreeja=श्रीजा Sreelatha=श्रीलता \
                 Thankamma=थंकम्मा Annamma=अन्नम्मा Lakshmamma=लक्ष्मम्मा Nagamma=नागम्मा Venkatamma=वेंकटम्मा Yellamma=येल्लम्मा Jayamma=जयम्मा Gangamma=गंगम्मा \
                 Ratnamma=रत्नम्मा Devi=देवी Aparna=अपर्णा Aruna=अरुणा Alpa=अल्पा Bhanu=भानु Bina/Beena=बीना Chandrika=चंद्रिका Daksha=दक्षा Falguni=फाल्गुनी Hetal=हेतल \
                 Jagruti=जागृति Yashoda/Jasoda=यशोदा Jigna=जिग्ना Kokila=कोकिला Nayana/Nayna=नयना Pallavi=पल्लवी Parul=पारुल Pragya/Pragna=प्रज्ञा Rupal=रूपल Sejal=सेजल \
                 Shilpa=शिल्पा Smita=स्मिता Sonal=सोनल Trupti/Tripti=तृप्ति Urvashi=उर्वशी Vaishali=वैशाली Veena/Vina=वीणा Jyotsna/Jyotsana=ज्योत्स्ना Ila=इला Alka=अलका \
                 Anusuya/Anasuya=अनसूया Chhaya=छाया Kalavati/Kalawati=कलावती Mangal=मंगल Nanda=नंदा Rajshree/Rajashree=राजश्री Ranjana=रंजना Sadhana=साधना Shalini=शालिनी \
                 Shubhangi=शुभांगी Sunanda=सुनंदा Surekha=सुरेखा Suvarna=सुवर्णा Ujwala/Ujjwala=उज्ज्वला Vanita/Vanitha=वनिता Vaishnavi=वैष्णवी Basanti=बसंती Dipali=दीपाली \
                 Gauri/Gouri=गौरी Kakali=काकली Kalyani=कल्याणी Mala=माला Mitali=मिताली Moumita=मौमिता Namita=नमिता Pratima=प्रतिमा Purnima=पूर्णिमा Rinku=रिंकू Rupali=रूपाली \
                 Sharmistha=शर्मिष्ठा Shampa=शंपा Soma=सोमा Shrabani/Sraboni=श्रावणी Suchitra=सुचित्रा Supriya=सुप्रिया Swapna=स्वप्ना Tumpa=टुंपा Bhagwati=भगवती Champa=चंपा \
                 Chandrakala=चंद्रकला Draupadi/Dropadi=द्रौपदी Ganga=गंगा Indu=इंदु Janaki/Janki=जानकी Manorama=मनोरमा Mohini=मोहिनी Nandini=नंदिनी Phulmati/Phoolmati=फूलमती \
                 Prabha=प्रभा Pratibha=प्रतिभा Premlata=प्रेमलता Rajkumari=राजकुमारी Ramkali=रामकली Ratna=रत्ना Sarla/Sarala=सरला Shashi=शशि Sweety=स्वीटी Tara=तारा \
                 Krishna=कृष्णा Akanksha/Aakanksha=आकांक्षा Aditi=अदिति Aishwarya=ऐश्वर्या Ananya=अनन्या Ankita=अंकिता Arpita=अर्पिता Diksha/Deeksha=दीक्षा Garima=गरिमा Isha=ईशा \
                 Kritika=कृतिका Mansi=मानसी Megha=मेघा Palak=पलक Prachi=प्राची Pragati=प्रगति Prerna=प्रेरणा Riya=रिया Ruchi=रुचि Sakshi=साक्षी Shreya=श्रेया Shruti/Sruthi=श्रुति \
                 Tanvi=तन्वी Tanya=तान्या Dil_Maya=दिल_माया Ambika=अंबिका Goma=गोमा Pabitra/Pavitra=पवित्रा Dolma=डोल्मा Kumari=कुमारी Malini=मालिनी Nilmini=निलमिनी \
                 Sriyani=श्रीयानी Thilini=थिलिनी Dilani=दिलानी Kumudini=कुमुदिनी",
        surnames: "Patel=पटेल:470 Kumar=कुमार:245 Singh/Sinh=सिंह:180 Das/Dass=दास:80 Sharma/Sarma=शर्मा:75 Shah=शाह:68 Mistry/Mistri=मिस्त्री:57 Yadav/Jadav=यादव:50 \
                   Mandal/Mondal=मंडल:50 Roy/Ray=राय:50 Ram=राम:45 Lal/Lall=लाल:40 Sah=साह:30 Prasad/Parsad=प्रसाद:28 Parmar=परमार:28 Ghosh/Ghose=घोष:27 Patil=पाटिल:25 \
                   Chauhan/Chohan=चौहान:23 Pal/Paul=पाल:22 Gupta=गुप्ता:21 Joshi=जोशी Mishra/Misra=मिश्रा Verma/Varma=वर्मा Reddy/Reddi=रेड्डी Rao=राव Thakur=ठाकुर \
                   Chaudhary/Choudhary/Chowdhury=चौधरी Sahu/Sahoo=साहू Desai=देसाई Mehta/Metha=मेहता Solanki=सोलंकी Nair/Nayar=नायर Pawar=पवार Jadhav=जाधव Nayak=नायक \
                   Behera=बेहेरा Rathod/Rathor=राठौड़ Tiwari/Tewari=तिवारी Pandey/Pande=पांडे Banerjee/Banerji=बनर्जी Mukherjee/Mookerjee=मुखर्जी Bose/Basu=बोस \
                   Pillai/Pillay=पिल्लई Thapa=थापा Perera/Pereira=परेरा Fernando=फर्नांडो Silva/de_Silva=सिल्वा Rai/Raee=राई Gurung=गुरुंग Tamang=तामांग Shrestha=श्रेष्ठ \
                   Iyer/Aiyar=अय्यर Menon=मेनन Trivedi=त्रिवेदी Bhatt/Bhat=भट्ट Pandya=पंड्या Limbu=लिम्बू Magar=मगर Biswas=बिस्वास Sarkar=सरकार Saha=साहा Barman/Burman=बर्मन \
                   Mahato/Mahto=महतो Jha=झा Sinha=सिन्हा Paswan=पासवान Jain=जैन Shinde=शिंदे Gaikwad=गायकवाड़ Chavan=चव्हाण More=मोरे Kamble=कांबले Deshmukh=देशमुख \
                   Kulkarni=कुलकर्णी Kale=काले Bhosale/Bhosle=भोसले Sawant=सावंत Salunkhe/Salunke=सालुंखे Kadam=कदम Mane=माने Thorat=थोरात Wagh=वाघ Waghmare=वाघमारे \
                   Sonawane=सोनवणे Deshpande=देशपांडे Jagtap=जगताप Lokhande=लोखंडे Meshram=मेश्राम Mohite=मोहिते Mhatre=म्हात्रे Nikam=निकम Rane=राणे Wankhede=वानखेड़े \
                   Gokhale=गोखले Kelkar=केलकर Gaonkar=गांवकर Parab=परब Naik=नाईक Gavit=गावित Makwana=मकवाना Vaghela=वाघेला Chavda=चावड़ा Thakor=ठाकोर Gohil=गोहिल Zala/Jhala=झाला \
                   Jadeja=जडेजा Vasava=वसावा Baria=बारिया Panchal=पंचाल Prajapati=प्रजापति Suthar=सुथार Darji=दर्जी Limbachia/Limbachiya=लिंबाचिया Modi=मोदी Gandhi=गांधी \
                   Parekh/Parikh=पारेख Amin=अमीन Dave=दवे Raval/Rawal=रावल Thakkar/Thakker=ठक्कर Lakhani=लखानी Sheth/Seth=सेठ Vora=वोरा Doshi=दोशी Kothari=कोठारी \
                   Sanghvi/Sanghavi=संघवी Bhavsar=भावसार Chudasama=चुड़ासमा Gajjar=गज्जर Lad=लाड Hirani=हिरानी Vekaria=वेकरिया Varsani=वरसानी Pindoria=पिंडोरिया Halai=हालाई \
                   Sodha=सोढा Kotecha=कोटेचा Popat=पोपट Odedra=ओडेदरा Tailor=टेलर Raja=राजा Bhudia=भुडिया Chatterjee/Chatterji=चटर्जी Ganguly/Ganguli=गांगुली \
                   Bhattacharya/Bhattacharjee=भट्टाचार्य Chakraborty/Chakrabarti=चक्रवर्ती Dutta/Datta/Dutt=दत्ता Dey/De=डे Sen=सेन Majumdar/Mazumdar=मजूमदार Halder/Haldar=हालदार \
                   Karmakar=कर्मकार Debnath=देबनाथ Kundu=कुंडू Nandi/Nandy=नंदी Maity/Maiti=माइती Jana=जाना Bera=बेरा Pramanik=प्रमाणिक Naskar=नस्कर Guha=गुहा Mitra=मित्रा \
                   Adhikari=अधिकारी Bhowmick/Bhowmik=भौमिक Sutradhar=सूत्रधार Bagchi=बागची Lahiri=लाहिड़ी Goswami=गोस्वामी Pradhan=प्रधान Mohanty=मोहंती \
                   Mohapatra/Mahapatra=महापात्र Panda=पंडा Patra=पात्रा Raut/Rout=राउत Samal=सामल Sethi=सेठी Swain=स्वैन Jena=जेना Parida=परिदा Barik=बारिक Majhi=माझी \
                   Murmu=मुर्मू Hembram=हेम्ब्रम Soren=सोरेन Hansda=हांसदा Tudu=टुडू Kisku=किस्कू Munda=मुंडा Oraon=उरांव Ekka=एक्का Toppo=टोप्पो Lakra=लकड़ा Tirkey=तिर्की \
                   Minj=मिंज Kujur=कुजूर Bora/Borah=बोरा Barua/Baruah=बरुआ Kalita=कलिता Deka=डेका Gogoi=गोगोई Hazarika=हजारिका Saikia=सैकिया Talukdar=तालुकदार Medhi=मेधी \
                   Boro=बोरो Rabha=राभा Nath=नाथ Sangma=संगमा Manjhi=मांझी Srivastava/Shrivastava=श्रीवास्तव Saxena=सक्सेना Mathur=माथुर Bhatnagar=भटनागर Nigam=निगम \
                   Kushwaha=कुशवाहा Maurya=मौर्य Rajbhar=राजभर Nishad=निषाद Kashyap=कश्यप Vishwakarma/Bishwakarma=विश्वकर्मा Gautam=गौतम Jaiswal=जायसवाल Shukla=शुक्ला \
                   Dubey/Dube=दुबे Dwivedi=द्विवेदी Chaturvedi=चतुर्वेदी Upadhyay/Upadhyaya=उपाध्याय Ojha=ओझा Pathak=पाठक Awasthi=अवस्थी Bajpai/Vajpayee=वाजपेयी \
                   Dixit/Dikshit=दीक्षित Tripathi=त्रिपाठी Agnihotri=अग्निहोत्री Pandit=पंडित Rawat=रावत Negi=नेगी Bisht=बिष्ट Rana=राणा Chand=चंद Bhandari=भंडारी Tyagi=त्यागी \
                   Tomar=तोमर Bhadauria=भदौरिया Rajput=राजपूत Gurjar=गुर्जर Saini=सैनी Meena=मीणा Bairwa=बैरवा Kumawat=कुमावत Jangid=जांगिड़ Soni=सोनी Swami/Swamy=स्वामी \
                   Bishnoi=बिश्नोई Shekhawat=शेखावत Bhati=भाटी Panwar=पंवार Vyas=व्यास Purohit=पुरोहित Mali=माली Khatik=खटीक Dhakad=धाकड़ Malviya=मालवीय Patidar=पाटीदार \
                   Lodhi=लोधी Uikey=उइके Dhurve=धुर्वे Markam=मरकाम Netam=नेताम Dewangan=देवांगन Rathore=राठौर Agarwal/Aggarwal/Agrawal=अग्रवाल Garg=गर्ग Bansal=बंसल \
                   Goyal/Goel=गोयल Mittal=मित्तल Singhal=सिंघल Khandelwal=खंडेलवाल Maheshwari=माहेश्वरी Arora=अरोड़ा Khanna=खन्ना Kapoor/Kapur=कपूर Malhotra=मल्होत्रा Mehra=मेहरा \
                   Chopra=चोपड़ा Bhatia=भाटिया Sachdeva=सचदेवा Ahuja=आहूजा Chawla=चावला Batra=बत्रा Khurana=खुराना Kohli=कोहली Tandon=टंडन Wadhwa=वाधवा Grover=ग्रोवर Kalra=कालरा \
                   Dhawan=धवन Sood=सूद Malik=मलिक Dahiya=दहिया Hooda=हुड्डा Sangwan=सांगवान Bhardwaj/Bharadwaj=भारद्वाज Vashisht/Vashistha=वशिष्ठ Kaushik=कौशिक Puri=पुरी \
                   Advani=आडवाणी Lalwani=लालवानी Motwani=मोटवानी Naidu=नायडू Gowda/Gouda=गौड़ा Shetty=शेट्टी Hegde=हेगड़े Kamath/Kamat=कामत Pai=पाई Shenoy=शेनॉय \
                   Poojary/Poojari=पुजारी Hiremath=हिरेमठ Kumbar/Kumbhar=कुंभार Murthy/Moorthy=मूर्ति Raju=राजू Babu=बाबू Acharya/Achary=आचार्य Krishnan=कृष्णन \
                   Subramaniam/Subramanian/Subramanyam=सुब्रमण्यम Iyengar=अयंगर Nambiar=नांबियार Kurup=कुरुप Panicker/Panikar=पणिक्कर Warrier=वारियर \
                   Namboothiri/Namboodiri=नंबूतिरी Varghese=वर्गीज Thomas=थॉमस Mathew=मैथ्यू Joseph=जोसेफ George=जॉर्ज John=जॉन Jacob=जैकब Kurian=कुरियन Philip=फिलिप \
                   D'Souza/Dsouza/D_Souza=डिसूजा Fernandes=फर्नांडिस Rodrigues=रॉड्रिग्स Pinto=पिंटो D'Costa/Dcosta=डिकोस्टा Chettiar/Chetty=चेट्टियार Mudaliar=मुदलियार \
                   Gounder=गौंडर Nadar=नाडार Thevar=थेवर Naicker=नायकर Murugan=मुरुगन Selvam=सेल्वम Perumal=पेरुमल Goud=गौड Dasari=दासरी Karri=कर्री Bandi=बंडी Gaddam=गद्दाम \
                   Chintala=चिंतला Vemula=वेमुला Thota=तोटा Karki=कार्की Khadka=खड़का Basnet=बस्नेत KC/K.C.=के.सी. Poudel/Paudel=पौडेल Bhattarai=भट्टराई Khatri=खत्री \
                   Chhetri/Chettri=छेत्री Ghimire=घिमिरे Koirala=कोइराला Dahal=दाहाल Regmi=रेग्मी Subedi=सुवेदी Neupane=न्यौपाने Sapkota=सापकोटा Pokharel/Pokhrel=पोखरेल \
                   Dhakal=ढकाल Aryal=अर्याल Lama=लामा Sherpa=शेरपा Maharjan=महर्जन Tharu=थारू Pun=पुन Oli=ओली Budhathoki=बुढाथोकी Subba=सुब्बा Dissanayake=दिसानायके Herath=हेराथ \
                   Bandara=बंडारा Jayawardena/Jayawardene=जयवर्धने Gunawardena/Gunawardene=गुणवर्धने Wickramasinghe=विक्रमसिंघे Ranasinghe=रणसिंघे Jayasuriya=जयसूर्या \
                   Karunaratne=करुणारत्ने Ratnayake=रत्नायके Ekanayake=एकनायके Rajapaksa/Rajapakse=राजपक्षे Wijesinghe=विजेसिंघे Senanayake=सेनानायके Liyanage=लियानागे \
                   Weerasinghe=वीरसिंघे Mendis=मेंडिस Peiris/Pieris=पीरिस",
        stems: "Bala=बाल Chandra=चंद्र Dharma=धर्म Guna=गुण Jaya=जय Karuna=करुण Nanda=नंद Prema=प्रेम Raja=राज Rama=राम Siva=शिव Vira=वीर Krishna=कृष्ण Vijaya=विजय Deva=देव \
                Gopala=गोपाल Govinda=गोविंद Ganesha=गणेश Sundara=सुंदर Soma=सोम Surya=सूर्य Satya=सत्य Shankara=शंकर Ananda=आनंद Anantha=अनंत Padma=पद्म Selva=सेल्व Kumara=कुमार \
                Arumuga=अरुमुग Ratna=रत्न Loka=लोक Vishwa=विश्व Nithya=नित्य Gnana=ज्ञान Yoga=योग Thyaga=त्याग Naga=नाग Mahadeva=महादेव Venkata=वेंकट Srinivasa=श्रीनिवास \
                Sriranga=श्रीरंग Sridhara=श्रीधर Narasimha=नरसिंह Narayana=नारायण Rajendra=राजेंद्र Ranga=रंग Varada=वरद Vasudeva=वासुदेव Veda=वेद Kamala=कमल Kalyana=कल्याण \
                Amara=अमर Dhana=धन Kanaka=कनक Madhava=माधव Mukunda=मुकुंद Parama=परम Pushpa=पुष्प Swarna=स्वर्ण Vinayaka=विनायक Shanmuga=षण्मुग Basava=बसव Hanumantha=हनुमंत \
                Malla=मल्ल Linga=लिंग Eshwara=ईश्वर Siddha=सिद्ध Bhima=भीम Thimma=तिम्म Kanda=कंद Manjunatha=मंजुनाथ Raghava=राघव Keshava=केशव Mohana=मोहन Vasanta=वसंत \
                Harsha=हर्ष Arjuna=अर्जुन Bharata=भरत Lakshmana=लक्ष्मण Nagendra=नागेंद्र Mahendra=महेंद्र Surendra=सुरेंद्र Gajendra=गजेंद्र Jagadisha=जगदीश Channa=चन्न \
                Honna=होन्न Nanja=नंज Saravana=सरवन Ramesha=रमेश Suresha=सुरेश",
        endings: "krishnan=कृष्णन murthy=मूर्ति nathan=नाथन rajan=राजन singham=सिंघम sekaran=शेखरन sundaram=सुंदरम wardena=वर्धने ppa=प्पा iah=य्या chandran=चंद्रन swamy=स्वामी \
                  raj=राज raju=राजू kumar=कुमार lingam=लिंगम mani=मणि gopal=गोपाल raman=रामन das=दास dasan=दासन rao=राव reddy=रेड्डी gowda=गौड़ा naidu=नायडू pillai=पिल्लई \
                  sastry=शास्त्री sharma=शर्मा varma=वर्मा babu=बाबू prasad=प्रसाद ratnam=रत्नम palan=पालन balan=बालन seelan=शीलन devan=देवन nayakam=नायकम bhai=भाई ji=जी lal=लाल \
                  pal=पाल dev=देव nath=नाथ dutt=दत्त prakash=प्रकाश narayan=नारायण shankar=शंकर kant=कांत ni=ानी wat=ावत vanshi=वंशी pure=पुरे purkar=पुरकर nagarkar=नगरकर \
                  gaonkar=गांवकर puria=पुरिया singhe=सिंघे ratne=रत्ने",
        tail_per_mille: 450,
    },
    // No counts were at hand: clans and given names stand in their rough order of frequency.
    Culture {
        name: "sikh",
        origin: Origin::SouthAsian,
        weight: 16,
        language: "pa",
        script: "Latn",
        pattern: Pattern::Sikh,
        nationalities: &[("IN", 650), ("GB", 350)],
        male: "Gurpreet/Gurprit Harpreet/Harprit Jaswinder/Jasvinder Kulwinder/Kulvinder Sukhwinder/Sukhvinder Manjit/Manjeet Balwinder/Balvinder Gurmeet/Gurmit Jagdeep/Jagdip \
               Amarjit/Amarjeet Baljit/Baljeet Daljit/Daljeet Harjinder Inderjit/Inderjeet Jasbir/Jasvir Kuldeep/Kuldip Lakhbir/Lakhvir Narinder/Narender Parminder Ranjit/Ranjeet \
               Satnam Surjit/Surjeet Tejinder/Tajinder Upinder Gurdeep/Gurdip Mandeep/Mandip Sandeep/Sandip Amandeep/Amandip Manpreet/Manprit Jaspreet/Jasprit Rajinder/Rajender \
               Surinder/Surender Ravinder Paramjit/Paramjeet Charanjit/Charanjeet Jagjit/Jagjeet Jagtar Davinder/Devinder Balbir/Balvir Baldev Balraj Balwant Sukhdev Harbhajan \
               Hardeep/Hardip Harjit/Harjeet Harvinder/Harwinder Gurvinder/Gurwinder Gurcharan Gurdev Gurmukh Gurnam Mohinder/Mahinder Joginder Kulwant Kulbir Karamjit/Karamjeet \
               Jatinder/Jitender Jaspal Jaswant Avtar Ajit Amrik Darshan Gagandeep/Gagandip Sarabjit/Sarbjit Satwinder/Satvinder Sukhdeep/Sukhdip Bhupinder Bikramjit/Bikramjeet \
               Navdeep/Navdip Rupinder Maninder Tarsem Malkit/Malkiat Resham Nirmal Mohan Pritam Santokh Sohan Lakhwinder/Lakhvinder Gurbachan Gurbakhsh/Gurbax Gurjit/Gurjeet \
               Gurinder Gursharan Gurtej Gurjant Gurdial/Gurdyal Gurdas Gurlal Gurbir Gurjot Gursewak/Gursevak Gurkirat Gursimran Harbans Harcharan Hardev Hardial/Hardyal Harjot \
               Harkirat Harmeet/Harmit Harnek Harpal Harinder Harman Harmandeep Harmanpreet Harnam Harsimran Jagraj Jagroop/Jagrup Jagmohan Jaskaran Jasdeep/Jasdip Jasmeet/Jasmit \
               Jarnail Jora Jugraj Kamaljit/Kamaljeet Kanwaljit/Kanwaljeet Karnail Kartar Karan Karanveer/Karanvir Karanjit Kashmir Kehar Kewal Kirpal Kuljit/Kuljeet Labh \
               Lovepreet Lal Major Makhan Manmohan Mewa Mukhtiar Nachhattar Nirvair Navjot Navtej Onkar/Omkar Pargat Paramvir/Paramveer Parkash Piara/Pyara Prabhjot Pritpal \
               Prithipal Puran Rachhpal/Rashpal Rajdeep Rajvir/Rajveer Rajwinder/Rajvinder Ramandeep Randeep Randhir Ranbir Ratan Sadhu Sahib Sarwan Satinder Satpal Satvir \
               Satwant Sewa Shamsher Sher Sucha Sukhbir/Sukhvir Sukhchain Sukhjinder Sukhjit/Sukhjeet Sukhpal Sukhpreet Sukhraj Sulakhan Surat Surjan Swaran Talwinder Tara \
               Tarlochan/Tirlochan Tej Teja Ujagar Udham Yadwinder/Yadvinder Zora Zorawar Ajaib Ajmer Amar Amrinder/Amarinder Amritpal Arjan Arshdeep Atma Bachittar Bahadur \
               Baldeep Balkar Basant Beant Bhag Bhagat Bhajan Birinder Buta/Boota Chamkaur Chanan Charan Dalbir Dalip Dalwinder Darbara Didar/Deedar Dharam Dilbag/Dilbagh \
               Dilpreet Dilraj Fateh Fauja Gian/Gyan Gulzar Nihal Nishan Nazar Mehar Mangal Milkha Ekam Angad Jaideep Ishar Inder Inderpal Iqbal Mandhir Niranjan Pal Sunny",
        female: "Manpreet/Manprit Jaspreet/Jasprit Amandeep/Amandip Rajwinder/Rajvinder Paramjit/Paramjeet Gurpreet/Gurprit Harpreet/Harprit Simran/Simranjit Kiranjit/Kiranjeet \
                 Navdeep/Navdip Ravinder Sandeep/Sandip Sukhjit/Sukhjeet Gurdeep/Gurdip Harleen Jasleen Kirandeep Loveleen Mandeep/Mandip Prabhjot Rupinder Sarbjit/Sarabjit \
                 Satwinder/Satvinder Surinder Taranjit Varinder Baljit/Baljeet Balwinder/Balvinder Jaswinder/Jasvinder Kulwinder/Kulvinder Sukhwinder/Sukhvinder Manjit/Manjeet \
                 Amarjit/Amarjeet Kamaljit/Kamaljeet Harjit/Harjeet Harjinder Jasbir/Jasvir Kuldeep/Kuldip Surjit/Surjeet Gurmeet/Gurmit Gurjit/Gurjeet Parminder Narinder \
                 Ranjit/Ranjeet Daljit/Daljeet Charanjit/Charanjeet Davinder/Devinder Bhupinder Inderjit/Inderjeet Jatinder Karamjit/Karamjeet Kulwant Mohinder/Mahinder Nirmal \
                 Rajinder Ramandeep Satnam Sukhdeep/Sukhdip Gagandeep/Gagandip Gurvinder Lakhwinder Harbans Harvinder Jasmine/Jasmin Navjot Navneet Pawandeep Swaran \
                 Tejinder/Tajinder Veerpal/Virpal Gurbachan Gurcharan Gurdev Gurdial Gurinder Gurkiran Gurkirat Gurleen Gurlin Gurnoor Gursharan Gursimran Gurveen Harbhajan \
                 Hardeep/Hardip Hardev Harinder Harmeet/Harmit Harman Harmandeep Harmanpreet Harnoor Harsimran Harsimrat Ishpreet Jagdeep/Jagdip Jagdish Jagir Jagjit/Jagjeet \
                 Jagwinder Jasdeep Jasmeet Jaspal Jaswant Jeet/Jit Joginder Jyoti Kanwaljit Karanjit Kartar Khushpreet Kiran Kiranpreet Komal Komalpreet Kulbir Kuljit/Kuljeet \
                 Lakhbir Lovedeep Lovejot Lovepreet Malkit Maninder Manjinder Manjot Manmeet Mohanjit Mukhtiar Navpreet Navreet Nimrat Nirmaljit Noor Parkash Parneet \
                 Pavanjit/Pawanjit Pinky Prabhdeep Prabhleen Preet Preeti Pritam Rajbir Rajdeep Rajpreet Rajvir Raman Ramanjit Ramanpreet Resham Rimpi/Rimpy Satinder Satpal \
                 Satvir Satwant Savinder Sharandeep Sharanjit Simarjit Simranpreet Sonia Sukhbir Sukhdev Sukhjinder Sukhmani Sukhminder Sukhpal Sukhpreet Sukhraj Sukhvir Sukhwant \
                 Swaranjit Taranpreet Tarlochan Tej Tripat Upinder Virinder Amanjot Amanpreet Amardeep Amarpreet Amrit Amritpal Amritpreet Anmol Arshdeep Arshpreet Avneet Ajit \
                 Bachan Balbir Baldev Baljinder Balwant Basant Beant Bhagwant Bhajan Chanan Chanchal Charan Chhinder/Chinder Dalbir Dalwinder Darshan Dilpreet Dilraj Gagan Gian \
                 Hansdeep Mehar Mehtab Nihal Roop/Rup Seerat Sehaj Sumanpreet",
        surnames: "Gill Sandhu/Sandhoo Sidhu/Sidhoo Dhillon/Dhilon Dhaliwal/Dhariwal Grewal/Garewal Brar Johal/Johl Bains/Baines Mann/Maan Rai Sahota Atwal/Athwal Saini Sangha \
                   Bhatti Virk Randhawa/Randhava Purewal Hayer/Hayre Chahal/Chahil Toor Uppal Khaira/Khera Cheema/Chima Dosanjh/Dosanj Hundal Kang Sekhon Bhullar Aulakh/Aujla \
                   Deol Basra Bajwa Samra Sanghera Nijjar Kahlon Mahal Malhi/Mahli Heer/Hir Dhanoa Dhindsa Dhesi Dhami Shergill/Shergil Takhar Pannu Thind Tiwana Sohal Sohi \
                   Ghuman Goraya Buttar Boparai Batth/Bath Bhangu Padda Nagra Minhas Mangat Mander Kooner/Kuner Kandola Kalirai Kaler Janda Jhutti/Jhutty Hothi Hans Gosal Garcha \
                   Gidda Dulai Dhanda Chhina/China Chattha/Chatha Bal Badesha Bassi/Basi Panesar Virdi/Virdee Matharu Bhogal Birdi Sagoo/Saggu Sehmbi/Sembhi Bhamra/Bhambra Kalsi \
                   Jandu Channa/Chana Dhanjal Degun Ghataura/Ghatora Hunjan Kundi Lota Manku Marwaha Mudhar Nandra Phull Plaha Rayat/Riyat Roopra/Rupra Rooprai/Ruprai \
                   Seehra/Sehra Sokhi Soor Saund/Sond Thethy/Thethi Sian Ubhi Rehal Gahir Hanspal Jabbal Bansal Ahluwalia/Walia Arora Bedi Sodhi Chawla Kohli Sethi Khurana Bindra \
                   Sahni/Sawhney Chadha Kapoor Malhotra Narang Oberoi Suri Talwar Makkar Anand Bhatia Gandhi Grover Kalra Lamba Luthra Monga Puri Sachdeva Sarna Wadhwa Bangar \
                   Badhan Badwal Badyal Banga Banwait Bagri Benning Bhandal Bhangal Bharaj Bhathal Bhinder Bisla Bolina Chauhan/Chohan Chumber Daroch Dhadda Dhadwal Dhinsa Dhugga \
                   Duhra Gahunia Gakhal Gandham Gurm Hansra Hara Jagdev Jagpal Jakhu Jassal Jassi Jawanda Jhaj/Jhajj Jhally/Jhalli Kailey Kainth Kalkat Karwal Khakh Khangura \
                   Khatkar Khela Khosa Kler Kular/Kullar Lalli/Lally Landa Lehal Lidder/Lidhar Litt Lohia Mahey/Mahay Manj Mattu Mehat Mehmi Mundi Nahal Nahl Otal/Uttal Pabla \
                   Pahal Panaich Parhar Parmar Pooni/Puni Powar Punia Purba Rakkar Rakhra Rana Ranu Rattan Saggar Sahi Sandher Sappal Saran/Sran Saroya Shoker/Shokar Sihota Sivia \
                   Somal Sooch Sunner Tatla Thandi Thiara Tung Waraich/Warraich",
        stems: "Ram Gobind Kishan Fateh Sher Jagat Amar Rai Sultan Nur Jalal Kartar Anand Hargobind Kirat Mukt Nihal Lakh Bhag Dhan Man Dal Sant Mehar Nanak Sahib Daulat Lal Hari \
                Jodh Karam Gurdas Baz Rattan Moti Sham Shah Raj Bahadur Jai Bal Dev Dharam Gulab Hakim Ishar Jawahar Kahan Khushal Mangal Mohan Nawab Partap Pind Prem Sadh Sangat \
                Sardar Sundar Tara Uttam Wazir",
        endings: "pur puri puria pura garh garhia wal wala walia kot kotia sar sari nagar",
        tail_per_mille: 150,
    },
];
