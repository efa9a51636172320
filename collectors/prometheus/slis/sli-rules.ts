import {
  confirmedAmong,
  isNotWork,
  isUnconfirmed,
  type LabelMatch,
  matchesAnyLabel,
  type Profile,
  type ProfileCalls,
  type ProfileMetric,
  type ProfileRequests,
} from '../../../config/profile.ts';
import { builtInProfiles } from '../../../config/profile-files.ts';
import { type ProfileSli, readsMetric } from '../../../config/profile-slis.ts';
import type { MetricSli } from '../../../model/telemetry/metric-sli.ts';
import { metricsMatching } from '../profiles/request-samples.ts';
import { isSliMetric, matchesWhere, type SeriesRead } from '../profiles/series-reads.ts';
import type { PrometheusLabels } from '../series.ts';
import {
  type CounterPair,
  isPlatformMetric,
  livenessCalls,
  mayHaveResults,
  namesWork,
  pairsAmong,
  siblingFailuresAmong,
  stemOf,
  unitOf,
} from './conventions.ts';
import { type DeclaredResults, declaredResultsOf } from './declared-results.ts';
import { protocolLabels, resultLabelsOf, resultOfLabels } from './result-labels.ts';
import type { SeriesResult } from './target-counts.ts';

/** One way to count work, for whichever workloads have its series. */
export interface SliRule {
  /** Unique among the rules. A rule keeps its key when it gains a metric, such as its first counter of failures. */
  readonly key: string;
  readonly name: string;
  readonly unit: 'requests' | 'jobs';
  readonly origin: 'owner' | 'profile' | 'convention';
  /** Rules with the same slot count the same work, so a workload takes only the first. */
  readonly slot: string;
  readonly metrics: readonly string[];
  /** The drafted profile that it comes from. */
  readonly draft?: string;
  /** No repair rests on the rule of an unconfirmed draft, so it never keeps the place of one on which a repair may. */
  readonly yields?: boolean;
  /** The labels that it reads, beside those of the target. */
  readonly labels: readonly string[];
  readonly ignore: readonly LabelMatch[];
  readonly where?: SeriesRead['where'];
  /** Null for a series that says nothing of results. */
  resultOf(metric: string, labels: PrometheusLabels): SeriesResult | null;
  readonly pair?: CounterPair | undefined;
  /** The owner's patterns, for the first of `labels`. */
  readonly declared?: DeclaredResults | undefined;
  /** Only a label with the route can tell its health checks from its work. */
  readonly needsRoute?: boolean;
  readonly cannotConfirm?: boolean;
  /** These name the workload that did the work, where that is not the exporter's own. */
  readonly callee?: ProfileCalls['callee'] | undefined;
  readonly services?: ProfileCalls['callee'] | undefined;
  readonly containerLabel?: string | undefined;
  readonly workers?: Pick<Profile, 'workerLabel' | 'queueLabel'>;
  readonly declaredFor?: string;
  readonly repeatedBy?: string | undefined;
}

/** Each costs a query per poll. */
const siblingsMax = 2;

/**
 * Every rule that a source's metrics allow, best first.
 * @param unused the counters that targets declare, and that have no series yet
 */
export function sliRulesFor(
  { names, unused }: { readonly names: readonly string[]; readonly unused: readonly string[] },
  { profiles, reads }: { readonly profiles: readonly Profile[]; readonly reads: readonly SeriesRead[] },
  declared: readonly MetricSli[],
): SliRule[] {
  const rulesOf = (profile: Profile): SliRule[] => {
    const own = reads.filter((read) => read.profile === profile && !isPlatformMetric(read.metric));
    const listed = profile.slis.flatMap((sli) => listedRule(profile, sli, names));
    const rules = [...listed, ...requestRules(profile, own), ...taskRules(profile, own)];
    return profile.draft
      ? rules.map((rule) => ({ ...rule, draft: profile.name, yields: isUnconfirmed(profile) }))
      : rules;
  };
  const ignore = profiles.flatMap((profile) => (profile.generic && profile.requests ? profile.ignore : []));
  // A draft takes no SLI away by reading its counter for something else.
  const profiled = new Set(reads.flatMap(({ metric, profile }) => (profile.draft ? [] : metric)));
  const isFree = (name: string) => !isNotWork(profiles, name) && !isSliMetric(profiles, name);
  const pairs = pairsAmong([...names, ...unused]).filter(
    ({ failures }) => !failures.some((name) => profiled.has(name)),
  );
  const pairOf = new Map(pairs.map((pair) => [pair.metric, pair]));
  const siblingsOf = siblingFailuresAmong(names);
  const counters = new Set([...pairOf.keys(), ...names.filter((name) => !profiled.has(name) && mayHaveResults(name))]);
  const conventional = [...counters.intersection(new Set(names))]
    .filter(isFree)
    .map((name) => conventionalRule(name, pairOf.get(name), siblingsOf(name), [...ignore, livenessCalls]));
  const isDeclared = (name: string) => declared.some(({ metric }) => metric === name);
  const rankOf = ({ name }: SliRule) => 4 * +isDeclared(name) + 2 * +namesWork(name) + +name.endsWith('_total');
  const found = [
    ...confirmedAmong(profiles).flatMap(rulesOf),
    ...conventional.sort((a, b) => rankOf(b) - rankOf(a)),
    ...profiles.filter(isUnconfirmed).flatMap(rulesOf),
  ];
  const isKnown = ({ metric, label, failures, unit }: MetricSli) =>
    (label ?? failures) === undefined &&
    found.some((rule) => rule.name === metric && (unit ?? rule.unit) === rule.unit);
  return [...declared.flatMap((sli) => (isKnown(sli) ? [] : ownerRule(sli, ignore))), ...found];
}

const measureNamed = (name: string) => ({ name, unit: unitOf(name), slot: stemOf(name) });

/** A counter whose labels tell its results, or whose failures have a counter of their own, or both. */
function conventionalRule(
  name: string,
  pair: CounterPair | undefined,
  siblings: readonly string[],
  ignore: SliRule['ignore'],
): SliRule {
  const labels = mayHaveResults(name) ? resultLabelsOf(name) : [];
  const failures = pair ? [...pair.failures, ...pair.refusals] : siblings.slice(0, siblingsMax);
  const resultOf: SliRule['resultOf'] = (metric, values) => {
    if (metric !== name) return pair ? 'failures' : 'otherFailures';
    const result = resultOfLabels(metric, values, labels);
    // Without a result that is understood, the name has to say what the series counts.
    return pair && (result ?? 'unknown') === 'unknown' ? pair.counts : result;
  };
  const metrics = [name, ...failures];
  return {
    ...measureNamed(name),
    key: `counter ${name}`,
    origin: 'convention',
    metrics,
    labels,
    ignore,
    resultOf,
    pair,
  };
}

function ownerRule(sli: MetricSli, ignore: SliRule['ignore']): SliRule {
  const { workload, metric: name, label, failures, unit = unitOf(name) } = sli;
  const labels = label === undefined ? resultLabelsOf(name) : [label];
  const declared = label !== undefined && (sli.good ?? sli.bad) ? declaredResultsOf(sli, label) : undefined;
  const resultOf: SliRule['resultOf'] = (metric, values) => {
    if (metric === failures) return 'bad';
    if (declared) return declared.resultOf(values[label ?? ''] ?? '');
    return resultOfLabels(metric, values, labels) ?? (failures ? 'good' : null);
  };
  const read = { key: `owner ${workload} ${name}`, metrics: [name, failures ?? []].flat(), labels, ignore };
  return { ...measureNamed(name), ...read, unit, origin: 'owner', declaredFor: workload, resultOf, declared };
}

/** An entry of a profile's `slis`. */
function listedRule({ ignore }: Profile, sli: ProfileSli, names: readonly string[]): SliRule | [] {
  const { name, unit, good, all, failed, byStatus } = sli;
  const metrics = names.filter((metric) => readsMetric(sli, metric));
  if (metrics.length === 0) return [];
  const statuses = byStatus.length > 0 ? resultLabelsOf(name) : [];
  const resultOf: SliRule['resultOf'] = (metric, labels) => {
    const isIn = (parts: ProfileSli['good']) =>
      parts.some(({ from, where }) => from.test(metric) && matchesWhere(labels, where));
    if (isIn(failed)) return 'bad';
    if (isIn(good)) return 'good';
    if (isIn(all)) return 'ended';
    return isIn(byStatus) ? resultOfLabels(metric, labels, statuses) : null;
  };
  const selecting = [good, all, failed, byStatus].flat().flatMap(({ where }) => Object.keys(where));
  const read = { key: `listed ${name}`, metrics, labels: [...statuses, ...selecting], ignore, resultOf };
  const subject = { callee: sli.service, containerLabel: sli.container };
  return { ...read, ...subject, name, unit, slot: name, origin: 'profile', cannotConfirm: sli.includesHealthChecks };
}

function requestRules(profile: Profile, reads: readonly SeriesRead[]): SliRule[] {
  const { requests, calls } = profile;
  // The owner's profile defines its program's words: those that it does not call failed are good.
  const definesWords = !builtInProfiles().includes(profile);
  const rulesOf = (counted: ProfileRequests | ProfileCalls, slot: string, more: readonly string[]) =>
    (counted.failed.length === 0 ? [] : metricsMatching(reads, counted, 'counters')).map((name): SliRule => {
      const { failed, where } = counted;
      const own = failed.flatMap(({ labels }) => labels);
      const statuses = [...new Set([...own, ...protocolLabels])];
      const resultOf: SliRule['resultOf'] = (metric, labels) => {
        if (matchesAnyLabel(failed, labels)) return 'bad';
        const result = resultOfLabels(metric, labels, statuses);
        return result === 'unknown' && definesWords && own.some((label) => labels[label]) ? 'good' : result;
      };
      const read = { metrics: [name], labels: [...statuses, ...more], ignore: reads[0]?.ignore ?? [], where };
      return { key: `${slot} ${name}`, name, unit: 'requests', origin: 'profile', slot, ...read, resultOf };
    });
  const ofCallees = calls.flatMap((counted) =>
    rulesOf(counted, 'calls', []).map((rule) => ({ ...rule, callee: counted.callee })),
  );
  if (requests === undefined) return ofCallees;
  const { protocol, repeatedBy, where, service: services } = requests;
  // An ingress controller's requests are those of its backends.
  const isPassedOn = ({ name }: SliRule) =>
    Object.keys(where).length === 0 && ofCallees.some((rule) => rule.name === name);
  const served = rulesOf(requests, protocol, [repeatedBy ?? []].flat()).filter((rule) => !isPassedOn(rule));
  // Health checks go straight to a service, so a proxy sees none of them.
  const needsRoute = profile.generic && protocol === 'http';
  return [
    ...served.map((rule) => ({ ...rule, repeatedBy, services, needsRoute })),
    // A mesh counts a request at both ends, under one name.
    ...ofCallees.map((rule) =>
      served.some(({ name }) => name === rule.name) ? { ...rule, name: `${rule.name}:callers` } : rule,
    ),
  ];
}

function taskRules(profile: Profile, reads: readonly SeriesRead[]): SliRule[] {
  const mappingsOf = (wanted: string) => profile.metrics.filter(({ name }) => name === wanted);
  const isListed = ({ from }: { readonly from: string }) => reads.some(({ metric }) => metric === from);
  const completions = mappingsOf('work.completed');
  // A draft lists one pair for each role of its program, whereas other profiles list alternatives.
  const pairs =
    profile.draft && completions.length > 1
      ? completions.map((completed) => [completed, profile.metrics[profile.metrics.indexOf(completed) + 1]])
      : [[completions, mappingsOf('work.errors')].map((mappings) => mappings.find(isListed) ?? mappings[0])];
  return pairs.flatMap(([completed, errors]) =>
    completed && errors?.name === 'work.errors' && [completed, errors].some(isListed)
      ? taskRule(profile, completed, errors)
      : [],
  );
}

function taskRule(profile: Profile, completed: ProfileMetric, errors: ProfileMetric): SliRule {
  const { workerLabel = [], queueLabel = [], ignore } = profile;
  const resultOf: SliRule['resultOf'] = (metric, labels) => {
    if (metric === errors.from && matchesWhere(labels, errors.where)) return 'bad';
    if (metric === completed.from && matchesWhere(labels, completed.where)) return 'good';
    // A draft was made of a healthy program, and cannot list all its words for a failure.
    return profile.draft && resultOfLabels(metric, labels, Object.keys(errors.where)) === 'bad' ? 'bad' : 'neither';
  };
  const metrics = [...new Set([completed.from, errors.from])];
  const labels = [workerLabel, queueLabel, Object.keys({ ...completed.where, ...errors.where })].flat();
  const measure = { key: `tasks ${metrics}`, name: completed.from, unit: 'jobs', slot: 'tasks' } as const;
  return { ...measure, origin: 'profile', metrics, labels, ignore, resultOf, workers: profile };
}
