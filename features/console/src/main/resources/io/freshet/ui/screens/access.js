// SPDX-License-Identifier: Apache-2.0
// Who may do what, and how much?
import { server, useData } from "../api.js";
import { count } from "../format.js";
import { Command, Loaded, Page, html } from "../parts.js";
import { Rows } from "../table.js";

const ACLS = [
  { name: "Principal", cell: (row) => row.principal },
  { name: "Permission", cell: (row) => `${row.permission} ${row.operation}` },
  { name: "Resource", cell: (row) => row.resource },
  { name: "Pattern type", cell: (row) => row.pattern },
  { name: "Host", cell: (row) => row.host },
];
const USERS = [
  { name: "User", cell: ([name]) => name },
  { name: "Mechanisms", cell: ([, mechanisms]) => mechanisms.join(", ") },
];
const QUOTAS = [
  { name: "Entity", cell: ([who]) => who },
  {
    name: "Limits",
    cell: ([, limits]) =>
      Object.entries(limits)
        .map(([key, value]) => `${key} ${count(value)}`)
        .join(", "),
  },
];

export function Access() {
  const from = useData("access", 10);
  const cluster = useData("cluster?soon=true", 0);
  const at = server();
  const part = (title, rows, columns, none, command) =>
    html`<h2>${title}</h2>${
      rows.length > 0
        ? html`<${Rows} columns=${columns} rows=${rows} label=${title} />`
        : html`<p class="quiet">${none}</p><${Command} text=${command} />`
    }`;
  return html`<${Page} title="Access"><${Loaded} from=${from}>${(access) => html`
    ${part(
      "SCRAM users",
      Object.entries(access.users),
      USERS,
      "There are no SCRAM users. To create one:",
      `bin/kafka-configs.sh --bootstrap-server ${at} --alter --entity-type users --entity-name alice --add-config 'SCRAM-SHA-512=[password=…]'`,
    )}
    ${part(
      "ACLs",
      access.acls,
      ACLS,
      cluster.data && !cluster.data.about.isSecured
        ? "There are no ACLs and no authorizer is configured, so any client that can connect has full access. See docs/guides/authorization.md. After you configure an authorizer, allow a user to read a topic:"
        : "There are no ACLs. To allow a user to read a topic:",
      `bin/kafka-acls.sh --bootstrap-server ${at} --add --allow-principal User:alice --operation Read --topic hello`,
    )}
    ${part(
      "Quotas",
      Object.entries(access.quotas),
      QUOTAS,
      "There are no quotas, so no client is throttled. To set a quota:",
      `bin/kafka-configs.sh --bootstrap-server ${at} --alter --entity-type clients --entity-name my-client --add-config producer_byte_rate=1048576`,
    )}
  `}<//><//>`;
}
