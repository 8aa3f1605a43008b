// What is left, what a run's hospitals have spent, what would still fit, and the statement to sign.

import { accountsView, historiesView } from "./budget_history.js";
import { action, busy, button, element, field, fieldError, fill, fold, hint, ifAllCollude, named, newTab, number, pageOf, paragraph, problem, row, select, table, textBox } from "./elements.js";
import { picture } from "./picture.js";
import { get, getText, runPath } from "./server.js";
import { spentText, standingView, subjectOf } from "./standing.js";

const ledgerColumns = [{ name: "Hospital", css: "name" }, { name: "Spent after this run", css: "number" }, { name: "Spent today", css: "number" },
  { name: "Rounds that still fit", css: "number" }, { name: "Delta", css: "number" }];
const settingsColumns = [{ name: "Hospital", css: "name" }, { name: "Spent in this run", css: "number" }, { name: "Delta", css: "number" }];
const reportColumns = [{ name: "Hospital", css: "name" }, { name: "Reported as spent", css: "number" }, { name: "After round", css: "number" }];

const ofLimit = (spent, limit) => (typeof limit === "number" ? `${spent.epsilon_text ?? "unlimited"} of ${limit}${ifAllCollude(spent.collusion_epsilon_text)}` : spentText(spent));

const ledgerRow = (one) => [named(one.subject), one.after_run ? ofLimit(one.after_run, one.after_run.limit) : "charged nothing", ofLimit(one, one.budget),
  String(one.rounds_left ?? "no limit"), one.delta_total.toPrecision(3)];

const settingsRow = (one) => [named(one.subject), spentText(one), one.delta_total.toPrecision(3)];

/** Shows the last figure of each hospital that tells the aggregator its own. */
function reportsView(reported) {
  const last = [...new Map(reported.map((one) => [one.hospital, one])).values()];
  return last.length > 0 && table(reportColumns, last.map((one) => [named(one.hospital), spentText(one), String(one.round)]),
    { class: "hospitals", "aria-label": "Reported budgets" });
}

function secondEpsilon(answer) {
  const second = answer.target_collusion_epsilon_text ?? answer.sigma_collusion_epsilon_text;
  return ifAllCollude(second && `epsilon ${second}`);
}

/** A comma before one or two digits is a decimal comma. In "1,000" it could also separate thousands. */
const questions = [
  { name: "target-epsilon", label: "Target epsilon", mode: "decimal", ask: "How many more rounds?",
    pattern: /^(\d{1,6}|\d{0,6}\.\d+|\d{1,6},\d\d?)$/, complaint: "Give a number above 0, such as 9.5.",
    sentence: (one) => `${one.name}: ${one.rounds_that_fit} more rounds` },
  { name: "sigma-for-rounds", label: "Additional rounds", mode: "numeric", ask: "With how much noise?",
    pattern: /^\d{1,6}$/, complaint: "Give a whole number from 1 to 999999, such as 100.",
    sentence: (one) => (one.sigma === null ? `${one.name}: not with any noise (${one.no_sigma})` : `${one.name}: noise multiplier ${number(one.sigma, 3)} or more`) }];

function questionView(run, { name, label, mode, ask, pattern, complaint, sentence }) {
  const answer = element("div", { "aria-live": "polite", class: "user-text" });
  const box = textBox(name, { inputmode: mode, onkeydown: (event) => event.key === "Enter" && send.click() });
  const send = action(ask, async () => {
    const typed = box.value.trim();
    const value = Number(typed.replace(",", "."));
    if (!pattern.test(typed) || value <= 0) throw fieldError(box, complaint);
    const { what_if: found } = await get(runPath(run, `/budget?${name}=${value}`));
    fill(answer, found.hospitals.map((one) => paragraph(sentence(one), secondEpsilon(one))));
  }, answer);
  return [row(field(label, box), send), answer];
}

const whatIf = (run) => element("details", { class: "no-print" }, element("summary", {}, "What if the run continued?"),
  questions.map((question) => questionView(run, question)));

/** Shows the document that one hospital signs. Printing the page prints only that. */
function statementView(run, hospitals) {
  const sheet = element("div");
  const show = async (hospital) => {
    const path = runPath(run, `/statement/${encodeURIComponent(hospital)}`);
    try {
      const text = await getText(path);
      const page = new DOMParser().parseFromString(text.slice(text.indexOf("<main>")), "text/html");
      fill(sheet, element("div", { class: "row no-print" }, button("Print", () => window.print(), { class: "main" }), newTab("Open as a document", path)),
        element("div", { class: "sheet" }, [...page.querySelector("main").children]));
    } catch (error) {
      fill(sheet, problem(error));
    }
  };
  show(hospitals[0]);
  return [element("div", { class: "no-print" }, element("h2", {}, "The statement to sign"),
    hospitals.length > 1 && field("Hospital", select("hospital", hospitals, hospitals[0], show))), sheet];
}

/** A coordinator signs for no ledger, and reads the model's statement. */
async function modelStatement(run, { headline, may_leave_text: mayLeave }) {
  const { statement } = await get(runPath(run, "/statement"));
  return [element("h2", {}, "The model's statement"), paragraph(headline), paragraph("May this model leave the hospital? ", mayLeave),
    paragraph(newTab("The shareable report, with the statement in full", runPath(run, "/report?shareable"))),
    fold("The statement as plain text", element("pre", { class: "plain-statement" }, statement))];
}

async function runView(run, { chart, by_settings: planned, hospitals = planned.hospitals, reported, privacy }) {
  if (planned && hospitals.every(({ history }) => history.length === 0)) return paragraph(privacy.headline);
  const accounts = hospitals.map((one) => ({ ...one, subject: subjectOf(one.name, one.cohort, one.other_cohorts.length > 0) }));
  const attributes = { class: "hospitals", "aria-label": "Budgets" };
  const figures = planned ? [table(settingsColumns, accounts.map(settingsRow), attributes), hint(planned.remark), reportsView(reported)]
    : [table(ledgerColumns, accounts.map(ledgerRow), attributes), hint("Epsilon adds up over all training runs on a cohort of patients. The statement below says what it means.")];
  const remarks = [...new Set(accounts.flatMap((one) => one.remarks))].map((text) => element("p", { class: "note" }, text));
  return [element("div", { class: "no-print run-budget" }, figures, remarks, picture(chart), historiesView(accounts)),
    planned ? await modelStatement(run, privacy) : [whatIf(run), statementView(run, hospitals.map((one) => one.name))]];
}

const hasCharged = (run) => (run.worst_account ? run.worst_account.epsilon !== 0 : run.rounds_planned > 0);

/** Choosing another run redraws only what belongs to the run, so that the list keeps the focus. */
export async function showBudget(content, wanted) {
  const [top, choice, all] = Array.from({ length: 3 }, () => element("div", { class: "no-print" }));
  const place = element("div");
  content.append(element("h1", { class: "no-print" }, "Privacy budget"), choice, top, place, all);
  const accounts = get("/api/accounts").then((found) => {
    fill(all, accountsView(found));
    return found.accounts;
  }).catch((error) => {
    fill(all, problem(error));
    return [];
  });
  let chosen = null;
  const show = async (run) => {
    chosen = run;
    fill(place, busy("Reading the ledgers ..."));
    let [budget, view] = [null, null];
    try {
      budget = await get(runPath(run, "/budget"));
      view = await runView(run, budget);
    } catch (error) {
      view = problem(error);
    }
    const standing = standingView(await accounts, budget);
    if (run !== chosen) return;
    fill(top, standing);
    fill(place, view);
  };
  const runs = (await get("/api/runs")).runs.filter((run) => run.worst_account || run.rounds_planned > 0).reverse();
  const first = wanted || runs.find(hasCharged)?.run;
  if (!first) {
    fill(place, paragraph("No run in this folder has charged a ledger on this machine yet. Each round spends a part of its hospitals' budgets."));
    fill(top, standingView(await accounts, null));
    return;
  }
  const names = runs.map(({ run }) => run);
  fill(choice, field("Training run", select("run", names.includes(first) ? names : [first, ...names], first, (run) => {
    history.replaceState(null, "", pageOf("budget", run));
    show(run);
  })));
  show(first);
}
