import type { CustomActionDefinition } from '../../../model/actions/custom-action.ts';
import type { UserCause } from '../../../model/conditions/user-cause.ts';
import { causeKinds } from '../../../model/incident.ts';
import { t } from '../../../model/messages/language.ts';
import { nearestValueHint } from '../../policy/lint/invalid-values.ts';
import { causeCleared, diagnoseFor } from '../conditions/cause-functions.ts';

/** The playbook that `for:` on a declaration stands for, as the content of a `playbook.yaml`. */
export function playbookOfferingAction(
  action: CustomActionDefinition,
  all: readonly CustomActionDefinition[],
  causes: readonly UserCause[],
): object {
  // An alert need not name a workload. It has to only if its cause has remedies for several.
  const appliesAnywhere = action.for.every(
    (cause) =>
      causes.some(({ id, alert }) => id === cause && alert !== undefined) &&
      all.every((other) => other.workload === action.workload || !other.for.includes(cause)),
  );
  return {
    version: 1,
    playbook: action.name.replace('.', '-'),
    summary: `Run ${action.name}`,
    trigger: { causes: action.for, ...(!appliesAnywhere && { names: [action.workload] }), cooldown: '15m' },
    diagnose: diagnoseFor(action.for),
    checks: ['!entity.held(target)'],
    steps: [{ id: 'run', action: action.name, timeout: `${action.timeoutMs + 60_000}ms` }],
    verify: { after: '10s', within: '5m', expect: [causeCleared] },
    undo: action.undo === null ? { reason: 'its declaration has no undo' } : { action: 'inverse' },
  };
}

export function whyActionCannotBeOffered(
  action: CustomActionDefinition,
  declaredCauses: readonly string[],
): { message: string; hint: string }[] {
  const known = [...causeKinds, ...declaredCauses];
  return [
    ...action.for
      .filter((cause) => !known.includes(cause))
      .map((cause) => ({ message: t`"${cause}" is not a kind of cause`, hint: nearestValueHint(cause, known) })),
    ...Object.entries(action.params)
      .filter(([, values]) => values.default === undefined)
      .map(([name]) => ({
        message: t`its parameter ${name} would have no value`,
        hint: t`give it a default, or write a playbook`,
      })),
  ];
}
