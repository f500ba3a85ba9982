// SPDX-License-Identifier: Apache-2.0
// Who is connected, and how old is its library?
import { count } from "../format.js";
import { Empty, Page, html } from "../parts.js";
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

export const Clients =
  () => html`<${Page} title="Clients" lead="Client IDs and library versions, as reported by the connected clients.">
  <${List} path="clients" sort="name" label="Clients" columns=${COLUMNS} empty=${html`<${Empty} title="No clients are connected">Clients appear here as soon as they connect.<//>`} />
<//>`;
