// SPDX-License-Identifier: Apache-2.0
// The size, the traffic and the partitions of a topic, and where its data is.
import { server, visitor } from "../api.js";
import { Traffic } from "../chart.js";
import { bytes, count, plural, shell, time } from "../format.js";
import { Empty, Facts, Strip, html, to } from "../parts.js";
import { Paged } from "../table.js";

const PLACES = {
  objects: "in object storage only",
  disk: "in object storage and a broker's disk cache",
  memory: "in object storage and memory",
  wal: "in the write-ahead log, not yet uploaded",
};

/** One partition from its log start to its end, by offsets. */
function along(row) {
  const parts = [];
  let at = row.startOffset;
  const upTo = (end, kind) => {
    if (end > at) parts.push([PLACES[kind], end - at, kind]);
    at = Math.max(at, end);
  };
  for (const range of row.cached) {
    upTo(range.startOffset, "objects");
    upTo(range.endOffset, range.isOnDisk ? "disk" : "memory");
  }
  upTo(row.committedEndOffset, "objects");
  upTo(row.endOffset, "wal");
  return parts;
}

/** Bytes by where they are, of one partition or the sums of all. */
const places = ({ objectBytes, diskBytes, memoryBytes, walBytes }) =>
  [
    ["objects", Math.max(0, objectBytes - diskBytes - memoryBytes)],
    ["disk", diskBytes],
    ["memory", memoryBytes],
    ["wal", walBytes],
  ].filter(([, amount]) => amount > 0);
const inWords = (sizes) =>
  places(sizes)
    .map(([kind, amount]) => `${bytes(amount)} ${PLACES[kind]}`)
    .join(", ");

const PARTITIONS = [
  { name: "Partition", cell: (row) => row.partition },
  {
    name: "Leader",
    cell: (row) =>
      visitor.seesCluster ? html`<a href=${to("brokers", row.leader)}>Broker ${row.leader}</a>` : row.leader,
  },
  { name: "WAL", cell: (row) => row.wal ?? row.lane },
  { name: "Start offset", isNumber: true, cell: (row) => count(row.startOffset) },
  { name: "End offset", isNumber: true, cell: (row) => count(row.endOffset) },
  { name: "Size", isNumber: true, cell: (row) => bytes(row.objectBytes + row.walBytes) },
  { name: "In the WAL only", isNumber: true, cell: (row) => bytes(row.walBytes) },
  { name: "Location", cell: (row) => html`<${Strip} parts=${along(row)} label=${inWords(row) || "empty"} />` },
  { name: "Oldest record", cell: (row) => (row.oldestMs < 0 ? "–" : time(row.oldestMs).slice(0, 16)) },
];

export function Partitions({ topic }) {
  const sum = (field) => topic.partitions.reduce((all, row) => all + row[field], 0);
  const sizes = Object.fromEntries(
    ["objectBytes", "walBytes", "diskBytes", "memoryBytes"].map((field) => [field, sum(field)]),
  );
  return html`
    <${Facts} facts=${[
      ["Partitions", count(topic.partitions.length + topic.missing.length)],
      ["Offsets", count(sum("endOffset") - sum("startOffset"))],
      ["In object storage", bytes(sizes.objectBytes), plural(sum("segments"), "segment")],
      ["In the WAL only", bytes(sizes.walBytes), "until the next upload"],
    ]} />
    ${
      sizes.objectBytes + sizes.walBytes > 0
        ? html`<h2>Data location</h2>
        <${Strip} parts=${places(sizes).map(([kind, amount]) => [`${bytes(amount)} ${PLACES[kind]}`, amount, kind])} label=${inWords(sizes)} />
        <p class="legend">${places(sizes).map(([kind, amount]) => html`<span><i class=${kind}></i> ${bytes(amount)} ${PLACES[kind]}</span>`)}</p>`
        : topic.missing.length === 0 &&
          html`<${Empty} title="This topic is empty" command=${`bin/kafka-console-producer.sh --bootstrap-server ${server()} --topic ${shell(topic.name)}`}>To produce records:<//>`
    }
    <${Traffic} traffic=${topic.hour} title="Traffic in the last hour" none="little or none (each broker tracks only its 200 busiest topics)" />
    <h2>Partitions</h2>
    <${Paged} columns=${PARTITIONS} rows=${topic.partitions} label="Partitions" text=${(row) => `${row.partition} broker ${row.leader}`} />
  `;
}
