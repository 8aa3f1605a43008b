// The wizard's third step: epsilon and effort, and the configuration that is derived from all answers.

import { busy, button, checkbox, choice, clearProblem, decimal, element, facts, field, fields, fill, fold, formWarning, hint, number, pageOf, paragraph, select, showProblem, table, textBox, warning } from "./elements.js";
import { inFormWords, withLabels } from "./form_words.js";
import { isInvented } from "./note_source.js";
import { optionFields } from "./options.js";
import { picture } from "./picture.js";
import { post } from "./server.js";
import { hasMistypedSetting, settingsForm } from "./settings.js";
import { termRequest } from "./term_list.js";

/** Returns the answers that decide what is found in the notes. A confirmation holds while they stay the same. */
const foundFrom = (answers) => JSON.stringify([answers.notes.map(({ path }) => path), answers.reading, answers.task, answers.list.path, answers.options,
  Object.entries(answers.settings).filter(([key]) => key.startsWith("task."))]);

export const tokenBoundHint = "For an encoder with a blind server: a public upper bound on a hospital's training tokens, about twice its words. "
  + "The traffic is padded to it. If empty, real notes are padded to the most that their patients may have.";

export const isPractice = (answers) => Boolean(answers.practice) || answers.notes.every(isInvented);
export const partitionFlags = ["--hospitals", "--partition-by", "--dirichlet"];
const askedBefore = ["--practice", "--internal", "--accept-found", "--backend", "--server", "--terms", "--skip-term", "--names", ...partitionFlags];
const isDivided = (answers) => isPractice(answers) && answers.notes.length === 1 && Object.values(answers.partition).some(Boolean);

const mayShareNoise = (answers) => answers.notes.length >= 3 || (isDivided(answers) && answers.partition.hospitals !== "2");

const isInternal = (answers) => Boolean(answers.internal) && answers.notes.length === 1 && !isDivided(answers);

export const usesRemoteServer = (answers) => Boolean(answers.server) && answers.oracle === "encrypted" && answers.notes.length === 1;

const request = (answers) => ({
  ...answers.reading, ...answers.options, ...termRequest(answers), replaces: answers.draft?.file ?? "", model: answers.model, start: answers.start, names: answers.names ?? "",
  notes: answers.notes.flatMap(({ path, files }) => [path, ...Object.values(files ?? {})]), task: answers.task,
  ...(isDivided(answers) ? answers.partition : { hospitals: answers.notes.every(({ hospital }) => hospital) ? answers.notes.map(({ hospital }) => hospital) : [] }),
  instruction: (answers.task || answers.recognised) === "generation" ? answers.instruction : "", examples: answers.examples ?? "",
  internal: isInternal(answers), epsilon: isInternal(answers) ? "" : answers.epsilon, patients: answers.patients, effort: answers.effort, rounds: answers.rounds, oracle: answers.oracle, activated: Boolean(answers.activated),
  server: usesRemoteServer(answers) ? answers.server : "",
  noise: mayShareNoise(answers) ? answers.noise : "", practice: isPractice(answers), accept_found: answers.accepted === foundFrom(answers),
  settings: Object.entries({ ...answers.settings, "privacy.budget": answers.budget, "head.tokens": answers.tokens }).filter(([, value]) => value !== "").map(([key, value]) => `${key}=${value}`)
    // Confirming the labels is no consent to take a bound on the tokens from the notes.
    .concat(isPractice(answers) || isInternal(answers) ? [] : ["head.tokens="]),
});

/** Writes the configuration anew. One after the other, for each takes the place of the one before. */
export function redraft(answers) {
  const write = async () => {
    const { oracle, activated, tokens } = answers;
    answers.draft = await post("/api/drafts", request(answers));
    answers.draftedChoices = { oracle, activated, tokens };
    return answers.draft;
  };
  return (answers.drafting = (answers.drafting ?? Promise.resolve()).then(write, write));
}

/** Only the draft that is started has the run's name, so that a wrong one blocks no other step. */
export const namedDraft = (answers) => (answers.name ? post("/api/drafts", { ...request(answers), name: answers.name, replaces: "" }) : answers.drafting);

/** Returns the questions that a run and a study share. They set `answers` and call `changed`. */
export function privacyFields(answers, changed = () => {}) {
  const set = (key, value) => {
    answers[key] = value;
    changed();
  };
  const input = (key, placeholder) => textBox(key, { inputmode: "decimal", placeholder, value: answers[key],
    oninput: (event) => set(key, decimal(event.target.value)) });
  return fields(
    field("Epsilon of this run", input("epsilon", "such as 8"), "Lower is more private. 1 is strict, and 8 is usual."),
    field("Number of patients", input("patients", "such as 500"), "Upper bound per hospital. It becomes public, so give a round number, not the true count."),
    field("Limit for all runs", input("budget"), "A hospital's privacy budget: the most epsilon that its runs may spend together. If empty, its account keeps its limit, and a new account leaves nothing for a later run."),
    field("Effort", select("effort", ["quick", "standard", "thorough"], answers.effort, (effort) => set("effort", effort)),
      "More effort takes longer, and gives a better model at the same epsilon."),
    field("Rounds", input("rounds"), "If empty, the effort decides. Fewer rounds are quicker, and learn less."));
}

/** Sets `answers.noise`, which stays empty until the user chooses. */
export function noiseChoice(answers, changed = () => {}) {
  const option = (value, text) => choice(element("input", { type: "radio", name: "noise", value, checked: value === (answers.noise || "own"), onchange: () => {
    answers.noise = value;
    changed();
  } }), text);
  return element("fieldset", {}, element("legend", {}, "Who adds the noise?"),
    option("own", "Own noise: each hospital adds all of it, and relies on nobody"),
    option("shared", "Shared noise: each hospital adds a share, and relies on the others for the rest"));
}

function internalChoice(answers, changed) {
  const box = checkbox({ name: "internal", checked: isInternal(answers), onchange: () => {
    answers.internal = box.checked;
    changed();
  } });
  return choice(box, "Internal: train without noise and charge nothing. The model is then as confidential as the notes.");
}

export function privacyStep(answers, allow) {
  const [result, failures] = [element("div", { "aria-live": "polite" }), element("div")];
  let latest = 0;
  const draft = async (own) => {
    if (own !== latest) return;
    try {
      const made = await redraft(answers);
      if (own !== latest) return;
      fill(result, stoppedRunView(made), made.warnings.map((text) => formWarning(text, result)), effect(made, result),
        made.task && fold("What the model learns from these notes", element("pre", { class: "user-text", tabindex: "0" }, made.task)));
      if (!made.plan.budgets_suffice && !made.stopped_run) showProblem(shortBudgetError(made.plan), failures);
      allow(made.plan.budgets_suffice);
    } catch (error) {
      if (own !== latest) return;
      if (error.reason === "unconfirmed_values") {
        fill(result, warning(`${error.message.slice(0, error.message.lastIndexOf("; "))}.`), button("They identify nobody: use them", accept));
      } else {
        fill(result);
        showProblem(error, failures);
      }
      allow(false);
    }
  };
  const accept = () => {
    answers.accepted = foundFrom(answers);
    changed();
  };
  const changed = () => {
    const isComplete = Boolean((answers.epsilon || isInternal(answers)) && (answers.patients || isDivided(answers))) && !hasMistypedSetting(settings);
    clearProblem(failures);
    allow(isComplete ? null : false);
    fill(result, isComplete && busy("Computing the noise ..."));
    ++latest;
    if (isComplete) setTimeout(draft, 400, latest);
  };
  const settings = settingsForm(answers.settings, changed, ["privacy.noise"]);
  changed();
  return [element("h2", {}, "How much privacy?"), privacyFields(answers, changed), answers.notes.length === 1 && !isDivided(answers) && internalChoice(answers, changed),
    mayShareNoise(answers) && noiseChoice(answers, changed),
    settings,
    fold("More options", optionFields("run", (flag) => !askedBefore.includes(flag), answers.options, changed)), failures, result];
}

const withCode = (text) => text.split("`").map((piece, i) => (i % 2 === 1 ? element("code", {}, piece) : piece));

/** Lines that begin with a dash say what would help. */
function adviceView({ outlook, text }, near) {
  const [said, ...remedies] = withLabels(text, near).split("\n- ");
  return element("div", { class: outlook === "good" ? "note" : "notice warn" }, element("p", {}, withCode(said)),
    remedies.length > 0 ? element("ul", {}, remedies.map((remedy) => element("li", {}, withCode(remedy)))) : null);
}

const sharesNoise = (options) => options.some((one) => one.is_chosen && one.name === "shared");

/** The claim about a run with shared noise already says what a hospital must trust. */
function noiseView({ options, text, trust }, hasClaim = false) {
  const columns = [{ name: "Training" }, { name: "Outlook" }, { name: "Remaining noise", css: "number" }, { name: "Epsilon that this run spends", css: "number" },
    { name: "Relies on" }, { name: "Epsilon if all others collude", css: "number" }];
  const rows = options.map((one) => [one.is_chosen ? element("strong", {}, one.title) : one.title, one.expectation, number(one.remaining_noise),
    one.epsilon_text, one.relies_on, one.colluders ? one.collusion_epsilon_text : one.epsilon_text]);
  return [paragraph(withCode(text)), fold("Alone, own noise and shared noise",
    table(columns, rows, { class: "hospitals", "aria-label": "Alone, own noise and shared noise" }),
    trust && !(hasClaim && sharesNoise(options)) && hint(trust))];
}

/** A number of patients that the notes are far from must not make the forecast better. */
const adviceOf = (plan) => plan.advice_for_notes ?? plan.advice;

const concernsSharing = (noise) => noise && (noise.recommended === "shared" || sharesNoise(noise.options));

/** Returns what speaks against a draft, for a user who went on before this step could show it. */
export function cautions({ warnings, plan }) {
  const advice = adviceOf(plan);
  return [warnings.map((text) => formWarning(text)), advice && advice.outlook !== "good" && adviceView(advice),
    concernsSharing(advice?.noise) && noiseView(advice.noise)];
}

/** Names the stopped run that a draft would repeat. One that this console does not show has the path of its folder. */
export function stoppedRunView({ stopped_run: run }) {
  if (!run) return null;
  return element("p", { class: "error user-text", role: "alert" }, "The stopped run ", run.includes("/") ? run : element("a", { href: pageOf("runs", run) }, run),
    " has the same notes and settings, so starting again would spend its budget twice. Resume that run, or finish it first.");
}

function shortBudgetError({ hospitals }) {
  const budget = hospitals.some((one) => one.privacy.short_collusion_budget) ? "collusion_budget" : "budget";
  return new Error(`The remaining ${budget} does not cover this run. Lower privacy.epsilon, or raise privacy.${budget}.`);
}

function effect({ plan, curve, claim }, near) {
  const spent = ({ end }) => end.epsilon ?? Infinity;
  const end = plan.hospitals.map((one) => one.privacy).reduce((most, one) => (spent(one) > spent(most) ? one : most));
  if (typeof end.end.epsilon !== "number" || plan.privacy.status === "not_private") return [element("p", { class: "notice warn" }, claim)];
  const [second] = plan.hospitals.map((one) => one.privacy.end).filter((one) => one.colluders).sort((a, b) => b.collusion_epsilon - a.collusion_epsilon);
  const advice = adviceOf(plan);
  const noise = plan.derived.find((setting) => setting.key.endsWith("noise_multiplier"));
  const warnings = plan.hospitals.flatMap((one) => one.warnings.map((text) => element("p", { class: "note user-text" }, `${one.name}: ${inFormWords(text, near).text}`)));
  return [element("p", {}, claim),
    advice && adviceView(advice, near), advice?.noise && noiseView(advice.noise, true),
    ...warnings, fold("Epsilon after each round, as spent",
      facts([["Epsilon spent at the end, without crashes", end.end.epsilon_text], ["If all other hospitals collude", second?.collusion_epsilon_text ?? null],
        ["Budget", end.budget ?? "unlimited"], ["Noise multiplier, at least", noise ? Number(noise.value).toPrecision(3) : null]]), picture(curve),
      element("p", { class: "soft" }, "The curve shows this run alone, at a hospital that does not exceed the number of patients."))];
}
