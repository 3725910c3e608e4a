import { html } from '../vendor/htm-preact.js';
import { usePage } from '../api.js';
import { bytes, count } from '../format.js';
import { metrics } from '../metrics.js';
import { useStore } from '../store.js';
import { Badge, Card, Empty, Meter, Problem, Sql, Table, Tile } from '../widgets.js';

function stateOf(row) {
  if (!row.indisvalid) return html`<${Badge} tone="bad">invalid<//>`;
  if (row.vectors != null) return html`<${Badge} tone="good">in memory<//>`;
  return html`<span title="The first search loads it, unless it lies in a data group."><${Badge}>not loaded here<//></span>`;
}

const INDEX_COLUMNS = [
  { title: 'Index', cell: (row) => row.relname },
  { title: 'Table', cell: (row) => html`<a href="#/storage/${row.indrelid}">${row.table_name}</a>` },
  { title: 'Method', kind: 'wide', cell: (row) => html`<${Sql} text=${row.definition.replace(/^.*? USING /s, '')} />` },
  { title: 'State', cell: stateOf },
  { title: 'Vectors', kind: 'number', cell: (row) => count(row.vectors) },
  { title: 'Not yet linked', kind: 'number', cell: (row) => count(row.unlinked_vectors) },
  { title: 'Memory', kind: 'number', cell: (row) => bytes(row.memory_bytes) },
  { title: 'Disk', kind: 'number', cell: (row) => bytes(row.bytes) },
];

function buildMeter({ tuples_done: done, tuples_total: total }) {
  return html`<${Meter} share=${done / total} />`;
}

const BUILD_COLUMNS = [
  { title: 'Session', cell: ({ pid }) => html`<a href="#/progress/${pid}">${pid}</a>` },
  { title: 'Table', cell: (row) => row.table_name },
  { title: 'Phase', kind: 'wide', cell: (row) => `${row.command}: ${row.phase}` },
  { title: 'Rows', kind: 'number', cell: (row) => `${count(row.tuples_done)} of ${count(row.tuples_total)}` },
  { title: 'Done', cell: buildMeter },
];

export function VectorsPage() {
  const { indexes, builds, error } = usePage('vectors');
  const { now } = useStore(metrics);
  const used = now.heliosdb_storage_vector_memory_bytes;
  const limit = now.heliosdb_storage_vector_memory_limit_bytes;
  const sum = (name) => indexes?.rows.reduce((total, row) => total + row[name], 0);
  const empty = html`<${Empty} title="This database has no vector index">
    <code>CREATE INDEX ON items USING hnsw (embedding vector_cosine_ops)</code> makes one.
  <//>`;
  return html`
    <${Problem} error=${error} />
    <div class="tiles">
      <${Tile} label="Memory" value=${bytes(used)} share=${used / limit} tone=${used > 0.9 * limit ? 'warn' : ''}>
        Of ${bytes(limit)} for the indexes of all databases
      <//>
      <${Tile} label="Vectors in memory" value=${count(sum('vectors'))}>In this database, old versions included<//>
      <${Tile} label="Not yet linked" value=${count(sum('unlinked_vectors'))}>Searches compare these one by one<//>
    </div>
    ${(builds?.error || builds?.rows.length > 0) &&
    html`<${Card} title="Being built" note="indexes of any kind">
      <${Table} label="Being built" part=${builds} columns=${BUILD_COLUMNS} />
    <//>`}
    <${Card} title="Indexes">
      <${Table} label="Vector indexes" part=${indexes} columns=${INDEX_COLUMNS} id=${(row) => row.oid} empty=${empty} />
    <//>`;
}
