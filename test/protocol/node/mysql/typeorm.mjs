// TypeORM makes an application's tables, changes them, finds nothing left to do, and works with them.

import assert from "node:assert/strict";
import { DataSource, EntitySchema, In, LessThan, Table, TableIndex } from "typeorm";
import { address, runParts } from "./parts.mjs";

const Shelf = new EntitySchema({
  name: "Shelf",
  columns: {
    id: { type: "int", primary: true, generated: true, unsigned: true },
    name: { type: "varchar", length: 30, unique: true },
  },
  relations: { items: { type: "one-to-many", target: "Item", inverseSide: "shelf", cascade: true } },
});

const Label = new EntitySchema({
  name: "Label",
  columns: { id: { type: "bigint", primary: true, generated: true }, text: { type: "text", comment: "As printed" } },
});

function itemEntity(states, columns = {}) {
  return new EntitySchema({
    name: "Item",
    columns: {
      id: { type: "uuid", primary: true, generated: "uuid" },
      price: { type: "decimal", precision: 8, scale: 2, default: "0.00" },
      state: { type: "enum", enum: states, default: "new" },
      open: { type: Boolean, default: true },
      data: { type: "simple-json", nullable: true },
      made: { type: "datetime", createDate: true },
      changed: { type: "datetime", updateDate: true },
      gone: { type: "datetime", deleteDate: true },
      version: { type: "int", version: true },
      ...columns,
    },
    relations: {
      shelf: { type: "many-to-one", target: "Shelf", inverseSide: "items", onDelete: "CASCADE", nullable: false },
      labels: { type: "many-to-many", target: "Label", joinTable: true, cascade: true },
    },
    indices: [{ columns: ["state", "price"] }],
  });
}

class AddNotes {
  name = "AddNotes1700000000000";

  async up(runner) {
    await runner.createTable(new Table({ name: "notes", columns: [{ name: "text", type: "varchar", length: "20" }] }));
    await runner.createIndex("notes", new TableIndex({ columnNames: ["text"] }));
    await runner.renameColumn("notes", "text", "words");
  }

  async down(runner) {
    await runner.dropTable("notes");
  }
}

let source;

async function synchronize(item) {
  if (source?.isInitialized) await source.destroy();
  // MariaDB writes defaults in another way, which TypeORM has to be told.
  const type = process.argv[2] === "mariadb" ? "mariadb" : "mysql";
  source = new DataSource({ type, ...address, username: address.user, entities: [Shelf, Label, item], migrations: [AddNotes] });
  await source.initialize();
  await source.synchronize();
  const left = await source.driver.createSchemaBuilder().log();
  assert.deepEqual(left.upQueries.map((query) => query.query), []);
}

await runParts({
  create: () => synchronize(itemEntity(["new", "sold"])),

  async work() {
    const shelves = source.getRepository("Shelf");
    const items = source.getRepository("Item");
    await shelves.save([
      { name: "a", items: [{ price: 5, labels: [{ text: "red" }] }, { price: 7, data: { n: [1] } }] },
      { name: "b", items: [{ price: 9 }] },
    ]);
    const [first] = await shelves.find({ relations: { items: { labels: true } }, order: { name: "ASC", items: { price: "ASC" } } });
    assert.deepEqual(first.items.map((item) => [item.price, item.open, item.data]), [["5.00", true, null], ["7.00", true, { n: [1] }]]);
    assert.equal(first.items[0].labels[0].text, "red");
    assert.equal(await items.countBy({ price: LessThan(8), shelf: { name: In(["a", "b"]) } }), 2);
    const [page, total] = await items.findAndCount({ relations: { labels: true }, order: { price: "DESC" }, skip: 1, take: 1 });
    assert.deepEqual([page.length, page[0].price, total], [1, "7.00", 3]);

    await shelves.upsert([{ name: "a" }, { name: "c" }], ["name"]);
    assert.equal(await shelves.count(), 3);
    await items.softDelete(first.items[0].id);
    assert.deepEqual([await items.count(), await items.count({ withDeleted: true })], [2, 3]);
    await items.restore(first.items[0].id);
    await assert.rejects(source.transaction("SERIALIZABLE", async (manager) => {
      const locked = await manager.findOne("Item", { where: { price: 9 }, lock: { mode: "pessimistic_write" } });
      await manager.save("Item", { ...locked, price: 1e9 });
    }), { code: "ER_WARN_DATA_OUT_OF_RANGE" });
  },

  async alter() {
    await synchronize(itemEntity(["new", "sold", "lost"], {
      size: { type: "int", default: 1 }, price: { type: "decimal", precision: 10, scale: 2, default: "0.00" },
    }));
    assert.equal(await source.getRepository("Item").countBy({ size: 1 }), 3);
  },

  async migrate() {
    assert.equal((await source.runMigrations()).length, 1);
    assert.equal((await source.runMigrations()).length, 0);
    await source.undoLastMigration();
    assert.equal(await source.showMigrations(), true);
  },

  async drop() {
    await source.dropDatabase();
    assert.deepEqual(await source.query("SHOW TABLES"), []);
  },
});
// A source that failed while it started keeps its connections.
process.exit();
