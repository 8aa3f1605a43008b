// A hospital reviews an invitation, sends its request, joins, and accepts changed settings.

import { action, badge, busy, card, checkbox, choice, decimal, element, field, fields, fill, fold, hint, paragraph, part, problem, row, select, table, textBox, warning } from "./elements.js";
import { isActive } from "./jobs.js";
import { modelChoice } from "./model_choice.js";
import { singleSource } from "./note_source.js";
import { checksView, inPageWords } from "./study_messages.js";
import { afterComparing, afterTicking, fileLink, fingerprint, heading, preflightView, processView, step, studyFile } from "./study_parts.js";

/** The program writes each term as a heading with a colon, and indents its further lines. */
const termsView = (terms) => element("dl", { class: "terms user-text" }, terms.trim().split(/\n(?=\S)/).map((term) => {
  const colon = term.indexOf(":");
  return [element("dt", {}, term.slice(0, colon)), element("dd", {}, term.slice(colon + 1))];
}));

/** A list of terms or a frozen factor may have megabytes. */
const settingValue = (text) => (text.length > 4000 ? `${text.slice(0, 200)} ...` : text || "the default");

const changesView = (changes) => table([{ name: "Setting", css: "name" }, { name: "Accepted so far", css: "text" }, { name: "Offered", css: "text" }, { name: "Concerns privacy" }],
  changes.map((change) => [change.key, settingValue(change.before), settingValue(change.after),
    change.concerns_privacy ? element("strong", { class: "warn" }, "yes") : "no"]), { class: "hospitals", "aria-label": "Changed settings" });

/** Shows in `place` what `request` would accept. Its button accepts exactly that. */
async function review(place, request, isFirst, accepted) {
  const waiting = busy("Checking the model, the notes and the budget ...");
  fill(place, waiting);
  const { terms, new_terms: newTerms, has_new_terms: hasNewTerms, changes, checks, passed, fingerprint: digits,
    needs_consent: needsConsent, roster_fingerprint: roster } = await step("accept", request);
  if (!waiting.isConnected) return;
  if (!request.file && changes.length === 0 && !needsConsent && !request.collusion_budget && !hasNewTerms) {
    return fill(place, paragraph("The aggregator offers the settings that you have accepted."), checksView(checks));
  }
  const failures = element("div");
  const accept = async () => {
    await step("accept", { ...request, fingerprint: digits, shared_noise: needsConsent ? roster : "" });
    fill(place, paragraph("You have accepted the settings."));
    await accepted();
  };
  const consent = needsConsent && [paragraph("Compare this roster fingerprint with the other hospitals, not through the coordinator."), fingerprint(roster),
    afterTicking("Every other hospital has itself told me this fingerprint, and we rely on their noise.", "Consent to shared noise", accept, failures)];
  const acceptance = request.file ? afterComparing(digits, "coordinator", "Accept the invitation", accept, failures)
    : [paragraph("The coordinator can tell you the fingerprint of these settings."), fingerprint(digits), row(action("Accept these settings", accept, failures, { class: "main" }))];
  fill(place, heading("What was checked"), checksView(checks), heading("What you agree to"), termsView(newTerms), fold("The terms in full", termsView(terms)),
    isFirst ? fold("All settings", changesView(changes)) : changes.length > 0 && changesView(changes),
    passed ? consent || acceptance : problem("You cannot accept while a check fails. Mend its cause, and review the terms again."), failures);
}

const collusionField = (box) => field("Your own collusion budget", box, "With shared noise, this optional limit is on the epsilon that holds if all other hospitals collude.");

function rareChoices() {
  const [practice, start] = [checkbox({ name: "practice" }), textBox("start", { class: "wide" })];
  return {
    view: fold("Practice notes, or a start adapter", choice(practice, "The notes are for practice: synthetic or public, so settings without protection are allowed."),
      field("Folder of the adapter that the run starts from", start, "It is needed only if the study names one.")),
    values: () => ({ practice: practice.checked, start: start.value.trim() }),
  };
}

/** `ownName` is that of a hospital which is in the study already, and which may keep its notes. */
async function invitationForm(file, ownName, accepted) {
  const { study, hospitals, model, shares_noise: sharesNoise } = await step("invitation", file);
  const answers = { model: /[/:]/.test(model) ? model : "" };
  const [terms, rare, budget] = [element("div"), rareChoices(), textBox("own-budget", { inputmode: "decimal", "data-names": "hospital.budget" })];
  const name = select("own-name", ownName ? [ownName] : [["", "Not chosen"], ...hospitals]);
  const collusion = textBox("own-collusion-budget", { inputmode: "decimal", "data-names": "hospital.collusion_budget" });
  const chosen = { source: null, hasModel: false };
  const show = action("Review the terms", () => review(terms,
    { ...file, ...answers, ...rare.values(), name: name.value, notes: chosen.source?.request, budget: decimal(budget.value),
      collusion_budget: decimal(collusion.value) }, !ownName, accepted),
  terms, { class: "main", disabled: !ownName });
  const changed = (changes) => {
    Object.assign(chosen, changes);
    show.disabled = !(name.value && (chosen.hasModel || (ownName && !answers.model)) && (chosen.source || ownName));
    fill(terms);
  };
  return [element("div", { oninput: () => changed(), onchange: () => changed() }, heading(`Invitation to the study ${study}`),
    fields(field("This hospital", name), field("Your own budget", budget, "This optional limit on epsilon holds whatever the study asks later."),
      sharesNoise && collusionField(collusion)),
    singleSource(false, (source) => changed({ source })), paragraph(`Choose your copy of the study's base model “${model}”.`),
    modelChoice(answers, (hasModel) => changed({ hasModel }), { suggestion: answers.model }), rare.view), row(show), terms];
}

export const invitationInput = (ownName, accepted) => studyFile("Invitation", "invitation", (file) => invitationForm(file, ownName, accepted));

function certificateSteps(role, send) {
  const failures = element("div");
  const request = role.request_fingerprint && [paragraph("Send the coordinator your request, and tell them this fingerprint by phone."),
    fingerprint(role.request_fingerprint), row(fileLink(`${role.name}.request`))];
  const answer = studyFile("The coordinator's answer", "answer", (file) => send("answer", file).then(() => paragraph("The certificate is installed.")));
  const renew = row(action("Write a new request", () => send("renew").then(() => fill(failures, paragraph("The new request is ready."))), failures));
  return role.is_approved ? fold("Renew the certificate", renew, failures, request, answer) : [request, answer, fold("If the request has expired", renew, failures)];
}

const connectionCodes = { connected: true, reconnected: true, unreachable: false, disconnected: false, connection_lost: false };

/** The codes of the hospital's notices say whether it is connected, also before it has a run. */
function participationState({ status, notices }) {
  const last = notices.findLast(({ code }) => code in connectionCodes);
  if (status === "stopping") return paragraph(badge(status));
  if (!last) return paragraph(badge("starting"), " The hospital checks its files, and connects to the aggregator.");
  if (connectionCodes[last.code]) return paragraph(badge("connected"), " The hospital takes part in the run.");
  return element("p", { class: "user-text" }, badge("not connected"), ` ${inPageWords(last.text)}. The hospital keeps trying.`);
}

function joinButtons(role, send, failures) {
  if (isActive(role.process)) return row(action("Stop taking part", () => send("join/stop"), failures));
  if (role.run_status === "running") return hint("This hospital was started outside the console.");
  if (role.has_begun && role.run_status === "finished") return hint("The run has finished. For a later one, review the aggregator's settings.");
  const roster = role.shares_noise && !role.has_roster &&
    warning("Shared noise needs your consent. Open the new invitation that has the keys of all hospitals, under “Accept a new invitation”.");
  const [firstUse, overlaps, leaves] = [checkbox(), checkbox(), checkbox()];
  return [roster, (!role.run || ["no_account", "notes_overlap"].includes(role.process.reason)) && choice(firstUse, "These patients were never trained on, so they have no privacy account yet."),
    role.process?.reason === "notes_overlap" && choice(overlaps, "Join despite the overlap. It is recorded permanently, and later privacy statements warn of it."),
    role.run && !role.has_begun && role.run_status !== "finished" && choice(leaves, `Leave the unfinished run ${role.run}`),
    row(action(`Join the run ${role.next_run}`, () => send("join", { first_use: firstUse.checked, allow_overlap: overlaps.checked,
      run: leaves.checked ? role.next_run : "" }), failures, { class: "main" }))];
}

/** Returns the view, and a function that brings it up to date without touching its forms. */
export function hospitalView(first, refresh) {
  const [process, buttons, settings, certificate] = Array.from({ length: 4 }, () => part());
  const [failures, terms, rare] = [element("div"), element("div"), rareChoices()];
  const collusion = textBox("collusion-budget", { inputmode: "decimal", "data-names": "hospital.collusion_budget", oninput: () => fill(terms) });
  const send = (name, body) => step(name, body).finally(refresh);
  const view = card(`As the hospital ${first.name}`, process.place, buttons.place, failures, settings.place, certificate.place,
    fold("Accept a new invitation, or change the notes", invitationInput(first.name, refresh)));
  const update = (role) => {
    process.draw(role.process, () => processView(role.process, participationState(role.process)));
    buttons.draw({ ...role, process: role.process.status }, () => role.is_approved && joinButtons(role, send, failures));
    settings.draw(role.is_approved, () => role.is_approved &&
      [row(action("Review the aggregator's settings", () => review(terms, { ...rare.values(), collusion_budget: decimal(collusion.value) }, false, refresh), terms)),
        terms, rare.view, fold("A limit for shared noise", collusionField(collusion)), preflightView("join")]);
    certificate.draw([role.is_approved, role.request_fingerprint], () => certificateSteps(role, send));
  };
  return { view, update };
}
