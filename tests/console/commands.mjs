// SPDX-License-Identifier: Apache-2.0
// Copies the commands that the console of an empty, secured cluster offers, and runs them in a shell. The console itself changes nothing.
//   node commands.mjs https://localhost:8443 DIRECTORY SOURCE SOURCE_CONSOLE kafka|freshet [SCREENSHOT DIRECTORY]
// DIRECTORY has bin, client.properties and source.properties. SecuredConsoleST prepares it and the source of a link.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { behindAPath, fill, launch, logIn, open } from "./browser.mjs";

const [, , home, cwd, source, sourceConsole, tools, pictures] = process.argv;
const NEW_PASSWORD = " a [$ec\\ret], é😀 "; // SecuredConsoleST authenticates with it
const GROUP = "my-group";
const ODD = `it's "$odd" & more`;
const browser = await launch();
const problems = [];
const page = await open(browser, "light", problems);
await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
page.setDefaultTimeout(60_000);
const dialog = page.getByRole("dialog");
let ran = 0;

async function go(route) {
  await page.goto(`${home}/#/${route}`);
  await page.reload();
}

/** A consumer runs until it has printed `until`. A command with `rejection` must reach the cluster and fail with that message. */
async function run(text, { input, until, rejection, edit = (same) => same } = {}) {
  const stdio = [input ? "pipe" : "ignore", "pipe", "pipe"]; // a write fails if the shell has already exited
  const shell = spawn("bash", ["-c", edit(text)], { cwd, stdio, detached: true, env: { ...process.env, PASSWORD: NEW_PASSWORD } });
  const stop = () => process.kill(-shell.pid);
  const timer = setTimeout(stop, 90_000);
  let output = "";
  const collect = (data) => {
    const isDone = until?.test(output);
    output += data;
    if (!isDone && until?.test(output)) stop();
  };
  shell.stdout.on("data", collect);
  shell.stderr.on("data", collect);
  shell.stdin?.end(input);
  const [code] = await once(shell, "close");
  clearTimeout(timer);
  console.log(`$ ${text}\n${output.slice(0, 400)}`);
  const isGood = (until ?? rejection)?.test(output) ?? code === 0;
  if (!isGood || /Exception|^Error|deprecated/m.test(output)) problems.push(`${text}: ${output}`);
  ran++;
}

async function copy(within, hasText) {
  const command = within.locator(".command", { hasText }).first();
  await command.waitFor({ state: "attached" });
  await command.evaluate((element) => element.closest("details")?.setAttribute("open", ""));
  await command.getByRole("button").click();
  await command.getByText("Copied").waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}

async function offered(route, words, options) {
  await go(route);
  await run(await copy(page, words), options);
}

async function inDialog(route, title, values = {}, options = {}) {
  await go(route);
  if (options.filter) await page.getByLabel("Filter", { exact: true }).fill(options.filter);
  await page.getByRole("button", { name: title }).first().click();
  await fill(dialog, values);
  if (pictures && options.picture) await page.screenshot({ path: `${pictures}/${options.picture}.png` });
  await run(await copy(dialog, "bin/"), options);
}

async function shows(route, hasText) {
  await go(route);
  await page.locator("main", { hasText }).waitFor();
}

/** Changes a response, so that the console offers a command for which this cluster gives no reason. */
const extend = (path, change) =>
  page.route(`**/api/${path}`, async (route) => {
    const json = await (await route.fetch()).json();
    change(json);
    await route.fulfill({ json });
  });

async function firstRecord() {
  await offered("overview", "--create");
  await offered("topics/hello", "console-producer", { input: "first\n" });
}

async function topicsAndGroups() {
  await offered("groups", "console-consumer", { until: /first/ }); // only while there is no group
  await offered("topics/hello/records", "console-consumer", { until: /first/ });
  await inDialog(`groups/${GROUP}`, "Reset offsets of");
  await inDialog(`groups/${GROUP}`, "Delete group");
  await inDialog("topics", "Create a topic", { Name: "a.b", Settings: 'cleanup.policy=compact,delete\ntable.column.types="b=c":json' });
  await inDialog("topics/a.b", "Add partitions to");
  await inDialog("topics/a.b/settings", "Edit cleanup.policy", { Value: "delete,compact" }, { filter: "cleanup.policy" });
  const types = '"é[0]":json';
  await inDialog("topics/a.b/settings", "Edit table.column.types", { Value: types }, { filter: "table.column.types" });
  await shows("topics/a.b/settings", types);
  await inDialog("topics/a.b", "Delete topic");
  await inDialog("topics", "Undelete topic", { Name: "back" });
  await inDialog("topics/hello", "Empty topic");
  await inDialog("topics", "Restore the deleted records");
}

async function access() {
  await inDialog("access", "Add a user", { User: "joiner" });
  for (const [prefix, rejection] of [["unset PASSWORD", /not set/], ["PASSWORD=$'Gr\\xfcn'", /iconv/]]) {
    await inDialog("access", "Add a user", { User: "joiner" }, { edit: (text) => `${prefix}; ${text}`, rejection });
  }
  await inDialog("access", "Add a user", { User: "o'neil $x" }, { picture: "password" });
  await inDialog("access", "Delete the password of o'neil $x");
  await inDialog("access", "Add an ACL", { Principal: `User:${ODD}`, Operation: "DESCRIBE_CONFIGS", "Resource name": "*" });
  await inDialog("access", `for User:${ODD}`);
  await offered("access", "producer_byte_rate");
  await shows("access", /There are no ALLOW ACLs.*my-client/s);
}

async function cluster() {
  await offered("overview", "freshet status");
  await offered("overview", "broker list");
  await offered("storage", "fsck");
  await offered("cost", "freshet cost");
  await extend("console", (features) => (features.brokers = 2));
  await extend("brokers/1", ({ summary }) => (summary.isDrained = true));
  await inDialog("brokers/1", "Cancel the drain");
  writeFileSync(`${cwd}/schema.avsc`, '"string"');
  await inDialog("schemas", "Register a schema", { Subject: `-${ODD}` });
}

async function tables() {
  await inDialog("topics/hello/table", "Turn on the table", { "Format of the values": "string" });
  await shows("topics/hello/table", /published/);
  await extend("tables/hello", (json) => {
    json.details.wrongColumns = [{ column: "value", presentType: "long", rightType: "string" }];
    json.details.rewriteCommand = "bin/freshet table rewrite --topic hello";
    json.details.readers.convertCommand = "bin/freshet table convert --topic hello";
  });
  await offered("topics/hello/table", "table info");
  await offered("topics/hello/table", "table convert", { rejection: /is append-only/ });
  await offered("topics/hello/table", "table rewrite");
}

async function links() {
  await offered("links", "link create", { edit: (text) => text.replace("HOST:PORT", source) });
  await offered("links", "link add", { edit: (text) => `${text.replace("orders", "shop")} --groups shop-app --acls` });
  await inDialog("access", "on TOPIC shop-linked for User:eve");
  await offered("links", "kafka-acls.sh");
  await offered("links", "link check", { rejection: /source +passed/ });
  const check = await copy(page, "link check");
  await run(`${check.replace("link check", "link switch")} --quiet-period 1s --accept access,groups`);
  await offered("links", "link finish", { edit: (text) => `${text} --accept groups` }); // the group never moves
}

async function behindAProxy() {
  const proxy = await behindAPath(sourceConsole);
  try {
    await page.goto(`http://127.0.0.1:${proxy.address().port}/some/path/#/storage`);
    await logIn(page, "admin", "admins secret");
    await run(await copy(page, "/some/path"));
  } finally {
    proxy.close();
    proxy.closeAllConnections();
  }
}

try {
  await go("overview");
  await logIn(page, "admin", "admins secret");
  const parts = { kafka: [topicsAndGroups, access], freshet: [cluster, tables, links, behindAProxy] };
  for (const part of [firstRecord, ...parts[tools]]) await part();
} catch (error) {
  console.log(await page.locator("body").innerText(), problems);
  throw error;
} finally {
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await browser.close();
}
// A page reloads its topic or group after a command has deleted it.
assert.deepEqual(problems.filter((problem) => !/status of 404/.test(problem)), []);
console.log(`commands passed: ${ran}`);
