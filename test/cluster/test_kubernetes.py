"""The command lines in packaging/kubernetes make a cluster that does what docs/operate/kubernetes.md says."""

import contextlib

import psycopg
from cluster.pods import PROGRAM_IN_IMAGE, Pod, Pods, read_objects, selects
from harness.target import wait_until

SECONDS_MAX = 60.0


def administer(pods: Pods, *words: str) -> str:
    options = ["--cluster", "$(METADATA)", "--group-secret-file", "/run/secrets/heliosdb/group"]
    return pods.execute(pods.selected({"role": "sql"})[0], [PROGRAM_IN_IMAGE, "cluster", *options, *words])


def connect(pods: Pods, pod: Pod) -> psycopg.Connection:
    password = pods.secrets["heliosdb"]["password"]
    port = pod.port("postgresql")
    return psycopg.connect(host=pod.address, port=port, user="helios", password=password, autocommit=True)


def await_write(pods: Pods, pod: Pod, value: int) -> None:
    """Changes each row, and so needs each data group."""

    def is_written() -> bool:
        with contextlib.suppress(psycopg.OperationalError), connect(pods, pod) as connection:
            connection.execute("UPDATE visit SET page = %s", [value])
            return True
        return False

    wait_until(is_written, SECONDS_MAX, "a write to all groups")


def test_each_kind_of_pod_has_one_budget_and_its_services_reach_it() -> None:
    objects = read_objects()
    for owner in (item for item in objects if item["kind"] in ("StatefulSet", "Deployment")):
        template = owner["spec"]["template"]
        labels = template["metadata"]["labels"]
        assert selects(owner["spec"]["selector"]["matchLabels"], labels)
        budgets = [item["spec"] for item in objects if item["kind"] == "PodDisruptionBudget"]
        assert [spec["maxUnavailable"] for spec in budgets if selects(spec["selector"]["matchLabels"], labels)] == [1]
        services = [item["spec"] for item in objects if item["kind"] == "Service"]
        [service] = [spec for spec in services if selects(spec["selector"], labels)]
        open_ports = {port["containerPort"] for port in template["spec"]["containers"][0]["ports"]}
        assert {port["port"] for port in service["ports"]} <= open_ports


def test_the_pods_serve_sql_also_without_one_zone() -> None:
    with Pods() as pods:
        listing = administer(pods, "wait", "--timeout", "60s")
        machines = pods.selected({"role": "machine"})
        rows = [line.split()[:2] for line in listing.splitlines()]
        assert all([f"{pod.address}:7432", pod.labels["zone"]] in rows for pod in machines), listing

        first, second = pods.selected(pods.named("Service", "heliosdb")["spec"]["selector"])
        with connect(pods, first) as connection:
            connection.execute("CREATE TABLE visit (client int PRIMARY KEY, page int) WITH (shards = 12)")
            connection.execute("INSERT INTO visit SELECT g, 0 FROM generate_series(1, 200) g")

        zone = [pods.selected({"role": "metadata"})[0], machines[0], first]
        for pod in zone:
            pod.delete()
        await_write(pods, second, 7)
        for pod in zone:
            pods.launch(pod)
        for pod in zone:
            pod.await_ready()
        with connect(pods, first) as connection:
            assert connection.execute("SELECT count(*), sum(page) FROM visit").fetchone() == (200, 1400)
