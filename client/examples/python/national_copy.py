"""Keeps a copy in SQLite: register, export, follow, acknowledge and purge. See docs/reads.md."""

import math
import sqlite3
import sys
import time
import uuid
from pathlib import Path
from typing import Any

import grpc
from alertstore.v1.agreements_pb2 import GetPurgeOrderRequest, PurgeProof
from alertstore.v1.agreements_pb2_grpc import AgreementServiceStub
from alertstore.v1.alerts_pb2 import ExportRequest
from alertstore.v1.alerts_pb2_grpc import AlertServiceStub
from alertstore.v1.context_pb2 import AnswerContext
from alertstore.v1.exchange_pb2 import ConfirmCopyPurgeRequest, RegisterCopyRequest
from alertstore.v1.exchange_pb2_grpc import ExchangeServiceStub
from alertstore.v1.feed_pb2 import AcknowledgeRequest, WatchRequest
from alertstore.v1.feed_pb2_grpc import FeedServiceStub
from alertstore.v1.model_pb2 import AlertRecord
from google.protobuf.json_format import MessageToJson

from connection import TIMEOUT_S, Connection, detail_of, pause_or_raise, retried

# Readers use the views. A missing alert is a negative result only while `status.is_current` is 1.
SCHEMA = """
PRAGMA secure_delete = ON;
CREATE TABLE IF NOT EXISTS records (id TEXT PRIMARY KEY, record TEXT);
CREATE TABLE IF NOT EXISTS state (copy_id TEXT, origin TEXT, cursor BLOB, as_of INTEGER, is_usable INTEGER DEFAULT 0);
CREATE VIEW IF NOT EXISTS alerts AS SELECT id, record FROM records, state WHERE is_usable;
CREATE VIEW IF NOT EXISTS status AS
    SELECT is_usable AND ifnull(as_of, 0) > strftime('%s') - 900 AS is_current, as_of FROM state;
"""
IDLE_ACKNOWLEDGE_S = 30


class NationalCopy:
    def __init__(self, connection: Connection, file: Path) -> None:
        file.touch(mode=0o600)
        self.channel, self.context = connection.next_channel(), connection.context
        self.database = sqlite3.connect(file, timeout=60)
        self.database.executescript(SCHEMA)
        with self.database:
            self.database.execute("INSERT OR IGNORE INTO state (rowid, copy_id) VALUES (1, ?)", [str(uuid.uuid4())])

    def get(self, column: str) -> Any:
        return self.database.execute(f"SELECT {column} FROM state").fetchone()[0]

    def update(self, **columns: bytes | str | int | None) -> None:
        self.database.execute(f"UPDATE state SET {', '.join(f'{name} = :{name}' for name in columns)}", columns)

    def put(self, record: AlertRecord) -> None:
        self.database.execute("REPLACE INTO records VALUES (?, ?)", [record.info.id, MessageToJson(record)])

    def bind(self, answer: AnswerContext) -> None:
        """No other cluster or agreement may replace or purge this copy."""
        origin = f"{answer.cluster}/{self.context().agreement_id}"
        if self.get("origin") not in (None, origin):
            sys.exit(f"this is a copy of {self.get('origin')}, not of {origin}")
        self.update(origin=origin)

    def follow(self) -> None:
        """Returns once the copy is purged. It waits out any outage."""
        while True:
            try:
                if not self.get("cursor"):
                    self.export()
                self.watch()
            except grpc.RpcError as error:
                code = detail_of(error).code
                if code in ("TOKEN_INVALID", "TOKEN_EPOCH", "TOKEN_FROM_FUTURE"):
                    with self.database:
                        self.update(cursor=None, as_of=None)
                    time.sleep(1)
                    continue
                if error.code() == grpc.StatusCode.PERMISSION_DENIED:
                    with self.database:
                        self.update(is_usable=False)
                    if code == "AGREEMENT_NOT_IN_FORCE" and self.purge_if_ordered():
                        return
                pause_or_raise(error, math.inf)

    def export(self) -> None:
        """Replaces the contents. The copy is locked until it has caught up with the feed."""
        register = RegisterCopyRequest(context=self.context(), copy_id=self.get("copy_id"))
        copy = ExchangeServiceStub(self.channel).RegisterCopy(register, timeout=TIMEOUT_S)
        request = ExportRequest(context=self.context(), resume_token=copy.export_token)
        with self.database:
            self.bind(copy.answer)
            self.database.execute("DELETE FROM records")
            self.update(as_of=None, is_usable=False)
        while request.resume_token:
            try:
                for page in AlertServiceStub(self.channel).Export(request):
                    with self.database:
                        for record in page.records:
                            self.put(record)
                        self.update(cursor=None if page.resume_token else page.feed_cursor)
                    request.resume_token = page.resume_token
            except grpc.RpcError as error:
                pause_or_raise(error, math.inf)

    def watch(self) -> None:
        """Applies the feed until it demands a new export."""
        stub, acknowledged_at = FeedServiceStub(self.channel), -math.inf
        feed = stub.Watch(WatchRequest(context=self.context(), cursor=self.get("cursor")))
        try:
            has_gaps = any(entry[0] == "alertstore-gap" for entry in feed.initial_metadata() or ())
            for message in feed:
                with self.database:
                    self.bind(message.answer)
                    if message.HasField("restart"):
                        self.update(cursor=None, as_of=None)
                        return
                    for event in message.events.events:
                        if event.HasField("upsert"):
                            self.put(event.upsert)
                        elif event.HasField("removal"):
                            self.database.execute("DELETE FROM records WHERE id = ?", [event.alert_id])
                        else:
                            sys.exit("the feed has an unknown kind of change; generate the stubs again")
                        self.update(cursor=event.cursor)
                    if message.progress.HasField("as_of"):
                        self.update(
                            cursor=message.progress.cursor, as_of=message.progress.as_of.seconds, is_usable=True
                        )
                    if has_gaps:
                        self.update(as_of=None)
                # Only after the commit: an acknowledgement states that the changes are durable here.
                if message.HasField("events") or time.monotonic() - acknowledged_at > IDLE_ACKNOWLEDGE_S:
                    stub.Acknowledge(AcknowledgeRequest(context=self.context(), cursor=self.get("cursor")), TIMEOUT_S)
                    acknowledged_at = time.monotonic()
        finally:
            feed.cancel()

    def purge_if_ordered(self) -> bool:
        """An error alone never deletes anything, because a suspension gives the same one."""
        request = GetPurgeOrderRequest(context=self.context())
        response = retried(lambda: AgreementServiceStub(self.channel).GetPurgeOrder(request, TIMEOUT_S))
        if not response.HasField("order"):
            return False
        with self.database:
            self.bind(response.answer)
            self.database.execute("DELETE FROM records")
            self.update(cursor=None, as_of=None)
        self.database.execute("VACUUM")
        proof = PurgeProof(statement="Every alert was deleted and overwritten.", stated_by=request.context.officer_ref)
        confirm = ConfirmCopyPurgeRequest(context=self.context(), copy=self.get("copy_id"), proof=proof)
        retried(lambda: ExchangeServiceStub(self.channel).ConfirmCopyPurge(confirm, TIMEOUT_S))
        return True
