//! Looks up one TCP socket with Linux's sock_diag(7). Reading `/proc/net/tcp` would walk every socket of the machine.

use std::{
    io::{self, Read},
    net::SocketAddr,
};

use anyhow::{Context, bail};
use socket2::{Socket, Type};

const AF_NETLINK: i32 = 16;
const NETLINK_SOCK_DIAG: i32 = 4;
const SOCK_DIAG_BY_FAMILY: u16 = 20;
const NLM_F_REQUEST: u16 = 1;
/// The sizes of `nlmsghdr` and `inet_diag_req_v2`, and the offset of the inode in `inet_diag_msg`.
const HEADER_BYTES: usize = 16;
const REQUEST_BYTES: usize = 56;
const INODE_OFFSET: usize = 68;

/// The inode of the socket at `local` that is connected to `remote`. Fails if its process has closed it.
pub(super) fn socket_inode(local: SocketAddr, remote: SocketAddr) -> anyhow::Result<u32> {
    let (SocketAddr::V4(local), SocketAddr::V4(remote)) = (local, remote) else { bail!("{local} is not IPv4") };
    let request: [&[u8]; _] = [
        &((HEADER_BYTES + REQUEST_BYTES) as u32).to_ne_bytes(),
        &SOCK_DIAG_BY_FAMILY.to_ne_bytes(),
        &NLM_F_REQUEST.to_ne_bytes(),
        &[0; 8], // sequence number and sender
        &[libc::AF_INET as u8, libc::IPPROTO_TCP as u8, 0, 0],
        &[0xff; 4], // any state
        &local.port().to_be_bytes(),
        &remote.port().to_be_bytes(),
        &local.ip().octets(),
        &[0; 12],
        &remote.ip().octets(),
        &[0; 12],
        &[0; 4],    // any interface
        &[0xff; 8], // no cookie
    ];
    let kernel = Socket::new(AF_NETLINK.into(), Type::DGRAM, Some(NETLINK_SOCK_DIAG.into()));
    let mut kernel = kernel.context("partitions need Linux with sock_diag")?;
    kernel.send(&request.concat())?;
    let mut reply = [0; 512];
    let length = kernel.read(&mut reply)?;
    let word = |offset| reply[..length].get(HEADER_BYTES + offset..).and_then(<[u8]>::first_chunk).copied();
    if reply[4..6] != SOCK_DIAG_BY_FAMILY.to_ne_bytes() {
        let error = io::Error::from_raw_os_error(word(0).map_or(0, |code| -i32::from_ne_bytes(code)));
        bail!("the socket is closed, or the kernel lacks tcp_diag: {error}");
    }
    word(INODE_OFFSET).map(u32::from_ne_bytes).filter(|inode| *inode != 0).context("the socket is closed")
}

#[cfg(test)]
mod tests {
    use std::{
        fs,
        net::{TcpListener, TcpStream},
        os::{fd::AsRawFd, unix::fs::MetadataExt},
    };

    use super::*;

    #[test]
    fn each_end_of_a_connection_has_its_own_inode() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let ends = [TcpStream::connect(listener.local_addr().unwrap()).unwrap(), listener.accept().unwrap().0];
        for end in &ends {
            let inode = socket_inode(end.local_addr().unwrap(), end.peer_addr().unwrap()).unwrap();
            assert_eq!(u64::from(inode), fs::metadata(format!("/proc/self/fd/{}", end.as_raw_fd())).unwrap().ino());
        }
        assert!(socket_inode(ends[0].local_addr().unwrap(), "127.0.0.1:1".parse().unwrap()).is_err());
    }
}
