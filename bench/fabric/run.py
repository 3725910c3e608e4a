"""Latency and throughput of each carrier between servers, beside a TCP socket and fi_pingpong.

    make bench-fabric
    make bench-fabric ARGS="--rounds 1 --seconds 0.2"

Two processes of this machine exchange frames. docs/benchmarks/fabric.md explains the figures.
"""

import argparse
import shutil
import socket
import statistics
import subprocess
import time
from collections import defaultdict
from pathlib import Path

PROGRAM = Path(__file__).resolve().parents[2] / "build" / "release" / "bin" / "transport_bench"
LOOPBACK = "127.0.0.1"
PROVIDERS = ["shm", "tcp", "verbs"]
EXIT_NO_CARRIER = 3
PINGPONG_SECONDS_MAX = 30
KB, MB = 1 << 10, 1 << 20

# By the name of a figure and the size of the frames.
Figures = dict[tuple[str, int], float]

COLUMNS = [
    ("latency_us", 64, "64 B, µs"),
    ("latency_us", 128 * KB, "128 KB, µs"),
    ("latency_us", MB, "1 MB, µs"),
    ("mb_per_s", 128 * KB, "128 KB, MB/s"),
    ("mb_per_s", MB, "1 MB, MB/s"),
    ("mb_per_s", 4 * MB, "4 MB, MB/s"),
    ("processor_ms_per_gb", MB, "processor, ms/GB"),
    ("first_us", 128 * KB, "first, µs"),
]


def measure_carrier(carrier: str, secrecy: str, options: argparse.Namespace) -> Figures:
    """Empty if the machine does not have the carrier."""
    command = [str(PROGRAM), carrier, secrecy, str(options.seconds), options.address]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode == EXIT_NO_CARRIER:
        return {}
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)} failed:\n{done.stderr}")
    lines = (line.split() for line in done.stdout.splitlines())
    return {(name, int(size)): float(value) for name, size, value in lines}


def pingpong_us(provider: str, size: int, options: argparse.Namespace) -> float | None:
    """Half a round trip, as libfabric's own program measures it."""
    with socket.create_server((LOOPBACK, 0)) as probe:
        port = str(probe.getsockname()[1])
    count = max(10, int(options.seconds * (400 if size >= MB else 2000)))
    command = ["fi_pingpong", "-p", provider, "-e", "rdm" if provider == "shm" else "msg"]
    command += ["-S", str(size), "-I", str(count)] + (["-d", "lo"] if provider == "tcp" else [])
    deadline = time.monotonic() + PINGPONG_SECONDS_MAX
    with subprocess.Popen([*command, "-B", port], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            # The client fails until the server listens.
            while server.poll() is None and time.monotonic() < deadline:
                client = [*command, "-P", port, LOOPBACK]
                done = subprocess.run(client, capture_output=True, text=True, check=False, timeout=PINGPONG_SECONDS_MAX)
                if done.returncode == 0:
                    return float(done.stdout.split()[-2])
        except subprocess.TimeoutExpired:
            return None
        finally:
            server.terminate()
    return None


def measure_pingpong(provider: str, options: argparse.Namespace) -> Figures:
    times = {size: pingpong_us(provider, size, options) for name, size, _ in COLUMNS if name == "latency_us"}
    return {("latency_us", size): value for size, value in times.items() if value is not None}


def print_table(rounds: dict[str, list[Figures]]) -> None:
    width = max(map(len, rounds))
    print(f"| {'carrier':{width}} | " + " | ".join(title for _, _, title in COLUMNS) + " |")
    print(f"|{'-' * (width + 2)}|" + "".join(f"{'-' * (len(title) + 1)}:|" for _, _, title in COLUMNS))
    for label, all_figures in rounds.items():
        cells = []
        for name, size, title in COLUMNS:
            values = [figures[name, size] for figures in all_figures if (name, size) in figures]
            median = statistics.median(values) if values else None
            text = "" if median is None else f"{median:,.{1 if median < 100 else 0}f}"
            cells.append(text.rjust(len(title)))
        print(f"| {label:{width}} | " + " | ".join(cells) + " |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3, help="the figures are medians of so many")
    parser.add_argument("--seconds", type=float, default=0.3, help="for each figure of a round")
    parser.add_argument("--address", default=LOOPBACK, help="of this machine; for verbs, that of its RDMA device")
    options = parser.parse_args()

    rounds: dict[str, list[Figures]] = defaultdict(list)
    for _ in range(options.rounds):
        rounds["plain TCP"].append(measure_carrier("plain", "clear", options))
        for secrecy, suffix in (("clear", ""), ("secret", ", with a secret")):
            for carrier in ["socket", *PROVIDERS]:
                if figures := measure_carrier(carrier, secrecy, options):
                    rounds[carrier + suffix].append(figures)
    present = [provider for provider in PROVIDERS if provider in rounds]
    if shutil.which("fi_pingpong") is None:
        print("fi_pingpong is missing: it is in the package libfabric-bin")
    else:
        for provider in present:
            rounds[f"fi_pingpong {provider}"].append(measure_pingpong(provider, options))
    print_table(rounds)
    if absent := [provider for provider in PROVIDERS if provider not in present]:
        print(f"\nNot available at {options.address}: {', '.join(absent)}")


if __name__ == "__main__":
    main()
