import { isCustomActionName } from '../../../model/actions/custom-action.ts';
import { type Diagnosis, isBuiltInCause, type RankedCause } from '../../../model/incident.ts';
import type { Playbook } from './playbook.ts';

function onlyPages({ steps }: Pick<Playbook, 'steps'>): boolean {
  return steps.every(({ action }) => action === 'person.page');
}

/**
 * Whether an owner's catch-all paging playbook applies to a cause. It does if the diagnosis's top cause is a custom or
 * unconfirmed one, at any confidence.
 */
export function isFallbackPlaybookFor({ trigger }: Playbook, cause: RankedCause, { causes }: Diagnosis): boolean {
  if (cause.condition?.advisory) return false;
  return trigger.fallback === true && cause === causes[0] && (!isBuiltInCause(cause.kind) || cause.suspected === true);
}

export function isPlaybookTriggeredBy({ trigger }: Playbook, { kind, condition }: RankedCause): boolean {
  if (trigger.remedy !== undefined && trigger.remedy === condition?.program?.remedy) return true;
  return trigger.causes.includes(kind) || (trigger.anyCondition === true && condition !== undefined);
}

/**
 * The causes that a playbook may run for. An unconfirmed cause may lead to a page. It leads to a change, which then always
 * needs approval, only if a profile found it or the change is the owner's own action.
 */
export function eligibleCausesFor(playbook: Playbook, { causes }: Diagnosis): readonly RankedCause[] {
  if (onlyPages(playbook)) return causes;
  const mayAsk = ({ condition }: RankedCause) =>
    !playbook.trigger.anyCondition &&
    (condition?.program !== undefined || playbook.steps.some(({ action }) => isCustomActionName(action)));
  return causes.filter((cause) => !cause.suspected || mayAsk(cause));
}
