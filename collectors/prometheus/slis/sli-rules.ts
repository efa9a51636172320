import {
  type LabelMatch,
  matchesAnyLabel,
  type Profile,
  type ProfileCalls,
  type ProfileMetric,
  type ProfileRequests,
} from '../../../config/profile.ts';
import type { MetricSli } from '../../../model/telemetry/metric-sli.ts';
import { metricsMatching } from '../profiles/request-samples.ts';
import { matchesWhere, type SeriesRead } from '../profiles/series-reads.ts';
import type { PrometheusLabels } from '../series.ts';
import {
  type CounterPair,
  includesFailures,
  isPlatformMetric,
  mayHaveResults,
  namesWork,
  pairsAmong,
  resultLabels,
  resultOfLabels,
  stemOf,
  unitOf,
  type WorkResult,
} from './conventions.ts';

/** One way to count work, for whichever workloads have its series. */
export interface SliRule {
  /** Unique among the rules. */
  readonly key: string;
  readonly name: string;
  readonly unit: 'requests' | 'jobs';
  readonly origin: 'owner' | 'profile' | 'label' | 'pair';
  /** Rules with the same slot count the same work, so a workload takes only the first. */
  readonly slot: string;
  readonly metrics: readonly string[];
  /** The labels that it reads, beside those of the target. */
  readonly labels: readonly string[];
  readonly ignore: readonly LabelMatch[];
  readonly where?: SeriesRead['where'];
  /** Null for a series that says nothing of results. */
  resultOf(metric: string, labels: PrometheusLabels): WorkResult | null;
  /** Failures beside a total that has never counted anything are not its failures. */
  readonly needsTotal?: boolean;
  /** These three name the workload that did the work, where that is not the exporter's own. */
  readonly callee?: ProfileCalls['callee'];
  readonly workers?: Pick<Profile, 'workerLabel' | 'queueLabel'>;
  readonly declaredFor?: string;
  readonly repeatedBy?: string | undefined;
}

/** Every rule that a source's metrics allow, best first. */
export function sliRulesFor(
  names: readonly string[],
  { profiles, reads }: { readonly profiles: readonly Profile[]; readonly reads: readonly SeriesRead[] },
  declared: readonly MetricSli[],
): SliRule[] {
  const ofProfiles = profiles.flatMap((profile) => {
    const own = reads.filter((read) => read.profile === profile && !isPlatformMetric(read.metric));
    return [...requestRules(profile, own), ...taskRules(profile, own)];
  });
  const ignore = profiles.flatMap((profile) => (profile.generic && profile.requests ? profile.ignore : []));
  // A draft takes no SLI away by reading its counter for something else.
  const profiled = new Set(reads.flatMap(({ metric, profile }) => (profile.draft ? [] : metric)));
  const conventional = [
    ...names.filter((name) => !profiled.has(name) && mayHaveResults(name)).map((name) => labelRule(name, ignore)),
    ...pairsAmong(names).flatMap((pair) => (profiled.has(pair.failures) ? [] : pairRule(pair, ignore))),
  ];
  const isDeclared = (name: string) => declared.some(({ metric }) => metric === name);
  const rankOf = ({ name }: SliRule) => 4 * +isDeclared(name) + 2 * +namesWork(name) + +name.endsWith('_total');
  const found = [...ofProfiles, ...conventional.sort((a, b) => rankOf(b) - rankOf(a))];
  const isKnown = ({ metric, label, failures, unit }: MetricSli) =>
    (label ?? failures) === undefined &&
    found.some((rule) => rule.name === metric && (unit ?? rule.unit) === rule.unit);
  return [...declared.flatMap((sli) => (isKnown(sli) ? [] : ownerRule(sli, ignore))), ...found];
}

function labelRule(name: string, ignore: SliRule['ignore']): SliRule {
  const measure = { key: `label ${name}`, name, unit: unitOf(name), slot: stemOf(name) };
  return { ...measure, origin: 'label', metrics: [name], labels: resultLabels, ignore, resultOf: resultOfLabels };
}

function pairRule(pair: CounterPair, ignore: SliRule['ignore']): SliRule {
  const { metric: name, counts, failures, refusals } = pair;
  const resultOf = (metric: string) => (metric === name ? counts : 'bad');
  const metrics = [name, failures, ...refusals];
  const own = { key: `pair ${metrics}`, metrics, labels: [], resultOf, needsTotal: includesFailures(pair) };
  return { ...labelRule(name, ignore), ...own, origin: 'pair' };
}

function ownerRule(sli: MetricSli, ignore: SliRule['ignore']): SliRule {
  const { workload, metric: name, label, failures, unit = unitOf(name) } = sli;
  const [good, bad] = [sli.good, sli.bad].map((pattern) => (pattern === undefined ? null : RegExp(`^(?:${pattern})$`)));
  const read = label === undefined ? resultLabels : [label];
  const resultOf: SliRule['resultOf'] = (metric, labels) => {
    if (metric === failures) return 'bad';
    if (label === undefined || !(good || bad))
      return resultOfLabels(metric, labels, read) ?? (failures ? 'good' : null);
    const value = labels[label] ?? '';
    if (bad?.test(value)) return 'bad';
    if (good?.test(value)) return 'good';
    // A misspelt label must not make all work good, nor all of it bad.
    if (value === '') return null;
    if (good && bad) return 'neither';
    return good ? 'bad' : 'good';
  };
  const own = { key: `owner ${workload} ${name}`, unit, metrics: [name, failures ?? []].flat(), labels: read };
  return { ...labelRule(name, ignore), ...own, origin: 'owner', declaredFor: workload, resultOf };
}

function requestRules({ requests, calls }: Profile, reads: readonly SeriesRead[]): SliRule[] {
  const rulesOf = (counted: ProfileRequests | ProfileCalls, slot: string, more: readonly string[]) =>
    (counted.failed.length === 0 ? [] : metricsMatching(reads, counted, 'counters')).map((name): SliRule => {
      const { failed, where } = counted;
      const statuses = failed.flatMap(({ labels }) => labels);
      const resultOf: SliRule['resultOf'] = (metric, labels) => {
        if (matchesAnyLabel(failed, labels)) return 'bad';
        const result = resultOfLabels(metric, labels, statuses);
        return result === 'unknown' ? 'good' : result;
      };
      const read = { metrics: [name], labels: [...statuses, ...more], ignore: reads[0]?.ignore ?? [], where };
      return { key: `${slot} ${name}`, name, unit: 'requests', origin: 'profile', slot, ...read, resultOf };
    });
  const ofCallees = calls.flatMap((counted) => {
    const { callee } = counted;
    return rulesOf(counted, 'calls', [...callee.name, ...callee.namespace]).map((rule) => ({ ...rule, callee }));
  });
  if (requests === undefined) return ofCallees;
  const { protocol, repeatedBy, where } = requests;
  // An ingress controller's requests are those of its backends.
  const isPassedOn = ({ name }: SliRule) =>
    Object.keys(where).length === 0 && ofCallees.some((rule) => rule.name === name);
  const served = rulesOf(requests, protocol, [repeatedBy ?? []].flat()).filter((rule) => !isPassedOn(rule));
  return [
    ...served.map((rule) => ({ ...rule, repeatedBy })),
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
