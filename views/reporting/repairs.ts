import type { Decision, Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { Incident } from '../../model/incident.ts';
import { isAttempt } from '../../model/plans/written-steps.ts';
import { incidentDecisions } from '../query/similar-incidents.ts';

/** What the agent did about some incidents, each list in the order of the incidents' decisions. */
export interface Repairs {
  /** The plans that changed something. A page, a request to read and the giving back of a change are no repairs. */
  readonly ran: readonly Decision[];
  /** Those that succeeded, whether work, readiness or their own effect has shown that. */
  readonly helped: readonly Decision[];
}

/**
 * The one count of repairs for every report.
 * @param untilMs a later success does not count yet
 */
export function repairsOf(knowledge: Knowledge, incidents: readonly Incident[], untilMs = Infinity): Repairs {
  const decisions = new Set(incidents.flatMap((incident) => incidentDecisions(knowledge, incident)));
  const ran = [...decisions].filter(
    ({ plan, actions }) => actions.size > 0 && plan.kind !== 'give-back' && isAttempt(plan),
  );
  return { ran, helped: ran.filter(({ outcome }) => outcome?.result === 'succeeded' && outcome.atMs <= untilMs) };
}
