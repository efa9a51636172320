/** Maximum number of lines starting with a brace to try, because each attempt parses the whole reply. */
const startsMax = 8;
/** Longer replies are rejected unparsed; 16 KiB is many times what a valid reply needs. */
export const llmReplyLengthMax = 16 * 1024;

/** Strips the `<think>` reasoning that some servers leave in a reply's text. */
export function stripLlmReasoning(text: string): string {
  if (text.trimStart().startsWith('{')) return text;
  const end = /<\/think(?:ing)?>/.exec(text);
  if (end !== null) return text.slice(end.index + end[0].length).trimStart();
  return /^\s*<think(?:ing)?>/.test(text) ? '' : text;
}

/** The JSON object in a model's reply, which may follow reasoning or a preface, or be fenced; undefined if there is none. */
export function extractJsonFromLlmReply(text: string): unknown {
  const reply = stripLlmReasoning(text);
  const end = reply.lastIndexOf('}') + 1;
  const lineStarts = reply.matchAll(/^\{/gm).map(({ index }) => index);
  for (const start of new Set([reply.indexOf('{'), ...lineStarts.take(startsMax)])) {
    try {
      if (start >= 0) return JSON.parse(reply.slice(start, end));
    } catch {
      // Not valid JSON from this brace, so try the next one.
    }
  }
  return undefined;
}

/** Strips control characters, bidirectional marks and links from LLM text before it is shown to operators. */
export function sanitizeLlmText(text: string): string {
  return text
    .replace(/[\p{Cc}\p{Cf}]/gu, ' ')
    .replace(/\b[a-z][a-z0-9+.-]*:\/\/\S+/gi, '[link]')
    .trim();
}

/** The JSON Schema of an object in a reply. OpenAI's strict mode needs every property to be required, and no others. */
export const strictObject = (properties: object) => ({
  type: 'object',
  additionalProperties: false,
  required: Object.keys(properties),
  properties,
});
