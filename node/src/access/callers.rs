//! Checks an edit of an added caller against the node's files, and completes it.

use std::sync::Arc;

use alert_api::Circumstances;
use alert_cluster_config::{
    identity::{AddedCaller, Anchors, Example, IdentityError, IdentityRule, roles},
    signing_request::{COMMON_NAME_BYTES_MAX, common_name},
};
use alert_core::{
    alert::{
        Caller,
        time::{from_ms, iso_text},
    },
    pb,
};

/// A handshake of a certificate that the files do not admit tries them all.
const CALLERS_MAX: usize = 2000;
const NAME_BYTES_MAX: usize = 64;
/// CAs date a certificate back by up to this much.
const BACKDATING_MS: u64 = 3600 * 1000;

/// What the node's files and options allow.
pub struct Bounds<'a> {
    pub anchors: Arc<Anchors>,
    pub roles: &'a [String],
}

pub fn rule(caller: &pb::AddedCaller) -> AddedCaller {
    let pb::AddedCaller {
        name,
        role,
        country,
        authority,
        ca,
        ca_keys,
        subject,
        uri,
        is_group,
        valid_from,
        is_whole_subject,
        is_described: _,
    } = caller.clone();
    let (system, uri) = ((!is_group).then_some(name), Some(uri).filter(|it| !it.is_empty()));
    let rule =
        IdentityRule { subject, uri, country: Some(country), authority: Some(authority), system, role: Some(role) };
    let valid_from_s = valid_from.map_or(i64::MIN, |it| it.seconds);
    AddedCaller { ca, ca_keys, rule, is_whole_subject, valid_from_s, removed_s: None }
}

pub fn removed_rule((at_ms, caller): &(u64, pb::AddedCaller)) -> AddedCaller {
    AddedCaller { removed_s: Some(from_ms(*at_ms).seconds), ..rule(caller) }
}

/// A warning if a removed caller had the same holders as `added`.
pub fn earlier_removal(added: &pb::AddedCaller, given: &Circumstances<'_>) -> Option<String> {
    let is_alike = |it: &&(u64, pb::AddedCaller)| {
        let [removed, added] = [&it.1, added].map(rule);
        removed.is_within(&added) || added.is_within(&removed)
    };
    let (at_ms, removed) = given.removed.iter().rfind(is_alike)?;
    if added.is_whole_subject {
        let is_earlier = added.valid_from.is_some_and(|it| it.seconds <= from_ms(*at_ms).seconds);
        return is_earlier.then(|| format!("this may be a certificate of the removed caller '{}'", removed.name));
    }
    Some(format!(
        "certificates of the removed caller '{}' that became valid until {} stay out. If the CA dates a new one back \
         that far, admit it with 'alertctl caller change --certificate'",
        removed.name,
        iso_text(*at_ms / 1000 * 1000)
    ))
}

/// True if `entry` may have given `caller` its identity.
pub fn may_be(entry: &pb::AddedCaller, caller: &Caller) -> bool {
    entry.role == caller.role.name()
        && entry.authority.eq_ignore_ascii_case(&caller.authority)
        && (entry.is_group || entry.name == caller.system)
}

fn require(holds: bool, otherwise: impl Into<String>) -> Result<(), String> {
    if holds { Ok(()) } else { Err(otherwise.into()) }
}

/// Fills the empty fields from the stored caller, the certificate or the defaults.
fn complete(
    mut caller: pb::AddedCaller,
    example: Option<&Example>,
    given: &Circumstances<'_>,
) -> Result<pb::AddedCaller, String> {
    let before = given.callers.get(&caller.name);
    if caller.subject.is_empty() && caller.uri.is_empty() {
        require(!caller.is_group, "a group needs a subject or a URI")?;
        caller.is_whole_subject = example.is_some() || before.is_some_and(|it| it.is_whole_subject);
        (caller.subject, caller.uri, caller.is_group, caller.valid_from) = match (example, before.cloned()) {
            (Some(example), _) => {
                let valid_from = from_ms(u64::try_from(example.valid_from_s()).unwrap_or(0) * 1000);
                (example.subject()?, String::new(), false, caller.valid_from.or(Some(valid_from)))
            }
            (None, Some(it)) => (it.subject, it.uri, it.is_group, caller.valid_from.or(it.valid_from)),
            (None, None) => {
                let name = common_name(&caller.name, given.cluster_id);
                require(
                    name.len() <= COMMON_NAME_BYTES_MAX,
                    format!("'{name}' is too long for a CN; choose a shorter name"),
                )?;
                let valid_from = from_ms(given.now_ms.saturating_sub(BACKDATING_MS) / 1000 * 1000);
                (vec![format!("CN={name}")], String::new(), false, caller.valid_from.or(Some(valid_from)))
            }
        };
    }
    let kept = before.cloned().unwrap_or(pb::AddedCaller { country: given.home.into(), ..Default::default() });
    caller.is_described |= kept.is_described;
    for (field, kept) in
        [(&mut caller.role, kept.role), (&mut caller.country, kept.country), (&mut caller.authority, kept.authority)]
    {
        if field.is_empty() {
            *field = kept;
        }
    }
    Ok(caller)
}

/// A warning for each group that may still admit the holders of a caller that is removed.
pub fn groups_around(removed: &pb::AddedCaller, given: &Circumstances<'_>) -> Vec<String> {
    let others = given.callers.values().filter(|it| it.is_group && it.name != removed.name);
    let warning = |it: &pb::AddedCaller| {
        format!("the group '{}' may still admit its holders, or their next certificates", it.name)
    };
    others.filter(|it| rule(removed).may_overlap(&rule(it))).map(warning).collect()
}

/// The system of a group is "*".
pub fn identity(rule: IdentityRule) -> Option<Caller> {
    let IdentityRule { country, authority, system, role, .. } = rule;
    Some(Caller {
        country: country?,
        authority: authority?,
        system: system.unwrap_or("*".into()),
        role: role?.parse().ok()?,
    })
}

impl Bounds<'_> {
    /// `caller` under each CA that may certify it: its own if it names one. There is at least one.
    pub fn cas_for(&self, caller: &pb::AddedCaller) -> Result<Vec<AddedCaller>, String> {
        let pb::AddedCaller { role, country, authority, ca, .. } = caller;
        let allowed = if self.roles.is_empty() { "none".into() } else { self.roles.join(", ") };
        require(
            self.roles.contains(role),
            format!(
                "an added caller may not have the role '{role}' on this node, whose --caller-roles allows {allowed}"
            ),
        )?;
        let cas = self.anchors.choices_for(&rule(caller));
        let which = if ca.is_empty() { "no CA".into() } else { format!("no CA named '{ca}'") };
        require(
            !cas.is_empty(),
            format!(
                "{which} in this node's files may certify {country}/{authority} as {role}; a CA's entry, or the \
                 generator's added_callers, limits countries, authorities and roles"
            ),
        )?;
        Ok(cas)
    }

    /// See `AccessBackend::check_caller`.
    pub fn check(&self, edit: &pb::CallerEdit, given: &Circumstances<'_>) -> Result<Option<pb::AddedCaller>, String> {
        let asked = pb::AddedCaller { ca_keys: Vec::new(), ..edit.caller.clone().unwrap_or_default() };
        let (before, own) = (given.callers.get(&asked.name), given.operator);
        let is_own = |it: &pb::AddedCaller| {
            it.role == roles::OPERATOR
                && [&it.country, &it.authority, &it.name] == [&own.country, &own.authority, &own.system]
        };
        require(!before.is_some_and(is_own), "this is your own entry; have another operator change it")?;
        if edit.remove {
            return Ok(None);
        }
        let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-_".contains(&byte);
        let is_name = (1..=NAME_BYTES_MAX).contains(&asked.name.len()) && asked.name.bytes().all(is_allowed);
        require(
            is_name,
            format!("its name must be 1 to {NAME_BYTES_MAX} lower-case letters, digits, hyphens and underscores"),
        )?;
        require(
            before.is_some() || given.callers.len() < CALLERS_MAX,
            format!("there are {CALLERS_MAX} added callers; use groups"),
        )?;
        let example = Some(&edit.certificate).filter(|it| !it.is_empty()).map(|it| Example::read(it)).transpose();
        let example = example.map_err(|why| format!("the certificate's file {why}"))?;
        let mut caller = complete(asked, example.as_ref(), given)?;
        self.check_identity(&caller, given)?;
        let new = self.choose_ca(&caller, before, example.as_ref())?;
        (caller.ca, caller.ca_keys) = (new.ca.clone(), new.ca_keys.clone());
        require(!self.anchors.shadows(&new), "a rule in the nodes' files matches its certificates, and decides first")?;
        for other in given.callers.values().filter(|it| it.name != caller.name) {
            // The removal of the narrower one would otherwise lock nobody out.
            require(
                !new.is_within(&rule(other)) && !rule(other).is_within(&new),
                format!("its conditions include those of the added caller '{}', or the other way round", other.name),
            )?;
            require(
                !(caller.is_group && other.is_group && new.may_overlap(&rule(other))),
                format!(
                    "a holder could also be in the group '{}'; give both another value of one attribute",
                    other.name
                ),
            )?;
        }
        Ok(Some(caller))
    }

    fn check_identity(&self, caller: &pb::AddedCaller, given: &Circumstances<'_>) -> Result<(), String> {
        require(!caller.role.is_empty() && !caller.authority.is_empty(), "it needs a role and an authority")?;
        let new = rule(caller);
        new.fault().map_or(Ok(()), Err)?;
        let is_partner = caller.role == roles::PARTNER;
        require(
            is_partner != (caller.country == given.home),
            "it needs the role partner and another country, or neither",
        )?;
        require(!caller.is_group || caller.role != roles::OPERATOR, "add each operator by name, not as a group")?;
        require(
            caller.is_group || new.names_one_holder(),
            "its conditions may match several holders; add CN=, DNS= or a whole URI, or make it a group",
        )?;
        let has_name =
            |it: &IdentityRule| it.system.as_ref().is_some_and(|name| name.eq_ignore_ascii_case(&caller.name));
        require(!self.anchors.file_rules().any(has_name), "the nodes' files have a caller of this name; choose another")
    }

    /// Also checks that `example` would be admitted as this caller.
    fn choose_ca(
        &self,
        caller: &pb::AddedCaller,
        before: Option<&pb::AddedCaller>,
        example: Option<&Example>,
    ) -> Result<AddedCaller, String> {
        let mut cas = self.cas_for(caller)?;
        let names = |cas: &[AddedCaller]| Vec::from_iter(cas.iter().map(|it| &*it.ca)).join(", ");
        if let Some(example) = example {
            match self.anchors.preview(example, &[]) {
                Err(IdentityError::Subject { .. }) => {}
                Err(error) => return Err(error.to_string()),
                Ok(it) => {
                    let identity = format!("{}/{}/{} ({})", it.country, it.authority, it.system, it.role);
                    return Err(format!("the nodes' files already admit this certificate, as {identity}"));
                }
            }
            let named = names(&cas);
            cas.retain(|it| self.anchors.preview(example, std::slice::from_ref(it)).is_ok());
            require(
                !cas.is_empty(),
                format!("the certificate does not meet the conditions, or is not from the CA {named}"),
            )?;
        } else if let Some(kept) = before.and_then(|before| cas.iter().find(|it| it.ca == before.ca).cloned()) {
            cas = vec![kept];
        }
        require(cas.len() == 1, format!("several CAs may certify it; name one of {}", names(&cas)))?;
        Ok(cas.remove(0))
    }
}
