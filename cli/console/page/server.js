// Asks the console. Errors carry the program's own sentence, and its `reason` if it has one.

/** Lists of terms and other tables are read in the encoding of the notes, for which the page has a box. */
const withEncodingBox = (sentence) => sentence?.replace(/--encoding (\S+), or in a configuration notes = \{.*?\}/, "$1, under “More reading options” of the notes");

async function answer(response) {
  if (response.ok) return response;
  const text = await response.text();
  let sentence = text;
  let reason;
  try {
    ({ error: sentence, reason } = JSON.parse(text));
  } catch {
    if (text.startsWith("<")) sentence = `A proxy has answered with status ${response.status}; check its upload limit, and that the console is running.`;
    if (response.status === 401) sentence = "The console was restarted. Open it by the link that it has printed.";
  }
  throw Object.assign(new Error(withEncodingBox(sentence)), { reason });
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
export const remove = (path) => request(path, { method: "DELETE" });

/** Saves a file that the console has to make first, which may fail. */
export async function download(path, name) {
  const href = URL.createObjectURL(await (await request(path)).blob());
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
}

/** Streams a file to the console; gives its path there. */
export async function upload(file) {
  // A browser does not show an answer that arrives while it is still sending.
  if (file.size > 4 * 2 ** 30) throw new Error(`${file.name} is larger than the limit of 4 GiB; compress it, or name its path on this machine.`);
  return (await (await request(`/api/notes?name=${encodeURIComponent(file.name)}`, { method: "POST", body: file })).json()).path;
}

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

export const jobPath = (job, rest = "") => `/api/jobs/${encodeURIComponent(job)}${rest}`;
export const runPath = (run, rest = "") => `/api/runs/${encodeURIComponent(run)}${rest}`;
