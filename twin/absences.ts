import type { ActionName, ActionSpec } from '../model/actions.ts';
import type { Inventory } from '../model/inventory.ts';
import type { ClusterPicture } from '../model/picture.ts';
import type { Plan } from '../model/plan.ts';
import type { Process } from './shapes/shape.ts';

/** When a member of an engine is not there, in ms from now. */
export interface Absence {
  readonly fromMs: number;
  /** When its next process is started. */
  readonly untilMs: number;
  readonly saidGoodbye: boolean;
}

const never = Number.POSITIVE_INFINITY;

/** Null for one that works, by the word of its owner, of its engine and of the diagnosis. */
export function absenceNow(id: string, { inventory, atMs }: ClusterPicture, { cause, steps }: Plan): Absence | null {
  const instance = inventory.instances.find((one) => one.id === id);
  const { state = 'running', networkAttached = true, startedAtMs = null, exits = [] } = instance ?? {};
  const unheard = inventory.complaints?.filter((one) => one.kind === 'unheard').find(({ entity }) => entity.id === id);
  const hangs = cause.kind === 'instance-hang' && steps.some(({ action }) => action.target.id === id);
  const runs = (state === 'running' || state === 'starting') && networkAttached && !hangs;
  if (runs && state === 'running' && unheard === undefined) return null;
  const sinceMs = (state === 'stopped' ? exits.at(-1)?.atMs : undefined) ?? unheard?.heardAtMs ?? atMs;
  const isStarting = runs && (state === 'starting' || (startedAtMs ?? 0) > sinceMs);
  return { fromMs: Math.min(0, sinceMs - atMs), untilMs: isStarting ? 0 : never, saidGoodbye: false };
}

/** Actions of whoever runs the processes: whether each ends them, and after how long it starts them. */
export const onProcesses: Readonly<Partial<Record<ActionName, { ends: boolean; startsAfterMs: number }>>> = {
  'instance.restart': { ends: true, startsAfterMs: 2_000 },
  'instance.stop': { ends: true, startsAfterMs: never },
  'instance.start': { ends: false, startsAfterMs: 0 },
  'instance.reconnect-network': { ends: false, startsAfterMs: 0 },
  'node.cordon': { ends: false, startsAfterMs: never },
  'node.drain': { ends: true, startsAfterMs: 2_000 },
  'node.reboot': { ends: true, startsAfterMs: 90_000 },
  'node.park': { ends: true, startsAfterMs: never },
};

export function absenceAfter({ name, params }: ActionSpec, before: Absence | null, atMs: number): Absence | null {
  const { ends, startsAfterMs } = onProcesses[name]!;
  const untilMs = atMs + startsAfterMs;
  if (before !== null) return ends || before.untilMs === never ? { ...before, untilMs } : before;
  return ends ? { fromMs: atMs, untilMs, saidGoodbye: 'graceMs' in params && params.graceMs > 0 } : null;
}

const sound: Process = { speed: 1, goneMs: 0 };

export function processAt(atMs: number, absence: Absence | null, startMs: number): Process {
  if (absence === null || atMs >= absence.untilMs + startMs) return sound;
  return { speed: 0, goneMs: absence.saidGoodbye ? never : atMs - absence.fromMs };
}

export function instancesUnder({ name, target }: ActionSpec, { instances }: Inventory): string[] {
  if (target.kind !== 'node') return target.kind === 'instance' ? [target.id] : [];
  return instances.flatMap(({ id, nodeId, pinned }) =>
    nodeId === target.id && !(pinned && name === 'node.drain') ? id : [],
  );
}
