import { matchesAnyLabel, type Profile } from '../../../config/profile.ts';
import type { ProfileResource, ResourceTerm } from '../../../config/profile-resources.ts';
import { workloadOfPod } from '../../../model/cluster/entity-names.ts';
import { flatMap } from '../../../model/collections/flat-map.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { ResourceReading } from '../../../model/observation.ts';
import { type ResourceType, resourceMetric, resourceType } from '../../../model/prediction/resource.ts';
import { withoutShapedSecrets } from '../../../model/secrets/shapes.ts';
import type { PrometheusLabels } from '../series.ts';
import {
  containerEntityOf,
  hostEntityOf,
  podIdOf,
  type SeriesEntityLookups,
  scrapeTargetEntityOf,
} from '../series-entities.ts';
import { workloadOfContainer } from '../snapshot.ts';
import type { DeclaredResource } from './declared-resource.ts';

/** One series over a number of steps; NaN where it has no sample. Instant values use one array for both. */
export interface SeriesSteps {
  readonly labels: PrometheusLabels;
  readonly lows: readonly number[];
  readonly highs: readonly number[];
}

/** One resource over the same steps. */
export interface UsageRow
  extends Pick<ResourceReading, 'entity' | 'type' | 'part' | 'role' | 'ends'>,
    Omit<SeriesSteps, 'labels'> {
  readonly workloadId?: string | undefined;
  readonly version?: string | undefined;
  readonly isExported?: true | undefined;
  /** Equal for the copies of a resource, such as those of two Prometheus replicas. */
  readonly key: string;
  /** Null if the inventory has it. */
  readonly limits: readonly number[] | null;
}

const typeOf = memoizeWeak((resource: ProfileResource | DeclaredResource): ResourceType => {
  const { name, unit, notice, advice, freedByRestart, fullAt } = resource;
  const fullRatio = fullAt === 'never' ? null : fullAt;
  return resourceType(name, { unit, noticeMs: notice, advice, isFreedByRestart: freedByRestart, fullRatio });
});

export const termsOf = ({ used, limit, while: conditions }: ProfileResource): ResourceTerm[] => [
  ...used,
  ...limit,
  ...conditions,
];

/** Whether each container of a pod has its own limit of the resource in the inventory. */
export const isLimitedPerContainer = ({ of, name, role, limit, part }: ProfileResource): boolean =>
  of === 'container' && name === 'memory' && role === 'usage' && limit.length + part.length === 0;

/** The container of a pod that a cAdvisor series measures. `POD` is the sandbox. */
const podContainerOf = ({ container, pod }: PrometheusLabels): string | null =>
  pod && container && container !== 'POD' ? container : null;

/** The metrics that the resources of these profiles read. */
export const resourceMetricsOf = memoizeWeak(
  (profiles: readonly Profile[]) =>
    new Set(profiles.flatMap(({ resources }) => resources.flatMap(termsOf).map(({ from }) => from))),
);

/** Returns a function that finds the rows that agree with an anchor on all labels that both have. */
export function joiner(
  anchors: readonly SeriesSteps[],
  rows: readonly SeriesSteps[],
  isJoined = (_label: string) => true,
) {
  const namesOf = (all: readonly SeriesSteps[]) => {
    const names = new Set<string>();
    for (const { labels } of all) for (const name in labels) names.add(name);
    return names;
  };
  const shared = [...namesOf(anchors).intersection(namesOf(rows))].filter(
    (name) => name !== '__name__' && isJoined(name),
  );
  const keyOf = ({ labels }: SeriesSteps) => shared.map((name) => labels[name]).join('\n');
  const byKey = Map.groupBy(rows, keyOf);
  return (anchor: SeriesSteps): readonly SeriesSteps[] => byKey.get(keyOf(anchor)) ?? [];
}

/** The sum of the terms in each step; NaN where a required one has no sample. */
function total(
  parts: readonly (readonly [ResourceTerm, readonly SeriesSteps[]])[],
  steps: number,
  side: 'lows' | 'highs',
) {
  const sums = new Array<number>(steps).fill(0);
  for (const [{ times, optional }, rows] of parts) {
    const used = rows.map((row) => row[times < 0 === (side === 'lows') ? 'highs' : 'lows']);
    for (let step = 0; step < steps; step += 1) {
      let sum = Number.NaN;
      for (const values of used) {
        const value = values[step] ?? Number.NaN;
        if (!Number.isNaN(value)) sum = (sum || 0) + value;
      }
      sums[step] = (sums[step] ?? 0) + times * (optional ? sum || 0 : sum);
    }
  }
  return sums;
}

/** Evaluates the profiles' resources. For one entity and resource, the first mapping that has series wins. */
export function usageRowsOfProfiles(
  profiles: readonly Profile[],
  seriesOf: (metric: string) => readonly SeriesSteps[],
  names: SeriesEntityLookups,
): UsageRow[] {
  const taken = new Set<string>();
  return flatMap(profiles, (profile) =>
    flatMap(profile.resources, (resource) => {
      const rows = usageRowsOf(profile, resource, seriesOf, names).filter(({ key }) => !taken.has(key));
      for (const { key } of rows) taken.add(key);
      return rows;
    }),
  );
}

function usageRowsOf(
  profile: Profile,
  resource: ProfileResource,
  seriesOf: (metric: string) => readonly SeriesSteps[],
  names: SeriesEntityLookups,
): UsageRow[] {
  const select = ({ from, where }: ResourceTerm) => {
    const patterns = Object.entries(where);
    if (patterns.length + profile.ignore.length === 0) return seriesOf(from);
    return seriesOf(from).filter(
      ({ labels }) =>
        patterns.every(([label, pattern]) => pattern.test(labels[label] ?? '')) &&
        !matchesAnyLabel(profile.ignore, labels),
    );
  };
  // Each series of the limit is one resource. The usage may have more labels, and is summed over them.
  const [first] = [...resource.limit, ...resource.used];
  if (first === undefined || termsOf(resource).some(({ from, optional }) => !optional && seriesOf(from).length === 0))
    return [];
  const anchors = withoutRepeats(select(first), resource);
  const joins = new Map(
    termsOf(resource).map((term) => {
      const told = Object.keys(term.where).filter((label) => term.from === first.from && label in first.where);
      // What is known of an object may come from another exporter.
      const { of } = resource;
      const only = typeof of === 'object' && resource.while.some((gate) => gate === term) ? of.labels : undefined;
      const isJoined = (label: string) => !told.includes(label) && (only?.includes(label) ?? true);
      return [term, term === first ? (anchor: SeriesSteps) => [anchor] : joiner(anchors, select(term), isJoined)];
    }),
  );
  const isPlain = termsOf(resource).length === 1 && resource.limit.length === 0 && first.times === 1 && !first.optional;
  const [type, isExported] = [typeOf(resource), profile.up !== undefined || undefined];
  const rows: UsageRow[] = [];
  for (const anchor of anchors) {
    const place = placeOf(resource, anchor.labels, names);
    if (place === null) continue;
    const { lows, highs, limits = null }: Usage = isPlain ? anchor : usageOf(resource, anchor, joins);
    if (lows.every(Number.isNaN)) continue;
    const { entity, workloadId, version, key, part } = place;
    rows.push({ entity, workloadId, version, isExported, key, type, part, role: resource.role, lows, highs, limits });
  }
  return isLimitedPerContainer(resource) ? withoutLoneContainers(rows) : rows;
}

/** The row of a pod stands for its only container. */
function withoutLoneContainers(rows: readonly UsageRow[]): UsageRow[] {
  const byPod = Map.groupBy(
    rows.filter(({ part }) => part !== null),
    ({ entity }) => entity.id,
  );
  return rows.filter(({ entity, part }) => part === null || byPod.get(entity.id)?.some((row) => row.part !== part));
}

type Usage = Pick<UsageRow, 'lows' | 'highs'> & Partial<Pick<UsageRow, 'limits'>>;

function usageOf(
  resource: ProfileResource,
  anchor: SeriesSteps,
  joins: ReadonlyMap<ResourceTerm, ReturnType<typeof joiner>>,
): Usage {
  const parts = (terms: readonly ResourceTerm[]) =>
    terms.map((term) => [term, joins.get(term)?.(anchor) ?? []] as const);
  const steps = anchor.lows.length;
  const limits = resource.limit.length === 0 ? null : total(parts(resource.limit), steps, 'highs');
  const holds = resource.while.map((term) => {
    const isAbsent = joins.get(term)?.(anchor).length === 0;
    const passes = (value: number) => (term.isNot === undefined ? value === term.is : isAbsent || value !== term.isNot);
    return total(parts([term]), steps, 'highs').map(passes);
  });
  const leastLimits = limits && total(parts(resource.limit), steps, 'lows');
  // Exporters report "no limit" as 0 or -1. Across a resize, the new size minus the old free space is no usage.
  const hasLimit = (step: number) => (leastLimits?.[step] ?? 1) > Math.max(0, 0.98 * (limits?.[step] ?? 0));
  const isValid = (step: number) => hasLimit(step) && holds.every((all) => all[step]);
  const usedParts = parts(resource.used);
  const used = (side: 'lows' | 'highs') =>
    total(usedParts, steps, side).map((value, step) => (isValid(step) ? value : Number.NaN));
  const lows = used('lows');
  const isInstant = usedParts.every(([, rows]) => rows.every((row) => row.lows === row.highs));
  return { lows, highs: isInstant ? lows : used('highs'), limits };
}

type Place = Subject & Pick<UsageRow, 'key' | 'part'>;

/** A scraped series keeps its labels object, and nothing else decides the place of a container with a unique name. */
const containerPlaces = memoizeWeak((_: ProfileResource) => new WeakMap<PrometheusLabels, Place>());

/** A label may hold a URL with its password, and nothing redacts a name later. */
const nameIn = (labelValue = ''): string => withoutShapedSecrets(labelValue, false);

function placeOf(resource: ProfileResource, labels: PrometheusLabels, names: SeriesEntityLookups): Place | null {
  const cache = resource.of === 'container' && !names.shared.has(labels.name ?? '') ? containerPlaces(resource) : null;
  const known = cache?.get(labels);
  if (known !== undefined) return known;
  const subject = subjectOf(resource, labels, names, isLimitedPerContainer(resource));
  if (subject === null) return null;
  const { entity, workloadId, version } = subject;
  const part =
    subject.container ||
    resource.part
      .map((label) => nameIn(labels[label]))
      .join(' ')
      .trim() ||
    null;
  const key = `${resource.role} ${entity.kind}/${entity.id} ${resourceMetric(resource.name, part)}`;
  const place = { entity, workloadId, version, part, key };
  cache?.set(labels, place);
  return place;
}

/** A file system that is mounted several times counts once, under its shortest mount point. */
function withoutRepeats(anchors: readonly SeriesSteps[], { sameIf, part }: ProfileResource): readonly SeriesSteps[] {
  if (sameIf === undefined) return anchors;
  const partOf = ({ labels }: SeriesSteps) => part.map((label) => labels[label]).join(' ');
  const groups = Map.groupBy(anchors, ({ labels }) => `${labels.instance} ${labels[sameIf]}`);
  return [...groups.values()].flatMap((same) => {
    const [shortest] = same.map(partOf).sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
    return same.filter((row) => partOf(row) === shortest);
  });
}

type Subject = Pick<UsageRow, 'entity' | 'workloadId' | 'version'> & { readonly container?: string };

function subjectOf(
  { of }: Pick<ProfileResource, 'of'>,
  labels: PrometheusLabels,
  names: SeriesEntityLookups,
  isPerContainer = false,
): Subject | null {
  if (typeof of === 'object') {
    const values = of.labels.flatMap((label) => labels[`exported_${label}`] ?? labels[label] ?? []);
    return { entity: { kind: 'resource', id: [of.kind, ...values].join('/') } };
  }
  if (of === 'host') {
    const host = hostEntityOf(labels, names);
    return host && { entity: host.entity };
  }
  if (of === 'target') return targetSubjectOf(labels, names);
  const container = containerEntityOf(labels, names);
  if (container === null) return null;
  const { entity, isWhole } = container;
  const subject = {
    entity,
    workloadId: workloadOfContainer(labels, entity.id),
    ...(labels.image && { version: labels.image }),
  };
  if (isWhole) return subject;
  const name = isPerContainer ? podContainerOf(labels) : null;
  return name === null ? null : { ...subject, container: name };
}

/** Null for a node-exporter, which stands for its host. */
export function targetSubjectOf(labels: PrometheusLabels, names: SeriesEntityLookups): Subject | null {
  const entity = names.hosts.has(labels.instance ?? '') ? undefined : scrapeTargetEntityOf(labels, names)?.entity;
  if (entity === undefined) return null;
  return { entity, workloadId: podIdOf(labels) === entity.id ? workloadOfPod(entity.id) : (labels.job ?? entity.id) };
}

/** Labels that say where a series comes from, not which resource it is. */
const placeLabels =
  /^(__name__|job|instance|(exported_)?(namespace|pod|container)|endpoint|service|node|prometheus(_replica)?)$/;
const containerLabels = /^(id|name|image|container_label_.*)$/;

/**
 * The container, host or target that a series' labels name, or else an entity of its own. The other labels are its part.
 * @param prefix begins the part
 */
export function placeOfSeries(
  name: string,
  labels: PrometheusLabels,
  names: SeriesEntityLookups,
  prefix: readonly string[] = [],
): Place {
  const container = subjectOf({ of: 'container' }, labels.id === undefined ? {} : labels, names);
  const own = Object.entries(labels).filter(
    ([label]) => !placeLabels.test(label) && !(container && containerLabels.test(label)),
  );
  const host = names.hosts.get(labels.instance ?? '');
  const place = container ?? (host && { entity: host.entity }) ?? targetSubjectOf(labels, names);
  const telling = place === null ? Object.entries(labels).filter(([label]) => label !== '__name__') : own;
  const told = [...prefix, ...telling.map(([, value]) => nameIn(value))];
  const entity: EntityRef = place?.entity ?? { kind: 'resource', id: [name, ...told].join('/') };
  const part = place === null || told.length === 0 ? null : told.join(' ');
  return { ...place, entity, part, key: `usage ${entity.kind}/${entity.id} ${resourceMetric(name, part)}` };
}

/** @param limits empty if the limit is a number */
export function usageRowsOfDeclared(
  resource: DeclaredResource,
  used: readonly SeriesSteps[],
  limits: readonly SeriesSteps[],
  names: SeriesEntityLookups,
): UsageRow[] {
  const limitsOf = joiner(used, limits);
  return used.flatMap((row): UsageRow | [] => {
    const { labels, lows, highs } = row;
    const { limit } = resource;
    const values =
      typeof limit === 'number'
        ? lows.map(() => limit)
        : (limitsOf(row)[0] ?? limits[limits.length === 1 ? 0 : -1])?.highs;
    if (values === undefined) return [];
    const valid = (all: readonly number[]) => all.map((value, step) => ((values[step] ?? 0) > 0 ? value : Number.NaN));
    const usage = { lows: valid(lows), highs: valid(highs), limits: values };
    return { ...placeOfSeries(resource.name, labels, names), type: typeOf(resource), role: 'usage', ...usage };
  });
}
