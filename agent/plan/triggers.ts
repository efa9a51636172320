import { type Diagnosis, isBuiltIn, type RankedCause } from '../../model/incident.ts';
import type { Playbook } from './playbook.ts';

function onlyPages({ steps }: Pick<Playbook, 'steps'>): boolean {
  return steps.every(({ action }) => action === 'person.page');
}

/** A declared cause is paged where it leads the diagnosis, however sure it is; beside another it only explains. */
export function isFallbackFor({ trigger }: Playbook, cause: RankedCause, { causes }: Diagnosis): boolean {
  if (cause.condition?.advisory) return false;
  return trigger.fallback === true && cause === causes[0] && (!isBuiltIn(cause.kind) || cause.suspected === true);
}

export function isTriggeredBy({ trigger }: Playbook, { kind, condition }: RankedCause): boolean {
  return trigger.causes.includes(kind) || (trigger.anyCondition === true && condition !== undefined);
}

/** The causes that a playbook may be run for. A suspected one justifies nothing but a page. */
export function causesFor(playbook: Playbook, { causes }: Diagnosis): readonly RankedCause[] {
  return onlyPages(playbook) ? causes : causes.filter(({ suspected }) => !suspected);
}
