"""Pinecone's control plane, keys, hosts and restarts, with the newest Python client."""

import asyncio
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import httpx
import psycopg
import pytest
from harness.helios import HeliosServer
from harness.target import ConnInfo
from pinecone import (
    ApiError,
    AsyncPinecone,
    ConflictError,
    ForbiddenError,
    NotFoundError,
    Pinecone,
    PineconeConnectionError,
    RetryConfig,
    UnauthorizedError,
)
from pinecone_support import IGNORE_PLAIN_GRPC, SPEC, connect, ids, key_for, url_of

pytestmark = IGNORE_PLAIN_GRPC


@pytest.mark.checklist(1)
def test_create_list_describe_and_delete(pc: Pinecone, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE plain (a int); COMMENT ON TABLE plain IS 'no index'")
    pg.execute("""CREATE TABLE spoilt (a int); COMMENT ON TABLE spoilt IS '{"pinecone": 1'""")
    pc.create_index(name="my-films", dimension=3, metric="euclidean", spec=SPEC)
    fields = {"_values": {"type": "dense_vector", "dimension": 5, "metric": "dotproduct"}}
    place = {"deployment_type": "managed", "cloud": "gcp", "region": "here"}
    pc.indexes.create(name="order", schema={"fields": fields}, deployment=place)
    listed = [(index.name, index.dimension, index.metric, index.deployment.cloud) for index in pc.indexes.list()]
    assert listed == [("my-films", 3, "euclidean", "aws"), ("order", 5, "dotproduct", "gcp")]
    assert pc.describe_index("order").status.ready
    for taken in ("order", "plain"):
        with pytest.raises(ConflictError):
            pc.create_index(name=taken, dimension=3, spec=SPEC)
    for unknown in ("plain", "spoilt", "nothing"):
        with pytest.raises(NotFoundError):
            pc.delete_index(unknown)
    pc.delete_index("order")
    assert not pc.has_index("order")
    tables = pg.execute("SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1").fetchall()
    assert tables == [("my-films",), ("plain",), ("spoilt",)]


@pytest.mark.checklist(1, 15)
def test_protection_and_tags(pc: Pinecone) -> None:
    pc.create_index(name="kept", dimension=2, spec=SPEC, deletion_protection="enabled", tags={"a": "1", "b": "2"})
    with pytest.raises(ForbiddenError, match="protection"):
        pc.delete_index("kept")
    pc.configure_index("kept", tags={"a": ""})
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda n: pc.configure_index("kept", tags={f"t{n}": "x"}), range(8)))
    described = pc.describe_index("kept")
    assert described.tags == {"b": "2"} | {f"t{n}": "x" for n in range(8)}
    assert described.deletion_protection == "enabled"
    pc.configure_index("kept", deletion_protection="disabled")
    pc.delete_index("kept")


@pytest.mark.checklist(11)
def test_the_shapes_of_errors(server: HeliosServer, database: ConnInfo, pc: Pinecone) -> None:
    pc.create_index(name="some", dimension=2, spec=SPEC)
    with httpx.Client(base_url=url_of(server), headers={"Api-Key": key_for(database)}) as http:
        error = {"code": "NOT_FOUND", "message": 'Index "none" not found.'}
        assert http.get("/indexes/none").json() == {"error": error, "status": 404}
        answer = http.post("/pinecone/some/query", json={"topK": 0, "vector": [1, 2]})
        assert answer.json() == {"code": 3, "message": '"topK" must be from 1 to 10000.', "details": []}
        for path, body in [
            ("/indexes", b'{"name": "Upper", "dimension": 2}'),
            ("/indexes", b'{"name": "a", "dimension": 20000}'),
            ("/indexes", b'{"name": "a", "dimension": 2, "metric": "manhattan"}'),
            ("/pinecone/some/query", b'{"topK": 1, "vector": [1, 2]'),
            ("/pinecone/some/query", b"\xff"),
            ("/pinecone/some/vectors/delete", b'{"filter": {}}'),
            ("/pinecone/some/vectors/upsert", b'{"vectors": [{"id": "a", "values": [1, 2], "metadata": {"a": null}}]}'),
            ("/query", b'{"topK": 1, "vector": [1, 2]}'),
        ]:
            assert http.post(path, content=body).status_code == 400, body
        for path in ("/embed", "/indexes/create-for-model", "/indexes/some/backups", "/pinecone/some/bulk/imports"):
            answer = http.post(path, json={})
            assert (answer.status_code, "HeliosDB does not support" in answer.text) == (501, True)
    with pytest.raises(ApiError, match="does not support Pinecone's inference"):
        pc.inference.embed(model="any", inputs=["text"])


def test_hosts_under_a_domain_name_their_index(server: HeliosServer, database: ConnInfo, pc: Pinecone) -> None:
    pc.create_index(name="some", dimension=7, spec=SPEC)
    with httpx.Client(base_url=url_of(server), headers={"Api-Key": key_for(database)}) as http:
        host = http.get("/indexes/some", headers={"Host": "indexes.localhost:80"}).json()["host"]
        assert host == "http://some.indexes.localhost:80"
        stats = http.post("/describe_index_stats", headers={"Host": host.removeprefix("http://")})
        assert stats.json()["dimension"] == 7


@pytest.mark.checklist(2, 16)
async def test_asyncio(server: HeliosServer, database: ConnInfo) -> None:
    async with AsyncPinecone(api_key=key_for(database), host=url_of(server)) as client:
        await client.create_index(name="many", dimension=2, metric="euclidean", spec=SPEC)
        async with await client.index("many") as index:
            # Batches that overlap, in opposite orders.
            records = [(f"v{number}", [float(number), 1.0]) for number in range(200)]
            await asyncio.gather(*(index.upsert(vectors=records[::step]) for step in (1, -1) * 4))
            assert (await index.describe_index_stats()).total_vector_count == 200
            assert ids(await index.query(vector=[7.1, 1], top_k=2)) == ["v7", "v8"]


@pytest.mark.checklist(2, 16)
def test_grpc_with_tls_and_futures(server: HeliosServer, database: ConnInfo) -> None:
    host, certificate = f"https://127.0.0.1:{server.http_port}", str(server.data_dir / "server.crt")
    client = Pinecone(api_key=key_for(database), host=host, ssl_ca_certs=certificate)
    indexes = {}
    for name in ("one", "two"):
        client.create_index(name=name, dimension=1, metric="dotproduct", spec=SPEC)
        indexes[name] = client.index(name, grpc=True)
    futures = [index.upsert_async(vectors=[(f"{name}{n}", [n])]) for name, index in indexes.items() for n in range(9)]
    assert sum(future.result().upserted_count for future in futures) == 18
    assert [ids(index.query(vector=[1], top_k=1)) for index in indexes.values()] == [["one8"], ["two8"]]


@pytest.mark.checklist(11, 17)
@pytest.mark.parametrize("grpc", [False, True])
def test_keys_have_the_rights_of_their_roles(
    password_server: HeliosServer, admin: psycopg.Connection, grpc: bool
) -> None:
    name, owner, reader = (f"{word}{int(grpc)}" for word in ("notes", "owner", "reader"))
    admin.execute(f"CREATE ROLE {owner} LOGIN; CREATE ROLE {reader} LOGIN; CREATE EXTENSION IF NOT EXISTS vector")
    admin.execute(f"GRANT CREATE ON SCHEMA public TO {owner}")

    def client_of(role: str) -> Pinecone:
        [(token,)] = admin.execute("SELECT helios_create_token('key', %s)", [role]).fetchall()
        return connect(password_server, token)

    def is_forbidden(*calls: Callable[[], object]) -> None:
        for call in calls:
            with pytest.raises(ForbiddenError):
                call()

    owners, readers = client_of(owner), client_of(reader)
    owners.create_index(name=name, dimension=1, spec=SPEC)
    owners.index(name, grpc=grpc).upsert(vectors=[("open", [1], {"open": True}), ("secret", [1])])
    index = readers.index(name, grpc=grpc)
    assert name not in [listed.name for listed in readers.indexes.list()]
    is_forbidden(lambda: index.query(vector=[1], top_k=5), lambda: index.fetch(ids=["open"]))
    admin.execute(f"GRANT SELECT ON {name} TO {reader}; ALTER TABLE {name} ENABLE ROW LEVEL SECURITY")
    admin.execute(f"CREATE POLICY open ON {name} USING (metadata ? 'open')")
    assert ids(index.query(vector=[1], top_k=5)) == ["open"]
    is_forbidden(
        lambda: index.upsert(vectors=[("new", [1])]),
        lambda: index.delete(delete_all=True),
        lambda: readers.create_index(name="own", dimension=1, spec=SPEC),
        lambda: readers.configure_index(name, tags={"a": "b"}),
        lambda: readers.delete_index(name),
    )
    admin.execute("SELECT helios_revoke_token('key', %s)", [reader])
    for call in (lambda: index.fetch(ids=["open"]), lambda: connect(password_server, "guess").describe_index(name)):
        with pytest.raises(UnauthorizedError, match="helios_create_token"):
            call()


def test_clients_go_on_after_a_restart(own_server: HeliosServer) -> None:
    client = connect(own_server, "any", retry_config=RetryConfig(max_retries=1, backoff_factor=0.01))
    client.create_index(name="lasting", dimension=2, spec=SPEC, tags={"a": "b"})
    indexes = [client.index("lasting"), client.index("lasting", grpc=True)]
    for number, index in enumerate(indexes):
        index.upsert(vectors=[(str(number), [1, number])])
    own_server.kill()
    with pytest.raises(PineconeConnectionError):
        indexes[0].query(vector=[1, 0], top_k=2)
    own_server.restart(keeps_http_port=True)
    assert [ids(index.query(vector=[1, 0], top_k=2)) for index in indexes] == [["0", "1"]] * 2
    assert client.describe_index("lasting").tags == {"a": "b"}
