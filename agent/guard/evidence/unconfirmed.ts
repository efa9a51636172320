import { settingsOf } from '../../../model/actions.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Plan } from '../../../model/plan.ts';
import type { Statement } from '../../../model/statement.ts';
import type { ServiceScope } from '../../analyze/services/readings.ts';
import { servicesBehind } from '../../analyze/services/service-graph.ts';
import { slisServedBy } from '../../analyze/slis/application-state.ts';
import { isWorkLost } from '../../analyze/slis/bad-work.ts';
import { readSli } from '../../analyze/slis/read-sli.ts';
import { mayBeCountedBy, unconfirmedDrafts, whyMeasuresUnconfirmed } from '../../monitor/drafted-profiles.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { queuesReadBy, topologyOf } from '../../monitor/topology.ts';

/** Why a plan's proof may rest on a model's draft alone. Failures confirm no rise in demand, so that of scaling always may. */
export function whyPlanUnconfirmed(monitor: Monitor, { steps }: Plan, nowMs: number): Statement | undefined {
  const targets = steps.map(({ action }) => action.target);
  if (!monitor.inventory) return whyMeasuresUnconfirmed(monitor, targets, unconfirmedDrafts(monitor));
  const scope = { monitor, topology: topologyOf(monitor.inventory), nowMs };
  const why = whyDraftsMayProve(scope, targets);
  if (!why || steps.some(({ action }) => settingsOf(action).replicas !== undefined)) return why;
  const fails = (target: EntityRef) =>
    failsWithoutDrafts(withoutDraftedCounts(scope), servicesBehind(scope.topology, target));
  return targets.every(fails) ? undefined : why;
}

/** A draft's count has shown no fault as long as that work is not bad. */
function whyDraftsMayProve(scope: ServiceScope, targets: readonly EntityRef[]): Statement | undefined {
  const { monitor } = scope;
  const telling = unconfirmedDrafts(monitor).filter((draft) =>
    monitor.work.list().some((sli) => mayBeCountedBy(monitor, [draft], sli) && readSli(scope, sli).state === 'bad'),
  );
  return whyMeasuresUnconfirmed(monitor, targets, telling) ?? whyQueuesUnconfirmed(scope, targets);
}

/** `init` declares the queues that a draft has found, and a declared queue does not say where it comes from. */
export function whyQueuesUnconfirmed(
  { monitor, topology }: ServiceScope,
  targets: readonly EntityRef[],
): Statement | undefined {
  const readsQueue = (id: string) => queuesReadBy(topology, id).length > 0;
  const consumers = targets.filter((target) => servicesBehind(topology, target).some(readsQueue));
  return whyMeasuresUnconfirmed(
    monitor,
    consumers,
    unconfirmedDrafts(monitor).filter(({ queues }) => queues),
  );
}

function failsWithoutDrafts(scope: ServiceScope, workloadIds: readonly string[]): boolean {
  const replicas = workloadIds.flatMap((id) => scope.topology.instancesOfWorkload.get(id) ?? []);
  return (
    replicas.some(({ state, ready }) => state === 'crash-looping' || (state === 'running' && ready === false)) ||
    slisServedBy(scope, workloadIds).some((sli) => sli.isTrusted && isWorkLost(readSli(scope, sli)))
  );
}

/** The same scope without the SLIs that an unconfirmed draft may count. What holds in it would hold without the draft. */
export function withoutDraftedCounts<Scope extends ServiceScope>(scope: Scope): Scope {
  const { monitor } = scope;
  const drafts = unconfirmedDrafts(monitor);
  if (drafts.length === 0) return scope;
  const independent = monitor.work.list().filter((sli) => !mayBeCountedBy(monitor, drafts, sli));
  const work = new Proxy(monitor.work, {
    get(history, key) {
      const member = key === 'list' ? () => independent : Reflect.get(history, key);
      return typeof member === 'function' ? member.bind(history) : member;
    },
  });
  return { ...scope, monitor: { ...monitor, work } };
}
