/** Of the lines that begin with a brace, so many are tried: each try reads the whole reply. */
const startsMax = 8;

/** What a model says after the reasoning that some servers leave in its text. */
export function withoutReasoning(text: string): string {
  if (text.trimStart().startsWith('{')) return text;
  const end = /<\/think(?:ing)?>/.exec(text);
  if (end !== null) return text.slice(end.index + end[0].length).trimStart();
  return /^\s*<think(?:ing)?>/.test(text) ? '' : text;
}

/** The JSON object in a model's reply, which may follow reasoning or a preface, or be fenced; undefined if there is none. */
export function replyJson(text: string): unknown {
  const said = withoutReasoning(text);
  const end = said.lastIndexOf('}') + 1;
  const lineStarts = said.matchAll(/^\{/gm).map(({ index }) => index);
  for (const start of new Set([said.indexOf('{'), ...lineStarts.take(startsMax)])) {
    try {
      if (start >= 0) return JSON.parse(said.slice(start, end));
    } catch {
      // That brace belongs to the preface; the next may begin the object.
    }
  }
  return undefined;
}
