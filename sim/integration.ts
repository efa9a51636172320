import { z } from 'zod';
import type { Integration } from '../agent/integration.ts';
import { nodeGroupActions } from '../model/actions/node-group.ts';
import { type ActionName, simulatedActions } from '../model/actions.ts';
import { selectEngineConditionTypes } from '../model/conditions/engine-condition-types.ts';
import { inventoryKinds } from '../model/entity.ts';
import { phrase, t } from '../model/messages/language.ts';
import { type PresetName, presetNames } from './presets/presets.ts';

const settings = z.object({
  preset: z
    .enum(presetNames as [PresetName, ...PresetName[]])
    .default('stream-small')
    .describe('a preset cluster, without faults'),
  seed: z.int().min(0).default(1).describe('random seed; the same seed gives the same run'),
  scenario: z
    .string()
    .min(1)
    .optional()
    .describe('scenario file with the cluster, load and faults to simulate, instead of a preset'),
});

/**
 * The actions that the simulator offers. `person.page` is left to real notifiers, because a simulated page would count
 * as delivered without reaching anyone.
 */
const actions = [
  ...simulatedActions.filter((name) => name !== 'person.page'),
  ...(Object.keys(nodeGroupActions) as ActionName[]),
  ...(['queue.extend-retention', 'queue.restore-retention'] as const),
];

/** The integration that lets the agent operate a simulated cluster as if it were a real one. */
export const simIntegration: Integration<typeof settings> = {
  kind: 'sim',
  means: phrase('a simulated cluster that runs in real time'),
  needs: 'nothing',
  settings,
  example: { preset: 'stream-small', seed: 7 },
  trust: 'engine',
  owns: inventoryKinds.filter((kind) => kind !== 'cluster'),
  actions,
  conditions: selectEngineConditionTypes('unheard', 'unbalanced', 'job-looping', 'job-saturated'),
  async check({ preset, seed, scenario }, { pathOf }) {
    const what = 'cluster';
    if (scenario === undefined) return [{ result: 'ok', what, says: t`${preset}, seed ${seed}`, fix: null }];
    const { readScenario } = await import('./read-scenario.ts');
    const read = readScenario(pathOf(scenario));
    if (read.ok) return [{ result: 'ok', what, says: t`scenario ${read.scenario.name}, seed ${seed}`, fix: null }];
    return read.errors.map(({ where, message, hint }) => ({
      result: 'FAIL',
      what,
      says: `${where}: ${message}`,
      fix: hint,
    }));
  },
  async open({ preset, seed, scenario }, { clusterId, clock, timer, pathOf }) {
    const [{ faultFreeDayScenario, startLiveSimulator }, { readScenario }] = await Promise.all([
      import('./live.ts'),
      import('./read-scenario.ts'),
    ]);
    const read = scenario === undefined ? null : readScenario(pathOf(scenario));
    if (read?.ok === false) return { ok: false, problems: read.errors };
    const plays = read?.scenario ?? faultFreeDayScenario(preset);
    const named = { ...plays, cluster: { ...plays.cluster, id: clusterId } };
    return { ok: true, ...startLiveSimulator({ actions, scenario: named, seed, clock, timer }) };
  },
};
