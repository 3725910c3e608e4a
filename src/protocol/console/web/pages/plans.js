import { html, useEffect, useMemo, useState } from '../vendor/htm-preact.js';
import { usePage } from '../api.js';
import { duration, plural } from '../format.js';
import { Runner } from '../runner.js';
import { app, useStore } from '../store.js';
import { Empty, Loading, Problem } from '../widgets.js';
import { parametersFor, Workbench } from '../workbench.js';

function Planner({ database, query, startsAtOnce, children }) {
  const [text, setText] = useState(query);
  const runner = useMemo(() => new Runner(database), []);
  useEffect(() => {
    if (startsAtOnce) runner.run('plan', query, parametersFor(query));
    return () => runner.close();
  }, []);
  return html`<${Workbench} runner=${runner} modes=${['plan', 'measure']} text=${text} onText=${setText}
                            tools=${html`<span class="muted">in ${database}</span>`}>${children}<//>`;
}

function KnownStatement({ id }) {
  const { statement, error } = usePage(`plans/${id}`, {}, 0);
  if (error ?? statement?.error) return html`<${Problem} error=${error ?? statement.error} />`;
  if (!statement) return html`<${Loading} />`;
  const [row] = statement.rows;
  if (!row) return html`<${Empty} title="The statement is not known any more"><a href="#/statements">All statements</a><//>`;
  const time = duration(row.duration_ms);
  // Planning may call functions. Those of another role must not get the reader's rights unasked.
  const isOwn = row.usename === app.state.login.user;
  return html`
    <p class="muted">
      ${`${row.usename} ran it ${row.calls == null ? `in ${time}` : `${plural(row.calls, 'time')}, in ${time} on average`}.`}
      ${' The plan is made now, and may differ from the one that ran.'}
    </p>
    <${Planner} database=${row.datname} query=${row.query} startsAtOnce=${isOwn}>
      <${Empty} title="Read it first, then press Plan">
        The statement is another role's. It is planned with your rights, and so are the functions that it calls.
      <//>
    <//>`;
}

export function PlansPage({ id }) {
  const { database } = useStore(app);
  if (id) return html`<${KnownStatement} id=${id} />`;
  return html`<${Planner} key=${database} database=${database} query="">
    <${Empty} title="Where does a statement spend its time?">
      Write one above, or pick one of the <a href="#/statements">costliest statements</a>. Nothing on this page
      writes.
    <//>
  <//>`;
}
