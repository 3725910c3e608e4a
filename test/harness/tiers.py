"""Which tests only the full tier runs."""

from pathlib import Path


def listed_for_full_tier(folder: Path) -> frozenset[str]:
    """The lines of the folder's full_tier.txt, if it has one."""
    path = folder / "full_tier.txt"
    lines = path.read_text().splitlines() if path.exists() else []
    return frozenset(line for line in lines if line and not line.startswith("#"))
