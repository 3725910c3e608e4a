// Colours SQL, and finds its parameters. The server alone decides what a text means.
import { html } from './vendor/htm-preact.js';

const KEYWORDS = new Set(
  `all alter analyze and any as asc begin between by call case commit conflict copy create cross
  delete desc distinct do drop else end except exists explain false fetch filter for from full grant
  group having ilike in index inner insert intersect into is join key lateral left like limit lock
  merge not null offset on or order outer over partition primary recursive returning revoke right
  rollback select set show table then true truncate union unique update using vacuum values view when where
  window with`.split(/\s+/),
);
const TOKEN = new RegExp(
  [
    /(?<comment>--[^\n]*|\/\*[^]*?(?:\*\/|$))/,
    /(?<string>'[^']*'?|\$(?<tag>[a-z_]*)\$[^]*?(?:\$\k<tag>\$|$))/,
    /"[^"]*"?/,
    /(?<parameter>\$\d+)/,
    /(?<word>[a-z_][\w$]*)/,
    /(?<literal>\d+(?:\.\d+)?)/,
  ].map((part) => part.source).join('|'),
  'gi',
);
// A longer text stays plain, so that typing stays quick.
const COLORED_LENGTH_MAX = 20_000;

export function highlight(text) {
  if (text.length > COLORED_LENGTH_MAX) return text;
  const pieces = [];
  let end = 0;
  for (const { 0: token, index, groups } of text.matchAll(TOKEN)) {
    const isKeyword = groups.word && KEYWORDS.has(token.toLowerCase());
    const kind = isKeyword ? 'keyword' : ['comment', 'string', 'parameter', 'literal'].find((name) => groups[name]);
    if (!kind) continue;
    pieces.push(text.slice(end, index), html`<span class="sql-${kind}">${token}</span>`);
    end = index + token.length;
  }
  return [...pieces, text.slice(end)];
}

// The highest n of the $n in a text.
export function parameterCount(text) {
  let highest = 0;
  for (const { groups } of text.matchAll(TOKEN)) {
    if (groups.parameter) highest = Math.max(highest, Number(groups.parameter.slice(1)));
  }
  return highest;
}

// pg_stat_statements turns "date '2024-01-31'" into "date $1", which is no SQL.
export const withCasts = (text) =>
  text.replace(/\b(date|time|timestamp|timestamptz)\s+(\$\d+)/gi, '$2::$1')
    .replace(/\binterval\s+(\$\d+)(\s+(?:year|month|day|hour|minute|second)\b)?/gi, '$1::interval$2');

// The server counts characters from 1, and JavaScript counts UTF-16 units from 0.
export const indexOfPosition = (text, position) => [...text].slice(0, position - 1).join('').length;
