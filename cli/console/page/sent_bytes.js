// What a blind server receives: the first request for a text, made twice.

import { bytes, element, problem } from "./elements.js";
import { picture } from "./picture.js";
import { post } from "./server.js";

const inPairs = (hex) => hex.replace(/../g, "$& ").trim();

const requestView = (request, title) => element("section", {},
  element("h3", {}, title),
  element("p", { class: "soft" }, `${bytes(request.bytes)}, of which ${bytes(request.ciphertext_bytes)} are ciphertext. It begins:`),
  element("p", { class: "bytes" }, inPairs(request.beginning)));

export async function showSentBytes(place, question) {
  place.replaceChildren(element("p", { role: "status" }, "Sending the text twice ..."));
  try {
    const { requests, histograms } = await post("/api/sent-bytes", question);
    place.replaceChildren(element("section", {},
      element("h2", {}, "What the blind server sees"),
      element("p", {}, "These are the bytes of the first request for your text, as they were sent. The same text was sent twice: every request has a key of its own, so nothing repeats, and each value of a byte is as frequent as chance makes it (which varies the more, the fewer bytes there are). Only the length shows how many tokens there are; in training, padding hides that too."),
      element("div", { class: "beside" }, requestView(requests[0], "First time"), requestView(requests[1], "Second time")),
      picture(histograms)));
  } catch (error) {
    place.replaceChildren(problem(error));
  }
}
