// Sequelize makes an application's tables, works with them and alters them to new models.

import assert from "node:assert/strict";
import { DataTypes, Op, Sequelize } from "sequelize";
import { address, runParts } from "./parts.mjs";

const sequelize = new Sequelize({ dialect: "mysql", ...address, username: address.user, logging: false });
const tables = sequelize.getQueryInterface();

function define(states, more = {}) {
  const Customer = sequelize.define("Customer", {
    name: { type: DataTypes.STRING(50), allowNull: false, unique: true },
    active: { type: DataTypes.BOOLEAN, defaultValue: true },
    born: DataTypes.DATEONLY,
  });
  const Item = sequelize.define("Item", {
    id: { type: DataTypes.UUID, primaryKey: true, defaultValue: DataTypes.UUIDV4 },
    state: { type: DataTypes.ENUM(...states), allowNull: false, defaultValue: "new" },
    price: DataTypes.DECIMAL(8, 2),
    data: { type: DataTypes.JSON, comment: "From the maker" },
    picture: DataTypes.BLOB,
    ...more,
  }, { paranoid: true, version: true, indexes: [{ fields: ["CustomerId", "price"] }] });
  const Label = sequelize.define("Label", { text: { type: DataTypes.STRING(20), primaryKey: true } }, { timestamps: false });
  Customer.hasMany(Item, { onDelete: "CASCADE" });
  Item.belongsTo(Customer);
  Item.belongsToMany(Label, { through: "ItemLabels" });
  Label.belongsToMany(Item, { through: "ItemLabels" });
  return { Customer, Item, Label };
}

const { Customer, Item, Label } = define(["new", "paid"]);

await runParts({
  async create() {
    await sequelize.sync({ force: true });
    await sequelize.sync();
    assert.equal((await tables.showAllTables()).length, 4);
    await Customer.create({
      name: "Ann", born: "1990-02-28",
      Items: [
        { price: 5, data: { size: { cm: 7 } }, Labels: [{ text: "Red" }] },
        { price: 7, state: "paid", picture: Buffer.from([0, 255, 10]) },
      ],
    }, { include: [{ model: Item, include: [Label] }] });
    await Customer.bulkCreate([{ name: "Ann", active: false }, { name: "Bob" }], { updateOnDuplicate: ["active"] });
  },

  async read() {
    const [first] = await Customer.findAll({
      include: [{ model: Item, include: [Label], where: { price: { [Op.gt]: 1 } } }],
      order: ["name", [Item, "price", "DESC"]],
    });
    assert.deepEqual([first.active, first.born, first.Items.map((item) => item.price)], [false, "1990-02-28", ["7.00", "5.00"]]);
    assert.deepEqual([[...first.Items[0].picture], first.Items[1].Labels[0].text], [[0, 255, 10], "Red"]);
    const page = await Customer.findAndCountAll({ include: [Item], distinct: true, limit: 1, offset: 1, order: ["name"] });
    assert.deepEqual([page.count, page.rows.map((row) => row.name)], [2, ["Bob"]]);
    assert.equal(await Item.count({ where: { data: { size: { cm: 7 } } } }), 1);
    assert.equal(await Label.count({ where: { text: "RED" } }), 1);
  },

  async write() {
    assert.equal((await Label.findOrCreate({ where: { text: "blue" } }))[1], true);
    assert.equal((await Customer.upsert({ name: "Bob", born: "2000-01-01" }))[1], false);
    const item = await Item.findOne({ where: { state: "paid" } });
    await item.addLabel("blue");
    await item.increment("price", { by: 2 });
    await item.reload();
    await item.destroy();
    assert.deepEqual([await Item.count(), await Item.count({ paranoid: false })], [1, 2]);
    await item.restore();
    await assert.rejects(Customer.create({ name: "Ann" }), { name: "SequelizeUniqueConstraintError", fields: { name: "Ann" } });
    await assert.rejects(item.update({ CustomerId: 99 }), { name: "SequelizeForeignKeyConstraintError", fields: ["CustomerId"] });
    await assert.rejects(sequelize.transaction({ isolationLevel: "READ COMMITTED" }, async (transaction) => {
      const locked = await Item.findOne({ where: { state: "paid" }, lock: transaction.LOCK.UPDATE, transaction });
      await locked.update({ price: 100 }, { transaction });
      throw new Error("changed my mind");
    }), { message: "changed my mind" });
    assert.equal(await Item.max("price"), 9);
  },

  async alter() {
    const later = define(["new", "packed", "paid"], {
      note: { type: DataTypes.STRING, defaultValue: "none" }, price: DataTypes.DECIMAL(12, 3),
    });
    await sequelize.sync({ alter: true });
    const [changed] = await later.Item.findAll({ where: { note: "none" }, order: ["price"] });
    await changed.update({ state: "packed" });
    assert.equal(changed.price, "5.000");
    const { state, price, data } = await tables.describeTable("Items");
    assert.deepEqual([state.type, data.comment, price.type], ["ENUM('new','packed','paid')", "From the maker", "DECIMAL(12,3)"]);
  },

  async migrate() {
    await tables.addColumn("Customers", "city", { type: DataTypes.STRING(30), after: "name" });
    await tables.renameColumn("Customers", "born", "birthday");
    await tables.addConstraint("Customers", { type: "unique", name: "one_in_a_city", fields: ["city", "birthday"] });
    assert.deepEqual(Object.keys(await tables.describeTable("Customers")).slice(0, 5), ["id", "name", "city", "active", "birthday"]);
    await tables.removeConstraint("Customers", "one_in_a_city");
    await tables.removeColumn("Items", "CustomerId");
    await tables.renameTable("Labels", "Tags");
    const keys = await tables.getForeignKeyReferencesForTable("ItemLabels");
    assert.deepEqual(keys.map((key) => key.referencedTableName).sort(), ["Items", "Tags"]);
  },

  async drop() {
    await tables.dropTable("ItemLabels");
    await tables.dropAllTables();
    assert.deepEqual(await tables.showAllTables(), []);
  },
});
await sequelize.close();
