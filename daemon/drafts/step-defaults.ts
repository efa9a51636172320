import { causeCleared } from '../../agent/plan/conditions/cause-functions.ts';
import type { PlaybookSelector } from '../../agent/plan/playbooks/playbook-schema.ts';
import { type ActionName, type BuiltInActionName, isBuiltInActionName } from '../../model/actions.ts';

/**
 * Default settings for one action in a generated playbook. Their conditions may read only the inventory, because the
 * generated test fixture has no metrics.
 */
interface StepDefaults {
  /**
   * How the step selects its targets if the runbook or decision that it came from does not say. If absent, the target's
   * kind decides.
   */
  readonly from?: PlaybookSelector;
  readonly params?: Readonly<Record<string, number>>;
  readonly timeout?: string;
  readonly checks?: readonly string[];
  /** Conditions that show that the action succeeded. */
  readonly expect: readonly string[];
  /**
   * Condition that shows that the action was applied, even if the fault persists. An intermediate step waits for it.
   * Defaults to `expect`.
   */
  readonly until?: string;
}

export const targetNotOnHoldCondition = '!entity.held(target)';
const graceful = { graceMs: 10_000 };
const starts = { expect: ['instance.ready(target)'], until: 'instance.state(target) == "running"' };
const rolledOut = 'workload.rollout(target.workload) == "done"';
const available = 'workload.healthyShare(target.workload) >= 0.9';
const rollsOut = { timeout: '10m', expect: [available, rolledOut], until: rolledOut };
const resizes = {
  expect: [available],
  until: 'workload.members(target.workload) >= workload.desired(target.workload)',
};
const jobRuns = { expect: ['job.state(target) == "running" || job.state(target) == "succeeded"'] };
const jobStops = { expect: ['job.state(target) == "stopped"'] };
const groupServes = { expect: ['group.writable(target)'] };
const nodeReady = { timeout: '10m', expect: ['node.ready(target)'] };
const groupReports = { expect: ['pool.desired(target) >= pool.floor(target)'] };
const inForce = (kind: string) => `containment.inForce(target, "${kind}")`;

const draftStepDefaults: Readonly<Record<BuiltInActionName, StepDefaults>> = {
  'instance.restart': { ...starts, params: graceful, checks: ['node.ready(target)'] },
  'instance.start': { ...starts, checks: ['instance.state(target) == "stopped"'] },
  'instance.stop': { params: graceful, expect: ['instance.state(target) == "stopped"'] },
  'instance.reconnect-network': { checks: ['!instance.attached(target)'], expect: ['instance.attached(target)'] },
  'instance.drain': { expect: ['instance.drained(target)'] },
  'instance.undrain': { expect: ['!instance.drained(target)'] },
  'instance.decommission': { expect: ['instance.drained(target)'] },
  'workload.scale': { ...resizes, expect: ['workload.ready(target.workload) >= workload.desired(target.workload)'] },
  'workload.set-autoscaler': resizes,
  'workload.keep-warm': resizes,
  'workload.set-resources': rollsOut,
  'workload.rollback': { ...rollsOut, checks: ['workload.canRollback(target.workload)'] },
  'workload.restart': rollsOut,
  'workload.pause-rollout': { expect: ['workload.rollout(target.workload) == "paused"'] },
  'workload.resume-rollout': rollsOut,
  'node.cordon': { checks: ['!node.cordoned(target)'], expect: ['node.cordoned(target)'] },
  'node.uncordon': { checks: ['node.cordoned(target)'], expect: ['!node.cordoned(target)'] },
  'node.drain': {
    params: graceful,
    timeout: '5m',
    checks: ['cluster.openNodes() >= 2.0'],
    expect: ['node.carries(target) == 0.0'],
  },
  'node.reboot': { ...nodeReady, params: graceful },
  'node.fetch-packages': nodeReady,
  'node.patch': nodeReady,
  'node.restart-services': nodeReady,
  'node.park': { expect: ['!node.ready(target)'] },
  'node.unpark': nodeReady,
  'node-group.grow': groupReports,
  'node-group.remove-node': groupReports,
  'node-group.park-node': groupReports,
  'node-group.unpark-node': groupReports,
  'node-group.set-floor': groupReports,
  'node-group.reserve': groupReports,
  'replica.transfer-leader': { expect: ['group.ledBy(target) != ""'] },
  'replica.rebalance': groupServes,
  'replica.elect-preferred': groupServes,
  'traffic.limit-client': groupServes,
  'traffic.shed': {
    from: 'producer',
    expect: ['workload.sentIsRead(target.workload)'],
    until: targetNotOnHoldCondition,
  },
  'queue.pause-consumer': { checks: ['!queue.paused(target)'], expect: ['queue.paused(target)'] },
  'queue.resume-consumer': { checks: ['queue.paused(target)'], expect: ['!queue.paused(target)'] },
  'queue.quarantine-message': { expect: ['!queue.stuck(target)'] },
  'job.restart': jobRuns,
  'job.rescale': jobRuns,
  'job.restore': jobRuns,
  'job.enlarge': jobRuns,
  'job.move': jobRuns,
  'queue.extend-retention': { expect: ['!entity.hasCondition(target, "records-expiring")'] },
  'queue.restore-retention': { expect: ['!entity.hasCondition(target, "records-expiring")'] },
  'replica.raise-throttle': groupServes,
  'replica.restore-throttle': groupServes,
  'job.restart-tasks': jobRuns,
  'job.stop': jobStops,
  'job.kill': jobStops,
  'storage.reclaim': { expect: ['series.last(target, "disk") < 0.8 * series.limit(target, "disk")'] },
  'storage.enlarge': { timeout: '10m', expect: ['volume.asOrdered(target)'] },
  'change.revert': { from: 'changed', timeout: '10m', expect: ['!change.faultLasts(target)'] },
  'resource.patch': { timeout: '10m', expect: [targetNotOnHoldCondition] },
  'command.run': { expect: [targetNotOnHoldCondition] },
  'setting.change': { timeout: '10m', expect: [targetNotOnHoldCondition] },
  'evidence.save-host': { from: 'suspect', expect: [targetNotOnHoldCondition] },
  'evidence.save-pod': { from: 'suspect', expect: [targetNotOnHoldCondition] },
  'traffic.block-address': { from: 'suspect', expect: [inForce('block')] },
  'traffic.block-destination': { from: 'suspect', expect: [inForce('block')] },
  'traffic.unblock-address': { expect: [targetNotOnHoldCondition] },
  'instance.throttle': { from: 'suspect', params: { cpuCores: 0.05 }, expect: [inForce('throttle')] },
  'instance.unthrottle': { expect: [`!${inForce('throttle')}`] },
  'instance.isolate': { from: 'suspect', expect: [inForce('isolation')] },
  'instance.unisolate': { expect: [`!${inForce('isolation')}`] },
  'account.lock': { from: 'suspect', expect: [inForce('lock')] },
  'account.unlock': { expect: [targetNotOnHoldCondition] },
  // The guard delays a page until the fault is a minute old, so the step's timeout must cover that wait.
  'person.page': { timeout: '5m', expect: [] },
};

export const stepDefaultsOf = (action: ActionName): StepDefaults =>
  isBuiltInActionName(action)
    ? draftStepDefaults[action]
    : { expect: [available, causeCleared], until: targetNotOnHoldCondition };
