import { html } from '../vendor/htm-preact.js';
import { usePage } from '../api.js';
import { bytes, compact, count, duration, percent } from '../format.js';
import { metrics } from '../metrics.js';
import { app, useStore } from '../store.js';
import { Badge, Card, Empty, Loading, Meter, Problem, Search, Sql, Table, Tile, useList } from '../widgets.js';

const HOUR_MS = 3_600_000;

const ratio = (value) => (value ? `${compact(value)}×` : '–');
const sizeOf = (row) => row.row_bytes + row.encoded_bytes;
const sizeMeter = (size, largest) =>
  html`<${Meter} share=${size / largest} text=${bytes(size)} />`;

export function DiskTile() {
  const { now } = useStore(metrics);
  const free = now.heliosdb_storage_free_disk_bytes;
  const size = now.heliosdb_storage_disk_bytes;
  const used = size ? 1 - free / size : null;
  return html`<${Tile} label="Disk" value="${bytes(free)} free" share=${used} tone=${used > 0.9 ? 'bad' : ''}>
    ${size ? `${percent(used)} of ${bytes(size)} used` : 'Where the data directory lies'}
  <//>`;
}

function Totals({ size }) {
  const { now } = useStore(metrics);
  const ageMs = now.heliosdb_storage_oldest_snapshot_age_milliseconds;
  return html`<div class="tiles">
    <${Tile} label="This database" value=${bytes(size?.rows[0]?.bytes)}>Tables and indexes of ${app.state.database}<//>
    <${DiskTile} />
    <${Tile} label="Oldest snapshot" value=${ageMs < 1000 ? 'Under a second' : duration(ageMs)}
        tone=${ageMs > HOUR_MS ? 'warn' : ''}>
      Old versions stay while it may need them
    <//>
    <${Tile} label="Old versions removed" value=${count(now.heliosdb_storage_versions_collected_total)}>Since the start<//>
  </div>`;
}

function Tables() {
  const list = useList();
  const { tables, size, error } = usePage('storage', list.fields, 10_000);
  const largest = Math.max(...(tables?.rows ?? []).map(sizeOf));
  const name = (row) => html`<a href="#/storage/${row.relid}">${row.relname}</a>`;
  const columns = [
    { title: 'Schema', cell: (row) => row.schemaname },
    { title: 'Table', kind: 'wide', cell: name },
    { title: 'Rows', kind: 'number', cell: (row) => count(row.row_count) },
    { title: 'Size', cell: (row) => sizeMeter(sizeOf(row), largest) },
    { title: 'Indexes', kind: 'number', cell: (row) => bytes(row.index_bytes) },
    { title: 'Format', cell: (row) => html`<${Badge}>${row.storage_format}<//>` },
    { title: 'In segments', kind: 'number', cell: (row) => percent(Math.min(1, row.segment_rows / row.row_count)) },
    { title: 'Changed rows', kind: 'number', cell: (row) => count(row.changed_rows) },
    { title: 'Compression', kind: 'number', cell: (row) => ratio(row.ratio) },
  ];
  const empty = html`<${Empty} title=${list.fields.search ? 'No table matches' : 'This database has no tables'}>
    Choose another database above, or create a table on the <a href="#/sql">SQL page</a>.
  <//>`;
  return html`
    <${Problem} error=${error} />
    <${Totals} size=${size} />
    <${Card} title="Tables" note="the largest first" tools=${html`<${Search} label="Search tables" list=${list} />`}>
      <${Table} label="Tables" part=${tables} columns=${columns} id=${(row) => row.relid} list=${list} empty=${empty} />
    <//>`;
}

const INDEX_COLUMNS = [
  { title: 'Index', cell: (row) => html`${row.relname} ${!row.indisvalid && html`<${Badge} tone="bad">invalid<//>`}` },
  { title: 'Definition', kind: 'wide', cell: (row) => html`<${Sql} text=${row.definition} />` },
  { title: 'Size', kind: 'number', cell: (row) => (row.indisprimary && !row.bytes ? 'in the rows' : bytes(row.bytes)) },
];

function OneTable({ relid }) {
  const { table, columns, indexes, error } = usePage(`storage/${relid}`, {}, 10_000);
  if (error ?? table?.error) return html`<${Problem} error=${error ?? table.error} />`;
  if (!table) return html`<${Loading} />`;
  const [row] = table.rows;
  if (!row) return html`<${Empty} title="This database has no such table"><a href="#/storage">All tables</a><//>`;
  const largest = Math.max(...columns.rows.map((column) => column.encoded_bytes));
  const described = [
    { title: 'Column', cell: (column) => column.attname },
    { title: 'Type', cell: (column) => html`<code>${column.type}</code>` },
    { title: 'Encodings', kind: 'wide', cell: (column) => column.encodings ?? '–' },
    { title: 'Plain', kind: 'number', cell: (column) => bytes(column.plain_bytes) },
    { title: 'In segments', cell: (column) => sizeMeter(column.encoded_bytes, largest) },
    { title: 'Compression', kind: 'number', cell: (column) => ratio(column.plain_bytes / column.encoded_bytes) },
  ];
  return html`
    <h2 class="subject">${row.schemaname}.${row.relname}</h2>
    <div class="tiles">
      <${Tile} label="Rows" value=${count(row.row_count)}>${row.storage_format} ${row.compression_mode}<//>
      <${Tile} label="Row store" value=${bytes(row.row_bytes)}>For changes, and reads by key<//>
      <${Tile} label="Column segments" value=${bytes(row.encoded_bytes)}>${count(row.segment_rows)} rows, for scans<//>
      <${Tile} label="Changed rows" value=${count(row.changed_rows)}>Newer than their segments<//>
    </div>
    <${Card} title="Columns"><${Table} label="Columns" part=${columns} columns=${described} /><//>
    <${Card} title="Indexes">
      <${Table} label="Indexes" part=${indexes} columns=${INDEX_COLUMNS} empty=${html`<${Empty}
          title="No indexes" />`} />
    <//>`;
}

export const StoragePage = ({ id }) => (id ? html`<${OneTable} relid=${id} />` : html`<${Tables} />`);
