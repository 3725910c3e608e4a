"""The examples of docs/develop/vector-search.md run as they stand."""

import re

from harness.paths import ROOT
from harness.script import split_script
from vector_space import Space


def test_examples(space: Space) -> None:
    manual = (ROOT / "docs/develop/vector-search.md").read_text()
    examples = re.findall(r"```sql\n(.*?)```", manual, re.DOTALL)
    assert len(examples) > 4
    answers = []
    with space.info.connect(search_path=space.search_path) as connection:
        for statement in split_script("\n".join(examples)):
            result = connection.query(statement.sql)[0]
            if result.columns:
                answers.append([row[0] for row in result.text_rows()])
    assert set(answers.pop(4)) == {"item_embedding_idx", "by_graph", "by_list", "of_tenant", "at_half"}
    assert answers == [["1", "2"], ["1", "2"], ["1", "2"], ["1", "2"], ["1", "2", "3"]]
