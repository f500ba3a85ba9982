// SPDX-License-Identifier: Apache-2.0
// Who are you?
import { useState } from "preact/hooks";
import { VISITOR_CHANGED, ask } from "../api.js";
import { Page, html } from "../parts.js";

export function Login() {
  const [error, setError] = useState(null);
  const [isBusy, setBusy] = useState(false);
  async function logIn(event) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    setBusy(true);
    try {
      await ask("login", undefined, "POST", { user: form.get("user"), password: form.get("password") });
      dispatchEvent(new Event(VISITOR_CHANGED));
    } catch (failure) {
      setError(failure.message);
      setBusy(false);
    }
  }
  return html`<${Page} title="Log in" lead="Use the same user name and password as your Kafka client. The console shows only what that user is authorized to see.">
    <form class="login" onSubmit=${logIn}>
      <label>User <input name="user" autocomplete="username" autocapitalize="none" spellcheck="false" required autofocus /></label>
      <label>Password <input name="password" type="password" autocomplete="current-password" required /></label>
      <button type="submit" class="first" disabled=${isBusy}>Log in</button>
    </form>
    ${error && html`<p class="notice bad" role="alert">${error}</p>`}
  <//>`;
}
