// Prisma's client works with the tables of tables.sql.

import assert from "node:assert/strict";
import { PrismaMariaDb } from "@prisma/adapter-mariadb";
import { PrismaClient } from "./client/client";
import { address, runParts } from "./parts.mjs";

const prisma = new PrismaClient({ adapter: new PrismaMariaDb(address) });
const email = "ann@example.com";

await runParts({
  async create() {
    const ann = await prisma.customer.create({
      data: {
        email,
        orders: {
          create: [
            { total: "5.50", data: { size: { cm: 7 } }, labels: { create: { text: "red" } } },
            { total: 7, state: "PAID", scan: new Uint8Array([0, 255]), count: 2n ** 60n, made: new Date("2024-02-29T12:00:00Z") },
          ],
        },
      },
      include: { orders: { orderBy: { total: "asc" }, include: { labels: true } } },
    });
    assert.deepEqual([ann.active, ann.orders.map((order) => String(order.total))], [true, ["5.5", "7"]]);
    assert.deepEqual([ann.orders[0].labels, ann.orders[0].data], [[{ text: "red" }], { size: { cm: 7 } }]);
    assert.deepEqual([[...ann.orders[1].scan!], ann.orders[1].count], [[0, 255], 2n ** 60n]);
    assert.equal(ann.orders[1].made.toISOString(), "2024-02-29T12:00:00.000Z");
  },

  async read() {
    assert.equal(await prisma.order.count({ where: { customer: { email: { contains: "ANN" } } } }), 2);
    assert.equal(await prisma.customer.count({ where: { orders: { some: { state: { in: ["PAID"] } }, none: { total: { gt: 10 } } } } }), 1);
    const groups = await prisma.order.groupBy({ by: ["state"], _sum: { total: true }, _count: true, orderBy: { state: "asc" } });
    assert.deepEqual(groups.map((group) => [group.state, String(group._sum.total), group._count]), [["NEW", "5.5", 1], ["PAID", "7", 1]]);
    const [page] = await prisma.order.findMany({ orderBy: { made: "desc" }, skip: 1, take: 1, select: { customer: true } });
    assert.equal(page.customer.email, email);
    assert.equal(await prisma.order.count({ where: { data: { path: "$.size.cm", equals: 7 } } }), 1);
  },

  async write() {
    await prisma.customer.upsert({ where: { email }, create: { email: "" }, update: { active: false } });
    assert.equal((await prisma.customer.createMany({ data: [{ email: "bob@example.com" }, { email }], skipDuplicates: true })).count, 1);
    await assert.rejects(prisma.customer.create({ data: { email } }), { code: "P2002" });
    await assert.rejects(prisma.order.create({ data: { total: 1, customerId: 99 } }), { code: "P2003" });
    await assert.rejects(prisma.$transaction(async (transaction) => {
      await transaction.customer.delete({ where: { email } });
      assert.equal(await transaction.order.count(), 0);
      throw new Error("changed my mind");
    }, { isolationLevel: "Serializable", maxWait: 60000, timeout: 60000 }), { message: "changed my mind" });
    assert.deepEqual(await prisma.$queryRaw`SELECT count(*) AS n FROM orders WHERE total > ${1}`, [{ n: 2n }]);
  },
});
await prisma.$disconnect();
