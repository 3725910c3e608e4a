"""Servers whose tables lie in several groups of one process.

`HELIOSDB_GROUPS` in the environment has a server open them: `3` sends new tables round three groups,
`g1,g2` makes two data groups that statements name. With `HELIOSDB_SHARDS=4` beside it, each new table has
four shards that go round all groups.
"""

import os

from harness.wire import Result

# A scan then gives the rows of its groups as they come, where the statement asks for no order.
HAS_SHARDS = "HELIOSDB_SHARDS" in os.environ

# Parts of the errors of 0A000 that name what a table in a data group cannot have.
_REFUSALS = (
    'outside of tablespace "pg_default"',
    "for tables that are spread over groups",
    "for tables in other groups",
    "over several groups",
)


def is_refusal(result: Result) -> bool:
    """Whether the server refused something because of the group that a table lies in.

    What a file does behind that need not answer as in one group.
    """
    error = result.error
    return (
        ("HELIOSDB_GROUPS" in os.environ or "HELIOSDB_COMPUTE" in os.environ)
        and error is not None
        and error.sqlstate == "0A000"
        and any(refusal in error.message for refusal in _REFUSALS)
    )
