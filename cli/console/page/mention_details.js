// The second model and the terminology that give each mention its assertion and its code.

import { element, field, fold, row, select, textBox } from "./elements.js";
import { uploadInput } from "./public_tables.js";

// The choice stays while the user moves between the tabs.
const chosen = { assertion: "", codes: "" };

/** Returns the form, and a function that gives the fields of a request. */
export function mentionDetails({ run, task }, adapters) {
  if (task !== "extraction") return { view: null, request: () => ({}) };
  const judges = adapters.filter((one) => one.has_assertions && one.run !== run).map((one) => one.run);
  if (!judges.includes(chosen.assertion)) chosen.assertion = "";
  const failures = element("div");
  const path = textBox("codes", { value: chosen.codes, placeholder: "/data/terms.csv", oninput: () => (chosen.codes = path.value.trim()) });
  const file = uploadInput("terminology", failures, (stored) => (path.value = chosen.codes = stored));
  const view = fold("Assertions and codes",
    field("Second model for assertions", select("assertion", [["", "None"], ...judges], chosen.assertion, (name) => (chosen.assertion = name)),
      "A run that has learned whether a mention is negated, past and so on."),
    row(field("Upload a terminology", file), field("or name its file or folder", path)), failures);
  view.open = Boolean(chosen.assertion || chosen.codes);
  return { view, request: () => ({ ...chosen }) };
}
