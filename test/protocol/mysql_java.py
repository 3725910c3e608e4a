"""The Java programs that speak MySQL's protocol."""

import functools
import subprocess

from harness.paths import BUILD, TEST

CLASSES = BUILD / "mysql_java"
CLASSPATH = f"{CLASSES}:{BUILD / 'jdbc'}/*"
# The programs end before a better compiler or collector would pay.
QUICK_START = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")


@functools.cache
def _compile() -> None:
    folder = TEST / "protocol" / "java"
    options = [*(f"-J{option}" for option in QUICK_START), "-encoding", "UTF-8", "-cp", CLASSPATH, "-d", CLASSES]
    subprocess.run(["javac", *options, folder / "Parts.java", *folder.glob("MySql*.java")], check=True, timeout=110)


def java_command(program: str) -> list[str]:
    """Compiles all programs on first use."""
    _compile()
    return ["java", *QUICK_START, "-cp", CLASSPATH, program]
