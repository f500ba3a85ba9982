// SPDX-License-Identifier: Apache-2.0
// The dialog in which every change is made.
import { useEffect, useRef, useState } from "preact/hooks";
import { DATA_CHANGED, ask, features, server } from "./api.js";
import { shell } from "./format.js";
import { Command, html } from "./parts.js";

export const change = (name, body) => ask(`changes/${name}`, undefined, "POST", body);

/** A value in a properties file that is read as Latin-1. */
const propertyValue = (text) =>
  text.replace(/[^ -~]|\\/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** The command that sets the configurations, and deletes those whose value is null. */
export function configsCommand(entity, configs) {
  const entries = Object.entries(configs);
  const set = entries.filter(([, value]) => value !== null);
  const deleted = entries.filter(([, value]) => value === null).map(([key]) => key);
  const pairs = set.map(([key, value]) => `${key}=${value.includes(",") ? `[${value}]` : value}`);
  const needsFile = set.some(([, value]) => /[[\]=]/.test(value)); // --add-config removes or misreads these
  return [
    needsFile && `printf '%s\\n' ${set.map(([key, value]) => shell(`${key}=${propertyValue(value)}`)).join(" ")} |`,
    `bin/kafka-configs.sh --bootstrap-server ${server()} --alter ${entity}`,
    set.length > 0 && (needsFile ? "--add-config-file /dev/stdin" : `--add-config ${shell(pairs.join(","))}`),
    deleted.length > 0 && `--delete-config ${shell(deleted.join(","))}`,
  ]
    .filter(Boolean)
    .join(" ");
}

/** A field is `{name, label, value, options, rows, hint, when, ...attributes}`. An option is a text or `[value, text]`. */
function Field({ field: { name, label, options, rows, hint, when, ...attributes }, value, onChange }) {
  const props = { required: true, ...attributes, value, onInput: (event) => onChange(event.currentTarget.value) };
  const choices = options?.map((option) => (Array.isArray(option) ? option : [option, option]));
  return html`<div>
    <label for=${`field-${name}`}>${label}</label>
    ${
      choices
        ? html`<select id=${`field-${name}`} ...${props}>${choices.map(([key, text]) => html`<option value=${key}>${text}</option>`)}</select>`
        : html`<${rows ? "textarea" : "input"} id=${`field-${name}`} rows=${rows} autocomplete="off" spellcheck="false" ...${props} />`
    }
    ${hint && html`<small>${hint}</small>`}
  </div>`;
}

/** A confirmation needs only the characters that the user can see. */
const seen = (name) => name.replace(/[\p{Z}\p{Cc}\p{Cf}]/gu, "");

function Dialog({ title, lead, fields = [], confirm, command, preview, verb, run, onClose }) {
  const dialog = useRef(null);
  const [values, setValues] = useState(Object.fromEntries(fields.map((field) => [field.name, field.value ?? ""])));
  const [typed, setTyped] = useState("");
  const [state, setState] = useState({});
  useEffect(() => dialog.current.showModal(), []);
  const needsPreview = preview && !state.previewed?.isAllowed;
  async function submit(event) {
    event.preventDefault();
    setState({ ...state, error: null, isBusy: true });
    try {
      if (needsPreview) {
        setState({ previewed: await preview.load(values) });
        return;
      }
      const done = await run(values, state.previewed);
      dispatchEvent(new Event(DATA_CHANGED));
      onClose(done ?? "Done.");
    } catch (error) {
      setState({ previewed: state.previewed, error: error.message });
    }
  }
  const edit = (name) => (value) => {
    setValues({ ...values, [name]: value });
    setState({});
  };
  const shown = fields.filter((field) => field.when?.(values) ?? true);
  return html`<dialog ref=${dialog} aria-labelledby="dialog-title" onClose=${() => onClose(null)}><form onSubmit=${submit}>
    <h2 id="dialog-title">${title}</h2>
    ${lead && html`<p>${lead}</p>`}
    <fieldset disabled=${state.isBusy}>
      ${shown.map((field) => html`<${Field} key=${field.name} field=${field} value=${values[field.name]} onChange=${edit(field.name)} />`)}
    </fieldset>
    ${state.previewed && preview.show(state.previewed)}
    ${confirm !== undefined && !needsPreview && html`<${Field} field=${{ name: "confirm", label: `To confirm, type ${confirm}` }} value=${typed} onChange=${setTyped} />`}
    ${state.error && html`<p class="notice bad" role="alert">${state.error}</p>`}
    <div><small>Command-line equivalent</small><${Command} text=${command(values)} /></div>
    <div class="buttons">
      <button type="submit" class=${confirm === undefined || needsPreview ? "first" : "danger"} disabled=${state.isBusy || (!needsPreview && confirm !== undefined && seen(typed) !== seen(confirm))}>${needsPreview ? preview.verb : verb}</button>
      <button type="button" onClick=${() => dialog.current.close()}>Cancel</button>
    </div>
  </form></dialog>`;
}

export const CHANGE_DONE = "freshet-change-done";

/**
 * A button that opens a dialog; nothing if the console is read-only.
 *
 * @param confirm the name that the user must type
 * @param preview `{verb, load, show}` of a step before the change, whose result must have `isAllowed`
 * @param run makes the change, and returns the message to show
 */
export function Action({ label, ...dialog }) {
  const [isOpen, setOpen] = useState(false);
  if (features.readOnlyReason) return null;
  const close = (done) => {
    setOpen(false);
    if (done) dispatchEvent(new CustomEvent(CHANGE_DONE, { detail: done }));
  };
  return html`<button type="button" aria-label=${dialog.title.startsWith(label) ? dialog.title : undefined} onClick=${() => setOpen(true)}>${label}</button>
    ${isOpen && html`<${Dialog} verb=${label} ...${dialog} onClose=${close} />`}`;
}
