// A new training in four steps. Each shows at once what it leads to.

import { button, bytes, duration, element, facts, field, number, problem } from "./elements.js";
import { picture } from "./picture.js";
import { get, post, upload } from "./server.js";
import { hospitalQuestion, spendingView } from "./accounts.js";
import { settingsForm } from "./settings.js";

const steps = ["Notes", "Model", "Privacy", "Cost"];
const practiceNotes = "data/hospitals/lakeview.jsonl";

/** What the user has said so far. */
const begin = () => ({ notes: [], model: "data/model", epsilon: "", patients: "", effort: "standard", rounds: "", oracle: "plain-int8",
  budget: "", name: "", draft: null, settings: {} });

export async function showWizard(content) {
  const answers = begin();
  const [{ models }, { accounts }] = await Promise.all([get("/api/models"), get("/api/accounts").catch((error) => ({ accounts: error }))]);
  const place = element("div");
  const list = element("ol", { class: "steps", "aria-label": "Steps" });
  content.append(element("h1", {}, "New training run"), list, place);
  const views = [notesStep, modelStep, privacyStep, costStep];
  const go = (index) => {
    list.replaceChildren(...steps.map((name, i) => element("li", { "aria-current": i === index ? "step" : null }, name)));
    const next = index + 1 < views.length ? () => go(index + 1) : null;
    const back = index > 0 ? () => go(index - 1) : null;
    place.replaceChildren(...views[index](answers, { next, back, models, accounts }));
    place.querySelector("h2")?.scrollIntoView?.({ block: "nearest" });
  };
  go(0);
}

function moves({ next, back }, canGoOn, text = "Next") {
  const forward = button(text, next, { class: "main", disabled: !canGoOn });
  return { forward, row: element("div", { class: "row" }, back ? button("Back", back) : null, forward) };
}

// Notes

/** The columns that the program's sentence names, to choose from. */
const columnsIn = (sentence) => /the fields are ([^;]*)/.exec(sentence)?.[1].split(", ") ?? [];

const optionLabels = {
  text: "Column with the text",
  patient: "Column with the patient's id",
  label: "Column with labels to learn, if any",
  similar_ids: "Similar IDs: same or different",
  quotes: "Quotes in cells: doubled, backslash or none",
  sheet: "Sheet of the workbook",
};

/** The reading options that a message names as its remedy, each with an example of its value. */
const optionsIn = (sentence) => [...sentence.matchAll(/notes = \{path = "\.\.\.", (\w+) = \[?["'](.*?)["']\]?\}/g)].map((match) => match.slice(1));

/** The reading options of some sources, as the server takes them. Exports of one study are read alike. */
const readingOf = (sources) => Object.fromEntries(sources.flatMap((source) => Object.entries(source.reading)).filter(([, value]) => value)
  .map(([key, value]) => [key, ["kinds", "attributes"].includes(key) ? value.split(/\s*,\s*/) : value]));

/** What `notes check` says of a source, and questions where its columns do not tell. */
function sourceView(source, changed, question) {
  const column = (key, text, hint) => {
    const id = `columns-${key}`;
    const input = element("input", { value: source.reading[key] ?? "", list: id, autocomplete: "off", onchange: () => {
      source.reading[key] = input.value.trim();
      changed(source);
    } });
    const names = source.found?.ignored ?? columnsIn(source.error.message);
    return [field(text, input, hint), element("datalist", { id }, names.map((name) => element("option", { value: name })))];
  };
  const found = source.found;
  const parts = [element("strong", { class: "user-text" }, source.path)];
  if (source.error) {
    // Flags and keys of configurations are for the command line.
    const flagAndKey = /--[a-z-]+ \S+, or in a configuration notes = \{.*?\}/g;
    parts.push(problem(source.error.message.replace(flagAndKey, "the box below")));
  }
  if (found) {
    const patients = found.train_patients + found.heldout_patients;
    parts.push(element("p", {}, `${found.notes} notes of ${patients} patients; ${found.heldout_patients} patients are held out for evaluation.`));
    parts.push(...found.remarks.map((text) => element("p", { class: "note user-text" }, text)));
    if (!found.names_patients) {
      parts.push(element("p", { class: "error" }, "Choose the column that holds the patient ID; the privacy guarantee is per patient."),
        column("patient", "Column with the patient's id", " the same for all stays of a patient"));
    }
  }
  const asked = found && !found.names_patients && "patient";
  const options = new Map([...Object.keys(source.reading).map((key) => [key, ""]), ...optionsIn(source.error?.message ?? "")]);
  if (found?.names_patients && found.ignored.length > 0 && !found.fields.label) options.set("label", "");
  for (const [key, example] of found || source.error ? options : []) {
    const hint = example && example !== "NAME" ? ` for example ${example}` : "";
    if (key !== asked) parts.push(column(key, optionLabels[key] ?? `Reading option ${key}`, hint));
  }
  if (found?.names_patients && !isInvented(source)) parts.push(question);
  if (!found && !source.error) parts.push(element("p", { role: "status" }, "Reading ..."));
  return element("section", { class: "card" }, parts.flat());
}

const isInvented = (source) => source.path === practiceNotes;
const isReady = (source) => Boolean(source.found?.names_patients && source.hospital);

function notesStep(answers, way) {
  const sources = element("div", { "aria-live": "polite" });
  const { forward, row } = moves(way, false);
  const twice = element("div");
  const judge = () => {
    const names = answers.notes.map((source) => source.hospital).filter(Boolean);
    const isRepeated = new Set(names).size < names.length;
    twice.replaceChildren(isRepeated ? problem("Two sources name the same hospital. Remove one, or merge them into one file.") : "");
    forward.disabled = answers.notes.length === 0 || isRepeated || !answers.notes.every(isReady);
  };
  const remove = (source) => button("Remove", () => {
    answers.notes.splice(answers.notes.indexOf(source), 1);
    show();
  }, { "aria-label": `Remove ${source.path}` });
  const show = () => {
    sources.replaceChildren(...answers.notes.map((source) => {
      const card = sourceView(source, check, hospitalQuestion(source, way.accounts, judge));
      card.append(element("div", { class: "row" }, remove(source)));
      return card;
    }));
    judge();
  };
  const check = async (source) => {
    source.found = source.error = null;
    show();
    try {
      source.found = await post("/api/notes/check", { path: source.path, ...readingOf([source]) });
    } catch (error) {
      source.error = error;
    }
    show();
  };
  const add = (path) => {
    if (!path || answers.notes.some((source) => source.path === path)) return;
    answers.notes.push({ path, reading: {}, hospital: path === practiceNotes ? "lakeview" : "" });
    check(answers.notes.at(-1));
  };
  const failures = element("div");
  const file = element("input", { type: "file", multiple: true, onchange: async () => {
    for (const one of file.files) {
      try {
        add(await upload(one));
      } catch (error) {
        failures.replaceChildren(problem(error));
      }
    }
  } });
  const path = element("input", { class: "wide", placeholder: "/data/export.csv" });
  show();
  return [element("h2", {}, "Which notes?"),
    element("p", {}, "An export of your system: a table (CSV, TSV, Excel), JSON, FHIR, HL7 v2 or C-CDA, an archive, or a folder of text files. One source is one hospital. The notes stay on this machine."),
    field("Files", file), failures,
    element("div", { class: "row" }, field("or name a file or folder on this machine", path), button("Add", () => add(path.value.trim()))),
    element("div", { class: "row" }, button("Use synthetic notes", () => add(practiceNotes)), element("span", { class: "soft" }, "to see how it works")),
    sources, twice, row];
}

// Model

function modelStep(answers, way) {
  const { forward, row } = moves(way, true);
  const other = element("input", { class: "wide", placeholder: "/models/SmolLM2-135M or model.gguf", "aria-label": "Folder or GGUF file" });
  const result = element("div", { "aria-live": "polite" });
  const check = async () => {
    forward.disabled = true;
    result.replaceChildren();
    try {
      const shape = await post("/api/models/check", { model: answers.model });
      result.replaceChildren(facts([["Parameters", `${number(shape.parameters / 1e6, 1)} million`], ["Layers", shape.blocks], ["Context", `${shape.max_context} tokens`]]));
      forward.disabled = false;
    } catch (error) {
      result.replaceChildren(problem(error));
    }
  };
  const choice = (value, text, ...more) => {
    const radio = element("input", { type: "radio", name: "model", checked: answers.model === value, onchange: () => {
      answers.model = value === null ? other.value.trim() : value;
      if (answers.model) check();
      else forward.disabled = true;
    } });
    return element("label", { class: "choice" }, radio, element("span", {}, text, ...more));
  };
  other.addEventListener("change", () => {
    answers.model = other.value.trim();
    place.querySelectorAll("input[type=radio]").forEach((radio) => (radio.checked = radio.parentElement.contains(other)));
    check();
  });
  const place = element("fieldset", {}, element("legend", {}, "Model"),
    way.models.map((name) => choice(name, name === "data/model" ? "The small one that ships with the program, for trying things out" : name)),
    choice(null, "Another one on this machine: ", other));
  check();
  return [element("h2", {}, "Which base model?"),
    element("p", {}, "Models of the Llama family: a folder, a GGUF file, or what Ollama or the Hugging Face cache has on this machine."), place, result, row];
}

// Privacy

const request = (answers) => ({ name: answers.name || "training", replaces: answers.draft?.file ?? "", model: answers.model,
  notes: answers.notes.map((source) => source.path), hospitals: answers.notes.map((source) => source.hospital), ...readingOf(answers.notes),
  epsilon: answers.epsilon, patients: answers.patients, effort: answers.effort, rounds: answers.rounds, oracle: answers.oracle, practice: answers.notes.every(isInvented),
  settings: Object.entries({ ...answers.settings, "privacy.budget": answers.budget }).filter(([, value]) => value !== "").map(([key, value]) => `${key}=${value}`) });

/** Writes the configuration anew. One after the other, for each takes the place of the one before. */
function redraft(answers) {
  const write = async () => (answers.draft = await post("/api/drafts", request(answers)));
  return (answers.drafting = (answers.drafting ?? Promise.resolve()).then(write, write));
}

function privacyStep(answers, way) {
  const { forward, row } = moves(way, false);
  const result = element("div", { "aria-live": "polite" });
  let latest = 0;
  const draft = async () => {
    forward.disabled = true;
    if (!answers.epsilon || !answers.patients) return result.replaceChildren();
    const own = ++latest;
    result.replaceChildren(element("p", { role: "status" }, "Computing the noise ..."));
    try {
      const made = await redraft(answers);
      if (own !== latest) return;
      result.replaceChildren(element("pre", { class: "user-text", tabindex: "0" }, made.task), ...effect(made));
      forward.disabled = !made.plan.budgets_suffice;
    } catch (error) {
      if (own === latest) result.replaceChildren(problem(error));
    }
  };
  let pause = 0;
  const input = (key, attributes) => element("input", { inputmode: "decimal", autocomplete: "off", value: answers[key], ...attributes, oninput: (event) => {
    answers[key] = event.target.value.trim();
    forward.disabled = true;
    clearTimeout(pause);
    pause = setTimeout(draft, 400);
  } });
  draft();
  return [element("h2", {}, "How much privacy?"),
    field("Epsilon", input("epsilon", { name: "epsilon", placeholder: "8" }), " Privacy budget for the whole run; lower is more private. 1 is strict, 8 is usual."),
    field("Number of patients", input("patients", { name: "patients", placeholder: "500" }), " Upper bound on the patients per hospital; a hospital with more needs more noise or a larger epsilon. It becomes public, so give a round number, not the true count."),
    answers.notes.every(isInvented) ? "" : field("Budget", input("budget", { name: "budget" }),
      " Maximum epsilon over all training runs of a hospital. If empty, it is this run's epsilon, which leaves nothing for another."),
    field("Effort", element("select", { name: "effort", onchange: (event) => {
      answers.effort = event.target.value;
      draft();
    } }, ["quick", "standard", "thorough"].map((one) => element("option", { selected: one === answers.effort }, one))),
    " More effort takes longer, and gives a better model at the same epsilon."),
    field("Rounds", input("rounds", { name: "rounds" }), " If empty, the effort decides. Fewer rounds are quicker, and learn less."),
    settingsForm(answers.settings, draft), result, row];
}

/** What (epsilon, delta) say about a single patient. */
function promise({ end, delta_total: delta }) {
  const factor = Number(Math.exp(end.epsilon).toPrecision(2)).toLocaleString("en");
  const chance = Number((1 / delta).toPrecision(1)).toLocaleString("en");
  return `Any result of this run is at most e^${number(end.epsilon)}, which is ${factor}, times as likely with a patient's notes as without them; this can fail with a chance of 1 in ${chance}. That is the worst case: it holds against an attacker who knows all other data.`;
}

/** Lines that begin with a dash say what would help. */
function adviceView({ outlook, text }) {
  const [said, ...remedies] = text.split("\n- ");
  return element("div", { class: outlook === "good" ? "note" : "notice warn" }, element("p", {}, said),
    remedies.length > 0 ? element("ul", {}, remedies.map((remedy) => element("li", {}, remedy))) : null);
}

function effect({ plan, curve }) {
  const spent = ({ end }) => end.epsilon ?? Infinity;
  const end = plan.hospitals.map((one) => one.privacy).reduce((most, one) => (spent(one) > spent(most) ? one : most));
  if (typeof end.end.epsilon !== "number") return [element("p", { class: "notice warn" }, "This run adds no noise, so it has no privacy guarantee.")];
  const noise = plan.derived.find((setting) => setting.key.endsWith("noise_multiplier"));
  const warnings = plan.hospitals.flatMap((one) => one.warnings.map((text) => element("p", { class: "note user-text" }, `${one.name}: ${text}`)));
  return [element("p", {}, promise(end)),
    plan.budgets_suffice ? null : element("p", { class: "error" }, "The remaining budget does not cover this run. Lower its epsilon, or raise the budget."),
    plan.advice ? adviceView(plan.advice) : null,
    facts([["Epsilon at the end", number(end.end.epsilon)], ["Budget", end.budget ?? "unlimited"], ["Noise multiplier, at least", noise ? Number(noise.value).toPrecision(3) : null]]),
    ...warnings, picture(curve),
    element("p", { class: "soft" }, "The curve shows this run alone, at a hospital that does not exceed the number of patients.")].filter(Boolean);
}

// Cost

function costStep(answers, way) {
  const result = element("div", { "aria-live": "polite" });
  const spending = { firstUse: false };
  const name = element("input", { value: answers.name, placeholder: "training", name: "name" });
  const start = async () => {
    row.querySelectorAll("button").forEach((one) => (one.disabled = true));
    try {
      if (name.value.trim() !== answers.name) {
        answers.name = name.value.trim();
        await redraft(answers);
      }
      await answers.drafting;
      const { run } = await post("/api/trainings", { config: answers.draft.file, first_use: spending.firstUse });
      location.hash = `#/runs/${encodeURIComponent(run)}`;
    } catch (error) {
      result.prepend(problem(error));
      row.querySelectorAll("button").forEach((one) => (one.disabled = false));
    }
  };
  const { forward, row } = moves({ next: start, back: way.back }, false, "Start");
  const budgets = spendingView(answers.draft.file, spending, (mayStart) => (forward.disabled = !mayStart));
  const measure = async () => {
    result.replaceChildren(element("p", { role: "status" }, "Measuring a few steps ..."));
    try {
      toml.textContent = (await answers.drafting).toml;
      const plan = await post("/api/plan", { config: answers.draft.file });
      const traffic = plan.server.run;
      result.replaceChildren(facts([["Time", duration(plan.time.run_seconds)], ["Memory", bytes(plan.memory.peak_bytes)],
        ["Blind server traffic", answers.oracle === "encrypted" ? bytes(traffic.up + traffic.down) : "none"]]));
    } catch (error) {
      result.replaceChildren(problem(error));
    }
  };
  const place = (value, text) => element("label", { class: "choice" }, element("input", { type: "radio", name: "oracle", checked: answers.oracle === value, onchange: () => {
    answers.oracle = value;
    redraft(answers);
    measure();
  } }), text);
  const toml = element("pre", { tabindex: "0" });
  measure();
  return [element("h2", {}, "What will it cost?"),
    element("fieldset", {}, element("legend", {}, "Compute backend for the frozen base model"),
      place("plain-int8", "Local: faster, and the adapter is just as private"),
      place("encrypted", "A blind server that sees only ciphertexts; here it runs on this machine, too"),
      element("p", { class: "soft" }, "With the local backend, the duration of a round depends on the number of patients in its batches, unless privacy.constant_time is set. Epsilon does not cover that, so keep times inside the hospital.")),
    result, budgets, field("Name of the run", name), row,
    element("details", {}, element("summary", {}, `The configuration, ${answers.draft.file}`), toml)];
}
