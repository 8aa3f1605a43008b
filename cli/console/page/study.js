// The study of the console's folder: its last run, its hospitals, and the steps of each role that this folder has.

import { benefitAnswer, costAnswer, nextAnswer, progressAnswer } from "./answers.js";
import { badge, button, card, element, fill, fold, hint, pageOf, paragraph, part, polling, row } from "./elements.js";
import { get, runPath } from "./server.js";
import { standingView } from "./standing.js";
import { coordinatorView, creationForm } from "./study_coordinator.js";
import { hospitalView, invitationInput } from "./study_hospital.js";
import { adviceView, inPageWords, warningTexts, warningsView } from "./study_messages.js";
import { fingerprint, memberTable } from "./study_parts.js";

function beginning(refresh, created) {
  const place = element("div", {}, paragraph("In a study, several hospitals train one model together. Each keeps its notes on its own machine."),
    card("Take part as a hospital", paragraph("Open the invitation that the coordinator has sent you. Nothing is agreed until you accept its terms."), invitationInput("", refresh)),
    card("Coordinate a study", paragraph("This machine then runs the aggregator, which the hospitals must be able to reach."),
      row(button("Set up a new study", () => fill(place, creationForm(created))))));
  return place;
}

function lastRun() {
  const [title, failures] = [part(), element("div")];
  const [benefit, cost, next] = Array.from({ length: 3 }, () => part({ class: "card" }));
  const update = (run, cause) => {
    const isFinished = run?.status === "finished";
    title.draw([run?.run, run?.status, cause], () => run && [paragraph("Run ", element("a", { href: pageOf("runs", run.run) }, run.run), " ", badge(run.status)),
      cause && element("p", { class: `${run.status === "failed" ? "error" : "note"} user-text` }, inPageWords(cause))]);
    benefit.draw(run, () => run && (isFinished ? benefitAnswer : progressAnswer)(run));
    cost.draw(run, () => run && costAnswer(run));
    next.draw([run?.run, isFinished, run?.task], () => isFinished && nextAnswer(run, failures));
  };
  return { title: title.place, answers: [element("div", { class: "answers" }, benefit.place, cost.place, next.place), failures], update };
}

/** Reading ledgers takes processor time from the run, so they are read only when `known()` changes, and for a new round at most every five seconds. */
function standing(known) {
  const answers = part();
  let last = { event: "", progress: "", time: 0 };
  const refresh = async () => {
    const { run, status, ownName, rounds, lateRounds } = known();
    const [event, progress] = [JSON.stringify([run, status, ownName]), JSON.stringify([rounds, lateRounds])];
    if (event === last.event && (progress === last.progress || Date.now() - last.time < 5000)) return;
    const [all, budget] = await Promise.all([ownName ? get("/api/accounts") : { accounts: [] }, run ? get(runPath(run, "/budget")) : null]);
    last = { event, progress, time: Date.now() };
    const own = all.accounts.filter(({ hospital }) => hospital === ownName);
    answers.draw([own, budget], () => standingView(own, budget));
  };
  return [answers.place, polling(refresh, 500)];
}

/** A hospital's question is slow and is logged by the aggregator, so it is asked only when `known()` changes, or twice a minute. */
function members(known) {
  const list = part();
  const remarkView = ({ code, text }) => (code === "own_record" ? fold("The aggregator does not answer at the moment", hint(text))
    : element("p", { class: "notice warn user-text" }, inPageWords(text)));
  let last = { key: "", time: 0 };
  const refresh = async () => {
    const { connections } = known();
    const key = JSON.stringify(known());
    if (key === last.key && Date.now() - last.time < 30000) return;
    const { hospitals, notices, missing, needed, roster_fingerprint: roster, settings_fingerprint: settings } = await get("/api/study/status");
    last = { key, time: Date.now() };
    const now = hospitals.map((one) => (one.state === "connected" && connections[one.name] === "not connected" ? { ...one, state: "not connected", since: null } : one));
    list.draw([now, notices, needed, roster, settings], () => [memberTable(now), missing.length > 0 && hint(`Missing, ${missing.length} of ${now.length}: ${missing.join(", ")}.`),
      needed > 0 && hint(`With shared noise, every round needs ${needed} hospitals.`), roster && [paragraph("All hospitals compare this roster fingerprint with each other."), fingerprint(roster)],
      settings && fold("The fingerprint of the offered settings", hint("The coordinator tells it to the hospitals that review new settings."), fingerprint(settings)),
      notices.filter(({ code }) => code !== "final_adapter").map(remarkView)]);
  };
  return [list.place, polling(refresh, 2000)];
}

export function showStudy(content) {
  const [title, advice, run] = [element("h1", { class: "user-text" }, "Study"), element("div"), lastRun()];
  const [warnings, status, steps] = [part(), part(), part()];
  let [views, known, turns, shownTurn, stepsTaken] = [{}, {}, 0, 0, 0];
  const stepped = () => {
    ++stepsTaken;
    return refresh();
  };
  const created = (said) => refresh().then(() => fill(advice, card("What to expect", adviceView(said))).scrollIntoView());
  const stepsView = ({ coordinator, hospital, control }) => {
    if (!control) return hint("The password does not allow changes to a study. Whoever runs the console allows them with --control.");
    if (!coordinator && !hospital) return beginning(refresh, created);
    views = { coordinator: coordinator && coordinatorView(coordinator, stepped), hospital: hospital && hospitalView(hospital, stepped) };
    return [views.coordinator?.view, views.hospital?.view ?? fold("Take part as a hospital too", invitationInput("", refresh))];
  };
  const refresh = async () => {
    const turn = ++turns;
    const roles = await get("/api/study");
    const { coordinator, hospital } = roles;
    const name = coordinator?.run || hospital?.run;
    const shown = name ? await get(runPath(name)) : null;
    if (turn < shownTurn) return;
    shownTurn = turn;
    title.textContent = `Study ${(coordinator ?? hospital)?.study ?? ""}`;
    known = { stepsTaken, ownName: hospital?.name, run: shown?.run, status: shown?.status, rounds: shown?.rounds,
      lateRounds: shown?.hospitals.map((one) => one.late_rounds),
      connections: Object.fromEntries(shown?.hospitals.map((one) => [one.name, one.connection]) ?? []) };
    const processes = [coordinator, hospital].filter(Boolean).map((role) => role.process);
    warnings.draw([...processes.flatMap(({ notices }) => warningTexts(notices)), ...shown?.warnings ?? [], ...shown?.privacy_warnings ?? []], warningsView);
    // The failure of a process that the console has started is shown beside its buttons.
    run.update(shown, processes.some(({ failure }) => failure) ? null : shown?.failure || null);
    status.draw(Boolean(coordinator || hospital?.is_approved), (isMember) => isMember && members(() => known));
    steps.draw([coordinator?.has_authority, hospital?.name], () => stepsView(roles));
    if (coordinator) views.coordinator?.update(coordinator);
    if (hospital) views.hospital?.update(hospital);
  };
  fill(content, title, polling(refresh, 1500), run.title, standing(() => known), advice, warnings.place, status.place, run.answers, steps.place);
}
