"""Splits scripts into statements the way the `mysql` command line does."""

import dataclasses
import re
from collections.abc import Iterator

_TOKEN = re.compile(
    r"""
      (?P<stated>--\ mysql:\ [^\n]*)
    | (?P<blank>--\s[^\n]*|\#[^\n]*|\s+)
    | (?P<delimiter>^DELIMITER\ \S+)
    | '(?:[^'\\]|\\.)*' | "(?:[^"\\]|\\.)*" | `[^`]*` | /\*.*?\*/
    | (?P<order>ORDER\s+BY\b)
    | \w+
    | .
    """,
    re.VERBOSE | re.DOTALL | re.MULTILINE,
)


@dataclasses.dataclass(frozen=True)
class Statement:
    line: int
    sql: str
    # True if an ORDER BY stands outside all parentheses, so that the order of rows is promised.
    is_ordered: bool
    # What MySQL 8 answers, if a comment `-- mysql: ...` before the statement says so.
    stated: str | None

    @property
    def flat(self) -> str:
        return " ".join(self.sql.split())


def split_script(text: str) -> Iterator[Statement]:
    """Yields the statements without their delimiters."""
    delimiter = ";"
    start: int | None = None
    stated: str | None = None
    position, depth, is_ordered = 0, 0, False
    while position < len(text):
        if start is not None and text.startswith(delimiter, position):
            line = text.count("\n", 0, start) + 1
            yield Statement(line, text[start:position], is_ordered, stated)
            position += len(delimiter)
            start, stated, depth, is_ordered = None, None, 0, False
            continue
        token = _TOKEN.match(text, position)
        assert token is not None
        if token.lastgroup == "stated":
            stated = token[0].removeprefix("-- mysql: ").strip()
        elif token.lastgroup == "delimiter":
            delimiter = token[0].split()[1]
        elif token.lastgroup != "blank" and start is None:
            start = position
        depth += {"(": 1, ")": -1}.get(token[0], 0)
        is_ordered |= token.lastgroup == "order" and depth == 0
        position = token.end()
    if start is not None:
        raise ValueError(f"no delimiter behind {text[start : start + 60]!r}")
