// Asks the console. Errors carry the program's own sentence.

async function answer(response) {
  if (response.ok) return response;
  const text = await response.text();
  let sentence = text;
  try {
    sentence = JSON.parse(text).error;
  } catch {
    if (response.status === 401) sentence = "The console was restarted. Open it by the link that it has printed.";
  }
  throw new Error(sentence);
}

async function request(path, options) {
  let response;
  try {
    response = await fetch(path, options);
  } catch (error) {
    if (error.name === "AbortError") throw error;
    throw new Error("The console does not answer; it may have been ended. Start it again: hippocrypt console");
  }
  return answer(response);
}

export const get = async (path) => (await request(path)).json();
export const getText = async (path) => (await request(path)).text();
export const post = async (path, body = {}) =>
  (await request(path, { method: "POST", body: JSON.stringify(body) })).json();

/** Streams a file to the console; gives its path there. */
export const upload = async (file) =>
  (await (await request(`/api/notes?name=${encodeURIComponent(file.name)}`, { method: "POST", body: file })).json()).path;

/** Calls `take` with each piece of text as it comes. */
export async function stream(path, body, take, signal) {
  const response = await request(path, { method: "POST", body: JSON.stringify(body), signal });
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    take(value);
  }
}

export const runPath = (run, rest = "") => `/api/runs/${encodeURIComponent(run)}${rest}`;
