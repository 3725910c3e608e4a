// node databricks.js PORT CATALOG: prints what the server answers, as JSON.
import { DBSQLClient } from '@databricks/sql';

async function all(started) {
  const operation = await started;
  const rows = await operation.fetchAll();
  await operation.close();
  return rows;
}

async function main(port, catalogName) {
  const client = new DBSQLClient({ logger: { log() {} } });
  await client.connect({
    host: 'localhost',
    port: Number(port),
    path: '/sql/1.0/warehouses/helios',
    token: 'any',
    telemetryEnabled: false,
  });
  const session = await client.openSession({ initialCatalog: catalogName });
  const run = (sql, options) => all(session.executeStatement(sql, options));
  const where = { catalogName, schemaName: 'default' };

  await run("INSERT INTO items VALUES (:id, :name, 2.5, array('a', 'b'))", {
    namedParameters: { id: 1, name: 'grüße' },
  });
  const references = await all(
    session.getCrossReference({
      parentCatalogName: catalogName,
      parentSchemaName: 'default',
      parentTableName: 'items',
    }),
  );
  const answers = {
    items: await run('SELECT * FROM items WHERE id = ?', { ordinalParameters: [1] }),
    count: (await run('SELECT * FROM range(250000)')).length,
    error: await run('SELECT * FROM missing').catch((error) => error.message),
    product: (await session.getInfo(17)).getValue(),
    tables: (await all(session.getTables(where))).map((row) => row.TABLE_NAME),
    tableTypes: (await all(session.getTableTypes())).map((row) => row.TABLE_TYPE),
    hasBigint: (await all(session.getTypeInfo())).some((row) => row.TYPE_NAME === 'BIGINT'),
    functions: (await all(session.getFunctions({ ...where, functionName: 'tw%' }))).map((row) => row.FUNCTION_NAME),
    keys: (await all(session.getPrimaryKeys({ ...where, tableName: 'items' }))).map((row) => row.COLUMN_NAME),
    references: references.map((row) => [row.FKTABLE_NAME, row.FKCOLUMN_NAME, row.DELETE_RULE]),
  };
  await session.close();
  await client.close();
  console.log(JSON.stringify(answers));
}

main(...process.argv.slice(2)).catch((error) => {
  console.error(error);
  process.exit(1);
});
