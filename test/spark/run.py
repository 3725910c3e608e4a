"""Generated expressions beside a real Spark: HeliosDB gives Spark's value, or an error.

    .venv-services/bin/python test/spark/run.py --seed 7 --count 100 --refused

Spark's answers are kept in .cache, so that only new expressions start it.
"""

import argparse
import functools
import json
import logging
import math
import os
import sys
from collections import Counter
from decimal import Decimal, InvalidOperation

import pyspark
from databricks.sql.exc import ServerOperationError
from harness.helios import HeliosServer
from harness.paths import ROOT
from harness.services import keep_drivers_on_loopback
from py4j.protocol import Py4JJavaError
from pyspark.errors import PySparkException
from pyspark.sql import SparkSession
from services import databricks_clients
from spark import expressions

RECORDED = ROOT / ".cache" / f"spark-{pyspark.__version__}.json"
FUNCTIONS = "SHOW FUNCTIONS"
KNOWN_DIFFERENCES = {
    "float(CAST('123456789.125' AS DOUBLE))",  # Java 17 prints a digit more than the value needs.
    "map_concat(map('c', 3), map('a', 1, 'b', 2))",  # A map does not keep the order of its entries.
    "try_to_number(' ', 'S9.9')",  # Spark reads a blank as 0.
}

Answer = list[str | None] | None  # The first column. None: an error.


@functools.cache
def spark() -> SparkSession:
    os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"
    logging.disable()  # Each refused expression is logged with its stack.
    settings = {
        "spark.ui.enabled": "false",
        "spark.log.level": "OFF",
        "spark.sql.session.timeZone": "UTC",
        "spark.sql.warehouse.dir": str(ROOT / ".cache" / "spark"),
    }
    return SparkSession.builder.master("local[1]").config(map=settings).getOrCreate()


def ask_spark(queries: list[str]) -> dict[str, Answer]:
    answers = json.loads(RECORDED.read_text()) if RECORDED.exists() else {}
    for query in (query for query in queries if query not in answers):
        try:
            # Java's own rows: those for Python come over a socket for each query.
            answers[query] = [row.get(0) for row in spark()._jsparkSession.sql(query).collect()]  # noqa: SLF001
        except (PySparkException, Py4JJavaError):
            answers[query] = None
    RECORDED.write_text(json.dumps(answers))
    return answers


def agree(own: str | None, wanted: str | None) -> bool:
    """Numbers may differ in trailing zeros, and doubles in their last bit."""
    if own == wanted or own is None or wanted is None:
        return own == wanted
    try:
        return "." in own + wanted and math.isclose(Decimal(own), Decimal(wanted), rel_tol=1e-15)
    except InvalidOperation:
        return False


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=20, help="calls of each signature")
    parser.add_argument("--refused", action="store_true", help="also print what only one side refuses")
    arguments = parser.parse_args()
    keep_drivers_on_loopback()
    functions = {*ask_spark([FUNCTIONS])[FUNCTIONS], "timestampadd", "timestampdiff"}
    generated = expressions.generate(functions, arguments.seed, arguments.count)
    queries = {text: f"SELECT CAST({text} AS STRING) AS v FROM VALUES (1)" for text in generated}
    answers = ask_spark(list(queries.values()))
    verdicts: Counter[str] = Counter()
    server = HeliosServer()
    try:
        server.start()
        with databricks_clients.connect(server) as connection:
            for text, query in queries.items():
                wanted = answers[query]
                try:
                    (own,) = databricks_clients.rows(connection, query)[0]
                    verdict = "only Spark refuses" if wanted is None else "same" if agree(own, *wanted) else "DIFFERS"
                except ServerOperationError as error:
                    own, verdict = error.message, "both refuse" if wanted is None else "only HeliosDB refuses"
                if verdict == "DIFFERS" and text in KNOWN_DIFFERENCES:
                    verdict = "known to differ"
                verdicts[verdict] += 1
                if verdict == "DIFFERS" or (arguments.refused and verdict.startswith("only")):
                    print(f"{verdict}: {text} gives {own!r:.80}, Spark {wanted!r:.80}")
    finally:
        server.close()
    print(", ".join(f"{verdict}: {count}" for verdict, count in verdicts.items()))
    passed, failed = verdicts["same"] + verdicts["both refuse"], verdicts["DIFFERS"]
    print(f"{passed} passed, {failed} failed, {verdicts.total() - passed - failed} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
