import { hasSameItems } from '../../../model/collections/same-data.ts';
import { t } from '../../../model/messages/language.ts';
import type { WorkObservation } from '../../../model/observation.ts';
import type { MetricSli } from '../../../model/telemetry/metric-sli.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { ProfilePoll } from '../profiles/poll.ts';
import { replicaLabelsOf } from '../profiles/queried-series.ts';
import type { LabeledPoint } from '../series-snapshot.ts';
import type { PrometheusSource } from '../source.ts';
import { scrapeTargetKey } from '../targets.ts';
import type { CounterSource } from './counter-source.ts';
import { RuleReader, type SliPoll, type SliReport } from './rule-reader.ts';
import { type SliRule, sliRulesFor } from './sli-rules.ts';

/** Each rule in use costs a query per poll for each of its counters, however many workloads have them. */
const budget = { perWorkload: 6, rules: 100 };
/** A rule that is not in use is tried ever more rarely, up to these intervals. */
const retryMsMax = { unused: 5 * minuteMs, unfit: 6 * hourMs };

interface Candidate {
  readonly reader: RuleReader;
  readonly sinceMs: number;
  dueAtMs: number;
}

type SliSettings = Pick<PrometheusSource, 'queues' | 'metricSlis'>;

/** Finds the counters that tell each workload's good work from its bad, and reads them. */
export class MetricSlis {
  readonly #queues: SliPoll['queues'];
  readonly #declared: readonly MetricSli[];
  #candidates = new Map<string, Candidate>();
  /** For each workload, its rules and when each last had series. A choice outlasts an outage, so an SLI keeps its name. */
  readonly #chosen = new Map<string, Map<RuleReader, number>>();
  readonly #leftOut = new Map<RuleReader, string[]>();
  #names: readonly string[] | null = null;
  #typedNames: readonly string[] = [];
  #profiles: ProfilePoll['profiles'] = [];
  #beganAtMs: number | undefined;

  constructor({ queues = [], metricSlis = [] }: SliSettings) {
    this.#queues = queues;
    this.#declared = metricSlis;
  }

  /** What the budget leaves out, and what the configuration names in vain. */
  get notes(): string[] {
    const leftOut = [...this.#leftOut].flatMap(([{ rule }, ids]) => ids.map((id) => `${id}: ${rule.name}`));
    const used = new Set([...this.#rulesInUse()].map(({ rule }) => rule.name));
    const idle = this.#declared.flatMap(({ workload, metric }) => (used.has(metric) ? [] : `${workload}: ${metric}`));
    return [
      leftOut.length > 0 ? t`Left out by the budget for SLIs, unless \`slis\` lists them: ${leftOut.join(', ')}` : [],
      idle.length > 0
        ? t`No series tells good work from bad for ${idle.join(', ')}. Check \`metric\`, and give \`label\` or \`failures\`.`
        : [],
    ].flat();
  }

  /** The work since the last call. The first call also reads the last minutes, if the source has them. */
  async read(poll: ProfilePoll, scrapes: readonly LabeledPoint[], counters: CounterSource): Promise<SliReport[]> {
    if (scrapes.length === 0) return [];
    const { atMs } = poll;
    const replicaLabels = replicaLabelsOf([...Map.groupBy(scrapes, ({ labels }) => scrapeTargetKey(labels)).values()]);
    const types = await counters.types(atMs);
    const context = { poll, counters, queues: this.#queues, replicaLabels, scrapes, types };
    this.#refresh(context);
    const inUse = this.#rulesInUse();
    const due = [...this.#candidates.values()].filter(({ reader, dueAtMs }) => !inUse.has(reader) && dueAtMs <= atMs);
    const surveyed = new Set(due.sort((a, b) => a.dueAtMs - b.dueAtMs).slice(0, counters.surveysMax));
    const reports: SliReport[] = [];
    for (const candidate of this.#candidates.values()) {
      const { reader, sinceMs } = candidate;
      if (surveyed.has(candidate)) {
        await reader.survey(context);
        const isHopeless = reader.isUnfit && reader.rule.origin === 'convention';
        const waitMs = isHopeless ? 5 * minuteMs + 4 * (atMs - sinceMs) : (atMs - sinceMs) / 2;
        candidate.dueAtMs = atMs + Math.min(waitMs, retryMsMax[isHopeless ? 'unfit' : 'unused']);
        this.#choose(reader, inUse, atMs);
      }
      if (!inUse.has(reader)) continue;
      const found = await reader.read(context);
      this.#choose(reader, inUse, atMs);
      for (const report of found) if (this.#chosen.get(report.workloadId)?.has(reader)) reports.push(report);
    }
    return reports;
  }

  #rulesInUse(): Set<RuleReader> {
    return new Set(this.#chosen.values().flatMap((rules) => rules.keys()));
  }

  #refresh({ poll, counters: { names }, types }: SliPoll): void {
    if (!hasSameItems(poll.profiles, this.#profiles)) {
      // A review has changed which rule is the best.
      for (const kept of [this.#candidates, this.#chosen]) kept.clear();
      [this.#profiles, this.#names, this.#beganAtMs] = [poll.profiles, null, undefined];
    }
    for (const [id, readers] of this.#chosen) {
      for (const [reader, atMs] of readers) if (poll.atMs - atMs > hourMs) readers.delete(reader);
      if (readers.size === 0) this.#chosen.delete(id);
    }
    if (this.#names !== null && hasSameItems(names, this.#names) && hasSameItems(types.names, this.#typedNames)) return;
    this.#names = names;
    this.#typedNames = types.names;
    this.#beganAtMs ??= poll.atMs;
    const before = this.#candidates;
    this.#candidates = new Map();
    const unused = [...new Set(types.names).difference(new Set(names))];
    for (const rule of sliRulesFor({ names, unused }, poll, this.#declared)) {
      const reader = before.get(rule.key)?.reader ?? new RuleReader(rule, this.#beganAtMs);
      const known = reader.extend(rule) ? undefined : before.get(rule.key);
      this.#candidates.set(rule.key, known ?? { reader, sinceMs: poll.atMs, dueAtMs: 0 });
    }
    // A restarted process has no labelled series until its first request.
    const inUse = this.#rulesInUse();
    for (const [key, candidate] of before)
      if (inUse.has(candidate.reader) && !this.#candidates.has(key)) this.#candidates.set(key, candidate);
    for (const reader of this.#leftOut.keys()) if (!this.#candidates.has(reader.rule.key)) this.#leftOut.delete(reader);
  }

  /** Gives a rule to each of its workloads that has room, and does not count the same work already. */
  #choose(reader: RuleReader, inUse: Set<RuleReader>, atMs: number): void {
    const { rule, workloadIds } = reader;
    const isDeclared = this.#declared.some(({ metric }) => metric === rule.name);
    const leftOut: string[] = [];
    for (const id of workloadIds) {
      const readers = this.#chosen.get(id) ?? new Map<RuleReader, number>();
      if (!readers.has(reader)) {
        const rivals = [...readers].filter(
          ([{ rule: other }]) => other.name === rule.name || (!isDeclared && repeats(rule, other)),
        );
        // A release may rename its metrics.
        const stays = ([rival, seenAtMs]: [RuleReader, number]) =>
          atMs - seenAtMs < retryMsMax.unused && (rule.yields || !rival.rule.yields);
        if (rule.origin !== 'owner' && rivals.some(stays)) continue;
        for (const [rival] of rivals) readers.delete(rival);
        const isFull = readers.size >= budget.perWorkload || (!inUse.has(reader) && inUse.size >= budget.rules);
        if (isFull && !isDeclared) {
          leftOut.push(id);
          continue;
        }
      }
      this.#chosen.set(id, readers.set(reader, atMs));
      inUse.add(reader);
    }
    this.#leftOut.set(reader, leftOut);
  }
}

/** Most programs count an HTTP request in several metrics, and a profile knows the best. */
const repeats = (rule: SliRule, chosen: SliRule): boolean =>
  rule.slot === chosen.slot || (rule.origin !== 'profile' && chosen.slot === 'http' && /http/i.test(rule.name));

export const workObservationsOf = (reports: readonly SliReport[]): WorkObservation[] =>
  reports.flatMap(({ workloadId, instanceId, reporter, measure, periods }) =>
    periods.map(({ toMs, ...counted }) => ({
      kind: 'work',
      source: 'prometheus',
      observedAtMs: toMs,
      entity: instanceId === null ? { kind: 'workload', id: workloadId } : { kind: 'instance', id: instanceId },
      workloadId,
      reporter,
      measure,
      ...counted,
    })),
  );
