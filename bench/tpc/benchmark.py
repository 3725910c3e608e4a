"""What a benchmark is to the rest: tables, rows as CSV files that are made once, queries."""

import dataclasses
import shutil
from collections.abc import Callable
from pathlib import Path

CACHE = Path(__file__).resolve().parents[2] / ".cache"


@dataclasses.dataclass(frozen=True)
class Benchmark:
    name: str
    # Of each table its columns and keys. Order: referenced first.
    tables: dict[str, str]
    # By table, on the servers that keep rows: made after loading.
    indexes: dict[str, tuple[str, ...]]
    # Writes TABLE.csv, with a header, for each table: scale, folder.
    write_files: Callable[[str, Path], None]
    queries: dict[int, str]
    # What runs before each run of a query, outside its time.
    preparations: dict[int, str] = dataclasses.field(default_factory=dict)

    def make_files(self, scale: str) -> dict[str, Path]:
        folder = CACHE / self.name / f"sf{scale}"
        if not folder.exists():
            print(f"making the data of scale factor {scale} …", flush=True)
            partial = folder.with_suffix(".partial")
            shutil.rmtree(partial, ignore_errors=True)
            partial.mkdir(parents=True)
            self.write_files(scale, partial)
            partial.rename(folder)
        return {table: folder / f"{table}.csv" for table in self.tables}
