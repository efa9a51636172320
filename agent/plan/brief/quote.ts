import { renderStatement } from '../../../model/messages/render-statement.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import type { Statement } from '../../../model/statement.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { redactText } from '../../knowledge/redact.ts';
import { withoutPromptInjection } from '../../monitor/logs/prompt-injection.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: colour codes start with ESC
const colours = /(\u001b|\\u\{1b\})\[[\d;]*m/g;
const ipv4 = /(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?!\.?\w)/g;

interface Names {
  /** The ids of entities, which redaction must not mistake for random strings. */
  readonly ids: ReadonlySet<string>;
  /** What to show in place of an IP address. Redaction hides every other address. */
  at(address: string, hasPort: boolean): string | undefined;
}

/** Redacts text from the cluster, and shortens it to its beginning and its end. */
export function quoted(given: Statement | string, charsMax: number, { ids, at }: Names): string {
  // A known secret may contain an address, and would not be recognized without it.
  const text = withoutSecrets(renderStatement(given).replace(colours, ''), ids);
  // The agent's own sentences name its actions, which in a log line is a sign of an attack.
  const named = withoutPromptInjection(text, typeof given !== 'string').replace(
    ipv4,
    (address, index: number, all: string) =>
      at(address, /^:\d/.test(all.slice(index + address.length, index + address.length + 2))) ?? address,
  );
  const safe = oneLine(redactText(named, ids));
  if (safe.length <= charsMax) return safe;
  const startChars = Math.ceil(0.45 * charsMax);
  return `${safe.slice(0, startChars)} … ${safe.slice(startChars + 3 - charsMax)}`.toWellFormed();
}

/** Keeps text on one line, on which nothing looks like the number of another line. */
export function oneLine(text: string): string {
  return escapeForDisplay(text.replace(/\s+/g, ' ').trim(), Infinity).replace(/\[ ?([MR]?\d+) ?\]/g, '($1)');
}
