// Pinecone's client for Node. It leaves the record "b" in the index "items".
import assert from 'node:assert/strict';
import { Errors, Pinecone } from '@pinecone-database/pinecone';

const controllerHostUrl = process.env.PINECONE_CONTROLLER_HOST;
assert.match(controllerHostUrl, /^http:\/\/127\.0\.0\.1:/);
const pc = new Pinecone({ apiKey: process.env.PINECONE_API_KEY, controllerHostUrl });

const spec = { serverless: { cloud: 'aws', region: 'us-east-1' } };
const items = { name: 'items', dimension: 2, metric: 'dotproduct', spec, tags: { by: 'node' } };
await pc.createIndex({ ...items, waitUntilReady: true });
await assert.rejects(pc.createIndex(items), Errors.PineconeConflictError);
await assert.rejects(pc.describeIndex('none'), Errors.PineconeNotFoundError);
await pc.configureIndex('items', { deletionProtection: 'enabled' });
const [listed] = (await pc.listIndexes()).indexes;
assert.deepEqual([listed.dimension, listed.tags, listed.deletionProtection], [2, items.tags, 'enabled']);

const index = pc.index('items').namespace('shop');
const sparseValues = { indices: [4294967295], values: [5] };
await index.upsert([
  { id: 'a', values: [1, 0], metadata: { colours: ['red', 'blue'], price: 2.5 } },
  { id: 'b', values: [0, 1], sparseValues },
]);
const ids = async (query) => (await index.query({ topK: 5, ...query })).matches.map((match) => match.id);
assert.deepEqual(await ids({ vector: [2, 1] }), ['a', 'b']);
assert.deepEqual(await ids({ vector: [2, 1], sparseVector: sparseValues }), ['b', 'a']);
assert.deepEqual(await ids({ id: 'b', filter: { colours: 'red', price: { $lt: 3 } } }), ['a']);
await assert.rejects(ids({ vector: [1] }), Errors.PineconeBadRequestError);

await index.update({ id: 'b', metadata: { sold: true } });
const { records } = await index.fetch(['b', 'unknown']);
assert.deepEqual(records, { b: { id: 'b', values: [0, 1], sparseValues, metadata: { sold: true } } });
const first = await index.listPaginated({ limit: 1 });
const second = await index.listPaginated({ limit: 1, paginationToken: first.pagination.next });
assert.deepEqual([first.vectors, second.vectors], [[{ id: 'a' }], [{ id: 'b' }]]);
await index.deleteMany({ price: { $gt: 1 } });
assert.deepEqual((await index.describeIndexStats()).namespaces, { shop: { recordCount: 1 } });
