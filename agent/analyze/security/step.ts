import type { ConditionType } from '../../../model/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { SecurityCause, SecuritySubject } from '../../../model/security/causes.ts';
import type { Statement } from '../../../model/statement.ts';
import { escapeText } from '../../../model/text.ts';
import { redactName } from '../../knowledge/redact.ts';

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

/** Where and when an event happened, and whether the kernel or the API server vouches for it. */
export interface Origin {
  /** The host, or the cluster. */
  readonly place: EntityRef;
  readonly atMs: number;
  readonly vouched: boolean;
}

/** One line of an intrusion's timeline. */
export interface Step extends Origin {
  /** A later step with the same key updates this one. */
  readonly key: string;
  /** Null: context, which joins an open intrusion and opens none. */
  readonly cause: SecurityCause | null;
  readonly severity: ConditionType['severity'];
  /** What its condition is about, where that is narrower than the place. */
  readonly entity?: EntityRef;
  /** Where its evidence begins. */
  readonly sinceMs: number;
  /** When its condition ends, unless the step is updated. */
  readonly untilMs: number;
  readonly text: Statement;
  /** Everybody who is involved, also those who must not be contained. */
  readonly addresses: readonly string[];
  readonly accounts: readonly string[];
  readonly subjects: readonly SecuritySubject[];
  /** Steps that share one belong to the same intrusion. */
  readonly links: readonly string[];
  /** The keys of the guessing steps that led to this one. */
  readonly follows?: readonly string[];
}

export function subjectAt({ place, vouched }: Origin, kind: SecuritySubject['kind'], name: string): SecuritySubject {
  return { kind, name, entity: place, vouched };
}

/** Names and commands come from the attacker, and are stored and paged. */
export function safeText(text: string, charsMax = 200): string {
  return escapeText(
    redactName(text.slice(0, 10 * charsMax), () => '[secret]'),
    charsMax,
  );
}
