import type { AgentRecord } from '../../model/record.ts';
import { type Pattern, secretPatterns } from '../../model/secret-patterns.ts';

/*
 * Keeps secrets and personal data out of the journal and out of prompts. Only free text is touched: ids, numbers and
 * enumerations are typed and carry nothing from outside. A name of an entity stays, even where it looks like an
 * address, because the record is about it.
 */

/** From mailboxes on, the patterns also match what ordinary things are called, by addresses and long mixed words. */
const patterns: readonly Pattern[] = [
  ...secretPatterns,
  { label: 'email', find: /(?<![\w.%+-])[\w.%+-]+@[\w-]+(?:\.[\w-]+)*\.[a-z]{2,}\b/gi },
  // Loopback and the unspecified address identify nobody, and are often the mistake that a diagnosis has to show.
  {
    label: 'ip',
    find: /(?<![\w.])(?!127\.|0\.0\.0\.0)(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)\.){3}(?:25[0-5]|2[0-4]\d|1?\d?\d)(?![\w.]*\d)/g,
  },
  {
    label: 'ip',
    find: /(?<![\w:.])(?:(?:[0-9a-f]{1,4}:){7}[0-9a-f]{1,4}|(?=[0-9a-f:]*::)(?=[0-9a-f:]*[0-9a-f])[0-9a-f:]{3,39})(?![\w:])/gi,
  },
  { label: 'secret', find: /(?<![\w/+-])(?=[\w+/-]*[a-z])(?=[\w+/-]*[A-Z])(?=[\w+/-]*\d)[\w+/-]{40,}={0,2}/g },
];

/**
 * Replaces what looks like a token, key, password, e-mail or IP address by its label in brackets.
 * @param keep names of entities, left as they are
 */
export function redactText(text: string, keep: ReadonlySet<string> = noNames): string {
  let clean = text;
  for (const { label, find, put } of patterns) {
    clean =
      put === undefined
        ? clean.replace(find, (found) => (keep.has(found) ? found : `[${label}]`))
        : clean.replace(find, put);
  }
  return clean;
}

const noNames: ReadonlySet<string> = new Set();

/** So are ports (`token:8080`) and words behind a prefix that vendors use as well (`sk-orders-worker-1`). */
const ordinary = /^\d{1,5}$|^(?:sk|xapp)-(?!.*[a-z0-9]{16})/i;

/** The name of an entity with each secret in it replaced by what stands in for it; a name that is an address stays. */
export function redactName(name: string, standInFor: (secret: string) => string): string {
  return secretPatterns.reduce((clean, { find, put }) => {
    // Where a pattern puts something, it puts back its first group, which only leads up to the secret.
    const lead = (first: string) => (put === undefined ? '' : first);
    return clean.replace(find, (found: string, first: string) => {
      const secret = found.slice(lead(first).length);
      return ordinary.test(secret) ? found : lead(first) + standInFor(secret);
    });
  }, name);
}

/** Names of fields that hold free text, in whichever record. */
const freeText: ReadonlySet<string> = new Set([
  'why',
  'reason',
  'detail',
  'explanation',
  'summary',
  'title',
  'text',
  'said',
  'was',
  'request',
  'reply',
  'abstained',
  'notSeen',
  'assumptions',
  'undoReason',
]);

/** The record with its free text redacted; the same object where nothing had to go. */
export function redactRecord(record: AgentRecord): AgentRecord {
  return mayHideIn(record, false)
    ? (redactValue(record, false, collectNames(record, new Set())) as AgentRecord)
    : record;
}

/**
 * A quick look: every pattern needs one of these somewhere. Most sentences have none, and a tick writes many, so this
 * decides what the journal costs.
 */
const marks =
  /@|eyJ|:\/\/|::|AKIA|ASIA|AIza|bearer|authorization|passw|pwd|secret|token|key|credential|\d\.\d+\.\d|[0-9a-f]:[0-9a-f]{1,4}:[0-9a-f]{1,4}:|[-_.][\w-]{10}|[\w+/-]{40}/i;

function mayHideIn(value: unknown, isFreeText: boolean): boolean {
  if (typeof value === 'string') return isFreeText && marks.test(value);
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value)) return value.some((item) => mayHideIn(item, isFreeText));
  for (const key in value) {
    const item = (value as Readonly<Record<string, unknown>>)[key];
    if (typeof item === 'string' || (typeof item === 'object' && item !== null)) {
      if (mayHideIn(item, freeText.has(key))) return true;
    }
  }
  return false;
}

function redactValue(value: unknown, isFreeText: boolean, keep: ReadonlySet<string>): unknown {
  if (typeof value === 'string') return isFreeText ? redactText(value, keep) : value;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => redactValue(item, isFreeText, keep));
  const entries = Object.entries(value).map(([key, item]) => [key, redactValue(item, freeText.has(key), keep)]);
  return Object.fromEntries(entries);
}

function collectNames(value: unknown, names: Set<string>): Set<string> {
  if (typeof value !== 'object' || value === null) return names;
  const { kind, id } = value as { kind?: unknown; id?: unknown };
  if (typeof kind === 'string' && typeof id === 'string') names.add(id);
  // A security incident is about its suspects: without the address or user it cannot be answered.
  if ('vouched' in value && 'name' in value && typeof value.name === 'string') names.add(value.name);
  for (const item of Object.values(value)) collectNames(item, names);
  return names;
}
