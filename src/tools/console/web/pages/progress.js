import { html } from '../vendor/htm-preact.js';
import { usePage } from '../api.js';
import { count, duration } from '../format.js';
import { readProgress } from '../plan_model.js';
import { StepTree } from '../plan_picture.js';
import { Card, Empty, Loading, Meter, OwnOnly, Problem, Sql, SqlBlock, State, Table, useStop } from '../widgets.js';

const meter = (share) =>
  share == null ? '–' : html`<${Meter} share=${share} />`;

function RunningList() {
  const { running, error } = usePage('progress', {}, 1000);
  const [stopButton, dialog] = useStop();
  const columns = [
    { title: 'Session', cell: ({ pid }) => html`<a href="#/progress/${pid}">${pid}</a>` },
    { title: 'Role', cell: (row) => row.usename ?? 'server' },
    { title: 'Database', cell: (row) => row.datname },
    { title: 'Running for', kind: 'number', cell: (row) => duration(row.elapsed_ms) },
    { title: 'Done', cell: (row) => meter(row.share_done) },
    { title: 'Statement', kind: 'wide', cell: (row) => html`<${Sql} text=${row.query} />` },
    { title: 'Action', cell: stopButton },
  ];
  const total = running?.rows[0]?.total;
  const note =
    total > running?.rows.length ? `the oldest ${running.rows.length} of ${count(total)}` : 'choose a session for its steps';
  const empty =
    html`<${Empty} title="Nothing runs now">Statements appear here while they run, with the share that is done.<//>`;
  return html`
    <${Problem} error=${error} />
    <${OwnOnly} what="statements" />
    <${Card} title="Running statements" note=${note}>
      <${Table} label="Running statements" part=${running} columns=${columns} id=${(row) => row.pid} empty=${empty} />
    <//>
    ${dialog}`;
}

function Steps({ steps, session }) {
  if (steps?.error) return html`<${Problem} error=${steps.error} />`;
  if (steps?.rows.length) return html`<${StepTree} steps=${readProgress(steps.rows)} />`;
  return session.state === 'active'
    ? html`<${Empty} title="No steps to show">Short statements and changes of the schema have none.<//>`
    : html`<${Empty} title="No statement runs">The steps of this session's next query will appear here.<//>`;
}

function SessionProgress({ pid }) {
  const { session, error } = usePage(`activity/${pid}`, {}, 1000);
  const { steps } = usePage(`progress/${pid}`, {}, 500);
  const [stopButton, dialog] = useStop();
  if (error ?? session?.error) return html`<${Problem} error=${error ?? session.error} />`;
  if (!session) return html`<${Loading} />`;
  const [row] = session.rows;
  if (!row) {
    return html`<${Empty} title="Session ${pid} has ended, or is not yours to see"><a href="#/activity">All sessions</a><//>`;
  }
  const note = `${row.usename} in ${row.datname}${row.state === 'active' ? `, for ${duration(row.elapsed_ms)}` : ''}`;
  const share = steps?.rows[0]?.share_done;
  return html`
    ${row.blockers && html`<p class="notice">It waits for a lock of session ${row.blockers}. See <a href="#/activity">who blocks whom</a>.</p>`}
    <${Card} title="Session ${pid}" note=${note} tools=${html`<${State} state=${row.state} />${stopButton(row)}`}>
      ${row.query && html`<${SqlBlock} text=${row.query} />`}
    <//>
    <${Card} title="Steps" note="rows so far" tools=${share != null && meter(share)}>
      <${Steps} steps=${steps} session=${row} />
    <//>
    ${dialog}`;
}

export const ProgressPage = ({ id }) => (id ? html`<${SessionProgress} pid=${id} />` : html`<${RunningList} />`);
