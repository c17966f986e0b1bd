//! Random file changes, reloads and restarts in a three-tier PKI that several countries share.

use std::{fs, path::Path};

use alert_cluster_config::{dev_ca::DevCa, identity::CrlVersions};
use rand::{Rng, SeedableRng, rngs::StdRng, seq::SliceRandom};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};

use crate::intermediates::{Pki, admits, crl};

/// Each CA certifies the next.
const TIERS: [&str; 3] = ["top", "middle", "bottom"];
const COUNTRIES: [&str; 3] = ["GB", "DE", "NL"];
const NEVER_REVOKED: u64 = 999;

/// The CRL version of each tier. Version N revokes the serial numbers 1 to N, and 0 means no CRL.
type Versions = [u64; 3];

pub(crate) fn three_tiers(directory: &Path) -> [DevCa; 3] {
    let mut above = None;
    TIERS.map(|name| {
        let (mut params, key) = (CertificateParams::default(), KeyPair::generate().unwrap());
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.distinguished_name.push(DnType::CommonName, name);
        let certificate = above.as_ref().map_or_else(|| params.self_signed(&key), |it| params.signed_by(&key, it));
        fs::write(directory.join(format!("{name}.pem")), certificate.unwrap().pem()).unwrap();
        fs::write(directory.join(format!("{name}.key")), key.serialize_pem()).unwrap();
        above = Some(Issuer::new(params, key));
        DevCa::open_or_create(directory, name).unwrap()
    })
}

fn raise(versions: &mut Versions, other: Versions) {
    versions.iter_mut().zip(other).for_each(|(own, other)| *own = other.max(*own));
}

/// Only the files of DE are ever bad. Those of GB and NL may lag behind another country's.
fn run(seed: u64) {
    let (pki, mut random) = (Pki::new(), StdRng::seed_from_u64(seed));
    let cas = three_tiers(pki.directory.path());
    let crls = cas.each_ref().map(|ca| Vec::from_iter((0..=20).map(|last| crl(ca, &Vec::from_iter(1..=last)))));
    let countries = TIERS.map(|_| COUNTRIES[random.random_range(0..3)]);
    let (mut downloaded, mut in_force) = ([[1; 3]; 2], [0; 3]);
    let (mut running, mut stored) = (pki.open(&[]), CrlVersions::new());
    for step in 1..=10 {
        downloaded.as_flattened_mut().iter_mut().for_each(|it| *it += random.random_range(0..2));
        let mut tiers = Vec::from_iter((0..3).filter(|_| random.random_bool(0.8)));
        tiers.shuffle(&mut random);
        let (mut of_de, mut has_unknown_ca) = ([0; 3], false);
        for &tier in &tiers {
            let (is_de, mut text, mut versions) = (countries[tier] == "DE", String::new(), [0; 3]);
            for signer in tier..=random.random_range(tier..3) {
                let sound = downloaded[usize::from(countries[tier] == "NL")][signer];
                versions[signer] = if is_de { random.random_range(step..=2 * step) } else { sound };
                text = text + &crls[signer][versions[signer] as usize] + cas[signer].certificate_pem();
            }
            for (extension, text) in [("crl", text.as_str()), ("pem", cas[tier].certificate_pem())] {
                let is_junk = is_de && random.random_bool(0.15);
                has_unknown_ca |= is_junk && extension == "pem";
                pki.write(&format!("{}.{extension}", TIERS[tier]), if is_junk { "<html>" } else { text });
            }
            raise(if is_de { &mut of_de } else { &mut in_force }, versions);
        }
        let entries = Vec::from_iter(tiers.iter().map(|&it| [countries[it], TIERS[it], TIERS[it]]));
        let context = format!("seed {seed}, step {step}, {entries:?}");
        if random.random() {
            running = pki.open(&entries);
        } else {
            running.reload_with(&pki.config(&entries).tls).expect(&context);
        }
        stored = running.require_crls(stored).expect(&context);
        let faults = running.current().faults().to_vec();
        assert!(faults.iter().all(|it| it.starts_with("the CA of DE")), "{context}: {faults:?}");
        if faults.is_empty() {
            raise(&mut in_force, of_de);
        }
        for &tier in tiers.iter().filter(|it| countries[**it] != "GB" && faults.is_empty()) {
            let chain = Vec::from_iter(cas[..=tier].iter().rev());
            let is_admitted_as = |country| {
                (0..=tier + 1).any(|sent| admits(&running, country, NEVER_REVOKED, &cas[tier], &chain[..sent]))
            };
            let has_foreign_rights = COUNTRIES.iter().any(|it| *it != countries[tier] && is_admitted_as(it));
            let report = format!("CN={}', a CA of", TIERS[tier]);
            let is_reported = running.current().warnings().iter().any(|it| it.contains(&report));
            // A node sees that the top CA is above the bottom one only once it has had the middle one.
            let may_be_unknown = tier == 2 && !tiers.contains(&1) && !is_reported;
            assert!(may_be_unknown || is_reported == has_foreign_rights, "{context}: tier {tier}, {is_reported}");
        }
        for (&tier, issuer) in tiers.iter().flat_map(|tier| (*tier..3).map(move |it| (tier, it))) {
            for sent in 0..=issuer {
                let chain = Vec::from_iter(cas[..=issuer].iter().rev().take(sent));
                let admits = |serial| admits(&running, countries[tier], serial, &cas[issuer], &chain);
                let context = format!("{context}: a holder of tier {tier} from tier {issuer} sends {sent} CAs");
                assert!(in_force[issuer] == 0 || !admits(in_force[issuer]), "{context}, and is readmitted");
                // The first entry on the way decides, and a holder can send a shorter chain.
                let mut deciders =
                    (0..=sent).filter_map(|n| tiers.iter().find(|it| (issuer - n..=issuer).contains(it)));
                let may_enter = has_unknown_ca || deciders.any(|it| countries[*it] == countries[tier]);
                assert!(may_enter || !admits(NEVER_REVOKED), "{context}, and gets another entry's rights");
                let is_first = tiers.iter().find(|it| (tier..=issuer).contains(it)) == Some(&tier);
                // An entry with an unreadable CA file may stand for a former CA of its country.
                let may_be_closed =
                    has_unknown_ca && (tier..=issuer).any(|it| countries[it] == "DE" && !tiers.contains(&it));
                if is_first && !may_be_closed && sent >= issuer - tier && (countries[tier] != "DE" || faults.is_empty())
                {
                    assert!(admits(NEVER_REVOKED), "{context}, and is locked out");
                }
            }
        }
    }
}

#[test]
fn no_change_of_files_readmits_a_holder_or_locks_out_another_country() {
    let first: u64 = std::env::var("TEST_SEED").map_or(0, |it| it.parse().unwrap());
    (first..first + 8).for_each(run);
}
