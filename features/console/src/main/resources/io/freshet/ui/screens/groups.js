// SPDX-License-Identifier: Apache-2.0
// How many seconds late is each group, and does it catch up?
import { server, useData } from "../api.js";
import { count, csv, download, duration, plural, shell } from "../format.js";
import { Command, Empty, Facts, Loaded, Page, State, html, to } from "../parts.js";
import { List, Rows } from "../table.js";

/** What becomes of a lag that grows by so many records per second. */
export function trend({ records, growth }) {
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
  { name: "Committed offset", isNumber: true, cell: (row) => count(row.committedOffset) },
  { name: "Log end offset", isNumber: true, cell: (row) => (row.endOffset < 0 ? "unknown" : count(row.endOffset)) },
  { name: "Lag", isNumber: true, cell: (row) => (row.records < 0 ? "unknown" : count(row.records)) },
  { name: "Time lag", isNumber: true, cell: (row) => late(row.behindMs) },
];

export function Group({ name }) {
  const from = useData(`groups/${encodeURIComponent(name)}`, 5);
  const at = server();
  const reset = (how) =>
    `bin/kafka-consumer-groups.sh --bootstrap-server ${at} --group ${shell(name)} --all-topics --reset-offsets ${how}`;
  return html`<${Page} title=${name}><${Loaded} from=${from}>${({ summary, partitions }) => html`
    <${Facts} facts=${[
      ["State", summary.state, summary.type],
      ["Members", summary.members < 0 ? "–" : count(summary.members)],
      ["Lag", count(summary.records), plural(summary.topics.length, "topic")],
      ["Time lag", late(summary.behindMs)],
      ["Trend", trend(summary)],
    ]} />
    <${Rows} columns=${PARTITIONS} rows=${partitions.slice(0, 1000)} label="Partitions" />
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
    <h2>Reset offsets</h2>
    <p>Stop the group's consumers first. These commands only preview the new offsets. To apply them, replace <code>--dry-run</code> with <code>--execute</code>.</p>
    <${Command} text=${reset("--to-earliest --dry-run")} />
    <${Command} text=${reset("--to-latest --dry-run")} />
    <${Command} text=${reset(`--to-datetime ${new Date(Date.now() - 3_600_000).toISOString().slice(0, 23)} --dry-run`)} />
  `}<//><//>`;
}
