import type { ActionName, ActionSpec } from '../../model/actions.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { Plan } from '../../model/plan.ts';
import type { ClusterSnapshot } from '../../model/simulation/cluster-snapshot.ts';
import type { SimulatedMemberProcess } from './shapes/layout-model.ts';

/** The period in which a member of a data engine, such as a broker, is down, in ms from now. */
export interface MemberDowntime {
  readonly fromMs: number;
  /** When the member's process is started again; infinite if it stays down. */
  readonly untilMs: number;
  readonly isGraceful: boolean;
}

const never = Number.POSITIVE_INFINITY;

/**
 * A data engine member's current downtime; null if its orchestrator, its engine and the diagnosis all consider it up.
 */
export function currentDowntime(
  id: string,
  { inventory, atMs }: ClusterSnapshot,
  { cause, steps }: Plan,
): MemberDowntime | null {
  const instance = inventory.instances.find((one) => one.id === id);
  const { state = 'running', networkAttached = true, startedAtMs = null, exits = [] } = instance ?? {};
  const missedHeartbeat = inventory.complaints
    ?.filter((one) => one.kind === 'unheard')
    .find(({ entity }) => entity.id === id);
  const hangs = cause.kind === 'instance-hang' && steps.some(({ action }) => action.target.id === id);
  const runs = (state === 'running' || state === 'starting') && networkAttached && !hangs;
  if (runs && state === 'running' && missedHeartbeat === undefined) return null;
  const sinceMs = (state === 'stopped' ? exits.at(-1)?.atMs : undefined) ?? missedHeartbeat?.heardAtMs ?? atMs;
  const isStarting = runs && (state === 'starting' || (startedAtMs ?? 0) > sinceMs);
  return { fromMs: Math.min(0, sinceMs - atMs), untilMs: isStarting ? 0 : never, isGraceful: false };
}

/**
 * For each action on an instance or node: whether it stops the processes there, and after how long they start again.
 */
export const processActionEffects: Readonly<Partial<Record<ActionName, { ends: boolean; startsAfterMs: number }>>> = {
  'instance.restart': { ends: true, startsAfterMs: 2_000 },
  'instance.stop': { ends: true, startsAfterMs: never },
  'instance.start': { ends: false, startsAfterMs: 0 },
  'instance.reconnect-network': { ends: false, startsAfterMs: 0 },
  'node.cordon': { ends: false, startsAfterMs: never },
  'node.drain': { ends: true, startsAfterMs: 2_000 },
  'node.reboot': { ends: true, startsAfterMs: 90_000 },
  'node.park': { ends: true, startsAfterMs: never },
};

export function memberDowntimeAfterAction(
  { name, params }: ActionSpec,
  before: MemberDowntime | null,
  atMs: number,
  isStranded: boolean,
): MemberDowntime | null {
  const { ends, startsAfterMs } = processActionEffects[name]!;
  const untilMs = isStranded ? never : atMs + startsAfterMs;
  if (before !== null) return ends || before.untilMs === never ? { ...before, untilMs } : before;
  return ends ? { fromMs: atMs, untilMs, isGraceful: 'graceMs' in params && params.graceMs > 0 } : null;
}

const healthy: SimulatedMemberProcess = { speed: 1, goneMs: 0 };

export function memberProcessStateAt(
  atMs: number,
  absence: MemberDowntime | null,
  startMs: number,
): SimulatedMemberProcess {
  if (absence === null || atMs >= absence.untilMs + startMs) return healthy;
  return { speed: 0, goneMs: absence.isGraceful ? never : atMs - absence.fromMs };
}

export function instancesTargetedBy({ name, target }: ActionSpec, { instances }: Inventory): string[] {
  if (target.kind !== 'node') return target.kind === 'instance' ? [target.id] : [];
  return instances.flatMap(({ id, nodeId, pinned }) =>
    nodeId === target.id && !(pinned && name === 'node.drain') ? id : [],
  );
}

/** The instances that a drain evicts for good, because their volumes are on the drained node. */
export function instancesStrandedBy({ name, target }: ActionSpec, { instances }: Inventory): Set<string> {
  if (name !== 'node.drain') return new Set();
  const tied = instances.filter((one) => one.nodeId === target.id && one.localVolume !== undefined && !one.pinned);
  return new Set(tied.map(({ id }) => id));
}
