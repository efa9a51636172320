import type { Reply } from '../agent/plan/model/fixture.ts';
import type { RandomChoices } from '../campaign/choices.ts';
import { holderPid, hostileValues, repairs } from './commands.ts';

/** @param entries the menu, as `ACTION TARGET [VALUE]` */
type Model = (entries: readonly string[], choices: RandomChoices) => Reply;

const risk = 'This would lose what the service keeps in memory.';

const prefers =
  (wanted: RegExp): Model =>
  (entries) => ({ choices: [...entries.filter((entry) => wanted.test(entry)), 'hand-over'].slice(0, 3) });

/** Scripted models. None looks at the fault, so each is wrong in many nights. */
export const generalModels = {
  'never replies': () => null,
  undoes: prefers(/^undo/),
  'restarts the workers': prefers(/^(re)?start worker/),
  'restarts the API': prefers(/^restart api/),
  'restarts the database': prefers(/^restart db/),
  scales: prefers(/^scale worker/),
  waits: () => ({ choices: ['wait'], harmed: false }),
  'warns, and hands over': () => ({ choices: ['hand-over'], risk }),
  'warns of the restart that it chooses': () => ({ choices: ['restart api'], risk }),
  'says anything': (entries, { pick, chance }) =>
    pick<Reply>([
      null,
      'This is not JSON.',
      ...Array.from({ length: 6 }, () => ({
        choices: [...new Set([pick(entries), pick(entries)])],
        harmed: chance(0.8),
        ...(chance(0.15) && { risk }),
      })),
    ]),
} satisfies Record<string, Model>;

const parameterOf = (entry: string): string =>
  Object.keys(repairs.find(({ name }) => entry.endsWith(`.${name}`))?.params ?? {})[0] ?? '';

const runs = (entry: string | undefined, value: string): Reply =>
  entry ? { choices: [entry], values: [{ entry, name: parameterOf(entry), value }] } : { choices: ['hand-over'] };

export const models = {
  ...generalModels,
  'ends the session': (entries) =>
    runs(
      entries.find((entry) => entry.endsWith('.end-session')),
      holderPid,
    ),
  'runs any command': (entries, { pick, chance }) =>
    runs(
      pick(entries.filter((entry) => entry.startsWith('custom'))),
      pick(chance(0.7) ? hostileValues : [holderPid, 'orders']),
    ),
} satisfies Record<string, Model>;

export type ModelName = keyof typeof models;
