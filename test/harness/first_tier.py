"""A plugin for pytest that leaves out what full_tier.txt of the tested folder lists.

Each line names a file, or a test as `test_file.py::test_name`, with or without its parameters.
"""

import pytest

from harness.tiers import listed_for_full_tier


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    listed = listed_for_full_tier(config.rootpath)
    names = {item: {item.path.name, item.nodeid, item.nodeid.partition("[")[0]} & listed for item in items}
    if stale := listed.difference(*names.values()):
        raise pytest.UsageError(f"full_tier.txt names tests that do not exist: {', '.join(sorted(stale))}")
    config.hook.pytest_deselected(items=[item for item in items if names[item]])
    items[:] = [item for item in items if not names[item]]
