"""Random expressions over the functions of Databricks' dialect, by the parameters that their tables give."""

import dataclasses
import random
import re

from harness.paths import ROOT

TABLES = [ROOT / "src/dialect" / folder / "functions/functions.def" for folder in ("databricks", "common")]
# They differ from call to call, or tell of the server.
UNREPEATABLE = {"rand", "random", "uuid", "getdate", "curdate", "raise_error", "typeof"}

INTEGERS = ["0", "1", "2", "3", "-1", "-2", "5", "12", "-7", "31", "100", "256", "2026"]
DECIMALS = ["0.5", "1.5", "-2.5", "2.345", "0.001", "-0.75", "1234.5678", "30000000.0", "CAST(7 AS DECIMAL(10,2))"]
DOUBLES = [
    f"CAST('{text}' AS DOUBLE)" for text in ("0", "0.1", "2.5", "-3.5", "1.005", "1e-5", "123456789.125", "1e21")
]
WORDS = [
    *("''", "' '", "'a'", "'b'", "','", "'abc'", "'a,b,,c'", "' two words '", "'Mixed-case tEXT'", "'straße'"),
    *("'Ärger'", "'12'", "'-1.5'", "'k=1;x=2;'", r"'one\ntwo\n'", "'2026-02-03'", "'01/02/2026'", "'yes'", "'on'"),
]
DATES = [f"DATE '{text}'" for text in ("2024-02-29", "2026-01-31", "2021-01-03", "1969-12-31", "2025-11-30")]
MOMENTS = ("2024-02-29 23:59:59.5", "2026-03-29 01:30:00", "1969-12-31 12:00:00.123456", "2025-11-30 00:00:00")
TIMESTAMPS = [f"TIMESTAMP '{text}'" for text in MOMENTS]
ARRAYS = ["array(1, 2, 3)", "array(3, NULL, 1, 3)", "array(2)", "array(1.5, 2.5)", "array('b', 'a', NULL, 'b')"]
NUMBERS = INTEGERS + DECIMALS + DOUBLES
VALUES = {
    **dict.fromkeys(("int", "big"), INTEGERS),
    **dict.fromkeys(("dec", "float", "num"), NUMBERS),
    **dict.fromkeys(("date", "ts", "tstz", "moment"), DATES + TIMESTAMPS),
    **dict.fromkeys(("any", "raw"), INTEGERS + WORDS),
    **dict.fromkeys(("list", "array"), ARRAYS),
    "text": WORDS,
    "item": ["1", "3", "1.5", "'b'"],
    "bool": ["true", "false"],
    "bytes": ["X''", "X'61'", "X'616263'", "X'C384'"],
    "json": ["map('a', 1, 'b', 2)", "map('c', 3)", "named_struct('a', 1, 'b', 'x')"],
    "unit": ["YEAR", "QUARTER", "MONTH", "WEEK", "DAY", "HOUR", "MINUTE", "SECOND", "MILLISECOND"],
}
# What the texts behind the first argument are, by the name of the function.
TEXTS = {
    "regexp|rlike|^split$": [
        *(r"r'(\w+)=(.*?);'", "'(a|ab)(c?)'", "'([^a-z])'", r"r'(\d*)'", r"r'\b(\w)'", "'(o)$'"),
        *("'(?i)(A)'", "','", "''"),
    ],
    "date|time|^to_(var)?char": [
        *("'yyyy-MM-dd'", "'dd/MM/yyyy'", "'d MMM yy, h a'", "'HH:mm:ss.SSS XXX'", "'EEEE D'", "'999.99'"),
        *("'Europe/Berlin'", "'+05:30'", "'PST'"),
    ],
    "code$": ["'UTF-8'", "'ISO-8859-1'"],
    "next_day": ["'MO'", "'sunday'", "'x'"],
    "number": ["'999'", "'S9.9'"],
}
TYPES = ("INT", "BIGINT", "DOUBLE", "DECIMAL(10,2)", "STRING", "BOOLEAN", "DATE", "TIMESTAMP")
OPERATORS = ("+", "-", "*", "/", "%", "div", "=", "<", "||")


@dataclasses.dataclass(frozen=True)
class Signature:
    name: str
    kinds: tuple[str, ...]


def signatures() -> list[Signature]:
    found = set()
    for table in TABLES:
        for names, parameters in re.findall(r'^HELIOS_FORMULA\("(.*?)", "(.*?)"', table.read_text(), re.MULTILINE):
            kinds = tuple(re.findall(r"(?:^| )\??([a-z]+)", parameters))
            if not kinds or not VALUES.keys() >= set(kinds):
                continue
            kinds += kinds[-1:] * parameters.endswith("...")
            for count in range(len(kinds) - parameters.count(":"), len(kinds) + 1):
                found |= {(name, kinds[:count]) for name in names.split("|") if name not in UNREPEATABLE}
    return [Signature(*one) for one in sorted(found)]


def call(signature: Signature, rng: random.Random) -> str:
    texts = next((some for names, some in TEXTS.items() if re.search(names, signature.name)), WORDS)

    def argument(place: int, kind: str) -> str:
        value = rng.choice(texts if kind == "text" and place > 0 else VALUES[kind])
        if kind == "unit":
            return f"'{value}'" if re.search("trunc|part", signature.name) else value
        return "NULL" if rng.random() < 0.06 else value

    return f"{signature.name}({', '.join(argument(*one) for one in enumerate(signature.kinds))})"


def generate(functions: set[str], seed: int, count_for_each: int) -> list[str]:
    """A signature has a random sequence of its own, so a new function leaves the calls of the others as they are."""
    found = []
    for signature in signatures():
        rng = random.Random(f"{seed} {signature}")
        found += [call(signature, rng) for _ in range(count_for_each) if signature.name in functions]
    rng = random.Random(seed)
    for _ in range(30 * count_for_each):
        found.append(f"({rng.choice(NUMBERS)}) {rng.choice(OPERATORS)} ({rng.choice(NUMBERS)})")
        found.append(f"try_cast({rng.choice(NUMBERS + WORDS + DATES + TIMESTAMPS)} AS {rng.choice(TYPES)})")
    return list(dict.fromkeys(found))
