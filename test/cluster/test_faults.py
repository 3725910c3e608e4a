"""A short run of faults.py, which runs longer and with more ways to strike by hand."""

import random

import pytest

from cluster import faults


@pytest.mark.timeout(300)
def test_three_rounds() -> None:
    assert faults.run(rounds=3, seed=random.SystemRandom().getrandbits(32)) == (3, 0)
