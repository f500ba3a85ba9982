// SPDX-License-Identifier: Apache-2.0
// Who may do what, and how much?
import { server, useData } from "../api.js";
import { count } from "../format.js";
import { Command, Loaded, Page, html } from "../parts.js";
import { Rows } from "../table.js";

const ACLS = [
  { name: "User", cell: (row) => row.principal },
  { name: "Permission", cell: (row) => `${row.permission} ${row.operation}` },
  { name: "Resource", cell: (row) => row.resource },
  { name: "Pattern", cell: (row) => row.pattern },
  { name: "From host", cell: (row) => row.host },
];
const USERS = [{ name: "User", cell: ([name]) => name }, { name: "Logs in by", cell: ([, mechanisms]) => mechanisms.join(", ") }];
const QUOTAS = [
  { name: "Who", cell: ([who]) => who },
  { name: "At most", cell: ([, limits]) => Object.entries(limits).map(([key, value]) => `${key} ${count(value)}`).join(", ") },
];

export function Access() {
  const from = useData("access", 10);
  const cluster = useData("cluster?soon=true", 0);
  const at = server();
  const part = (title, rows, columns, none, command) => html`<h2>${title}</h2>${rows.length > 0 ? html`<${Rows} columns=${columns} rows=${rows} label=${title} />` : html`<p class="quiet">${none}</p><${Command} text=${command} />`}`;
  return html`<${Page} title="Access"><${Loaded} from=${from}>${(access) => html`
    ${part("Users that log in by SCRAM", Object.entries(access.users), USERS, "None. Make one:", `bin/kafka-configs.sh --bootstrap-server ${at} --alter --entity-type users --entity-name alice --add-config 'SCRAM-SHA-512=[password=…]'`)}
    ${part("ACLs", access.acls, ACLS, cluster.data && !cluster.data.about.isSecured ? "None, and no authorizer is configured: whoever reaches the cluster may do everything. See docs/guides/security.md. With one, let a user read by:" : "None. Let a user read a topic:", `bin/kafka-acls.sh --bootstrap-server ${at} --add --allow-principal User:alice --operation Read --topic hello`)}
    ${part("Quotas", Object.entries(access.quotas), QUOTAS, "None: no client is held back. Limit one:", `bin/kafka-configs.sh --bootstrap-server ${at} --alter --entity-type clients --entity-name my-client --add-config producer_byte_rate=1048576`)}
  `}<//><//>`;
}
