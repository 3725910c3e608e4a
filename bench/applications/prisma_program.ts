// Prisma's queries with relations, over the tables of shop.sql. run.py says which one is next.

import { createInterface } from "node:readline";
import { PrismaPg } from "@prisma/adapter-pg";
import { PrismaClient } from "./client/client";

const prisma = new PrismaClient({ adapter: new PrismaPg({ max: 1, idleTimeoutMillis: 0 }) });
const { customer, purchase } = prisma;
const include = { customer: true, items: { orderBy: { id: "asc" } } } as const;
const page = { orderBy: { placed: "desc" }, take: 20 } as const;

const operations: Record<string, (run: number) => Promise<unknown>> = {
  "page-by-joins": (run) => purchase.findMany({ ...page, skip: run, include }),
  "page-by-queries": (run) => purchase.findMany({ ...page, skip: run, include, relationLoadStrategy: "query" }),
  cursor: (run) => purchase.findMany({ ...page, cursor: { id: 50_000 + 20 * run }, skip: 1 }),
  nested: (run) =>
    customer.findUnique({ where: { mail: `c${run + 1}@example.org` }, include: { purchases: { ...page, include } } }),
  "filter-by-parent": (run) => purchase.findMany({ ...page, where: { customer: { city: `city ${run}` } } }),
  "filter-by-children": (run) => purchase.findMany({ ...page, where: { items: { some: { cents: { gt: run } } } } }),
  "count-children": (run) =>
    customer.findMany({ orderBy: { id: "asc" }, skip: run, take: 20, include: { _count: true } }),
  create: (run) =>
    purchase.create({
      data: {
        customer: { connect: { id: run + 1 } },
        placed: new Date(0),
        state: "open",
        note: "",
        items: { create: [1, 2].map((article) => ({ article, cents: run })) },
      },
    }),
};

console.log(Object.keys(operations).join(" "));
for await (const line of createInterface({ input: process.stdin })) {
  const [name, run] = line.split(" ");
  console.log(JSON.stringify(await operations[name](Number(run))));
}
await prisma.$disconnect();
