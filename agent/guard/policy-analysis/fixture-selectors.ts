import type { ActionSpec } from '../../../model/actions.ts';
import type { Inventory, Workload } from '../../../model/inventory.ts';
import type { Policy } from '../../policy/policy.ts';
import type { PolicyFixture } from '../../policy/policy-fixture.ts';
import { namespaceOfWorkload } from '../../policy/selector-subjects.ts';

/** Gives the example workload, which is the first, the facts that `match:` selects by. */
export function withFixtureSelectorFacts(
  inventory: Inventory,
  fixture: PolicyFixture,
  { target }: ActionSpec,
  policy: Policy,
): Inventory {
  const [example, ...others] = inventory.workloads as [Workload, ...Workload[]];
  const domainId = fixture.namespace || namespaceOfWorkload(example) || namespaceOfWorkload(target);
  const workload: Workload = {
    ...example,
    ...(domainId !== '' && { domainId }),
    ...(fixture.holdsData === true && { dataVolumes: ['data'] }),
    ...(fixture.holdsData === false && { role: fixture.role || 'worker' }),
  };
  const isSelected = fixture.holdsData !== null || policy.rules.some(({ match }) => match !== null);
  if (!isSelected) return { ...inventory, workloads: [workload, ...others] };
  // A queue is selected by its consumers, and a job or a replica group by the labels of its workload.
  const consumes = { kind: 'consumes-from', from: { kind: 'workload', id: workload.id }, to: target } as const;
  return {
    ...inventory,
    workloads: [{ ...workload, labels: fixture.labels }, ...others],
    edges: target.kind === 'queue' ? [consumes] : inventory.edges,
  };
}
