// SPDX-License-Identifier: Apache-2.0
// The frame around all screens. Routes stand behind "#", so that no proxy and no server needs to know them.
import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { VISITOR_CHANGED, ask, setVisitor, visitor } from "./api.js";
import { html, to } from "./parts.js";
import { Access } from "./screens/access.js";
import { Clients } from "./screens/clients.js";
import { Cost } from "./screens/cost.js";
import { Failover } from "./screens/failover.js";
import { Group, Groups } from "./screens/groups.js";
import { Links } from "./screens/links.js";
import { Login } from "./screens/login.js";
import { Messages } from "./screens/messages.js";
import { Overview } from "./screens/overview.js";
import { Subject, Subjects } from "./screens/schemas.js";
import { Storage } from "./screens/storage.js";
import { Table, Tables } from "./screens/tables.js";
import { Topic, Topics } from "./screens/topics.js";

/** Those with a mark at the end are about the cluster as a whole, which not every user may see. */
const SCREENS = [
  ["overview", "Overview", Overview, undefined, true],
  ["topics", "Topics", Topics, Topic],
  ["messages", "Messages", Messages, Messages],
  ["groups", "Groups", Groups, Group],
  ["schemas", "Schemas", Subjects, Subject],
  ["tables", "Tables", Tables, Table],
  ["storage", "Storage", Storage, undefined, true],
  ["cost", "Cost", Cost, undefined, true],
  ["failover", "Failover", Failover, Failover, true],
  ["links", "Links", Links, undefined, true],
  ["clients", "Clients", Clients, undefined, true],
  ["access", "Access", Access, undefined, true],
];

function read(hash) {
  const [name = "overview", item] = hash
    .replace(/^#\/?/, "")
    .split("/")
    .filter(Boolean)
    .map((part) => {
      try {
        return decodeURIComponent(part);
      } catch {
        return part;
      }
    });
  return { name, item };
}

function remembered(name) {
  try {
    return localStorage.getItem(name) ?? "";
  } catch {
    return ""; // some browsers keep nothing for pages without a name of their own
  }
}

function Theme() {
  const [theme, setTheme] = useState(remembered("freshet-theme"));
  useEffect(() => {
    document.documentElement.dataset.theme = theme;
    try {
      localStorage.setItem("freshet-theme", theme);
    } catch {
      // as above
    }
  }, [theme]);
  return html`<label class="theme">Theme <select value=${theme} onChange=${(event) => setTheme(event.currentTarget.value)}>
    <option value="">System</option><option value="light">Light</option><option value="dark">Dark</option>
  </select></label>`;
}

/** Who has logged in, and the way out. */
function User() {
  if (!visitor.user) return null;
  async function logOut() {
    await ask("login", undefined, "DELETE").catch(() => {});
    dispatchEvent(new Event(VISITOR_CHANGED));
  }
  return html`<span class="user">${visitor.user.replace(/^User:/, "")} <button type="button" onClick=${logOut}>Log out</button></span>`;
}

function App() {
  const [route, setRoute] = useState(read(location.hash));
  const [known, setKnown] = useState(visitor);
  useEffect(() => {
    const again = async () => {
      setVisitor(await ask("login").catch(() => visitor));
      setKnown(visitor);
    };
    addEventListener(VISITOR_CHANGED, again);
    return () => removeEventListener(VISITOR_CHANGED, again);
  }, []);
  useEffect(() => {
    const follow = () => setRoute(read(location.hash));
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  const mustLogIn = known.isAsked && !known.user;
  const screens = mustLogIn ? [] : SCREENS.filter(([, , , , isOfCluster]) => !isOfCluster || known.seesCluster);
  const [name, title, Whole, One] = mustLogIn
    ? ["login", "Log in", Login]
    : (screens.find(([id]) => id === route.name) ?? screens[0]);
  const isOne = route.item !== undefined && One;
  useEffect(() => {
    document.title = `${isOne ? `${route.item} · ` : ""}${title} · Freshet`;
    scrollTo(0, 0);
    // Move the focus so that screen readers announce the new screen. They announce the first one anyway.
    if (document.activeElement !== document.body) document.getElementById("title")?.focus({ preventScroll: true });
  }, [name, route.item]);
  return html`
    <a class="skip" href="#main" onClick=${(event) => {
      event.preventDefault();
      document.getElementById("main").focus();
    }}>Skip to content</a>
    <header>
      <a class="brand" href=${to("overview")}><img src="ui/icon.svg" alt="" width="24" height="24" /> Freshet</a>
      <nav aria-label="Screens">${screens.map(
        ([id, text]) => html`<a href=${to(id)} aria-current=${id === name ? "page" : undefined}>${text}</a>`,
      )}</nav>
      <${User} />
      <${Theme} />
    </header>
    <main id="main" tabindex="-1" key=${`${name}/${route.item ?? ""}`}>${isOne ? html`<${One} name=${route.item} />` : html`<${Whole} />`}</main>
  `;
}

const root = document.getElementById("app");

/** Retries while the node reports that it is still starting. */
async function begin() {
  try {
    setVisitor(await ask("login"));
  } catch (error) {
    root.textContent = error.message;
    setTimeout(begin, 1000);
    return;
  }
  root.textContent = "";
  render(html`<${App} />`, root);
}
begin();
