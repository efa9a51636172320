import type { ConditionType } from '../../../model/conditions/condition.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import type { SecurityCause, SecuritySubject } from '../../../model/security/causes.ts';
import type { Statement } from '../../../model/statement.ts';
import { escapeForDisplay } from '../../../model/text.ts';

/** Where and when an event happened, and whether it is verified by the kernel or the API server. */
export interface SecurityEventOrigin {
  /** The host, or the cluster. */
  readonly place: EntityRef;
  readonly atMs: number;
  readonly vouched: boolean;
}

/** One entry of an intrusion's timeline. */
export interface IntrusionStep extends SecurityEventOrigin {
  /** A later step with the same key updates this one. */
  readonly key: string;
  /**
   * The kind of attack. Null for harmless activity, such as a sudo command, which is only added to the timeline of an
   * open intrusion.
   */
  readonly cause: SecurityCause | null;
  readonly severity: ConditionType['severity'];
  /** The affected entity, if it is more specific than the host or cluster. */
  readonly entity?: EntityRef;
  /** Time of its earliest evidence. */
  readonly sinceMs: number;
  /** When this activity counts as over, unless it is seen again. */
  readonly untilMs: number;
  readonly text: Statement;
  /** All addresses and accounts involved, including those that must not be contained. */
  readonly addresses: readonly string[];
  readonly accounts: readonly string[];
  readonly subjects: readonly SecuritySubject[];
  /** Keys for correlation, such as a host, user or pod. Steps that share a key belong to the same intrusion. */
  readonly links: readonly string[];
  /** For a successful login, the keys of the password-guessing entries that preceded it. */
  readonly follows?: readonly string[];
}

export function createSecuritySubject(
  { place, vouched }: SecurityEventOrigin,
  kind: SecuritySubject['kind'],
  name: string,
): SecuritySubject {
  return { kind, name, entity: place, vouched };
}

/** Redacts, escapes and truncates attacker-controlled names and commands before they are stored or sent in a page. */
export function sanitizeUntrustedText(text: string, charsMax = 200): string {
  // Responders need the name of an account, also if it is an e-mail address.
  const account = new Set(text.includes('@') ? [text] : []);
  return escapeForDisplay(withoutSecrets(text.slice(0, 10 * charsMax), account), charsMax);
}
