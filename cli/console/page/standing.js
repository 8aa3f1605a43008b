// The three answers at the top of Study and Privacy budget: what is left, which rounds have counted, and who is slow.

import { duration, element, hint, ifAllCollude, paragraph } from "./elements.js";

const mostNamed = 4;

const answerCard = (title, figure, css, ...children) => element("div", { class: "card user-text" },
  element("h2", {}, title), element("p", { class: `figure ${css}` }, figure), children);
const namesOf = (hospitals) => (hospitals.length > mostNamed ? `${hospitals.length} hospitals` : hospitals.map(({ name }) => name).join(", "));

export const spentText = (one) => (one.epsilon_text ?? "unlimited") + ifAllCollude(one.collusion_epsilon_text);

/** Rounds down, as a spent epsilon is rounded up. */
export const leftText = (left) => (typeof left === "number" ? (Math.floor(left * 100 + 1e-9) / 100).toFixed(2) : "-");

/** The cohort is named unless it is the account's first and only one. */
export const subjectOf = (name, cohort, hasOthers) => (cohort === "first" && !hasOthers ? name : `${name}, cohort ${cohort}`);

/** Returns each cohort of the accounts with its subject. */
export const cohortsOf = (accounts) => accounts.flatMap(({ hospital, cohorts }) =>
  cohorts.map((cohort) => ({ ...cohort, subject: subjectOf(hospital, cohort.cohort, cohorts.length > 1) })));

/** Returns what is left today. A practice run has no lasting account, so its own ledgers take that place. */
function balancesOf(accounts, budget) {
  if (accounts.length > 0) return cohortsOf(accounts).map(({ subject, at_limit_delta: spent, limit, left }) => ({ subject, spent, limit, left }));
  return (budget?.hospitals ?? []).map((one) => ({ subject: one.name, spent: one, limit: one.budget, left: one.left }));
}

function balanceView({ subject, spent, limit, left }) {
  if (typeof left !== "number") return paragraph(`${subject} has spent ${spentText(spent)}, with no limit on record.`);
  return [element("progress", { max: limit, value: limit - left, "aria-label": `Part of the limit that ${subject} has spent` }),
    paragraph(`${subject} has spent ${spentText(spent)} of ${limit}, and has ${leftText(left)} left.`)];
}

function leftAnswer(balances) {
  const title = "What is left?";
  if (balances.length === 0) return answerCard(title, "Not known here", "soft", paragraph("Each hospital keeps its own account, and sees what is left in its own console."));
  const sorted = balances.toSorted((a, b) => (a.left ?? Number.MAX_VALUE) - (b.left ?? Number.MAX_VALUE));
  const least = sorted[0].left;
  return answerCard(title, typeof least === "number" ? `ε ${leftText(least)}` : "No limit", "",
    sorted.slice(0, mostNamed).map(balanceView), sorted.length > mostNamed && hint(`The other ${sorted.length - mostNamed} have at least as much left.`));
}

/** Only the machine with a hospital's ledger knows what it has paid for. */
function roundsAnswer(attendance) {
  const words = ({ rounds_paid: paid, rounds_counted: counted }) => (paid === null ? `counted in ${counted}` : `paid for ${paid}, of which ${counted} counted`);
  const sorted = attendance.toSorted((a, b) => a.rounds_counted - b.rounds_counted);
  const { rounds_paid: paid, rounds_counted: counted } = sorted[0];
  const isWasted = attendance.some((one) => one.rounds_paid > one.rounds_counted);
  const groups = [...Map.groupBy(sorted, words)];
  return answerCard("How many rounds counted?", paid === null ? String(counted) : `${counted} of ${paid}`, isWasted ? "warn" : "",
    groups.map(([text, hospitals]) => paragraph(`${namesOf(hospitals)}${hospitals.length > 1 ? " each" : ""} ${text}.`)));
}

/** A hospital is slow if it has missed a deadline, or if its last round took twice the usual time and ten seconds more. */
function slowAnswer(attendance) {
  const title = "Is a hospital slow?";
  const times = attendance.map((one) => one.round_seconds).filter((seconds) => seconds !== null).sort((a, b) => a - b);
  const usual = times[Math.floor((times.length - 1) / 2)];
  const slow = attendance.filter((one) => one.late_rounds > 0 || one.round_seconds > 2 * usual + 10);
  const sentence = ({ name, late_rounds: late, round_seconds: seconds }) => (late > 0 ? `${name} missed the deadline of ${late} ${late === 1 ? "round" : "rounds"}.`
    : `The last round took ${duration(seconds)} at ${name}, and usually ${duration(usual)}.`);
  if (slow.length > 0) return answerCard(title, namesOf(slow), "warn", slow.slice(0, 3 * mostNamed).map((one) => paragraph(sentence(one))));
  if (times.length === 0) return answerCard(title, "Not known yet", "soft", paragraph("No round has been timed."));
  const who = attendance.length === 1 ? `${attendance[0].name} has missed no deadline.` : "No hospital has missed a deadline.";
  return answerCard(title, "No", "", paragraph(`${who} The last round took up to ${duration(times.at(-1))}.`));
}

/** `accounts` are those of `budget --accounts`, and `budget` is that of a run, or null. */
export function standingView(accounts, budget) {
  const attendance = budget?.attendance ?? [];
  const balances = balancesOf(accounts, budget);
  return element("div", { class: "answers standing" }, (budget || balances.length > 0) && leftAnswer(balances),
    attendance.length > 0 && [roundsAnswer(attendance), slowAnswer(attendance)]);
}
