import { html, useEffect, useMemo, useState } from '../vendor/htm-preact.js';
import { usePage } from '../api.js';
import { count, duration } from '../format.js';
import { Runner } from '../runner.js';
import { withCasts } from '../sql_text.js';
import { app, useStore } from '../store.js';
import { Empty, Loading, Problem } from '../widgets.js';
import { parametersFor, Workbench } from '../workbench.js';

function Planner({ runner, query, children }) {
  const [text, setText] = useState(query);
  const where = html`<span class="muted">as ${runner.role ?? app.state.login.user} in ${runner.database}</span>`;
  return html`<${Workbench} runner=${runner} modes=${['plan', 'measure']} text=${text} onText=${setText} tools=${where}>
    ${children}
  <//>`;
}

// Planning may call functions. Those of another role must not get the reader's rights unasked, so
// the text is planned at once only in a session of its author.
function AuthorsPlanner({ row: { datname, usename, query: listed } }) {
  const query = withCasts(listed);
  const [chosen, choose] = useState();
  useEffect(() => {
    const isOwn = usename === app.state.login.user;
    const authors = new Runner(datname, isOwn ? null : usename);
    const readers = new Runner(datname);
    let isShown = true;
    authors.open().then(
      () => {
        if (!isShown) return authors.close();
        choose({ runner: authors });
        return authors.run('plan', query, parametersFor(query));
      },
      (refusal) => choose({ runner: readers, refusal }),
    );
    return () => {
      isShown = false;
      authors.close();
      readers.close();
    };
  }, []);
  if (!chosen) return html`<${Loading} />`;
  return html`<${Planner} runner=${chosen.runner} query=${query}>
    <${Empty} title="Read it before you press Plan">
      It is planned with your rights, and so are the functions that it calls. There is no session as ${usename}:
      ${` ${chosen.refusal?.message}.`}
    <//>
  <//>`;
}

function KnownStatement({ id }) {
  const { statement, error } = usePage(`plans/${id}`, {}, 0);
  if (error ?? statement?.error) return html`<${Problem} error=${error ?? statement.error} />`;
  if (!statement) return html`<${Loading} />`;
  const [row] = statement.rows;
  if (!row) return html`<${Empty} title="The statement is not known any more"><a href="#/statements">All statements</a><//>`;
  const time = duration(row.duration_ms);
  const runs = row.calls > 1 ? `${count(row.calls)} times, in ${time} on average` : `in ${time}`;
  return html`
    <p class="muted">
      ${row.usename} ran it ${runs}. The plan is made now, and may differ from the one that ran.
      ${parametersFor(row.query).length > 0 && ' Where a $n stands for a position or a length, write the number into the text.'}
    </p>
    <${AuthorsPlanner} row=${row} />`;
}

function NewStatement({ database }) {
  const runner = useMemo(() => new Runner(database), []);
  useEffect(() => () => runner.close(), []);
  return html`<${Planner} runner=${runner} query="">
    <${Empty} title="Where does a statement spend its time?">
      Write one above, or pick one of the <a href="#/statements">costliest statements</a>. A statement that writes is never run here.
    <//>
  <//>`;
}

export function PlansPage({ id }) {
  const { database } = useStore(app);
  return id ? html`<${KnownStatement} id=${id} />` : html`<${NewStatement} key=${database} database=${database} />`;
}
