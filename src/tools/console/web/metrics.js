// The server's health and metrics, sampled for as long as the console is open.
import { repeat } from './api.js';
import { Store } from './store.js';

const EVERY_MS = 2000;
const SAMPLE_COUNT_MAX = 151;

// samples: {time, values}, oldest first. now: the newest values by the names of their series.
export const metrics = new Store({ samples: [], now: {}, health: null });

function parse(text) {
  const values = {};
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith('#') || line.includes('_bucket{')) continue;
    const space = line.lastIndexOf(' ');
    values[line.slice(0, space)] = Number(line.slice(space + 1));
  }
  return values;
}

async function sample() {
  try {
    const [now, health] = await Promise.all([
      fetch('../metrics').then((response) => response.text()).then(parse),
      fetch('../health/readiness').then((response) => response.json()),
    ]);
    const samples = [...metrics.state.samples, { time: Date.now() / 1000, values: now }];
    metrics.set({ samples: samples.slice(-SAMPLE_COUNT_MAX), now, health });
    // A rate needs two samples, so the second comes soon.
    return samples.length === 1 ? EVERY_MS / 4 : EVERY_MS;
  } catch {
    metrics.set({ health: { status: 'unreachable', reason: 'The server does not answer.' } });
    return EVERY_MS;
  }
}

export const watchMetrics = () => repeat(sample);

// Times and values for a chart. `read` gets the values of a sample, a function for the growth of
// counters since the sample before, and the seconds between the two.
export function seriesOf(samples, read) {
  const points = samples.slice(1).map(({ time, values }, index) => {
    const before = samples[index];
    const growth = (...names) =>
      names.reduce((sum, name) => sum + (values[name] ?? 0) - (before.values[name] ?? 0), 0);
    const value = read(values, growth, time - before.time);
    // Counters fall when the server restarts.
    return [time, value >= 0 ? value : null];
  });
  return [points.map(([time]) => time), points.map(([, value]) => value)];
}
