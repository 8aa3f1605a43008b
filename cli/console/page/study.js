// The study of the console's folder: its last run, its hospitals, and the steps of each role that this folder has.

import { benefitAnswer, costAnswer, nextAnswer, progressAnswer } from "./answers.js";
import { badge, button, card, element, fill, fold, hint, pageOf, paragraph, part, polling, row } from "./elements.js";
import { get, runPath } from "./server.js";
import { coordinatorView, creationForm } from "./study_coordinator.js";
import { hospitalView, invitationInput } from "./study_hospital.js";
import { inPageWords, memberTable } from "./study_parts.js";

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
  const update = (run) => {
    const isFinished = run?.status === "finished";
    title.draw([run?.run, run?.status], () => run && paragraph("Run ", element("a", { href: pageOf("runs", run.run) }, run.run), " ", badge(run.status)));
    benefit.draw(run, () => run && (isFinished ? benefitAnswer : progressAnswer)(run));
    cost.draw(run, () => run && costAnswer(run));
    next.draw([run?.run, isFinished, run?.task], () => isFinished && nextAnswer(run, failures));
  };
  return { view: [title.place, element("div", { class: "answers" }, benefit.place, cost.place, next.place), failures], update };
}

/** A hospital asks the aggregator for this, which may be slow, so it is refreshed apart from the rest. */
function members() {
  const list = part();
  const remarkView = (text) => (text.includes("own record") ? fold("The aggregator does not answer at the moment", hint(text))
    : element("p", { class: "notice warn user-text" }, inPageWords(text)));
  const refresh = async () => list.draw(await get("/api/study/status"), ({ hospitals, remarks }) =>
    [memberTable(hospitals), remarks.filter((text) => !text.startsWith("adapter: ")).map(remarkView)]);
  return [list.place, polling(refresh, 4000)];
}

export function showStudy(content) {
  const [title, advice, run] = [element("h1", { class: "user-text" }, "Study"), element("div"), lastRun()];
  const [status, steps] = [part(), part()];
  let [views, turns, shownTurn] = [{}, 0, 0];
  const created = (said) => refresh().then(() => fill(advice, said));
  const stepsView = ({ coordinator, hospital, control }) => {
    if (!control) return hint("The password does not allow changes to a study. Whoever runs the console allows them with --control.");
    if (!coordinator && !hospital) return beginning(refresh, created);
    views = { coordinator: coordinator && coordinatorView(coordinator, refresh), hospital: hospital && hospitalView(hospital, refresh) };
    return [views.coordinator?.view, views.hospital?.view ?? fold("Take part as a hospital too", invitationInput("", refresh))];
  };
  const refresh = async () => {
    const turn = ++turns;
    const roles = await get("/api/study");
    const { coordinator, hospital } = roles;
    const [ofCoordinator, ofHospital] = await Promise.all([coordinator, hospital].map((role) => (role?.run ? get(runPath(role.run)) : null)));
    if (turn < shownTurn) return;
    shownTurn = turn;
    title.textContent = `Study ${(coordinator ?? hospital)?.study ?? ""}`;
    run.update(ofCoordinator ?? ofHospital);
    status.draw(Boolean(coordinator || hospital?.is_approved), (isMember) => isMember && members());
    steps.draw([coordinator?.has_authority, hospital?.name], () => stepsView(roles));
    if (coordinator) views.coordinator?.update(coordinator, ofCoordinator);
    if (hospital) views.hospital?.update(hospital, ofHospital);
  };
  fill(content, title, polling(refresh, 1500), advice, run.view, status.place, steps.place);
}
