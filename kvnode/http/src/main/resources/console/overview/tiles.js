// The newest figures with their last minutes, and the verdict of the comparison of replicas.
import { request } from "../app/api.js";
import { lacksAdmin } from "../app/session.js";
import { html, nothing } from "../lit.js";
import { button } from "../ui/button.js";
import { kvAdmin } from "../ui/command.js";
import { openDialog } from "../ui/dialog.js";
import { ago, capital, duration, number } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { ceilingOf, pathsOf, spanOf } from "./series.js";

/** @typedef {import('../app/types.js').Overview} Overview */

export function tilesView(/** @type {Overview} */ overview) {
  const span = spanOf(3);
  const newest = span.samples.at(-1);
  const latency = (/** @type {'put' | 'get'} */ operation) => {
    const [p50, p99] = [newest?.[`${operation}P50Millis`], newest?.[`${operation}P99Millis`]];
    return tile(
      `${capital(operation)} latency, p99`,
      p99 === undefined ? undefined : duration(p99),
      p50 === undefined ? `No ${operation}s now` : `Median ${duration(p50)}`,
      sparkline(span, `${operation}P99Millis`),
    );
  };
  const failures = newest?.failed
    ? html`<span class="toned danger">${number(newest.failed)} fail each second</span>`
    : "None fail";
  return html`<section class="tiles" aria-label="Figures">
    ${tile(
      "Requests",
      newest && `${number(newest.requests ?? 0)} /s`,
      newest ? failures : "No samples yet",
      sparkline(span, "requests"),
    )}
    ${latency("put")} ${latency("get")} ${comparisonTile(overview)}
  </section>`;
}

/**
 * @param {string} title
 * @param {string | undefined} figure a number, a blank and its unit
 * @param {unknown} note
 * @param {unknown} picture
 */
function tile(title, figure, note, picture) {
  const [value, unit] = figure?.split(" ") ?? ["–"];
  return html`<div class="card tile">
    <h2>${title}</h2>
    <p class="figure ${figure ? "" : "muted"}">${value}<span>${unit}</span></p>
    <small>${note}</small>${picture}
  </div>`;
}

function sparkline(
  /** @type {import('./series.js').Span} */ span,
  /** @type {import('../app/types.js').Figure} */ figure,
) {
  const { line, area } = pathsOf(span, figure, ceilingOf(span, [figure]));
  return html`<svg
    class="lines"
    viewBox="0 0 100 100"
    preserveAspectRatio="none"
    aria-hidden="true"
  >
    <path class="area" d=${area} />
    <path class="first" d=${line} />
  </svg>`;
}

function comparisonTile(/** @type {Overview} */ { comparison, nowMillis }) {
  const { verdict } = comparison;
  const note = () => {
    if (comparison.running) return "Comparing…";
    if (comparison.reason) return capital(comparison.reason);
    return comparison.oldestAtMillis && `Compared ${ago(nowMillis - comparison.oldestAtMillis)}`;
  };
  return html`<div class="card tile verdict">
    <h2>Data of replicas</h2>
    <p class="figure ${verdict === "different" ? "toned danger" : ""}">
      ${verdict === "different" ? icon("danger") : nothing}${capital(verdict)}
    </p>
    <small>${note()}</small>
    ${button({
      label: "Compare",
      small: true,
      disabled: lacksAdmin("operate"),
      onClick: compare,
    })}
  </div>`;
}

function compare() {
  openDialog({
    title: "Compare replicas",
    body: () =>
      html`<p>
        The nodes check, one shard at a time, that all replicas hold the same data. They read all of
        it, slowly, and change nothing.
      </p>`,
    command: () => kvAdmin("shards", "compare"),
    confirm: "Compare",
    submit: async () => {
      await request("POST", "admin/comparison");
      return "The comparison has begun.";
    },
  });
}
