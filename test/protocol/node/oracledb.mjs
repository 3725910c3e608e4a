// node-oracledb, in its thin mode, works with the tables of the fixture oracle_site.

import assert from "node:assert/strict";
import { text } from "node:stream/consumers";
import oracledb from "oracledb";
import { address, runParts } from "./mysql/parts.mjs";

const login = { user: address.user, password: process.env.DB_PASSWORD, connectString: `localhost:${address.port}/helios` };
const out = (type) => ({ dir: oracledb.BIND_OUT, type });
const INSERT = "INSERT INTO items VALUES (:1, :2)";

// A part with a connection of its own, and empty tables.
const connected = (work, options = {}) => async () => {
  const link = await oracledb.getConnection({ ...login, ...options });
  try {
    for (const table of ["items", "kinds"]) await link.execute(`DELETE FROM ${table}`, [], { autoCommit: true });
    await work(link, async (...call) => (await link.execute(...call)).rows);
  } finally {
    await link.close();
  }
};

async function roundTrip(link, rows) {
  const names = "id, price, wide, name, day, moment, zoned";
  const moment = new Date(Date.UTC(2024, 1, 29, 1, 2, 3, 456));
  const row = [1, -12.5, 1e300, "grüße 🍎".repeat(600), new Date(Date.UTC(1999, 11, 31, 23, 59, 59)), moment, moment];
  const types = { 2: oracledb.DB_TYPE_BINARY_DOUBLE, 3: oracledb.DB_TYPE_NVARCHAR, 6: oracledb.DB_TYPE_TIMESTAMP_TZ };
  const insert = `INSERT INTO kinds (${names}) VALUES (:1, :2, :3, :4, :5, :6, :7)`;
  assert.equal((await link.execute(insert, row.map((val, i) => ({ val, type: types[i] })))).rowsAffected, 1);
  const nulls = [2, null, null, null, null, null, null];
  await link.execute(insert, nulls);
  assert.deepEqual(await rows(`SELECT ${names} FROM kinds ORDER BY id`), [row, nulls]);
}

await runParts({
  types: connected(roundTrip),
  tls: connected(roundTrip, { connectString: `tcps://${login.connectString}`, sslServerDNMatch: false }),

  fetch: connected(async (link, rows) => {
    for (const count of [10000, 0, 100, 2]) {
      const found = await rows("SELECT n FROM numbers WHERE n <= :n ORDER BY n", { n: count });
      assert.deepEqual(found.flat(), Array.from({ length: count }, (_, n) => n + 1));
    }
    assert.equal((await link.getStatementInfo("SELECT n FROM slow")).metaData[0].name, "N");
    await assert.rejects(link.getDbObjectClass("POINT"), /ORA-03115: .*object type/);
  }),

  arrays: connected(async (link) => {
    const done = await link.executeMany(INSERT, [[1, "a"], [1, "b"], [2, "c"]], { batchErrors: true, dmlRowCounts: true });
    assert.deepEqual([done.rowsAffected, done.dmlRowCounts], [2, [1, 0, 1]]);
    assert.deepEqual(done.batchErrors.map((error) => [error.offset, error.message.slice(0, 9)]), [[1, "ORA-00001"]]);
    for (let round = 0; round < 2; round++) {
      const changed = await link.executeMany("UPDATE items SET name = 'x' WHERE id < :1", [[2], [9]], { dmlRowCounts: true });
      assert.deepEqual(changed.dmlRowCounts, [1, 2]);
    }
    assert.equal((await link.execute("UPDATE items SET name = 'x' WHERE id < :1", [2])).rowsAffected, 1);
    for (const dmlRowCounts of [false, true, false, false, true]) {
      const changed = await link.executeMany("UPDATE items SET name = 'y' WHERE id < :1", [[2], [9]], { dmlRowCounts });
      assert.deepEqual([changed.rowsAffected, changed.dmlRowCounts], [3, dmlRowCounts ? [1, 2] : undefined]);
    }
  }),

  lobs: connected(async (link, rows) => {
    const story = "ä🍎".repeat(50000), picture = Buffer.alloc(200000, "abc");
    await link.execute("INSERT INTO kinds (story, id, picture) VALUES (:1, 1, :2)", [story, picture]);
    const made = await link.createLob(oracledb.CLOB);
    await new Promise((resolve) => made.end(story, resolve));
    await link.execute("INSERT INTO kinds (story, id, picture) VALUES (:1, 2, :2)", [made, picture]);
    for (const [clob, blob] of await rows("SELECT story, picture FROM kinds")) {
      assert.ok((await text(clob)) === story);
      assert.ok(picture.equals(await blob.getData()));
    }
    const fetchInfo = { STORY: { type: oracledb.STRING } };
    assert.deepEqual(await rows("SELECT story FROM kinds", [], { fetchInfo }), [[story], [story]]);
  }),

  outputs: connected(async (link) => {
    const inserted = await link.execute(`${INSERT} RETURNING name INTO :3`, [1, "ä", out(oracledb.STRING)]);
    assert.deepEqual(inserted.outBinds, [["ä"]]);
    for (const n of [1, 2]) {
      assert.deepEqual((await link.execute("BEGIN :a := :b; END;", { a: out(oracledb.NUMBER), b: n })).outBinds, { a: n });
    }
    const opened = await link.execute("BEGIN OPEN :1 FOR SELECT id, name FROM items; END;", [out(oracledb.CURSOR)]);
    assert.deepEqual(await opened.outBinds[0].getRows(), [[1, "ä"]]);
  }),

  transactions: connected(async (link, rows) => {
    await link.execute(INSERT, [1, "a"]);
    await link.commit();
    await link.execute(INSERT, [2, "a"], { autoCommit: true });
    await link.execute(INSERT, [3, "a"]);
    await assert.rejects(link.execute(INSERT, [3, "a"]), { errorNum: 1 });
    await assert.rejects(link.execute("SELEKT :1", [1]), { errorNum: 900 });
    await link.rollback();
    assert.deepEqual(await rows("SELECT id FROM items ORDER BY id"), [[1], [2]]);
  }),

  timeout: connected(async (link, rows) => {
    link.callTimeout = 100;
    await assert.rejects(rows("SELECT n FROM slow"), { code: "NJS-123" });
    link.callTimeout = 0;
    assert.deepEqual(await rows("SELECT 1 FROM dual"), [[1]]);
  }),

  pool: async () => {
    const pool = await oracledb.createPool({ ...login, poolMax: 2, poolPingInterval: 0 });
    const one = async (n) => {
      const link = await pool.getConnection();
      const { rows } = await link.execute("SELECT :1 FROM dual", [n]);
      await link.close();
      return rows[0][0];
    };
    assert.deepEqual(await Promise.all([1, 2, 3, 4, 5].map(one)), [1, 2, 3, 4, 5]);
    await pool.close();
    await assert.rejects(oracledb.getConnection({ ...login, password: "wrong" }), { errorNum: 1017 });
  },
});
