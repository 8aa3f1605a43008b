// Runs side by side: their results, their costs, and the settings in which they differ.

import { accountText, changeText, resultOf, worstAccount } from "./answers.js";
import { badge, duration, element, fill, hint, pageOf, table } from "./elements.js";
import { picture } from "./picture.js";
import { post } from "./server.js";

const figures = {
  Status: (run) => badge(run.status),
  Task: (run) => run.task,
  "Base model": (run) => run.base_model,
  Notes: (run) => run.note_files.join(", "),
  Measure: (run) => resultOf(run)?.measure,
  "Before and after": (run) => resultOf(run) && element("strong", {}, changeText(resultOf(run))),
  "Privacy of the model": (run) => run.privacy_figure || "-",
  "Budget spent": (run) => worstAccount(run) && accountText(worstAccount(run)),
  Hospitals: (run) => run.hospitals.map((one) => one.name).join(", "),
  Steps: (run) => String(run.step),
  Time: (run) => duration(run.seconds),
};

export async function showComparison(content, ...names) {
  const { runs, chart } = await post("/api/comparison", { runs: names });
  const sideBySide = (title, rows) => table(
    [{ name: title }, ...names.map((name) => ({ name }))], rows, { class: "rows even", "aria-label": title });
  const keys = [...new Set(runs.flatMap((run) => Object.keys(run.settings ?? {})))].sort();
  const differences = keys.map((key) => [key, ...runs.map((run) => run.settings?.[key] ?? "-")])
    .filter(([, ...values]) => new Set(values).size > 1);
  fill(content, element("h1", {}, "Runs compared"),
    sideBySide("Run", [...Object.entries(figures).map(([name, of]) => [name, ...runs.map((run) => of(run) || "-")]),
      ["Page", ...names.map((name) => element("a", { href: pageOf("runs", name) }, name))]]),
    hint("Each run is measured on its own held-out notes. To compare runs on the same notes, evaluate each on one file."),
    element("h2", {}, "Training loss"), picture(chart), element("h2", {}, "Settings that differ"),
    differences.length > 0 ? sideBySide("Setting", differences) : hint("The recorded settings are the same."));
}
