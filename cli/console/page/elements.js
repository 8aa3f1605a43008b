// Makes elements. Text is always text: nothing here reads markup, whatever a name contains.

import { inFormWords } from "./form_words.js";

/** element("a", {href: "#/", onclick: f}, "text", other) */
export function element(tag, attributes = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) made.addEventListener(name.slice(2), value);
    else if (value === true) made.setAttribute(name, "");
    else if (value !== false && value !== null && value !== undefined) made.setAttribute(name, value);
  }
  return fill(made, children);
}

/** Replaces the children of `place`. Lists are flattened, and null, undefined and false are left out. */
export function fill(place, ...children) {
  place.replaceChildren(...children.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false));
  return place;
}

export const paragraph = (...children) => element("p", {}, children);
export const hint = (...children) => element("p", { class: "soft" }, children);
export const busy = (text) => element("p", { role: "status", class: "soft" }, text);
export const warning = (text) => element("p", { class: "notice warn user-text" }, `Warning: ${text}`);
export const row = (...children) => element("div", { class: "row" }, children);
export const fields = (...children) => element("div", { class: "fields" }, children);
export const card = (title, ...children) => element("section", { class: "card" }, element("h2", { class: "user-text" }, title), children);
export const fold = (title, ...children) => element("details", {}, element("summary", {}, title), children);
export const link = (text, href, attributes = {}) => element("a", { class: "button", href, ...attributes }, text);
export const newTab = (text, href, attributes = {}) => element("a", { href, target: "_blank", rel: "noopener", ...attributes }, text);
export const pageOf = (...parts) => `#/${parts.map(encodeURIComponent).join("/")}`;
export const textBox = (name, attributes = {}) => element("input", { name, autocomplete: "off", ...attributes });
export const checkbox = (attributes = {}) => element("input", { type: "checkbox", ...attributes });
export const choice = (input, ...text) => element("label", { class: "choice" }, input, element("span", {}, text));
export const listIn = (text) => text.split(",").map((one) => one.trim()).filter(Boolean);
/** Takes a comma for a decimal point, unless it may separate thousands. */
export const decimal = (text) => text.trim().replace(/^(\d+),(\d\d?)$/, "$1.$2");

/** Each option is a text, or a pair of a value and its text. */
export function select(name, options, chosen, changed = () => {}) {
  const pairs = options.map((option) => (Array.isArray(option) ? option : [option, option]));
  return element("select", { name, onchange: (event) => changed(event.target.value) },
    pairs.map(([value, text]) => element("option", { value, selected: value === chosen }, text)));
}

/** Returns a button that is disabled while `act` runs, and that shows its error as showProblem does. */
export function action(text, act, failures, attributes = {}) {
  const made = button(text, async () => {
    const hadFocus = document.activeElement === made;
    made.disabled = true;
    clearProblem(failures);
    try {
      await act();
    } catch (error) {
      showProblem(error, failures).scrollIntoView({ block: "nearest" });
    }
    made.disabled = false;
    if (hadFocus && document.activeElement === document.body) made.focus({ preventScroll: true });
  }, attributes);
  return made;
}

/** Asks before something that cannot be undone, and resolves to the answer. */
export const confirmed = (question, consequence, verb) => new Promise((resolve) => {
  const dialog = element("dialog", { "aria-label": question }, element("h2", { class: "user-text" }, question), paragraph(consequence),
    row(button("Cancel", () => dialog.close()), button(`Yes, ${verb}`, () => dialog.close("yes"), { class: "danger" })));
  dialog.onclose = () => {
    dialog.remove();
    resolve(dialog.returnValue === "yes");
  };
  document.getElementById("page").append(dialog);
  dialog.showModal();
});

/** Returns a part of the page that is redrawn only when what it shows has changed, so that focus and open parts stay. */
export function part(attributes = {}) {
  const place = element("div", attributes);
  let last = null;
  const draw = (shown, make) => {
    const key = JSON.stringify(shown);
    if (key === last) return;
    last = key;
    const hadFocus = place.contains(document.activeElement);
    fill(place, make(shown));
    if (hadFocus) place.querySelector("button, a, input, select")?.focus({ preventScroll: true });
  };
  return { place, draw };
}

/** Calls `refresh` repeatedly while the returned element, which shows its errors, is on the page. */
export function polling(refresh, milliseconds) {
  const failures = element("div");
  const again = async () => {
    if (!failures.isConnected) return;
    if (!document.hidden) await refresh().then(() => fill(failures), (error) => fill(failures, problem(error)));
    setTimeout(again, milliseconds);
  };
  setTimeout(again);
  return failures;
}

export const button = (text, act, attributes = {}) => element("button", { type: "button", onclick: act, ...attributes }, text);

/** A label around its input, so that both are one to a screen reader. */
export const field = (text, input, help) =>
  element("label", {}, text, input, help ? element("span", { class: "soft" }, help) : null);

export const problem = (error) => element("p", { class: "error", role: "alert" }, error.message ?? String(error));

/** Shows a message beside an input until that is changed. Returns its element, and a function that removes it. */
export function problemBeside(input, text) {
  const message = element("span", { class: "error beside-field", role: "alert" }, text);
  const remove = () => {
    message.remove();
    input.removeAttribute("aria-invalid");
  };
  const label = input.closest("label");
  if (label && !label.classList.contains("choice")) input.after(message);
  else (label ?? input).after(message);
  input.setAttribute("aria-invalid", "true");
  input.addEventListener("input", remove, { once: true });
  input.closest("details")?.setAttribute("open", "");
  return { message, remove };
}

/** An error of the page's own about one input, which showProblem puts beside it. */
export const fieldError = (input, text) => Object.assign(new Error(text), { input });

const problemsBesideFields = new WeakMap();

/** Removes what showProblem has shown for `failures`. */
export function clearProblem(failures) {
  problemsBesideFields.get(failures)?.remove();
  problemsBesideFields.delete(failures);
  fill(failures);
}

/** Shows an error in the form's words, beside the field that it is about, or else in `failures`. Returns its element. */
export function showProblem(error, failures) {
  clearProblem(failures);
  const { input, text } = error.input ? { input: error.input, text: error.message } : inFormWords(error.message ?? String(error), failures);
  if (!input) return fill(failures, problem(text));
  const shown = problemBeside(input, text);
  problemsBesideFields.set(failures, shown);
  return shown.message;
}

/** Returns a warning of the program in the words of the form around the element `near`. */
export const formWarning = (text, near) => warning(inFormWords(text, near).text);

export function table(columns, rows, attributes = {}) {
  const head = element("tr", {}, columns.map(({ name, css }) => element("th", { scope: "col", class: css }, name)));
  const body = rows.map((cells) => element("tr", {}, cells.map((cell, i) =>
    element("td", { class: columns[i].css, "data-label": columns[i].name }, cell))));
  return element("div", { class: "scroll", tabindex: "0", role: "region", "aria-label": attributes["aria-label"] ?? "Table" },
    element("table", attributes, element("thead", {}, head), element("tbody", {}, body)));
}

/** Returns the class of a column of texts: only long ones wrap. */
export const widthOf = (rows, column) => (rows.some((cells) => cells[column].length > 40) ? "long" : "short");

export const facts = (pairs) => element("dl", { class: "facts" },
  pairs.filter(([, value]) => value !== null).map(([name, value]) =>
    element("div", {}, element("dt", {}, name), element("dd", {}, value))));

export const number = (value, digits = 2) =>
  typeof value === "number" ? value.toFixed(digits) : value ?? "-";

export const percent = (share) => (typeof share === "number" ? `${(100 * share).toFixed(1)}\u00a0%` : "-");
export const whole = (value) => value.toLocaleString("en");
export const moment = (unixTime) => new Date(1000 * unixTime).toLocaleString([], { dateStyle: "medium", timeStyle: "short" });

export function duration(seconds) {
  if (typeof seconds !== "number") return null;
  if (seconds < 90) return `${Math.ceil(seconds)} s`;
  if (seconds < 5400) return `${Math.round(seconds / 60)} min`;
  return seconds < 172800 ? `${(seconds / 3600).toFixed(1)} h` : `${(seconds / 86400).toFixed(1)} days`;
}

export function bytes(count) {
  const units = ["B", "kB", "MB", "GB", "TB"];
  let unit = 0;
  for (; count >= 1000 && unit < units.length - 1; ++unit) count /= 1000;
  return `${unit === 0 ? count : count.toPrecision(3)} ${units[unit]}`;
}

/** A name that somebody chose, whatever it holds and however long it is. */
export function named(text) {
  const most = 60;
  const letters = [...text];
  const shown = letters.length > most ? `${letters.slice(0, most).join("")}…` : text;
  return element("span", { class: "user-text", title: shown === text ? null : letters.slice(0, 1000).join("") }, shown);
}

const kinds = { finished: "good", failed: "bad", damaged: "bad", interrupted: "warn", stopped: "warn",
  connected: "good", done: "good", "has the final adapter": "good",
  "not connected": "warn", awaited: "warn", revoked: "bad", expired: "bad" };
export const badge = (status) => element("span", { class: `badge ${kinds[status] ?? "soft"}` }, status);

/** Returns what follows an epsilon that relies on shared noise, given the text of the second epsilon. */
export const ifAllCollude = (second) => (second ? ` (${second} if all other hospitals collude)` : "");
