import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { type Inventory, isWorkProtectionVeto } from '../../model/inventory.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { aftermathMs } from '../analyze/diagnose/rank-changes.ts';
import { isBlockedBeforeSloLoss, type RemediationBlock, remediationBlocksOfIncident } from '../knowledge/blocks.ts';
import type { Knowledge } from '../knowledge/knowledge-types.ts';
import { hasEngine, type Monitor } from '../monitor/monitor.ts';

/**
 * True if the guard blocks remediation for a reason that only an operator can remove, or while an SLO breach is forecast.
 * Such an incident pages at any severity.
 */
export function incidentNeedsOperator(knowledge: Knowledge, incident: Incident, nowMs: number): boolean {
  const isFinal = ({ code, found }: RemediationBlock) =>
    code === 'GUARD_SHARED_CAUSE' ||
    code === 'GUARD_FUTILE_RESTART' ||
    code === 'GUARD_NODES_FAULTY' ||
    code === 'GUARD_NODE_BUDGET' ||
    code === 'GUARD_SAME_DEFECT' ||
    (found?.code === 'objection' && isWorkProtectionVeto(found.values.objection));
  return (
    isBlockedBeforeSloLoss(knowledge, incident) ||
    isHangLeftAlone(knowledge, incident, nowMs) ||
    remediationBlocksOfIncident(knowledge, incident, nowMs).some(isFinal)
  );
}

/** A hang pages nobody because it is restarted. If every restart is vetoed and it does not pass, an operator must decide. */
function isHangLeftAlone({ diagnoses, options }: Knowledge, { id, openedAtMs }: Incident, nowMs: number): boolean {
  if (diagnoses.get(id)?.causes[0]?.kind !== 'instance-hang' || nowMs - openedAtMs < aftermathMs) return false;
  const considered = options.get(id)?.options ?? [];
  return considered.length > 0 && considered.every(({ droppedBecause }) => droppedBecause !== null);
}

/** A playbook pages for a broken stage of a pipeline. With a monitoring server alone, no playbook runs. */
export function isStageFaultWithoutEngine(
  { severity, trust, entity }: Pick<Incident, 'severity' | 'trust' | 'entity'>,
  { integrations = [], pipeline }: Partial<Pick<Monitor, 'integrations' | 'pipeline'>>,
): boolean {
  return trust === 'queried' && severity === 3 && !hasEngine(integrations) && pipeline?.nodeOf(entity) !== undefined;
}

/** For a page: the first instance of a node or workload that the agent must not interrupt, and why. */
export function describeProtectedWork({ kind, id }: EntityRef, inventory: Inventory | null): Statement[] {
  const within = new Set(
    inventory?.instances.filter((one) => id === (kind === 'node' ? one.nodeId : one.workloadId)).map((one) => one.id),
  );
  const found = inventory?.objections?.find(
    (one) =>
      within.has(one.instanceId) &&
      isWorkProtectionVeto(one.code) &&
      !one.exceptRollouts &&
      (kind === 'node' || !one.onlyAgainst),
  );
  if (found === undefined) return [];
  const { by: source, instanceId: instance, code: objection, of, values: numbers } = found;
  return [statement('objection', { source, instance, objection, of: entityKey(of), numbers })];
}
