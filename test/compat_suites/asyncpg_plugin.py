"""Takes the largest xid8 out of asyncpg's samples: here that type ends at 2^63 - 1.

One test has the samples of all types, so its exclusion would hide a fault of any other type.
"""

import sys

XID8_MAX = 2**63 - 1


def pytest_collection_finish() -> None:
    samples = sys.modules["tests.test_codecs"].type_samples
    for place, (name, internal_name, values, *versions) in enumerate(samples):
        if name == "xid8":
            samples[place] = (name, internal_name, [min(value, XID8_MAX) for value in values], *versions)
