"""Builds the dbt project of the current folder twice, and then its documentation.

One process runs all three commands, because dbt takes longer to start than to work.
"""

from pathlib import Path

from dbt.cli.main import dbtRunner


def dbt(*words: str) -> None:
    result = dbtRunner().invoke([*words, "--profiles-dir", "."])
    assert result.success, result.exception


dbt("build")
# The second build replaces tables that views read, and merges into the incremental one.
seed = Path("seeds/raw_orders.csv")
seed.write_text(seed.read_text().replace("false", "true") + "4,Cy,99.00,2024-01-04,true\n")
dbt("build")
dbt("docs", "generate", "--no-compile")
