// What a run's hospitals have spent, what would still fit, and the statement to sign.

import { button, element, field, fill, hint, ifAllCollude, named, newTab, number, problem, select, table } from "./elements.js";
import { picture } from "./picture.js";
import { get, getText, runPath } from "./server.js";

const columns = [{ name: "Hospital", css: "name" }, { name: "Epsilon spent", css: "number" }, { name: "Budget", css: "number" },
  { name: "Spent" }, { name: "Rounds that still fit", css: "number" }, { name: "Delta", css: "number" }];

const epsilons = (one) => (one.epsilon_text ?? "unlimited") + ifAllCollude(one.collusion_epsilon_text);

/** The cohort is named unless it is the account's first and only one. */
const subjectOf = (one) => (one.cohort === "first" && one.other_cohorts.length === 0 ? one.name : `${one.name}, cohort ${one.cohort}`);

const row = (one) => [named(subjectOf(one)), epsilons(one), one.budget ?? "unlimited",
  typeof one.budget === "number" ? element("progress", { max: one.budget, value: Math.min(one.epsilon, one.budget), "aria-label": "Part of the budget that is spent" }) : "-",
  String(one.rounds_left ?? "no limit"), one.delta_total.toPrecision(3)];

function secondEpsilon(answer) {
  const second = answer.target_collusion_epsilon_text ?? answer.sigma_collusion_epsilon_text;
  return ifAllCollude(second && `epsilon ${second}`);
}

function whatIf(run) {
  const answer = element("div", { "aria-live": "polite" });
  const ask = async (name, value, sentence) => {
    try {
      const { what_if: found } = await get(runPath(run, `/budget?${name}=${encodeURIComponent(value)}`));
      answer.replaceChildren(...found.hospitals.map((one) => element("p", {}, sentence(one), secondEpsilon(one))));
    } catch (error) {
      answer.replaceChildren(problem(error));
    }
  };
  const target = element("input", { inputmode: "decimal", placeholder: "5" });
  const rounds = element("input", { inputmode: "numeric", placeholder: "100" });
  return element("details", { class: "no-print" }, element("summary", {}, "What if the run continued?"),
    element("div", { class: "row" }, field("Target epsilon", target),
      button("How many more rounds?", () => ask("target-epsilon", target.value, (one) => `${one.name}: ${one.rounds_that_fit} more rounds`))),
    element("div", { class: "row" }, field("Additional rounds", rounds),
      button("With how much noise?", () => ask("sigma-for-rounds", rounds.value, (one) => one.sigma === null ? `${one.name}: not with any noise (${one.no_sigma})` : `${one.name}: noise multiplier ${number(one.sigma, 3)} or more`))),
    answer);
}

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

/** Builds the table only when it is opened, because years of runs have thousands of rounds. */
function roundsView(summary, rounds) {
  const details = element("details", {}, element("summary", { class: "user-text" }, summary));
  const rows = () => rounds.map((round) => [named(round.run), String(round.round), epsilons(round), limitOf(round)]);
  details.addEventListener("toggle", () => details.append(table(roundColumns, rows(), { class: "hospitals", "aria-label": "Rounds" })), { once: true });
  return details;
}

function roundsOfAll(hospitals) {
  const views = hospitals.map((one) => roundsView(`Every round of ${subjectOf(one)}`, one.rounds));
  return views.length > 3 ? element("details", {}, element("summary", {}, "Every round"), ...views) : element("div", {}, ...views);
}

/** A coordinator signs for no ledger, and reads the model's statement. */
async function modelStatement(run) {
  const { statement } = await get(runPath(run, "/statement"));
  return [element("h2", {}, "The model's statement"), element("pre", { class: "plain-statement" }, statement)];
}

async function showRunBudget(place, run) {
  place.replaceChildren(element("p", { role: "status" }, "Reading the ledgers ..."));
  try {
    const { chart, by_settings: planned, hospitals = planned.hospitals } = await get(runPath(run, "/budget"));
    const rest = planned ? await modelStatement(run) : [whatIf(run), statementView(run, hospitals.map((one) => one.name))];
    fill(place, element("div", { class: "no-print" }, picture(chart),
      table(columns, hospitals.map(row), { class: "hospitals", "aria-label": "Budgets" }),
      hint(planned?.remark ?? "Epsilon adds up over all training runs on a cohort of patients. The statement below says what it means."),
      roundsOfAll(hospitals)),
    ...rest);
  } catch (error) {
    place.replaceChildren(problem(error));
  }
}

const cohortColumns = [{ name: "Hospital", css: "name" }, { name: "Cohort", css: "name" }, { name: "Epsilon spent", css: "number" },
  { name: "Limit now", css: "number" }, { name: "Left", css: "number" }, { name: "At delta", css: "number" }];

const accountColumns = [{ name: "Hospital", css: "name" }, { name: "Run", css: "name" }, { name: "Cohort", css: "name" }, { name: "Rounds", css: "number" },
  { name: "Epsilon spent after it", css: "number" }, { name: "Limit then", css: "number" }, { name: "Last charge (UTC)" }];

const roundColumns = [{ name: "Run", css: "name" }, { name: "Round", css: "number" }, { name: "Epsilon spent after it", css: "number" },
  { name: "Limit then", css: "number" }];

/** JSON has null both for no limit and for one that an earlier release did not record. */
const limitOf = (one) => String(one.limit ?? "none on record");

const leftOf = (one) => (one.left === null ? "-" : (Math.floor(one.left * 100) / 100).toFixed(2));

const cohortRounds = ({ hospital, cohort }) => roundsView(`Rounds of ${hospital}, cohort ${cohort.cohort}`, cohort.rounds);

const limitAt = (raise, end) => `${raise[end] ?? "unlimited"}${raise.from_delta === raise.to_delta ? "" : ` at delta ${raise[`${end}_delta`]}`}`;

const raiseNotes = ({ hospital, cohort }) => cohort.raises.map((raise) => element("p", { class: "note user-text" },
  `${hospital}, cohort ${cohort.cohort}: at ${raise.time} UTC, the run ${raise.run} raised the limit from ${limitAt(raise, "from")} to ${limitAt(raise, "to")}.`));

function accountNotes({ hospital, withdrawals, cohorts_in_doubt: doubtful }) {
  const last = withdrawals.at(-1)?.time;
  const notes = [
    withdrawals.length > 0 && `${hospital}: ${withdrawals.length === 1 ? "1 patient has" : `${withdrawals.length} patients have`} withdrawn${last ? `, the last at ${last} UTC` : ""}.`,
    doubtful.length > 0 && `${hospital}: patients of the cohort ${doubtful.join(" or ")} may be in other cohorts under other IDs, and their epsilons then add up.`];
  return notes.filter(Boolean).map((text) => element("p", { class: "note user-text" }, text));
}

/** Accounts outlive run folders: this is what counts for the next training. */
async function accounts() {
  const { accounts: found, home } = await get("/api/accounts");
  if (found.length === 0) return null;
  const cohorts = found.flatMap(({ hospital, cohorts: own }) => own.map((cohort) => ({ hospital, cohort })));
  const totals = cohorts.map(({ hospital, cohort }) => [named(hospital), named(cohort.cohort), epsilons(cohort.at_limit_delta), limitOf(cohort), leftOf(cohort), String(cohort.at_limit_delta.delta)]);
  const rows = found.flatMap((account) => account.runs.map((run) =>
    [named(account.hospital), named(run.run), named(run.cohort), String(run.rounds), epsilons(run), limitOf(run), run.last_charge]));
  return element("section", {}, element("h2", {}, "Accounts on this machine"),
    element("p", {}, "Epsilon adds up over all training runs on a cohort of patients. Runs on synthetic notes are not on these accounts."),
    table(cohortColumns, totals, { class: "hospitals", "aria-label": "Cohorts" }), ...cohorts.flatMap(raiseNotes), ...found.flatMap(accountNotes),
    element("h3", {}, "By run"), table(accountColumns, rows, { class: "hospitals", "aria-label": "Accounts" }), ...cohorts.map(cohortRounds),
    element("p", { class: "soft" }, "They are kept in ", element("code", {}, home), "; back that folder up after every run."));
}

export async function showBudget(content, run) {
  content.append(element("h1", { class: "no-print" }, "Privacy budget"));
  const { runs } = await get("/api/runs");
  const names = runs.filter((one) => (one.worst_account ? one.worst_account.epsilon !== 0 : one.rounds_planned > 0)).map((one) => one.run).reverse();
  const place = element("div");
  const all = element("div", { class: "no-print" });
  if (names.length === 0) {
    content.append(element("p", {}, "No run in this folder has charged a ledger on this machine yet. Each round spends a part of its hospitals' budgets."));
  } else {
    const chosen = run && names.includes(run) ? run : names[0];
    const list = select("run", names, chosen, (name) => (location.hash = `#/budget/${encodeURIComponent(name)}`));
    content.append(element("div", { class: "no-print" }, field("Training run", list)), place);
    showRunBudget(place, chosen);
  }
  content.append(all);
  try {
    all.replaceChildren(...[await accounts()].filter(Boolean));
  } catch (error) {
    all.replaceChildren(problem(error));
  }
}
