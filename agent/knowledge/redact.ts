import type { AgentRecord } from '../../model/record.ts';
import { withoutAddresses } from '../../model/secrets/addresses.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';

/*
 * Keeps secrets and personal data out of the journal and out of prompts. Only free text is redacted, because ids,
 * numbers and enumerations hold no external text. Entity names are kept even if they look like addresses, so that
 * records still identify their subject.
 */

/**
 * Replaces secrets, personal data and IP addresses by labels in brackets.
 * @param keep names of entities, left as they are
 */
export function redactText(text: string, keep: ReadonlySet<string> = noNames): string {
  return withoutAddresses(withoutSecrets(text, keep), keep);
}

const noNames: ReadonlySet<string> = new Set();

/** Names of the fields that hold free text, in any record type. */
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
  'error',
  'note',
]);

/** Redacts a record's free text. Returns the same object if it cannot contain a secret. */
export function redactRecord(record: AgentRecord): AgentRecord {
  return mayContainSecret(record, false)
    ? (redactValue(record, false, collectNames(record, new Set())) as AgentRecord)
    : record;
}

function mayContainSecret(value: unknown, isFreeText: boolean): boolean {
  if (typeof value === 'string') return isFreeText && redactText(value) !== value;
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value)) return value.some((item) => mayContainSecret(item, isFreeText));
  for (const key in value) {
    const item = (value as Readonly<Record<string, unknown>>)[key];
    if (typeof item === 'string' || (typeof item === 'object' && item !== null)) {
      if (mayContainSecret(item, freeText.has(key))) return true;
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
  // Preserve the suspects of a security incident: responders need the address or user name.
  if ('vouched' in value && 'name' in value && typeof value.name === 'string') names.add(value.name);
  for (const item of Object.values(value)) collectNames(item, names);
  return names;
}
