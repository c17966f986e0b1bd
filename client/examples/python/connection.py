"""The channels, the call context and the retries that all commands share."""

import itertools
import os
import random
import sys
import time
import tomllib
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

import grpc
from alertstore.v1.context_pb2 import CallContext, ErrorDetail, RequestId
from alertstore.v1.model_pb2 import Code
from google.rpc.status_pb2 import Status  # type: ignore[import-untyped]

RETRY_POLICY = Path(__file__).resolve().parents[3] / "cluster-config/deploy/grpc-service-config.json"
TIMEOUT_S = 20
GIVE_UP_S = 60
T = TypeVar("T")


class Connection:
    def __init__(self, config_path: Path, address: str | None) -> None:
        """Reads a configuration file of alertctl. Without an address, it connects to the seeds."""
        config = tomllib.loads(config_path.read_text())
        tls, self.caller = config["tls"], config["caller"]
        files = [(config_path.parent / tls[name]).read_bytes() for name in ("cluster_ca", "key", "certificate")]
        options: list[tuple[str, str | int]] = [
            ("grpc.service_config", RETRY_POLICY.read_text()),
            ("grpc.max_reconnect_backoff_ms", 2000),
            # Pings detect a node that has lost its power or its network, within 7 s.
            ("grpc.keepalive_time_ms", 3000),
            ("grpc.keepalive_timeout_ms", 4000),
            ("grpc.http2.ping_timeout_ms", 4000),
            ("grpc.http2.max_pings_without_data", 0),
        ]
        if "server_name" in tls:
            options.append(("grpc.ssl_target_name_override", tls["server_name"]))
        targets = [address] if address else config["cluster"]["seeds"]
        channels = [grpc.secure_channel(it, grpc.ssl_channel_credentials(*files), options) for it in targets]
        # Short runs would otherwise all use the first seed.
        random.shuffle(channels)
        self.channels = itertools.cycle(channels)
        self.session, self.sequence = os.urandom(16), 0

    def next_channel(self) -> grpc.Channel:
        """Take one for each attempt, so that the nodes share the work, and a retry goes to another."""
        return next(self.channels)

    def context(self) -> CallContext:
        """Make one for each request, and keep it for the retries: its request id makes a write apply once."""
        self.sequence += 1
        return CallContext(
            search_id=str(uuid.uuid4()),
            officer_ref=self.caller["officer"],
            purpose=Code(list="purpose", value=self.caller["purpose"]),
            agreement_id=self.caller["agreement_id"],
            request_id=RequestId(session=self.session, sequence=self.sequence),
        )


def detail_of(error: grpc.RpcError) -> ErrorDetail:
    """The node's error, or one that stands for a broken connection."""
    code = error.code().name
    is_broken = code in ("UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED")
    detail = ErrorDetail(code=code, message=error.details() or "", retryable=is_broken)
    for entry in error.trailing_metadata() or ():
        if entry.key == "grpc-status-details-bin":
            for packed in Status.FromString(entry.value).details:
                packed.Unpack(detail)
    return detail


def pause_or_raise(error: grpc.RpcError, give_up_at: float) -> None:
    """The retry policy covers neither a stream that has begun nor a quota, so the program retries those."""
    detail = detail_of(error)
    wait_s = max(detail.retry_after.ToTimedelta().total_seconds(), 0.2)
    if not detail.retryable or time.monotonic() + wait_s > give_up_at:
        raise error
    print(f"retrying after {detail.code}: {detail.message}", file=sys.stderr)
    time.sleep(wait_s)


def retried(call: Callable[[], T]) -> T:
    give_up_at = time.monotonic() + GIVE_UP_S
    while True:
        try:
            return call()
        except grpc.RpcError as error:
            pause_or_raise(error, give_up_at)
