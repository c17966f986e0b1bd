//! Recognises the forms of certificates and keys that need a conversion.

/// The DER object identifiers under 1.2.840.113549.1, without their last numbers.
const PKCS: &[u8] = b"\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01";
/// The identifier of a container's type is within this many bytes of its start.
const HEAD_BYTES: usize = 32;

/// Completes a sentence about a file that could not be loaded.
pub(super) fn conversion(bytes: &[u8]) -> Option<&'static str> {
    let find = |within: &[u8], wanted: &[u8]| within.windows(wanted.len()).any(|it| it == wanted);
    let has = |text: &str| find(bytes, text.as_bytes());
    let is_type = |numbers: [u8; 2]| find(&bytes[..bytes.len().min(HEAD_BYTES)], &[PKCS, &numbers].concat());
    let forms = [
        (
            bytes.starts_with(b"\xff\xfe") || bytes.starts_with(b"\xfe\xff"),
            "is UTF-16 text; convert it: iconv -f UTF-16 -t UTF-8 FILE",
        ),
        (is_type([7, 1]), "is a PKCS#12 bundle; convert it: openssl pkcs12 -in FILE -noenc"),
        (is_type([7, 2]), "is a PKCS#7 bundle; convert it: openssl pkcs7 -inform DER -in FILE -print_certs"),
        (has("BEGIN PKCS7"), "is a PKCS#7 bundle; convert it: openssl pkcs7 -in FILE -print_certs"),
        (
            has("BEGIN ENCRYPTED") || has("4,ENCRYPTED") || is_type([5, 13]),
            "is an encrypted key; convert it: openssl pkey -in FILE",
        ),
        (has("BEGIN TRUSTED"), "is in OpenSSL's trusted form; convert it: openssl x509 -in FILE"),
        (has("CERTIFICATE REQUEST"), "is a signing request; use the certificate that the CA issued for it"),
        (bytes.starts_with(b"\xfe\xed\xfe\xed"), "is a Java key store; export it as PKCS#12 with keytool first"),
    ];
    forms.into_iter().find_map(|(is_found, advice)| is_found.then_some(advice))
}
