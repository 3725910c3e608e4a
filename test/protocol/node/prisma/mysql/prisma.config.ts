// With an adapter here, Prisma does not look for its native schema engine.

import { PrismaMariaDb } from "@prisma/adapter-mariadb";
import { defineConfig } from "prisma/config";
import { address } from "./parts.mjs";

export default defineConfig({
  experimental: { adapter: true },
  engine: "js",
  schema: "schema.prisma",
  adapter: async () => new PrismaMariaDb(address),
});
