import type { EntityRef } from '../../../model/entity.ts';
import { plainLogLine } from '../../../model/logs/plain-line.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import { redactText } from '../../knowledge/redact.ts';
import type { LogTally } from '../../monitor/log-window.ts';
import { instancesWithProfiles } from '../../monitor/match-members.ts';
import type { InventorySources } from '../../monitor/owners.ts';

/** A line of a template that was new to its stream. It is untrusted: shown to operators, never used for decisions. */
export interface LogExample {
  readonly entity: EntityRef;
  readonly handle: number;
  readonly atMs: number;
  readonly isError: boolean;
  /** Redacted, but not escaped. */
  readonly text: string;
}

const examplesMax = 20;
const exampleLength = 300;

/**
 * Keeps one line per template, oldest first. The first lines of a fault say most, so in a full list only an expired
 * example makes room, or the latest ordinary line for an error.
 */
export function keepLogExample(
  examples: LogExample[],
  tally: LogTally,
  nowMs: number,
  expiredBeforeMs: number,
  sources: InventorySources,
): void {
  const { entity, handle } = tally;
  const isError = tally.errors > 0;
  if (tally.example.trim() === '') return;
  if (examples.some((one) => one.handle === handle && (one.isError || !isError))) return;
  if (examples.length >= examplesMax) {
    const expired = examples.findIndex(({ atMs }) => atMs < expiredBeforeMs);
    const dropped = expired < 0 && isError ? examples.findLastIndex((one) => !one.isError) : expired;
    if (dropped < 0) return;
    examples.splice(dropped, 1);
  }
  // Redact before cutting, since half a secret is not recognized. Clone, since a slice keeps the whole line in memory.
  const redacted = redactText(withInstanceNames(withoutSecrets(plainLogLine(tally.example)), sources));
  // Some stack traces begin with their error, and others end with it.
  const ends = `${redacted.slice(0, exampleLength / 2)}…${redacted.slice(-exampleLength / 2)}`;
  const text = structuredClone(redacted.length > exampleLength ? ends : redacted);
  examples.push({ entity, handle, atMs: nowMs, isError, text });
}

/** Redaction would hide which peer failed. An address that exactly one instance has is replaced by its name. */
function withInstanceNames(line: string, sources: InventorySources): string {
  return line.replace(/(?<![\w.])(?!127\.)\d{1,3}(?:\.\d{1,3}){3}(?!\.?[\w@-])/g, (address) => {
    const [owner, rival] = instancesWithProfiles(sources).filter(({ profile }) => profile.addresses.includes(address));
    return owner && !rival ? `[${owner.instance.id}]` : address;
  });
}
