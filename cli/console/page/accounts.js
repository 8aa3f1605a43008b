// The wizard's questions and notices about privacy accounts.

import { button, element, field, formWarning, ifAllCollude, named, number, problem, showProblem, table } from "./elements.js";
import { post } from "./server.js";

/** Asks whose the notes are, and offers the accounts that exist. Sets `source.hospital` and calls `changed`. */
export function hospitalQuestion(source, accounts, changed) {
  const set = (name) => {
    source.hospital = name.trim();
    changed();
  };
  const input = element("input", { name: "hospital", value: source.hospital, autocomplete: "off", oninput: () => set(input.value) });
  const offer = ({ hospital, epsilon_text: epsilon, collusion_epsilon_text: second }) =>
    button(`${hospital} (epsilon ${epsilon ?? "unlimited"} spent)${ifAllCollude(second)}`,
      () => set((input.value = hospital)), { class: "user-text" });
  const offers = () => (accounts.length === 0 ? element("p", { class: "soft" }, "This machine has no account yet.")
    : element("div", { class: "row", role: "group", "aria-label": "Accounts on this machine" }, "Accounts on this machine:", accounts.map(offer)));
  return element("div", {},
    field("Hospital", input, " Its privacy account goes by this name, so give the same one for every export of its notes."),
    accounts instanceof Error ? problem(accounts) : offers());
}

const spendingColumns = [{ name: "Account", css: "name" }, { name: "Spent so far", css: "number" },
  { name: "After this run, at most", css: "number" }, { name: "Budget", css: "number" }, { name: "Left", css: "number" }];

const spendingRow = (one) => [named(one.name), ...[one.before_text, one.after_text, one.budget, one.left].map((value) => number(value ?? "unlimited"))];

const newAccount = ({ name, others }) => element("p", { class: "note user-text" },
  `${name}: this account is new${others.length > 0 ? `; the other accounts are ${others.join(", ")}` : ""}.`);

/** Leaves out what follows the semicolon, which in every message is the remedy for the command line. */
const causeOf = (text) => text.split(";")[0];

/** Shows the refusal of overlapping notes or of changed IDs, and the choice that lifts it. */
function overlapQuestion(overlap, hasChangedIds, changed) {
  const [remedy, choice] = hasChangedIds
    ? ["Export the patients with the IDs that they had.", "Train anyway. With several cohorts, the privacy statement gets a reservation and composes their epsilons."]
    : ["Go back and choose that account.", "Train anyway. The overlap is recorded permanently, and later privacy statements of both accounts warn of it."];
  const box = element("input", { type: "checkbox", name: "allow-overlap", onchange: () => changed(box.checked) });
  return [problem(`${causeOf(overlap)}. ${remedy}`), element("label", { class: "choice" }, box, choice)];
}

/** Shows what a configuration will spend. Sets `answer.allowsOverlap`, and tells `decided` whether the training may start. */
export function spendingView(config, answer, decided) {
  const place = element("div", { "aria-live": "polite" }, element("p", { role: "status" }, "Reading the accounts ..."));
  const show = ({ overlap, changed_ids: hasChangedIds, notices, hospitals }) => {
    const charged = hospitals.length === 0
      ? [element("p", {}, "This run charges no account, which is right for synthetic notes only.")]
      : [table(spendingColumns, hospitals.map(spendingRow), { class: "hospitals", "aria-label": "Epsilon of each account" }),
        element("p", {}, element("strong", {}, "This is final."), " Deleting the run or its adapter gives no budget back."),
        ...hospitals.map((one) => element("p", { class: "note user-text" }, `${one.name}: ${one.patients}.`)),
        ...hospitals.filter((one) => one.is_new).map(newAccount)];
    const question = overlap ? overlapQuestion(overlap, hasChangedIds, (isStated) => decided((answer.allowsOverlap = isStated))) : [];
    place.replaceChildren(element("h3", {}, "Privacy budget"), ...charged,
      ...notices.map(({ code, text }) => formWarning(`${code === "toy_model" ? causeOf(text) : text}.`, place)), ...question);
    decided(!overlap);
  };
  post("/api/spending", { config }).then(show, (error) => showProblem(error, place));
  return place;
}
