// A session for a person's own SQL, and what its newest statement has given so far.
import { ask } from './api.js';
import { readAnswer } from './estimate_picture.js';
import { readPlan } from './plan_model.js';
import { Store } from './store.js';

const SESSION_GONE = 410;
// A long script shows its last results.
const RESULTS_MAX = 50;

// run: {mode, text, isRunning, pid, results, notices, plan, answers, error, elapsedMs}.
// transaction: I (none), T (open) or E (failed).
export class Runner extends Store {
  #editor = null;
  #statement = null;
  #isCanceled = false;

  // role: a superuser may have the session opened as another role.
  constructor(database, role) {
    super({ run: null, transaction: 'I' });
    this.database = database;
    this.role = role;
  }

  #onLeave = () => this.close();

  async open() {
    this.#editor ??= (await ask('POST', 'editor/open', { database: this.database, role: this.role })).editor;
    addEventListener('pagehide', this.#onLeave);
  }

  // Cancels what runs, and rolls back. The next run opens a new session.
  close() {
    removeEventListener('pagehide', this.#onLeave);
    if (this.#editor === null) return;
    // If the request is lost, the session ends by being idle.
    ask('POST', 'editor/close', { editor: this.#editor }, { keepalive: true }).catch(() => {});
    this.#editor = null;
    this.set({ transaction: 'I' });
  }

  cancel() {
    this.#isCanceled = true;
    // It may just have ended.
    if (this.#statement) ask('POST', 'sql/cancel', this.#statement).catch(() => {});
  }

  // parameters: a text or null for each $n.
  async run(mode, text, parameters = []) {
    if (this.state.run?.isRunning || text.trim() === '') return;
    const run = { mode, text, isRunning: true, startedAt: Date.now(), results: [], notices: [], answers: [] };
    this.#isCanceled = false;
    this.set({ run });
    try {
      const values = Object.fromEntries(parameters.map((value, index) => [`p${index + 1}`, value]));
      let answer = await this.#start({ mode, text, parameters: parameters.length, ...values });
      this.#statement = { id: answer.id, editor: this.#editor ?? 0 };
      if (this.#isCanceled) this.cancel();
      for (;;) {
        for (const event of answer.events) this.#take(run, event);
        if (answer.has_ended) break;
        this.set({ run });
        answer = await ask('POST', 'sql/follow', { ...this.#statement, next: answer.next });
      }
      const document = run.results[0]?.rows.map(([line]) => line).join('\n');
      if (mode !== 'run' && document && !run.error) run.plan = readPlan(document);
    } catch (error) {
      this.cancel();
      run.error = error instanceof SyntaxError ? { message: 'the answer is too large to draw' } : error;
    }
    this.#statement = null;
    run.isRunning = false;
    this.set({ run });
  }

  async #start(fields) {
    await this.open();
    try {
      return await ask('POST', 'sql/start', { editor: this.#editor, ...fields });
    } catch (error) {
      if (error.status !== SESSION_GONE) throw error;
      // Running it in a new session at once would lose a transaction or a SET without a word.
      this.#editor = null;
      this.set({ transaction: 'I' });
      throw {
        ...error,
        detail: 'The statement has not run. The transaction, settings and temporary tables are gone.',
        hint: 'Run it again for a new session.',
      };
    }
  }

  #take(run, event) {
    if (event.pid) run.pid = event.pid;
    if (event.error) run.error = event.error;
    if (event.notice) run.notices.push(event);
    if (event.transaction) {
      run.elapsedMs = event.elapsed_us / 1000;
      this.set({ transaction: event.transaction });
    }
    if (run.mode === 'estimate') {
      run.answers.push(...(event.rows ?? []).map(readAnswer));
      return;
    }
    const last = run.results.at(-1);
    if (event.columns || (event.done && (!last || last.done))) {
      run.results.push({ number: (last?.number ?? 0) + 1, columns: event.columns, rows: [] });
      if (run.results.length > RESULTS_MAX) run.results.shift();
    }
    if (event.rows) last.rows.push(...event.rows);
    if (event.done) Object.assign(run.results.at(-1), event);
  }
}
