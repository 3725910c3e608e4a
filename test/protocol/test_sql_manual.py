"""The examples of docs/develop/sql.md run as they stand on a new database."""

import re
from pathlib import Path

from harness.paths import ROOT
from harness.script import split_script
from harness.target import ConnInfo


def test_examples(database: ConnInfo, tmp_path: Path) -> None:
    manual = (ROOT / "docs/develop/sql.md").read_text()
    examples = re.findall(r"```sql\n(.*?)```", manual, re.DOTALL)
    assert len(examples) > 6
    answers = []
    with database.connect() as connection:
        # Only the folder differs, so that tests may run side by side.
        for statement in split_script("\n".join(examples).replace("'/tmp/", f"'{tmp_path}/")):
            result = connection.query(statement.sql)[0]
            if result.columns:
                answers.append([row[0] for row in result.text_rows()])
    # No shard moves on a single server.
    assert answers.pop(3) == []
    backup = answers.pop(5)
    assert backup[0].startswith("backup 1 in ")
    assert answers[:4] == [["DE"], ["1"], ["pg_default"], ["HCC"]]
    assert sorted(answers[4]) == ["day", "id", "region"]
    assert answers[5:] == [["1"]]
