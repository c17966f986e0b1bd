"""A partner's program on the generated gRPC stubs. README.md says how to run it."""

import argparse
import itertools
import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import grpc
from alertstore.v1.hits_pb2 import Hit, HitReport, ReportHitRequest
from alertstore.v1.hits_pb2_grpc import HitServiceStub
from alertstore.v1.model_pb2 import Code, Place
from alertstore.v1.search_pb2 import KeyedQuery, Query, SearchBatchRequest
from alertstore.v1.search_pb2_grpc import SearchServiceStub
from google.protobuf.json_format import MessageToDict, Parse, ParseError
from google.protobuf.timestamp_pb2 import Timestamp

from connection import GIVE_UP_S, TIMEOUT_S, Connection, detail_of, pause_or_raise, retried
from national_copy import NationalCopy

# A stream stays on one node. Short ones spread over the nodes, and are never idle.
STREAM_QUERIES = 500
MESSAGE_QUERIES = 16
Json = dict[str, Any]


def search(connection: Connection, queries: list[KeyedQuery]) -> Iterator[Json]:
    """Yields one result for each query. If the stream breaks, another one takes the unanswered queries."""
    context = connection.context()
    unanswered = {query.key: query for query in queries}
    give_up_at = time.monotonic() + GIVE_UP_S
    while batch := list(unanswered.values()):
        starts = range(0, len(batch), MESSAGE_QUERIES)
        messages = [SearchBatchRequest(context=context, queries=batch[at : at + MESSAGE_QUERIES]) for at in starts]
        stub = SearchServiceStub(connection.next_channel())
        try:
            for response in stub.SearchBatch(iter(messages), timeout=TIMEOUT_S, wait_for_ready=False):
                origin = {"searchId": context.search_id, "receipt": response.answer.receipt}
                for answer in response.answers:
                    del unanswered[answer.key]
                    yield {**MessageToDict(answer), **origin, "time": time.time_ns()}
                give_up_at = time.monotonic() + GIVE_UP_S
        except grpc.RpcError as error:
            pause_or_raise(error, give_up_at)


def report(connection: Connection, result: Json, candidate: Json, place: str) -> str:
    """Reports that an officer has confirmed the candidate. Returns the id of the hit."""
    seconds, nanos = divmod(result["time"], 10**9)
    hit = Hit(
        alert_id=candidate["alertId"],
        version_seen=int(candidate["version"]),
        search_id=result["searchId"],
        receipt=result["receipt"],
        outcome=Code(list="hit-outcome", value="confirmed"),
        report=HitReport(place=Place(text=place), time=Timestamp(seconds=seconds, nanos=nanos)),
    )
    request = ReportHitRequest(context=connection.context(), hit=hit)
    return retried(
        lambda: HitServiceStub(connection.next_channel()).Report(request, timeout=TIMEOUT_S, wait_for_ready=False)
    ).hit.id


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("config", type=Path, help="a partner's configuration file of alertctl")
    parser.add_argument("--address", help="host:port of the load balancer; default: the seeds in turn")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("search", help="read a JSON query from each line, and print results keyed by line number")
    hit = commands.add_parser("report", help="read results of 'search', and report one confirmed alert in them")
    hit.add_argument("alert_id")
    hit.add_argument("place")
    commands.add_parser("copy", help="keep a copy in SQLite until the agreement ends").add_argument("file", type=Path)
    arguments = parser.parse_args()

    connection = Connection(arguments.config, arguments.address)
    lines = ((str(number), line) for number, line in enumerate(sys.stdin, 1) if line.strip())
    if arguments.command == "search":
        queries = (KeyedQuery(key=key, query=Parse(line, Query())) for key, line in lines)
        while chunk := list(itertools.islice(queries, STREAM_QUERIES)):
            for result in search(connection, chunk):
                print(json.dumps(result), flush=True)
    elif arguments.command == "report":
        hit_id = None
        for result in (json.loads(line) for _, line in lines):
            for candidate in (it for source in result.get("sources", []) for it in source.get("candidates", [])):
                if candidate["alertId"] == arguments.alert_id:
                    print(hit_id := report(connection, result, candidate, arguments.place), flush=True)
        if hit_id is None:
            sys.exit(f"no result has the candidate {arguments.alert_id}; nothing was reported")
    else:
        NationalCopy(connection, arguments.file).follow()


if __name__ == "__main__":
    try:
        main()
    except grpc.RpcError as failure:
        sys.exit(f"{detail_of(failure).code}: {detail_of(failure).message}")
    except (OSError, ValueError, ParseError) as failure:
        sys.exit(f"stopped: {failure}")
