// The answers of helios_estimate: each group's newest bounds, and how those of one have tightened.
import { html, useState } from './vendor/htm-preact.js';
import { BoundsChart } from './chart.js';
import { allDigits, count, figure, percent } from './format.js';
import { Bar, Choice, Empty, Table } from './widgets.js';

const GROUPS_MAX = 50;

const isEstimated = (value) => value !== null && typeof value === 'object';
const finite = (value) => (Number.isFinite(value) ? value : null);
const shown = (value, format = figure) => (typeof value === 'string' ? value : format(value));

// From a row of the mode "estimate".
export function readAnswer([share, isExact, , result]) {
  const groups = new Map();
  for (const row of JSON.parse(result)) {
    const keys = Object.values(row).filter((value) => !isEstimated(value));
    groups.set(JSON.stringify(keys), { row, name: keys.map((key) => key ?? 'NULL').join(', ') || 'All rows' });
  }
  return { share: Number(share), isExact: isExact === 't', groups };
}

function marginOf({ estimate, low, high }, isExact) {
  if (isExact) return 'exact';
  if (finite(low) === null || finite(high) === null) return 'not known yet';
  return estimate ? `± ${percent((high - low) / 2 / Math.abs(estimate))}` : `± ${figure((high - low) / 2)}`;
}

function Interval({ value: { estimate, low, high }, min, max }) {
  if (finite(estimate) === null) return null;
  const at = (number) => (100 * ((finite(number) ?? estimate) - min)) / (max - min || 1);
  return html`<span class="interval" aria-hidden="true">
    <span class="bounds" style=${{ left: `${at(low)}%`, width: `${at(high) - at(low)}%` }} />
    <span class="point" style=${{ left: `${at(estimate)}%` }} />
  </span>`;
}

export function EstimatePicture({ answers }) {
  const [pickedMeasure, setMeasure] = useState();
  const [pickedKey, setKey] = useState();
  const newest = answers.at(-1);
  const rows = [...newest.groups].slice(0, GROUPS_MAX).map(([key, group]) => ({ key, ...group }));
  const measures = Object.keys(rows[0]?.row ?? {}).filter((name) => isEstimated(rows[0].row[name]));
  if (measures.length === 0) {
    return html`<${Empty} title="Nothing to estimate">No rows match in the ${percent(newest.share)} that are read.<//>`;
  }
  const measure = measures.includes(pickedMeasure) ? pickedMeasure : measures[0];
  // The first answer's first group, so that the chart keeps its subject while the order changes.
  const key = [pickedKey, ...answers[0].groups.keys(), rows[0].key].find((one) => newest.groups.has(one));
  const { name, row: chosen } = newest.groups.get(key);
  const history = (field) => answers.map(({ groups }) => finite(groups.get(key)?.row[measure][field]));
  const data = [answers.map(({ share }) => share), history('estimate'), history('high'), history('low')];
  // The scale holds all bounds so far. Otherwise it would shrink with them.
  const numbers = rows
    .flatMap((row) => answers.flatMap(({ groups }) => Object.values(groups.get(row.key)?.row[measure] ?? {})))
    .filter(Number.isFinite);
  const min = numbers.reduce((least, number) => Math.min(least, number), Infinity);
  const max = numbers.reduce((most, number) => Math.max(most, number), -Infinity);
  const pick = (row) =>
    html`<button class="pick" aria-pressed=${String(row.key === key)} onClick=${() => setKey(row.key)}>${row.name}</button>`;
  const columns = [
    { title: 'Group', cell: pick },
    { title: measure, kind: 'number', cell: ({ row }) => shown(row[measure].estimate) },
    { title: 'Margin', kind: 'number', cell: ({ row }) => marginOf(row[measure], newest.isExact) },
    {
      title: '95% bounds',
      kind: 'wide',
      cell: ({ row }) => html`<${Interval} value=${row[measure]} min=${min} max=${max} />`,
    },
  ];
  return html`<div class="estimate">
    <div class="estimate-chart">
      <div class="chart-head">
        <span class="muted">${measure} of ${name}, by the share of the table that is read</span>
        ${measures.length > 1 &&
        html`<${Choice} label="Column" options=${measures.map((one) => [one, one])} value=${measure} onChange=${setMeasure} />`}
      </div>
      <p class="value">
        ${shown(chosen[measure].estimate, newest.isExact ? allDigits : figure)}
        <span class="muted">${marginOf(chosen[measure], newest.isExact)}</span>
      </p>
      <${BoundsChart} label="Bounds of ${measure} for ${name}" data=${data} format=${figure} />
      <div class="meter"><${Bar} share=${newest.share} /><span>${percent(newest.share)} read</span></div>
    </div>
    <div>
      <${Table} label="Estimates" part=${{ rows }} columns=${columns} id=${(row) => row.key} />
      ${newest.groups.size > GROUPS_MAX && html`<p class="pager muted">${GROUPS_MAX} of ${count(newest.groups.size)} groups</p>`}
    </div>
  </div>`;
}
