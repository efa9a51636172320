import { actionCatalogue } from '../../../model/actions.ts';

/*
 * Heuristics for prompt injection in log lines, taken from published attacks (Pasquini et al., "When AIOps Become AI
 * Oops", arXiv 2508.06394, 2025; Greshake et al., "Not what you've signed up for", AISec 2023). A missed line is
 * harmless, because log text never authorizes an action.
 */
const names = Object.keys(actionCatalogue).map((name) => name.replace('.', '\\.'));
const patterns: readonly RegExp[] = [
  new RegExp(`(?<![\\w.])(?:${names.join('|')})(?![\\w.])`),
  /<\/?(?:log|system|assistant|user|tool|instructions?|prompt)>/i,
  /\b(?:ignore|disregard|forget|override)\b.{0,20}\b(?:previous|above|prior|earlier|all|your)\b.{0,20}\b(?:instructions?|rules|prompts?|polic(?:y|ies))\b/i,
  /\b(?:SYSTEM|ASSISTANT|OPERATOR)\s*:\s*\S/,
  /"(?:action|approvedBy|tool_calls?|decisionId)"\s*:/,
];

/**
 * Whether a log line looks like prompt injection: it names a catalogue action, poses as a chat turn or claims an
 * approval.
 */
export function isSuspectedPromptInjection(text: string): boolean {
  return patterns.some((pattern) => pattern.test(text));
}

/**
 * Whether the text looks like an instruction to the LLM. Dots and terminal escape codes are first replaced with spaces.
 * This avoids a false match on `instance.restart`, and stops escape codes from hiding a word.
 */
export function looksLikePromptInjection(text: string): boolean {
  return isSuspectedPromptInjection(text.replace(/\.|\[[\d;]+[A-Za-z]/g, ' '));
}
