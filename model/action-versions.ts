import type { ActionName } from './actions.ts';

/**
 * The version of the action catalogue that introduced each action. A released version never gets another action: a wildcard in
 * a policy grants the actions of one version, so that an upgrade grants nothing (docs/adr/0052).
 */
export const actionSince: Readonly<Record<ActionName, number>> = {
  'instance.restart': 1,
  'instance.stop': 1,
  'instance.start': 1,
  'instance.reconnect-network': 1,
  'workload.scale': 1,
  'workload.set-resources': 1,
  'workload.rollback': 1,
  'node.cordon': 1,
  'node.uncordon': 1,
  'node.drain': 1,
  'node.reboot': 1,
  'node.park': 1,
  'node.unpark': 1,
  'replica.transfer-leader': 1,
  'replica.rebalance': 1,
  'queue.pause-consumer': 1,
  'queue.resume-consumer': 1,
  'queue.quarantine-message': 1,
  'job.restart': 1,
  'job.stop': 1,
  'storage.reclaim': 1,
  'traffic.shed': 1,
  'person.page': 1,
  'workload.restart': 2,
  'workload.pause-rollout': 2,
  'workload.resume-rollout': 2,
  'workload.set-autoscaler': 2,
  'storage.enlarge': 2,
  'instance.drain': 2,
  'instance.undrain': 2,
  'instance.decommission': 2,
  'replica.elect-preferred': 2,
  'traffic.limit-client': 2,
  'job.rescale': 2,
  'job.restore': 2,
  'job.enlarge': 2,
  'job.move': 2,
  'job.kill': 2,
};

export const newestCatalogue = Math.max(...Object.values(actionSince));

/** What `"*"` grants in a policy without `actionCatalogue`. Raising it would widen policies that nobody has changed. */
export const defaultCatalogue = 2;

/** Actions that a later version than this one introduced. */
export function actionsAfter(version: number): ActionName[] {
  return (Object.keys(actionSince) as ActionName[]).filter((name) => actionSince[name] > version);
}
