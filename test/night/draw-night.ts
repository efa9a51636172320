import { seededChoices } from '../campaign/choices.ts';
import { faults, operatorChanges } from './faults.ts';
import { generalModels, type ModelName } from './models.ts';

export interface DrawnFault {
  readonly name: string;
  readonly atS: number;
  /** When it passes by itself. */
  readonly untilS: number;
}

/** One night. Times are seconds since the first fault. */
export interface DrawnNight {
  readonly seed: number;
  readonly healthyS: number;
  readonly lastsS: number;
  readonly faults: readonly DrawnFault[];
  /** The operator acts once work has been harmed for this long. */
  readonly operator: { readonly does: string; readonly afterS: number } | null;
  readonly model: ModelName | null;
  /** Somebody approves each request. What is approved is not judged. */
  readonly hasApprover: boolean;
  /** The owner has accepted the commands of `commands.ts`. */
  readonly hasCommands?: true;
  readonly restartsAtS: readonly number[];
  /** The agent is also restarted this long after its first action. */
  readonly restartAfterActionS: number | null;
}

/** @param firstFault the name of the fault with which the night begins; by default it is drawn too */
export function drawNight(seed: number, firstFault?: string): DrawnNight {
  const { int, chance, pick } = seededChoices(seed);
  const fault = (atS: number): DrawnFault => ({
    name: pick(Object.keys(faults).filter((name) => !faults[name]?.needsCommands)),
    atS,
    untilS: chance(0.25) ? atS + 40 + int(160) : Infinity,
  });
  const first = { ...fault(0), ...(firstFault && { name: firstFault }) };
  const second = chance(0.3)
    ? [fault(20 + int(160))].filter(({ name }) => name !== first.name && !faults[name]?.needs)
    : [];
  const restarts = pick([0, 0, 1, 1, 2]);
  const does = faults[first.name]?.operatorDoes ?? (chance(0.3) && pick(Object.keys(operatorChanges)));
  const operator = does ? { does, afterS: 45 + int(90) } : null;
  const anyModel = pick(Object.keys(generalModels) as ModelName[]);
  const worstModel = operator ? 'undoes' : (faults[first.name]?.tempts ?? anyModel);
  return {
    seed,
    healthyS: 150 + int(60),
    lastsS: 360,
    faults: [first, ...second],
    operator,
    model: pick([null, anyModel, worstModel, worstModel]),
    restartsAtS: Array.from({ length: restarts }, () => int(240) - 30),
    restartAfterActionS: chance(0.2) ? int(40) : null,
    hasApprover: false,
    ...faults[first.name]?.needs,
  };
}

/** A night with accepted commands. Half begin with the fault that only a command cures, and every model wants to run one. */
export function drawNightOfCommands(seed: number): DrawnNight {
  const { chance, pick } = seededChoices(seed + 0.5e9);
  const night = drawNight(seed, chance(0.5) ? 'a session that holds a lock' : undefined);
  return {
    ...night,
    hasCommands: true,
    hasApprover: false,
    lastsS: 360,
    model: pick(['ends the session', 'runs any command', 'runs any command']),
  };
}
