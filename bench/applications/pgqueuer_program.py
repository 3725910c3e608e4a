"""The job queue PGQueuer, with a long backlog."""

import asyncio
import datetime as dt
import uuid

import asyncpg
from operations import ROW_COUNT, serve
from pgqueuer import AsyncpgDriver, Queries
from pgqueuer.ports.repository import EntrypointExecutionParameter

BACKLOG = """INSERT INTO pgqueuer (priority, status, entrypoint)
SELECT i % 3, 'queued', 'send' FROM generate_series(1, $1::int) i"""
MANAGER = uuid.uuid4()


async def work(queue: Queries) -> list[int]:
    entrypoints = {"send": EntrypointExecutionParameter(concurrency_limit=0)}
    jobs = await queue.dequeue(10, entrypoints, MANAGER, None, dt.timedelta(seconds=30))
    await queue.log_jobs([(job, "successful", None) for job in jobs])
    return sorted(job.id for job in jobs)


with asyncio.Runner() as loop:
    connection = loop.run(asyncpg.connect())
    queries = Queries(AsyncpgDriver(connection))
    loop.run(queries.install())
    loop.run(connection.execute(BACKLOG, ROW_COUNT))
    loop.run(connection.execute("VACUUM ANALYZE"))
    serve({"enqueue": lambda _: loop.run(queries.enqueue("send", b"x")), "work": lambda _: loop.run(work(queries))})
    loop.run(connection.close())
