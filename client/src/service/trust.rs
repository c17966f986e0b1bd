//! Certificates that are revoked on every node. These calls need the role "operator".

use crate::call::calls;

calls! {
    /// Revokes a certificate, or undoes that.
    write revoke_certificate(RevokeCertificateRequest) -> RevokedCertificates;
    /// Lists the revocations that one node enforces.
    ask revocations(ListRevocationsRequest) -> RevokedCertificates;
}
