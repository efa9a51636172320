import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated, verbatimStatement } from '../../../model/statement.ts';
import { sum } from '../../../model/statistics.ts';
import { sanitizeErrorLine } from '../../shared/error-text.ts';
import { memberEntity } from '../../shared/member-tracker.ts';
import type { YarnApplication } from '../../shared/yarn-applications.ts';
import { type HadoopFault, hadoopCondition } from './fault.ts';
import { yarnFailureFault } from './yarn-failures.ts';

interface YarnNode {
  readonly id: string;
  readonly host: string;
  readonly state: string;
  readonly healthReport: string;
  /** 0 if unknown. */
  readonly memoryMiB: number;
}

export const isYarnApplicationWaiting = ({ state, runningContainers }: YarnApplication): boolean =>
  state === 'ACCEPTED' && runningContainers < 1;

/** Why applications failed or wait, and why NodeManagers are unhealthy, in YARN's own words. */
export function yarnConditions(applications: readonly YarnApplication[], nodes: readonly YarnNode[]): Condition[] {
  const usable = nodes.filter(({ state }) => state === 'RUNNING');
  const starved = usable.length > 0 ? [] : applications.filter(isYarnApplicationWaiting);
  // YARN gives up the containers of an unhealthy node as if it were lost.
  const evicted = applications.filter(
    ({ finalStatus, diagnostics }) => finalStatus === 'FAILED' && diagnostics.includes('*lost* node'),
  );
  const explains = [...starved, ...evicted].map(({ id }) => ({ kind: 'job', id }) as const);
  return [
    ...nodes
      .filter(({ state }) => state === 'UNHEALTHY')
      .map((one) =>
        hadoopCondition(
          { entity: memberEntity(one.id), object: { kind: 'NodeManager', namespace: null, name: one.host } },
          { ...unhealthyFault(one), explains },
        ),
      ),
    ...applications.flatMap((one) => {
      const fault = yarnFailureFault(one) ?? waitingFault(one, usable);
      return fault
        ? hadoopCondition(
            { entity: { kind: 'job', id: one.id }, object: { kind: 'Application', namespace: null, name: one.id } },
            fault,
          )
        : [];
    }),
  ];
}

function unhealthyFault({ healthReport }: YarnNode): HadoopFault {
  const isDisk = /(local|log)-dirs/.test(healthReport);
  return {
    type: 'yarn-node-unhealthy',
    reason: 'UNHEALTHY',
    summary: templated(phrase('Its health report says: {0}'), sanitizeErrorLine(healthReport, 450)),
    advice: isDisk
      ? phrase('Free or repair these directories; the node then returns by itself.')
      : phrase('Resolve what its health script reports; the node then returns by itself.'),
  };
}

function waitingFault(application: YarnApplication, usable: readonly YarnNode[]): HadoopFault | null {
  const { state, queue, diagnostics, runningContainers, resourceInfo, unmanagedApplication } = application;
  const pendingMiB = sum(resourceInfo?.resourceUsagesByPartition.map(({ pending }) => pending.memory) ?? []);
  if (state === 'RUNNING' && pendingMiB > 0 && runningContainers <= (unmanagedApplication ? 0 : 1))
    return {
      type: 'yarn-containers-pending',
      summary: templated(
        phrase('Only its ApplicationMaster runs; it waits for {0} MiB in queue {1}'),
        pendingMiB,
        queue,
      ),
      advice: phrase(
        'Check that its containers fit a node, the queue’s user-limit-factor, and whether ApplicationMasters fill the queue.',
      ),
    };
  if (state !== 'ACCEPTED' && state !== 'NEW_SAVING') return null;
  const [why, ...details] = diagnostics
    .replace(/^\[.*?\]/, '')
    .split(/Details ?:/, 2)
    .map((one) => sanitizeErrorLine(one));
  const said = {
    summary: templated(phrase('It waits in queue {0}: {1}'), queue, why || state),
    evidence: details.map(verbatimStatement),
  };
  if (state === 'NEW_SAVING')
    return {
      ...said,
      type: 'yarn-state-store-stuck',
      advice: phrase('Check the ZooKeeper or file system behind yarn.resourcemanager.store.class.'),
    };
  if (isYarnApplicationWaiting(application))
    return { ...said, type: 'yarn-application-waiting', advice: adviceForWaiting(diagnostics, pendingMiB, usable) };
  // YARN fails it after 10 min, and that is paged.
  return {
    ...said,
    type: 'yarn-master-unregistered',
    advisory: true,
    advice: phrase('Read its ApplicationMaster’s log, and check yarn.resourcemanager.scheduler.address on that node.'),
  };
}

function adviceForWaiting(diagnostics: string, pendingMiB: number, usable: readonly YarnNode[]): string {
  if (usable.length === 0) return phrase('No NodeManager is usable. Start or repair one.');
  if (usable.every(({ memoryMiB }) => memoryMiB > 0 && memoryMiB < pendingMiB))
    return phrase(
      'Its ApplicationMaster is larger than any node. Request less, or raise yarn.nodemanager.resource.memory-mb.',
    );
  if (/User's AM resource limit/.test(diagnostics))
    return phrase('Raise the queue’s user-limit-factor, or wait for this user’s other applications.');
  if (/AM resource limit exceeded|maximum AM resource/.test(diagnostics))
    return phrase(
      'Raise the queue’s maximum-am-resource-percent (maxAMShare in the Fair Scheduler), or use another queue.',
    );
  return phrase('Check the free capacity of its queue and node label, and the queue’s limit of parallel applications.');
}
