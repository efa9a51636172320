import type { ScaleRange } from '../../model/plans/state-after.ts';
import { whyContainerNotClonable } from './clone.ts';
import { type ContainerSettings, isAddedByAgent } from './container.ts';

/** The agent removes only containers that it added, and adds only those that are missing or that it can clone. */
export function dockerScaleRangeOf(
  own: readonly ContainerSettings[],
  missed: readonly ContainerSettings[],
): ScaleRange {
  const all = [...own, ...missed];
  return {
    min: own.filter((container) => !isAddedByAgent(container)).length,
    max: all.some((container) => whyContainerNotClonable(container) === null) ? null : all.length,
  };
}
