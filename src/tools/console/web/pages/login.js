import { html, useLayoutEffect, useRef, useState } from '../vendor/htm-preact.js';
import { ask } from '../api.js';
import { app } from '../store.js';
import { Problem } from '../widgets.js';

const WRONG_PASSWORD = '28P01';

function LoginForm({ login }) {
  const form = useRef();
  const [error, setError] = useState();
  useLayoutEffect(() => form.current.elements.user.focus(), []);
  const onSubmit = async (event) => {
    event.preventDefault();
    try {
      const answer = await ask('POST', 'login', Object.fromEntries(new FormData(form.current)));
      app.set({ login: answer, database: answer.database });
    } catch (problem) {
      setError(problem.code === WRONG_PASSWORD ? { message: 'the role or the password is wrong' } : problem);
      form.current.elements.password.select();
    }
  };
  return html`<form ref=${form} method="post" onSubmit=${onSubmit}>
    ${login.hasEnded && html`<p class="notice">Your login has ended. Log in again.</p>`}
    ${login.trusts && html`<p class="notice">This server trusts its machine. Without a right password you are the superuser.</p>`}
    <label>Role <input name="user" required autocomplete="username" autocapitalize="off" /></label>
    <label>Password or token <input name="password" type="password" autocomplete="current-password" /></label>
    <label>Database <input name="database" required defaultValue=${app.state.database ?? 'helios'} autocapitalize="off" /></label>
    <${Problem} error=${error} />
    <button class="primary">Log in</button>
  </form>`;
}

// With `login.error` there is no form, so that nobody sends a password without TLS.
export const LoginPage = ({ login }) => html`
  <main class="login">
    <h1><img src="logo.svg" alt="" /> HeliosDB</h1>
    <div class="card">${login.error ? html`<${Problem} error=${login.error} />` : html`<${LoginForm} login=${login} />`}</div>
    <p class="muted">${location.host}</p>
  </main>`;
