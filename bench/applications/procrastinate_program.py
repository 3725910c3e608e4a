"""The job queue procrastinate, with a long backlog."""

import asyncio

import procrastinate
import psycopg
from operations import ROW_COUNT, serve
from procrastinate.jobs import Status

app = procrastinate.App(connector=procrastinate.PsycopgConnector(min_size=1, max_size=1))
BACKLOG = """INSERT INTO procrastinate_jobs (queue_name, task_name, priority)
SELECT 'mail', 'send', i %% 3 FROM generate_series(1, %s::int) i"""


async def work(worker: int) -> int | None:
    job = await app.job_manager.fetch_job(["mail"], worker)
    assert job is not None
    await app.job_manager.finish_job(job, Status.SUCCEEDED, delete_job=True)
    return job.id


with asyncio.Runner() as loop:
    loop.run(app.connector.open_async())
    loop.run(app.schema_manager.apply_schema_async())
    with psycopg.connect(autocommit=True) as connection:
        # Without the triggers, which would take most of the benchmark's time.
        connection.execute("SET session_replication_role = replica")
        connection.execute(BACKLOG, [ROW_COUNT])
        connection.execute("VACUUM ANALYZE")
    worker_id = loop.run(app.job_manager.register_worker())
    task = app.configure_task("send", queue="mail")
    serve({"defer": lambda run: loop.run(task.defer_async(to=run)), "work": lambda _: loop.run(work(worker_id))})
    loop.run(app.close_async())
