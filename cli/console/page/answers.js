// The three answers at the top of a run's page: whether it helped, what it cost, and what comes next.

import { action, confirmed, duration, element, hint, ifAllCollude, link, named, newTab, number, pageOf, paragraph, percent, row, select, table } from "./elements.js";
import { download, post, runPath } from "./server.js";
import { hasTask } from "./tasks.js";

const heading = (text) => element("h2", {}, text);
const figure = (text, css = "") => element("p", { class: `figure ${css}` }, text);

export const resultOf = (run) => run.study_result ?? run.result;
export function accountText({ epsilon_text: epsilon, budget, collusion_epsilon_text: second }) {
  if (!epsilon) return "no noise";
  return `${epsilon}${typeof budget === "number" ? ` of ${budget}` : ", without a budget"}${ifAllCollude(second)}`;
}

/** These measures are shares. Their names are stored with a run, and do not change. */
const shareMeasures = ["strict F1", "macro F1", "micro F1", "mean F1", "ROUGE-L", "F1 of items"];

export function changeText(result) {
  const { measure, before, after } = result;
  if (result.is_hidden) return "Hidden by noise";
  const text = (value) => (shareMeasures.includes(measure) ? percent(value) : number(value));
  return [result.is_of_new_head ? null : before, after].filter((value) => value !== null).map(text).join(" → ");
}

/** Returns the account on this machine that has spent the most, if there is one. */
export function worstAccount({ hospitals }) {
  const spent = ({ epsilon }) => (typeof epsilon === "number" ? epsilon : Number.MAX_VALUE);
  return hospitals.filter((one) => one.budget !== null).sort((a, b) => spent(b) - spent(a))[0];
}

export function benefitAnswer(state) {
  const result = resultOf(state);
  if (!result && !worstAccount(state)) {
    return [heading("Did it help?"), paragraph("Each hospital measures that on its own notes, and sees it in its own console.")];
  }
  if (!result) {
    return [heading("Did it help?"), paragraph("No measure of this run is on record yet."),
      hasTask(state) && paragraph(element("a", { href: pageOf("use", state.run, "evaluation") }, "Score it on the held-out notes"))];
  }
  return [heading(result.measure === "patients" ? "How many patients?" : "Did it help?"),
    figure(changeText(result), result.is_of_new_head ? "" : { helped: "good", unclear: "warn", worse: "bad" }[result.outcome]),
    paragraph(result.sentence.replaceAll(" %", "\u00a0%"), result.likely_cause ? ` Why: ${result.likely_cause}.` : ""),
    state.study_result && state.result && hint(`On this machine's notes, the ${state.result.measure} is ${changeText(state.result)}.`),
    state.has_result_page && paragraph(newTab("The study's result", runPath(state.run, "/result")))];
}

function outlook(state) {
  if (state.status !== "running") return "Whether it helps is measured when the run has finished.";
  const away = state.hospitals.filter((one) => one.connection === "not connected").map((one) => one.name);
  if (away.length > 0) return `Not connected: ${away.join(", ")}.`;
  if (state.adapter || state.rounds === state.rounds_planned) return "The result is being measured.";
  if (state.seconds_left !== null) return `Time left: about ${duration(state.seconds_left)}.`;
  return state.rounds === 0 ? "The time left is not known yet." : "This round is overdue, so the time left is not known.";
}

export function progressAnswer(state) {
  if (state.rounds_planned === 0) return [heading("How far is it?"), figure("Evaluation"), paragraph(outlook(state))];
  return [heading("How far is it?"), figure(`Step ${state.step} of ${state.steps_planned}`),
    element("progress", { max: state.steps_planned, value: state.step, "aria-label": "Steps done" }),
    paragraph(outlook(state)), hint(`${state.rounds} of ${state.rounds_planned} rounds are done.`)];
}

function spendingView(state) {
  const account = worstAccount(state);
  if (!account) return [paragraph("Each hospital keeps its own account and budget.")];
  if (state.charged_nothing) return [paragraph("This run has charged nothing.")];
  const { epsilon, budget } = account;
  if (typeof epsilon !== "number") return [!state.privacy_headline && paragraph("The ledger holds steps without noise.")];
  if (epsilon === 0 && state.status !== "finished") return [paragraph("The spent budget is shown after the first round.")];
  return [typeof budget === "number" && element("progress", { max: budget, value: Math.min(epsilon, budget), "aria-label": "Part of the budget that is spent" }),
    paragraph("Up to and including this run, ", named(account.title || account.name), ` has spent ε ${accountText(account)}`,
      state.hospitals.length > 1 ? ", the most of any hospital." : "."),
    epsilon > 0 && paragraph(element("a", { href: pageOf("budget", state.run) }, "The statement to sign"))];
}

export function costAnswer(state) {
  const model = state.privacy_headline ? [figure(state.privacy_figure, state.is_private ? "" : "bad"), hint(state.privacy_headline)] : [];
  return [heading("What did it cost?"), ...model, ...spendingView(state)];
}

/** Offers `train --internal` for each hospital whose notes are on this machine. */
function ownModelAction(state, failures) {
  const names = state.hospitals.filter((one) => one.epsilon !== null).map((one) => one.name);
  if (!state.is_private || !hasTask(state) || names.length === 0) return null;
  const hospital = select("hospital", names, names[0]);
  hospital.setAttribute("aria-label", "Hospital whose own model is trained");
  const start = async () => {
    location.hash = pageOf("runs", (await post(runPath(state.run, "/own"), { hospital: hospital.value })).run);
  };
  return row(action("Train our own model", start, failures), names.length > 1 && hospital);
}

export function ownModelView({ heading: title, table: [header, ...rows], sentences }) {
  const columns = header.map((name, at) => ({ name, css: at === 0 ? "name" : "number" }));
  return [heading("Was it worth joining?"), hint(title), table(columns, rows, { class: "hospitals", "aria-label": title }),
    sentences.map((sentence) => element("p", { class: "user-text" }, sentence))];
}

function adapterActions(state, failures) {
  const { run } = state;
  const save = (format) => action(`Download ${format.toUpperCase()}`,
    () => download(runPath(run, `/adapter/${format}`), `${run}-${format}.zip`), failures);
  const main = { class: "button main" };
  return [
    hasTask(state) ? row(link("Use the model", pageOf("use", run), main), link("Evaluate", pageOf("use", run, "evaluation")))
      : !state.has_head && row(link("Try the model", pageOf("try", run), main)),
    row(save("peft"), !state.has_head && save("gguf")), row(link("Train further", pageOf("new", run))), ownModelAction(state, failures)];
}

async function finishRun(run) {
  const consequence = "Its best model so far is kept, and the run cannot resume afterwards.";
  if (await confirmed(`Finish ${run}?`, consequence, "finish")) await post(runPath(run, "/finish"));
}

function nextActions(state, failures) {
  if (state.status === "finished" && state.adapter) return adapterActions(state, failures);
  if (state.status === "running" && state.control) {
    const stopping = element("p", { role: "status", class: "soft" }, "The run continues if you close this page.");
    const stop = async () => {
      await post(runPath(state.run, "/stop"));
      stopping.textContent = "The run stops after this step.";
    };
    return [row(action("Stop after this step", stop, failures)), stopping];
  }
  if (state.federated) return paragraph("Others take part in this run. It is started and stopped with ", element("a", { href: "#/study" }, "the study"), ".");
  const finish = state.rounds > 0 && !state.adapter && action("Finish", () => finishRun(state.run), failures);
  if (state.status === "interrupted") return row(action("Resume", () => post(runPath(state.run, "/resume")), failures, { class: "main" }), finish);
  return state.status !== "starting" && row(link("New training run", "#/new"), finish);
}

export const nextAnswer = (state, failures) => [heading("What next?"), nextActions(state, failures)];
