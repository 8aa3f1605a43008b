// A new training in four steps. Each shows at once what it leads to.

import { hospitalQuestion } from "./accounts.js";
import { button, checkbox, choice, element, field, fill, hint, paragraph, part, problem, row, textBox } from "./elements.js";
import { answerValues, labelNames, promptExamples } from "./public_tables.js";
import { modelAdvice, modelChoice } from "./model_choice.js";
import { isInvented, NoteSource, practiceNotes, sourcePicker } from "./note_source.js";
import { optionFields } from "./options.js";
import { withRegistry } from "./registry.js";
import { get, post } from "./server.js";
import { tasks } from "./tasks.js";
import { termFields } from "./term_list.js";
import { costStep } from "./wizard_cost.js";
import { isPractice, partitionFlags, privacyStep } from "./wizard_privacy.js";
import { instructionField } from "./written_answers.js";

/** An empty `answers.task` leaves the task to the program, which recognises the same one as is shown here. */
function taskQuestion(answers, summaries, changed) {
  const isPossible = (task) => !tasks[task].needs || summaries.some((found) => found.task === task
    || (task === "generation" ? found.has_pairs : found[tasks[task].list].distinct > 0));
  const recognised = (answers.recognised = summaries[0].task);
  answers.hasFields = summaries[0].cases.fields.length > 1;
  if (answers.task && !isPossible(answers.task)) answers.task = "";
  if (recognised === "assertion" || summaries.some((found) => found.task !== summaries[0].task)) answers.task ||= recognised;
  const list = termFields(answers.list, changed);
  const instruction = element("div", {}, instructionField(answers));
  const choose = (task) => {
    answers.task = task;
    list.hidden = (task || recognised) !== "extraction";
    instruction.hidden = (task || recognised) !== "generation";
  };
  choose(answers.task);
  return element("fieldset", { onchange: changed }, element("legend", {}, "What should the model learn?"), Object.entries(tasks).map(([task, { title, needs }]) => choice(
    element("input", { type: "radio", name: "task", value: task, checked: task === (answers.task || recognised), disabled: !isPossible(task),
      onchange: () => choose(task) }), title, !isPossible(task) && element("span", { class: "soft" }, ` (needs ${needs})`))), list, instruction);
}

const accountRefusal = (account) => element("p", { class: "error beside-field user-text", role: "alert" },
  `These notes belong to the privacy account ${account}, so they are not for practice. Untick this, or choose synthetic or public notes.`);

/** Only practice notes can be divided among simulated hospitals. `account` is one that the notes belong to, if there is any. */
function practiceQuestion(answers, account, changed) {
  const box = checkbox({ name: "practice", checked: isPractice(answers), disabled: answers.notes.every(isInvented), onchange: () => {
    answers.practice = box.checked;
    changed();
  } });
  return [choice(box, "Practice: these notes are synthetic or public, so no privacy account is charged"),
    answers.practice && account && accountRefusal(account),
    isPractice(answers) && answers.notes.length === 1 && element("fieldset", {}, element("legend", {}, "Divide the table among simulated hospitals (optional)"),
      optionFields("run", (flag) => partitionFlags.includes(flag), answers.partition))];
}

/** Moves files such as test.csv to the notes whose splits they are, and calls `drop` with their paths. */
async function joinSplits(answers, drop) {
  const asked = answers.notes.flatMap(({ path, files }) => [path, ...Object.values(files ?? {})]);
  if (asked.length < 2) return;
  for (const { path, files } of (await post("/api/drafts/sources", { notes: asked })).sources) {
    const training = answers.notes.find((notes) => notes.path === path);
    if (!training) continue;
    Object.assign(training.files, files);
    Object.values(files).forEach(drop);
  }
}

function notesStep(answers, allow, { accounts }) {
  const sources = new Map();
  const [cards, remarks, practice, task] = [element("div"), element("div"), part(), part()];
  const judge = () => {
    const all = [...sources.values()];
    for (const source of all) source.refresh();
    const names = answers.notes.map((notes) => notes.hospital).filter(Boolean);
    const isRepeated = new Set(names).size < names.length;
    const areRead = all.length > 0 && all.every((source) => source.isReady);
    fill(remarks, all.length > 1 && hint("A column or a registry that you choose applies to all sources."),
      all.length > 1 && all.filter((source) => source.known?.needs_text && !source.found).map(({ path }) => row(button(`Use ${path} as the registry`, () => {
        Object.assign(answers.reading, withRegistry(path));
        drop(path);
      }))),
      isRepeated && problem("Two sources name the same hospital. Remove one, or merge them into one file."));
    task.draw(areRead && all.map((source) => source.found), (summaries) => summaries && taskQuestion(answers, summaries, judge));
    const account = all.map(({ found }) => found?.account).find(Boolean);
    practice.draw([all.length, isPractice(answers), answers.notes.every(isInvented), account], () => all.length > 0 && practiceQuestion(answers, account, judge));
    for (const question of cards.querySelectorAll("[data-hospital]")) question.hidden = isPractice(answers);
    const areNamed = !isRepeated && (names.length === all.length || isPractice(answers));
    const lacksList = areRead && answers.task === "extraction" && !answers.list.path
      && all.every(({ found }) => found.task !== "extraction" && found.kinds.distinct === 0);
    const isRefused = (answers.practice && account) || all.some(({ found }) => found && found.heldout_patients === found.patients);
    allow(areNamed && !lacksList && !isRefused && (all.some((source) => source.isReading) ? null : areRead));
  };
  const drop = (path) => {
    sources.get(path)?.view.remove();
    sources.delete(path);
    answers.notes = answers.notes.filter((notes) => notes.path !== path);
    if (sources.size === 0) Object.assign(answers, { reading: {}, practice: false, partition: {} });
    judge();
  };
  const show = (notes) => {
    const source = new NoteSource(notes.path, answers.reading, { files: notes.files, changed: judge, removed: () => drop(notes.path) });
    if (!isInvented(notes)) source.view.append(element("div", { "data-hospital": true }, hospitalQuestion(notes, accounts, judge)));
    sources.set(notes.path, source);
    cards.append(source.view);
    judge();
  };
  const add = (path) => {
    if (sources.has(path)) return;
    answers.practice = false; // The user has not declared these notes synthetic.
    answers.notes.push({ path, hospital: path === practiceNotes ? "lakeview" : "", files: {} });
    show(answers.notes.at(-1));
    joinSplits(answers, drop).catch((error) => fill(remarks, problem(error)));
  };
  answers.notes.forEach(show);
  const picker = sourcePicker(add, drop, true);
  picker.firstChild.append(button("Use synthetic notes", () => add(practiceNotes)));
  return [element("h2", {}, "Which notes?"),
    paragraph("Choose an export of your system: a table (CSV, TSV, Excel), JSON, FHIR, HL7 v2, C-CDA, annotations, an archive or a folder of texts. One source is one hospital, and files such as train.csv and test.csv are its splits. The notes stay on this machine."),
    picker, cards, remarks, practice.place, task.place];
}

function remoteServer(answers) {
  const file = textBox("server", { class: "wide", value: answers.server ?? "", oninput: () => {
    answers.server = file.value.trim();
    answers.oracle = answers.server ? "encrypted" : "plain-int8";
  } });
  return field("Remote blind server (optional)", file, "Path of the pairing file from the server's operator. The server then computes the frozen "
    + "base model on ciphertexts, so a client part of the model is enough here.");
}

function modelStep(answers, allow) {
  const writesText = ["text", "generation"].includes(answers.task || answers.recognised);
  const hasLabels = (answers.task || answers.recognised) === "classification";
  const hasAnswers = (answers.task || answers.recognised) === "generation";
  const hasFields = answers.hasFields && hasLabels;
  const takesExamples = !hasFields && ["generation", "extraction", "classification"].includes(answers.task || answers.recognised);
  if (!takesExamples) answers.examples = "";
  answers.activated = false; // The last step offers it again, if the task and the model allow it.
  if (!hasLabels && !hasAnswers) answers.names = "";
  if (!hasLabels && answers.model === "none") answers.model = "";
  // Real patients' budgets are spent on the toy model only if the user chooses it.
  const suggestsToy = answers.notes.every(isInvented) || (writesText && answers.practice);
  if (answers.suggestedToy && !suggestsToy && answers.model === "data/model") answers.model = "";
  if (suggestsToy && !answers.model) answers.model = "data/model";
  answers.suggestedToy = suggestsToy;
  return [element("h2", {}, "Which base model?"), !writesText && paragraph(modelAdvice),
    paragraph("These are the suitable models in the Hugging Face cache, in Ollama and in the console's folders."), modelChoice(answers, allow, { writesText, hasFields, hasLabels }),
    hasLabels && labelNames(answers), hasAnswers && answerValues(answers), takesExamples && promptExamples(answers),
    answers.notes.length === 1 && remoteServer(answers)];
}

const steps = [["Notes and task", notesStep, "To continue, add notes, name their hospital, and settle any question or message above. Extraction needs annotations or a list of terms."],
  ["Model", modelStep, "To continue, choose a model that fits the task."],
  ["Privacy", privacyStep, "To continue, give epsilon and the number of patients, and settle any message above."], ["Cost", costStep]];

/**
 * Returns the Next button of `form`, and `allow`, which a step calls with true, false, or null while it checks the answers.
 * A click during the check takes effect once that has passed, and `advance` is then told that its result was never seen.
 */
function nextButton(form, advance, need) {
  const reason = element("span", { class: "soft" }, need);
  let [isAllowed, isWaiting] = [false, false];
  const settle = (isClicked) => {
    if (isAllowed && (isClicked || isWaiting) && form.isConnected) advance(!isClicked);
    isWaiting = isAllowed === null && (isClicked || isWaiting);
    next.disabled = isAllowed === false;
    reason.hidden = !next.disabled;
    next.textContent = isWaiting ? "Checking ..." : "Next";
  };
  // The box keeps the focus until the click, since leaving it redraws the step and moves the button from under the pointer.
  const next = button("Next", () => {
    next.focus();
    for (const box of form.querySelectorAll("input")) box.dispatchEvent(new Event("commit"));
    settle(true);
  }, { class: "main", disabled: true, onmousedown: (event) => event.preventDefault() });
  form.addEventListener("input", ({ target }) => {
    isWaiting = false;
    settle(false);
    if (target.type === "text") next.disabled = false;
  }, { capture: true });
  return { next, reason, allow: (state) => {
    isAllowed = state;
    settle(false);
  } };
}

/** `start` names a run whose adapter is trained further. The page's history entry keeps the answers and the step across a reload. */
export async function showWizard(content, start = "") {
  const [{ adapters }, { accounts }] = await Promise.all([get("/api/models"), get("/api/accounts").catch((error) => ({ accounts: error }))]);
  const answers = { notes: [], reading: {}, partition: {}, options: {}, task: "", list: { path: "", kind: "", skipped: "" }, start, model: adapters.find(({ run }) => run === start)?.model ?? "",
    epsilon: "", patients: "", effort: "standard", rounds: "", oracle: "plain-int8", budget: "", tokens: "", name: "", draft: null, settings: {}, step: 0, ...history.state };
  const { hash } = location;
  const keep = () => {
    const kept = { ...answers, drafting: null, draft: { file: answers.draft?.file } };
    const isHere = content.isConnected && location.hash === hash;
    if (isHere && JSON.stringify(kept) !== JSON.stringify(history.state)) history.replaceState(kept, "");
  };
  for (const event of ["input", "change", "click"]) content.addEventListener(event, keep);
  const go = (index, isUnseen = false) => {
    answers.step = index;
    const form = element("div");
    const gate = nextButton(form, (wasWaiting) => go(index + 1, wasWaiting), steps[index][2]);
    const back = index > 0 && button("Back", () => go(index - 1));
    const allow = (isAllowed) => {
      gate.allow(isAllowed);
      keep();
    };
    fill(content, element("h1", {}, "New training run"), start && hint(`It starts from the adapter of ${start}, and spends more of the budget.`),
      element("ol", { class: "steps", "aria-label": "Steps" }, steps.map(([name], i) => element("li", { "aria-current": i === index && "step" }, name))),
      fill(form, steps[index][1](answers, allow, { accounts, back, isUnseen })), index + 1 < steps.length && row(back, gate.next, gate.reason));
    keep();
    window.scrollTo(0, 0);
  };
  go(answers.step);
}
