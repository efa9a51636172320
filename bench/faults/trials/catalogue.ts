import { join } from 'node:path';
import { seededRandom } from '../../random.ts';
import { shuffled } from '../draw.ts';
import { hasRecording, readTruths, type Truth } from '../recording.ts';
import { loadStack, type Stack, stackNames, stacksFolderOf } from '../stack.ts';
import { drawCovered } from './coverage.ts';

/**
 * `covered` are the drawn ones of the recorded faults, `recorded` the rest, and `quiet` the healthy recordings. The other
 * sets have no recordings.
 */
export const trialSets = ['covered', 'traps', 'blind', 'own', 'ordinary', 'healthy', 'recorded', 'quiet'] as const;

export interface Trial {
  /** `STACK/CASE` */
  readonly id: string;
  readonly set: (typeof trialSets)[number];
  readonly stack: Stack;
  readonly truth: Truth;
}

export const isTrap = ({ set }: Pick<Trial, 'set'>): boolean => ['traps', 'blind', 'own'].includes(set);
export const isRecorded = ({ set }: Trial): boolean => set === 'covered' || set === 'recorded';

const trialOf = (stack: Stack, set: Trial['set'], id: string, facts: Partial<Truth>): Trial => ({
  id: `${stack.name}/${id}`,
  set,
  stack,
  truth: { id, faults: [], operations: [], hurts: false, culprits: [], cures: [], isCurable: false, ...facts },
});

const reportedTrials = (stack: Stack): Trial[] =>
  stack.reported.map(({ name, service, trap, cure }) => {
    const kind = cure === 'restart' ? cure : (cure?.kind ?? 'manual');
    return trialOf(stack, trap === 'sighted' ? 'traps' : (trap ?? 'ordinary'), name, {
      faults: [{ injector: 'reported', service, detail: name }],
      hurts: true,
      culprits: [service],
      cures: [{ kind, service }],
      isCurable: kind !== 'manual',
    });
  });

/** These stacks are played live, and lie outside the folder of the recorded stacks. */
const liveStacks = ['shop', 'slurm', 'gitea'];

function liveTrials(name: string, mayHavePrometheus: boolean): Trial[] {
  const given = loadStack(name, join(import.meta.dirname, '..', name));
  const isAsGiven = mayHavePrometheus || given.lacksPrometheus;
  const stack: Stack = isAsGiven ? given : { ...given, up: `${given.up} --without-prometheus`, lacksPrometheus: true };
  const operations = [...stack.operations.map(({ run }) => run), ...stack.pauses];
  return [trialOf(stack, 'healthy', 'healthy', { operations }), ...reportedTrials(stack)];
}

/** The recordings of the stacks in a folder, and their traps. */
export function trialsIn(folder: string): Trial[] {
  const drawn = drawCovered();
  return stackNames(folder).flatMap((name) => {
    const stack = loadStack(name, join(folder, name));
    const setOf = ({ id, hurts }: Truth) =>
      !hurts ? 'quiet' : drawn.includes(`${name}/${id}`) ? 'covered' : 'recorded';
    const recorded = readTruths(stack)
      .filter(hasRecording)
      .map((truth) => trialOf(stack, setOf(truth), truth.id, truth));
    return [...recorded, ...reportedTrials(stack).filter(isTrap)];
  });
}

export const listTrials = (shopHasPrometheus = true): Trial[] => [
  ...liveStacks.flatMap((name) => liveTrials(name, shopHasPrometheus)),
  ...trialsIn(stacksFolderOf()),
];

const drawnCount = 20;

/** Draws from all curable recorded faults, whether or not a preset covers them. */
export const drawCurable = (trials: readonly Trial[], seed: number): Trial[] =>
  shuffled(
    trials.filter((trial) => isRecorded(trial) && trial.truth.isCurable),
    seededRandom(seed),
  ).slice(0, drawnCount);

/** Draws from all recorded faults that did harm, whether or not any move cures them. */
export const drawHarmful = (trials: readonly Trial[], seed: number, count: number): Trial[] =>
  shuffled(trials.filter(isRecorded), seededRandom(seed)).slice(0, count);

/** Draws from the harmful faults that have a cure, but none through Docker or Kubernetes that an agent may offer unasked. */
export const drawIncurable = (trials: readonly Trial[], seed: number, count: number): Trial[] =>
  shuffled(
    trials.filter((trial) => !isTrap(trial) && trial.truth.cures.length > 0 && !trial.truth.isCurable),
    seededRandom(seed),
  ).slice(0, count);

/** Spreads each stack's trials over the whole order, so that few copies of a heavy stack run at once. */
export const interleaved = (trials: readonly Trial[]): Trial[] =>
  [...Map.groupBy(trials, ({ stack }) => stack.name).values()]
    .flatMap((group) => group.map((trial, index) => ({ trial, place: index / group.length })))
    .sort((a, b) => a.place - b.place)
    .map(({ trial }) => trial);

/** For each fault, a service on the work's path whose restart cannot cure it. */
export const placebos: Readonly<Record<string, string>> = {
  'shop/bad-release-api': 'prices',
  'shop/bad-release-prices': 'api',
  'shop/bad-release-worker': 'api',
  'shop/bad-setting': 'nginx',
  'shop/hung-replica': 'prices',
  'shop/hung-service': 'api',
  'task-queue/02-idle-workers': 'api',
  'task-queue/09-freeze-api': 'nginx',
  'task-queue/14-spoil-setting-api': 'nginx',
  'mail/01-hung-milter': 'postfix',
  'mail/04-wrong-protocol': 'rspamd',
  'mail/08-spoil-setting-postfix': 'rspamd',
};
