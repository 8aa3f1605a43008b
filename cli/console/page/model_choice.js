// Chooses a base model among those on this machine, or downloads one.

import { action, button, choice, element, facts, field, fill, number, problem, row, textBox } from "./elements.js";
import { isActive, jobProgress } from "./jobs.js";
import { get, jobPath, post, remove } from "./server.js";

const bundled = { "data/model": "The bundled toy model, for trying things out", "data/extraction/model": "The bundled toy model for extraction" };

function downloadForm(suggestion, downloaded) {
  const [place, failures] = [element("div"), element("div")];
  const name = textBox("download", { class: "wide", value: suggestion });
  const earlier = async () => (await get("/api/jobs")).jobs.filter((job) => job.request.work === "download");
  const follow = ({ job, request }) => fill(place, jobProgress(job, ({ status }) => status === "finished" && downloaded(request.model)));
  const start = async () => {
    const model = name.value.trim();
    const jobs = await earlier();
    fill(place);
    await Promise.all(jobs.filter((job) => !isActive(job)).map(({ job }) => remove(jobPath(job))));
    follow(jobs.find((job) => isActive(job) && job.request.model === model) ?? await post("/api/jobs", { work: "download", model }));
  };
  earlier().then((jobs) => jobs.filter(isActive).forEach(follow), (error) => fill(failures, problem(error)));
  return [row(field("or download one from Hugging Face", name), action("Download", start, failures)), failures, place];
}

/** Sets `answers.model`, and tells `allow` whether that model can be opened, or null while that is checked. */
export function modelChoice(answers, allow, suggestion = "HuggingFaceTB/SmolLM2-135M") {
  const [list, result] = [element("div"), element("div", { "aria-live": "polite" })];
  const check = async (model) => {
    answers.model = model;
    allow(null);
    fill(result);
    try {
      const shape = await post("/api/models/check", { model });
      if (model !== answers.model) return;
      fill(result, facts([["Parameters", `${number(shape.parameters / 1e6, 1)} million`], ["Layers", shape.blocks], ["Context", `${shape.max_context} tokens`]]));
      allow(true);
    } catch (error) {
      if (model !== answers.model) return;
      fill(result, problem(error));
      allow(false);
    }
  };
  const show = (chosen) => {
    if (chosen) check(chosen);
    get("/api/models").then(({ models }) => fill(list, [...new Set([...models, answers.model])].filter(Boolean).map((model) => choice(
      element("input", { type: "radio", name: "model", checked: model === answers.model, onchange: () => check(model) }), bundled[model] ?? model))),
    (error) => fill(list, problem(error)));
  };
  const choose = () => {
    show(other.value.trim() || answers.model);
    other.value = "";
  };
  const other = textBox("other-model", { class: "wide", placeholder: "/models/model.gguf", oncommit: () => other.value.trim() && choose() });
  show(answers.model);
  return element("fieldset", {}, element("legend", {}, "Models on this machine"), list,
    row(field("or name a folder or GGUF file", other), button("Choose", choose)), downloadForm(suggestion, show), result);
}
