// SPDX-License-Identifier: Apache-2.0
// What if this broker, or this zone, dies now?
import { useState } from "preact/hooks";
import { url, useData } from "../api.js";
import { count, duration, plural } from "../format.js";
import { Facts, Loaded, Page, html } from "../parts.js";
import { Rows } from "../table.js";

const MOVES = [
  { name: "Topic", cell: (row) => row.topic },
  { name: "Partition", isNumber: true, cell: (row) => row.partition },
  { name: "From", isNumber: true, cell: (row) => row.fromBrokerId },
  { name: "To", isNumber: true, cell: (row) => row.toBrokerId },
];

function Forecast({ forecast }) {
  const lost = forecast.lost.length === 1 ? `broker ${forecast.lost[0]}` : `brokers ${forecast.lost.join(", ")}`;
  const taken = Object.entries(forecast.taken);
  return html`
    ${forecast.voters > 0 && !forecast.keepsQuorum && html`<p class="notice bad"><strong>The metadata quorum would be lost:</strong> ${forecast.votersLeft} of ${forecast.voters} votes would be left, and nothing moves until more than half are back. Give more nodes a vote: see docs/operations/cluster.md.</p>`}
    ${forecast.waiting > 0 && html`<p class="notice bad"><strong>${plural(forecast.waiting, "partition")} would wait for ${lost}</strong>, since only its block WAL has their newest records. Nothing is lost while its volume is there. With the s3 lane others can take over at once: see docs/operations/failures.md. Topics: ${forecast.waitingTopics.slice(0, 12).join(", ")}${forecast.waitingTopics.length > 12 ? " …" : ""}</p>`}
    ${forecast.waiting === 0 && forecast.keepsQuorum && html`<p class="notice good">Every partition goes on elsewhere.</p>`}
    <${Facts} facts=${[
      ["Partitions that it leads", count(forecast.partitions)],
      ["Would go on elsewhere", count(forecast.partitions - forecast.waiting), taken.map(([id, number]) => `${count(number)} on ${id}`).join(", ")],
      ["Without a leader for at least", duration(forecast.sessionMs), "until it counts as dead"],
      ["Votes left", `${forecast.votersLeft} of ${forecast.voters}`],
    ]} />
    ${forecast.moves.length > 0 && html`<h2>Their next leaders</h2><${Rows} columns=${MOVES} rows=${forecast.moves} label="Next leaders" />
      ${forecast.partitions - forecast.waiting > forecast.moves.length && html`<p class="quiet">The first ${forecast.moves.length} are shown.</p>`}`}
  `;
}

function Choice({ cluster, first }) {
  const racks = [...new Set(cluster.brokers.map((broker) => broker.rack).filter(Boolean))].sort();
  const [choice, setChoice] = useState(`lost=${first ?? cluster.brokers[0].id}`);
  const [kind, value] = [choice.slice(0, 4), choice.slice(5)];
  const from = useData(url("what-if", { [kind]: value }), 10);
  return html`
    <p class="line"><label>What if <select value=${choice} onChange=${(event) => setChoice(event.currentTarget.value)}>
      ${cluster.brokers.map((broker) => html`<option value=${`lost=${broker.id}`}>broker ${broker.id}</option>`)}
      ${racks.map((rack) => html`<option value=${`rack=${rack}`}>zone ${rack}</option>`)}
    </select> dies now?</label></p>
    <${Loaded} from=${from}>${(forecast) => html`<${Forecast} forecast=${forecast} />`}<//>
  `;
}

export function Failover({ name }) {
  const from = useData("cluster?soon=true", 0);
  return html`<${Page} title="Failover" lead="Worked out by the rules that the controller follows. Nothing is changed."><${Loaded} from=${from}>${(cluster) => html`<${Choice} cluster=${cluster} first=${name} />`}<//><//>`;
}
