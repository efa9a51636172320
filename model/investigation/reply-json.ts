import { tryParseJson } from '../strings/json.ts';

/** How many opening braces are tried, because each attempt may read the whole reply. */
const startsMax = 32;
/** Longer replies are rejected unparsed; 16 KiB is many times what a valid reply needs. */
export const llmReplyLengthMax = 16 * 1024;

/** Strips the `<think>` reasoning that some servers leave in a reply's text. */
export function stripLlmReasoning(text: string): string {
  if (text.trimStart().startsWith('{')) return text;
  const end = /<\/think(?:ing)?>/.exec(text);
  if (end !== null) return text.slice(end.index + end[0].length).trimStart();
  return /^\s*<think(?:ing)?>/.test(text) ? '' : text;
}

/**
 * The JSON object in a model's reply, which may be fenced or stand amid reasoning and prose; undefined if there is none.
 * Of several, it is the last that begins a line, or else the longest.
 */
export function extractJsonFromLlmReply(text: string): unknown {
  const reply = stripLlmReasoning(text);
  const found: { readonly value: unknown; readonly length: number; readonly beginsLine: boolean }[] = [];
  for (let [start, tries] = [reply.indexOf('{'), 0]; start >= 0 && tries < startsMax; tries++) {
    const end = endOfBraces(reply, start);
    const value = end === null ? undefined : tryParseJson(reply.slice(start, end));
    if (end !== null && value !== undefined)
      found.push({ value, length: end - start, beginsLine: start === 0 || reply[start - 1] === '\n' });
    // The objects within one that is not closed are only its parts, unless one begins a line.
    start = end === null ? reply.indexOf('\n{', start) + 1 || -1 : reply.indexOf('{', end);
  }
  return (found.findLast(({ beginsLine }) => beginsLine) ?? found.sort((a, b) => b.length - a.length)[0])?.value;
}

/** The index after the brace that closes the one at `start`; null if there is none. */
function endOfBraces(text: string, start: number): number | null {
  let [depth, isInString] = [0, false];
  for (let at = start; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += Number(character === '\\');
    else if (character === '{') depth++;
    else if (character === '}' && --depth === 0) return at + 1;
  }
  return null;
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
