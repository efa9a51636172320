import type { DecisionId, IncidentId } from '../entity.ts';
import type { Incident } from '../incident.ts';
import type { ReasonCode } from '../plans/reason-codes.ts';

/** Records that on-call was paged about an incident, and that at least one receiver accepted the page. */
export interface PageRecord {
  readonly type: 'call';
  readonly atMs: number;
  readonly incidentId: IncidentId;
  readonly decisionId: DecisionId | null;
  readonly severity: Incident['severity'];
  /** The policy groups that were paged; empty if the policy names none. */
  readonly to: readonly string[];
  /** The escalation level, from 1. Absent in older journals, which had only one. */
  readonly rung?: number;
  /** The id of the notification that delivered this page. Absent in older journals. */
  readonly pageId?: string;
  /** Why on-call was paged: the rule or playbook that blocked or failed, and its reason code. */
  readonly rule: string;
  readonly code: ReasonCode;
}
