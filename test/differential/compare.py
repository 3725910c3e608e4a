"""What of two servers' answers must be equal."""

from harness.groups import HAS_SHARDS
from harness.wire import Result

# Types without a fixed OID have theirs from here on, and these differ between servers.
FIRST_ASSIGNED_OID = 10000

ROWS_SHOWN_MAX = 6


def outcome(result: Result, *, is_ordered: bool, texts: str = "") -> tuple[object, ...]:
    """The comparable part of an answer. `texts`: letters of the error fields that count too."""
    if result.error is not None:
        # The constraint's name is what ORMs translate errors by.
        fields = [result.error.sqlstate, result.error.fields.get("n", "")]
        fields += [result.error.fields.get(letter, "") for letter in texts]
        return ("error", *fields)
    columns = tuple(
        (column.name, "assigned" if column.type_oid >= FIRST_ASSIGNED_OID else column.type_oid)
        for column in result.columns
    )
    rows = list(result.rows)
    if not is_ordered:
        # An empty string and NULL must not meet in one comparison.
        rows.sort(key=lambda row: [(value is not None, value or b"") for value in row])
    copied = b"".join(result.copy_data)
    if HAS_SHARDS and not is_ordered:
        copied = b"\n".join(sorted(copied.split(b"\n")))
    return ("ok", columns, rows, result.tag, copied)


def describe(result: Result) -> str:
    """One line that tells a reader what a server answered."""
    if result.error is not None:
        named = {"n": "constraint", "D": "detail", "H": "hint", "P": "position"}
        fields = result.error.fields
        return f"{result.error}" + "".join(
            f" [{name} {fields[letter]}]" for letter, name in named.items() if fields.get(letter)
        )
    if not result.columns:
        data = b"".join(result.copy_data).decode("utf-8", "replace")
        return f"{result.tag} {data!r}" if data else result.tag
    header = ", ".join(f"{column.name}:{column.type_oid}" for column in result.columns)
    rows = [
        "(" + ", ".join("NULL" if value is None else value for value in row) + ")"
        for row in result.text_rows()[:ROWS_SHOWN_MAX]
    ]
    if len(result.rows) > ROWS_SHOWN_MAX:
        rows.append(f"… {len(result.rows)} rows")
    return f"[{header}] {' '.join(rows)} {result.tag}"[:1000]
