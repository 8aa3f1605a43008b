// One run, live. What changes every second comes as events; the charts are the report's, drawn again when a round has
// ended.

import { accountText, benefitAnswer, costAnswer, nextAnswer, ownModelView, progressAnswer } from "./answers.js";
import { action, badge, busy, confirmed, duration, element, fold, formWarning, hint, link, moment, named, newTab, number, paragraph, part, problem, row, table } from "./elements.js";
import { inFormWords } from "./form_words.js";
import { Report } from "./run_report.js";
import { get, remove, runPath } from "./server.js";

const columns = [{ name: "Hospital", css: "name" }, { name: "Last round" }, { name: "Loss", css: "number" },
  { name: "Epsilon spent" }, { name: "Part of budget" }];
const connectionColumns = [{ name: "Hospital", css: "name" }, { name: "Now" }, { name: "Since" },
  { name: "Rounds counted", css: "number" }, { name: "Rounds late", css: "number" }, { name: "Last round took", css: "number" },
  { name: "Last absence" }];
const mostListed = 30;

function spent(hospital) {
  if (hospital.epsilon === null) return ["known to the hospital only", ""];
  const isEndless = typeof hospital.budget !== "number" || typeof hospital.epsilon !== "number";
  const text = accountText(hospital);
  if (isEndless) return [text, ""];
  return [text, element("progress", { max: hospital.budget, value: Math.min(hospital.epsilon, hospital.budget), "aria-label": "Part of the budget that is spent" })];
}

const connectionRow = (hospital) => [named(hospital.title || hospital.name), badge(hospital.connection ?? "unknown"),
  hospital.since ? moment(hospital.since) : "-", String(hospital.rounds), String(hospital.late_rounds),
  hospital.round_seconds === null ? "-" : duration(hospital.round_seconds), hospital.detail || "-"];

/** The detail of a skipped round may begin with a label that repeats the status. */
const cause = ({ status, detail }) => (detail ? element("span", { class: "soft" }, `: ${status === "sat out" ? detail.replace(/^[a-z ]+: /, "") : detail}`) : null);

const hospitalRow = (hospital) => [
  named(hospital.title || hospital.name),
  element("span", {}, (hospital.status === "sat out" ? "skipped the round" : hospital.status) || "-", cause(hospital)),
  number(hospital.loss ?? hospital.loss_after, 4), ...spent(hospital)];

/** Those with something to say first, where there are too many. */
function hospitalTable(hospitals) {
  const attributes = { class: "hospitals", "aria-label": "Hospitals" };
  if (hospitals.some((one) => one.connection)) return table(connectionColumns, hospitals.map(connectionRow), attributes);
  const urgency = (one) => (one.status === "contributed" || one.status === "" ? 0 : 2) + (one.epsilon / one.budget || 0);
  const shown = hospitals.length <= mostListed ? hospitals
    : [...hospitals].sort((a, b) => urgency(b) - urgency(a)).slice(0, mostListed);
  const rest = hospitals.length - shown.length;
  return [table(columns, shown.map(hospitalRow), attributes),
    rest > 0 ? element("p", { class: "soft" }, `${rest} more hospitals are in the report below.`) : null];
}

/** Matches the clause with the command to resume, for which the page has a button. */
const resumeClause = /[,;][^,;]*hippocrypt .*--resume .*/;

function explain({ status, failure }) {
  if (failure) return element("p", status === "failed" ? { class: "error", role: "alert" } : { class: "note" }, inFormWords(failure.replace(resumeClause, "")).text);
  return status === "starting" && busy("Loading the model.");
}

const isOver = ({ status }) => status !== "running" && status !== "starting";

function extent(state) {
  if (!state.hospitals || !isOver(state)) return "";
  const rounds = state.rounds_planned === 0 ? "Evaluation only" : `${state.rounds} of ${state.rounds_planned} rounds`;
  return state.seconds > 0 ? `${rounds} in ${duration(state.seconds)}` : rounds;
}

async function deleteRun(run) {
  const consequence = "Its adapter and reports are deleted for good. What it has charged to a hospital's privacy account stays charged, and its reviewers' decisions stay too.";
  if (!await confirmed(`Delete ${run}?`, consequence, "delete")) return;
  await remove(runPath(run));
  location.hash = "#/";
}

const footer = (state, failures) => [
  hint("This page and the internal report must stay in the hospital: they quote notes, and hold exact losses, counts and times."),
  row(newTab("Internal report", runPath(state.run, "/report"), { class: "button" }),
    newTab(state.is_private ? "Shareable report" : "Privacy statement", runPath(state.run, "/report?shareable"), { class: "button" }),
    isOver(state) && state.control && action("Delete the run", () => deleteRun(state.run), failures, { class: "danger" }))];

const waysBack = () => row(link("New training run", "#/new", { class: "button main" }), link("Training runs", "#/"));

export function showRun(content, run) {
  const [status, failure, hospitals, messages, warnings, release, own, end] = Array.from({ length: 8 }, () => part());
  const [benefit, cost, next] = Array.from({ length: 3 }, () => part({ class: "card" }));
  const failures = element("div");
  const report = new Report(run);
  content.append(element("div", { class: "title" }, element("h1", { class: "user-text" }, run), status.place), failure.place, failures, report.curve,
    element("div", { class: "answers" }, benefit.place, cost.place, next.place),
    release.place, own.place, warnings.place, hospitals.place, report.place, messages.place, end.place);
  const fail = (error) => failures.replaceChildren(problem(error));

  const show = (state) => {
    if (state.error) return fail(new Error(state.error));
    status.draw([state.status, extent(state)], () => [badge(state.status), element("span", { class: "soft" }, ` ${extent(state)}`)]);
    failure.draw([state.failure, state.status], () => explain(state));
    if (!state.hospitals) return end.draw([state.status, "without a record"], () => state.status === "failed" && waysBack());
    warnings.draw([...state.warnings, ...state.privacy_warnings], (all) => all.map((text) => formWarning(text)));
    benefit.draw(state, state.status === "finished" ? benefitAnswer : progressAnswer);
    cost.draw([state.hospitals, state.privacy_headline, state.study_result, state.status, state.charged_nothing], () => costAnswer(state));
    next.draw([state.status, state.adapter, state.task], () => nextAnswer(state, failures));
    release.draw(state.may_leave_text, (answer) => answer && paragraph(element("strong", {}, "May this model leave the hospital? "), answer));
    own.draw(state.own_model, (comparison) => comparison && ownModelView(comparison));
    hospitals.draw(state.hospitals, (all) => (all.length > 1 || state.federated) && hospitalTable(all));
    messages.draw(state.notes, (all) => all.length > 0 && fold("Messages", all.map((text) => element("p", { class: "note user-text" }, text))));
    end.draw(state.status, () => footer(state, failures));
    if (state.rounds > 0) report.refresh(state);
  };

  // A browser holds few connections to a machine, so a page that nobody sees gives its own back.
  let events = null;
  const connect = () => {
    events?.close();
    events = document.hidden ? null : new EventSource(runPath(run, "/live"));
    if (!events) return;
    events.onmessage = (event) => show(JSON.parse(event.data));
    events.onopen = () => failures.replaceChildren();
    // The browser tries again by itself; the user hears why it has to.
    events.onerror = () => get(runPath(run)).catch(fail);
  };
  document.addEventListener("visibilitychange", connect);
  connect();
  return () => {
    document.removeEventListener("visibilitychange", connect);
    report.close();
    events?.close();
  };
}
