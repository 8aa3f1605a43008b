// Chooses a source of notes, shows its first rows, and lets the user say which column is which.

import { action, busy, button, bytes, confirmed, element, field, fields, fill, fold, hint, listIn, named, paragraph, problem, row, select, table, textBox, warning, whole, widthOf } from "./elements.js";
import { markedText } from "./marked_text.js";
import { registryOptions, registryView, uncodedQuestion } from "./registry.js";
import { get, post, remove, upload } from "./server.js";

export const practiceNotes = "data/hospitals/lakeview.jsonl";
export const isInvented = (source) => source.path === practiceNotes;

const columnLabels = { text: "Column with the text", patient: "Column with the patient ID", label: "Column with the label", answer: "Column with the answer to write" };
const typed = "\n"; // This choice, which is no column's name, opens a box.
const withoutColumn = { patient: "None: protect each note on its own", label: "None" };

/** Offers an upload, the earlier uploads and a path. Calls `chosen` and `deleted` with a path. */
export function sourcePicker(chosen, deleted, multiple = false) {
  const [messages, list] = [element("div"), element("div")];
  const earlier = fold("Earlier uploads", list);
  const fail = (error) => fill(messages, problem(error));
  const erase = async ({ name, path }) => {
    if (!await confirmed(`Delete ${name}?`, "Runs and tables that read this file can no longer be continued or evaluated. Spent budget stays spent.", "delete")) return;
    await remove(`/api/notes/${encodeURIComponent(name)}`);
    deleted(path);
    await showUploads();
  };
  const showUploads = async () => {
    const { uploads } = await get("/api/notes");
    earlier.hidden = uploads.length === 0;
    fill(list, table([{ name: "File", css: "name" }, { name: "Size", css: "number" }, { name: "Actions" }], uploads.map((one) => [named(one.name), bytes(one.bytes),
      [button("Use", () => chosen(one.path), { "aria-label": `Use ${one.name}` }), " ",
        action("Delete", () => erase(one), messages, { "aria-label": `Delete ${one.name}` })]]), { class: "hospitals", "aria-label": "Uploads" }));
  };
  const send = async (files) => {
    const renamed = [];
    for (const one of files) {
      fill(messages, busy(`Uploading ${one.name} (${bytes(one.size)}) ...`));
      const path = await upload(one);
      if (!path.endsWith(`/${one.name}`)) renamed.push(hint(`${one.name} is stored as ${path}, so that it replaces no other file.`));
      chosen(path);
    }
    fill(messages, renamed);
    await showUploads();
  };
  const file = element("input", { type: "file", name: "notes", multiple, onchange: () => send([...file.files]).catch(fail).then(() => (file.value = "")) });
  const add = () => {
    if (path.value.trim()) chosen(path.value.trim());
    path.value = "";
  };
  const path = textBox("path", { placeholder: "/data/export.csv", oncommit: add });
  earlier.hidden = true;
  showUploads().catch(fail);
  return element("div", {}, row(field("Upload notes", file), field("or name a file or folder", path),
    button("Add", add)), messages, earlier);
}

function histogram({ step, counts, median, longest }) {
  const bars = counts.map((count, i) => {
    const bar = element("span", { title: `${whole(count)} notes from ${whole(i * step)} characters` });
    bar.style.height = `${Math.ceil(100 * count / Math.max(...counts))}%`;
    return bar;
  });
  const end = step * counts.length;
  return element("div", {}, element("strong", {}, "Length in characters"),
    element("div", { class: "histogram", role: "img", "aria-label": "Histogram of the lengths of notes" }, bars),
    element("div", { class: "axis" }, ["0", `median ${whole(median)}, longest ${whole(longest)}`, whole(end) + (longest > end ? "+" : "")]
      .map((text) => element("span", {}, text))));
}

/** Draws a bar for each [name, share from 0 to 1, text]. */
export const shares = (rows) => element("div", { class: "shares" }, rows.map(([name, value, text]) =>
  [named(name), element("progress", { value, "aria-label": name }), element("span", { class: "number" }, text)]));

const tally = (title, { distinct, top }) => distinct > 0 && element("div", {}, element("strong", {}, `${title}: ${whole(distinct)}`),
  shares(top.map(({ name, count }) => [name, count / top[0].count, whole(count)])), distinct > top.length && hint("These are the most frequent."));

const withoutFlags = (sentence) => sentence.replace(/--[a-z-]+ ('[^']*'|\S+),[a-z ]* notes = \{.*?["'\]]\}/g, "$1 in the box above").replaceAll("NAME in the box", "the box");

function summaryView(found, isInference) {
  const patients = found.names_patients ? ` of ${whole(found.patients)} patients` : "";
  return [element("div", { class: "charts" },
    element("div", {}, element("strong", {}, `${whole(found.notes)} notes${patients}`),
      found.names_patients && paragraph(`Notes per patient: ${whole(found.median_notes)} in the median, ${whole(found.most_notes)} at most.`),
      !isInference && paragraph(`Held out for evaluation: ${whole(found.heldout_patients)} ${found.names_patients ? "patients" : "notes"}.`)),
    histogram(found.lengths), tally("Labels", found.labels), tally("Kinds of fact", found.kinds)),
  found.cases.warnings.filter(({ code }) => code !== "uncoded_cases").map(({ text }) => warning(withoutFlags(text))),
  [...found.warnings ?? [], ...found.losses].map((text) => warning(withoutFlags(text))),
  fold("How the notes were read", found.remarks.map((text) => element("p", { class: "note user-text" }, text)))];
}

function previewTable({ header, rows, annotated }, path) {
  if (rows === null) return hint("The first rows are shown only to whoever started the console, on its own machine.");
  const columns = header.map((name, i) => ({ name, css: widthOf(rows, i) }));
  return [rows.length > 0 && table(columns, rows, { class: "rows", "aria-label": `First rows of ${path}` }),
    annotated && [hint("This is the first annotated note."), markedText(annotated.text, annotated.facts, annotated.facts.map(({ kind }) => kind))]];
}

/** Returns the reading options that a message names as its remedy, each with an example of its value. */
const optionsIn = (sentence) => new Map([...sentence.matchAll(/notes = \{path = "\.\.\.", (\w+) = \[?["'](.*?)["']\]?\}/g)].map((match) => match.slice(1)));

/** Shows one source. `reading` holds its reading options, which several sources may share, and `files` its held-out files. */
export class NoteSource {
  constructor(path, reading, { isInference = false, files = {}, changed, removed }) {
    Object.assign(this, { path, reading, files, isInference, changed, columns: [], found: null, asked: new Map(), turn: 0, registry: element("div") });
    [this.rows, this.choices, this.more, this.summary] = [element("div"), fields(), fields(), element("div", { "aria-live": "polite" })];
    this.view = element("section", { class: "card" },
      element("div", { class: "title" }, element("h3", { class: "user-text" }, path), button("Remove", removed, { "aria-label": `Remove ${path}` })),
      this.rows, this.choices, this.registry, this.summary, fold("More reading options", this.more));
  }

  get request() {
    return { ...this.reading, ...this.files, path: this.path };
  }

  get asksAboutUncoded() {
    return this.found?.cases.warnings.some(({ code }) => code === "uncoded_cases");
  }

  get asksAboutBlanks() {
    return !this.isInference && this.found?.blank_answers > 0 && !this.reading.uncoded;
  }

  get isReady() {
    return this.found !== null && !this.asksAboutUncoded && !this.asksAboutBlanks && (this.isInference || this.found.names_patients || this.reading.patient === "none");
  }

  /** Reads the notes again if the options have changed, and calls `changed` before and after. */
  async refresh() {
    if (this.read === JSON.stringify(this.request)) return;
    this.read = JSON.stringify(this.request);
    const turn = ++this.turn;
    [this.found, this.isReading] = [null, true];
    fill(this.summary, busy("Reading ..."));
    this.changed();
    try {
      const [found, preview, { options }] = await Promise.all([
        post("/api/notes/summary", { ...this.request, inference: this.isInference }), this.preview(), get("/api/notes/options")]);
      if (turn === this.turn) this.show(found, preview, options);
    } catch (error) {
      if (turn === this.turn) fill(this.summary, problem(error));
    }
    if (turn === this.turn) this.isReading = false;
    this.changed();
  }

  /** A table's rows do not depend on the chosen columns, so they are read only once. */
  async preview() {
    const layout = JSON.stringify([this.reading.sheet, this.reading.quotes, this.reading.encoding]);
    if (this.known?.layout !== layout || this.columns.length === 0) this.known = { layout, ...await post("/api/notes/preview", this.request) };
    return this.known;
  }

  show(found, preview, allOptions) {
    const options = allOptions.filter(({ key }) => !registryOptions.includes(key) && !(key === "label" && this.reading.label_file));
    this.columns = preview.columns;
    this.found = found.question ? null : found;
    this.isFolder ||= found.format === "folder";
    for (const [key, example] of optionsIn(found.question ?? "")) this.asked.set(key, example);
    const isMain = ({ key }) => this.asked.has(key) || (key in columnLabels && this.columnsFor(key).length > 0);
    const focused = this.view.contains(document.activeElement) && document.activeElement.name;
    fill(this.rows, Object.values(this.files).map((file) => hint(named(file), " is held out, as a split of these notes.")), previewTable(preview, this.path));
    fill(this.choices, options.filter(isMain).map((option) => this.optionField(option)));
    const set = (changes) => {
      Object.assign(this.reading, changes);
      this.refresh();
    };
    fill(this.registry, registryView(this, found, set), !this.isInference && found.blank_answers > 0 && uncodedQuestion(`Blank answers: ${whole(found.blank_answers)}.`,
      { unknown: "They are not known, so leave them out.", none: "Nothing applies, so teach the model to answer with nothing." }, this.reading, set));
    fill(this.more, options.filter((option) => !isMain(option)).map((option) => this.optionField(option)));
    fill(this.summary, !this.isReady && element("p", { class: "notice warn user-text" }, this.question(found)),
      this.found && summaryView(found, this.isInference));
    if (focused) this.view.querySelector(`[name="${focused}"]`)?.focus();
  }

  question({ question }) {
    if (this.asksAboutUncoded) return "Say above what a case without any label means.";
    if (this.asksAboutBlanks) return "Say above what a blank answer means.";
    if (!question) return "Choose the column with the patient ID, because the privacy guarantee is per patient.";
    if (this.known.needs_text && !this.reading.text && this.columns.length > 0) return "Choose the column with the text.";
    if (this.reading.label_file && !this.reading.label && optionsIn(question).has("label")) return "Choose the registry's columns to learn.";
    return withoutFlags(question);
  }

  columnsFor(key) {
    return this.isFolder && key === "patient" ? ["folder1", "folder2", "folder3", "file"] : this.columns;
  }

  optionField({ key, help, choices, is_column: isColumn, is_list: isList }) {
    const set = (value) => {
      this.reading[key] = isList ? listIn(value) : value;
      this.refresh();
    };
    const value = [this.reading[key] ?? ""].flat().join(", ");
    const offered = isColumn ? this.columnsFor(key) : choices;
    const label = columnLabels[key] ?? help;
    const box = () => textBox(key, { value, placeholder: this.asked.get(key), onchange: (event) => set(event.target.value.trim()) });
    if (offered.length === 0) return field(label, box());
    const recognised = !value && this.found?.fields[key];
    const none = isColumn && !["text", "answer"].includes(key) ? [["none", (!this.isInference && withoutColumn[key]) || "None"]] : [];
    const foreign = value && value !== "none" && !offered.includes(value) ? [value] : [];
    const list = select(key, [["", recognised ? `${recognised} (recognised)` : "Not chosen"], ...offered, ...foreign, ...none, ...(isColumn ? [[typed, "Type it ..."]] : [])], value, (chosen) => {
      if (chosen !== typed) return set(chosen);
      const input = box();
      list.replaceWith(input);
      input.focus();
    });
    return field(label, list, key === "answer" && help);
  }
}

/** Lets the user choose one source, and calls `changed` with it, or with null while none is ready. */
export function singleSource(isInference, changed) {
  const place = element("div");
  let source = null;
  const report = () => changed(source?.isReady ? source : null);
  const set = (path) => {
    source = path ? new NoteSource(path, {}, { isInference, changed: report, removed: () => set(null) }) : null;
    fill(place, source?.view);
    source?.refresh();
    report();
  };
  return [sourcePicker(set, (path) => path === source?.path && set(null)), place];
}
