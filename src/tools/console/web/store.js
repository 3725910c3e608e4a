// State that outlives a page.
import { useLayoutEffect, useReducer } from './vendor/htm-preact.js';

export class Store {
  #listeners = new Set();

  constructor(state) {
    this.state = state;
  }

  set(changes) {
    this.state = { ...this.state, ...changes };
    for (const listener of this.#listeners) listener();
  }

  // Returns the function that ends the subscription.
  subscribe(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

// The store's state. The component is drawn again when it changes.
export function useStore(store) {
  const [, redraw] = useReducer((count) => count + 1, 0);
  useLayoutEffect(() => store.subscribe(redraw), [store]);
  return store.state;
}

// login: what the route "login" has answered. refreshes: counts the wishes for fresh figures.
export const app = new Store({
  login: null,
  database: null,
  seesAll: true,
  isPaused: false,
  refreshes: 0,
  theme: localStorage.getItem('theme') ?? 'auto',
});

export const refresh = () => app.set({ refreshes: app.state.refreshes + 1 });
