// A plan as a tree. Rows flow upwards, and a wider line carries more of them.
import { html, useLayoutEffect, useRef, useState } from './vendor/htm-preact.js';
import { compact, duration, percent } from './format.js';
import { Badge, Bar, Facts } from './widgets.js';

const BOX = { width: 232, height: 76, marksHeight: 22, gapX: 20, gapY: 26 };
const RANKED_MAX = 6;
// A wide plan shrinks so far, and then scrolls.
const ZOOM_MIN = 0.75;

const heightOf = (step) => BOX.height + (step.marks.length > 0 ? BOX.marksHeight : 0);

// A parent stands over the middle of its children. Each step takes the leftmost free place of its
// level, and pushes what is below it along.
function layOut(root) {
  const places = new Map();
  const levels = [];
  const move = (step, depth, distance) => {
    places.get(step).x += distance;
    levels[depth].free = Math.max(levels[depth].free, places.get(step).x + BOX.width + BOX.gapX);
    if (distance > 0) for (const child of step.children) move(child, depth + 1, distance);
  };
  const place = (step, depth) => {
    const level = (levels[depth] ??= { free: 0, height: 0 });
    level.height = Math.max(level.height, heightOf(step));
    const below = step.children.map((child) => place(child, depth + 1));
    const x = below.length > 0 ? (below[0] + below.at(-1)) / 2 : level.free;
    places.set(step, { x, level });
    move(step, depth, Math.max(0, level.free - x));
    return places.get(step).x;
  };
  place(root, 0);
  let height = -BOX.gapY;
  for (const level of levels) {
    level.y = height + BOX.gapY;
    height = level.y + level.height;
  }
  for (const [step, at] of places) Object.assign(at, { y: at.level.y, bottom: at.level.y + heightOf(step) });
  return { places, width: Math.max(...levels.map((level) => level.free)) - BOX.gapX, height };
}

function Edge({ parent, child, rows }) {
  const [from, to] = [parent.x + BOX.width / 2, child.x + BOX.width / 2];
  const middle = (parent.bottom + child.y) / 2;
  const path = `M${from} ${parent.bottom}C${from} ${middle} ${to} ${middle} ${to} ${child.y}`;
  return html`<path d=${path} stroke-width=${1 + Math.log10(1 + (rows ?? 0))} />`;
}

function StepBox({ step, place, tone, isChosen, onChoose }) {
  const style = { left: place.x, top: place.y, width: BOX.width, height: heightOf(step) };
  const estimate = `${compact(step.estimatedRows)} estimated`;
  const content = html`
    <span class="step-head"><strong>${step.name}</strong>${step.share != null && percent(step.share)}</span>
    <span class="step-subject" title=${step.subject}>${step.subject}</span>
    <span class="step-head small">
      ${step.rows != null && html`<span>${compact(step.rows)} ${step.rows === 1 ? 'row' : 'rows'}</span>`}
      <span class="muted">${step.rows == null ? `Rows: ${estimate}` : estimate}</span>
    </span>
    <span class="marks">${step.marks.map(([markTone, text]) => html`<${Badge} tone=${markTone}>${text}<//>`)}</span>
    <${Bar} share=${step.share} tone=${tone} />`;
  if (!onChoose) return html`<div class="step" style=${style}>${content}</div>`;
  return html`<button class="step" style=${style} aria-pressed=${String(isChosen)} onClick=${() => onChoose(step)}>
    ${content}
  </button>`;
}

export function StepTree({ steps, tone, chosen, onChoose }) {
  const { places, width, height } = layOut(steps[0]);
  const view = useRef();
  const [room, setRoom] = useState(Infinity);
  const zoom = Math.max(ZOOM_MIN, Math.min(1, room / width));
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) => setRoom(contentRect.width));
    observer.observe(view.current);
    return () => observer.disconnect();
  }, []);
  // Only sideways: the page itself stays where the reader has it.
  useLayoutEffect(() => {
    const middle = places.get(chosen ?? steps[0]).x + BOX.width / 2;
    view.current.scrollLeft = zoom * middle - view.current.clientWidth / 2;
  }, [chosen, zoom]);
  const edges = [...places].flatMap(([step, parent]) =>
    step.children.map(
      (child) =>
        html`<${Edge} parent=${parent} child=${places.get(child)} rows=${child.rows ?? child.estimatedRows} />`,
    ),
  );
  const boxes = steps.filter((step) => places.has(step)).map(
    (step) => html`<${StepBox} step=${step} place=${places.get(step)} tone=${tone}
                               isChosen=${step === chosen} onChoose=${onChoose} />`,
  );
  return html`<div class="tree" ref=${view} tabindex="0" role="group" aria-label="Steps of the plan">
    <div style=${{ width, height, zoom }}>
      <svg width=${width} height=${height} aria-hidden="true">${edges}</svg>
      ${boxes}
    </div>
  </div>`;
}

// plan: as readPlan gives it.
export function PlanPicture({ plan }) {
  const ranked = [...plan.steps].sort((left, right) => right.share - left.share);
  const [picked, choose] = useState();
  const chosen = plan.steps.includes(picked) ? picked : ranked[0];
  const rank = (step) => html`<li>
    <button aria-pressed=${String(step === chosen)} onClick=${() => choose(step)}>
      <span class="rank-name">${step.name} <span class="muted">${step.subject}</span></span>
      <span>${plan.isMeasured ? duration(step.own) : percent(step.share)}</span>
      <${Bar} share=${step.share} tone="accent" />
    </button>
  </li>`;
  return html`<div class="plan">
    <div class="plan-side">
      <h3>Costliest steps <span class="muted">${plan.isMeasured ? 'by own time' : 'by estimated cost'}</span></h3>
      <ol class="ranks">${ranked.slice(0, RANKED_MAX).map(rank)}</ol>
      <h3>${chosen.name}</h3>
      <${Facts} facts=${chosen.facts} />
    </div>
    <${StepTree} steps=${plan.steps} tone="accent" chosen=${chosen} onChoose=${choose} />
  </div>`;
}
