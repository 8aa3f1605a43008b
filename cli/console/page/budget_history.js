// An account's history event by event, and all accounts of this machine.

import { element, fold, named, paragraph, table } from "./elements.js";
import { picture } from "./picture.js";
import { cohortsOf, leftText, spentText } from "./standing.js";

const historyColumns = [{ name: "Event" }, { name: "Spent after it", css: "number" },
  { name: "Limit then", css: "number" }, { name: "Left then", css: "number" }];

const cohortColumns = [{ name: "Hospital", css: "name" }, { name: "Epsilon spent", css: "number" },
  { name: "Limit now", css: "number" }, { name: "Left", css: "number" }, { name: "At delta", css: "number" }];

const runColumns = [{ name: "Hospital", css: "name" }, { name: "Run", css: "name" }, { name: "Rounds", css: "number" },
  { name: "Spent after it", css: "number" }, { name: "Limit then", css: "number" }, { name: "Last charge (UTC)" }];

/** JSON has null both for no limit and for one that an earlier release did not record. */
const limitOf = (one) => String(one.limit ?? "none on record");

const note = (text) => element("p", { class: "note user-text" }, text);

function eventText({ event, round, phase, reason }) {
  if (event === "round") return phase === "gradients" ? `Round ${round}` : `Round ${round} (${phase})`;
  if (event === "evaluation") return "Evaluation";
  return reason[0].toUpperCase() + reason.slice(1);
}

/** Returns the events in their order, in one list for each stretch that belongs to the same run. */
function stretchesOf(history) {
  const stretches = [];
  for (const event of history) {
    if (stretches.at(-1)?.[0].run !== event.run) stretches.push([]);
    stretches.at(-1).push(event);
  }
  return stretches;
}

/** Builds the tables only when they are opened, because years of runs have thousands of rounds. */
function historyView({ subject, history }) {
  const details = element("details", { class: "history" }, element("summary", { class: "user-text" }, `Every round of ${subject}`));
  const hasSeveralDeltas = history.some(({ delta }) => delta !== history[0].delta);
  const cells = (one) => [element("span", { class: "user-text" }, eventText(one)),
    spentText(one) + (hasSeveralDeltas ? ` at delta ${one.delta}` : ""), limitOf(one), leftText(one.left)];
  const stretchView = (events) => element("div", {}, paragraph(element("strong", {}, "Run ", named(events[0].run))),
    table(historyColumns, events.map(cells), { "aria-label": `Rounds of ${subject} in ${events[0].run}` }));
  details.addEventListener("toggle", () => details.append(...stretchesOf(history).map(stretchView)), { once: true });
  return details;
}

/** Each of `accounts` has a `subject` and a `history`. */
export function historiesView(accounts) {
  const views = accounts.filter(({ history }) => history.length > 0).map(historyView);
  return views.length > 3 ? fold("Every round", views) : views;
}

const limitAt = (raise, end) => `${raise[end] ?? "unlimited"}${raise.from_delta === raise.to_delta ? "" : ` at delta ${raise[`${end}_delta`]}`}`;

const raiseNotes = ({ subject, raises }) => raises.map((raise) =>
  note(`${subject}: at ${raise.time} UTC, the run ${raise.run} raised the limit from ${limitAt(raise, "from")} to ${limitAt(raise, "to")}.`));

function accountNotes({ hospital, withdrawals, cohorts_in_doubt: doubtful, overlaps, public_runs: publicRuns, internal_runs: internalRuns }) {
  const last = withdrawals.at(-1)?.time;
  const notes = [
    withdrawals.length > 0 && `${withdrawals.length === 1 ? "1 patient has" : `${withdrawals.length} patients have`} withdrawn${last ? `, the last at ${last} UTC` : ""}`,
    doubtful.length > 0 && `patients of the cohort ${doubtful.join(" or ")} may be in other cohorts under other IDs, and their epsilons then add up`,
    overlaps.length > 0 && `some of its notes are also charged to ${overlaps.join(", ")}`,
    publicRuns.length > 0 && `some of its notes were learned as public notes by ${publicRuns.join(", ")}`,
    internalRuns.length > 0 && `these internal models are as confidential as its notes: ${internalRuns.join(", ")}`];
  return notes.filter(Boolean).map((text) => note(`${hospital}: ${text}.`));
}

/** Accounts outlive run folders: this is what counts for the next training. */
export function accountsView({ accounts, home, chart }) {
  if (accounts.length === 0) return null;
  const cohorts = cohortsOf(accounts);
  const totals = cohorts.map((one) => [named(one.subject), spentText(one.at_limit_delta), limitOf(one), leftText(one.left), String(one.at_limit_delta.delta)]);
  const runs = cohorts.flatMap((cohort) => cohort.runs.map((run) =>
    [named(cohort.subject), named(run.run), String(run.rounds), spentText(run), limitOf(run), run.last_charge]));
  return element("section", { class: "accounts" }, element("h2", {}, "Accounts on this machine"),
    element("p", {}, "Epsilon adds up over all training runs on a cohort of patients. Runs on synthetic notes are not on these accounts."),
    table(cohortColumns, totals, { class: "hospitals", "aria-label": "Cohorts" }), cohorts.map(raiseNotes), accounts.map(accountNotes),
    cohorts.length > accounts.length && picture(chart),
    element("h3", {}, "By run"), table(runColumns, runs, { class: "hospitals", "aria-label": "Accounts" }), historiesView(cohorts),
    element("p", { class: "soft" }, "They are kept in ", element("code", {}, home), "; back that folder up after every run."));
}
