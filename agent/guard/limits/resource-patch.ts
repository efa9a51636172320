import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { failedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';

const problems = {
  above: phrase('the patch asks for {0}; the ceiling is {1}'),
  taint: phrase('the patch tolerates the taint {0}, which the policy does not list'),
  undo: phrase('old values are restored only to undo a patch'),
};

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)}Mi`;

/** The policy's bounds on a patch. Which fields it may set at all is checked by the integration. */
export function checkResourcePatch({ targets, policy }: GuardContext): GuardCheck[] {
  const bounds = policy.limits.resourcePatch;
  const denial = (key: string, ...why: Parameters<typeof templated>) =>
    failedCheck(`limits.resourcePatch${key}`, 'deny', 'GUARD_PATCH_BOUNDS', templated(...why));
  return targets.flatMap(({ sets: { fields } }) => {
    if (fields === undefined) return [];
    // Old values are written without a check of the allowed fields.
    if (fields.restore === 'before') return denial('', problems.undo);
    const { cpuCores, memoryBytes, storageBytes, autoscaler, taints } = fields.patch.demands;
    const amounts = [
      ['cpu', cpuCores, String],
      ['memory', memoryBytes, mebibytes],
      ['storage', storageBytes, mebibytes],
      ['replicas', autoscaler?.raisedTo ?? 0, String],
    ] as const;
    return [
      ...amounts
        .filter(([key, amount]) => amount > bounds[key])
        .map(([key, amount, format]) => denial(`.${key}`, problems.above, format(amount), format(bounds[key]))),
      ...taints.filter((key) => !bounds.taints.includes(key)).map((key) => denial('.taints', problems.taint, key)),
    ];
  });
}
