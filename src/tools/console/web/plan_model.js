// Turns EXPLAIN's JSON into steps: {id, name, subject, share, rows, estimatedRows, marks, children}.
import { bytes, compact, count, duration, percent } from './format.js';

// From this factor on, an estimate may have misled the planner.
const MISS_FACTOR = 10;
const MISS_ROWS_MIN = 100;
// What the picture tells in its own words, or what says nothing.
const TOLD = /^(Node Type|Parent Rel|Parallel|Async|Startup Cost|Plan|Actual|Segment|(Memory|Disk) Used|Groups$)/;
const AGGREGATES = { Hashed: 'Hash Aggregate', Sorted: 'Group Aggregate' };

function nameOf(node) {
  if (node['Node Type'] === 'Aggregate') return AGGREGATES[node.Strategy] ?? 'Aggregate';
  if (node['Node Type'] === 'ModifyTable') return node.Operation;
  const join = node['Join Type'];
  return join && join !== 'Inner' ? `${node['Node Type']} (${join.toLowerCase()})` : node['Node Type'];
}

function subjectOf(node) {
  const names = ['Relation Name', 'CTE Name', 'Function Name', 'Hash Cond', 'Merge Cond', 'Group Key', 'Sort Key'];
  const subject = [...names, 'Join Filter', 'Filter'].map((name) => node[name]).find(Boolean);
  return [node['Subplan Name'], subject, node['Index Name']].flat().filter(Boolean).join(', ');
}

const skippedShare = (node) =>
  node['Segment Rows Skipped'] / (node['Segment Rows Skipped'] + node['Segment Rows Read']);

function marksOf(node, step, mayStopEarly) {
  const marks = [];
  if (node['Disk Used']) marks.push(['warn', `spilled ${bytes(node['Disk Used'] * 1024)}`]);
  if (node['Actual Loops'] === 0) return [['', 'never ran']];
  if (step.rows != null) {
    // The planner's estimate is of the rows before a join has filtered them.
    const rows = step.rows + (node['Rows Removed by Join'] ?? 0);
    const factor = Math.max(rows, 1) / Math.max(step.estimatedRows, 1);
    if (factor >= MISS_FACTOR && rows >= MISS_ROWS_MIN) marks.push(['bad', `${compact(factor)}× more rows`]);
    if (factor <= 1 / MISS_FACTOR && step.estimatedRows >= MISS_ROWS_MIN && !mayStopEarly) {
      marks.push(['bad', `${compact(1 / factor)}× fewer rows`]);
    }
  }
  if (node['Segment Rows Skipped']) marks.push(['good', `${percent(skippedShare(node))} skipped`]);
  return marks;
}

function factsOf(node, step) {
  const kilobytes = (name) => (name in node ? bytes(node[name] * 1024) : null);
  const segments = `${count(node['Segment Rows Read'])} rows read, ${count(node['Segment Rows Skipped'])} skipped`;
  return [
    ['Own time', step.ms == null ? null : duration(step.own)],
    ['With inputs', step.ms == null ? null : duration(step.ms)],
    ['Rows', step.rows == null ? null : count(step.rows)],
    ['Estimated rows', count(step.estimatedRows)],
    [step.isRepeated ? 'Runs' : 'Threads', node['Actual Loops'] > 1 ? count(node['Actual Loops']) : null],
    ['Memory', kilobytes('Memory Used')],
    ['Spilled to disk', kilobytes('Disk Used')],
    ['Segments', 'Segment Rows Read' in node ? segments : null],
    ...(node.Groups ?? []).map((group) => [
      `Group ${group['Data Group']}`,
      `${count(group['Actual Rows'])} rows, ${bytes(group.Bytes)}, ${duration(group['Actual Total Time'])}`,
    ]),
    ...Object.entries(node)
      .filter(([name]) => !TOLD.test(name))
      .map(([name, value]) => [name[0] + name.slice(1).toLowerCase(), [value].flat().join(', ')]),
  ];
}

// A WITH query runs when it is first read, so the time of that scan includes it. The scan is taken
// to be the slowest one. `steps` ends with those below `parent`.
function discountSharedQueries(parent, steps) {
  const scans = steps.slice(parent.id).filter((step) => step.name === 'CTE Scan');
  for (const query of parent.children.slice(1).sort((left, right) => right.ms - left.ms)) {
    const [slowest] = scans.sort((left, right) => right.own - left.own);
    if (slowest) slowest.own = Math.max(0, slowest.own - query.ms);
  }
}

// EXPLAIN gives the averages of loops. Loops are threads, which run side by side, or repetitions: on
// the inner side of a nested loop and in subplans. Only repetitions add to the time that passes.
function addStep(node, above, steps) {
  const loops = node['Actual Loops'];
  const isRepeated = above.repeats || node['Parent Relationship'] === 'SubPlan';
  const threads = isRepeated ? above.threads : Math.max(loops ?? 1, 1);
  const step = {
    id: steps.length + 1,
    name: nameOf(node),
    subject: subjectOf(node),
    node,
    isRepeated,
    ms: loops == null ? null : (node['Actual Total Time'] * loops) / Math.min(threads, loops || 1),
    rows: loops == null ? null : node['Actual Rows'] * loops,
    estimatedRows: node['Plan Rows'] * (isRepeated ? loops || 1 : 1),
    cost: node['Total Cost'],
  };
  steps.push(step);
  const mayStopEarly = above.mayStopEarly || node['Node Type'] === 'Limit';
  step.children = (node.Plans ?? []).map((child) => {
    const isInner = node['Node Type'] === 'Nested Loop' && child['Parent Relationship'] === 'Inner';
    return addStep(child, { ...above, repeats: isRepeated || isInner, threads, mayStopEarly }, steps);
  });
  const total = (of) => (above.isMeasured ? of.ms : of.cost) ?? 0;
  step.own = Math.max(0, step.children.reduce((rest, child) => rest - total(child), total(step)));
  if (above.isMeasured && node['Node Type'] === 'With') discountSharedQueries(step, steps);
  step.marks = marksOf(node, step, above.mayStopEarly);
  return step;
}

// The root is the first step. A step's share is of the time if the plan has run, else of the cost.
export function readPlan(text) {
  const [explained] = JSON.parse(text);
  const isMeasured = 'Execution Time' in explained;
  const steps = [];
  addStep(explained.Plan, { isMeasured, threads: 1 }, steps);
  const whole = steps.reduce((sum, step) => sum + step.own, 0);
  for (const step of steps) {
    step.share = whole > 0 ? step.own / whole : 0;
    step.facts = factsOf(step.node, step);
  }
  return { steps, isMeasured, planningMs: explained['Planning Time'], executionMs: explained['Execution Time'] };
}

// The same steps from rows of helios_progress. A step's share is how much of it is done.
export function readProgress(rows) {
  const steps = new Map();
  for (const row of rows) {
    const { step: id, name, detail: subject, rows: given, estimated_rows: estimatedRows, share_done: share } = row;
    steps.set(id, { id, name, subject, rows: given, estimatedRows, share, marks: [], children: [] });
    steps.get(row.parent_step)?.children.push(steps.get(id));
  }
  return [...steps.values()];
}
