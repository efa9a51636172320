import type { DecisionId, IncidentId } from './entity.ts';
import type { Incident } from './incident.ts';
import type { ReasonCode } from './reason-codes.ts';

/** People were told that an incident needs them, and at least one receiver took the message. */
export interface Call {
  readonly type: 'call';
  readonly atMs: number;
  readonly incidentId: IncidentId;
  readonly decisionId: DecisionId | null;
  readonly severity: Incident['severity'];
  /** Groups of the policy whose business it is; empty where the policy names none. */
  readonly to: readonly string[];
  /** Which rung of the policy's ladder they are, from 1. Absent in older journals, which knew one. */
  readonly rung?: number;
  /** The notification whose first delivery this is. Absent in older journals. */
  readonly pageId?: string;
  /** Why people: the rule or playbook that did not do it alone, and what it said as a code. */
  readonly rule: string;
  readonly code: ReasonCode;
}
