"""Traces, as a collector that reads OpenTelemetry's own messages gets them."""

import http.server
import socket
import threading
import urllib.request
from collections.abc import Callable, Iterator

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.target import wait_until
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.proto.trace.v1.trace_pb2 import Span, Status

StartServer = Callable[..., HeliosServer]
PARENT = "00000000000000aa"


class Collector(http.server.ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), CollectorHandler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.spans: list[Span] = []
        self.requests: list[tuple[str, str, str]] = []

    def tree(self, parent_id: bytes, trace_id: bytes) -> list[object]:
        children = [span for span in self.spans if (span.parent_span_id, span.trace_id) == (parent_id, trace_id)]
        return [(span.name, *self.tree(span.span_id, trace_id)) for span in children]


class CollectorHandler(http.server.BaseHTTPRequestHandler):
    server: Collector

    def do_POST(self) -> None:
        request = ExportTraceServiceRequest.FromString(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.requests.append((self.path, self.headers["Content-Type"], self.headers["Authorization"]))
        self.server.spans += request.resource_spans[0].scope_spans[0].spans
        self.send_response(200)
        self.end_headers()


@pytest.fixture
def collector() -> Iterator[Collector]:
    with Collector() as made:
        threading.Thread(target=made.serve_forever, daemon=True).start()
        yield made
        made.shutdown()


def comment(trace: int, flags: str = "01") -> str:
    return f"/*route='%%2Fcart',traceparent='00-{trace:032x}-{PARENT}-{flags}'*/"


def attributes(span: Span) -> dict[str, object]:
    return {each.key: getattr(each.value, each.value.WhichOneof("value")) for each in span.attributes}


def test_each_statement_is_one_tree_without_constants(
    start_server: StartServer, collector: Collector, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("OTEL_EXPORTER_OTLP_HEADERS", "Authorization=Bearer%20abc")
    server = start_server("--trace-endpoint", collector.url, "--trace-share", "1")
    with psycopg.connect(server.info.dsn, autocommit=True) as client:
        client.execute("CREATE TABLE t (a text PRIMARY KEY)")
        client.execute("INSERT INTO t VALUES ('private')")
        with pytest.raises(psycopg.errors.UniqueViolation):
            client.execute("INSERT INTO t SELECT 'private'")
    server.stop()
    roots = [span for span in collector.spans if span.kind == Span.SPAN_KIND_SERVER]
    assert len({span.trace_id for span in roots}) == 3
    assert collector.tree(b"", roots[1].trace_id) == [("INSERT", ("execute", ("plan",)), ("commit",))]
    assert attributes(roots[1])["db.query.text"] == "INSERT INTO t VALUES ($1)"
    assert attributes(roots[1])["db.response.returned_rows"] == 1
    assert roots[2].status.code == Status.STATUS_CODE_ERROR
    assert attributes(roots[2])["db.response.status_code"] == "23505"
    assert all(span.start_time_unix_nano <= span.end_time_unix_nano for span in collector.spans)
    assert "private" not in str(collector.spans)
    assert set(collector.requests) == {("/v1/traces", "application/x-protobuf", "Bearer abc")}


def test_a_traceparent_decides_and_keeps_cached_plans(start_server: StartServer, collector: Collector) -> None:
    server = start_server("--trace-endpoint", collector.url, "--trace-share", "0")
    with psycopg.connect(server.info.dsn, autocommit=True) as client:
        client.execute("CREATE TABLE t (a int PRIMARY KEY)")
        for trace in range(1, 5):
            client.execute(f"SELECT a FROM t WHERE a = {trace} {comment(trace)};")
        for trace in range(5, 9):
            client.execute(f"INSERT INTO t VALUES (%s) {comment(trace)}", [trace])
        client.execute(f"{comment(9)} SELECT 1")
        client.execute(f"SELECT 1 {comment(10, '00')}")
        client.execute("SELECT 1 /*traceparent='nonsense'*/")
        assert client.execute("SELECT 1 -- /*x\n + 2 -- */").fetchone() == (3,)
    server.stop()
    trees = {trace: collector.tree(bytes.fromhex(PARENT), trace.to_bytes(16)) for trace in range(1, 10)}
    assert {int.from_bytes(span.trace_id) for span in collector.spans} == set(trees)
    assert trees[1] == trees[9] == [("SELECT", ("execute", ("plan",)), ("commit",))]
    assert trees[4] == [("SELECT", ("execute",), ("commit",))]
    assert all(trees[trace] == [("INSERT", ("execute",), ("commit",))] for trace in range(5, 9))


def test_without_a_collector_spans_are_dropped_and_counted(start_server: StartServer) -> None:
    # Bound and not listening: nobody else gets the port, and connections are refused.
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        server = start_server("--trace-endpoint", f"http://127.0.0.1:{closed.getsockname()[1]}", "--trace-share", "1")
        with psycopg.connect(server.info.dsn, autocommit=True) as client:
            assert client.execute("SELECT 1").fetchone() == (1,)

        def has_counted() -> bool:
            with urllib.request.urlopen(f"http://127.0.0.1:{server.http_port}/metrics", timeout=30) as page:
                return b"\nheliosdb_trace_dropped_spans_total 4\n" in page.read()

        wait_until(has_counted, 30, "the dropped spans")
