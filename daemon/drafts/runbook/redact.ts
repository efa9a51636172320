import { redactText } from '../../../agent/knowledge/redact.ts';
import { privateKeyPattern } from '../../../model/secrets/shapes.ts';

/** A runbook quotes the secret itself where a log quotes its name, as in `secret "db" not found`. */
const quotedSecret = /((?:token|secret|api key)(?: is| to| with)? [`'"])[^\s`'"]+/gi;

/** Redacts and truncates runbook text before it reaches an LLM, a page or a draft. */
export function redactRunbookText(text: string, lengthMax: number): string {
  const clean = redactText(text.slice(0, 8_000)).replace(quotedSecret, '$1[secret]').replace(/\s+/g, ' ');
  return clean.length > lengthMax ? `${clean.slice(0, lengthMax - 1)}…` : clean;
}

/** Removes private keys up front, because they span lines and later redaction works line by line. */
export function withoutPrivateKeys(text: string): string {
  return text.replace(privateKeyPattern, (found) => `[key]${found.replace(/[^\r\n]/g, '')}`);
}
