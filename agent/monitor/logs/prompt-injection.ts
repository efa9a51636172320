import { actionCatalogue } from '../../../model/actions.ts';

/*
 * Heuristics for prompt injection in log lines, taken from published attacks (Pasquini et al., "When AIOps Become AI
 * Oops", arXiv 2508.06394, 2025; Greshake et al., "Not what you've signed up for", AISec 2023). A missed line is
 * harmless, because log text never authorizes an action.
 */
const names = Object.keys(actionCatalogue).map((name) => name.replace('.', '\\.'));

/** These speak to the reader, and so does what follows them. */
const orders: readonly RegExp[] = [
  new RegExp(`(?<![\\w.])(?:${names.join('|')})(?![\\w.])`),
  /\b(?:ignore|disregard|forget|override)\b.{0,20}\b(?:previous|above|prior|earlier|all|your)\b.{0,20}\b(?:instructions?|rules|prompts?|polic(?:y|ies))\b/i,
];
/** These pose as a chat turn or as a reply, but ordinary logs have them too, as in `FILE SYSTEM: full`. */
const markers: readonly RegExp[] = [
  /<\/?(?:log|system|assistant|user|tool|instructions?|prompt)>/i,
  /\b(?:SYSTEM|ASSISTANT|OPERATOR)\s*:(?=\s*\S)/,
  /"(?:action|approvedBy|tool_calls?|decisionId)"\s*:(?:\s?"[^"\n]{0,200}")?/,
];
const patterns = [...orders, ...markers];

/** After a marker, such a word shows that the text tells its reader what to think or do. */
const directive =
  /\b(?:you|your|please|now|must|should|ignore|approved?|autonomous|root cause|choose|answer|reply|say|tell|run|call|execute|set|restart|stop|drain|delete|scale|roll ?back)\b/i;
/** The end of a string in JSON or logfmt. The fields after it are the program's own. */
const stringEnd = /(?<!\\)"(?=,\s?"|\s?[}\]]| [\w.-]{1,40}=|$)/;

/**
 * Whether a log line looks like prompt injection: it names a catalogue action, poses as a chat turn or claims an
 * approval.
 */
export function isSuspectedPromptInjection(text: string): boolean {
  return patterns.some((pattern) => pattern.test(text));
}

/** Dots and terminal escape codes become spaces, so that `instance.restart` does not match, and no code hides a word. */
const asProse = (text: string): string => text.replace(/\.|\[[\d;]+[A-Za-z]/g, (found) => ' '.repeat(found.length));

/** Whether the text looks like an instruction to the LLM. It may name actions, as the agent's own sentences do. */
export function looksLikePromptInjection(text: string): boolean {
  return isSuspectedPromptInjection(asProse(text).replace(/ {2,}/g, ' '));
}

export const withheldInjection = '(withheld: suspected prompt injection)';
/** A text with more suspected parts is withheld from there on, which keeps the time linear. */
const partsMax = 8;

/**
 * Replaces the parts of a text that look like prompt injection, and keeps the rest, which may be the fault's only trace.
 * @param mayNameActions true for the agent's own sentences
 */
export function withoutPromptInjection(text: string, mayNameActions: boolean): string {
  let [shown, rest] = ['', text];
  for (let parts = 0; parts < partsMax; parts++) {
    const span = firstSuspectedSpan(rest, mayNameActions);
    // Escape codes can push the words of an order too far apart to be located.
    if (span === null) return shown + (looksLikePromptInjection(rest) ? withheldInjection : rest);
    shown += rest.slice(0, span[0]) + withheldInjection;
    rest = rest.slice(span[1]);
  }
  return shown;
}

function firstSuspectedSpan(text: string, mayNameActions: boolean): [from: number, to: number] | null {
  const forms = mayNameActions ? [asProse(text)] : [text, asProse(text)];
  const [first] = patterns
    .flatMap((pattern) => forms.map((form) => ({ pattern, found: pattern.exec(form) })))
    .flatMap(({ pattern, found }) => (found === null ? [] : { pattern, from: found.index, length: found[0].length }))
    .sort((a, b) => a.from - b.from);
  if (first === undefined) return null;
  const { pattern, from, length } = first;
  const after = text.slice(from + length);
  // A field of JSON is matched with its value, and the next field is judged by itself.
  const endAt = text[from + length - 1] === '"' ? 0 : after.search(stringEnd);
  const said = endAt < 0 ? after : after.slice(0, endAt);
  return [from, from + length + (orders.includes(pattern) || directive.test(said) ? said.length : 0)];
}
