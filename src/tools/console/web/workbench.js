// An editor for SQL with its buttons, and below it what the statement has given.
import { html, useRef, useState } from './vendor/htm-preact.js';
import { isNumberType, usePage } from './api.js';
import { EstimatePicture } from './estimate_picture.js';
import { count, duration, percent, plural } from './format.js';
import { readProgress } from './plan_model.js';
import { PlanPicture, StepTree } from './plan_picture.js';
import { highlight, indexOfPosition, parameterCount } from './sql_text.js';
import { useStore } from './store.js';
import { Badge, Card, Empty, Problem, Table, useList } from './widgets.js';

const PARAMETERS_MAX = 200;
const RESULT_PAGE_ROWS = 50;
// A statement that has run this long shows its steps.
const PROGRESS_AFTER_MS = 400;
const MODES = {
  run: ['Run', 'Runs the text, or the selected part'],
  plan: ['Plan', 'Shows the plan without running the statement'],
  measure: ['Measure', 'Runs a query read-only, and shows its plan with times and rows'],
  estimate: ['Estimate', 'Shows sums, counts and averages with bounds while the query runs'],
};

function ResultTable({ result: { columns, rows, number } }) {
  const list = useList();
  const { offset } = list.fields;
  const shown = rows.slice(offset, offset + RESULT_PAGE_ROWS).map((values) => ({ values, total: rows.length }));
  const cell = (value) =>
    value === null ? html`<span class="null">NULL</span>` : html`<span class="cell" title=${value}>${value}</span>`;
  const described = columns.map(({ name, type }, index) => ({
    title: html`${name} <span class="type">${type}</span>`,
    kind: isNumberType(type) ? 'number' : '',
    cell: ({ values }) => cell(values[index]),
  }));
  return html`<div class="result">
    <${Table} label="Result ${number}" part=${{ rows: shown }} columns=${described} list=${list}
              empty=${html`<${Empty} title="No rows">${columns.map(({ name }) => name).join(', ')}<//>`} />
  </div>`;
}

function Result({ result, isRunning }) {
  const { columns, rows, done, returned, affected } = result;
  let note = affected == null ? '' : plural(affected, 'row');
  if (columns) note = plural(returned ?? rows.length, 'row');
  if (columns && returned > rows.length) note += `, of which the first ${count(rows.length)} are shown`;
  if (!done) note += isRunning ? ' so far' : ' before the error';
  return html`<${Card} title=${done ?? 'Rows'} note=${note}>${columns && html`<${ResultTable} result=${result} />`}<//>`;
}

// The line of the error with a mark under its place.
function Place({ text, position, onShow }) {
  const index = indexOfPosition(text, position);
  const before = text.slice(0, index).split('\n');
  const [, word, rest] = text.slice(index).match(/^(\w+|.?)(.{0,60})/u);
  return html`<pre class="place">${before.at(-1).slice(-60)}<mark>${word || ' '}</mark>${rest}</pre>
    <button class="quiet" onClick=${() => onShow(index)}>
      Line ${before.length}, column ${[...before.at(-1)].length + 1}
    </button>`;
}

function RunningSteps({ pid }) {
  const { steps } = usePage(`progress/${pid}`, {}, 500);
  if (!steps?.rows.length) return null;
  const share = steps.rows[0].share_done;
  return html`<${Card} title="Progress" note=${share != null && `${percent(share)} done`}>
    <${StepTree} steps=${readProgress(steps.rows)} />
  <//>`;
}

function Output({ run, onShow }) {
  const { mode, plan, answers, error, isRunning } = run;
  const times = plan?.isMeasured
    ? `planned in ${duration(plan.planningMs)}, ran in ${duration(plan.executionMs)}`
    : 'estimates only: the statement has not run';
  const showsSteps = isRunning && run.pid && mode !== 'estimate' && Date.now() - run.startedAt > PROGRESS_AFTER_MS;
  return html`
    <${Problem} error=${error}>
      ${error?.position > 0 && html`<${Place} text=${run.text} position=${error.position} onShow=${onShow} />`}
    <//>
    ${run.notices.slice(-20).map(
      ({ notice, is_warning }) =>
        html`<p class="notice"><strong>${is_warning ? 'Warning' : 'Notice'}:</strong> ${notice}</p>`,
    )}
    ${plan && html`<${Card} title="Plan" note=${times}><${PlanPicture} plan=${plan} /><//>`}
    ${answers.length > 0 &&
    html`<${Card} title=${answers.at(-1).isExact ? 'Exact answer' : 'Estimate'} note=${plural(answers.length, 'answer')}>
      <${EstimatePicture} answers=${answers} />
    <//>`}
    ${mode === 'run' &&
    run.results.map((result) => html`<${Result} key=${result.number} result=${result} isRunning=${isRunning} />`)}
    ${showsSteps && html`<${RunningSteps} pid=${run.pid} />`}`;
}

function Status({ run, transaction }) {
  const outcome = run?.error ? 'Failed' : 'Done';
  return html`
    ${transaction === 'T' && html`<${Badge} tone="warn">in a transaction<//>`}
    ${transaction === 'E' && html`<${Badge} tone="bad">failed transaction: ROLLBACK<//>`}
    <span class="muted" role="status">
      ${run?.isRunning ? 'Running' : run && (run.elapsedMs == null ? outcome : `${outcome} in ${duration(run.elapsedMs)}`)}
    </span>
    ${run?.isRunning && html`<span class="muted">${duration(Date.now() - run.startedAt)}</span>`}`;
}

function Parameters({ values, onChange }) {
  const input = (value, index) => html`<label>
    <code>${`$${index + 1}`}</code>
    <input placeholder="NULL" value=${value ?? ''}
           onInput=${({ target }) => onChange(values.with(index, target.value || null))} />
  </label>`;
  return values.length > 0 && html`<div class="parameters"><span class="muted">Values for the plan</span>${values.map(input)}</div>`;
}

export const parametersFor = (text, values = []) =>
  Array.from({ length: Math.min(parameterCount(text), PARAMETERS_MAX) }, (_, index) => values[index] ?? null);

// modes: keys of MODES. Ctrl+Enter starts the first, and with Shift the second. The children show
// while nothing has run.
export function Workbench({ runner, modes, text, onText, tools, children }) {
  const { run, transaction } = useStore(runner);
  const area = useRef();
  const selectionStart = useRef(0);
  const [values, setValues] = useState([]);
  const start = (mode) => {
    const { selectionStart: from, selectionEnd: to, value } = area.current;
    const isPart = from < to;
    selectionStart.current = isPart ? from : 0;
    const chosen = isPart ? value.slice(from, to) : value;
    runner.run(mode, chosen, mode === 'plan' || mode === 'measure' ? parametersFor(chosen, values) : []);
  };
  const show = (from) => {
    area.current.focus();
    area.current.setSelectionRange(selectionStart.current + from, selectionStart.current + from);
  };
  const onKeyDown = (event) => {
    if (event.key === 'Escape' && run?.isRunning) runner.cancel();
    if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    start(modes[event.shiftKey ? 1 : 0]);
  };
  const button = (mode, index) => html`
    <button class=${index === 0 ? 'primary' : ''} title=${MODES[mode][1]} aria-disabled=${String(Boolean(run?.isRunning))}
            onClick=${() => start(mode)}>${MODES[mode][0]}</button>`;
  // The coloured copy lies under the transparent text area, and gives it its size.
  return html`
    <div class="card" onKeyDown=${onKeyDown}>
      <div class="editor-view">
        <div class="editor">
          <pre aria-hidden="true">${highlight(text)}${'\n'}</pre>
          <textarea ref=${area} aria-label="SQL" spellcheck=${false} autocapitalize="off" value=${text}
                    placeholder="SELECT …" onInput=${({ target }) => onText(target.value)} />
        </div>
      </div>
      <${Parameters} values=${parametersFor(text, values)} onChange=${setValues} />
      <div class="editor-bar">
        ${modes.map(button)}
        ${run?.isRunning && html`<button class="danger" onClick=${() => runner.cancel()}>Cancel</button>`}
        <${Status} run=${run} transaction=${transaction} />
        <div class="tools">${tools}</div>
      </div>
    </div>
    ${run ? html`<${Output} key=${run.startedAt} run=${run} onShow=${show} />` : children}`;
}
