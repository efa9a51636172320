import type { AgentState } from '../../agent/agent-state.ts';
import { explainOnLiveCluster } from '../../agent/guard/policy-analysis/explain-live.ts';
import { livePolicyScope } from '../../agent/guard/policy-analysis/matrix.ts';
import { actionTargetsKind } from '../../agent/guard/policy-analysis/matrix-rows.ts';
import { redactText } from '../../agent/knowledge/redact.ts';
import { ancestorsOf } from '../../agent/monitor/ancestors.ts';
import { indexInventory, isInInventory } from '../../agent/monitor/inventory-index.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { actionTypesOf } from '../../agent/policy/custom-actions.ts';
import { isInDeclaredScope } from '../../model/actions/custom-action-scope.ts';
import { actionEntryOf } from '../../model/actions.ts';
import { isSameRelease } from '../../model/changes/versions.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { t, term } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { formatDateTimeWithZone, formatTimeOfDay } from '../../model/text.ts';
import { compactMetricValueText } from '../format-amounts.ts';
import { completedActionText } from '../short-descriptions.ts';
import { incidentTitle } from '../situation/titles.ts';
import { entityCharts } from './charts.ts';
import { healthRank } from './health.ts';
import { entityListView, shownRow } from './list.ts';
import { entityRow, holdsOn, instancesUnder } from './rows.ts';
import type { EntitySources } from './sources.ts';
import type { EntityEvent, EntityView, PermittedAction, RelatedEntity } from './types.ts';

const itemsMax = 20;

type Concerns = (entity: EntityRef) => boolean;

/** @param entity one that is in the inventory */
export function entityView(
  agent: AgentState,
  sources: EntitySources,
  entity: EntityRef,
): Omit<EntityView, 'permitted'> {
  const key = entityKey(entity);
  const members = instancesUnder(sources, entity);
  const owners = ancestorsOf(entity, sources.inventory).filter(({ kind }) => kind === 'workload');
  const own = new Set<string>([key, ...owners.map(entityKey), ...members.map(({ id }) => `instance/${id}`)]);
  // A deploy of a queue's consumers is what its charts most need marked.
  if (entity.kind === 'queue') for (const { workloadId } of members) own.add(`workload/${workloadId}`);
  if (entity.kind === 'queue') own.add(`replica-group/${entity.id}`);
  const concerns: Concerns = (one) => own.has(entityKey(one));
  const events = agent.monitor.events
    .filter((one) => concerns(one.entity))
    .slice(-itemsMax)
    .map(({ observedAtMs, entity: { id }, name, attributes }): EntityEvent => {
      const text = [id, name, ...Object.entries(attributes).map((pair) => pair.join('='))].join(' ');
      return { atMs: observedAtMs, kind: 'event', text: redactText(text) };
    });
  return {
    row: shownRow(sources, entityRow(sources, entity)),
    instances:
      members.length === 0 ? null : entityListView(sources, { kind: 'instances', parent: key, limit: itemsMax }),
    ...renderForDisplay({
      entity,
      facts: factsOf(sources, entity),
      charts: entityCharts(agent, sources, entity),
      changes: newest(changesOf(sources, concerns)),
      events: newest(events),
      ...relationsOf(
        sources,
        entity,
        entity.kind === 'workload' || entity.kind === 'instance' ? concerns : (one) => entityKey(one) === key,
      ),
      incidents: incidentsOf(sources, concerns),
      holds: holdsOn(sources, entity).map((hold) => ({
        entity: entityKey(hold.entity),
        untilMs: hold.untilMs,
        why: hold.why,
      })),
    }),
  };
}

const newest = (events: EntityEvent[]) => events.sort((a, b) => b.atMs - a.atMs).slice(0, itemsMax);

function factsOf({ inventory, knowledge }: EntitySources, entity: EntityRef): EntityView['facts'] {
  const { instances, workloads, nodes, jobs, groups } = indexInventory(inventory);
  const of = <Item>(kind: EntityRef['kind'], all: ReadonlyMap<string, Item>) =>
    entity.kind === kind ? all.get(entity.id) : undefined;
  const [instance, workload, node] = [of('instance', instances), of('workload', workloads), of('node', nodes)];
  const [exit, pending] = [instance?.exits.at(-1), (instance ?? workload)?.pending];
  const memoryBytes = instance?.memoryLimitBytes ?? node?.memoryBytes;
  const containerLimits = instance?.containers?.map(
    ({ name, memoryLimitBytes: bytes }) => `${name} ${bytes === null ? t`none` : compactMetricValueText(bytes, 'By')}`,
  );
  const signals = [...knowledge.signals.values()].filter(
    (one) => one.severity !== 'info' && entityKey(one.entity) === entityKey(entity),
  );
  const facts: (readonly [string, unknown])[] = [
    // A signal keeps the numbers of when it was recorded.
    ...signals
      .sort((a, b) => b.atMs - a.atMs)
      .slice(0, 2)
      .map(
        ({ atMs, explanation }) => [t`Signal`, `${formatTimeOfDay(atMs)} ${renderForDisplay(explanation)}`] as const,
      ),
    [t`Reason`, pending ? (pending.detail ?? term(pending.reason)) : of('job', jobs)?.reason],
    [t`Starting node`, pending?.awaitedNode],
    [
      t`Last exit`,
      exit &&
        `${formatDateTimeWithZone(exit.atMs)}, ${term(exit.reason)}${exit.code === null ? '' : ` (${exit.code})`}${exit.container ? t` (container ${exit.container})` : ''}`,
    ],
    [t`Name`, instance && !instance.id.endsWith(instance.name) && instance.name],
    [t`Role`, workload && term(workload.role)],
    [t`Previous version`, workload?.previousVersion],
    [t`Autoscaler`, workload?.autoscaler && `${workload.autoscaler.floor}-${workload.autoscaler.ceiling}`],
    [t`CPU cores`, instance?.cpuLimitCores ?? node?.cpuCores],
    [t`Memory limit`, containerLimits?.join(', ') ?? (memoryBytes && compactMetricValueText(memoryBytes, 'By'))],
    [t`Leader`, of('replica-group', groups)?.leaderId],
    [t`Parallelism`, of('job', jobs)?.parallelism],
  ];
  return facts.flatMap(([label, value]) => (value ? { label, value: redactText(String(value)) } : []));
}

function changesOf({ knowledge }: EntitySources, concerns: Concerns): EntityEvent[] {
  const changes = [...knowledge.changesMade.values()].filter(({ entity }) => concerns(entity)).slice(-itemsMax);
  const actions = [...knowledge.decisions.values()].flatMap(({ id, actions: all }) =>
    [...all.values()]
      .filter(({ spec, state }) => state === 'answered' && spec.name !== 'person.page' && concerns(spec.target))
      .map(({ atMs, spec }): EntityEvent => ({ atMs, kind: 'action', text: `${completedActionText(spec)} (${id})` })),
  );
  return [
    ...changes.map(
      ({ atMs, entity, what, from, to }): EntityEvent => ({
        atMs,
        kind: 'change',
        text: `${entity.id}: ${renderForDisplay(what)}${from && to && !isSameRelease(from, to) ? ` (${from} → ${to})` : ''}`,
      }),
    ),
    ...actions,
  ];
}

function incidentsOf({ knowledge }: EntitySources, concerns: Concerns): EntityView['incidents'] {
  return [...knowledge.incidents.values()]
    .filter(({ resolution }) => resolution !== 'merged')
    .filter(({ id, entity, signalIds, resolvedAtMs }) => {
      const signals = resolvedAtMs === null ? signalIds.map((one) => knowledge.signals.get(one)) : [];
      return [{ entity }, knowledge.diagnoses.get(id)?.causes[0], ...signals].some(
        (one) => one && concerns(one.entity),
      );
    })
    .sort((a, b) => Number(b.resolvedAtMs === null) - Number(a.resolvedAtMs === null) || b.openedAtMs - a.openedAtMs)
    .slice(0, itemsMax)
    .map((one) => ({
      id: one.id,
      title: incidentTitle(knowledge, one),
      severity: one.severity,
      openedAtMs: one.openedAtMs,
      isOpen: one.resolvedAtMs === null,
    }));
}

/** The instances at the far end of an edge are shown as their workload. */
function relationsOf(sources: EntitySources, entity: EntityRef, isOwn: Concerns) {
  const { inventory } = sources;
  type Link = readonly [EntityRef, RelatedEntity['relation'], source?: string | undefined];
  const whole = (one: EntityRef): EntityRef =>
    one.kind === 'instance'
      ? { kind: 'workload', id: indexInventory(inventory).instances.get(one.id)?.workloadId ?? '' }
      : one;
  const dependsOn = ancestorsOf(entity, inventory)
    .filter(({ kind }) => ['workload', 'node', ...(entity.kind === 'node' ? ['zone'] : [])].includes(kind))
    .map((one): Link => [one, one.kind === 'node' ? 'runs-on' : 'part-of']);
  const dependents: Link[] = [];
  for (const edge of inventory.edges) {
    // A replica group depends on its members.
    const [from, to] =
      edge.kind === 'replicates' && edge.to.kind === 'replica-group' && edge.from.kind !== 'queue'
        ? [edge.to, edge.from]
        : [edge.from, edge.to];
    if (isOwn(from) && !isOwn(to) && !(edge.kind === 'runs-on' && entity.kind === 'workload'))
      dependsOn.push([whole(to), edge.kind, edge.source]);
    if (isOwn(to) && !isOwn(from)) dependents.push([whole(from), edge.kind, edge.source]);
  }
  const shown = (links: readonly Link[]): RelatedEntity[] =>
    [...new Map(links.map((link) => [entityKey(link[0]), link]))]
      .filter(([, [one]]) => isInInventory(one, inventory))
      .map(([key, [one, relation, source]]) => {
        const { name, health, stateText } = entityRow(sources, one);
        return { key, name, relation, ...(source && { source }), health, stateText };
      })
      .sort((a, b) => healthRank(a.health) - healthRank(b.health));
  return { dependsOn: shown(dependsOn), dependents: shown(dependents) };
}

/** The guard's verdict on each action that an integration can perform on the entity, the most permissive first. */
export function permittedActions(agent: AgentState, entity: EntityRef, nowMs: number): PermittedAction[] {
  const cluster = livePolicyScope(agent)?.cluster;
  const order = ['auto', 'ask', 'deny'];
  return (
    actionTypesOf(agent.guard.policy)
      .filter((type) => actionTargetsKind(type, entity.kind) && cluster?.canBeDone(type.name, entity))
      .filter(({ definition }) => !definition || (cluster && isInDeclaredScope(definition, entity, cluster.inventory)))
      // Without a change to undo or a version to return to, the guard could judge only a made-up one.
      .filter(
        (type) => !cluster || actionEntryOf(type).fromCluster?.(entity.id, topologyOf(cluster.inventory)) !== null,
      )
      .flatMap(({ name: action }) => {
        const result = explainOnLiveCluster(agent, { action, target: entityKey(entity), policy: null, set: {} }, nowMs);
        if (!result?.ok) return [];
        const { subject, effect, rule, why } = result.explanation;
        return renderForDisplay({ action, title: subject, effect, rule, why });
      })
      .sort((a, b) => order.indexOf(a.effect) - order.indexOf(b.effect))
  );
}
