import type { Probe } from '../config/sli.ts';
import type { IntegrationCapabilities } from './integration.ts';
import type { MonitorOptions } from './monitor/monitor.ts';
import type { Playbook } from './plan/playbooks/playbook.ts';

/** The options that `homeostat review` can change while the agent runs. */
export type ReviewedOptions = Pick<
  MonitorOptions,
  'roles' | 'guessedRoles' | 'sliSettings' | 'profiles' | 'waitingCommands'
> & {
  readonly integrations: readonly IntegrationCapabilities[];
  readonly playbooks: readonly Playbook[];
  readonly unreviewedProbes: readonly Probe[];
};

/** An accepted entry of `commands.yaml`. Its `text` is for display, without secrets. */
export type AcceptedText = Readonly<Record<'name' | 'workload' | 'text' | 'hash' | 'by' | 'at', string>>;

/** The result of reading the reviewed files. */
export interface ReviewReload {
  readonly type: 'reviewed';
  readonly options: ReviewedOptions;
  readonly accepted: readonly AcceptedText[];
}
