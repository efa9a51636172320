import { type EntityRef, entityKey } from '../../model/entity.ts';
import { type Inventory, isInstanceReady } from '../../model/inventory.ts';
import { t, term } from '../../model/messages/language.ts';
import { entityDisplayName } from '../../model/text.ts';
import { namespaceOfWorkload } from '../../views/agent-api.ts';
import { type Html, html } from '../../views/html/html.ts';
import { findEntities, impactView } from '../../views/impact.ts';
import { type Dependency, dependenciesOf, faultPathOf, monitoringKeysOf } from '../../views/map/dependencies.ts';
import { someNames } from '../../views/situation/titles.ts';
import { dependencyGraphSvg, type GraphNode } from './graph.ts';
import {
  entityHref,
  hasNoRecentData,
  headlineHtml,
  listHtml,
  matchesSearch,
  noMatchHtml,
  omittedCountHtml,
  searchField,
  sectionHtml,
  type WebScreenProps,
} from './screen.ts';

const shownMax = 40;
const boxesMax = 12;
const chipsMax = 8;

/** A workload, a replica group, a queue or a zone. */
interface Component extends GraphNode {
  readonly entity: EntityRef;
  readonly members: readonly GraphNode[];
  readonly namespace?: string;
}

/** The map screen: dependencies, unhealthy components, and the impact of stopping one. */
export function mapScreen({ agent, knowledge, status, situation, about, query }: WebScreenProps): Html {
  const inventory = agent.inventory();
  if (inventory === null || hasNoRecentData(status)) return headlineHtml(t`The cluster is not reporting.`);
  const affected = [
    ...situation.causes,
    ...knowledge.incidents.values().filter(({ resolvedAtMs }) => resolvedAtMs === null),
    ...knowledge.signals.values().filter(({ severity }) => severity !== 'info'),
  ];
  const all = unhealthyFirst(partsOf(inventory, new Set(affected.map(({ entity }) => entityKey(entity)))));
  const monitoring = monitoringKeysOf(inventory);
  const culprits = new Set<string>(situation.causes.map(({ entity }) => entityKey(entity)));
  // An exporter logs errors whenever its target fails, so being unhealthy does not bring it back.
  const isAtFault = (part: Component) => part.isDown || [part, ...part.members].some(({ key }) => culprits.has(key));
  const showsAll = query.monitoring === 'show' || about !== '';
  const parts = all.filter((part) => showsAll || !monitoring.has(part.key) || isAtFault(part));
  const names = [...new Set(parts.filter(({ isUnhealthy }) => isUnhealthy).map(({ name }) => name))];
  const found = parts.filter((part) => [part, ...part.members].some(({ key }) => matchesSearch(key, about)));
  const { failing = [], healthy = [] } = Object.groupBy(found, ({ isUnhealthy }) =>
    isUnhealthy ? 'failing' : 'healthy',
  );
  const chosen = about === '' ? [] : findEntities(inventory, about).slice(0, 3);
  const toggle = showsAll
    ? html`<a href="/map">${t`Hide monitoring`}</a>`
    : html`<a href="/map?monitoring=show">${t`Show monitoring (${all.length - parts.length})`}</a>`;
  return html`${names.length === 0 ? headlineHtml(t`No component shows a fault.`) : headlineHtml(t`Something is wrong in ${someNames(names)}.`)}
<p class="lead">${t`Choose a component to see what stops if it stops.`} ${monitoring.size > 0 && about === '' ? toggle : null}</p>${searchField(about)}${noMatchHtml(about, found.length + chosen.length)}${chosen.map((entity) => stopImpactSection(inventory, entity))}
${dependenciesHtml(agent, parts, dependenciesOf(inventory), about === '' ? null : found)}
${sectionHtml(t`Unhealthy components`, partRows(failing))}
${sectionHtml(t`Components without a fault`, healthy.length <= chipsMax ? partRows(healthy) : foldedByNamespace(healthy))}`;
}

/** @param found the results of a search, on which the picture then centres */
function dependenciesHtml(
  agent: WebScreenProps['agent'],
  parts: readonly Component[],
  edges: readonly Dependency[],
  found: readonly Component[] | null,
): Html {
  const keysOf = (some: readonly Component[]) => some.map(({ key }) => key);
  const known = new Set(keysOf(parts));
  const arrows = edges.filter(({ from, to }) => known.has(from) && known.has(to));
  const unhealthy = parts.filter(({ isUnhealthy }) => isUnhealthy);
  const path = faultPathOf(keysOf(unhealthy), arrows);
  const linked = neighboursOf(new Set(keysOf(found ?? parts)), arrows);
  const boxes = parts.filter(({ key }) => linked.has(key));
  // The healthy neighbours of a hub, such as the brokers, would fill the picture.
  const fewOf = ({ key }: Component) => {
    const all = [...neighboursOf(new Set([key]), arrows)];
    return found === null && all.length > boxesMax / 2 ? [key] : all;
  };
  const near = new Set([
    ...(found ?? unhealthy).slice(0, boxesMax).flatMap(fewOf),
    ...(found === null && path.size <= boxesMax ? path : []),
  ]);
  const drawn = boxes
    .filter(({ key }) => boxes.length <= boxesMax || near.size === 0 || near.has(key))
    .sort((a, b) => Number(path.has(b.key)) - Number(path.has(a.key)))
    .slice(0, boxesMax);
  const traffic = agent.traffic?.(keysOf(drawn));
  const graph = dependencyGraphSvg(
    drawn.map((box) => ({ ...box, figures: traffic?.components.find(({ key }) => key === box.key)?.figures ?? [] })),
    arrows.map(({ from, to }) => ({
      from,
      to,
      isOnFaultPath: path.has(to),
      label: traffic?.edges.find((edge) => edge.from === from && edge.to === to)?.figures.join(' · ') ?? '',
    })),
  );
  return html`${sectionHtml(t`Dependencies`, graph)}${omittedCountHtml(boxes, drawn.length)}`;
}

const neighboursOf = (keys: ReadonlySet<string>, arrows: readonly Dependency[]) =>
  new Set(arrows.flatMap(({ from, to }) => (keys.has(from) || keys.has(to) ? [from, to] : [])));

function partRows(parts: readonly Component[]): Html | null {
  return parts.length === 0
    ? null
    : html`${listHtml(parts.slice(0, shownMax).map(partRow), 'rows parts')}${omittedCountHtml(parts, shownMax)}`;
}

/** What has no namespace is grouped by its kind. */
function foldedByNamespace(parts: readonly Component[]): Html {
  const groups = [...Map.groupBy(parts, ({ namespace, key }) => namespace || term(key.split('/')[0]!))];
  const folds = groups
    .slice(0, shownMax)
    .map(
      ([name, own]) =>
        html`<details id="fold-${name}" class="fold"><summary>${name} <small>${t`${own.length} without a fault`}</small></summary>${partRows(own)}</details>`,
    );
  return html`${folds}${omittedCountHtml(groups, shownMax)}`;
}

function unhealthyFirst<One extends GraphNode>(all: readonly One[]): One[] {
  return all.toSorted((a, b) => Number(b.isDown) - Number(a.isDown) || Number(b.isUnhealthy) - Number(a.isUnhealthy));
}

function partsOf(
  { workloads, instances, replicaGroups, queues, jobs, nodes }: Inventory,
  affected: ReadonlySet<string>,
): Component[] {
  const part = (
    kind: EntityRef['kind'],
    id: string,
    caption: string,
    isFaulty = false,
    members: readonly GraphNode[] = [],
  ): Component => {
    const key = entityKey({ kind, id });
    const isUnhealthy = isFaulty || affected.has(key) || members.some((one) => one.isUnhealthy);
    return { key, entity: { kind, id }, href: entityHref(key), isDown: false, name: id, caption, isUnhealthy, members };
  };
  const byWorkload = Map.groupBy(instances, ({ workloadId }) => workloadId);
  return [
    ...workloads.map((workload) => {
      const { id, desired } = workload;
      const own = byWorkload.get(id) ?? [];
      const up = own.filter(isInstanceReady).length;
      const members = own.map((one) => part('instance', one.id, one.state === 'running' ? '' : term(one.state)));
      const whole = part('workload', id, t`${up} of ${desired} ready`, up < desired, members);
      return { ...whole, isDown: up === 0 && desired > 0, namespace: namespaceOfWorkload(workload) };
    }),
    ...replicaGroups.map(({ id, members, quorum }) => {
      const up = members.filter(({ online, inSync }) => online && inSync).length;
      const replicas = members.map(({ instanceId, online, inSync }) =>
        part('instance', instanceId, '', !online || !inSync),
      );
      return {
        ...part('replica-group', id, t`${up} of ${members.length} replicas in sync`, false, replicas),
        isDown: up < quorum,
      };
    }),
    ...queues.map(({ id }) => part('queue', id, term('queue'))),
    ...jobs.map(({ id, state }) => part('job', id, term(state), state === 'failed')),
    ...[...Map.groupBy(nodes, ({ zoneId }) => zoneId)].map(([zone, own]) => {
      const members = own.map(({ id, state }) =>
        part('node', id, state === 'ready' ? '' : term(state), state === 'not-ready'),
      );
      return part(
        'zone',
        zone,
        t`${own.filter(({ state }) => state === 'ready').length} of ${own.length} nodes ready`,
        false,
        members,
      );
    }),
  ];
}

function partRow({ href, name, caption, members }: Component): Html {
  const notable = members.length <= chipsMax ? members : members.filter((one) => one.isUnhealthy || one.caption);
  const folded = members.length - notable.length;
  const chips = unhealthyFirst(notable)
    .slice(0, chipsMax)
    .map(
      (one) =>
        html`<a href="${one.href}" class="state ${one.isUnhealthy ? 'other' : one.caption ? 'seen' : 'held'}">${one.name} ${one.caption || (one.isUnhealthy ? t`unhealthy` : '')}</a>`,
    );
  return html`<div><a href="${href}"><b>${name}</b></a><br><small>${caption}</small></div><div class="members">${chips}${omittedCountHtml(notable, chipsMax)}${folded === 0 ? null : html`<a href="${href}" class="state held">${t`${folded} without a fault`}</a>`}</div>`;
}

export function stopImpactSection(inventory: Inventory, entity: EntityRef): Html {
  const { workloads, replicaGroups, dependents, weakened } = impactView(inventory, entity);
  const emptied = new Set(workloads.filter(({ healthyAfter }) => healthyAfter === 0).map(({ id }) => `workload/${id}`));
  const unread = inventory.edges.filter(({ kind, from }) => kind === 'consumes-from' && emptied.has(entityKey(from)));
  const degraded = [...new Set([...weakened, ...unread.map(({ to }) => entityKey(to))])];
  const lines = [
    ...workloads.map(({ id, healthyAfter, desired }) => t`${id} is left with ${healthyAfter} of ${desired} replicas.`),
    ...replicaGroups.map(({ id, keepsQuorum, losesLeader }) =>
      !keepsQuorum
        ? t`${id} loses its quorum.`
        : losesLeader
          ? t`${id} has to elect a new leader.`
          : t`${id} keeps its quorum.`,
    ),
    ...(dependents.length === 0 ? [t`Nothing else stops.`] : [t`These stop too: ${dependents.join(', ')}`]),
    ...(degraded.length === 0 ? [] : [t`These are degraded: ${degraded.join(', ')}`]),
  ];
  return sectionHtml(t`If ${entityDisplayName(entity)} stops`, listHtml(lines, 'rows'))!;
}
