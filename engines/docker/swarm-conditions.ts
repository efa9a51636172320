import type { ConditionType } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';

const defaults = { layer: 'workload', severity: 3, holdDownMs: 30_000 } as const;

export const swarmConditionTypes: readonly ConditionType[] = [
  { id: 'swarm-tasks-missing', title: phrase('* runs fewer tasks than it should'), ...defaults },
  { id: 'swarm-job-failed', title: phrase('Tasks of the Swarm job * fail'), ...defaults },
  { id: 'swarm-update-failed', title: phrase('An update of * has failed'), ...defaults },
  { id: 'swarm-unreadable', title: phrase('The services of * cannot be read'), ...defaults, holdDownMs: 120_000 },
];
