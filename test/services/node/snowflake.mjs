// A session of snowflake-sdk. Arguments: the HTTP port, a database with the table `big`, a file.
import assert from "node:assert/strict";
import snowflake from "snowflake-sdk";

assert.equal(process.env.SNOWFLAKE_DISABLE_PLATFORM_DETECTION, "true");
const [port, database, file] = process.argv.slice(2);
snowflake.configure({ logLevel: "OFF", disableOCSPChecks: true });
const connection = snowflake.createConnection({
  accessUrl: `http://127.0.0.1:${port}`, account: "helios", username: "helios", password: "any", database,
});
const promised = (call) => new Promise((resolve, reject) => call((error) => (error ? reject(error) : resolve())));
const run = (sqlText, options = {}) =>
  new Promise((resolve, reject) =>
    connection.execute({
      sqlText, ...options,
      complete: (error, statement, rows) => (error ? reject(error) : resolve({ statement, rows })),
    }));

await promised((done) => connection.connect(done));
assert.ok(await connection.isValidAsync());

await run("CREATE TABLE t (id INT, name STRING, price NUMBER(8,2), ok BOOLEAN, day DATE, at TIMESTAMP_LTZ)");
const inserted = await run("INSERT INTO t VALUES (?, ?, ?, ?, ?, ?)", {
  binds: [[1, "grüße", 1.25, true, "2024-02-29", "2024-02-29 01:02:03.5+00"], [2, null, null, null, null, null]],
});
assert.equal(inserted.statement.getNumUpdatedRows(), 2);
const [first, second] = (await run("SELECT * FROM t WHERE id >= :1 ORDER BY id", { binds: [1] })).rows;
assert.deepEqual([first.ID, first.NAME, first.PRICE, first.OK], [1, "grüße", 1.25, true]);
assert.deepEqual([first.DAY.getTime(), first.AT.getTime()], [Date.UTC(2024, 1, 29), Date.UTC(2024, 1, 29, 1, 2, 3, 500)]);
assert.deepEqual(Object.values(second), [2, null, null, null, null, null]);
assert.deepEqual((await run(`SELECT PARSE_JSON('{"a": [1]}') AS v`)).rows, [{ V: { a: [1] } }]);

let count = 0;
for await (const row of (await run("SELECT * FROM big ORDER BY n", { streamResult: true })).statement.streamRows()) {
  assert.equal(row.N, ++count);
}
assert.equal(count, 50000);

const queryId = (await run("SELECT 42 AS n", { asyncExec: true })).statement.getQueryId();
for await (const row of (await connection.getResultsFromQueryId({ queryId })).streamRows()) assert.equal(row.N, 42);

await assert.rejects(run("SELECT * FROM missing"), { code: "002003", sqlState: "42S02" });

assert.equal((await run(`PUT file://${file} @%t`)).rows[0].status, "UPLOADED");
assert.equal((await run("COPY INTO t (id, name)")).rows[0].rows_loaded, 2);

await promised((done) => connection.destroy(done));
console.log("done");
