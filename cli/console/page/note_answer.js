// One pasted note, with the answer, facts or labels of the base model beside those of the fine-tuned one.

import { action, busy, element, field, fieldError, fill, fold, hint, named, percent, problem, row, table, warning } from "./elements.js";
import { markedText } from "./marked_text.js";
import { shares } from "./note_source.js";
import { post, runPath } from "./server.js";
import { tasks } from "./tasks.js";
import { writtenAnswerView } from "./written_answers.js";

function factsView(text, facts, kinds, title) {
  const hasCodes = facts.some((fact) => "code" in fact);
  const columns = [{ name: "Kind" }, { name: "Value", css: "text" }, { name: "Assertion" }, ...(hasCodes ? [{ name: "Code", css: "text" }] : []),
    { name: "Confidence", css: "number" }];
  const cells = (fact) => [fact.kind, fact.value, fact.assertion, ...(hasCodes ? [fact.code === null ? "" : `${fact.code} (${fact.term})`] : []),
    percent(fact.confidence)];
  return [markedText(text, facts.filter((fact) => fact.in_note), kinds), facts.length === 0 ? hint("It has found no facts.")
    : fold(`Facts with their confidence (${facts.length})`,
      table(columns, facts.map(cells), { class: "rows", "aria-label": `${title}: facts` }))];
}

/** A field with several values has a list, and any other one sentence. Older models have neither. */
function evidenceView(found, column) {
  const all = Array.isArray(found[column]) ? found[column] : [{ text: found[column], begin: found[`${column}_begin`] }];
  return column in found && all.map(({ value, text, begin }) => element("p", { class: "passage user-text" }, value && `${value}: `,
    begin === null ? text : [element("mark", { class: "k0" }, text), ` (from character ${begin})`]));
}

function labelsView(found, { labels, label_names: names, fields }) {
  const mostValues = fields.length > 0 ? 3 : 50;
  const partsOf = (column, prefix) => {
    const nameOf = (value) => (names.length > 0 ? `${value} (${names[labels.indexOf(prefix + value)]})` : value);
    const all = labels.filter((label) => label.startsWith(prefix)).map((label) => [label.slice(prefix.length), found[`p_${label}`]]).sort(([, a], [, b]) => b - a);
    return { value: [found[column]].flat().filter((one) => one !== null).map(nameOf).join(", ") || "None of the labels",
      evidence: evidenceView(found, prefix ? `${column}_evidence` : "evidence"),
      likeliest: [shares(all.slice(0, mostValues).map(([value, share]) => [nameOf(value), share, percent(share)])),
        fields.length === 0 && all.length > mostValues && hint(`These are the likeliest of ${all.length}.`)] };
  };
  if (fields.length === 0) {
    const { value, evidence, likeliest } = partsOf("label", "");
    return [element("p", { class: "figure user-text" }, value), evidence, likeliest];
  }
  const cells = (name) => {
    const { value, evidence, likeliest } = partsOf(name, `${name}=`);
    return [named(name), element("strong", { class: "user-text" }, value), evidence, likeliest];
  };
  return table([{ name: "Field" }, { name: "Value" }, { name: "Evidence", css: "long" }, { name: "Likeliest values", css: "long" }], fields.map(cells), { class: "rows of-fields", "aria-label": "Fields" });
}

/** The note stays for another run, but only in memory, because a browser writes its history and storage to disk. */
let pastedNote = "";

export function noteView({ run, task, has_head: hasHead }, details) {
  const box = element("textarea", { name: "note", spellcheck: "false", oninput: () => (pastedNote = box.value) }, pastedNote);
  const [sides, failures] = [element("div", { class: "beside", "aria-live": "polite" }), element("div")];
  const answer = async (text, base, title) => {
    const { columns, rows, warnings, parts, ...names } = await post(runPath(run, "/answer"), { text, base, ...details.request() });
    const found = rows.map((cells) => Object.fromEntries(cells.map((cell, i) => [columns[i], cell])));
    if (task === "generation") return [writtenAnswerView(found[0], parts), warnings.map(warning)];
    return [names.kinds.length > 0 ? factsView(text, found, names.kinds, title) : labelsView(found[0], names), warnings.map(warning)];
  };
  const ask = async () => {
    const text = box.value;
    if (!text.trim()) throw fieldError(box, "Paste a note first.");
    // An encoder has no answer without its head.
    const models = [["Base model", true], ["Fine-tuned", false]].filter(([, base]) => !(base && hasHead))
      .map(([title, base]) => ({ title, base, place: element("div", {}, busy("Reading ...")) }));
    fill(sides, models.map(({ title, place }) => element("section", {}, element("h2", {}, title), place)));
    // Each uses all of the machine, so the fine-tuned one goes first.
    for (const { title, base, place } of models.reverse()) fill(place, await answer(text, base, title).catch(problem));
  };
  return [field("Paste a note", box, "It is not stored."), details.view,
    row(action(tasks[task].action, ask, failures, { class: "main" })), failures, sides];
}
