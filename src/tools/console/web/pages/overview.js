import { html } from '../vendor/htm-preact.js';
import { usePage } from '../api.js';
import { TimeChart } from '../chart.js';
import { ago, bytes, compact, count, duration, moment, percent, sentence } from '../format.js';
import { metrics, seriesOf } from '../metrics.js';
import { useStore } from '../store.js';
import { Badge, Card, Empty, Problem, Table, Tile } from '../widgets.js';
import { sessionCount } from './activity.js';
import { planLink } from './statements.js';
import { DiskTile } from './storage.js';

const ARCHIVE_TONES = { archiving: 'good', failing: 'bad', broken: 'bad', following: '' };
const HEALTH = { ready: ['Healthy', 'good'], 'read-only': ['Read-only', 'warn'] };

const ofWires = (name) => ['pg', 'mysql', 'oracle', 'drda'].map((wire) => `heliosdb_${wire}_${name}`);
const rate = (...names) => (_, growth, seconds) => growth(...names) / seconds;
const CHARTS = [
  ['Statements a second', compact, rate(...ofWires('statements_total'))],
  [
    'Mean time of a statement',
    duration,
    (_, growth) =>
      (1000 * growth(...ofWires('statement_seconds_sum'))) / (growth(...ofWires('statement_seconds_count')) || 1),
  ],
  ['Errors a second', compact, rate(...ofWires('errors_total'))],
  ['Rows written a second', compact, rate('heliosdb_storage_rows_written_total')],
  ['Processor, of one core', percent, rate('process_cpu_seconds_total')],
  ['Memory', bytes, (values) => values.process_resident_memory_bytes],
];

function HealthTile({ health, server, alerts }) {
  const firing = health?.status === 'ready' ? alerts?.rows?.[0] : undefined;
  if (firing) return html`<${Tile} label="Health" value="Needs attention" tone="warn">${firing.message}<//>`;
  const [value, tone] = health ? (HEALTH[health.status] ?? [sentence(health.status), 'bad']) : ['–', ''];
  const uptime = server ? `Started ${ago(server.started)}` : '';
  return html`<${Tile} label="Health" value=${value} tone=${tone}>${health?.reason ? sentence(health.reason) : uptime}<//>`;
}

function BackupTile({ now }) {
  const time = 1000 * now.heliosdb_backup_last_success_timestamp_seconds;
  return time > 0
    ? html`<${Tile} label="Last backup" value=${sentence(ago(time))}>${moment(time)}<//>`
    : html`<${Tile} label="Last backup" value="None known" tone="warn">Run <code>heliosdb backup</code><//>`;
}

const isRefused = (part) => part?.error?.code === '42501';
const Hidden = ({ label, part }) => html`<${Tile} label=${label} value="–">
  ${isRefused(part) ? 'For members of pg_monitor' : part?.error && sentence(part.error.message)}
<//>`;

function ArchiveTile({ archive }) {
  if (!archive || archive.error) return html`<${Hidden} label="Archive" part=${archive} />`;
  if (archive.rows.length === 0) return html`<${Tile} label="Archive" value="Off">No recovery to a point in time<//>`;
  const [{ state, problem, archived_until: until }] = archive.rows;
  let note = state === 'following' ? 'The leader writes it' : 'Nothing can be restored yet';
  if (until) note = `Until ${moment(until)}`;
  return html`<${Tile} label="Archive" value=${sentence(state)} tone=${ARCHIVE_TONES[state] ?? 'warn'}>
    <span class="clamped" title=${problem}>${problem ? sentence(problem) : note}</span>
  <//>`;
}

function EncryptionTile({ encryption }) {
  if (!encryption || encryption.error) return html`<${Hidden} label="Encryption" part=${encryption} />`;
  const current = encryption.rows.find((key) => key.state === 'current');
  if (!current) return html`<${Tile} label="Encryption" value="Off">Files on the disk are plain<//>`;
  const bytesOf = (state) => encryption.rows.reduce((sum, key) => sum + (key.state === state ? key.bytes : 0), 0);
  if (bytesOf('plain') > 0) {
    return html`<${Tile} label="Encryption" value="Partly" tone="warn">${bytes(bytesOf('plain'))} are still plain<//>`;
  }
  const note = bytesOf('old') > 0 ? `${bytes(bytesOf('old'))} under older keys` : `made ${ago(current.created)}`;
  return html`<${Tile} label="Encryption" value="On" tone="good">Key ${current.key_number}, ${note}<//>`;
}

const ALERT_COLUMNS = [
  {
    title: 'Severity',
    cell: ({ severity }) => html`<${Badge} tone=${severity === 'critical' ? 'bad' : 'warn'}>${severity}<//>`,
  },
  {
    title: 'Alert',
    kind: 'prose',
    cell: (row) => html`${sentence(row.message)} <span class="muted small">${row.name}</span>`,
  },
];
const STATEMENT_COLUMNS = [
  { title: 'Statement', kind: 'wide', cell: (row) => planLink(row.id, row.query) },
  { title: 'Calls', kind: 'number', cell: (row) => count(row.calls) },
  { title: 'Total', kind: 'number', cell: (row) => duration(row.total_exec_time) },
];

function Alerts({ alerts }) {
  if (isRefused(alerts)) {
    return html`<${Empty} title="Not yours to see">Members of <code>pg_monitor</code> see the alerts.<//>`;
  }
  const empty = html`<${Empty} title="All is quiet">No alert fires now.<//>`;
  return html`<${Table} label="Alerts" part=${alerts} columns=${ALERT_COLUMNS} empty=${empty} />`;
}

export function OverviewPage({ server }) {
  const { alerts, archive, encryption, states, statements, error } = usePage('overview', {}, 5000);
  const { samples, now, health } = useStore(metrics);
  const chart = ([title, format, read]) =>
    html`<${TimeChart} title=${title} format=${format} data=${seriesOf(samples, read)} />`;
  return html`
    <${Problem} error=${error} />
    <div class="tiles six">
      <${HealthTile} health=${health} server=${server} alerts=${alerts} />
      <${Tile} label=${server?.sees_all === false ? 'Your sessions' : 'Sessions'} value=${count(sessionCount(states))}>
        <a href="#/activity">${count(sessionCount(states, 'active'))} active</a>, limit ${count(server?.max_connections)}
      <//>
      <${DiskTile} />
      <${BackupTile} now=${now} />
      <${ArchiveTile} archive=${archive} />
      <${EncryptionTile} encryption=${encryption} />
    </div>
    <div class="pair">
      <${Card} title="Alerts"><${Alerts} alerts=${alerts} /><//>
      <${Card} title="Costliest statements" tools=${html`<a href="#/statements">All statements</a>`}>
        <${Table} label="Costliest statements" part=${statements} columns=${STATEMENT_COLUMNS}
                  empty=${html`<${Empty} title="None yet">Statements appear here once they have run.<//>`} />
      <//>
    </div>
    <${Card} title="Load" note="up to five minutes, while the console is open">
      <div class="charts">${CHARTS.map(chart)}</div>
    <//>`;
}
