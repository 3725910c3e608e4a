// mysql2 works with the tables of mysql_kinds.sql.

import assert from "node:assert/strict";
import { Readable } from "node:stream";
import mysql from "mysql2/promise";
import { address, runParts } from "./parts.mjs";

const ROW = {
  flag: 1, tiny: 255, medium: -8388608, big: "-9223372036854775808", huge: "9223372036854775807",
  price: "12345678901234567890.0123456789", single: 0.5, wide: 1e100, bits: Buffer.from([10, 1]),
  day: new Date("2024-02-29"), moment: new Date("2024-02-29T01:02:03.004Z"), stamp: new Date("2024-02-29T01:02:03.5Z"),
  span: "-100:02:03.000004", yr: 2024, code: "ab", name: "it's \\ \"🍎\"", story: "", raw: Buffer.from([0, 255, 39]),
  picture: null, state: "paid", tags: "a,c",
};

// A part with a connection of its own, and no items.
const connected = (options, work) => async () => {
  const connection = await mysql.createConnection({ ...address, supportBigNumbers: true, ...options });
  try {
    await connection.query("DELETE FROM items");
    await work(connection);
  } finally {
    await connection.end();
  }
};

const roundTrip = (send) => async (connection) => {
  const names = Object.keys(ROW);
  const [{ insertId }] = await connection[send](`INSERT INTO kinds (${names}) VALUES (${names.map(() => "?")})`, Object.values(ROW));
  assert.deepEqual((await connection[send](`SELECT ${names} FROM kinds WHERE id = ?`, [insertId]))[0], [ROW]);
};

await runParts({
  texts: connected({}, roundTrip("query")),
  binary: connected({ compress: true }, roundTrip("execute")),

  json: connected({}, async (connection) => {
    const [{ insertId }] = await connection.execute("INSERT INTO kinds (doc) VALUES (?)", [JSON.stringify({ a: [1, "ü"] })]);
    const sql = "SELECT JSON_UNQUOTE(JSON_EXTRACT(doc, '$.a[1]')) AS letter, JSON_LENGTH(doc, ?) AS count FROM kinds WHERE id = ?";
    assert.deepEqual((await connection.execute(sql, ["$.a", insertId]))[0], [{ letter: "ü", count: 2 }]);
  }),

  upserts: connected({}, async (connection) => {
    const sql = "INSERT INTO items (name, stock) VALUES ? ON DUPLICATE KEY UPDATE stock = stock + VALUES(stock)";
    const [first] = await connection.query(sql, [[["fig", 1], ["plum", 2]]]);
    const [second] = await connection.query(sql, [[["FIG", 5]]]);
    assert.deepEqual([first.affectedRows, second.affectedRows, second.insertId], [2, 2, first.insertId]);
    const [update] = await connection.query("UPDATE items SET ?", { stock: 6 });
    assert.deepEqual([update.affectedRows, update.changedRows], [2, 1]);
  }),

  nested_tables: connected({ nestTables: true }, async (connection) => {
    const [{ insertId: id }] = await connection.query("INSERT INTO items (name) VALUES ('fig')");
    const [rows] = await connection.query("SELECT i.id, o.id, 1 + 1 FROM items i LEFT JOIN orders o ON o.item = i.id");
    assert.deepEqual(rows, [{ i: { id }, o: { id: null }, "": { "1 + 1": 2 } }]);
  }),

  errors: connected({}, async (connection) => {
    const insert = (...values) => connection.execute("INSERT INTO items (name, stock) VALUES (?, ?)", values);
    await assert.rejects(insert("x".repeat(21), 0), { code: "ER_DATA_TOO_LONG", sqlState: "22001" });
    await assert.rejects(insert("fig", 2 ** 31), { code: "ER_WARN_DATA_OUT_OF_RANGE", sqlState: "22003" });
    await assert.rejects(insert(null, 0), { code: "ER_BAD_NULL_ERROR", sqlState: "23000" });
    await assert.rejects(connection.query("INSERT INTO items (stock) VALUES (1)"), { code: "ER_NO_DEFAULT_FOR_FIELD" });
    await assert.rejects(connection.execute("SELECT id FROM items, orders"), { code: "ER_NON_UNIQ_ERROR" });
  }),

  streams: connected({}, async (connection) => {
    const lines = Array.from({ length: 3000 }, (_, number) => Buffer.from(`"item ${number}",${number}\n`));
    const sql = `LOAD DATA LOCAL INFILE 'items' INTO TABLE items FIELDS TERMINATED BY ',' ENCLOSED BY '"' (name, stock)`;
    assert.equal((await connection.query({ sql, infileStreamFactory: () => Readable.from(lines) }))[0].affectedRows, 3000);
    let sum = 0;
    for await (const row of connection.connection.query("SELECT stock FROM items").stream()) sum += row.stock;
    assert.equal(sum, 2999 * 1500);
  }),

  pool: connected({}, async (connection) => {
    await connection.query("INSERT INTO items (name) VALUES ('fig')");
    const pool = mysql.createPool({ ...address, connectionLimit: 4 });
    const addOne = async () => {
      const own = await pool.getConnection();
      try {
        await own.beginTransaction();
        const [[{ stock }]] = await own.execute("SELECT stock FROM items WHERE name = ? FOR UPDATE", ["fig"]);
        await own.execute("UPDATE items SET stock = ?", [stock + 1]);
        await own.commit();
      } finally {
        own.release();
      }
    };
    await Promise.all(Array.from({ length: 20 }, addOne)).finally(() => pool.end());
    assert.deepEqual((await connection.query("SELECT stock FROM items"))[0], [{ stock: 20 }]);
  }),
});
