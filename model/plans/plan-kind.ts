/** Why a plan exists. The guard's limit table says which limits bind each kind. */
export const planKinds = [
  'remediation',
  'proposal',
  'capacity',
  'node-capacity',
  'node-scale-in',
  'node-replacement',
  'patch',
  'patch-rollback',
  'give-back',
] as const;
export type PlanKind = (typeof planKinds)[number];

export const capacityPlanKinds: readonly PlanKind[] = [
  'capacity',
  'node-capacity',
  'node-scale-in',
  'node-replacement',
];
export const patchPlanKinds: readonly PlanKind[] = ['patch', 'patch-rollback'];

const nodePlanKinds: ReadonlyMap<string, PlanKind> = new Map([
  ['capacity-add-nodes', 'node-capacity'],
  ['capacity-reserve-nodes', 'node-capacity'],
  ['capacity-release-nodes', 'node-capacity'],
  ['capacity-wake-node', 'node-capacity'],
  ['capacity-reopen-node', 'node-capacity'],
  ['capacity-discard-node', 'node-capacity'],
  ['capacity-drain-node', 'node-scale-in'],
  ['capacity-empty-node', 'node-scale-in'],
  ['capacity-park-node', 'node-scale-in'],
  ['capacity-remove-node', 'node-scale-in'],
  ['capacity-replace-node', 'node-replacement'],
]);

interface PlanOrigin {
  readonly cause: { readonly kind: string };
  readonly playbook: string;
  readonly proposal?: object | undefined;
}

/**
 * The kind that goes with a cause and a playbook name. Use it only to build a plan or to read a stored one; everything
 * else reads `plan.kind`.
 */
export function planKindOf({ cause, playbook, proposal }: PlanOrigin): PlanKind {
  if (proposal !== undefined) return 'proposal';
  if (cause.kind === 'planned-give-back') return 'give-back';
  if (cause.kind === 'planned-patch') return playbook === 'patch-rollback' ? 'patch-rollback' : 'patch';
  return cause.kind === 'planned-capacity' ? (nodePlanKinds.get(playbook) ?? 'capacity') : 'remediation';
}
