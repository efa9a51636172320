import type { EntityRef } from './entity.ts';
import type { Hearsay } from './observation.ts';

/** From the moment at which a rule of somebody else began to fire until it stopped. */
export interface FiredAlert {
  readonly type: 'alert';
  /** The same from its beginning to its end, and another one when it fires again. */
  readonly id: string;
  readonly atMs: number;
  readonly source: string;
  readonly trust: Hearsay;
  /** Name of the rule. */
  readonly rule: string;
  readonly entity: EntityRef;
  /** Whether anybody but the alert tells of that entity. */
  readonly isKnown: boolean;
  /** Label that names the entity; null where none does. */
  readonly label: string | null;
  readonly severity: 'info' | 'warning' | 'critical';
  readonly summary: string;
  readonly runbookUrl: string | null;
  readonly query: string | null;
  readonly startedAtMs: number;
  readonly endedAtMs: number | null;
  readonly silence: Silence | null;
  /** Another alert inhibits it, or a time interval mutes it: it is kept as evidence and opens no incident. */
  readonly isSuppressed?: true;
}

/** Why people are not called. */
export interface Silence {
  readonly source: string;
  readonly by: string;
  readonly why: string;
  readonly untilMs: number;
}
