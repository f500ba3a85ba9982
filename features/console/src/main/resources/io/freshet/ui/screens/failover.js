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
  { name: "Current leader", isNumber: true, cell: (row) => row.fromBrokerId },
  { name: "New leader", isNumber: true, cell: (row) => row.toBrokerId },
];

function Forecast({ forecast }) {
  const lost = forecast.lost.length === 1 ? `broker ${forecast.lost[0]}` : `brokers ${forecast.lost.join(", ")}`;
  const moves = forecast.moves.filter((move) => !move.topic.startsWith("__"));
  const stopsWal = forecast.walStoresLeft === 0 || forecast.walStoresLeft === 1;
  const taken = Object.entries(forecast.taken);
  return html`
    ${
      forecast.voters > 0 &&
      !forecast.keepsQuorum &&
      html`<p class="notice bad"><strong>The metadata quorum would be lost:</strong> ${forecast.votersLeft} of ${forecast.voters} voters would remain, and no partition can fail over until a majority is available again. To add voters, see docs/operations/cluster.md.</p>`
    }
    ${
      forecast.waiting > 0 &&
      html`<p class="notice bad"><strong>${plural(forecast.waiting, "partition")} would wait for ${lost}</strong> because the most recent records are stored only in the block WAL. No data is lost as long as the WAL volume is intact. With any other WAL, other brokers can take over immediately. See docs/operations/troubleshooting.md#what-each-failure-does. Affected topics: ${forecast.waitingTopics.slice(0, 12).join(", ")}${forecast.waitingTopics.length > 12 ? " …" : ""}</p>`
    }
    ${
      stopsWal &&
      html`<p class="notice bad"><strong>A replicated WAL would have only ${forecast.walStoresLeft} of its 3 stores.</strong> Writes need two, and a failover may have to wait until a node returns with its disk. See docs/operations/wals.md.</p>`
    }
    ${forecast.walStoresLeft === 2 && html`<p class="notice note">The replicated WAL would continue on the disks of two nodes, without a spare store.</p>`}
    ${forecast.waiting === 0 && forecast.keepsQuorum && !stopsWal && html`<p class="notice good">All partitions would fail over to other brokers.</p>`}
    ${
      forecast.hasExpress &&
      html`<p class="notice note">A failover needs two of the three express WAL stores, unless the broker withdrew them before it failed. If a store is lost too, as in a zone failure, the takeover takes another ${duration(forecast.sessionMs)}.</p>`
    }
    <${Facts} facts=${[
      ["Partitions led", count(forecast.partitions)],
      [
        "Would fail over",
        count(forecast.partitions - forecast.waiting),
        taken.map(([id, number]) => `${count(number)} to broker ${id}`).join(", "),
      ],
      [
        "Broker session timeout",
        duration(forecast.sessionMs),
        "the minimum time without a leader if a broker becomes unreachable",
      ],
      ["Remaining voters", `${forecast.votersLeft} of ${forecast.voters}`],
    ]} />
    ${
      moves.length > 0 &&
      html`<h2>New leaders</h2><${Rows} columns=${MOVES} rows=${moves} label="New leaders" />
      ${
        forecast.partitions - forecast.waiting > moves.length &&
        html`<p class="quiet">Showing ${count(moves.length)} of ${plural(forecast.partitions - forecast.waiting, "partition")}. Internal topics are not listed.</p>`
      }`
    }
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
    </select> fails now?</label></p>
    <${Loaded} from=${from}>${(forecast) => html`<${Forecast} forecast=${forecast} />`}<//>
  `;
}

export function Failover({ name }) {
  const from = useData("cluster?soon=true", 0);
  return html`<${Page} title="Failover" lead="Simulates a failure with the controller's failover rules. The cluster is not changed."><${Loaded} from=${from}>${(cluster) => html`<${Choice} cluster=${cluster} first=${name} />`}<//><//>`;
}
