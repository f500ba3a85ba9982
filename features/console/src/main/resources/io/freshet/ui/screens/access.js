// SPDX-License-Identifier: Apache-2.0
// Users, ACLs and quotas.
import { features, server, useData } from "../api.js";
import { Action, change, configsCommand } from "../change.js";
import { count, oneLine, shell } from "../format.js";
import { Command, Loaded, Page, State, html, to } from "../parts.js";
import { List, Paged } from "../table.js";
import { PrincipalPermissions, TopicPermissions, principalLink } from "./permissions.js";

const MECHANISMS = ["SCRAM-SHA-512", "SCRAM-SHA-256"];
const OPERATIONS =
  "READ WRITE CREATE DELETE ALTER DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE CLUSTER_ACTION ALL".split(
    " ",
  );
const RESOURCE_OPTIONS = {
  TOPIC: "--topic",
  GROUP: "--group",
  TRANSACTIONAL_ID: "--transactional-id",
  CLUSTER: "--cluster",
  DELEGATION_TOKEN: "--delegation-token",
  USER: "--user-principal",
};

const user = (name) => `--entity-type users --entity-name ${shell(name || "NAME")}`;

/** `--add-config` removes square brackets, and its file is read as Latin-1, so every character becomes a Unicode escape. */
function passwordCommand(values) {
  const encode = 'printf %s "$PASSWORD" | iconv -f UTF-8 -t UTF-16BE';
  const check = `: "\${PASSWORD:?}" && ${encode} >/dev/null`; // a pipeline ignores the failures of its first stages
  return [
    `${check} && ${encode} | od -An -v -tx1 | tr -d " \\n"`,
    `sed 's/..../\\\\u&/g; s/^/${values.mechanism}=password=/'`,
    `${configsCommand(user(values.user), {})} --add-config-file /dev/stdin`,
  ].join(" | ");
}

const SetPassword = () => html`<${Action}
  label="Add a user or set a password"
  title="Add a user or set a password"
  verb="Save"
  lead="An existing password for this mechanism is replaced. The user's listener must have the mechanism enabled."
  fields=${[
    { name: "user", label: "User" },
    { name: "mechanism", label: "Mechanism", value: MECHANISMS[0], options: MECHANISMS },
    { name: "password", label: "Password", type: "password", autocomplete: "new-password" },
  ]}
  command=${passwordCommand}
  run=${async (values) => {
    await change("set-password", values);
    return `Set the password of ${values.user}.`;
  }}
/>`;

const DeletePassword = ({ row }) => html`<${Action}
  label="Delete"
  title=${`Delete the password of ${row.user} for ${row.mechanism}`}
  lead="The user can no longer authenticate with it. The user's ACLs and open connections stay."
  confirm=${row.user}
  command=${() => configsCommand(user(row.user), { [row.mechanism]: null })}
  run=${async () => {
    await change("delete-password", row);
    return `Deleted the password of ${row.user}.`;
  }}
/>`;

function aclCommand(verb, acl) {
  const kind = acl.permission.toLowerCase();
  const name = acl.resourceType === "CLUSTER" ? "" : ` ${shell(acl.resourceName || "NAME")}`;
  return `bin/kafka-acls.sh --bootstrap-server ${server()} ${verb} --${kind}-principal ${shell(acl.principal)} --${kind}-host ${shell(acl.host)} --operation ${acl.operation.replaceAll("_", "")} ${RESOURCE_OPTIONS[acl.resourceType]}${name} --resource-pattern-type ${acl.pattern}`;
}

const isNamed = (acl) => acl.resourceType !== "CLUSTER";
const complete = (acl) => (isNamed(acl) ? acl : { ...acl, resourceName: "kafka-cluster", pattern: "LITERAL" });

const CreateAcl = () => html`<${Action}
  label="Add an ACL"
  title="Add an ACL"
  verb="Add"
  fields=${[
    { name: "principal", label: "Principal", value: "User:", pattern: ".+:.+", hint: "Such as User:alice." },
    { name: "permission", label: "Permission", value: "ALLOW", options: ["ALLOW", "DENY"] },
    { name: "operation", label: "Operation", value: "READ", options: OPERATIONS },
    { name: "resourceType", label: "Resource type", value: "TOPIC", options: Object.keys(RESOURCE_OPTIONS) },
    { name: "resourceName", label: "Resource name", when: isNamed, hint: "* matches all." },
    { name: "pattern", label: "Pattern type", value: "LITERAL", options: ["LITERAL", "PREFIXED"], when: isNamed },
    { name: "host", label: "Host", value: "*" },
  ]}
  command=${(acl) => aclCommand("--add", complete(acl))}
  run=${async (acl) => {
    await change("create-acl", complete(acl));
    return `Added the ACL for ${acl.principal}.`;
  }}
/>`;

function DeleteAcl({ row }) {
  const [resourceType, ...name] = row.resource.split(" ");
  const acl = { ...row, resourceType, resourceName: name.join(" ") };
  return html`<${Action}
    label="Delete"
    title=${`Delete the ACL ${row.permission} ${row.operation} on ${row.resource} for ${row.principal}`}
    confirm=${row.principal}
    command=${() => aclCommand("--remove --force", acl)}
    run=${async () => {
      await change("delete-acl", acl);
      return `Deleted the ACL for ${row.principal}.`;
    }}
  />`;
}

const scope = (links) =>
  html`<small class="line"><${State} kind="note">Scoped<//> to the topics and groups of link <a href=${to("links")}>${links.join(", ")}</a></small>`;

const exception = (links) =>
  html`<small class="line"><${State} kind="note">Revoked<//> for the topics and groups of link <a href=${to("links")}>${links.join(", ")}</a></small>`;

const ACLS = [
  { name: "Principal", cell: (row) => principalLink(row.principal) },
  {
    name: "Permission",
    cell: (row) =>
      html`<${State} kind=${row.permission === "DENY" ? "bad" : "good"}>${row.permission}<//> ${row.operation}`,
  },
  {
    name: "Resource",
    cell: (row) =>
      html`${oneLine(row.resource)}${row.links.length > 0 && scope(row.links)}${row.exceptLinks.length > 0 && exception(row.exceptLinks)}`,
  },
  { name: "Pattern type", cell: (row) => row.pattern },
  { name: "Host", cell: (row) => oneLine(row.host) },
  { name: "Change", isChange: true, cell: (row) => html`<${DeleteAcl} key=${JSON.stringify(row)} row=${row} />` },
];
const USERS = [
  { name: "User", cell: (row) => principalLink(`User:${row.user}`, row.user) },
  { name: "Mechanism", cell: (row) => row.mechanism },
  { name: "Change", isChange: true, cell: (row) => html`<${DeletePassword} key=${JSON.stringify(row)} row=${row} />` },
];
const QUOTAS = [
  { name: "Entity", cell: ([who]) => oneLine(who) },
  {
    name: "Limits",
    cell: ([, limits]) =>
      Object.entries(limits)
        .map(([key, value]) => `${key} ${count(value)}`)
        .join(", "),
  },
];

const none = (text) => html`<p class="quiet">${text}</p>`;

/** The ACLs that apply to the `principal` or `topic` of `selection`, or all. A plugin may fail to list ACLs, which is reported once. */
function Acls({ selection, authorizer }) {
  const list = (permission, label) =>
    html`<${List} path="acls" sort="name" isBrief label=${label} columns=${ACLS} parameters=${{ ...selection, permission }} empty=${none(`There are no ${label}.`)} />`;
  if (authorizer?.isPlugin) return html`<h2>ACLs</h2>${list("", "ACLs")}`;
  return html`<section class="denials"><h2>DENY ACLs</h2>${list("DENY", "DENY ACLs")}</section>
    <h2>ALLOW ACLs</h2>${list("ALLOW", "ALLOW ACLs")}`;
}

/** What decides besides the ACLs. */
function Rules({ authorizer }) {
  const note = (text) => html`<p class="notice note">${text}</p>`;
  if (!authorizer)
    return note(
      "There is no authorizer, so any client that can connect has full access. See docs/guides/security.md#enable-acls.",
    );
  if (authorizer.isPlugin)
    return note(
      "An authorizer plugin decides, so the console cannot know what a user can do or who can read a topic. The plugin may have other rules than the ACLs that it lists; use its own tools.",
    );
  return (
    authorizer.isOpenWithoutAcls &&
    note("Every user has full access to a resource that has no ACL (allow.everyone.if.no.acl.found).")
  );
}

/** The effective permissions, which `children` returns for the authorizer's settings, above the ACLs that they follow from. */
function Explained({ selection, children }) {
  return html`<${Loaded} from=${useData("access", 10)}>${({ authorizer }) => html`
    <${Rules} authorizer=${authorizer} />
    ${authorizer && !authorizer.isPlugin && html`${children(authorizer)}<${Acls} selection=${selection} />`}
  `}<//>`;
}

export const TopicAccess = ({ topic }) => html`<h2>Who can read this topic?</h2>
  <${Explained} selection=${{ topic }}>${() => html`<${TopicPermissions} topic=${topic} />`}<//>`;

/** A name without a principal type is that of a user. */
export function Principal({ name }) {
  const principal = name.includes(":") ? name : `User:${name}`;
  return html`<${Page} title=${oneLine(principal)}>
    <h2>${principal === "User:*" ? "What can a user without ACLs of their own do?" : "What can this user do?"}</h2>
    <${Explained} selection=${{ principal }}>${({ superUsers }) => html`
      ${superUsers.includes(principal) && html`<p class="notice note">This is a super user: no ACL restricts it, not even a DENY.</p>`}
      <${PrincipalPermissions} principal=${principal} />
    `}<//>
  <//>`;
}

function Lookup({ authorizer: { superUsers } }) {
  function show(event) {
    event.preventDefault();
    const name = new FormData(event.currentTarget).get("principal").trim();
    location.hash = to("access", /^[a-z][^:]*:/.test(name) ? `User:${name}` : name); // such as system:serviceaccount:shop:app
  }
  return html`<h2>What can a user do?</h2>
    <form class="tools" onSubmit=${show}>
      <label>User or principal <input name="principal" required autocomplete="off" spellcheck="false" /></label>
      <button type="submit" class="first">Show permissions</button>
    </form>
    <p class="quiet">The Access tab of a <a href=${to("topics")}>topic</a> shows who can read it.
      ${superUsers.length > 0 && html`${" "}Super users: ${superUsers.map((name, index) => [index > 0 && ", ", principalLink(name)])}.`}</p>`;
}

export function Access() {
  const from = useData("access", 10);
  return html`<${Page} title="Access"><${Loaded} from=${from}>${(access) => html`
    <div class="buttons"><${SetPassword} /> ${features.hasAuthorizer && html`<${CreateAcl} />`}</div>
    <${Rules} authorizer=${access.authorizer} />
    ${access.authorizer && !access.authorizer.isPlugin && html`<${Lookup} authorizer=${access.authorizer} />`}
    <h2>SCRAM users</h2>
    <${Paged}
      label="SCRAM users"
      columns=${USERS}
      rows=${Object.entries(access.users).flatMap(([name, all]) => all.map((mechanism) => ({ user: name, mechanism })))}
      text=${(row) => row.user}
      empty=${none("There are no SCRAM users.")}
    />
    ${(access.authorizer || access.acls.length > 0) && html`<${Acls} authorizer=${access.authorizer} />`}
    <h2>Quotas</h2>
    <${Paged}
      label="Quotas"
      columns=${QUOTAS}
      rows=${Object.entries(access.quotas)}
      text=${([who]) => who}
      empty=${html`${none("There are no quotas that you may see. To set one:")}<${Command} text=${configsCommand("--entity-type clients --entity-name my-client", { producer_byte_rate: "1048576" })} />`}
    />
  `}<//><//>`;
}
