"""Prints src/common/expr/tables/mysql_weights.def, as MySQL 8.4's WEIGHT_STRING tells it.

PYTHONPATH=test .venv/bin/python tools/mysql_weights.py
"""

import contextlib
import textwrap

import pymysql  # type: ignore[import-untyped]
from harness.mysql import MySqlServer

LATIN1 = sorted(bytes([byte]).decode("cp1252", "ignore") or chr(byte) for byte in range(256))
BASIC_PLANE = [chr(code) for code in (*range(0xD800), *range(0xE000, 0x10000))]
TABLES = {
    "kGeneralWeights": ("utf8mb4_general_ci", BASIC_PLANE),
    "kLatin1SwedishWeights": ("latin1_swedish_ci", LATIN1),
    "kLatin1GeneralWeights": ("latin1_general_ci", LATIN1),
    "kLatin1CasedWeights": ("latin1_general_cs", LATIN1),
}


def main() -> None:
    print("// The characters that MySQL does not weigh by their code, with their weights. Made by")
    print("// tools/mysql_weights.py. Keys of indexes are made of these, so they never change.")
    with contextlib.closing(MySqlServer()) as server:
        server.start()
        cursor = pymysql.connect(host="127.0.0.1", port=server.mysql_port, user="helios").cursor()
        for table, (collation, characters) in TABLES.items():
            charset = collation.partition("_")[0]
            query = f"SELECT WEIGHT_STRING(CONVERT(%s USING {charset}) COLLATE {collation})"
            cursor.execute(query, ["".join(characters)])
            [(joined,)] = cursor.fetchall()
            width = len(joined) // len(characters)
            weights = (int.from_bytes(joined[at : at + width]) for at in range(0, len(joined), width))
            pairs = zip(map(ord, characters), weights, strict=True)
            listed = " ".join(f"{{{code},{weight}}}," for code, weight in pairs if code != weight)
            print(f"constexpr Weight {table}[] = {{\n{textwrap.fill(listed, 100)}\n}};")


if __name__ == "__main__":
    main()
