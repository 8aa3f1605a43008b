// The coordinator creates a study, approves its hospitals, runs the aggregator and prepares later runs.

import { action, badge, card, checkbox, choice, confirmed, decimal, element, field, fieldError, fields, fill, fold, hint, listIn, paragraph, part, row, select, textBox, warning } from "./elements.js";
import { isActive } from "./jobs.js";
import { modelAdvice, modelChoice } from "./model_choice.js";
import { optionFields } from "./options.js";
import { checkSettings, settingsForm } from "./settings.js";
import { adviceView } from "./study_messages.js";
import { afterTicking, fileLink, fingerprint, heading, preflightView, processView, step, studyFile } from "./study_parts.js";
import { tasks } from "./tasks.js";
import { promptExamples } from "./public_tables.js";
import { instructionField } from "./written_answers.js";
import { noiseChoice, privacyFields } from "./wizard_privacy.js";

const assignments = (settings) => Object.entries(settings).filter(([, value]) => value !== "").map(([key, value]) => `${key}=${value}`);

/** Each box has the flags and settings that the program's messages name it by. */
const boxFor = (name, names, attributes = {}) => textBox(name, { "data-names": names, ...attributes });

function requireAnswers(form, names) {
  const empty = names.map((name) => form.querySelector(`[name=${name}]`)).find((box) => !box.disabled && !box.value.trim());
  if (empty) throw fieldError(empty, "Fill in this box.");
}

/** Calls `created` with the program's notices. */
export function creationForm(created) {
  const [answers, settings, failures] = [{ model: "", effort: "standard" }, {}, element("div")];
  const [name, hospitals, values] = [boxFor("study", "--name"), boxFor("hospitals", "--hospital"), boxFor("values", "--labels --kinds")];
  const [aggregator, server] = [textBox("aggregator"), textBox("server")];
  const instruction = element("div", { hidden: true }, instructionField(answers));
  const task = select("task", Object.entries(tasks).filter(([name]) => name !== "assertion").map(([name, { title }]) => [name, title]), Object.keys(tasks)[0],
    (chosen) => {
      values.disabled = !tasks[chosen].list;
      instruction.hidden = chosen !== "generation";
    });
  const create = action("Create the study", async () => {
    requireAnswers(form, ["study", "hospitals", "aggregator", "values", "epsilon", "patients"]);
    checkSettings(form);
    await created(await step("create", { ...answers, name: name.value.trim(), hospitals: listIn(hospitals.value),
      aggregator: aggregator.value.trim(), server: server.value.trim(), task: task.value, values: values.disabled ? [] : listIn(values.value),
      instruction: instruction.hidden ? "" : answers.instruction, settings: assignments(settings) }));
  }, failures, { class: "main", disabled: true });
  const form = card("A new study", fields(
    field("Name of the study", name, "Use letters, digits and hyphens."),
    field("Hospitals", hospitals, "Give the names of their privacy accounts, with commas between them."),
    field("Address of this machine", aggregator, "The hospitals reach the aggregator there, such as sums.example.org:8443."),
    field("What the model learns", task), field("Kinds of fact, or labels", values, "Write them as the notes do, with commas between them."),
    field("Address of a blind server", server, "Leave it empty if the hospitals compute locally."),
    field("Tokens per hospital", textBox("head-tokens", { inputmode: "numeric", oninput: (event) => (settings["head.tokens"] = event.target.value.trim()) }),
      "For an encoder with a blind server: a public upper bound on a hospital's training tokens, about twice its words. The traffic is padded to it.")),
  instruction, hint(modelAdvice), modelChoice(answers, (isUsable) => (create.disabled = !isUsable)), promptExamples(answers),
  choice(checkbox({ name: "activated", onchange: (event) => (answers.activated = event.target.checked) }),
    "Train a decoder's adapter as an activated LoRA: steps are faster, but it cannot be merged or run in Ollama"),
  privacyFields(answers), noiseChoice(answers, () => {}),
  fold("More options", optionFields("study", (flag) => !["--kinds", "--labels"].includes(flag), answers)),
  settingsForm(settings, () => {}, ["privacy.noise", "head.tokens"]), failures, row(create));
  return form;
}

/** Returns one button for all requests. `taken` also holds the messages about files that were refused. */
function requestsView(taken, send) {
  const [requests, failures] = [taken.filter((one) => one.party), element("div")];
  const [isSingle, party] = [requests.length === 1, requests[0]?.party];
  const twin = requests.find((one) => requests.some((other) => other.party === one.party && other.fingerprint !== one.fingerprint));
  if (twin) return warning(`There are two requests of ${twin.party} with different keys. Ask it for its fingerprint, and choose only that request.`);
  const approve = async () => {
    for (const request of requests) await send("approve", { ...request.sent, fingerprint: request.fingerprint });
    fill(view, paragraph(isSingle ? `The ${party} is approved. Send it its answer.` : `All ${requests.length} are approved. Send each its answer.`));
  };
  const statement = requests.every((one) => one.is_covered_by_roster) ? "I will compare the roster fingerprint with all hospitals before I start the run."
    : `${isSingle ? `The ${party}` : "Each party"} has told me this fingerprint by phone.`;
  const view = element("div", {}, requests.map((one) => [paragraph(element("strong", {}, one.party), ` (${one.effect})`), fingerprint(one.fingerprint)]),
    afterTicking(statement, isSingle ? `Approve ${party}` : `Approve all ${requests.length}`, approve, failures), failures);
  return [taken.filter((one) => !one.party), requests.length > 0 && view];
}

const answersView = ([names, hasRoster]) => [row(names.map((name) => fileLink(`${name}.answer`))),
  hasRoster && paragraph("The invitation now has the keys of all hospitals. Download it again, and send it with the answers.")];

function laterRunForm(role, send) {
  const [settings, outcome] = [{}, element("div")];
  const [run, rounds] = [boxFor("next-run", "--run run.name"), boxFor("next-rounds", "--rounds")];
  const [epsilon, budget] = [boxFor("next-epsilon", "--epsilon"), boxFor("next-budget", "--budget")];
  const hospitals = boxFor("next-hospitals", "--hospital", { value: role.hospitals.join(", ") });
  const start = textBox("from-adapter");
  const update = async () => {
    checkSettings(form);
    const said = await send("update", { run: run.value.trim(), from_adapter: start.value.trim(), budget: decimal(budget.value), hospitals: listIn(hospitals.value),
      settings: assignments({ ...settings, "privacy.epsilon": decimal(epsilon.value), "run.rounds": rounds.value.trim() }) });
    fill(outcome, adviceView(said), paragraph("The settings are saved. The aggregator offers them from its next start, and a new hospital needs the new invitation."));
  };
  const form = fold("Change the settings for a later run", hint("An empty box keeps its setting. Do not choose settings by looking at earlier results."),
    fields(field("Name of the next run", run), field("Epsilon of this run", epsilon), field("Limit for all runs", budget), field("Rounds", rounds), field("Hospitals", hospitals),
      field("Run to start from", start, "If empty, it is the newest run that has trained. Type none to start afresh.")),
    settingsForm(settings, () => {}), row(action("Save the settings", update, outcome)), outcome);
  return form;
}

function revocationForm(hospitals, send) {
  const [hospital, outcome] = [select("revoked", hospitals), element("div")];
  const revoke = async () => {
    if (!await confirmed(`Revoke ${hospital.value}?`, "It is shut out at once, and needs a new key to come back.", "revoke")) return;
    const { has_server: hasServer, has_roster: hasRoster } = await send("revoke", { hospital: hospital.value });
    fill(outcome, paragraph(`${hospital.value} is revoked.`, hasServer && " Copy the authority's revoked.crl to the blind server, and reload that.",
      hasRoster && " Send the other hospitals the invitation again. Once they accept it and join again, they no longer count on its noise."));
  };
  return fold("Shut a hospital out", row(field("Hospital", hospital), action("Revoke", revoke, outcome, { class: "danger" })), outcome);
}

function aggregatorState(role) {
  if (role.process.status === "stopping") return paragraph(badge("stopping"));
  if (role.has_begun && role.run_status === "finished") return paragraph(badge("finished"), " The aggregator serves the run's adapter to hospitals that missed the end.");
  return paragraph(badge("running"), " The table above shows which hospitals are connected.");
}

function aggregatorButtons(role, send, failures) {
  if (isActive(role.process)) return row(action("Stop the aggregator", () => send("aggregate/stop"), failures));
  if (role.run_status === "running") return hint("The aggregator was started outside the console.");
  if (role.has_begun && role.run_status === "finished") {
    return [hint("The run has finished."), row(action("Serve its adapter again", () => send("aggregate", { resume: role.run }), failures))];
  }
  const missing = role.hospitals.filter((name) => !role.answered.includes(name));
  const continues = checkbox({ checked: Boolean(role.start) && !role.has_begun });
  return [missing.length > 0 && hint(`The run still needs a request from ${missing.join(", ")}.`),
    continues.checked && choice(continues, `Start from the adapter of ${role.start}`),
    row(action(`${role.has_begun ? "Resume" : "Start"} the run ${role.next_run}`,
      () => send("aggregate", { start: continues.checked ? role.start : "" }), failures, { class: "main" })), preflightView("aggregate")];
}

/** Returns the view, and a function that brings it up to date without touching its forms. */
export function coordinatorView(first, refresh) {
  const [answers, process, buttons, revocation] = Array.from({ length: 4 }, () => part());
  const [failures, authority] = [element("div"), textBox("authority", { class: "wide" })];
  const send = (name, body) => step(name, { ...body, authority: authority.value.trim() }).finally(refresh);
  const view = card("As the coordinator",
    heading("1. Invite the hospitals"), paragraph("Send each of them the invitation, and tell them this fingerprint by phone."),
    fingerprint(first.fingerprint), row(fileLink(`${first.study}.invitation`)),
    heading("2. Approve their requests"),
    first.has_authority ? hint("Whoever has the folder authority decides who takes part. Move it to a drive that only you have.") : field("Folder of the authority", authority),
    studyFile("Requests", "request", async (sent) => ({ sent, ...await send("approve", sent) }), (taken) => requestsView(taken, send)), answers.place,
    heading("3. Run the aggregator"), process.place, buttons.place, failures, laterRunForm(first, send), revocation.place);
  const update = (role) => {
    answers.draw([role.answered, role.shares_noise && role.hospitals.every((name) => role.answered.includes(name))], answersView);
    process.draw([role.process, role.has_begun, role.run_status], () => processView(role.process, aggregatorState(role)));
    buttons.draw({ ...role, process: role.process.status }, () => aggregatorButtons(role, send, failures));
    revocation.draw(role.hospitals, (names) => revocationForm(names, send));
  };
  return { view, update };
}
