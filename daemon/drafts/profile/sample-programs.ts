import type { ClusterScanContext, Integration } from '../../../agent/integration.ts';
import { redactText } from '../../../agent/knowledge/redact.ts';
import { indexInventory } from '../../../agent/monitor/inventory-index.ts';
import { instancesWithProfiles } from '../../../agent/monitor/match-members.ts';
import { seriesReadsOf } from '../../../collectors/prometheus/profiles/series-reads.ts';
import { isPlatformMetric } from '../../../collectors/prometheus/slis/conventions.ts';
import type { Profile } from '../../../config/profile.ts';
import { recognize } from '../../../config/profile-recognition.ts';
import { commonLogFormat } from '../../../model/logs/client-noise.ts';
import { t } from '../../../model/messages/language.ts';
import { isSecretSetting } from '../../../model/secrets/names.ts';
import { isPersonalSetting } from '../../../model/secrets/personal-fields.ts';
import type { SurveyedSli } from '../../../model/telemetry/metric-survey.ts';
import type { SampledMetric, WorkloadSample } from '../../../model/telemetry/workload-sample.ts';
import { minuteMs } from '../../../model/time.ts';
import { type JoinedScans, serviceIdOf } from '../../discovery/join-scans.ts';
import { type Stack, serviceNameIn } from '../../discovery/stack.ts';
import { systemTime } from '../../system-clock.ts';
import { observedTypeOf } from './readings.ts';

/** One program, which several workloads may run. Its metrics are redacted; its log lines are not. */
export interface SampledProgram {
  /** For its profile. No known profile has it, since a namesake would replace that one. */
  readonly name: string;
  readonly workloads: readonly string[];
  /** The image or executable by which it is recognized, if it has one of its own. */
  readonly executable: string | undefined;
  readonly runs: readonly string[];
  readonly dependsOn: readonly string[];
  readonly metrics: ReadonlyMap<string, SampledMetric>;
  readonly alerts: readonly string[];
  readonly lines: readonly string[];
  readonly othersLines: readonly string[];
  /** What the agent counts of it without a draft. */
  readonly slis: readonly SurveyedSli[];
  readonly knownProfiles: readonly Profile[];
}

export interface ScannedStack {
  readonly joined: JoinedScans;
  readonly stack: Stack;
  readonly scans: readonly {
    readonly integration: Integration;
    readonly settings: Record<string, unknown>;
    readonly context: Omit<ClusterScanContext, 'clock' | 'timer' | 'signal'>;
  }[];
}

const timeoutMs = 5 * minuteMs;
/** These start any program, and so identify none. */
const launcher =
  /^((ba|da|a)?sh|env|tini|dumb-init|gosu|busybox|alpine|debian|ubuntu|python[\d.]*|node|java|ruby|php|dotnet)$|entrypoint/;

/** @param workloadId without it, each program that has no profile */
export async function samplePrograms(scanned: ScannedStack, workloadId?: string) {
  const { joined, stack } = scanned;
  const { profiles } = joined.monitor.programs;
  const executables = executablesOf(joined);
  const unprofiled = stack.services.filter(({ programs }) => programs.every(({ embedded }) => embedded));
  const ids = workloadId === undefined ? unprofiled.map(({ id }) => id) : [workloadId];
  const { samples, ...unread } = await readSamples(scanned, ids);
  const taken = new Set(profiles.map(({ name }) => name));
  const programs = [...Map.groupBy(ids, (id) => executables.get(id)?.own ?? id)].flatMap(([key, own]) => {
    const isOwn = ({ workload }: { readonly workload: string }) => own.includes(serviceIdOf(joined, workload));
    const services = stack.services.filter(({ id }) => own.includes(id));
    const workloads = own.map((id) => serviceNameIn(stack, id));
    const isUnasked = workloadId === undefined && services.every(({ isInfrastructure }) => isInfrastructure);
    const metrics = ownMetricsIn(samples.filter(isOwn), isUnasked ? [] : [key, ...workloads]);
    const isRead = metrics.keys().some((metric) => seriesReadsOf(profiles)(metric)?.profile.generic === false);
    // Of the monitoring, only an unknown exporter has something to teach.
    if (isUnasked && (metrics.size === 0 || isRead)) return [];
    const program: SampledProgram = {
      name: freeName(own.length > 1 ? key : workloads.join(), taken),
      workloads,
      executable: executables.get(own[0] ?? '')?.own,
      runs: [...new Set(own.flatMap((id) => executables.get(id)?.all ?? []))],
      dependsOn: [...new Set(services.flatMap(({ dependsOn }) => dependsOn.map((id) => serviceNameIn(stack, id))))],
      metrics,
      alerts: [...new Set(samples.filter(isOwn).flatMap(({ alerts }) => alerts))],
      ...linesOf(joined, own),
      slis: joined.sources.flatMap(({ result }) => result.metrics?.slis ?? []).filter(isOwn),
      knownProfiles: profiles,
    };
    return program;
  });
  return { programs, ...unread };
}

async function readSamples({ scans, joined }: ScannedStack, ids: readonly string[]) {
  const samples: WorkloadSample[] = [];
  const notes: string[] = [];
  const unwanted: string[] = [];
  const isWanted = (name: string) => {
    if (!ids.includes(serviceIdOf(joined, name))) unwanted.push(name);
    return !unwanted.includes(name);
  };
  for (const { integration, settings, context } of scans) {
    const whole = { ...context, ...systemTime, signal: AbortSignal.timeout(timeoutMs) };
    const found = await integration
      .sample?.(settings, whole, isWanted)
      .catch(({ message }: Error) => ({ samples: [], failures: [{ workload: integration.kind, why: message }] }));
    samples.push(...(found?.samples ?? []));
    for (const { workload, why } of found?.failures ?? [])
      notes.push(t`The metrics of ${workload} were not read: ${why}`);
  }
  return { samples, notes, unwanted };
}

/** A workload's own name is the one that the fewest others share, since one image may hold many programs. */
function executablesOf({ monitor }: JoinedScans) {
  const all = new Map(instancesWithProfiles(monitor).map(({ instance, profile }) => [instance.workloadId, profile]));
  const users = Map.groupBy(
    [...all.values()].flatMap(({ programs }) => [...new Set(programs)]),
    (name) => name,
  );
  const identifies = (name: string) =>
    /^\w[\w.-]*$/.test(name) &&
    !launcher.test(name) &&
    redactText(name) === name &&
    !recognize(monitor.programs.profiles, { programs: [name] }).some(({ embedded }) => embedded);
  const byRarity = (a: string, b: string) => (users.get(a)?.length ?? 0) - (users.get(b)?.length ?? 0);
  return new Map(
    [...all].map(([id, { programs }]) => [id, { all: programs, own: programs.filter(identifies).sort(byRarity)[0] }]),
  );
}

function freeName(wanted: string, taken: Set<string>): string {
  const words = wanted
    .replace(/^.*\//, '')
    .toLowerCase()
    .match(/[a-z][a-z0-9]*/g);
  const base = words?.join('-').slice(0, 28) ?? 'program';
  let name = base;
  for (let number = 2; taken.has(name); number += 1) name = `${base}-${number}`;
  taken.add(name);
  return name;
}

/** A profile applies wherever its metrics are, so those of a runtime or the platform count only for their namesake. */
function ownMetricsIn(samples: readonly WorkloadSample[], names: readonly string[]): Map<string, SampledMetric> {
  const isNamesake = (metric: string) => names.some((name) => metric.startsWith(`${name.replace(/^.*\//, '')}_`));
  const metrics = new Map<string, SampledMetric>();
  for (const metric of samples.flatMap((sample) => sample.metrics)) {
    const { name } = metric;
    if ((isPlatformMetric(name) && !isNamesake(name)) || redactText(name) !== name) continue;
    const series = metric.series.map((own) => ({ ...own, labels: redactedLabels(own.labels) }));
    metrics.set(name, {
      ...metric,
      type: observedTypeOf(metric),
      series: [...(metrics.get(name)?.series ?? []), ...series],
    });
  }
  return metrics;
}

const redactedLabels = (labels: Readonly<Record<string, string>>) =>
  Object.fromEntries(
    Object.entries(labels)
      .filter(([label]) => /^[A-Za-z_]\w*$/.test(label) && redactText(label) === label)
      .map(([label, value]) => [
        label,
        isSecretSetting(label) || isPersonalSetting(label, value) ? '[secret]' : redactText(value),
      ]),
  );

/** Without access logs, which clients write and no condition reads. */
function linesOf({ logs, monitor: { observedInventory: inventory } }: JoinedScans, ids: readonly string[]) {
  const found = { lines: [] as string[], othersLines: [] as string[] };
  for (const { entity, text } of logs) {
    const id = (inventory && indexInventory(inventory).instances.get(entity.id)?.workloadId) ?? entity.id;
    if (!commonLogFormat.test(text)) found[ids.includes(id) ? 'lines' : 'othersLines'].push(text);
  }
  return found;
}
