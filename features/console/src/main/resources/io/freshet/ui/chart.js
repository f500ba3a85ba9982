// SPDX-License-Identifier: Apache-2.0
// What was written and read lately, as two lines.
import { rate, time } from "./format.js";
import { html } from "./parts.js";

const WIDTH = 720;
const HEIGHT = 150;

function line(steps, first, count, top) {
  return [...steps.values]
    .map((value, i) => {
      const x = ((steps.firstStep + i - first) / Math.max(1, count - 1)) * WIDTH;
      return `${x.toFixed(1)},${(HEIGHT - (value / top) * (HEIGHT - 6)).toFixed(1)}`;
    })
    .join(" ");
}

/** @param none the text to show while there are no values */
export function Traffic({ traffic, title, none = "the first data points appear 30 seconds after startup" }) {
  const { in: written, out: read } = traffic;
  const all = [...written.values, ...read.values];
  if (all.length < 4) {
    return html`<p class="quiet">${title}: ${none}.</p>`;
  }
  const top = Math.max(...all, 1);
  const first = Math.min(written.firstStep, read.firstStep);
  const count = Math.max(written.values.length, read.values.length);
  const now = (steps) => rate(steps.values.at(-1) ?? 0);
  const peak = (steps) => rate(Math.max(0, ...steps.values));
  return html`<figure class="chart">
    <figcaption>
      <strong>${title}</strong>
      <span><i class="written"></i> Bytes in: current ${now(written)}, peak ${peak(written)}</span>
      <span><i class="read"></i> Bytes out: current ${now(read)}, peak ${peak(read)}</span>
    </figcaption>
    <svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
      <line x1="0" x2=${WIDTH} y1=${HEIGHT - 0.5} y2=${HEIGHT - 0.5} />
      <polyline class="read" points=${line(read, first, count, top)} />
      <polyline class="written" points=${line(written, first, count, top)} />
    </svg>
    <div class="axis" aria-hidden="true"><span>${time(first * written.stepMs).slice(11, 16)}</span><span>${time((first + count) * written.stepMs).slice(11, 16)}</span></div>
  </figure>`;
}
