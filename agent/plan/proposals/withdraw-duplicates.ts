import type { Action } from '../../../model/action.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { withdrawApproval } from '../../guard/approvals.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { StepLog } from '../../step-log.ts';

const keyOf = ({ name, target, params }: ActionSpec) => canonicalJson([name, entityKey(target), params]);

/**
 * A proposal may equal another waiting plan, and both may be approved. Once one has made the change, the other is
 * withdrawn. Its footprint is not enough for that: an owner's action, for one, leaves no trace in the inventory.
 */
export function withdrawDuplicates({ decisions }: Knowledge, log: StepLog, done: Action): void {
  const { ok, purpose, spec, decisionId, atMs } = done;
  if (ok !== true || purpose !== 'apply' || spec.name.startsWith('evidence.')) return;
  const wasProposed = decisions.get(decisionId)?.plan.proposal !== undefined;
  for (const { plan, approval, actions } of decisions.values()) {
    if (actions.size > 0 || (approval?.state !== 'requested' && approval?.state !== 'approved')) continue;
    if ((wasProposed || plan.proposal) && plan.steps.some(({ action }) => keyOf(action) === keyOf(spec)))
      log.note(withdrawApproval(approval, atMs, templated(phrase('{0} has made the same change'), decisionId)));
  }
}
