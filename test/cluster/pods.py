"""Runs the pods of packaging/kubernetes as plain processes on loopback.

Each pod gets an address of its own in 127.0.0.0/8, so its ports are those of the manifests. Three
things in a command line are replaced: the program, the names of pods, and the paths of volumes.
"""

import contextlib
import http.client
import os
import random
import re
import secrets
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any, Self

import yaml
from harness.paths import HELIOSDB
from harness.target import wait_until

MANIFESTS = Path(__file__).resolve().parents[2] / "packaging" / "kubernetes"
PROGRAM_IN_IMAGE = "/usr/bin/heliosdb"
READY_SECONDS_MAX = 90.0

Object = dict[str, Any]


def read_objects() -> list[Object]:
    """All that `kubectl apply -k` would create."""
    files = yaml.safe_load((MANIFESTS / "kustomization.yaml").read_text())["resources"]
    documents = [document for name in files for document in yaml.safe_load_all((MANIFESTS / name).read_text())]
    return [item for document in documents for item in document.get("items", [document])]


def selects(selector: dict[str, str], labels: dict[str, str]) -> bool:
    return selector.items() <= labels.items()


class Pod:
    """One replica of a StatefulSet or Deployment, with its volumes in `home`."""

    def __init__(self, owner: Object, number: int, address: str, home: Path) -> None:
        self.owner = owner
        self.name = f"{owner['metadata']['name']}-{number}"
        self.address = address
        self.home = home / self.name
        self.labels: dict[str, str] = owner["spec"]["template"]["metadata"]["labels"]
        self.spec: Object = owner["spec"]["template"]["spec"]
        [self.container] = self.spec["containers"]
        self.process: subprocess.Popen | None = None
        self.home.mkdir()

    def port(self, name: str) -> int:
        [number] = [port["containerPort"] for port in self.container["ports"] if port["name"] == name]
        return number

    def passes(self, probe: str) -> bool:
        """Raises if the process has ended."""
        assert self.process is not None
        assert self.process.poll() is None, f"{self.name} has ended:\n{(self.home / 'log').read_text()}"
        request = self.container[probe]["httpGet"]
        timeout = self.container[probe]["timeoutSeconds"]
        connection = http.client.HTTPConnection(self.address, self.port(request["port"]), timeout=timeout)
        with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
            connection.request("GET", request["path"])
            return connection.getresponse().status == http.HTTPStatus.OK
        return False

    def await_ready(self) -> None:
        wait_until(lambda: self.passes("readinessProbe"), READY_SECONDS_MAX, f"{self.name} to be ready")
        assert self.passes("livenessProbe")

    def delete(self) -> None:
        """As the kubelet does; the server has to end by itself within its grace period."""
        assert self.process is not None
        self.process.terminate()
        assert self.process.wait(timeout=self.spec["terminationGracePeriodSeconds"]) == 0


class Pods:
    """All pods of the manifests. They are ready when the context begins."""

    def __init__(self) -> None:
        self.objects = read_objects()
        self.home = Path(tempfile.mkdtemp(prefix="heliosdb-pods-"))
        # As docs/operate/kubernetes.md makes it.
        self.secrets = {"heliosdb": {"password": secrets.token_hex(12), "group": secrets.token_hex(16)}}
        self._network = f"127.{random.randrange(100, 200)}.{random.randrange(256)}"
        self.all: list[Pod] = []
        for owner in self.of_kind("StatefulSet") + self.of_kind("Deployment"):
            for _ in range(owner["spec"]["replicas"]):
                self.add_replica(owner)

    def __enter__(self) -> Self:
        try:
            for pod in self.all:
                self.launch(pod)
            for pod in self.all:
                pod.await_ready()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *error: object) -> None:
        started = [(pod, pod.process) for pod in self.all if pod.process is not None]
        for _, process in started:
            process.kill()
        for pod, process in started:
            process.wait()
            # pytest shows it if the test has failed.
            print(f"--- {pod.name}", *(pod.home / "log").read_text().splitlines()[-10:], sep="\n")
        shutil.rmtree(self.home, ignore_errors=True)

    def of_kind(self, kind: str) -> list[Object]:
        return [item for item in self.objects if item["kind"] == kind]

    def named(self, kind: str, name: str) -> Object:
        [found] = [item for item in self.of_kind(kind) if item["metadata"]["name"] == name]
        return found

    def selected(self, selector: dict[str, str]) -> list[Pod]:
        return [pod for pod in self.all if selects(selector, pod.labels)]

    def add_replica(self, owner: Object) -> Pod:
        number = sum(pod.owner is owner for pod in self.all)
        self.all.append(Pod(owner, number, f"{self._network}.{len(self.all) + 1}", self.home))
        return self.all[-1]

    def launch(self, pod: Pod) -> None:
        self._mount(pod)
        command, environment = self._translate(pod, pod.container["command"] + pod.container["args"])
        with (pod.home / "log").open("ab") as log:
            # No server outlives a test that died.
            command = ["setpriv", "--pdeathsig", "KILL", *command]
            pod.process = subprocess.Popen(
                command, env=environment, cwd=pod.home, stdout=log, stderr=log, start_new_session=True
            )

    def execute(self, pod: Pod, words: list[str]) -> str:
        """What a command prints in the pod. `$(NAME)` stands for a variable of the pod."""
        command, environment = self._translate(pod, words)
        done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def _mount(self, pod: Pod) -> None:
        claims = [claim["metadata"] for claim in pod.owner["spec"].get("volumeClaimTemplates", [])]
        volumes = {volume["name"]: volume for volume in pod.spec["volumes"] + claims}
        for mount in pod.container["volumeMounts"]:
            volume, folder = volumes[mount["name"]], pod.home / mount["name"]
            if "emptyDir" in volume or "secret" in volume:
                shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir(exist_ok=True)
            if "secret" in volume:
                for key, value in self.secrets[volume["secret"]["secretName"]].items():
                    (folder / key).write_text(value)
                    # In a pod it belongs to root. Only then does the server let its group read it.
                    (folder / key).chmod(volume["secret"]["defaultMode"] & (0o777 if os.geteuid() == 0 else 0o700))

    def _host_names(self) -> dict[str, str]:
        """A pod of a StatefulSet has a name before it is ready only by such a service."""
        names = {}
        for service in self.of_kind("Service"):
            name, spec = service["metadata"]["name"], service["spec"]
            if spec.get("clusterIP") == "None" and spec.get("publishNotReadyAddresses"):
                pods = [pod for pod in self.selected(spec["selector"]) if pod.owner["spec"].get("serviceName") == name]
                names |= {f"{pod.name}.{name}": pod.address for pod in pods}
        return names

    def _translate(self, pod: Pod, words: list[str]) -> tuple[list[str], dict[str, str]]:
        fields = {"metadata.name": pod.name, "status.podIP": pod.address}
        fields |= {f"metadata.labels['{key}']": value for key, value in pod.labels.items()}
        variables: dict[str, str] = {}
        for source in pod.container["envFrom"]:
            variables |= self.named("ConfigMap", source["configMapRef"]["name"])["data"]
        for entry in pod.container["env"]:
            variables[entry["name"]] = entry.get("value") or fields[entry["valueFrom"]["fieldRef"]["fieldPath"]]
        hosts = self._host_names()

        def translate(word: str) -> str:
            word = re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], word)
            # An unknown name raises, so no server asks a resolver.
            word = re.sub(r"[\w.-]+(?=:\d)", lambda match: hosts[match[0]], word)
            for mount in pod.container["volumeMounts"]:
                word = word.replace(mount["mountPath"], str(pod.home / mount["name"]))
            return str(HELIOSDB) if word == PROGRAM_IN_IMAGE else word

        environment = {name: translate(value) for name, value in variables.items()}
        return [translate(word) for word in words], {"PATH": "/usr/bin:/bin", **environment}
