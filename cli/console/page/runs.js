// All runs of the folder, the newest first.

import { accountText, changeText, resultOf } from "./answers.js";
import { action, badge, button, checkbox, choice, element, link, moment, pageOf, part, polling, row, table } from "./elements.js";
import { get, post } from "./server.js";

const columns = [{ name: "Run", css: "name" }, { name: "Status" }, { name: "Measure" }, { name: "Before and after", css: "number" },
  { name: "Privacy of the model", css: "number" }, { name: "Budget spent", css: "number" }, { name: "Rounds", css: "number" }, { name: "Started" }];

function runRow(run, box) {
  const result = resultOf(run);
  return [choice(box, element("a", { href: pageOf("runs", run.run), class: "user-text" }, run.run)), badge(run.status),
    result?.measure ?? "-", result ? changeText(result) : "-", run.privacy_figure || "-",
    run.worst_account ? accountText(run.worst_account) : "-",
    run.rounds_planned ? `${run.rounds}/${run.rounds_planned}` : "-", run.started ? moment(Date.parse(run.started) / 1000) : "-"];
}

function welcome(start) {
  return element("section", { class: "card" },
    element("h2", {}, "Nothing has been trained here yet"),
    element("p", {}, "Train a small model on notes of your own, or watch three simulated hospitals train one together. Your notes stay on this machine."),
    element("div", { class: "row" },
      element("a", { class: "button main", href: "#/new" }, "Train on your notes"), link("Take part in a study", "#/study"), start));
}

export function showRuns(content) {
  const failures = element("div");
  const start = action("Run the example", async () => {
    location.hash = pageOf("runs", (await post("/api/trainings", { config: "three_hospitals" })).run);
  }, failures);
  const chosen = new Set();
  const compare = button("Compare the ticked runs", () => (location.hash = pageOf("compare", ...chosen)), { disabled: true });
  const box = ({ run, status }) => checkbox({ "aria-label": `Compare ${run}`, checked: chosen.has(run), disabled: status === "damaged", onchange: () => {
    if (!chosen.delete(run)) chosen.add(run);
    compare.disabled = chosen.size < 2;
  } });
  const list = part();
  const refresh = async () => {
    const runs = (await get("/api/runs")).runs.sort((a, b) => (b.started ?? "").localeCompare(a.started ?? ""));
    list.draw(runs, () => (runs.length === 0 ? welcome(start) : [
      row(link("New training run", "#/new", { class: "button main" }), compare, start),
      table(columns, runs.map((run) => runRow(run, box(run))), { class: "hospitals", "aria-label": "Training runs" })]));
  };
  content.append(element("h1", {}, "Training runs"), failures, polling(refresh, 3000), list.place);
}
