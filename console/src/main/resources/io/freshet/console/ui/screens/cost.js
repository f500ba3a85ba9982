// SPDX-License-Identifier: Apache-2.0
// What does each topic cost a month, and what would a change save?
import { useData } from "../api.js";
import { count, csv, download, duration, plural } from "../format.js";
import { Command, Empty, Facts, Loaded, Page, html, to } from "../parts.js";
import { Rows } from "../table.js";

const HOUR_SECONDS = 3600;
const SHOWN = 200;
const SAVINGS = 10;

function money(currency) {
  const format = new Intl.NumberFormat("en", { style: "currency", currency, minimumFractionDigits: 2 });
  return (amount) => (amount > 0 && amount < 0.01 ? `< ${format.format(0.01)}` : format.format(amount));
}

/** Of the whole cluster and of its topics, the greatest first. */
function Savings({ report, amount }) {
  const savings = [
    ...report.savings.map((saving) => ({ ...saving, topic: null })),
    ...report.topics.flatMap(({ topic, savings }) => savings.map((saving) => ({ ...saving, topic }))),
  ]
    .sort((one, other) => other.perMonth - one.perMonth)
    .slice(0, SAVINGS);
  if (savings.length === 0) return html`<p class="quiet">Nothing that was measured would save anything worth a change.</p>`;
  return html`<${Rows} label="Savings" rows=${savings} columns=${[
    { name: "Saves a month", isNumber: true, cell: (row) => amount(row.perMonth) },
    { name: "Where", cell: (row) => (row.topic === null ? "the cluster" : html`<a href=${to("topics", row.topic)}>${row.topic}</a>`) },
    { name: "Change", cell: (row) => row.change },
    { name: "What else it does", cell: (row) => row.effect },
  ]} />`;
}

export function Cost() {
  const from = useData("cost", 30);
  return html`<${Page} title="Cost" lead="A month like the time that was measured: store and traffic between zones, without machines and disks."><${Loaded} from=${from}>${(report) => {
    const amount = money(report.currency);
    return html`
      ${report.measuredSeconds < HOUR_SECONDS && html`<p class="notice note">Measured for ${duration(report.measuredSeconds * 1000)} only: wait for an hour of usual traffic before you judge by this.</p>`}
      ${report.silentBrokers.length > 0 && html`<p class="notice note">Without ${plural(report.silentBrokers.length, "broker")} that did not answer: ${report.silentBrokers.join(", ")}.</p>`}
      <${Facts} facts=${[
        ["Together", amount(report.total), "a month"],
        ["Floor of the WAL", amount(report.floor), "however little is written"],
        ["Upkeep", amount(report.upkeep), "of brokers without traffic"],
        ["Requests to the store", count(report.writes + report.reads + report.free), `in ${duration(report.measuredSeconds * 1000)}: ${count(report.writes)} write, ${count(report.reads)} read, ${count(report.free)} are free`],
      ]} />
      <h2>What would save</h2>
      <${Savings} report=${report} amount=${amount} />
      <h2>Topics</h2>
      ${report.topics.length === 0
        ? html`<${Empty} title="No topic has cost anything yet">Write to one, and come back in an hour.<//>`
        : html`<${Rows} label="Cost of topics" rows=${report.topics.slice(0, SHOWN)} columns=${[
            { name: "Topic", cell: (row) => html`<a href=${to("topics", row.topic)}>${row.topic}</a>` },
            ...[["A month", "total"], ["Storage", "storage"], ["Requests", "requests"], ["Old reads", "oldReads"], ["Between zones", "betweenZones"]].map(([name, field]) => ({ name, isNumber: true, cell: (row) => amount(row[field]) })),
          ]} />
          ${report.topics.length > SHOWN && html`<p class="quiet">The dearest ${SHOWN} are shown; the download has all.</p>`}
          <p><button type="button" onClick=${() =>
            download("cost.csv", csv(["topic", "total", "storage", "requests", "old reads", "between zones"], report.topics.map((row) => [row.topic, row.total, row.storage, row.requests, row.oldReads, row.betweenZones])))
          }>Download as CSV</button></p>`}
      <p class="quiet">Prices: ${report.pricesAsOf}. Your own: <code>cost.price.*</code>, see docs/guides/cost.md.</p>
      <details><summary>The same on the command line</summary><${Command} text=${`bin/freshet cost --http ${location.pathname === "/" ? location.host : "HOST:PORT"}`} /></details>
    `;
  }}<//><//>`;
}
