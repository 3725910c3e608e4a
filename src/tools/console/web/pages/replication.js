import { html } from '../vendor/htm-preact.js';
import { usePage } from '../api.js';
import { bytes, count, duration, plural, sentence } from '../format.js';
import { metrics } from '../metrics.js';
import { useStore } from '../store.js';
import { Badge, Card, Empty, Meter, Problem, Table, Tile } from '../widgets.js';

const REACHABLE = /^heliosdb_data_group_reachable\{group="(.*)"\}$/;

function GroupTiles({ health, now }) {
  const isLeader = health.role === 'leader';
  const written = now.heliosdb_group_written_position;
  const lag = isLeader ? now.heliosdb_group_copy_lag_records : written - now.heliosdb_group_applied_position;
  return html`<div class="tiles">
    <${Tile} label="This server" value=${sentence(health.role)}>Term ${count(now.heliosdb_group_term)}<//>
    <${Tile} label="Leader" value=${health.leader || 'None'} tone=${health.leader ? '' : 'bad'}>It takes all writes<//>
    ${isLeader &&
    html`<${Tile} label="Replicas" value=${health.degraded ? 'Degraded' : 'In sync'} tone=${health.degraded ? 'bad' : 'good'}>
      ${health.degraded ? 'One more loss stops the group' : 'Commits reach a second replica'}
    <//>`}
    <${Tile} label=${isLeader ? 'Replication lag' : 'Not yet applied'} value=${plural(lag, 'record')}>
      The log is at ${count(written)}
    <//>
  </div>`;
}

function Members({ members, health }) {
  const behind = (records) => (records == null ? '–' : plural(Math.max(0, records), 'record'));
  const columns = [
    { title: 'Member', cell: (row) => row.address },
    { title: 'Part', cell: (row) => (row.is_witness ? 'witness' : 'follower') },
    {
      title: 'State',
      cell: (row) => html`<${Badge} tone=${row.state === 'streaming' ? 'good' : 'warn'}>${row.state}<//>`,
    },
    { title: 'Not yet durable', kind: 'number', cell: (row) => behind(row.not_durable) },
    { title: 'Not yet applied', kind: 'number', cell: (row) => behind(row.not_applied) },
    { title: 'Silent for', kind: 'number', cell: (row) => duration(row.silent_ms) },
  ];
  let empty = html`<${Empty} title="This server stands alone">
    Its data have no replica. A group of two servers and a witness survives the loss of any one machine.
  <//>`;
  if (health?.role === 'leader') empty = html`<${Empty} title="No other member is connected" />`;
  else if (health?.role) empty = html`<${Empty} title="Only the leader knows the members">Open its console.<//>`;
  return html`<${Card} title="Members" note=${health?.role && 'the others that are connected'}>
    <${Table} label="Members" part=${members} columns=${columns} empty=${empty} />
  <//>`;
}

function DataGroups({ groups, now }) {
  const rows = new Map([['pg_default', { tablespace: 'pg_default', isHere: true }]]);
  for (const [series, value] of Object.entries(now)) {
    const [, name] = series.match(REACHABLE) ?? [];
    if (name) rows.set(name, { tablespace: name, isReachable: value === 1 });
  }
  for (const row of groups?.rows ?? []) rows.set(row.tablespace, { ...rows.get(row.tablespace), ...row });
  const largest = Math.max(...[...rows.values()].map((row) => row.bytes ?? 0));
  const state = ({ isHere, isReachable }) => {
    if (isHere) return html`<${Badge} tone="good">this server<//>`;
    if (isReachable == null) return '–';
    return html`<${Badge} tone=${isReachable ? 'good' : 'bad'}>${isReachable ? 'reachable' : 'unreachable'}<//>`;
  };
  // While a group is away the sizes may fail, and the states matter most.
  const amount = (row, name) => (name in row || groups.error ? row[name] : 0);
  const size = (row) =>
    html`<${Meter} share=${row.bytes / largest} text=${bytes(amount(row, 'bytes'))} />`;
  const columns = [
    { title: 'Group', cell: (row) => row.tablespace },
    { title: 'State', cell: state },
    ...['Tables', 'Shards', 'Rows'].map((title) => ({ title, kind: 'number', cell: (row) => count(amount(row, title.toLowerCase())) })),
    { title: 'Size', cell: size },
  ];
  return html`<${Card} title="Data groups" note="where the tables of this database lie">
    <${Table} label="Data groups" part=${groups && { rows: [...rows.values()] }} columns=${columns} />
    <${Problem} error=${groups?.error} />
  <//>`;
}

export function ReplicationPage() {
  const { members, groups, error } = usePage('replication');
  const { health, now } = useStore(metrics);
  return html`
    <${Problem} error=${error} />
    ${health?.role && html`<${GroupTiles} health=${health} now=${now} />`}
    <${Members} members=${members} health=${health} />
    <${DataGroups} groups=${groups} now=${now} />`;
}
