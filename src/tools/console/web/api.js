// The routes below api/. Errors are thrown as objects with code, message, detail and hint.
import { useEffect, useState } from './vendor/htm-preact.js';
import { app, Store, useStore } from './store.js';

// A page waits this many times as long as the server has worked for it: 1 % of a processor.
const REST_FACTOR = 100;
const REST_MS_MAX = 60_000;
const NUMBER_TYPE = /^(smallint|integer|bigint|real|double precision|numeric(\(.*\))?)$/;

// When the page's figures have last come.
export const freshness = new Store({ time: null });

export const isNumberType = (type) => NUMBER_TYPE.test(type);

export async function ask(method, route, fields = {}, options = {}) {
  const form = new URLSearchParams(Object.entries(fields).filter(([, value]) => value != null));
  const headers = { 'X-CSRF-Token': app.state.login?.csrf_token ?? '' };
  let response, text;
  try {
    response = await (method === 'GET'
      ? fetch(`api/${route}?${form}`)
      : fetch(`api/${route}`, { method, body: form, headers, ...options }));
    text = await response.text();
  } catch {
    throw { message: 'the server does not answer' };
  }
  const isJson = response.headers.get('Content-Type') === 'application/json';
  if (response.ok) return JSON.parse(text);
  const error = isJson ? JSON.parse(text).error : { message: text.trim() };
  if (response.status === 401 && route !== 'login' && app.state.login?.user) {
    app.set({ login: { user: null, hasEnded: true } });
  }
  throw { ...error, status: response.status };
}

function valueOf(text, type) {
  if (text === null) return null;
  if (type === 'boolean') return text === 't';
  // The session writes "2024-01-31 10:00:00+00".
  if (type === 'timestamp with time zone') return Date.parse(`${text.replace(' ', 'T')}:00`);
  return isNumberType(type) ? Number(text) : text;
}

// Runs a route's fixed SQL. Each part of the answer is {rows, error}, with an object for each row.
export async function askPage(method, route, fields = {}) {
  const { events } = await ask(method, route, { database: app.state.database, ...fields });
  const page = {};
  let part, columns;
  for (const event of events) {
    if (event.part) part = page[event.part] = { rows: [] };
    if (event.columns) columns = event.columns;
    if (event.error) part.error = event.error;
    if ('elapsed_us' in event) page.workMs = event.elapsed_us / 1000;
    for (const row of event.rows ?? []) {
      const entries = columns.map(({ name, type }, index) => [name, valueOf(row[index], type)]);
      part.rows.push(Object.fromEntries(entries));
    }
  }
  return page;
}

// Calls `step` now, and again after the milliseconds that it returns, while somebody looks.
// Returns the function that stops it.
export function repeat(step) {
  let timer;
  let isStopped = false;
  const run = async () => {
    const restMs = await step(() => isStopped);
    if (!isStopped && restMs) timer = setTimeout(resume, restMs);
  };
  const resume = () => {
    if (document.hidden || app.state.isPaused) timer = setTimeout(resume, 250);
    else run();
  };
  run();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}

// The parts of a route, kept fresh, and `error` when the newest request has failed. With `everyMs` 0
// it is asked once.
export function usePage(route, fields = {}, everyMs = 2000) {
  const { database, refreshes } = useStore(app);
  const [known, setKnown] = useState({});
  const subject = `${database}/${route}`;
  useEffect(() => {
    // The first request also plans the statements, so the less costly of the last two counts.
    let lastWorkMs = 0;
    return repeat(async (isStopped) => {
      try {
        const page = await askPage('GET', route, fields);
        if (!isStopped()) setKnown({ subject, page });
        if (route !== 'server') freshness.set({ time: Date.now() });
        const restMs = Math.min(REST_FACTOR * Math.min(page.workMs, lastWorkMs), REST_MS_MAX);
        lastWorkMs = page.workMs;
        return everyMs && Math.max(everyMs, restMs);
      } catch (error) {
        const old = (state) => (state.subject === subject ? state.page : {});
        if (!isStopped()) setKnown((state) => ({ subject, page: { ...old(state), error } }));
        return 5000;
      }
    });
  }, [subject, JSON.stringify(fields), refreshes]);
  return known.subject === subject ? known.page : {};
}
