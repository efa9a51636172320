import { isMetricsRelay } from '../../../model/cluster/entity-alias.ts';
import { edgesTo } from '../../../model/cluster/topology-edge.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { inOwnNames } from '../../../model/incidents/own-names.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { describeFailingRoute, failingRouteTitle } from '../../../model/messages/failing-route.ts';
import { phrase } from '../../../model/messages/language.ts';
import { describeWork } from '../../../model/messages/work-counts.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { ApplicationWork, SliStatus } from '../../../model/telemetry/application-work.ts';
import { probeNameOf, totalWork } from '../../../model/telemetry/sli.ts';

type Members = Pick<ApplicationWork, 'workloadIds'>;

/** By the key of each instance and of each node. */
const workloadIdsByHost = memoizeWeak((instances: Inventory['instances']) => {
  const found = new Map<string, string[]>();
  for (const { id, nodeId, workloadId } of instances)
    for (const key of [`instance/${id}`, ...(nodeId ? [`node/${nodeId}`] : [])])
      found.getOrInsert(key, []).push(workloadId);
  return found;
});

/** The workloads that an entity is, belongs to, carries or feeds. */
export function workloadsBehind(inventory: Inventory | null | undefined, entity: EntityRef): string[] {
  const { kind, id } = entity;
  if (kind === 'workload') return [id];
  if (!inventory) return [];
  if (kind === 'instance' || kind === 'node')
    return [...(workloadIdsByHost(inventory.instances).get(`${kind}/${id}`) ?? [])];
  return edgesTo(inventory.edges, entity).flatMap(({ from }) => (from.kind === 'workload' ? from.id : []));
}

export const workloadsOfIncident = (inventory: Inventory | null | undefined, incident: Incident): string[] => [
  ...new Set([...(incident.workloadIds ?? []), ...workloadsBehind(inventory, incident.entity)]),
];

/** An incident that names no workload belongs to an application only if there is no other. */
export function applicationsOfIncident<Application extends Members>(
  applications: readonly Application[],
  inventory: Inventory | null | undefined,
  incident: Incident,
): readonly Application[] {
  const own = new Set(workloadsOfIncident(inventory, incident));
  if (own.size === 0 && applications.length === 1) return applications;
  return applications.filter(({ workloadIds }) => workloadIds.some((id) => own.has(id)));
}

/**
 * Leaves out the bad SLIs of workloads that only another open incident is about, so that two faults of one application
 * each show their own impact. An incident whose own workloads show no bad work keeps all.
 */
export function withoutWorkOfOthers(
  applications: readonly ApplicationWork[],
  { id, workloadIds }: Incident,
  incidents: Iterable<Incident>,
): readonly ApplicationWork[] {
  const own = new Set(workloadIds);
  const isBadAt = (ids: ReadonlySet<string>, sli: SliStatus) => sli.state === 'bad' && ids.has(sli.workloadId);
  if (!applications.some(({ slis }) => slis.some((sli) => isBadAt(own, sli)))) return applications;
  const foreign = new Set(
    [...incidents].flatMap((other) =>
      other.id === id || other.resolvedAtMs !== null ? [] : (other.workloadIds ?? []),
    ),
  ).difference(own);
  return applications.map((one) => ({ ...one, slis: one.slis.filter((sli) => !isBadAt(foreign, sli)) }));
}

/** One SLI for each kind of work, since a request is counted again by every service that it passes. */
export const leadingSlis = (slis: readonly SliStatus[]): SliStatus[] =>
  [...Map.groupBy(slis, ({ unit }) => unit).values()].flatMap((alike) => alike.slice(0, 1));

const noneDone = {
  requests: [phrase('no requests are getting done'), phrase('almost no requests are getting done')],
  jobs: [phrase('no jobs are getting done'), phrase('almost no jobs are getting done')],
} as const;

/** The little work that ends during a stall mostly ends well, so its counts would read as if nothing were wrong. */
function describeCounts({ unit, counts, reason }: SliStatus): Statement {
  if (reason === 'stalled' && Math.round(counts.bad) === 0)
    return templated(noneDone[unit === 'jobs' ? 'jobs' : 'requests'][Math.round(counts.good) === 0 ? 0 : 1]);
  return totalWork(counts) === 0
    ? templated(phrase('{0} recently'), describeWork(unit, counts))
    : describeWork(unit, counts);
}

/** The counts, and where they come from if anybody may have written them. */
export function describeSli(sli: SliStatus): Statement {
  const { source, isTrusted, reason, route } = sli;
  if (route) {
    const name = sli.state === 'bad' ? `${route.name}: ${route.status}` : route.name;
    return templated('{0} ({1})', describeWork(sli.unit, sli.counts), name);
  }
  if (reason === 'unmeasured')
    return templated(
      source === 'metric'
        ? phrase('not measured (no scrape, or several processes answer in turn)')
        : phrase('not measured'),
    );
  const work = describeCounts(sli);
  if (isTrusted) return work;
  return templated(source === 'access-log' ? phrase('{0} (access log)') : phrase('{0} (unverified)'), work);
}

type Harm = 'failing' | 'stalled' | 'late' | 'catching-up';

/** A probe stands for the requests that it imitates. */
const titles: Readonly<Record<'requests' | 'jobs', Record<Harm, string>>> = {
  requests: {
    failing: phrase('Requests fail at {0}'),
    stalled: phrase('Requests stall at {0}'),
    late: phrase('Requests are late at {0}'),
    'catching-up': phrase('Requests are late at {0}, and catching up'),
  },
  jobs: {
    failing: phrase('Jobs fail at {0}'),
    stalled: phrase('Jobs stall at {0}'),
    late: phrase('Jobs are late at {0}'),
    'catching-up': phrase('Jobs are late at {0}, and catching up'),
  },
};

const harmOf = ({ reason }: SliStatus): Harm =>
  reason === 'stalled' || reason === 'late' || reason === 'catching-up' ? reason : 'failing';

function titleOf(sli: SliStatus): Statement {
  if (sli.route) return failingRouteTitle(sli.route, sli.workloadId);
  return sli.isCommand
    ? templated(phrase('The probe {0} fails'), probeNameOf(sli))
    : templated(titles[sli.unit === 'jobs' ? 'jobs' : 'requests'][harmOf(sli)], sli.workloadId);
}

/** @param titled the impact in this incident's title comes first, so that pages and screens begin as the title does */
export function workImpacts(applications: readonly ApplicationWork[], titled?: Incident) {
  const isInTitle = ({ title }: { readonly title: Statement }) =>
    JSON.stringify(inOwnNames(title, titled?.namePrefix)) === JSON.stringify(titled?.impactTitle);
  return applications
    .flatMap(({ slis }) => leadingSlis(slis.filter(({ state }) => state === 'bad')))
    .map((sli) => ({ sli, title: titleOf(sli), detail: describeSli(sli) }))
    .sort((a, b) => Number(isInTitle(b)) - Number(isInTitle(a)));
}

const failedOfAll = {
  requests: phrase('{0} of {1} requests to {2} fail'),
  jobs: phrase('{0} of {1} jobs of {2} fail'),
  probes: phrase('{0} of {1} test requests to {2} fail'),
};

/** A bad SLI in one sentence, such as `21 of 42 requests to web fail`. */
export function describeBadWork(sli: SliStatus): Statement {
  const { unit, counts, workloadId, isTrusted, source } = sli;
  if (sli.route) return describeFailingRoute(sli.route, workloadId, counts);
  const [bad, total] = [Math.round(counts.bad), Math.round(totalWork(counts))];
  if (sli.isCommand) return templated(phrase('the probe {0} has failed {1} times in a row'), probeNameOf(sli), bad);
  if (harmOf(sli) === 'stalled' && total === 0)
    return templated(
      isMetricsRelay(workloadId)
        ? phrase('no work is getting done, as counted by {0}')
        : unit === 'jobs'
          ? phrase('no jobs are getting done at {0}')
          : phrase('no requests are getting done at {0}'),
      workloadId,
    );
  if (harmOf(sli) === 'stalled' && bad === 0)
    return templated(
      unit === 'jobs'
        ? phrase('almost no jobs are getting done at {0}')
        : phrase('almost no requests are getting done at {0}'),
      workloadId,
    );
  // Late work still ends well, so its counts would seem to contradict the title.
  if (bad === 0) return titleOf(sli);
  if (harmOf(sli) !== 'failing') return statement('about', { what: titleOf(sli), why: describeSli(sli) });
  const failed = templated(failedOfAll[unit], bad, total, workloadId);
  if (isTrusted) return failed;
  return templated(source === 'access-log' ? phrase('{0} (access log)') : phrase('{0} (unverified)'), failed);
}

/**
 * What can be said of an incident's impact if none is found. Only counted good work shows that there is none.
 * @param faultyIds the workloads of the incident
 */
export function describeUnharmedWork(
  applications: readonly ApplicationWork[],
  faultyIds: readonly string[],
): Statement {
  const slis = applications.flatMap((application) => application.slis);
  if (slis.length === 0) return templated(phrase('not known, since no work is counted'));
  const doubtful = slis.filter(
    ({ state, reason, counts }) => counts.bad > 0 || state === 'bad' || reason === 'unmeasured',
  );
  // The good work of other services says nothing of one that counts none.
  const silent = slis.filter(({ state, workloadId }) => state === 'unknown' && faultyIds.includes(workloadId));
  const all = leadingSlis([...doubtful, ...silent, ...slis]).map((sli) =>
    statement('about', { what: sli.workloadId, why: describeSli(sli) }),
  );
  const counted = statement('each', { all });
  const unmeasuredId = faultyIds.find((id) => applications.some(({ unmeasuredIds }) => unmeasuredIds?.includes(id)));
  if (unmeasuredId !== undefined)
    return templated(phrase('not known, since the work of {0} is not measured; {1}'), unmeasuredId, counted);
  if (silent.length > 0 || applications.some(({ state }) => state === 'unknown'))
    return templated(phrase('not known yet; {0}'), counted);
  return doubtful.length > 0 ? counted : templated(phrase('no failed or late work; {0}'), counted);
}
