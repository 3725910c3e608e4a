// What all pages are made of. Text from the server only ever becomes text nodes.
import { html, useEffect, useLayoutEffect, useRef, useState } from './vendor/htm-preact.js';
import { askPage } from './api.js';
import { count, percent, sentence } from './format.js';
import { highlight } from './sql_text.js';
import { app, refresh } from './store.js';

// As the LIMIT of the routes.
const PAGE_ROWS = 50;

const ICONS = {
  overview: 'M2.5 2.5h4.5v6h-4.5zM9.5 2.5h4v3h-4zM9.5 8h4v5.5h-4zM2.5 11h4.5v2.5h-4.5z',
  activity: 'M1.5 8h3l2-5 3 10 2-5h3',
  statements: 'M2.5 3.5h11M2.5 8h7.5M2.5 12.5h4',
  plans: 'M6 2h4v3.5h-4zM2 10.5h4v3.5h-4zM10 10.5h4v3.5h-4zM8 5.5v2.5M4 10.5v-2.5h8v2.5',
  progress: 'M14 8a6 6 0 1 1-6-6M8 5v3l2 1.5M11 2.8l.1.1M13.2 5l.1.1',
  storage: 'M2.5 4c0-2.7 11-2.7 11 0s-11 2.7-11 0v8c0 2.7 11 2.7 11 0v-8M2.5 8c0 2.7 11 2.7 11 0',
  replication: 'M2 2h8v8h-8zM12.5 6h1.5v8h-8v-1.5',
  vectors: 'M2.5 2.5v11h11M2.5 13.5l9-9M7.5 4.5h4v4',
  sql: 'M2.5 4l4 4-4 4M8.5 12.5h5',
  pause: 'M5.5 3.5v9M10.5 3.5v9',
  play: 'M4.5 3v10l8-5z',
  refresh: 'M13.5 8a5.5 5.5 0 1 1-1.8-4.1l1.8 1.6M13.5 2v3.5h-3.5',
};

export const Icon = ({ name }) =>
  html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${ICONS[name]} /></svg>`;

// tone: good, warn, bad, info or none.
export const Badge = ({ tone = '', children }) => html`<span class="badge ${tone}">${children}</span>`;

const STATE_TONES = { active: 'good', idle: '' };
export const State = ({ state }) => html`<${Badge} tone=${STATE_TONES[state] ?? 'warn'}>${state}<//>`;

export const Bar = ({ share, tone = '' }) => html`
  <span class="bar ${tone}" aria-hidden="true">
    <span style=${{ width: `${100 * Math.min(1, share || 0)}%` }} />
  </span>`;

// A bar with its figure: the text, or else the share.
export const Meter = ({ share, text }) =>
  html`<div class="meter ${text ? 'long' : ''}"><${Bar} share=${share} /><span>${text ?? percent(share)}</span></div>`;

export const Sql = ({ text }) =>
  html`<code class="sql-line" title=${text}>${highlight((text ?? '').slice(0, 240))}</code>`;

export const SqlBlock = ({ text }) =>
  html`<pre class="sql-block" tabindex="0" role="group" aria-label="Statement">${highlight(text)}</pre>`;

export const Card = ({ title, note, tools, children }) => html`
  <section class="card">
    <header>
      <h2>${title}</h2>
      ${note && html`<span class="muted">${note}</span>`}
      <div class="tools">${tools}</div>
    </header>
    ${children}
  </section>`;

export const Tile = ({ label, value, tone = '', share, children }) => html`
  <div class="tile">
    <div class="muted">${label}</div>
    <div class="value">${tone && html`<span class="dot ${tone}" />`}${value}</div>
    ${share != null && html`<${Bar} share=${share} tone=${tone} />`}
    <div class="muted small">${children}</div>
  </div>`;

export const Empty = ({ title, children }) =>
  html`<div class="empty"><strong>${title}</strong><p>${children}</p></div>`;

export const Loading = () => html`<div class="empty" aria-busy="true"><p>Loading…</p></div>`;

export const Problem = ({ error, children }) =>
  error &&
  html`<div class="problem" role="alert">
    <strong>${sentence(error.message)}</strong> ${error.code && html`<code>${error.code}</code>`}
    ${children} ${[error.detail, error.hint, error.context].map((text) => text && html`<p>${text}</p>`)}
  </div>`;

export const OwnOnly = ({ what }) =>
  !app.state.seesAll &&
  html`<p class="notice">You see only your own ${what}. Members of <code>pg_monitor</code> see all.</p>`;

export const Facts = ({ facts }) => html`
  <dl class="facts">
    ${facts.map(([name, value]) => value != null && html`<dt>${name}</dt><dd>${value}</dd>`)}
  </dl>`;

// options: [value, label] for each button.
export const Choice = ({ label, options, value, onChange }) => html`
  <div class="choice" role="group" aria-label=${label}>
    ${options.map(
      ([option, text]) =>
        html`<button aria-pressed=${String(option === value)} onClick=${() => onChange(option)}>${text}</button>`,
    )}
  </div>`;

// What a list asks its route for. Any change but that of the offset leads to its first page.
export function useList(initial = {}) {
  const [fields, setFields] = useState({ offset: 0, ...initial });
  return { fields, change: (changes) => setFields((old) => ({ ...old, offset: 0, ...changes })) };
}

export function Search({ label, list }) {
  const timer = useRef();
  useEffect(() => () => clearTimeout(timer.current), []);
  const onInput = ({ target }) => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => list.change({ search: target.value || null }), 200);
  };
  return html`<input type="search" aria-label=${label} placeholder=${label} onInput=${onInput} />`;
}

function Pager({ list, rows }) {
  const { offset } = list.fields;
  const total = rows[0]?.total ?? 0;
  if (offset === 0 && total <= PAGE_ROWS) return null;
  const go = (step) => () => list.change({ offset: offset + step * PAGE_ROWS });
  return html`<footer class="pager">
    <span class="muted">
      ${rows.length > 0 && `${count(offset + 1)}–${count(offset + rows.length)} of ${count(total)}`}
    </span>
    <button disabled=${offset === 0} onClick=${go(-1)}>Previous</button>
    <button disabled=${offset + PAGE_ROWS >= total} onClick=${go(1)}>Next</button>
  </footer>`;
}

function Heading({ column: { title, kind = '', order }, list }) {
  if (!order) return html`<th scope="col" class=${kind}>${title}</th>`;
  return html`<th scope="col" class=${kind} aria-sort=${list.fields.order === order ? 'descending' : null}>
    <button onClick=${() => list.change({ order })}>${title}</button>
  </th>`;
}

// part: {rows, error}, or nothing while it loads. columns: {title, cell, kind, order}, where kind is
// "number" or "wide". `id` gives a row's key, by which the focus stays with it when rows move.
export function Table({ label, part, columns, id, list, empty }) {
  if (!part) return html`<${Loading} />`;
  if (part.error) return html`<${Problem} error=${part.error} />`;
  const pager = list && html`<${Pager} list=${list} rows=${part.rows} />`;
  if (part.rows.length === 0) return [empty, pager];
  const cells = (row) => columns.map(({ kind, cell }) => html`<td class=${kind}>${cell(row)}</td>`);
  return html`
    <div class="scroll" tabindex="0" role="group" aria-label=${label}>
      <table>
        <thead><tr>${columns.map((column) => html`<${Heading} column=${column} list=${list} />`)}</tr></thead>
        <tbody>${part.rows.map((row, index) => html`<tr key=${id?.(row) ?? index}>${cells(row)}</tr>`)}</tbody>
      </table>
    </div>
    ${pager}`;
}

// Asks whether to cancel a session's statement, or to end the session. session: {pid, usename, state, query}.
export function StopDialog({ session, onClose }) {
  const dialog = useRef();
  const [error, setError] = useState();
  const isIdle = session.state?.startsWith('idle');
  useLayoutEffect(() => dialog.current.showModal(), []);
  const send = (route) => async () => {
    try {
      const { signal } = await askPage('POST', route, { pid: session.pid });
      if (signal.error) throw signal.error;
      if (!signal.rows[0].found) throw { message: 'the session has already ended' };
      dialog.current.close();
    } catch (problem) {
      setError(problem);
    }
    refresh();
  };
  return html`<dialog ref=${dialog} onclose=${onClose} aria-labelledby="stop-title">
    <h2 id="stop-title">Stop session ${session.pid}${session.usename && ` of ${session.usename}`}?</h2>
    ${session.query && html`<${SqlBlock} text=${session.query} />`}
    <p class="muted">
      ${isIdle ? 'It runs no statement now. ' : 'Canceling stops the statement that runs now. '}
      Ending the session rolls back its transaction and frees its locks.
    </p>
    <${Problem} error=${error} />
    <div class="tools">
      <button autofocus onClick=${() => dialog.current.close()}>Leave it</button>
      <button class="danger" onClick=${send('terminate')}>End session</button>
      ${!isIdle && html`<button class="primary" onClick=${send('cancel')}>Cancel statement</button>`}
    </div>
  </dialog>`;
}

// Returns a function that makes the button for a session, and the dialog to put on the page.
export function useStop() {
  const [session, setSession] = useState();
  return [
    (row) =>
      html`<button class="quiet" aria-label="Stop session ${row.pid}" onClick=${() => setSession(row)}>Stop…</button>`,
    session && html`<${StopDialog} session=${session} onClose=${() => setSession(null)} />`,
  ];
}
