import { phrase } from '../messages/language.ts';

const notWorking = { severity: 1, stopsActions: true, title: phrase('is not working') } as const;

/** What can go wrong with the agent itself. Each is paged under its own key. */
export const ownProblemTypes = {
  store: notWorking,
  database: notWorking,
  inventory: notWorking,
  tokens: { severity: 2, stopsActions: false, title: phrase('rejects every API token') },
  certificate: { severity: 3, stopsActions: false, title: phrase('needs a new TLS certificate') },
  'certificate-expired': { severity: 2, stopsActions: false, title: phrase('serves an expired TLS certificate') },
  disk: { severity: 3, stopsActions: false, title: phrase('is running out of disk space') },
  clock: { severity: 3, stopsActions: false, title: phrase('has an unsteady clock') },
  'clock-gap': { severity: 4, stopsActions: false, title: phrase('has an unsteady clock') },
  commands: { severity: 3, stopsActions: false, title: phrase('cannot read its commands') },
  models: { severity: 4, stopsActions: false, title: phrase('has lost its learned models') },
  overload: { severity: 4, stopsActions: false, title: phrase('is overloaded, and does less') },
  configuration: { severity: 4, stopsActions: false, title: phrase('does not run with its current configuration') },
} as const;

export type OwnProblemKey = keyof typeof ownProblemTypes;

/** A current problem of the agent itself. */
export interface OwnProblem {
  readonly key: string;
  readonly code: string;
  /** Severity 4 is shown and logged, but not paged. */
  readonly severity: 1 | 2 | 3 | 4;
  /** What is wrong, and the next step. */
  readonly message: string;
  readonly stopsActions: boolean;
  readonly sinceMs: number;
}

/** The key that all pages without an incident shared up to release 0.2.0. */
export const legacyPageKey = 'agent';

/** The key at receivers of a page that is about no incident. */
export const ownPageKey = (cause: string): string => `agent-${cause}`;

/** Begins the key of a page about an incident that could not be journalled, and so had no number. */
export const outagePageKeyPrefix = 'outage-';
