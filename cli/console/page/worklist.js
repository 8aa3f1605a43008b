// The cases of a review queue as a list, with a search and filters.

import { button, element, field, fill, link, moment, named, pageOf, problem, row, select, table, textBox, whole } from "./elements.js";
import { get } from "./server.js";

export const reviewPath = (run, rest = "") => `/api/reviews/${encodeURIComponent(run)}${rest}`;
export const decisionTime = (time) => (Number.isNaN(Date.parse(time)) ? time ?? "" : moment(Date.parse(time) / 1000));

const pageSize = 50;
const states = [["waiting", "Waiting"], ["changed", "Waiting after new text"], ["checks", "Waiting as random checks"], ["reviewed", "Reviewed"], ["all", "All"]];
const filters = new Map(); // by run, so that the list is as it was after a visit to a case

function stateOf({ waiting, changed, is_check: isCheck }) {
  if (waiting.length === 0) return element("span", { class: "badge good" }, "reviewed");
  return element("span", { class: `badge ${changed.length > 0 ? "warn" : "soft"}` }, changed.length > 0 ? "new text" : isCheck ? "random check" : "waiting");
}

function casesView(run, fields, cases) {
  const columns = ["Patient", "Case or notes", "State", "To decide", "Decided", "Reviewer", "Time"].map((name) => ({ name }));
  const decided = ({ decisions }) => fields.filter(({ name }) => Object.hasOwn(decisions, name)).map(({ name }) => `${name}: ${decisions[name].join("; ")}`).join(", ");
  return table(columns, cases.map((one) => [element("a", { href: pageOf("review", run, one.key) }, named(one.patient || "(no patient)")),
    named([one.patient, ""].includes(one.case_id) ? one.notes.join(", ") : one.case_id), stateOf(one), named(one.waiting.join(", ")), named(decided(one)),
    named(one.reviewer ?? ""), decisionTime(one.time)]), { class: "rows", "aria-label": "Cases" });
}

export async function showWorklist(content, run, fields) {
  if (!filters.has(run)) filters.set(run, { state: "waiting", field: "", search: "", offset: 0 });
  const [filter, list] = [filters.get(run), element("div")];
  let turn = 0;
  const show = async (change) => {
    const own = ++turn;
    const found = await get(reviewPath(run, `/cases?${new URLSearchParams(Object.assign(filter, change))}`)).catch((error) => ({ error }));
    if (own !== turn) return;
    if (found.error) return fill(list, problem(found.error));
    const { total, cases } = found;
    if (cases.length === 0 && filter.offset > 0) return show({ offset: 0 });
    const move = (text, step, isPossible) => button(text, () => show({ offset: filter.offset + step }), { disabled: !isPossible });
    fill(list, row(element("span", { role: "status" }, total === 0 ? "No case matches." : `Cases ${whole(filter.offset + 1)} to ${whole(filter.offset + cases.length)} of ${whole(total)}`),
      total > pageSize && [move("Previous", -pageSize, filter.offset > 0), move("Next", pageSize, filter.offset + pageSize < total)]), total > 0 && casesView(run, fields, cases));
  };
  const search = textBox("search", { type: "search", value: filter.search, placeholder: "ID, value or reviewer", oninput: () => show({ search: search.value, offset: 0 }) });
  const download = (text, path) => element("a", { href: reviewPath(run, path), download: true }, text);
  content.append(row(link("Review the next case", pageOf("review", run), { class: "button main" }), download("Download the labels", "/table"), download("Download all decisions", "/history")),
    row(field("Search", search), field("State", select("state", states, filter.state, (state) => show({ state, offset: 0 }))),
      fields.length > 1 && field("Field", select("field", [["", "Any"], ...fields.map(({ name }) => name)], filter.field, (name) => show({ field: name, offset: 0 })))), list);
  await show({});
}
