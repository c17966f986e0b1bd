//! East Asian names.

use super::culture::{Culture, Origin, Pattern};

/// Cultures of this file.
pub(super) const CULTURES: &[Culture] = &[
    // Surnames: Ministry of Public Security, 2007 (the order, and the shares of the first three), and shares among the
    // Han as widely quoted (the next seven).
    Culture {
        name: "chinese",
        origin: Origin::Chinese,
        weight: 34,
        language: "zh",
        script: "Hani",
        pattern: Pattern::Chinese,
        nationalities: &[("CN", 800), ("HK", 80), ("TW", 40), ("MY", 50), ("SG", 30)],
        // Characters of given names: the second character comes from either list.
        male: "Ming=明 Wen=文 Guo=国 Hua=华 Jian=建 Jun=军 Ping=平 Wei=伟 Zhi=志 Hai=海 Qiang=强 Yong=永 Xiao=小 Lin=林 De=德 Jin=金 Cheng=成 Dong=东 Sheng=生 Chun=春 Jie=杰 \
               Feng=峰 Guang=光 Yong=勇 Rong=荣 Bo=波 Qing=清 Tao=涛 Qing=庆 Hui=辉 Long=龙 Xin=新 Yun=云 Xue=学 Xiang=祥 Fu=福 Yu=玉 Zhen=振 Zhong=忠 Hong=宏 Gang=刚 Bao=宝 \
               Jun=俊 Fei=飞 Chao=超 Bin=斌 Peng=鹏 Hao=浩 Lei=磊 Yu=宇 Jia=家 Liang=良 Xing=兴 Shi=世 Li=立 Jiang=江 Liang=亮 Hong=洪 Tian=天 Fu=富 Ya=亚 Chang=长 Yuan=元 Xin=鑫 \
               Gen=根 Quan=全 Yi=义 Song=松 Sheng=胜 Zi=子 Zheng=正 Xiao=晓 Li=利 Min=民 You=友 Gui=贵 Ren=仁 Ji=继 Shan=山 Shui=水 Shu=树 Cai=才 An=安 Wu=武 Ze=泽 Kai=凯 Jian=健 \
               Xu=旭 Wang=旺 Bo=博 Rui=瑞 Chang=昌 Xian=贤 Wei=维 Shao=少 Zong=宗 Da=大 Chuan=传 Guang=广 Wan=万 Shuang=双 Shun=顺 Xi=喜 Xing=星 Zhi=智 Fang=方 Chao=朝 Zhong=中 \
               Fa=发 Pei=培 Yang=洋 Yang=阳 Qin=勤 Shan=善 Wei=卫 Feng=锋 Jin=锦 Shao=绍 Bao=保 Xian=先 Quan=权 Yan=岩 Chen=晨 Heng=恒 Si=思 Yi=毅 Kang=康 Ning=宁 Dong=冬 Bing=冰 \
               Bin=彬 Xuan=轩 Xiang=翔 Hao=豪 Kun=坤 Lian=连 Jia=嘉 Zhe=哲 Yao=耀 Qi=启 Jia=佳 Yuan=远 Hao=昊 Le=乐 Yi=益 Yun=运 Jia=加 Ben=本 Kai=开 Fa=法 He=和 Dao=道 Xiao=孝 \
               Ke=克 Jin=进 Lei=雷 Rui=锐 Bing=炳 Han=汉 Jing=景 Zhan=占 Shang=尚 Dian=殿 Shi=石 Tian=田 Mu=木 Tu=土 He=河 Chuan=川 Yue=跃 Gang=钢 Tie=铁 Ming=铭 Hang=航 Fan=帆 \
               Shuai=帅 Xiong=雄 Xun=勋 Kun=昆 Nan=楠 Sen=森 Tong=桐 Jun=骏 Yi=逸 Hao=皓 Rui=睿 Zi=梓 Cheng=诚 Xin=信 Li=礼 Ting=廷 Yan=延 Jing=敬 En=恩 Huai=怀 Cheng=承 Xiu=修 \
               Shi=仕 Lun=伦 You=佑 Jian=俭 Ru=儒 Zhao=兆 Bing=兵 Guan=冠 Jian=剑 Li=力 Gong=功 Qian=千 Sheng=升 Nan=南 Zhuo=卓 Hou=厚 Ji=吉 Xiang=向 Jun=君 Cheng=城 Tang=堂 \
               Qi=奇 Shou=守 Ding=定 Kuan=宽 Yao=尧 Yue=岳 Ling=岭 Wei=巍 Shi=师 Bang=帮 Nian=年 Hong=弘 Yan=彦 Biao=彪 Zheng=征 Qi=旗 Ang=昂 Xian=显 Jin=晋 You=有 Lai=来 Bai=柏 \
               Dong=栋 Pei=沛 Quan=泉 Run=润 Yuan=渊 Yuan=源 Bin=滨 Yan=炎 Wei=炜 Huan=焕 Zhao=照 Yu=煜 Xi=熙 Qi=琦 Fu=甫 Chang=畅 Sheng=盛 Shuo=硕 Zu=祖 Lu=禄 Ke=科 Cheng=程 \
               Zhang=章 Qun=群 Han=翰 Cong=聪 Chen=臣 Mao=茂 Hu=虎 Qian=谦 Ying=迎 Da=达 Bang=邦 Zhong=钟 Yin=银 Xi=锡 Zhen=镇 Yu=雨 Zhen=震 Tao=韬 Jing=靖 Kui=魁 Ming=鸣 Hong=鸿 \
               Lin=麟 Qi=齐",
        female: "Ying=英 Xiu=秀 Li=丽 Yu=玉 Hua=华 Hong=红 Lan=兰 Fang=芳 Mei=梅 Yan=燕 Zhen=珍 Xia=霞 Yan=艳 Feng=凤 Ping=萍 Jing=静 Juan=娟 Chun=春 Min=敏 Gui=桂 Qin=琴 Yun=云 \
                 Xiang=香 Na=娜 Ting=婷 Ling=玲 Lian=莲 Mei=美 Hui=慧 Xiao=晓 Xue=雪 Xiao=小 Rong=荣 Hua=花 Qiong=琼 Fen=芬 Jin=金 Ping=平 Cui=翠 Wen=文 Shu=淑 Jia=佳 Ying=颖 \
                 Ya=雅 Li=莉 Qing=清 Yue=月 Ju=菊 Jie=洁 Su=素 Ya=亚 Qiao=巧 Ai=爱 Wan=婉 Si=思 Xin=欣 Ying=莹 Lin=琳 Cai=彩 Rong=蓉 Qian=倩 Yi=怡 Yu=雨 Xuan=萱 Lei=蕾 Jing=晶 \
                 Meng=梦 Qiu=秋 Zhu=珠 Rui=瑞 Qun=群 Yin=银 Qing=庆 Wei=薇 Chan=婵 E=娥 Lu=璐 Yao=瑶 Yuan=媛 Ning=宁 Qian=茜 Fei=菲 Dan=丹 Dong=冬 Miao=苗 Qing=青 Jun=君 Hui=惠 \
                 Xuan=璇 Shi=诗 Han=涵 Zi=子 Zi=梓 Ke=可 Liu=柳 Ye=叶 Xin=馨 Yan=妍 Yue=悦 Qi=琪 Bei=蓓 Lu=露 Bing=冰 Nan=楠 Ru=如 Jia=嘉 Jia=家 Jiao=娇 Mei=妹 Jiao=姣 Shan=姗 \
                 Jie=婕 Mei=媚 Chang=嫦 Yan=嫣 Tong=彤 Xin=心 Nian=念 Yi=意 Xin=新 Chen=晨 Qing=晴 Jing=景 Man=曼 Hui=会 Zhi=枝 Tao=桃 Ying=樱 Huan=欢 Hai=海 Ying=滢 Ling=灵 \
                 Mei=玫 Shan=珊 Ke=珂 Jun=珺 Qi=琦 Ying=瑛 Yu=瑜 Jin=瑾 Tian=甜 Ying=盈 Zhen=真 Bi=碧 Zhu=竹 Xiao=笑 Fen=粉 Zi=紫 Chun=纯 Xi=细 Wei=维 Qi=绮 Yu=羽 Yi=艺 Zhi=芝 \
                 Qin=芹 Yun=芸 Su=苏 Ruo=若 Ru=茹 He=荷 Sha=莎 Jing=菁 Ling=菱 Man=蔓 Rui=蕊 Hui=蕙 Hong=虹 Die=蝶 Nuo=诺 Zhen=贞 Xian=贤 Gui=贵 Sai=赛 Ying=迎 Lian=连 Yu=钰 \
                 Jin=锦 Yan=雁 Wen=雯 Shuang=霜 Yun=韵 Yan=颜 Fei=飞 Li=黎 Dai=黛 Shu=姝 Di=娣 Ni=妮 Miao=妙 Hao=好 Xian=仙 Jun=俊 Ling=伶 Li=利 Shuang=双 Yuan=圆 Yuan=园 Jing=婧 \
                 Zi=姿 Yi=宜 Rong=容 Xi=希 Yi=忆 Ci=慈 Xin=昕 Han=晗 Chu=楚 Ge=歌 Yu=毓 Qin=沁 Qi=淇 Xiang=湘 Xiao=潇 Shuang=爽",
        surnames: "Wang/Wong=王:725 Li/Lee=李:719 Zhang/Chang/Cheung=张:683 Liu/Lau/Low=刘:538 Chen/Chan/Tan=陈:453 Yang/Yeung=杨:308 Zhao/Chiu/Chao=赵:229 Huang/Wong/Ng=黄:223 \
                   Zhou/Chow/Chou=周:212 Wu/Ng=吴:205 Xu/Hsu/Tsui=徐 Sun/Suen=孙 Ma/Mah=马 Zhu/Chu=朱 Hu/Woo=胡 Guo/Kwok/Kuo=郭 He/Ho=何 Gao/Ko/Kao=高 Lin/Lam/Lim=林 \
                   Luo/Lo/Law=罗 Zheng/Cheng=郑 Liang/Leung=梁 Xie/Tse/Hsieh=谢 Song/Sung=宋 Tang/Tong=唐 Xu/Hui=许 Han/Hon=韩 Feng/Fung=冯 Deng/Tang=邓 Cao/Tso=曹 Peng/Pang=彭 \
                   Zeng/Tsang=曾 Xiao/Siu=肖 Tian/Tin=田 Dong/Tung=董 Yuan/Yuen=袁 Pan/Poon=潘 Yu=于 Jiang/Chiang=蒋 Cai/Choi/Tsai=蔡 Yu/Yue/Yee=余 Du/To=杜 Ye/Yip/Yeh=叶 \
                   Cheng/Ching=程 Su/So=苏 Wei/Ngai=魏 Lu/Lui=吕 Ding/Ting=丁 Ren/Yam=任 Shen/Shum=沈 Yao/Yiu=姚 Lu/Lo=卢 Jiang/Keung=姜 Cui/Tsui=崔 Zhong/Chung=钟 Tan/Tam=谭 \
                   Lu=陆 Wang=汪 Fan=范 Jin/Kam=金 Shi/Shek=石 Liao=廖 Jia/Ka=贾 Xia=夏 Wei=韦 Fu=付 Fang/Fong=方 Bai=白 Zou=邹 Meng/Mang=孟 Xiong=熊 Qin=秦 Qiu/Yau=邱 Jiang=江 \
                   Yin/Wan=尹 Xue/Sit=薛 Yan/Yim=闫 Duan/Tuen=段 Lei=雷 Hou/Hau=侯 Long=龙 Shi=史 Tao=陶 Li=黎 He=贺 Gu/Koo=顾 Mao/Mo=毛 Hao=郝 Gong/Kung=龚 Shao=邵 Wan=万 \
                   Qian=钱 Yan=严 Qin=覃 Wu=武 Dai/Tai=戴 Mo/Mok=莫 Kong=孔 Xiang/Heung=向 Tang=汤 Chang=常 Fu=傅 Wen/Man=文 Dai=代 Lai=赖 Hong=洪 Qiao/Kiu=乔 Yi=易 Kang=康 \
                   Wen=温 Shi=施 Niu/Ngau=牛 Fan=樊 Ge=葛 Xing/Ying=邢 An=安 Qi/Chai=齐 Wu=伍 Pang=庞 Yan=颜 Ni=倪 Zhuang/Chong=庄 Nie/Nip=聂 Zhang=章 Lu=鲁 Yue=岳 Zhai/Chak=翟 \
                   Yin=殷 Zhan/Chim=詹 Shen=申 Ou/Au=欧 Geng=耿 Guan/Kwan=关 Lan=兰 Jiao=焦 Yu=俞 Zuo=左 Liu=柳 Gan=甘 Zhu=祝 Bao/Pau=包 Ning=宁 Shang/Sheung=尚 Fu=符 Shu=舒 \
                   Ruan=阮 Ke/Or=柯 Ji=纪 Mei/Mui=梅 Tong=童 Ling=凌 Bi=毕 Shan=单 Ji=季 Pei/Pui=裴 Huo/Fok=霍 Xiao=萧 Tu=涂 Cheng=成 Miao/Miu=苗 Gu=谷 Sheng/Shing=盛 Qu/Kuk=曲 \
                   Weng/Yung=翁 Ran=冉 Luo=骆 Lan=蓝 Lu=路 You=游 Xin/San=辛 Jin=靳 Ouyang/Au-Yeung/Ou_Yang=欧阳 Guan=管 Chai=柴 Meng=蒙 Bao=鲍 Hua/Wah=华 Yu=喻 Qi=祁 Pu/Po=蒲 \
                   Fang=房 Teng=滕 Qu=屈 Rao=饶 Xie=解 Mou/Mau=牟 Ai=艾 You=尤 Yang=阳 Shi=时 Mu/Muk=穆 Nong=农 Si/Sze=司 Zhuo/Cheuk=卓 Gu=古 Ji=吉 Miao=缪 Jian/Kan=简 Che=车 \
                   Xiang=项 Lian=连 Lu=芦 Mai=麦 Chu=褚 Lou=娄 Dou/Tau=窦 Qi=戚 Cen=岑 Jing=景 Dang=党 Gong=宫 Fei=费 Bu=卜 Leng=冷 Yan=晏 Xi=席 Wei=卫 Mi=米 Bai=柏 Zong=宗 Qu=瞿 \
                   Gui/Kwai=桂 Quan=全 Tong=佟 Ying=应 Zang=臧 Min=闵 Gou=苟 Wu=邬 Bian=边 Bian=卞 Ji=姬 Shi=师 He=和 Qiu=仇 Luan=栾 Sui=隋 Shang=商 Diao/Tiu=刁 Sha/Sa=沙 \
                   Rong/Wing=荣 Wu=巫 Kou=寇 Sang=桑 Lang=郎 Zhen=甄 Cong=丛 Zhong=仲 Yu=虞 Ao=敖 Gong=巩 Ming=明 She=佘 Chi=池 Zha/Cha=查 Ma=麻 Yuan=苑 Chi=迟 Kuang/Kwong=邝 \
                   Guan=官 Feng=封 Tan=谈 Kuang=匡 Ju=鞠 Hui=惠 Jing=荆 Ji=冀 Yu=郁 Xu=胥 Ban=班 Chu=储 Yuan=原 Li=栗 Yan=燕 Chu=楚 Yan=鄢 Lao=劳 Chen=谌 Xi=奚 Pi=皮 Xian=冼 \
                   Lin=蔺 Lou=楼 Pan=盘 Man=满 Wen=闻 Li=厉 Yi=伊 Tong=仝 Ou=区 Situ/Szeto/Seto=司徒 Shangguan/Sheung-Kwun=上官 Zhuge=诸葛 Sima=司马 Huangfu=皇甫 Linghu=令狐 \
                   Yan=阎 E/Ngo=鄂 Piao=朴 Hua=花 Quan=权 Tu=屠 Lian=廉 Di=狄 Rong=容 Chao=晁 Gu=辜 Qiu=裘 Tai=邰 Na=那 Yuchi=尉迟 Murong=慕容 Duanmu=端木",
        stems: "",
        endings: "",
        tail_per_mille: 0,
    },
    // Surnames: Statistics Korea, census of 2000; syllables of given names: candidates in local elections, born since
    // 1964 (National Election Commission).
    Culture {
        name: "korean",
        origin: Origin::Korean,
        weight: 10,
        language: "ko",
        script: "Hang",
        pattern: Pattern::Korean,
        nationalities: &[("KR", 900), ("KP", 60), ("US", 40)],
        male: "Young/Yeong=영:365 Sung/Seong=성:343 Soo/Su=수:324 Ho=호:300 Jin/Chin=진:268 Hyun/Hyeon=현:255 Yong/Ryong=용:255 Jong/Chong=종:245 Jae/Jay=재:238 Seok/Suk=석:234 \
               Ki/Gi=기:232 Jung/Jeong=정:227 Chul/Cheol=철:227 Sang=상:223 Dong/Tong=동:210 Won=원:174 Byung/Byeong=병:161 Kyung/Gyeong=경:159 Tae=태:157 Kyu/Gyu=규:157 \
               Woo/U=우:146 Seung=승:144 Hoon/Hun=훈:139 Chang=창:139 Hwan=환:133 Min=민 Jun/Joon=준 Ji/Jee=지 Hee/Hui=희 Seo/Suh=서 In=인 Joo/Ju=주 Yoon/Yun=윤 Kwang/Gwang=광 \
               Sik/Shik=식 Hyung/Hyeong=형 Dae=대 Myung/Myeong=명 Han=한 Chan=찬 Do=도 Keun/Geun=근 Il=일 Wook/Uk=욱 Sun/Seon=선 Moon/Mun=문 Bin=빈 Gun/Geon=건 Yeon/Yun=연 \
               Hyuk/Hyeok=혁 Ha=하 Eun=은 Bum/Beom=범 Joong=중 Hong=홍 Gil=길 Bong=봉 Sup/Seop=섭 Man=만 Se=세 Kyun/Gyun=균 Si/Shi=시 Hak=학 Kook/Guk=국 Duk/Deok=덕 Nam=남 Wan=완 \
               Koo/Gu=구 Yul/Yeol=열 Woong/Ung=웅 Taek=택 Hyo=효 Soon/Sun=순 Woon/Un=운 Kwon/Gwon=권 Kwan/Gwan=관 Doo/Du=두 Hae=해 Kang=강 Je=제 Hun/Heon=헌 Shin/Sin=신 Ik=익 \
               Bae=배 Moo/Mu=무 Pil=필 Eui/Ui=의 Chun/Cheon=천 Hwa=화 Bok=복 Baek/Paik=백 Rae=래 Mo=모 Yul=율 Hoo/Hu=후 Ye=예 Pyo=표 Yi/I=이 Oh/O=오 Yoo/Yu=유 Jang=장 \
               Choong/Chung=충 Yang=양 Sam=삼 Jo=조 Choon/Chun=춘 Ok=옥 Gon/Kon=곤 Gap/Kap=갑 Heung=흥 Noh/No=노 Bo=보 Chae=채 Hoe=회 Kyo/Gyo=교 Boo/Bu=부 Deuk=득 Dal=달 Ryong=룡 \
               Rak=락 Eung=응 Don=돈 An=안 Haeng=행 Ryul/Ryeol=렬 Pyung/Pyeong=평 Kye/Gye=계 On=온 San=산 Sol=솔 Gyeol/Kyul=결 Dam=담 Yup/Yeop=엽 Jik=직 Mok=목",
        female: "Mi/Mee=미:696 Young/Yeong=영:617 Jung/Jeong=정:612 Hee/Hui=희:612 Sook/Suk=숙:606 Kyung/Gyeong=경:595 Eun=은:436 Soon/Sun=순:334 Sun/Seon=선:328 \
                 Hyun/Hyeon=현:323 Hye/Hae=혜:260 Jin/Chin=진:221 Ja=자:198 Joo/Ju=주:198 Yeon/Yun=연:198 Ok=옥:193 Hwa=화:187 Soo/Su=수:187 Ah/A=아:170 Ji/Jee=지:164 \
                 Yoon/Yun=윤:147 Sung/Seong=성:125 Myung/Myeong=명:102 Min=민:102 Ae=애:102 Yoo/Yu=유 Seo/Suh=서 Na/Nah=나 In=인 Seung=승 Won=원 So=소 Bo=보 Ran=란 Ha=하 Ra=라 \
                 Hae=해 Hyang=향 Im=임 Rye=례 Keum/Geum=금 Jae/Jay=재 Shim/Sim=심 Yi/I=이 Bin=빈 Ye=예 Chae=채 Se=세 Choon/Chun=춘 Bok=복 Nam=남 Ri=리 Da=다 Ga/Ka=가 Duk/Deok=덕 \
                 Shin/Sin=신 Sang=상 Boon=분 Ki/Gi=기 Yang=양 Hyo=효 Song=송 Yong/Ryong=용 Gwi/Kwi=귀 Tae=태 Dong/Tong=동 Jong/Chong=종 Moon/Mun=문 Gil=길 Hong=홍 Hyung/Hyeong=형 \
                 Kyu/Gyu=규 Rin=린 Seul=슬 Byul/Byeol=별 Sol=솔 Yul=율 Do=도 Si/Shi=시 Ho=호 An=안 Sil=실 Jum/Jeom=점 Ryeon=련 Mal=말 Wol=월 Nyeo=녀 Cho=초 Dan=단 Bong=봉 Mae=매 \
                 Nan=난 Oe=외 Haeng=행 Sam=삼 Seok/Suk=석 Woo/U=우 Han=한 Il=일 Woon/Un=운 Hoon/Hun=훈 Jo=조 Wan=완 Dam=담 Rim=림 Bom=봄 Reum=름 Yeo=여 Bi=비 Ram=람 Rang=랑 \
                 Oh/O=오 On=온 San=산",
        surnames: "Kim/Gim=김:2158 Lee/Yi/Rhee/I=이:1478 Park/Pak/Bak=박:847 Jung/Jeong/Chung=정:485 Choi/Choe=최:472 Cho/Jo=조:293 Kang/Gang=강:254 Yoon/Yun=윤:206 \
                   Jang/Chang=장:205 Shin/Sin=신:198 Yoo/Yu/You=유:178 Lim/Im/Rim=임:160 Han=한:156 Oh/O=오:154 Seo/Suh=서:151 Jeon/Chun/Jun=전:150 Kwon/Gwon=권:142 \
                   Hwang/Whang=황:140 Song=송:139 Ahn/An=안:139 Hong=홍:113 Yang/Ryang=양:105 Ko/Go/Koh=고:95 Moon/Mun=문:93 Son/Sohn=손:90 Bae/Pae=배:81 Baek/Paik=백:76 \
                   Heo/Hur/Huh=허:65 Nam=남:56 Shim/Sim=심:55 Ryu/Ryoo=류:48 Noh/Roh/No=노 Ha=하 Joo/Ju/Chu=주 Kwak/Gwak=곽 Sung/Seong=성 Cha=차 Koo/Gu/Ku=구 Woo/U=우 Na/Ra=나 \
                   Min=민 Jin/Chin=진 Ji/Chi=지 Um/Eom=엄 Won=원 Chae/Chai=채 Byun/Byeon=변 Chun/Cheon=천 Bang/Pang=방 Kong/Gong=공 Hyun/Hyeon=현 Ham/Hahm=함 Yeo/Yuh=여 \
                   Yum/Yeom=염 Choo/Chu=추 Do=도 Seok/Suk=석 So=소 Seol/Sul=설 Sun/Seon=선 Ma=마 Gil=길 Yeon/Youn=연 Wi/Wee=위 Pyo=표 Myung/Myeong=명 Ki/Gi=기 Ban/Pan=반 Wang=왕 \
                   Keum/Geum=금 Ok=옥 Yook/Yuk=육 In=인 Maeng=맹 Je/Jae=제 Mo=모 Namkoong/Namgung=남궁 Tak=탁 Kook/Guk=국 Eo/Uh=어 Eun=은 Pyun/Pyeon=편 Ra=라 Yong=용 Ye=예 \
                   Kyung/Gyeong=경 Bong=봉 Sa=사 Boo/Bu=부 Hwangbo=황보 Ka/Ga=가 Bok=복 Tae=태 Mok=목 Hyung/Hyeong=형 Kye/Gye=계 Pi=피 Doo/Du=두 Kam/Gam=감 Eum=음 Bin=빈 Dong=동 \
                   On=온 Ho=호 Bum/Beom=범 Jwa=좌 Jegal=제갈 Sagong=사공 Sunwoo/Seonu=선우 Paeng=팽 Kan/Gan=간 Sang=상 Si/Shi=시 Gal/Kal=갈 Kyun/Gyeon=견 Dang=당 Seomun=서문 \
                   Hwa=화 Chang=창 Ong=옹 Dan=단 Seung=승 Dokgo/Dokko=독고",
        stems: "",
        endings: "",
        tail_per_mille: 0,
    },
    // All names: hoten.org, samples of 241,000 persons in Ho Chi Minh City (the first two surnames) and 207,000 in Đắk
    // Lắk.
    Culture {
        name: "vietnamese",
        origin: Origin::Vietnamese,
        weight: 45,
        language: "vi",
        script: "Latn",
        pattern: Pattern::Vietnamese,
        nationalities: &[("VN", 980), ("GB", 20)],
        male: "Tuấn/Tuan:271 Hoàng/Hoang:246 Huy:223 Anh:205 Hiếu/Hieu:199 Hùng/Hung:198 Nam:198 Sơn/Son:190 Đức/Duc:188 Dũng/Dung:170 Thành/Thanh:162 Đạt/Dat:156 Cường/Cuong:156 \
               Long:155 Trung:155 Hải/Hai:142 Nguyên/Nguyen:140 Thắng/Thang:140 Minh:131 Duy:115 Tiến/Tien:114 Quang:111 Phúc/Phuc:105 Trường/Truong:102 Vũ/Vu Tài/Tai Toàn/Toan \
               Hưng/Hung Tùng/Tung Bình/Binh Phong Khánh/Khanh Quân/Quan Bảo/Bao Linh Dương/Duong Lâm/Lam Vinh Nghĩa/Nghia Mạnh/Manh Việt/Viet Thịnh/Thinh Hòa/Hoa Tâm/Tam \
               Hiệp/Hiep Tân/Tan Phú/Phu Phương/Phuong Thiện/Thien Thái/Thai Tú/Tu Nhật/Nhat Công/Cong Kiên/Kien Thanh Sang Hậu/Hau Quý/Quy An Phước/Phuoc Quốc/Quoc Ngọc/Ngoc \
               Nhân/Nhan Vương/Vuong Khoa Trí/Tri Lộc/Loc Thuận/Thuan Chiến/Chien Trọng/Trong Giang Tín/Tin Phát/Phat Đại/Dai Thông/Thong Đông/Dong Phi Chung Lợi/Loi Quyền/Quyen \
               Luân/Luan Khải/Khai Hoàn/Hoan Thiên/Thien Danh Thọ/Tho Kiệt/Kiet Lực/Luc Khang Quyết/Quyet Thạch/Thach Văn/Van Cảnh/Canh Hiền/Hien Hào/Hao Tình/Tinh Thương/Thuong \
               Định/Dinh Chính/Chinh Hà/Ha Xuân/Xuan Khôi/Khoi Đăng/Dang Lượng/Luong Viễn/Vien Hợp/Hop Thức/Thuc Tường/Tuong Sinh Tuyên/Tuyen Ninh Bách/Bach Hồng/Hong Nhất/Nhat \
               Hoài/Hoai Khiêm/Khiem Kỳ/Ky Lĩnh/Linh Lập/Lap Liêm/Liem Luận/Luan Mẫn/Man Mừng/Mung Nghiêm/Nghiem Nhựt/Nhut Nhơn/Nhon Quảng/Quang Sỹ/Sy Sáng/Sang Song Tấn/Tan \
               Thạnh/Thanh Thảo/Thao Thân/Than Thế/The Thi Tiệp/Tiep Tính/Tinh Toản/Toan Tới/Toi Triết/Triet Triều/Trieu Trực/Truc Trưởng/Truong Tuệ/Tue Tuyến/Tuyen Tư/Tu Uy \
               Ước/Uoc Vĩ/Vi Vịnh/Vinh Vượng/Vuong Vững/Vung Yên/Yen Ý/Y Chương/Chuong Cương/Cuong Chí/Chi Châu/Chau Chánh/Chanh Dân/Dan Doanh Dư/Du Đàn/Dan Đoàn/Doan Độ/Do \
               Đồng/Dong Điền/Dien Đỉnh/Dinh Gia Hạnh/Hanh Hân/Han Hiển/Hien Hiến/Hien Học/Hoc Hội/Hoi Huấn/Huan Hữu/Huu Huân/Huan Khương/Khuong Khuê/Khue Khởi/Khoi Lai Lân/Lan \
               Lành/Lanh Lương/Luong Mười/Muoi Năng/Nang Nghị/Nghi Nguyện/Nguyen Phụng/Phung Pháp/Phap Quỳnh/Quynh Quynh Quyến/Quyen Sĩ/Si Tạo/Tao Thăng/Thang Thuần/Thuan \
               Thuật/Thuat Thưởng/Thuong Tráng/Trang Tuân/Tuan Tựu/Tuu Sáu/Sau Bảy/Bay Út/Ut Vỹ/Vy Huỳnh/Huynh Bửu/Buu",
        female: "Trang:419 Thảo/Thao:352 Linh:302 Anh:246 Phương/Phuong:220 Hằng/Hang:214 Huyền/Huyen:211 Hiền/Hien:203 Hương/Huong:172 Ngọc/Ngoc:172 Dung:170 Nhung:169 \
                 Thủy/Thuy:165 Nhi:162 Duyên/Duyen:155 Vân/Van:150 Quỳnh/Quynh:149 Nga:149 Yến/Yen:148 Trinh:146 Thương/Thuong:134 Uyên/Uyen:134 Hạnh/Hanh:131 Ngân/Ngan:122 \
                 Oanh:119 Hà/Ha Hoa Lan Thúy/Thuy Mai Phượng/Phuong Hồng/Hong Thu Trâm/Tram Ly Tâm/Tam Loan Vy My Giang Thanh Ánh/Anh Liên/Lien Nguyệt/Nguyet Tuyết/Tuyet Vi \
                 Quyên/Quyen Chi Thư/Thu Tiên/Tien Thùy/Thuy Huệ/Hue Như/Nhu Nguyên/Nguyen Diễm/Diem Hòa/Hoa Hường/Huong Hoài/Hoai Kiều/Kieu Lệ/Le Xuân/Xuan Tuyền/Tuyen Thắm/Tham \
                 Diệu/Dieu Dương/Duong Sương/Suong An Bình/Binh Bích/Bich Châu/Chau Thi Hậu/Hau Mỹ/My Nhàn/Nhan Minh Hiếu/Hieu Trúc/Truc Hân/Han Na Đào/Dao Hải/Hai Ý/Y Hảo/Hao \
                 Cúc/Cuc Trân/Tran Thoa Phúc/Phuc Liễu/Lieu Thơm/Thom Trà/Tra Thuận/Thuan Thơ/Tho Phụng/Phung Lành/Lanh Quý/Quy Hạ/Ha Diệp/Diep Tươi/Tuoi Lụa/Lua Lý/Ly Len \
                 Luyến/Luyen Mận/Man Sen Bé/Be Út/Ut Sáu/Sau Bảy/Bay Tám/Tam Chín/Chin Mười/Muoi Năm/Nam Tư/Tu Ba Nụ/Nu Bưởi/Buoi Nhài/Nhai Gấm/Gam Vóc/Voc Chinh Chuyên/Chuyen \
                 Cẩm/Cam Chung Chúc/Chuc Ca Dịu/Diu Dạ/Da Đan/Dan Đoan/Doan Điệp/Diep Gái/Gai Hợi/Hoi Hiên/Hien Hoàn/Hoan Hoàng/Hoang Hợp/Hop Huế/Hue Hưởng/Huong Khanh \
                 Khánh/Khanh Khuê/Khue Kim Kha Lam Lài/Lai Lâm/Lam Lê/Le Liệu/Lieu Lương/Luong Mến/Men Miên/Mien Miền/Mien Mơ/Mo Muội/Muoi Nết/Net Nữ/Nu Nương/Nuong Ngà/Nga \
                 Ngát/Ngat Ngoan Nghĩa/Nghia Nghi Nhật/Nhat Nhã/Nha Nhạn/Nhan Nhiên/Nhien Nhẫn/Nhan Nhị/Nhi Ni Ninh Phấn/Phan Phi Phước/Phuoc Quế/Que Sâm/Sam San Sang Soan \
                 Tình/Tinh Tố/To Tú/Tu Tuệ/Tue Tường/Tuong Tuyên/Tuyen Thái/Thai Thảnh/Thanh Thêm/Them Thiện/Thien Thìn/Thin Thịnh/Thinh Thoại/Thoai Thục/Thuc Thường/Thuong Thy \
                 Tí/Ti Toàn/Toan Trầm/Tram Trung Uyển/Uyen Viên/Vien Vui Xoan Xoàn/Xoan Xinh Yên/Yen Ái/Ai Ân/An",
        surnames: "Nguyễn/Nguyen:3150 Trần/Tran:1090 Lê/Le:837 Phạm/Pham:593 Hoàng/Hoang:406 Phan:318 Bùi/Bui:268 Võ/Vo:257 Hồ/Ho:217 Vũ/Vu:199 Đặng/Dang:190 Đỗ/Do:178 \
                   Trương/Truong:168 Huỳnh/Huynh:162 Ngô/Ngo:158 Đinh/Dinh:155 Dương/Duong:123 Trịnh/Trinh:101 Mai:98 Hà/Ha:97 Đoàn/Doan:93 Lương/Luong:89 Cao:86 Đào/Dao:76 Lý/Ly \
                   Lâm/Lam Phùng/Phung Tạ/Ta Tô/To Châu/Chau Thái/Thai Lưu/Luu Nông/Nong Vương/Vuong Triệu/Trieu Đàm/Dam Chu Văn/Van Vi Tống/Tong Hứa/Hua Quách/Quach Tăng/Tang \
                   Đậu/Dau Lục/Luc La Kiều/Kieu Từ/Tu Thân/Than Lại/Lai Bế/Be Ma Mã/Ma Đồng/Dong Thạch/Thach Hàn/Han Diệp/Diep Nghiêm/Nghiem Quan Bạch/Bach Lữ/Lu Ninh Khổng/Khong \
                   Tôn/Ton Mạc/Mac Trang Lò/Lo Sầm/Sam Ông/Ong Kim Ứng/Ung Giang Doãn/Doan Phí/Phi Danh Sơn/Son Âu/Au Tiêu/Tieu Trầm/Tram Cù/Cu Dư/Du Đường/Duong Giáp/Giap \
                   Hầu/Hau Khương/Khuong Khuất/Khuat Khúc/Khuc Kha Lộc/Loc Lều/Leu Liêu/Lieu Mẫn/Man Nhan Nhâm/Nham Ngụy/Nguy Nhữ/Nhu Ngũ/Ngu Phó/Pho Phương/Phuong Quản/Quan \
                   Quảng/Quang Tào/Tao Thang Thi Thiều/Thieu Tiết/Tiet Tất/Tat Trà/Tra Trình/Trinh Ty Ung Uông/Uong Ưng/Ung Viên/Vien Vòng/Vong Xa Yên/Yen An Biện/Bien Bàng/Bang \
                   Bành/Banh Cái/Cai Cung Chử/Chu Chế/Che Cấn/Can Cầm/Cam Chương/Chuong Chung Cổ/Co Diêm/Diem Đái/Dai Đan/Dan Điền/Dien Đống/Dong Đới/Doi Hạ/Ha Hán/Han Hình/Hinh \
                   Hoa Hồng/Hong Hùng/Hung Hướng/Huong Lăng/Lang Lang Long Lỗ/Lo Luyện/Luyen Lường/Luong Mâu/Mau Mông/Mong Ngân/Ngan Ngọ/Ngo Nguyên/Nguyen Nhân/Nhan Ong Phù/Phu \
                   Quang Quàng/Quang Sử/Su Tòng/Tong Thịnh/Thinh Trác/Trac Triều/Trieu Trưng/Trung Tưởng/Tuong Vàng/Vang Giàng/Giang Thào/Thao Sùng/Sung Hạng/Hang Lầu/Lau Lù/Lu \
                   Mùa/Mua Vừ/Vu Cà/Ca Điêu/Dieu Đèo/Deo Siu Ksor Rmah Niê/Nie Mlô/Mlo Rơ_Châm/Ro_Cham Y Tôn_Thất/Ton_That Âu_Dương/Au_Duong",
        stems: "",
        endings: "",
        tail_per_mille: 0,
    },
];
