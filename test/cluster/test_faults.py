"""A short run of faults.py, which runs longer and with more ways to strike by hand."""

import random

import pytest

from cluster import faults, sql_faults


@pytest.mark.timeout(300)
def test_three_rounds() -> None:
    assert faults.run(rounds=3, seed=random.SystemRandom().getrandbits(32)) == (3, 0)


@pytest.mark.timeout(300)
def test_a_round_with_two_sql_servers() -> None:
    assert sql_faults.run(rounds=1, seed=random.SystemRandom().getrandbits(32)) == (1, 0)
