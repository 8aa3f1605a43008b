// Any setting of a configuration, with the help, range and choices that the program's table has for it.

import { button, element, field, fieldError, problemBeside } from "./elements.js";
import { get } from "./server.js";

/** What the wizard asks for itself, or what stands in other places of the file. */
const elsewhere = new Set(["run.name", "task.type", "task.names", "run.rounds", "model.path", "training.effort", "privacy.epsilon", "privacy.patients", "privacy.budget", "encryption.oracle", "encryption.backend", "head.tokens"]);
const sections = ["run", "task", "head", "adapter", "training", "privacy", "evaluation", "encryption", "secagg", "aggregation", "federation"];

const settingsOf = ({ properties }) => new Map(sections.flatMap((section) =>
  Object.entries(properties[section]?.properties ?? {}).map(([key, rule]) => [`${section}.${key}`, rule]))
  .filter(([key]) => !elsewhere.has(key)));

const isBasic = (rule) => Number(rule["x-basic"] === true);

/** A box, or a list of choices, as the setting's rule has it. */
function inputFor(key, rule, value, changed) {
  const choices = rule.type === "boolean" ? ["true", "false"] : rule.enum;
  const act = { "data-names": key, onchange: (event) => changed(event.target.value.trim()) };
  if (!choices) return element("input", { value, autocomplete: "off", ...act });
  return element("select", act, ["", ...choices].map((one) => element("option", { selected: one === value }, one)));
}

function unknownSetting(key, isAsked, known) {
  if (isAsked) return `${key} has a field of its own; empty this box.`;
  const beginning = key.split(".").at(-1).slice(0, 5);
  const similar = known.filter((one) => one.split(".")[1].startsWith(beginning));
  const likeliest = similar.find((one) => key.startsWith(one.split(".")[0])) ?? similar[0];
  return `There is no setting ${key}; choose one from the list${likeliest ? `, such as ${likeliest}` : ""}, or empty this box.`;
}

const mistypedBox = (part) => part.querySelector("input[list=settings]:invalid");
export const hasMistypedSetting = (part) => mistypedBox(part) !== null;

/** Throws if a settingsForm within `part` holds a mistyped key, which must not pass for a setting that was made. */
export function checkSettings(part) {
  const box = mistypedBox(part);
  if (!box) return;
  box.dispatchEvent(new Event("input")); // This removes the same message.
  throw fieldError(box, box.validationMessage);
}

/** Changes `chosen`, from keys to values, and calls `changed`. The page has questions of its own for the keys in `asked`. */
export function settingsForm(chosen, changed, asked = []) {
  const list = element("div");
  const form = element("details", { open: Object.keys(chosen).some((key) => !elsewhere.has(key)) }, element("summary", {}, "More settings"));
  let rules = new Map();
  const show = () => list.replaceChildren(...Object.keys(chosen).filter((key) => rules.has(key)).map((key) => {
    const rule = rules.get(key);
    const input = inputFor(key, rule, chosen[key], (value) => {
      chosen[key] = value;
      changed();
    });
    return element("div", {}, field(key, input, ` ${rule.description}`), button("Leave it out", () => {
      delete chosen[key];
      show();
      changed();
    }));
  }));
  const name = element("input", { list: "settings", autocomplete: "off", class: "wide", placeholder: "training.learning_rate", onchange: async () => {
    await loaded;
    const key = name.value.trim();
    const wasMistyped = !name.validity.valid;
    const isMistyped = key !== "" && !rules.has(key);
    name.setCustomValidity(isMistyped ? unknownSetting(key, elsewhere.has(key) || asked.includes(key), [...rules.keys()]) : "");
    if (isMistyped) {
      problemBeside(name, name.validationMessage);
    } else if (key) {
      chosen[key] ??= "";
      name.value = "";
      show();
    }
    if (isMistyped || wasMistyped) changed();
  } });
  form.append(field("Setting", name), element("datalist", { id: "settings" }), list);
  const loaded = get("/api/settings").then((schema) => {
    rules = settingsOf(schema);
    for (const key of asked) rules.delete(key);
    form.querySelector("datalist").append(...[...rules].sort(([, a], [, b]) => isBasic(b) - isBasic(a))
      .map(([key, rule]) => element("option", { value: key }, isBasic(rule) ? "basic" : "")));
    show();
  }, () => {});
  return form;
}
