// A prompt or a conversation with the base model and the fine-tuned one, side by side.

import { button, clearProblem, element, field, fieldError, problem, showProblem, warning } from "./elements.js";
import { get, stream } from "./server.js";
import { showSentBytes } from "./sent_bytes.js";

const example = "The patient presents with";

const beforeNotices = "\x1e";

/** Returns the warnings that follow a streamed answer, such as that it was cut. */
function warningsIn(received) {
  const parts = received.split(beforeNotices);
  const notices = parts.length > 1 ? JSON.parse(parts.at(-1)) : [];
  return notices.filter((one) => one.level === "warning").map((one) => warning(one.text));
}

/** One model's side: what was said, and its answers. */
class Side {
  constructor(title, model, adapter, base = false) {
    this.who = { model, adapter, base };
    this.messages = [];
    this.said = element("div", { class: "answer", "aria-live": "polite" });
    this.view = element("section", {}, element("h2", { class: "user-text" }, title), this.said);
  }
  async ask(text, options, signal) {
    const answer = element("span");
    const question = { ...this.who, ...options, notices: true };
    if (options.isChat) {
      this.messages.push({ role: "user", content: text });
      question.messages = this.messages;
      this.said.append(element("p", { class: "given" }, text), element("p", {}, answer));
    } else {
      question.prompt = text;
      this.said.replaceChildren(element("p", {}, element("span", { class: "given" }, text), options.isAnswer && element("br"), answer));
    }
    try {
      let received = "";
      await stream("/api/generate", question, (piece) => {
        received += piece;
        answer.textContent = received.split(beforeNotices)[0];
      }, signal);
      this.said.append(...warningsIn(received));
      if (options.isChat) this.messages.push({ role: "assistant", content: answer.textContent.trim() });
    } catch (error) {
      this.messages.pop();
      // On a command line the way out would be --prompt.
      const sentence = error.message.replace("--prompt", "a plain prompt (untick the conversation)");
      if (error.name !== "AbortError") answer.replaceChildren(problem(sentence));
    }
  }
}

const modelChoices = ({ adapters, models }) => [
  ...adapters.filter((one) => !one.has_head).map(({ run, task, adapter }) => ({ name: `trained in ${run}`, run, task, model: "", adapter })),
  ...models.map((model) => ({ name: model === "data/model" ? "the shipped model" : model, model, adapter: "" }))];

export async function showPlayground(content, run = "") {
  const choices = modelChoices(await get("/api/models"));
  const chosen = element("select", { onchange: () => begin() }, choices.map((one, i) =>
    element("option", { value: i, selected: one.run !== undefined && one.run === run }, one.name)));
  const text = element("textarea", { name: "prompt", spellcheck: "false" }, example);
  const isChat = element("input", { type: "checkbox", onchange: () => begin() });
  const isEncrypted = element("input", { type: "checkbox" });
  const length = element("input", { type: "number", name: "max-tokens", required: true, min: 1, max: 2000, value: 40 });
  const answers = element("div", { class: "beside" });
  const [bytes, failures] = [element("div"), element("div")];
  let sides = [];
  let running = null;
  const stop = () => running?.abort();

  const begin = () => {
    stop();
    const { model, adapter } = choices[Number(chosen.value)];
    sides = adapter ? [new Side("Base model", model, adapter, true), new Side("Fine-tuned", model, adapter)] : [new Side("Answer", model, "")];
    answers.replaceChildren();
    go.textContent = isChat.checked ? "Send" : "Continue the text";
  };
  const options = () => ({ encrypted: isEncrypted.checked, max_tokens: Number(length.value), isChat: isChat.checked,
    isAnswer: choices[Number(chosen.value)].task === "generation" });
  const ask = async () => {
    stop();
    clearProblem(failures);
    if (!length.validity.valid) {
      showProblem(fieldError(length, `Give a whole number from ${length.min} to ${length.max}.`), failures).scrollIntoView({ block: "nearest" });
      return;
    }
    running = new AbortController();
    const { signal } = running;
    answers.replaceChildren(...sides.map((side) => side.view));
    const asked = text.value;
    if (isChat.checked) text.value = "";
    // One after the other, for each uses all of the machine; the fine-tuned one first.
    for (const side of [...sides].reverse()) {
      if (!signal.aborted) await side.ask(asked, options(), signal);
    }
  };
  const go = button("Continue the text", ask, { class: "main" });
  const look = () => showSentBytes(bytes, { ...sides.at(-1).who, prompt: text.value || example });
  begin();

  content.append(element("h1", {}, "Try a model"),
    element("div", { class: "row" }, field("Model", chosen), field("Maximum tokens", length)),
    field("Text", text),
    element("label", { class: "choice" }, isChat, "A conversation, for chat models"),
    element("label", { class: "choice" }, isEncrypted, "Through a blind server that sees only ciphertexts: slower, with the same answer"),
    element("div", { class: "row" }, go, button("Stop", stop), button("What does the server see?", look)),
    failures, answers, bytes);
  return stop;
}
