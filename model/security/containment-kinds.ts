/** Each kind of containment: its action, its inverse, and the kind of subject that it is aimed at. */
export const containmentKinds = {
  block: { apply: 'traffic.block-address', lift: 'traffic.unblock-address', subject: 'address' },
  throttle: { apply: 'instance.throttle', lift: 'instance.unthrottle', subject: 'unit' },
  isolation: { apply: 'instance.isolate', lift: 'instance.unisolate', subject: 'pod' },
  lock: { apply: 'account.lock', lift: 'account.unlock', subject: 'account' },
} as const;

export type ContainmentKind = keyof typeof containmentKinds;

const kinds = Object.keys(containmentKinds) as readonly ContainmentKind[];

/** It drops traffic as any block does, but is a grant of its own, because the host may depend on the destination. */
export const blocksDestination = (action: string): boolean => action === 'traffic.block-destination';

export const containmentKindAppliedBy = (action: string): ContainmentKind | undefined =>
  blocksDestination(action) ? 'block' : kinds.find((kind) => containmentKinds[kind].apply === action);
export const containmentKindLiftedBy = (action: string) => kinds.find((kind) => containmentKinds[kind].lift === action);

/** The kind of suspect that a containment action may be aimed at. */
export const subjectKindOf = (action: string) =>
  blocksDestination(action) ? 'destination' : containmentKinds[containmentKindAppliedBy(action)!].subject;

export const isEvidenceAction = (action: string): boolean => action.startsWith('evidence.');

/** Whether a plan includes a containment action. */
export const isContainmentPlan = ({
  steps,
}: {
  readonly steps: readonly { readonly action: { readonly name: string } }[];
}) => steps.some(({ action }) => containmentKindAppliedBy(action.name) !== undefined);

/**
 * Patterns for unit and account names. They must also be valid POSIX extended regular expressions, because the SSH
 * forced command uses them too.
 */
export const systemdUnitNamePattern = String.raw`[A-Za-z0-9_][A-Za-z0-9@:._\\-]{0,240}[.](service|scope)`;
export const accountNamePattern = '[A-Za-z_][A-Za-z0-9._-]{0,31}';

export const addressesPerActionMax = 50;
/** Maximum duration of an address block: one week, in ms. */
export const addressBlockMsMax = 7 * 86_400_000;
