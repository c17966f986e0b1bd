//! Configuration files, and certificates in real TLS handshakes.

mod crl_model;
mod intermediates;
mod node_config;
mod pki;
mod shared_pki;
mod sites;
mod trust;
