// SPDX-License-Identifier: Apache-2.0
// The dialogs that change topics.
import { server } from "../api.js";
import { Action, change, configsCommand } from "../change.js";
import { plural, shell } from "../format.js";
import { html, to } from "../parts.js";

const topicsCommand = (words) => `bin/kafka-topics.sh --bootstrap-server ${server()} ${words}`;

/** Kafka's tool reads the name as a regular expression, except when it creates a topic. */
const exactly = (topic) => shell(topic.replaceAll(".", "\\."));

/** "--" allows a leading hyphen. */
export const undoCommand = (verb, word, options = "") =>
  word.startsWith("-")
    ? `bin/freshet topic ${verb}${options} --bootstrap-server ${server()} -- ${word}`
    : `bin/freshet topic ${verb} ${word}${options} --bootstrap-server ${server()}`;

/** One `key=value` per line. */
const parse = (text) =>
  Object.fromEntries(
    text
      .split("\n")
      .filter((line) => line.trim())
      .map((line) => {
        const [key, ...value] = line.split("=");
        return [key.trim(), value.join("=").trim()];
      }),
  );

/** `--config` rejects a value that contains an equals sign, so a second command sets those. */
function createCommand({ topic, partitions, configs }) {
  const name = `--topic ${shell(topic || "NAME")}`;
  const pairs = Object.entries(parse(configs));
  const { now = [], later } = Object.groupBy(pairs, ([, value]) => (value.includes("=") ? "later" : "now"));
  const options = now.map((pair) => ` --config ${shell(pair.join("="))}`).join("");
  const create = topicsCommand(`--create ${name} --partitions ${shell(partitions)}${options}`);
  return later ? `${create} && ${configsCommand(name, Object.fromEntries(later))}` : create;
}

export const CreateTopic = () => html`<${Action}
  label="Create a topic"
  title="Create a topic"
  verb="Create"
  fields=${[
    { name: "topic", label: "Name" },
    { name: "partitions", label: "Partitions", type: "number", min: 1, value: "3" },
    { name: "configs", label: "Settings", rows: 3, required: false, hint: "Optional. One key=value per line." },
  ]}
  command=${createCommand}
  run=${async ({ topic, partitions, configs }) => {
    await change("create-topic", { topic: topic.trim(), partitions: Number(partitions), configs: parse(configs) });
    location.hash = to("topics", topic.trim());
    return `Created topic ${topic}.`;
  }}
/>`;

export const AddPartitions = ({ topic, count }) => html`<${Action}
  label="Add partitions"
  title=${`Add partitions to ${topic}`}
  lead=${`The topic has ${plural(count, "partition")}. Partitions cannot be removed, and new records of a key can go to another partition than its earlier ones.`}
  fields=${[{ name: "partitions", label: "New total", type: "number", min: count + 1, value: String(count + 1) }]}
  command=${({ partitions }) => topicsCommand(`--alter --topic ${exactly(topic)} --partitions ${shell(partitions)}`)}
  run=${async ({ partitions }) => {
    await change("add-partitions", { topic, partitions: Number(partitions) });
    return `Topic ${topic} has ${partitions} partitions.`;
  }}
/>`;

function emptyCommand(topic, count) {
  const partitions = `seq -f ${shell(`{"topic": "${topic}", "partition": %g, "offset": -1}`)} 0 ${count - 1} | paste -sd, -`;
  return `printf '{"version": 1, "partitions": [%s]}' "$(${partitions})" | bin/kafka-delete-records.sh --bootstrap-server ${server()} --offset-json-file /dev/stdin`;
}

export const EmptyTopic = ({ topic, count }) => html`<${Action}
  label="Empty topic"
  title=${`Empty topic ${topic}`}
  lead="All its records are deleted, also those that groups have not read. If the cluster keeps deleted records (undo.retention.ms), you can restore them under Topics during that time."
  confirm=${topic}
  command=${() => emptyCommand(topic, count)}
  run=${async () => {
    await change("empty-topic", { topic });
    location.hash = to("topics", topic);
    return `Deleted the records of ${topic}.`;
  }}
/>`;

export const DeleteTopic = ({ topic }) => html`<${Action}
  label="Delete topic"
  title=${`Delete topic ${topic}`}
  lead="Its records are deleted. If the cluster keeps deleted topics (undo.retention.ms), you can undelete it under Topics during that time."
  confirm=${topic}
  command=${() => topicsCommand(`--delete --topic ${exactly(topic)}`)}
  run=${async () => {
    await change("delete-topic", { topic });
    location.hash = to("topics");
    return `Deleted topic ${topic}.`;
  }}
/>`;

export const Undelete = ({ deleted: { name, topicId } }) => html`<${Action}
  label="Undelete"
  title=${`Undelete topic ${name}`}
  lead="It returns with its records, its settings and the offsets of its groups."
  fields=${[{ name: "as", label: "Name", value: name, hint: "Choose another name if this one is in use again." }]}
  command=${({ as }) => undoCommand("undelete", topicId, as === name ? "" : ` --as ${shell(as)}`)}
  run=${async ({ as }) => {
    const { warnings } = await change("undelete-topic", { topic: topicId, as });
    return [`Undeleted topic ${as}.`, ...warnings].join(" ");
  }}
/>`;

export const RestoreRecords = ({ topic }) => html`<${Action}
  label="Restore"
  title=${`Restore the deleted records of ${topic}`}
  lead="Groups keep their offsets, so reset those that should read the records."
  command=${() => undoCommand("restore-records", topic)}
  run=${async () => {
    await change("restore-records", { topic });
    return `Restored the records of ${topic}.`;
  }}
/>`;

function configure(topic, configsOf, done) {
  return {
    command: (values) => configsCommand(`--topic ${shell(topic)}`, configsOf(values)),
    async run(values) {
      await change("configure-topic", { topic, configs: configsOf(values) });
      return done;
    },
  };
}

/** A change of these can delete records. */
const RETENTION = /^(retention\.(ms|bytes)|cleanup\.policy)$/;

export const EditSetting = ({ topic, setting }) => html`<${Action}
  label="Edit"
  title=${`Edit ${setting.name}`}
  verb="Save"
  lead=${`${RETENTION.test(setting.name) ? `This change can delete records of ${topic}. ` : ""}${setting.documentation?.replace(/<[^>]*>/g, "") ?? ""}`}
  fields=${[
    {
      name: "value",
      label: "Value",
      value: setting.value ?? "",
      required: setting.isSecret && !setting.isOverride,
      hint: "An empty value selects the default.",
    },
  ]}
  confirm=${RETENTION.test(setting.name) ? topic : undefined}
  ...${configure(topic, ({ value }) => ({ [setting.name]: value.trim() || null }), `Changed ${setting.name}.`)}
/>`;

export const EnableTable = ({ topic }) => html`<${Action}
  label="Turn on the table"
  title=${`Turn on the table of ${topic}`}
  lead="Each record becomes a row of an Iceberg table. The formats cannot be changed later."
  fields=${["key", "value"].map((part) => ({
    name: part,
    label: `Format of the ${part}s`,
    value: part === "key" ? "string" : "json",
    options: FORMATS,
  }))}
  ...${configure(
    topic,
    ({ key, value }) => ({ "table.enable": "true", "table.key.format": key, "table.value.format": value }),
    `Turned on the table of ${topic}.`,
  )}
/>`;

const FORMATS = [
  ["json", "JSON"],
  ["string", "Text"],
  ["raw", "Bytes"],
  ["avro", "Avro, with a schema ID"],
  ["protobuf", "Protobuf, with a schema ID"],
  ["jsonschema", "JSON, with a schema ID"],
];
