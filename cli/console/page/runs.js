// All runs of the folder, the newest first.

import { badge, button, element, number, problem, table } from "./elements.js";
import { get, post } from "./server.js";

const every = 3000;

const row = (run) => [
  element("a", { href: `#/runs/${encodeURIComponent(run.run)}`, class: "user-text" }, run.run),
  badge(run.status),
  run.rounds === undefined ? "-" : `${run.rounds}/${run.rounds_planned}`,
  String(run.hospitals ?? "-"),
  run.worst_account ? `${number(run.worst_account.epsilon)} of ${run.worst_account.budget ?? "unlimited"}` : "-",
  (run.started ?? "").slice(0, 16).replace("T", " "),
];

const columns = [{ name: "Run", css: "name" }, { name: "Status" }, { name: "Rounds", css: "number" },
  { name: "Hospitals", css: "number" }, { name: "Highest epsilon", css: "number" }, { name: "Started (UTC)" }];

function welcome(start) {
  return element("section", { class: "card" },
    element("h2", {}, "Nothing has been trained here yet"),
    element("p", {}, "Train a small model on notes of your own, or watch three simulated hospitals train one together. Nothing leaves this machine."),
    element("div", { class: "row" },
      element("a", { class: "button main", href: "#/new" }, "Train on your notes"), start));
}

export async function showRuns(content) {
  const start = button("Run the example", async () => {
    start.disabled = true;
    try {
      const { run } = await post("/api/trainings", { config: "three_hospitals" });
      location.hash = `#/runs/${encodeURIComponent(run)}`;
    } catch (error) {
      start.disabled = false;
      content.append(problem(error));
    }
  });
  const list = element("div");
  content.append(element("h1", {}, "Training runs"), list);
  let last = "";
  const refresh = async () => {
    if (document.hidden) return;
    const { runs } = await get("/api/runs");
    const text = JSON.stringify(runs);
    if (text === last) return;
    last = text;
    list.replaceChildren(runs.length === 0 ? welcome(start)
      : table(columns, runs.reverse().map(row), { class: "hospitals", "aria-label": "Training runs" }),
    ...(runs.length === 0 ? [] : [element("div", { class: "row" }, element("a", { class: "button main", href: "#/new" }, "New training run"), start)]));
  };
  await refresh();
  const timer = setInterval(() => refresh().catch(() => {}), every);
  return () => clearInterval(timer);
}
