//! Verifies the officer of a call by a personal certificate or an OpenID Connect token; see docs/officers.md.
//!
//! * `in_force`: a node's own policy and the cluster's
//! * `policy`: the rules; `provider`: one provider and its keys; `refresh`: keeps them current; `stored`: their copies
//! * `token`: validates a token; `signatures`: `ring` as the cryptography of `jsonwebtoken`
//! * `claims`: what a valid token says about its holder

mod callers;
mod claims;
mod in_force;
mod policy;
mod provider;
mod refresh;
mod signatures;
pub(crate) mod stored;
#[cfg(test)]
mod tests;
mod token;

pub(crate) use in_force::Officers;
pub(crate) use policy::Policy;
