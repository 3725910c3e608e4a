// Charts over uPlot.
import { html, useLayoutEffect, useRef, useState } from './vendor/htm-preact.js';
import { bytes, clock } from './format.js';
import { app, useStore } from './store.js';

// A canvas knows no variables of CSS, so an element resolves them.
function colorOf(element, name) {
  element.style.color = `var(--${name})`;
  return getComputedStyle(element).color;
}

// `makeOptions` gets a function from the name of a colour to its value.
function Plot({ label, height, data, makeOptions }) {
  const element = useRef();
  const plot = useRef();
  const { theme } = useStore(app);
  useLayoutEffect(() => {
    const host = element.current;
    const options = makeOptions((name) => colorOf(host, name));
    plot.current = new uPlot({ width: host.clientWidth, height, legend: { show: false }, ...options }, data, host);
    const observer = new ResizeObserver(() => plot.current.setSize({ width: host.clientWidth, height }));
    observer.observe(host);
    return () => {
      observer.disconnect();
      plot.current.destroy();
    };
  }, [theme]);
  useLayoutEffect(() => plot.current.setData(data), [data]);
  return html`<div class="plot" ref=${element} role="img" aria-label=${label} style=${{ height }} />`;
}

const axis = (color, more) => ({
  stroke: color('muted'),
  font: '11px system-ui, sans-serif',
  grid: { stroke: color('line'), width: 1 },
  ticks: { show: false },
  ...more,
});
const POWERS_OF_TWO = Array.from({ length: 50 }, (_, exponent) => 2 ** exponent);
// Half a minute at least, which ends now while there is no sample.
function timeRange({ data: [times] }) {
  const end = times.at(-1) ?? Date.now() / 1000;
  return [Math.min(times[0] ?? end, end - 30), end];
}
const timesOf = (_, ticks) => ticks.map((seconds) => clock(1000 * seconds));

// One value over time, with the newest value or the one under the pointer above it.
export function TimeChart({ title, data, format }) {
  const [pointed, setPointed] = useState(null);
  const value = data[1][pointed ?? data[1].length - 1];
  const makeOptions = (color) => ({
    padding: [14, 8, 0, 0],
    cursor: { y: false, drag: { x: false, y: false } },
    hooks: { setCursor: [(plot) => setPointed(plot.cursor.idx)] },
    scales: {
      x: { range: timeRange },
      y: { range: (_, __, max) => [0, max > 0 ? max * 1.15 : 1] },
    },
    axes: [
      axis(color, { size: 22, space: 100, grid: { show: false }, values: timesOf }),
      axis(color, {
        size: 60,
        space: 24,
        values: (_, ticks) => ticks.map(format),
        ...(format === bytes && { incrs: POWERS_OF_TWO }),
      }),
    ],
    series: [{}, { stroke: color('data'), fill: color('data-soft'), width: 1.5, points: { show: false } }],
  });
  return html`<div class="chart">
    <div class="chart-head"><span class="muted">${title}</span><strong>${format(value)}</strong></div>
    <${Plot} label="${title} over time" height=${120} data=${data} makeOptions=${makeOptions} />
  </div>`;
}

// data: shares read, estimates, high bounds, low bounds.
export function BoundsChart({ label, data, format }) {
  const makeOptions = (color) => {
    const bound = { stroke: color('data'), width: 0.5, points: { show: false } };
    return {
      padding: [12, 24, 0, 0],
      cursor: { show: false },
      scales: { x: { time: false, range: [0, 1] } },
      axes: [
        axis(color, { size: 28, values: (_, ticks) => ticks.map((share) => `${Math.round(100 * share)}%`) }),
        axis(color, { size: 92, values: (_, ticks) => ticks.map(format) }),
      ],
      series: [{}, { stroke: color('data'), width: 2, points: { size: 5, fill: color('data') } }, bound, bound],
      bands: [{ series: [2, 3], fill: color('data-soft') }],
    };
  };
  return html`<${Plot} label=${label} height=${280} data=${data} makeOptions=${makeOptions} />`;
}
