// The frame around the pages: login, navigation, database, theme and keys.
import { html, render, useEffect, useErrorBoundary, useLayoutEffect, useRef, useState } from './vendor/htm-preact.js';
import { ask, freshness, usePage } from './api.js';
import { clock } from './format.js';
import { watchMetrics } from './metrics.js';
import { ActivityPage } from './pages/activity.js';
import { LoginPage } from './pages/login.js';
import { OverviewPage } from './pages/overview.js';
import { PlansPage } from './pages/plans.js';
import { ProgressPage } from './pages/progress.js';
import { ReplicationPage } from './pages/replication.js';
import { SqlPage } from './pages/sql.js';
import { StatementsPage } from './pages/statements.js';
import { StoragePage } from './pages/storage.js';
import { VectorsPage } from './pages/vectors.js';
import { app, refresh, useStore } from './store.js';
import { Icon, Problem } from './widgets.js';

// key: what follows "g" to go there.
const PAGES = [
  { name: 'overview', title: 'Overview', key: 'o', View: OverviewPage },
  { name: 'sql', title: 'SQL', key: 'q', View: SqlPage, isStill: true },
  { name: 'activity', title: 'Activity', key: 'a', View: ActivityPage, heading: 'Queries' },
  { name: 'progress', title: 'Live progress', key: 'l', View: ProgressPage },
  { name: 'statements', title: 'Statements', key: 's', View: StatementsPage },
  { name: 'plans', title: 'Plans', key: 'p', View: PlansPage, isStill: true },
  { name: 'storage', title: 'Storage', key: 't', View: StoragePage, heading: 'Data' },
  { name: 'vectors', title: 'Vector indexes', key: 'v', View: VectorsPage },
  { name: 'replication', title: 'Replication', key: 'r', View: ReplicationPage },
];
const THEMES = { auto: 'light dark', light: 'light', dark: 'dark' };

function placeOf(hash) {
  const [, name, id = ''] = hash.match(/^#\/(\w+)(?:\/([\w-]*))?$/) ?? [];
  return { page: PAGES.find((page) => page.name === name) ?? PAGES[0], id };
}

function usePlace() {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const follow = () => setHash(location.hash);
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return placeOf(hash);
}

function listenToKeys() {
  let lastKey;
  const onKey = (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest('input, textarea, select, dialog')) return;
    const page = lastKey === 'g' && PAGES.find(({ key }) => key === event.key);
    lastKey = event.key;
    if (page) location.hash = `#/${page.name}`;
    const field = event.key === '/' && document.querySelector('main input[type=search], main textarea');
    if (field) field.focus();
    if (page || field) event.preventDefault();
  };
  addEventListener('keydown', onKey);
  return () => removeEventListener('keydown', onKey);
}

function setTheme(theme) {
  localStorage.setItem('theme', theme);
  document.documentElement.style.colorScheme = THEMES[theme];
  app.set({ theme });
}

async function logOut() {
  await ask('POST', 'logout');
  // Nothing of this login stays in the page's memory.
  location.reload();
}

function Sidebar({ current, server }) {
  const { login, theme } = useStore(app);
  const link = ({ name, title, key, heading }) => html`
    ${heading && html`<div class="heading">${heading}</div>`}
    <a href="#/${name}" aria-current=${name === current.name ? 'page' : null}>
      <${Icon} name=${name} />${title}<kbd aria-hidden="true">g ${key}</kbd>
    </a>`;
  return html`<header class="sidebar">
    <button class="skip" onClick=${() => document.querySelector('h1').focus()}>Skip to the page</button>
    <div class="brand">
      <img src="logo.svg" alt="" /> HeliosDB <span class="muted small">${server?.version.match(/HeliosDB ([^)]*)/)?.[1]}</span>
    </div>
    <nav aria-label="Pages">${PAGES.map(link)}</nav>
    <div class="account">
      <span class="cell" title=${login.user}>${login.user}</span>
      <button class="quiet" onClick=${logOut}>Log out</button>
      <label class="muted" for="theme">Theme</label>
      <select id="theme" value=${theme} onChange=${({ target }) => setTheme(target.value)}>
        ${Object.keys(THEMES).map((name) => html`<option value=${name}>${name}</option>`)}
      </select>
    </div>
  </header>`;
}

function TopBar({ page, id, databases }) {
  const { database, isPaused } = useStore(app);
  const { time } = useStore(freshness);
  const title = useRef();
  // Readers of screens learn of the new page, and Tab goes on from its top.
  useLayoutEffect(() => {
    document.title = `${page.title} · HeliosDB`;
    title.current.focus();
  }, [page, id]);
  const names = new Set([...(databases?.rows ?? []).map((row) => row.datname), database]);
  return html`<div class="top">
    <h1 ref=${title} tabindex="-1">${page.title}</h1>
    <div class="tools">
      ${!page.isStill &&
      html`<span class="muted">${time && `as of ${clock(time)}`}</span>
        <button onClick=${() => app.set({ isPaused: !isPaused })}>
          <${Icon} name=${isPaused ? 'play' : 'pause'} />${isPaused ? 'Resume' : 'Pause'}
        </button>
        <button onClick=${refresh}><${Icon} name="refresh" />Refresh</button>`}
      <label class="muted" for="database">Database</label>
      <select id="database" value=${database} onChange=${({ target }) => app.set({ database: target.value })}>
        ${[...names].map((name) => html`<option key=${name} value=${name}>${name}</option>`)}
      </select>
    </div>
  </div>`;
}

// A fault in one page leaves the navigation working.
function Guarded({ children }) {
  const [fault] = useErrorBoundary((error) => console.error(error));
  return fault ? html`<${Problem} error=${{ message: 'this page cannot be drawn', detail: String(fault) }} />` : children;
}

function Frame() {
  const { page, id } = usePlace();
  const { server, databases } = usePage('server', {}, 30_000);
  const facts = server?.rows[0];
  useEffect(watchMetrics, []);
  useLayoutEffect(listenToKeys, []);
  useEffect(() => facts && app.set({ seesAll: facts.sees_all }), [facts?.sees_all]);
  return html`<div class="frame">
    <${Sidebar} current=${page} server=${facts} />
    <main>
      <${TopBar} page=${page} id=${id} databases=${databases} />
      <${Guarded} key="${page.name}/${id}"><${page.View} id=${id} server=${facts} /><//>
    </main>
  </div>`;
}

function App() {
  const { login } = useStore(app);
  return login.user ? html`<${Frame} />` : html`<${LoginPage} login=${login} />`;
}

setTheme(app.state.theme in THEMES ? app.state.theme : 'auto');
const login = await ask('GET', 'login').catch((error) => ({ user: null, error }));
app.set({ login, database: login.database });
render(html`<${App} />`, document.getElementById('app'));
