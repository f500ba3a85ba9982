// SPDX-License-Identifier: Apache-2.0
// Who is connected, how old is its library, and do its settings limit it?
import { useData } from "../api.js";
import { count, plural, visible } from "../format.js";
import { Empty, Page, html, to } from "../parts.js";
import { List } from "../table.js";

const COLUMNS = [
  { name: "Client ID", sort: "name", cell: (row) => row.clientId || html`<span class="quiet">no client.id</span>` },
  {
    name: "Library",
    sort: "software",
    cell: (row) => (row.software === "unknown" ? "–" : `${row.software} ${row.version}`),
  },
  { name: "Address", sort: "address", cell: (row) => row.address },
  { name: "Principal", sort: "principal", cell: (row) => row.principal },
  { name: "Connections", sort: "connections", isNumber: true, cell: (row) => count(row.connections) },
  { name: "Brokers", cell: (row) => row.brokers.join(", ") },
];

const LIMITED = "clients?limited=true";

const withCode = (text) => text.split("`").map((part, index) => (index % 2 ? html`<code>${part}</code>` : part));

/** The overview's link to the advice. Each request lists the connections of all brokers, so it is infrequent. */
export function LimitedClients() {
  const { data, error } = useData(LIMITED, 20);
  if (error || !data?.total) return null;
  return html`<p class="notice note">Client settings limit the throughput of ${plural(data.total, "client")}. See <a href=${to("clients")}>what to change</a>.</p>`;
}

function Advice() {
  const { data, error } = useData(LIMITED, 10);
  if (error || !data?.total) return null;
  return html`<h2>Limited by their own settings</h2>
    <ul class="problems">${data.rows.flatMap((row) =>
      row.limits.map(
        (limit) =>
          html`<li class="notice note"><strong><bdi>${visible(row.clientId) || "A client without an ID"}</bdi></strong> at ${row.address} ${limit.what}.<br />${withCode(limit.advice)}.</li>`,
      ),
    )}</ul>
    ${data.total > data.rows.length && html`<p class="quiet">These are the first ${data.rows.length} of ${count(data.total)}.</p>`}
    <h2>All clients</h2>`;
}

export const Clients =
  () => html`<${Page} title="Clients" lead="Client IDs and library versions, as reported by the connected clients.">
  <${Advice} />
  <${List} path="clients" sort="name" label="Clients" columns=${COLUMNS} empty=${html`<${Empty} title="No clients are connected">Clients appear here as soon as they connect.<//>`} />
<//>`;
