import { type ActionSpec, actionEntryOf } from '../../../model/actions.ts';
import type { PlanProposal } from '../../../model/plan.ts';
import type { PreparedCommand, PreparedSetting } from '../../../model/plans/written-repair.ts';
import { isReadingCommand } from '../../../model/plans/written-steps.ts';

const input = { to: null, count: 1, bytes: null };

export function commandParamsWith(more: Partial<PreparedCommand> = {}) {
  const { command } = actionEntryOf('command.run').sample(input) as { command: PreparedCommand };
  return { command: { ...command, ...more } };
}

export function settingParamsWith(more: Partial<PreparedSetting> = {}) {
  const { setting } = actionEntryOf('setting.change').sample(input) as { setting: PreparedSetting };
  return { setting: { ...setting, ...more }, restore: 'after' } as const;
}

export const commandIn = (id: string, more: Partial<PreparedCommand> = {}): ActionSpec => ({
  name: 'command.run',
  target: { kind: 'instance', id },
  params: commandParamsWith(more),
});

export const settingOf = (id: string, more: Partial<PreparedSetting> = {}): ActionSpec => ({
  name: 'setting.change',
  target: { kind: 'workload', id },
  params: settingParamsWith({ workloadIds: [id], ...more }),
});

/** It is a request to read if every step only reads. */
export function writtenProposal(actions: readonly ActionSpec[]): PlanProposal {
  const kind = actions.every(isReadingCommand) ? 'reading' : 'repair';
  const written = { kind, purposes: actions.map(() => 'It is a test.'), mayLose: '' } as const;
  return { source: 'model', by: null, reason: null, steps: [], clears: [], written };
}
