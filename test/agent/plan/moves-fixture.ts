import { startingPolicyText } from '../../../cli/commands/init/starting-policy.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { incidentView } from '../../../views/incident.ts';
import type { TaskStack } from '../../fixtures/task-stack/stack.ts';
import { type StackSetup, WatchedStack } from '../../fixtures/task-stack/watch.ts';

export const policy = startingPolicyText('ask', 'stack', 'UTC');
export const nobodyAnswers = { approvesAfterMs: 1e9 };

export const start = (setup: StackSetup = {}) =>
  new WatchedStack({ policy, accepts: ['workload.set-resources'], ...setup }).run(240);

/** The API fails until `isCured`. No series says why. */
export function breakApi({ stack, kernel }: WatchedStack, isCured: (stack: TaskStack, sinceMs: number) => boolean) {
  const sinceMs = kernel.nowMs();
  stack.isApiBroken = true;
  const check = () => {
    if (isCured(stack, sinceMs)) stack.isApiBroken = false;
    else kernel.after(1_000, check);
  };
  check();
}
export const restartOf = (id: string) => (stack: TaskStack, sinceMs: number) =>
  stack.instances.get(id)!.startedAtMs! > sinceMs;
export const never = () => false;

export const offers = ({ shell }: WatchedStack, sinceMs = 0) =>
  [...shell.agent.knowledge.decisions.values()].filter(
    ({ plan, approval }) => approval && plan.atMs >= sinceMs && !isPageOnlyPlan(plan),
  );
export const view = ({ shell, kernel }: WatchedStack) =>
  incidentView(shell.agent.knowledge, 'INC-0001', kernel.nowMs())!;
export const whyDropped = (watched: WatchedStack, target: string) =>
  view(watched).options!.find((option) => option.target.endsWith(target))?.droppedBecause;
export const submit = ({ shell }: WatchedStack, command: object) =>
  shell.submit(
    { idempotencyKey: JSON.stringify(command), person: { id: 'token:local', via: 'cli' }, command } as never,
    () => {},
  );
