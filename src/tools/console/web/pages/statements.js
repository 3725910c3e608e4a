import { html } from '../vendor/htm-preact.js';
import { usePage } from '../api.js';
import { count, duration, moment } from '../format.js';
import { Badge, Card, Choice, Empty, Meter, OwnOnly, Problem, Search, Sql, Table, useList } from '../widgets.js';

export const planLink = (id, text) => html`<a class="plain" href="#/plans/${id}"><${Sql} text=${text} /></a>`;

const sortable = (title, name, format) => ({ title, kind: 'number', order: name, cell: (row) => format(row[name]) });
const WHO = [
  { title: 'Role', cell: (row) => row.usename },
  { title: 'Database', cell: (row) => row.datname },
];
const TOTALS = {
  title: 'Costliest statements',
  route: 'statements',
  part: 'statements',
  order: 'total_exec_time',
  empty: 'Statements appear here once they have run. Those that differ only in their values are one entry.',
  columns: [
    { title: 'Statement', kind: 'wide', cell: (row) => planLink(row.id, row.query) },
    { title: 'Share of time', cell: (row) => html`<${Meter} share=${row.share} />` },
    sortable('Total', 'total_exec_time', duration),
    sortable('Calls', 'calls', count),
    sortable('Mean', 'mean_exec_time', duration),
    sortable('Longest', 'max_exec_time', duration),
    sortable('Rows', 'rows', count),
    ...WHO,
  ],
};
const SLOW = {
  title: 'Single slow runs',
  route: 'slow',
  part: 'runs',
  order: 'started',
  empty: 'Each slow run appears here by itself, with the values that it had.',
  columns: [
    { title: 'Statement', kind: 'wide', cell: (row) => planLink(`run-${row.id}`, row.query) },
    sortable('Started', 'started', moment),
    sortable('Took', 'duration_ms', duration),
    { title: 'Rows', kind: 'number', cell: (row) => count(row.rows) },
    {
      title: 'Outcome',
      cell: ({ sqlstate }) => (sqlstate ? html`<${Badge} tone="bad">error ${sqlstate}<//>` : 'done'),
    },
    ...WHO,
  ],
};

function StatementList({ view }) {
  const list = useList({ order: view.order });
  const page = usePage(view.route, list.fields, 5000);
  const empty = html`<${Empty} title=${list.fields.search ? 'No statement matches' : 'None yet'}>${view.empty}<//>`;
  return html`
    <${Problem} error=${page.error} />
    <${Card} title=${view.title} note="choose one for its plan" tools=${html`<${Search} label="Search statements"
        list=${list} />`}>
      <${Table} label=${view.title} part=${page[view.part]} columns=${view.columns} id=${(row) => row.id} list=${list}
          empty=${empty} />
    <//>`;
}

export function StatementsPage({ id }) {
  const options = [['', 'In total'], ['slow', 'Slow runs']];
  const go = (choice) => (location.hash = `#/statements/${choice}`);
  return html`
    <${OwnOnly} what="statements" />
    <${Choice} label="View" options=${options} value=${id} onChange=${go} />
    <${StatementList} key=${id} view=${id === 'slow' ? SLOW : TOTALS} />`;
}
