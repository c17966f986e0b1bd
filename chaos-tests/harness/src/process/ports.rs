//! Allocates ports that no other cluster on this machine uses.
//!
//! A free port chosen by the kernel can be taken a moment later by any outgoing connection. Clusters therefore reserve
//! blocks of ports below the ephemeral range. A process reserves a block by listening on its last port. The reservation
//! ends with the process and leaves no file behind.

use std::{
    net::{IpAddr, Ipv4Addr, TcpListener},
    path::Path,
};

use anyhow::{Context, bail};

/// First port of the first block.
const FIRST: u16 = 20_000;
/// Ports in a block: ten nodes, ten each.
const BLOCK: u16 = 100;
/// Of a node's ten: its client, raft and ops ports, the links before the first two, and its HTTP port. Links outlive
/// their cluster by a moment.
const USED: u16 = 6;
/// Blocks: up to port 31,999; Linux's outgoing connections begin at 32,768.
const BLOCKS: u16 = 120;

/// A block of ports; it is free for others once this is dropped.
#[derive(Debug)]
pub(super) struct PortBlock {
    /// Its first port.
    pub first: u16,
    _holder: TcpListener,
}

impl PortBlock {
    /// Takes a block whose ports are free on every one of `addresses`.
    pub fn take(addresses: &[IpAddr]) -> anyhow::Result<Self> {
        // Processes begin their search at different places, to meet less.
        let start = u16::try_from(std::process::id() % u32::from(BLOCKS)).unwrap_or_default();
        for block in (0..BLOCKS).map(|step| (start + step) % BLOCKS) {
            let first = FIRST + block * BLOCK;
            let Ok(holder) = TcpListener::bind((Ipv4Addr::LOCALHOST, first + BLOCK - 1)) else { continue };
            if all_free(addresses, first) {
                return Ok(Self { first, _holder: holder });
            }
        }
        bail!("all {BLOCKS} blocks of ports from {FIRST} on are taken")
    }

    /// Takes the block that `file` names, or else any block, and names it there.
    pub fn take_again(addresses: &[IpAddr], file: &Path) -> anyhow::Result<Self> {
        let Ok(text) = std::fs::read_to_string(file) else {
            let block = Self::take(addresses)?;
            std::fs::write(file, block.first.to_string())?;
            return Ok(block);
        };
        let first: u16 = text.parse().with_context(|| file.display().to_string())?;
        let holder = TcpListener::bind((Ipv4Addr::LOCALHOST, first + BLOCK - 1));
        Ok(Self { first, _holder: holder.with_context(|| format!("another cluster uses the ports from {first} on"))? })
    }
}

fn all_free(addresses: &[IpAddr], first: u16) -> bool {
    addresses.iter().all(|address| {
        (first..first + BLOCK)
            .step_by(10)
            .flat_map(|port| port..port + USED)
            .all(|port| TcpListener::bind((*address, port)).is_ok())
    })
}

/// Checks that an address of this machine can be listened on: other systems than Linux have only 127.0.0.1.
pub(super) fn check_address(address: IpAddr) -> anyhow::Result<()> {
    TcpListener::bind((address, 0)).map(drop).with_context(|| format!("this machine does not answer at {address}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_clusters_never_share_a_block() {
        let addresses = [IpAddr::V4(Ipv4Addr::LOCALHOST)];
        let one = PortBlock::take(&addresses).unwrap();
        let other = PortBlock::take(&addresses).unwrap();
        assert_ne!(one.first, other.first);
    }

    #[test]
    fn a_block_with_a_port_in_use_is_passed_over() {
        let addresses = [IpAddr::V4(Ipv4Addr::LOCALHOST)];
        let first = PortBlock::take(&addresses).unwrap().first;
        let _in_use = TcpListener::bind((Ipv4Addr::LOCALHOST, first + 14)).unwrap();
        assert_ne!(PortBlock::take(&addresses).unwrap().first, first);
    }
}
