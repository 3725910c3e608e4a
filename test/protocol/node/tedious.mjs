// tedious works with the tables of the fixture tds_site.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { Connection, ISOLATION_LEVEL, Request, TYPES } from "tedious";
import { address, runParts } from "./mysql/parts.mjs";

const settled = (start) => new Promise((resolve, reject) => start((error, value) => (error ? reject(error) : resolve(value))));

// `how` gets the request before it has started. Gives the rows, the count and the outputs.
async function send(text, how) {
  const rows = [], outputs = {};
  const count = await settled((done) => {
    const request = new Request(text, done);
    request.on("row", (row) => rows.push(row.map((column) => column.value)));
    request.on("returnValue", (name, value) => (outputs[name] = value));
    how(request);
  });
  return { rows, count, outputs };
}

// A part with a connection of its own, and empty tables.
const connected = (options, work) => async () => {
  const connection = new Connection({
    server: "localhost",
    authentication: { type: "default", options: { userName: address.user, password: process.env.DB_PASSWORD } },
    // No timeouts: after a cancel, the client first reads all rows that are on their way.
    options: { port: address.port, trustServerCertificate: true, cancelTimeout: 0, requestTimeout: 0, ...options },
  });
  await settled((done) => connection.connect(done));
  const batch = (text) => send(text, (request) => connection.execSqlBatch(request));
  try {
    await batch("DELETE FROM items; DELETE FROM kinds");
    await work(connection, batch);
  } finally {
    connection.close();
  }
};

const ROW = {
  flag: [TYPES.Bit, true], tiny: [TYPES.TinyInt, 255], small: [TYPES.SmallInt, -2],
  big: [TYPES.BigInt, "9223372036854775807"], price: [TYPES.Decimal, -12.25, { precision: 10, scale: 2 }],
  cash: [TYPES.Money, -1234567.5], single: [TYPES.Real, 0.5], wide: [TYPES.Float, 1e100],
  day: [TYPES.Date, new Date("2024-02-29")], clock: [TYPES.Time, new Date("1970-01-01T01:02:03.004Z")],
  moment: [TYPES.DateTime2, new Date("2024-02-29T01:02:03.004Z")], old: [TYPES.DateTime, new Date("1800-01-01T01:02:03.007Z")],
  zoned: [TYPES.DateTimeOffset, new Date("2024-02-29T01:02:03.5Z")], code: [TYPES.NChar, "abc"],
  name: [TYPES.NVarChar, "it's 🍎"], plain: [TYPES.VarChar, "grüße €"], story: [TYPES.NVarChar, "ä".repeat(9000)],
  raw: [TYPES.VarBinary, Buffer.from([0, 255])], picture: [TYPES.Image, Buffer.alloc(9000, 7)],
  guid: [TYPES.UniqueIdentifier, "00010203-0405-0607-0809-0A0B0C0D0E0F"],
};

async function roundTrip(connection, batch) {
  const names = Object.keys(ROW);
  for (const id of [1, 2]) {
    const { count } = await send(`INSERT INTO kinds (id, ${names}) VALUES (${id}, ${names.map((name) => "@" + name)})`, (request) => {
      for (const [name, [type, value, options]] of Object.entries(ROW)) request.addParameter(name, type, id === 1 ? value : null, options);
      connection.execSql(request);
    });
    assert.equal(count, 1);
  }
  const { rows } = await batch(`SELECT ${names} FROM kinds ORDER BY id`);
  assert.deepEqual(rows, [Object.values(ROW).map(([, value]) => value), names.map(() => null)]);
}

await runParts({
  types: connected({ encrypt: true, packetSize: 512 }, roundTrip),
  strict: connected({ encrypt: "strict", cryptoCredentialsDetails: { ca: readFileSync(process.env.DB_CERTIFICATE) } }, roundTrip),

  prepared: connected({ encrypt: false }, async (connection, batch) => {
    let done;
    const request = new Request("INSERT INTO items VALUES (@id, N'x')", (error, count) => done(error, count));
    request.addParameter("id", TYPES.Int);
    connection.prepare(request);
    await once(request, "prepared");
    for (const id of [1, 2]) assert.equal(await settled((next) => ((done = next), connection.execute(request, { id }))), 1);
    await settled((next) => ((done = next), connection.unprepare(request)));
    assert.deepEqual((await batch("SELECT id FROM items ORDER BY id")).rows, [[1], [2]]);
  }),

  outputs: connected({}, async (connection) => {
    const { outputs } = await send("SET @n = @n + 1; SET @word = N'ä'", (request) => {
      request.addOutputParameter("n", TYPES.Int, 41);
      request.addOutputParameter("word", TYPES.NVarChar);
      connection.execSql(request);
    });
    assert.deepEqual(outputs, { n: 42, word: "ä" });
  }),

  transactions: connected({}, async (connection, batch) => {
    await settled((done) => connection.beginTransaction(done, "work", ISOLATION_LEVEL.SERIALIZABLE));
    assert.ok(connection.inTransaction);
    await batch("INSERT INTO items VALUES (1, N'kept')");
    await settled((done) => connection.saveTransaction(done, "half"));
    await batch("INSERT INTO items VALUES (2, N'gone')");
    await settled((done) => connection.rollbackTransaction(done, "half"));
    await settled((done) => connection.commitTransaction(done, "work"));
    assert.ok(!connection.inTransaction);
    assert.deepEqual((await batch("SELECT name FROM items")).rows, [["kept"]]);
  }),

  errors: connected({}, async (connection, batch) => {
    await assert.rejects(batch("SELECT * FROM missing"), { number: 208, class: 16 });
    await assert.rejects(batch("INSERT INTO items VALUES (1, NULL)"), { number: 515 });
  }),

  cancel: connected({}, async (connection, batch) => {
    const endless = send("SELECT n FROM endless", (request) => {
      request.once("row", () => connection.cancel());
      connection.execSql(request);
    });
    await assert.rejects(endless, { code: "ECANCEL" });
    assert.deepEqual((await batch("SELECT 1")).rows, [[1]]);
  }),

  reset: connected({}, async (connection, batch) => {
    await batch("CREATE TABLE #mine (a int)");
    await settled((done) => connection.reset(done));
    await assert.rejects(batch("SELECT a FROM #mine"), { number: 208 });
  }),

  bulk_load: connected({}, async (connection, batch) => {
    const count = await settled((done) => {
      const load = connection.newBulkLoad("kinds", { checkConstraints: true, keepNulls: true }, done);
      load.addColumn("id", TYPES.Int, { nullable: false });
      load.addColumn("story", TYPES.NVarChar, { length: "max", nullable: true });
      load.addColumn("plain", TYPES.Text, { nullable: true });
      connection.execBulkLoad(load, Array.from({ length: 3000 }, (_, id) => ({ id, story: id % 2 ? "ä" : null, plain: "x" })));
    });
    assert.equal(count, 3000);
    assert.deepEqual((await batch("SELECT story, plain FROM kinds WHERE id > 2997 ORDER BY id")).rows, [[null, "x"], ["ä", "x"]]);
  }),
});
