// SPDX-License-Identifier: Apache-2.0
// How many seconds late is each group, and does it catch up?
import { ask, features, server, url, useData } from "../api.js";
import { Action, change } from "../change.js";
import { count, csv, download, duration, plural, shell } from "../format.js";
import { Command, Empty, Facts, Loaded, Page, State, html, to } from "../parts.js";
import { List, Paged } from "../table.js";

/** What becomes of a lag that grows by so many records per second. */
export function trend({ records, behindMs, growth, offsetsOutsideLog }) {
  if (offsetsOutsideLog > 0) return html`<${State} kind="bad">offset outside the log<//>`;
  if (records === 0 && behindMs < 0) return html`<span class="quiet">unknown</span>`;
  if (records === 0) return html`<${State} kind="good">up to date<//>`;
  if (growth === null) return html`<span class="quiet">measuring</span>`;
  if (growth > 0.5) return html`<${State} kind="bad">↗ lag growing by ${count(growth)}/s<//>`;
  if (growth < -0.5)
    return html`<${State} kind="good">↘ catches up in about ${duration((records / -growth) * 1000)}<//>`;
  return html`<${State} kind="note">→ lag steady<//>`;
}

const late = (ms) => (ms < 0 ? "unknown" : ms === 0 ? "–" : duration(ms));

export const GROUPS = [
  {
    name: "Group",
    sort: "name",
    cell: (row) => html`<a href=${to("groups", row.group)}>${row.group === "" ? "(empty group ID)" : row.group}</a>`,
  },
  { name: "Type", cell: (row) => row.type },
  { name: "State", sort: "state", cell: (row) => row.state },
  { name: "Members", sort: "members", isNumber: true, cell: (row) => (row.members < 0 ? "–" : count(row.members)) },
  { name: "Lag", sort: "lag", isNumber: true, cell: (row) => count(row.records) },
  { name: "Time lag", sort: "behind", isNumber: true, cell: (row) => late(row.behindMs) },
  { name: "Trend", cell: trend },
];

export function Groups() {
  const at = server();
  return html`<${Page} title="Groups" lead="Lag is the number of records that a group has not consumed. Time lag is the age of the oldest of those records.">
    <${List}
      path="groups"
      sort="-behind"
      label="Groups"
      columns=${GROUPS}
      empty=${html`<${Empty} title="No group has committed an offset yet" command=${`bin/kafka-console-consumer.sh --bootstrap-server ${at} --topic hello --group my-group --from-beginning`}>To consume a topic with a consumer group:<//>`}
    />
  <//>`;
}

const PARTITIONS = [
  { name: "Topic", cell: (row) => html`<a href=${to("topics", row.topic)}>${row.topic}</a>` },
  { name: "Partition", isNumber: true, cell: (row) => row.partition },
  {
    name: "Committed offset",
    isNumber: true,
    cell: (row) => count(row.committedOffset) + (row.isOutsideLog ? " (outside the log)" : ""),
  },
  { name: "Log end offset", isNumber: true, cell: (row) => (row.endOffset < 0 ? "unknown" : count(row.endOffset)) },
  { name: "Lag", isNumber: true, cell: (row) => (row.records < 0 ? "unknown" : count(row.records)) },
  { name: "Time lag", isNumber: true, cell: (row) => late(row.behindMs) },
];

const MEMBERS = [
  { name: "Client ID", cell: (row) => row.clientId },
  { name: "Host", cell: (row) => row.host.replace(/^\//, "") },
  { name: "Member ID", cell: (row) => row.instanceId ?? row.memberId },
  {
    name: "Assignment",
    cell: (row) =>
      Object.entries(row.assignment)
        .map(([topic, numbers]) => `${topic}: ${numbers.join(", ")}`)
        .join("; ") || "none",
  },
];

function Members({ name }) {
  const from = useData(`groups/${encodeURIComponent(name)}/members`, 5);
  return html`<h2>Members</h2><${Loaded} from=${from}>${(rows) =>
    html`<${Paged} columns=${MEMBERS} rows=${rows} label="Members" text=${(row) => `${row.clientId} ${row.host}`} empty=${html`<p class="quiet">The group has no members.</p>`} />`}<//>`;
}

const RESETS = [
  { name: "Partition", cell: (row) => `${row.topic}-${row.partition}` },
  {
    name: "Committed offset",
    isNumber: true,
    cell: (row) => (row.committedOffset < 0 ? "none" : count(row.committedOffset)),
  },
  { name: "New offset", isNumber: true, cell: (row) => count(row.offset) },
  {
    name: "Effect",
    cell: ({ offset, committedOffset: now }) =>
      now < 0
        ? "starts there"
        : offset === now
          ? "none"
          : offset < now
            ? `reads ${count(now - offset)} again`
            : `skips ${count(offset - now)}`,
  },
];

const isShare = ({ type }) => type.toLowerCase() === "share";

function resetCommand(group, { target, time, topic }, mode, kind = "consumer") {
  const when = time ? new Date(time).toISOString() : "TIME";
  return `bin/kafka-${kind}-groups.sh --bootstrap-server ${server()} --group ${shell(group)} ${topic ? `--topic ${shell(topic)}` : "--all-topics"} --reset-offsets ${target === "time" ? `--to-datetime ${when}` : `--to-${target}`} ${mode}`;
}

const Reset = ({ group, topics }) => html`<${Action}
  label="Reset offsets"
  title=${`Reset offsets of ${group}`}
  lead="Stop the group's consumers first."
  fields=${[
    { name: "topic", label: "Topic", required: false, options: [["", "All topics"], ...topics] },
    {
      name: "target",
      label: "To",
      value: "earliest",
      options: [
        ["earliest", "The earliest record"],
        ["latest", "The end"],
        ["time", "A time"],
      ],
    },
    { name: "time", label: "Local time", type: "datetime-local", step: 1, when: ({ target }) => target === "time" },
  ]}
  preview=${{
    verb: "Preview",
    async load({ topic, target, time }) {
      const offsets = await ask(
        url(`groups/${encodeURIComponent(group)}/reset`, {
          topic,
          to: target === "time" ? new Date(time).getTime() : target,
        }),
      );
      return { offsets, isAllowed: offsets.length > 0 };
    },
    show: ({ offsets }) =>
      html`<${Paged} columns=${RESETS} rows=${offsets} label="New offsets" text=${(row) => row.topic} empty="The group has no offsets." />`,
  }}
  confirm=${group}
  command=${(values) => resetCommand(group, values, "--execute")}
  run=${async (_, { offsets }) => {
    await change("reset-offsets", { group, offsets });
    return `Reset the offsets of ${plural(offsets.length, "partition")}.`;
  }}
/>`;

export function Group({ name }) {
  const from = useData(`groups/${encodeURIComponent(name)}`, 5);
  return html`<${Page} title=${name}><${Loaded} from=${from}>${({ summary, partitions }) => html`
    ${!isShare(summary) && html`<div class="buttons"><${Reset} group=${name} topics=${summary.topics} /></div>`}
    <${Facts} facts=${[
      ["State", summary.state, summary.type],
      ["Members", summary.members < 0 ? "–" : count(summary.members)],
      ["Lag", count(summary.records), plural(summary.topics.length, "topic")],
      ["Time lag", late(summary.behindMs)],
      ["Trend", trend(summary)],
    ]} />
    <${Members} name=${name} />
    <h2>Partitions</h2>
    <${Paged} columns=${PARTITIONS} rows=${partitions} label="Partitions" text=${(row) => `${row.topic}-${row.partition}`} />
    <p><button type="button" onClick=${() =>
      download(
        "group.csv",
        csv(
          ["group", "topic", "partition", "committed", "end", "not read", "behind ms"],
          partitions.map((row) => [
            name,
            row.topic,
            row.partition,
            row.committedOffset,
            row.endOffset,
            row.records,
            row.behindMs,
          ]),
        ),
      )}>Download as CSV</button></p>
    ${
      (features.readOnlyReason || isShare(summary)) &&
      html`<h2>Reset offsets</h2>
      <p>Stop the group's consumers first. This command previews the new offsets, and <code>--execute</code> applies them.</p>
      <${Command} text=${resetCommand(name, { target: "earliest" }, "--dry-run", isShare(summary) ? "share" : "consumer")} />`
    }
  `}<//><//>`;
}
