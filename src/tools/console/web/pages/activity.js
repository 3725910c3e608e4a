import { html } from '../vendor/htm-preact.js';
import { usePage } from '../api.js';
import { count, duration, plural } from '../format.js';
import { Badge, Card, Choice, Empty, OwnOnly, Problem, Search, Sql, State, Table, useList, useStop } from '../widgets.js';

// So many of the sessions that wait behind one other are listed.
const WAITERS_MAX = 8;
const INDENT_MAX = 6;
// As the LIMIT of the route.
const WAITERS_READ_MAX = 200;

const sessionLink = (pid) => html`<a href="#/progress/${pid}">${pid}</a>`;

// The sessions in this state; all without one.
export const sessionCount = (states, state = '') =>
  states?.rows
    .filter((row) => state === '' || row.state.replace(' (aborted)', '') === state)
    .reduce((sum, row) => sum + row.sessions, 0);

// Each session that holds up others, followed by those that wait for it. A session comes once.
function chainsOf(waits) {
  const waiting = new Set(waits.map((wait) => wait.pid));
  const byBlocker = new Map();
  for (const wait of waits) byBlocker.set(wait.blocker, [...(byBlocker.get(wait.blocker) ?? []), wait]);
  const rows = [];
  const listed = new Set();
  const add = (row, isShown) => {
    listed.add(row.pid);
    if (isShown) rows.push(row);
    const waiters = (byBlocker.get(row.pid) ?? []).filter(({ pid }) => !listed.has(pid));
    for (const { pid } of waiters) listed.add(pid);
    const depth = row.depth + 1;
    const before = listed.size;
    waiters.forEach((wait, index) => add({ ...wait, depth }, isShown && index < WAITERS_MAX && depth <= INDENT_MAX));
    row.behind = waiters.length + listed.size - before;
  };
  // Those that wait themselves come last. They are left over only in a deadlock.
  for (const [pid, [wait]] of [...byBlocker].sort(([left], [right]) => waiting.has(left) - waiting.has(right))) {
    if (listed.has(pid)) continue;
    const { blocker_usename: usename, blocker_state: state, blocker_query: query, blocker_state_ms: state_ms } = wait;
    add({ pid, usename, state, query, state_ms, depth: 0 }, true);
  }
  return { rows, waiterCount: waiting.size };
}

function Blocking({ waits, stopButton }) {
  if (!waits?.rows.length) return html`<${Problem} error=${waits?.error} />`;
  const { rows, waiterCount } = chainsOf(waits.rows);
  const lock = (row) => row.relation ?? (row.locktype === 'advisory' ? 'an advisory lock' : 'a row');
  const who = ({ pid, depth }) => html`<span class=${depth > 0 ? 'waiter' : ''} style=${{ marginLeft: 14 * Math.max(0, depth - 1) }}>
    ${pid > 0 ? sessionLink(pid) : 'prepared transaction'}
  </span>`;
  const part = (row) =>
    row.depth === 0
      ? html`<${Badge} tone="bad">blocks ${count(row.behind)}<//> ${row.state && html`<${State} state=${row.state} />`}`
      : html`<span title=${row.mode}>waits for ${lock(row)}</span>`;
  const columns = [
    { title: 'Session', cell: who },
    { title: 'Role', cell: (row) => row.usename ?? '–' },
    { title: 'State', cell: part },
    { title: 'For', kind: 'number', cell: (row) => duration(row.state_ms) },
    { title: 'Last statement', kind: 'wide', cell: (row) => html`<${Sql} text=${row.query} />` },
    { title: 'Action', cell: (row) => row.pid > 0 && stopButton(row) },
  ];
  const listed = rows.filter((row) => row.depth > 0).length;
  const note = `${waiterCount >= WAITERS_READ_MAX ? 'at least ' : ''}${plural(waiterCount, 'session')} waiting`;
  return html`<${Card} title="Who blocks whom" note=${listed < waiterCount ? `${note}, ${listed} listed` : note}>
    <${Table} label="Who blocks whom" part=${{ rows }} columns=${columns} id=${(row) => row.pid} />
  <//>`;
}

export function ActivityPage() {
  const list = useList({ state: null });
  const { sessions, states, waits, error } = usePage('activity', list.fields);
  const [stopButton, dialog] = useStop();
  const waiting = new Set(waits?.rows.map((wait) => wait.pid));
  const options = [[null, 'All'], ['active', 'Active'], ['idle in transaction', 'In transaction'], ['idle', 'Idle']].map(
    ([state, label]) => [state, html`${label} <span class="muted">${count(sessionCount(states, state ?? ''))}</span>`],
  );
  const columns = [
    { title: 'Session', cell: (row) => sessionLink(row.pid) },
    { title: 'Role', cell: (row) => row.usename ?? 'server' },
    { title: 'Database', cell: (row) => row.datname },
    {
      title: 'Client',
      cell: (row) => html`<span class="cell short" title=${row.client}>${row.application_name || row.client}</span>`,
    },
    { title: 'State', cell: (row) => html`<${State} state=${waiting.has(row.pid) ? 'waiting' : row.state} />` },
    { title: 'For', kind: 'number', cell: (row) => duration(row.state_ms) },
    { title: 'Transaction', kind: 'number', cell: (row) => duration(row.transaction_ms) },
    { title: 'Last statement', kind: 'wide', cell: (row) => html`<${Sql} text=${row.query} />` },
    { title: 'Action', cell: stopButton },
  ];
  const tools = html`
    <${Choice} label="State" options=${options} value=${list.fields.state}
        onChange=${(state) => list.change({ state })} />
    <${Search} label="Search sessions" list=${list} />`;
  const isFiltered = list.fields.search || list.fields.state;
  const empty = html`<${Empty} title=${isFiltered ? 'No session matches' : 'Nobody else is connected'}>
    Sessions of all protocols appear here, the longest-running statement first.
  <//>`;
  return html`
    <${Problem} error=${error} />
    <${OwnOnly} what="sessions" />
    <${Blocking} waits=${waits} stopButton=${stopButton} />
    <${Card} title="Sessions" tools=${tools}>
      <${Table} label="Sessions" part=${sessions} columns=${columns} id=${(row) => row.pid} list=${list}
          empty=${empty} />
    <//>
    ${dialog}`;
}
