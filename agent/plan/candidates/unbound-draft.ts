import type { Incident, RankedCause } from '../../../model/incident.ts';
import type { Inventory } from '../../../model/inventory.ts';
import type { Plan } from '../../../model/plan.ts';
import { statement } from '../../../model/statement.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import { blastRadiusOf } from '../../guard/blast-radius.ts';
import { planFootprintOf } from '../../guard/footprint.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';

interface DraftScope {
  readonly knowledge: Knowledge;
  readonly inventory: Inventory;
  readonly incident: Incident;
  readonly cause: RankedCause | undefined;
  readonly nowMs: number;
}

/** What a draft has besides its steps, if the agent builds those itself and binds no playbook. */
export function unboundDraftParts(
  { steps }: Pick<Plan, 'steps'>,
  { knowledge, inventory, incident, cause, nowMs }: DraftScope,
) {
  const actions = steps.map(({ action }) => action);
  const unhealthy = unhealthyInstances(inventory, [...knowledge.signals.values()]);
  const { kind = 'undiagnosed', entity = incident.entity, confidence = 0, evidenceFor = [] } = cause ?? {};
  return {
    type: 'plan',
    kind: 'remediation',
    incidentId: incident.id,
    atMs: nowMs,
    cause: { kind, entity, confidence, signals: evidenceFor.filter(({ signalId }) => signalId !== null).length },
    blastRadius: blastRadiusOf(actions, { inventory, unhealthyInstances: unhealthy }),
    footprint: planFootprintOf(actions, inventory),
    rehearsal: { status: 'none', why: statement('no-twin') },
    origin: 'rules',
  } satisfies Partial<PlanDraft>;
}
