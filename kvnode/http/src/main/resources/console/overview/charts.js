// Charts of the last 15 minutes. The pointer or the arrow keys choose one time for all of them.
import { redraw } from "../app/redraw.js";
import { css, html, nothing, svg } from "../lit.js";
import { card } from "../ui/content.js";
import { clock, count, duration, number } from "../ui/format.js";
import { empty } from "../ui/states.js";
import { ceilingOf, pathsOf, spanOf } from "./series.js";

/**
 * @typedef {import('./series.js').Span} Span
 * @typedef {import('./series.js').Sample} Sample
 * @typedef {{ label: string, figure: import('./series.js').Figure, look: string }} Line
 * @typedef {{ title: string, format: (value: number) => string, lines: Line[] }} Chart
 */

/** @type {Chart[]} */
const CHARTS = [
  {
    title: "Requests/s",
    format: number,
    lines: [
      { label: "All", figure: "requests", look: "first" },
      { label: "Puts", figure: "put", look: "second" },
      { label: "Failed", figure: "failed", look: "failures" },
    ],
  },
  {
    title: "Log sync",
    format: duration,
    lines: [{ label: "p99", figure: "syncP99Millis", look: "first" }],
  },
  latencyChart("Put latency", "put"),
  latencyChart("Get latency", "get"),
];

/** @type {number | undefined} */
let chosenSlot;

export function chartsView() {
  const span = spanOf();
  const chosen = span.samples.find((sample) => sample.slot === chosenSlot);
  const shown = chosen ?? span.samples.at(-1);
  if (!shown) {
    const text = "Each node takes one every two seconds, and keeps them for 15 minutes.";
    return card({ title: "Load" }, empty({ icon: "activity", title: "No samples yet", text }));
  }
  const note = `All nodes, ${count(span.millis / 60_000, "minute")}`;
  return card(
    { title: "Load", note, actions: html`<small>Figures of ${clock(shown.atMillis)}</small>` },
    html`<div class="charts">${CHARTS.map((chart) => chartView(chart, span, shown))}</div>`,
  );
}

/** @returns {Chart} */
function latencyChart(/** @type {string} */ title, /** @type {'put' | 'get'} */ operation) {
  return {
    title,
    format: duration,
    lines: [
      { label: "p99", figure: `${operation}P99Millis`, look: "first" },
      { label: "Median", figure: `${operation}P50Millis`, look: "second" },
    ],
  };
}

function chartView(
  /** @type {Chart} */ { title, format, lines },
  /** @type {Span} */ span,
  /** @type {Sample} */ shown,
) {
  const ceiling = ceilingOf(
    span,
    lines.map(({ figure }) => figure),
  );
  const valueOf = (/** @type {Line} */ { figure }) =>
    shown[figure] === undefined ? "–" : format(shown[figure]);

  const drawn = lines.filter(
    ({ figure }) => figure !== "failed" || span.samples.some((sample) => sample.failed),
  );
  const isEmpty = lines.every(({ figure }) =>
    span.samples.every((sample) => sample[figure] === undefined),
  );
  return html`<div class="chart">
    <div class="row">
      <h3>${title}</h3>
      ${drawn.map((line) => html`<small><i class=${line.look}></i>${line.label} <b>${valueOf(line)}</b></small>`)}
    </div>
    <div class="y-axis" aria-hidden="true">
      ${isEmpty ? nothing : [ceiling, ceiling / 2].map((value) => html`<span>${format(value)}</span>`)}
    </div>
    <div
      class="canvas"
      role="slider"
      tabindex="0"
      aria-label="Time in the chart ${title}"
      aria-valuenow=${Math.round(span.xOf(shown))}
      aria-valuetext=${chosenSlot === undefined ? "Newest" : [clock(shown.atMillis), ...lines.map((line) => `${line.label} ${valueOf(line)}`)].join(", ")}
      @pointermove=${(/** @type {PointerEvent} */ event) => point(event, span)}
      @keydown=${(/** @type {KeyboardEvent} */ event) => step(event, span, shown)}
      @pointerleave=${() => choose(undefined)}
      @blur=${() => choose(undefined)}
    >
      <svg class="lines" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        <path class="rules" d="M0 0h100M0 50h100M0 100h100" />
        ${drawn.map(({ figure, look }) => {
          const { line, area } = pathsOf(span, figure, ceiling);
          return svg`<path class="area" d=${look === "first" ? area : ""} /><path class=${look} d=${line} />`;
        })}
        ${shown.slot === chosenSlot ? svg`<path class="cursor" d="M${span.xOf(shown)} 0v100" />` : nothing}
      </svg>
      ${isEmpty ? html`<small>Nothing to measure in this time</small>` : nothing}
    </div>
    <div class="x-axis" aria-hidden="true">${ticks(span)}</div>
  </div>`;
}

function ticks(/** @type {Span} */ { samples, millis }) {
  const end = samples.at(-1)?.atMillis ?? 0;
  const every = millis / 3;
  return [0, 1, 2].map((index) => {
    const at = (Math.floor(end / every) - index) * every;
    const left = `${100 - (100 * (end - at)) / millis}%`;
    return html`<span ${css({ left })}>${clock(at).slice(0, every < 60_000 ? 8 : 5)}</span>`;
  });
}

function point(/** @type {PointerEvent} */ event, /** @type {Span} */ { samples, xOf }) {
  const box = /** @type {Element} */ (event.currentTarget).getBoundingClientRect();
  const x = (100 * (event.clientX - box.left)) / box.width;
  choose(samples.find((sample) => xOf(sample) >= x));
}

function step(
  /** @type {KeyboardEvent} */ event,
  /** @type {Span} */ { samples },
  /** @type {Sample} */ shown,
) {
  const distance = { ArrowLeft: -1, ArrowRight: 1, PageUp: -30, PageDown: 30 }[event.key];
  if (!distance || event.altKey) return;
  event.preventDefault();
  choose(samples[Math.max(0, samples.indexOf(shown) + distance)]);
}

function choose(/** @type {Sample | undefined} */ sample) {
  if (sample?.slot === chosenSlot) return;
  chosenSlot = sample?.slot;
  redraw();
}
