// Chooses a base model among those on this machine, or downloads one.

import { action, button, choice, element, facts, field, fill, number, problem, row, textBox } from "./elements.js";
import { isActive, jobProgress } from "./jobs.js";
import { get, jobPath, post, remove } from "./server.js";

const bundled = { "data/model": "The bundled toy model, for trying things out", "data/extraction/model": "The bundled toy model for extraction",
  "data/encoder": "The bundled toy encoder", none: "No model: the labels' names and selected words, which need no download" };
const suggested = { encoder: "sentence-transformers/all-MiniLM-L6-v2", decoder: "HuggingFaceTB/SmolLM2-135M-Instruct" };

export const modelAdvice = "An encoder learns to find facts or give labels about as well as a decoder or better, in a fraction of the time. " +
  "Text, and answers that are not quoted from the note, need a decoder.";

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

/**
 * Sets `answers.model`, and tells `allow` whether that model can be used, or null while that is checked.
 * `writesText` rules out encoders, and `hasFields` decoders. `hasLabels` offers no model, and `suggestion` is offered for download.
 */
export function modelChoice(answers, allow, { writesText = false, hasFields = false, hasLabels = false, suggestion = suggested[writesText ? "decoder" : "encoder"] } = {}) {
  const [list, result] = [element("div"), element("div", { "aria-live": "polite" })];
  const check = async (model) => {
    answers.model = model;
    allow(model === "none" || null);
    fill(result);
    if (model === "none") return;
    try {
      const shape = await post("/api/models/check", { model });
      if (model !== answers.model) return;
      if (shape.is_encoder && writesText) throw new Error("This model is an encoder, which cannot write text. Choose a decoder, or another task.");
      if (!shape.is_encoder && hasFields) throw new Error("Several fields need an encoder. Choose one, or only one column of labels.");
      fill(result, facts([["Kind", shape.is_encoder ? "Encoder: a head is trained on it" : "Decoder: it learns to write its answers"],
        ["Parameters", `${number(shape.parameters / 1e6, 1)} million`], ["Layers", shape.blocks], ["Context", `${shape.max_context} tokens`]]));
      allow(true);
    } catch (error) {
      if (model !== answers.model) return;
      fill(result, problem(error));
      allow(false);
    }
  };
  const show = (chosen) => {
    if (chosen) check(chosen);
    get("/api/models").then(({ models, encoders }) => fill(list, [...new Set([hasLabels && "none", ...(writesText ? [] : encoders), ...models, answers.model])].filter(Boolean)
      .map((model) => choice(element("input", { type: "radio", name: "model", checked: model === answers.model, onchange: () => check(model) }),
        bundled[model] ?? model, encoders.includes(model) && !bundled[model] && element("span", { class: "soft" }, " (encoder)")))),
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
