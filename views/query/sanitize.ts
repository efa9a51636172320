import { redactText } from '../../agent/knowledge/redact.ts';
import { escapeForDisplay } from '../../model/text.ts';

export const factCharsMax = 500;

/** Redacts, escapes and truncates text, so that it is safe to display and to put in a prompt. */
export function sanitizeText(text: string): string {
  return escapeForDisplay(redactText(text), factCharsMax);
}
