//! Compiles the contracts with `protox`, so that no protoc binary is needed.

#[path = "build/reflect.rs"]
mod reflect;

use std::{env, error::Error, fmt::Write, fs, path::PathBuf};

use prost_types::{
    FileDescriptorSet,
    field_descriptor_proto::{Label, Type},
};

fn main() -> Result<(), Box<dyn Error>> {
    let files = [
        "model",
        "context",
        "alerts",
        "search",
        "multiplex",
        "feed",
        "hits",
        "agreements",
        "quotas",
        "rules",
        "sources",
        "exchange",
        "following",
        "decisions",
        "changes",
        "restrictions",
        "revert",
        "approval",
        "sharing",
        "inbox",
        "audit",
        "subject_access",
        "statistics",
        "cluster",
        "maintenance",
        "upgrade",
        "recovery",
        "shutdown",
        "sites",
        "observation",
        "access",
        "trust",
        "callers",
        "raft",
        "link",
    ]
    .map(|name| format!("alertstore/v1/{name}.proto"));
    println!("cargo:rerun-if-changed=alertstore");
    let descriptors = protox::compile(&files, ["."])?;
    let out = PathBuf::from(env::var("OUT_DIR")?);
    fs::write(out.join("descriptor.bin"), prost::Message::encode_to_vec(&descriptors))?;
    fs::write(out.join("unary.rs"), unary_calls(&descriptors))?;
    fs::write(out.join("parts.rs"), parts(&descriptors))?;
    fs::write(out.join("reflect.rs"), reflect::implementations(&descriptors))?;
    tonic_prost_build::configure()
        // Ordered maps: the same message must encode to the same bytes on every node.
        .btree_map(".")
        .bytes(".alertstore.v1.FramedCall")
        .bytes(".alertstore.v1.FramedResult")
        .bytes(".alertstore.v1.RaftFrame")
        .bytes(".alertstore.v1.ForwardRequest")
        .bytes(".alertstore.v1.ForwardResponse")
        .bytes(".alertstore.v1.SnapshotChunk")
        .codec_path("crate::codec::BoundedCodec")
        .build_client(true)
        .build_server(true)
        .compile_fds(descriptors)?;
    Ok(())
}

/// Which call each request belongs to. Not for the nodes among themselves, whose calls share one message.
fn unary_calls(descriptors: &FileDescriptorSet) -> String {
    let mut code = String::new();
    for service in
        descriptors.file.iter().flat_map(|file| &file.service).filter(|service| service.name() != "RaftService")
    {
        for method in service.method.iter().filter(|method| !method.client_streaming() && !method.server_streaming()) {
            let message = |name: &str| name.replace(".alertstore.v1.", "v1::");
            let (request, answer) = (message(method.input_type()), message(method.output_type()));
            let path = format!("/alertstore.v1.{}/{}", service.name(), method.name());
            writeln!(code, "impl Unary for {request} {{ type Answer = {answer}; const PATH: &str = {path:?}; }}")
                .expect("a string takes all that is written");
        }
    }
    code
}

/// Which fields of each message hold messages, and what each message of a list takes in memory.
fn parts(descriptors: &FileDescriptorSet) -> String {
    let mut code = String::new();
    let files = descriptors.file.iter().filter(|file| file.package() == "alertstore.v1");
    for message in files.flat_map(|file| &file.message_type) {
        write!(code, "impl Parts for v1::{} {{ const PARTS: &'static [Part] = &[", message.name())
            .expect("a string takes all that is written");
        for field in message.field.iter().filter(|field| field.r#type() == Type::Message) {
            // Times are numbers, and entries of maps texts: neither has a type here.
            let held = field.type_name().strip_prefix(".alertstore.v1.").filter(|name| !name.contains('.'));
            let Some(held) = held else { continue };
            let bytes = if field.label() == Label::Repeated { format!("size_of::<v1::{held}>()") } else { "0".into() };
            let number = field.number();
            write!(code, "Part {{ number: {number}, bytes: {bytes}, parts: <v1::{held} as Parts>::PARTS }}, ")
                .expect("a string takes all that is written");
        }
        writeln!(code, "]; }}").expect("a string takes all that is written");
    }
    code
}
