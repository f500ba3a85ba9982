// SPDX-License-Identifier: Apache-2.0
// Is the store healthy, and do I use it well?
import { useData } from "../api.js";
import { bytes, count, duration, percent, plural } from "../format.js";
import { Command, Facts, Loaded, Page, Silent, State, html } from "../parts.js";
import { Rows } from "../table.js";

/** As S3 calls what the server counts, and what for. */
const OPERATIONS = {
  put: "PUT",
  create: "PUT (conditional create)",
  part: "PUT (upload part)",
  begin: "POST (create multipart upload)",
  complete: "POST (complete multipart upload)",
  abort: "DELETE (abort multipart upload)",
  read: "GET",
  stat: "HEAD",
  settle: "HEAD (after a lost response or a key conflict)",
  list: "LIST",
  delete: "DELETE",
};

const REQUESTS = [
  { name: "Request", cell: (row) => OPERATIONS[row.operation] ?? row.operation },
  { name: "Count", isNumber: true, cell: (row) => count(row.count) },
  { name: "Failed", isNumber: true, cell: (row) => (row.failed > 0 ? html`<${State} kind="note">${count(row.failed)}<//>` : 0) },
  { name: "Bytes", isNumber: true, cell: (row) => (row.bytes > 0 ? bytes(row.bytes) : "–") },
  { name: "Mean latency", isNumber: true, cell: (row) => duration(row.meanMs) },
];

function lane(row) {
  if (row.isFailed) return html`<${State} kind="bad">failed<//>`;
  return html`<meter min="0" max="1" high="0.8" value=${row.used} aria-label=${`WAL ${row.name}`}></meter> ${percent(row.used)} used`;
}

function Broker({ id, store }) {
  const looked = store.cacheHits + store.diskHits + store.cacheLoads;
  return html`<section>
    <h2>Broker ${id}</h2>
    <${Facts} facts=${[
      ...store.lanes.map((row) => [`WAL ${row.name}`, lane(row)]),
      ["Recent records in memory", bytes(store.tailBytes), `of ${bytes(store.tailLimitBytes)}`],
      ["Uploaded", bytes(store.uploadedBytes), store.uploadedObjects > 0 ? `${plural(store.uploadedObjects, "object")}, average size ${bytes(store.uploadedBytes / store.uploadedObjects)}` : "nothing yet"],
      ["Cache hit rate for historical reads", looked > 0 ? percent((store.cacheHits + store.diskHits) / looked) : "–", `${bytes(store.cacheBytes)} in memory`],
    ]} />
    <${Rows} columns=${REQUESTS} rows=${store.requests} label=${`Object store requests from broker ${id}`} />
  </section>`;
}

export function Storage() {
  const from = useData("storage/brokers", 5);
  return html`<${Page} title="Storage" lead="Counters are cumulative since each broker started."><${Loaded} from=${from}>${(storage) => html`
    <${Silent} silent=${storage.silent} />
    <${Facts} facts=${[["In object storage", bytes(storage.bytes - storage.walBytes)], ["In the WAL only", bytes(storage.walBytes), "until the next upload"]]} />
    ${Object.entries(storage.brokers).map(([id, store]) => html`<${Broker} id=${id} store=${store} />`)}
    <h2>Verify stored data</h2>
    <${Command} text=${`bin/freshet storage fsck --http ${location.pathname === "/" ? location.host : "HOST:PORT"}`} />
  `}<//><//>`;
}
