import type { Profile } from '../../../config/profile.ts';
import { recognize } from '../../../config/profile-recognition.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { EntityRef } from '../../../model/entity.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { minuteMs } from '../../../model/time.ts';
import {
  endingPauseMs,
  fitsWriter,
  repeatsMin,
  type ServiceLog,
  type SignatureRun,
} from '../../monitor/logs/program-logs.ts';
import { instancesWithProfiles } from '../../monitor/match-members.ts';
import type { Topology } from '../../monitor/topology.ts';
import type { ServiceScope } from '../services/readings.ts';
import { calleesOf, namespaceOf, workloadRef } from '../services/service-graph.ts';

/** A log signature that holds now, and whose fault it shows. */
export interface Sighting {
  readonly run: SignatureRun;
  readonly witness: EntityRef;
  readonly blamed: EntityRef;
  /** The blamed entity only stands in for a server or client that is not known, so no repair applies to it. */
  readonly isStandIn: boolean;
  readonly hasExited: boolean;
  /** Too small a share of its log to be a fault by itself. */
  readonly isRare: boolean;
}

/** What a process and its clients log this soon after its start belongs to the start. */
const startUpMs = 20_000;
const exitWithinMs = 15_000;
/** The longest back-off between the runs of a crash loop, and a read of the log. */
const crashGapMs = 6 * minuteMs;
const terminatedCode = 143;
const clientShowsWithinMs = 2 * minuteMs;
const denseMatchesMin = 10;
const rareRatio = 0.02;

const recognizedIn = memoizeWeak((_topology: Topology) => new Map<string, readonly Profile[]>());

function runsProgram({ monitor, topology }: ServiceScope, { kind, id }: EntityRef, program: Profile): boolean {
  const { services, profiles } = monitor.programs;
  if (services.get(`${kind}/${id}`)?.formats.has(program)) return true;
  const known = recognizedIn(topology);
  if (known.size === 0)
    for (const { instance, profile } of instancesWithProfiles(monitor))
      if (!known.has(instance.workloadId)) known.set(instance.workloadId, recognize(profiles, profile));
  return kind === 'workload' && known.get(id)?.includes(program) === true;
}

/** The one server of this kind that a client calls. An address in a secret leaves no edge, so its only neighbour counts too. */
function serverOf(scope: ServiceScope, { id: client }: EntityRef, program: Profile): EntityRef | undefined {
  const among = (ids: readonly string[]) => ids.map(workloadRef).filter((other) => runsProgram(scope, other, program));
  const called = among(calleesOf(scope.topology, client));
  const known =
    called.length > 0
      ? called
      : among([...scope.topology.workloads.keys()].filter((id) => namespaceOf(id) === namespaceOf(client)));
  // Of several, it is the one that answers but fails its health check.
  const unready = called.filter(({ id }) =>
    scope.topology.instancesOfWorkload.get(id)?.some(({ state, ready }) => state === 'running' && ready === false),
  );
  const [server, other] = unready.length > 0 ? unready : known;
  return other === undefined ? server : undefined;
}

/** When these workloads had all finished starting. Never, while one of them has no replica that serves. */
export function settledAtMs({ topology }: ServiceScope, workloadIds: readonly string[], mustServe: boolean): number {
  const times = workloadIds.map((id) => {
    const members = topology.instancesOfWorkload.get(id) ?? [];
    if (mustServe && topology.workloads.has(id) && !topology.jobs.has(id) && !members.some(isInstanceReady))
      return Infinity;
    return Math.max(-Infinity, ...members.map(({ startedAtMs }) => (startedAtMs ?? -Infinity) + startUpMs));
  });
  return Math.max(-Infinity, ...times);
}

/** Whether the writer failed right after such a line, and is still down or keeps failing. */
function hasExitedFrom({ topology, nowMs }: ServiceScope, run: SignatureRun): boolean {
  const instance = topology.instances.get(run.last.writer.id);
  const exit = instance?.exits.at(-1);
  if (instance === undefined || !exit?.code || exit.code === terminatedCode || instance.stoppedBy === 'operator')
    return false;
  const afterMs = exit.atMs - run.last.atMs;
  // Some engines round the time of an exit down to the second.
  if (afterMs >= -1_000 && afterMs <= exitWithinMs) run.precededExit = true;
  const isDown = instance.state === 'stopped' || instance.state === 'crash-looping';
  const isLooping = instance.restarts >= 2 && nowMs - exit.atMs < minuteMs;
  return run.precededExit === true && afterMs < crashGapMs && (isDown || isLooping);
}

function continues({ topology, nowMs }: ServiceScope, { delayMs }: ServiceLog, run: SignatureRun): boolean {
  const { side, last, bursts } = run;
  if (nowMs - last.atMs > endingPauseMs(run) + delayMs) return false;
  if (side !== 'begins') return run.hasLasted ?? bursts.count >= repeatsMin;
  // A state ends with the process that announced it.
  const instance = topology.instances.get(last.writer.id);
  return last.writer.kind !== 'instance' || (instance?.state === 'running' && (instance.startedAtMs ?? 0) <= last.atMs);
}

function sightingOf(scope: ServiceScope, log: ServiceLog, run: SignatureRun): Sighting[] {
  const { rule, side, sinceMs, last } = run;
  const { entity: witness } = log;
  const hasExited = hasExitedFrom(scope, run);
  if (!hasExited && !continues(scope, log, run)) return [];
  const isOwn = rule.profile.embedded || runsProgram(scope, witness, rule.profile);
  if (!fitsWriter(run, isOwn)) return [];
  const server = isOwn ? witness : serverOf(scope, witness, rule.profile);
  const isSymptom = rule.role === 'symptom';
  const awaited = [isOwn ? [] : (server?.id ?? []), isSymptom ? calleesOf(scope.topology, witness.id) : []].flat();
  const readyAtMs = settledAtMs(scope, awaited, isSymptom);
  const fromMs = Math.max(sinceMs, readyAtMs, settledAtMs(scope, [witness.id], false));
  // The line that ends a state may not have arrived yet.
  const untilMs = side === 'begins' ? scope.nowMs - log.delayMs : last.atMs;
  if (untilMs - fromMs >= rule.lasts) run.hasLasted = true;
  if (hasExited ? last.atMs < readyAtMs : !run.hasLasted || readyAtMs === Infinity) return [];
  const blamed = rule.blames === 'program' ? server : isOwn && !rule.profile.embedded ? undefined : witness;
  const isRare = !hasExited && side !== 'begins' && run.count < rareRatio * (log.lines - run.linesBefore);
  return [{ run, witness, blamed: blamed ?? witness, isStandIn: blamed === undefined, hasExited, isRare }];
}

/** The tail of a busy log covers only seconds. A scan cannot wait, so many matches there stand for a long time. */
export function countDenseRunsAsLasting(scope: ServiceScope): void {
  for (const { entity, runs, lines } of scope.monitor.programs.services.values()) {
    const fromMs = settledAtMs(scope, [entity.id, ...calleesOf(scope.topology, entity.id)], false);
    for (const run of runs.values()) {
      const isThroughout = run.count >= denseMatchesMin && run.linesBefore < (3 * lines) / run.count;
      if (isThroughout && run.sinceMs > fromMs) run.hasLasted = true;
    }
  }
}

export function currentSightings(scope: ServiceScope): Sighting[] {
  const found: Sighting[] = [];
  for (const log of scope.monitor.programs.services.values())
    for (const run of log.runs.values()) found.push(...sightingOf(scope, log, run));
  // A server's complaint about some client is evidence against the client that logs the same.
  return found.flatMap((sighting) => {
    const { rule } = sighting.run;
    if (!sighting.isStandIn || rule.blames !== 'client') return sighting;
    const client = found.find(
      ({ run, isStandIn, witness }) =>
        run.rule === rule && !isStandIn && serverOf(scope, witness, rule.profile)?.id === sighting.witness.id,
    );
    if (client !== undefined) return { ...sighting, blamed: client.blamed };
    return scope.nowMs - sighting.run.sinceMs < clientShowsWithinMs ? [] : sighting;
  });
}
