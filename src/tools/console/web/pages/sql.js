import { html } from '../vendor/htm-preact.js';
import { Runner } from '../runner.js';
import { app, Store, useStore } from '../store.js';
import { Facts } from '../widgets.js';
import { Workbench } from '../workbench.js';

const HISTORY_MAX = 30;

// All of it stays while the reader looks at other pages. The text may hold secrets, so it is kept
// in memory alone.
const desk = new Store({ user: null, text: '', history: [] });
const runners = new Map();

app.subscribe(() => {
  const user = app.state.login?.user;
  // Their sessions have ended with the login. The text waits for the same person to come back.
  if (!user) runners.clear();
  else if (user !== desk.state.user) desk.set({ user, text: '', history: [] });
});

function runnerFor(database) {
  if (runners.has(database)) return runners.get(database);
  const runner = new Runner(database);
  runner.subscribe(() => {
    const text = runner.state.run?.text;
    const { history } = desk.state;
    if (!text || history[0] === text) return;
    desk.set({ history: [text, ...history.filter((old) => old !== text)].slice(0, HISTORY_MAX) });
  });
  runners.set(database, runner);
  return runner;
}

function History({ history }) {
  const onChange = ({ target }) => {
    if (target.value !== '') desk.set({ text: history[target.value] });
  };
  return html`<select key=${history[0]} aria-label="History" disabled=${history.length === 0} onChange=${onChange}>
    <option value="">History</option>
    ${history.map((text, index) => html`<option value=${index}>${text.slice(0, 90)}</option>`)}
  </select>`;
}

const GUIDE = [
  ['Run', html`Runs the text, or the selected part. <kbd>Ctrl</kbd> <kbd>Enter</kbd>`],
  ['Plan', html`Draws the plan. The statement does not run. <kbd>Ctrl</kbd> <kbd>Shift</kbd> <kbd>Enter</kbd>`],
  ['Measure', 'Runs a query read-only, and draws where its time and its rows went.'],
  ['Estimate', 'Shows sums, counts and averages of a large table at once. Their bounds tighten until they are exact.'],
  ['Cancel', html`Stops the statement. <kbd>Esc</kbd>`],
];

export function SqlPage() {
  const { database } = useStore(app);
  const { text, history } = useStore(desk);
  return html`<${Workbench} key=${database} runner=${runnerFor(database)} modes=${['run', 'plan', 'measure', 'estimate']}
                            text=${text} onText=${(typed) => desk.set({ text: typed })}
                            tools=${html`<${History} history=${history} />`}>
    <div class="guide"><${Facts} facts=${GUIDE} /></div>
  <//>`;
}
