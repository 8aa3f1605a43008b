// The second file of a source: a registry or billing table, its columns of labels, and its join with the notes.

import { button, checkbox, choice, element, field, fields, fold, hint, listIn, named, paragraph, row, select, table, textBox, whole } from "./elements.js";
import { uploadInput } from "./public_tables.js";

export const registryOptions = ["label_file", "case", "within", "date", "where", "uncoded"];
/** Returns the reading options for another registry, or for none. */
export const withRegistry = (path) => ({ label_file: path, label: "", case: "", within: "", date: "", uncoded: "" });

const typed = (name, value, placeholder, changed) => textBox(name, { value, placeholder, onchange: (event) => changed(event.target.value.trim()) });

function registryFile({ label_file: path }, set) {
  if (path) return row(element("strong", {}, named(path)), button("Remove the registry", () => set(withRegistry(""))));
  const failures = element("div");
  return [fields(field("Upload a registry or billing table", uploadInput("registry", failures, (stored) => set(withRegistry(stored)))),
    field("or name its file", typed("label_file", "", "/data/registry.csv", (value) => set(withRegistry(value))))), failures];
}

function labelColumns(columns, label, set) {
  const boxes = columns.map((value, i) => checkbox({ name: `field-${i}`, value, checked: `,${label},`.includes(`,${value},`),
    onchange: () => set({ label: boxes.filter((box) => box.checked).map((box) => box.value).join(",") }) }));
  return row(boxes.map((box) => choice(box, named(box.value))));
}

/** An option such as NOTES=TABLE names a column of each file. */
function columnPair(key, reading, set, sides) {
  const parts = (reading[key] ?? "").split("=");
  const lists = sides.map(([, options], i) => select(`${key}-${i}`, [["", "Recognised by its name"], ...options], parts[i] ?? "", () => {
    const [left, right = ""] = lists.map((list) => list.value);
    const isSingle = key === "case" ? !right || ["", "note", "patient"].includes(left) : !left && !right;
    set({ [key]: isSingle ? left : `${left}=${right}` });
  }));
  return lists.map((list, i) => field(sides[i][0], list));
}

function caseChoices(reading, columns, ofRegistry, set) {
  const dates = (names) => names.flatMap((name) => [name, [`${name}:dmy`, `${name}, day first`], [`${name}:mdy`, `${name}, month first`]]);
  const hasColumn = reading.label_file && !["", "note", "patient"].includes(reading.case ?? "");
  return fields(columnPair("case", reading, set, [["What is one case?", [["note", "A note"], ["patient", "A patient"], ...columns]],
    ...(hasColumn ? [["The same ID in the registry", ofRegistry]] : [])]),
  Boolean(reading.label_file) && field("Only notes within so many days", typed("within", reading.within, "30, or before,after: 7,90",
    (within) => set({ within, date: within && reading.date }))),
  Boolean(reading.within) && columnPair("date", reading, set, [["Date of a note", dates(columns)], ["Date of a case", dates(ofRegistry)]]));
}

function noteType({ where = [] }, columns, set) {
  const changed = () => set({ where: column.value ? listIn(values.value).map((value) => `${column.value}=${value}`) : [] });
  const column = select("where-column", [["", "Take all notes"], ...columns], where[0]?.split("=")[0], () => values.value && changed());
  const values = typed("where", where.map((rule) => rule.slice(rule.indexOf("=") + 1)).join(", "), "pathology, radiology", () => column.value && changed());
  return fields(field("Choose notes by a column", column), field("with one of these values", values));
}

/** Asks what a blank means. `unknown` and `none` are the texts of the two choices. */
export function uncodedQuestion(question, { unknown, none }, reading, set) {
  const answer = (value, text) => choice(element("input", { type: "radio", name: "uncoded", value, checked: reading.uncoded === value, onchange: () => set({ uncoded: value }) }), text);
  return element("form", {}, paragraph(`${question} What does that mean?`), answer("unknown", unknown), answer("none", none));
}

function joinView({ join, fields: counts, uncoded }, reading, set) {
  const numbers = ["Values", "Cases without a value", "Cases with several"].map((name) => ({ name, css: "number" }));
  return [join.map((text) => element("p", { class: "user-text" }, `${text[0].toUpperCase()}${text.slice(1)}.`)),
    counts.length > 0 && table([{ name: "Field" }, ...numbers], counts.map(({ name, values, blank, several }) => [named(name), ...[values, blank, several].map(whole)]), { "aria-label": "Fields" }),
    uncoded > 0 && uncodedQuestion(`Cases without any label: ${whole(uncoded)}.`,
      { unknown: "They are not coded yet, so leave them out.", none: "No code applies, so teach that." }, reading, set)];
}

/** `summary` is the answer of /api/notes/summary, and `set` takes the reading options that have changed. */
export function registryView({ reading, columns, registry: place, isInference }, summary, set) {
  const ofRegistry = summary.label_columns ?? [];
  const cases = [caseChoices(reading, columns, ofRegistry, set), columns.length > 0 && noteType(reading, columns, set)];
  const offered = reading.label_file ? ofRegistry : columns;
  const labels = offered.length > 0 && [hint(isInference ? "Choose the columns with known labels, if there are any."
    : "Choose the columns to learn. Several columns are fields of one model, which must be an encoder."),
  labelColumns(offered, reading.label || summary.fields?.label, set)];
  const own = fold("Several fields, cases and types of notes", labels, cases);
  own.open = place.querySelector("details")?.open;
  return element("fieldset", {}, element("legend", {}, "Registry and cases (optional)"), registryFile(reading, set),
    reading.label_file ? [labels, cases] : own,
    summary.cases && joinView(summary.cases, reading, set));
}
