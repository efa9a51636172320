import type { ActionName } from '../../model/actions.ts';

export const dockerActions = [
  'instance.restart',
  'instance.start',
  'instance.stop',
  'instance.reconnect-network',
  'workload.scale',
  'workload.set-resources',
  'workload.rollback',
  'change.revert',
  'command.run',
  'setting.change',
] as const satisfies readonly ActionName[];
