"""The rules of tools/check_layers.py about dialects."""

import pytest
from check_layers import check_dialect_use, check_include


@pytest.mark.parametrize("module", ["common/expr", "query/sql", "query/pl", "query/engine", "storage/node"])
def test_the_engine_includes_no_dialect(module: str) -> None:
    assert "above it" in str(check_include(module, is_system=False, header="dialect/mysql/mysql.h"))


def test_only_what_lies_above_the_engine_names_a_dialect() -> None:
    code = 'name == "mysql.concat"'
    assert check_dialect_use("src/query/exec/a.cc", code)
    assert not check_dialect_use("src/dialect/mysql/a.cc", code)
    assert not check_dialect_use("src/storage/txn/a.cc", "TimestampOracle& oracle")


def test_a_dialect_writes_no_sql() -> None:
    code = '"DROP TABLE " + QuoteIdentifier(name)'
    assert check_dialect_use("src/dialect/mysql/parser/a.cc", code)
    assert not check_dialect_use("src/dialect/pg/functions/a.cc", code)


def test_a_protocol_parses_no_sql() -> None:
    assert check_dialect_use("src/protocol/drda/a.cc", "using sql::dialect::Parser;")
