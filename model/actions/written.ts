import { phrase, t } from '../messages/language.ts';
import type { PreparedCommand, PreparedSetting } from '../plans/prepared-steps.ts';
import { restarted } from './effects.ts';
import { actionUndoneBy, actionWithoutUndo, defineAction } from './entry.ts';
import { rolloutImpact } from './impact.ts';
import { choiceParam, preparedCommandParam, preparedSettingParam } from './parameters.ts';

const exampleCommand: PreparedCommand = {
  script: 'true',
  container: 'example',
  user: null,
  runsAs: 'root',
  revision: 'example',
  inCopy: false,
  isReading: false,
  byHand: null,
};

const exampleSetting: PreparedSetting = {
  container: null,
  edit: { kind: 'variable', name: 'EXAMPLE', value: '2' },
  previous: '1',
  diff: ['-EXAMPLE=1', '+EXAMPLE=2'],
  revision: 'example',
  applies: 'recreate',
  workloadIds: [],
  discards: [],
  runsCode: false,
  source: { owner: 'example', field: 'EXAMPLE', reverts: 'at-deploy' },
};

const shared = { since: 5, namedOnly: true, alwaysAsks: true, simulated: false, capacity: 'neither' } as const;

/** The steps of a repair that the model writes. */
export const writtenActions = {
  'command.run': defineAction({
    ...shared,
    targetKind: 'instance',
    risk: 'high',
    done: phrase('Ran a command in *'),
    ...actionWithoutUndo(phrase('a command has no undo'), false),
    idempotency: 'never sent twice',
    params: { command: preparedCommandParam },
    sample: () => ({ command: exampleCommand }),
    takes: (id) => ({ touchedIds: [id] }),
    effects: { target: ['touches'] },
  }),
  'setting.change': defineAction({
    ...shared,
    targetKind: 'workload',
    risk: 'high',
    done: phrase('Changed a setting of *'),
    ...actionUndoneBy('setting.change'),
    idempotency: 'sets the approved value; refused once the setting has changed in any other way',
    params: { setting: preparedSettingParam, restore: choiceParam('before', 'after') },
    sample: () => ({ setting: exampleSetting, restore: 'after' as const }),
    detail: ({ restore }) => (restore === 'before' ? t` back to the old values` : ''),
    // The impact of a malformed action is computed before the parameter check denies it.
    takes: (id, cluster, { setting }) => ({
      ...(setting?.applies !== 'nothing' && rolloutImpact(id, cluster)),
      workloadIds: [...new Set([id, ...(Array.isArray(setting?.workloadIds) ? setting.workloadIds : [])])],
    }),
    inverseParams: (_id, _cluster, { setting, restore }) => ({
      setting,
      restore: restore === 'after' ? 'before' : 'after',
    }),
    effects: { target: ['changes-spec'], workload: ['changes-spec'], instance: restarted },
  }),
};
