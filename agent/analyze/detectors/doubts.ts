import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { entityKey } from '../../../model/entity.ts';
import { logTemplateOf } from '../../../model/logs/error-lines.ts';
import { lineKindOf } from '../../../model/logs/output-lines.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { DoubtKind } from '../../../model/signal.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { sliNameOfProbe } from '../../../model/telemetry/sli.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { hasOtherWords } from '../../monitor/command-results.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { isMonitoring } from '../activity/witnesses.ts';
import { effectTimeOf } from '../changes/change-checks.ts';
import { changeShowsWithinMs } from '../incidents/timing.ts';
import { settledAtMs } from '../programs/sightings.ts';
import { recentMs, type ServiceScope } from '../services/readings.ts';
import { calleesOf, workloadRef } from '../services/service-graph.ts';
import { hasLossLasted } from '../slis/bad-work.ts';
import { readSli } from '../slis/read-sli.ts';

/** Something unusual that the rules cannot call a fault. Only a language model can tell whether it is harm. */
export interface Doubt {
  readonly kind: DoubtKind;
  readonly workloadId: string;
  readonly metric: string | null;
  /** Tells it from others of its kind on the same workload, such as one error message from another. */
  readonly key: string;
  readonly sinceMs: number;
  /** When it last showed. */
  readonly lastAtMs: number;
  readonly explanation: Statement;
}

/** What is known of the doubts so far. */
export interface DoubtMemory {
  /** Whether the doubt with this key has been judged, and is not to be raised again. */
  isSettled(key: string): boolean;
  /** Whether an open incident holds a doubt of this kind about this workload, which began at `sinceMs` if that is given. */
  isOpen(kind: DoubtKind, workloadId: string, sinceMs?: number): boolean;
  /** Whether that incident was open before the agent started. */
  isInherited(kind: DoubtKind, workloadId: string): boolean;
}

const texts = {
  probe: phrase('the probe {0} fails, although the work that is counted is good'),
  pause: phrase('hardly any of the work that is due has ended'),
  errors: phrase('it has begun to log errors that it did not log before'),
  lines: phrase('since the change {0}, it keeps logging lines that it did not log before'),
  inspection: phrase('since the change {0}, the inspection {1} prints something else'),
};

/** A restart or a deploy stops work for less time than this. */
const pauseLastsMs = 40 * secondMs;
/** What a program logs as it starts has ended by then. */
const changeSettlesMs = 45 * secondMs;
/** A line that has not come for this long, and for three of its usual gaps, has ended. */
const lineEndsMs = 30 * secondMs;
const templateCharsMax = 200;

export interface DoubtSources extends ServiceScope {
  /** Whether the model may be sent what inspections print. */
  readonly readsInspections: boolean;
  /** When each SLI last read as stalled. */
  readonly stalledAtMs: ReadonlyMap<string, number>;
}

export function findDoubts(scope: DoubtSources, memory: DoubtMemory): Doubt[] {
  const { readsInspections, stalledAtMs } = scope;
  const changes = watchedChanges(scope, memory);
  return [
    ...suspectProbes(scope),
    ...pausedWork(scope, stalledAtMs),
    ...newErrors(scope, memory),
    ...changes.flatMap((change) => newLinesAfter(scope, change)),
    ...(readsInspections ? changes.flatMap((change) => otherInspectionsAfter(scope, change)) : []),
  ].filter(({ key }) => !memory.isSettled(key));
}

/** Such a probe may be broken. It may also be the only measure of one kind of request, which the total hides. */
function suspectProbes({ monitor }: ServiceScope): Doubt[] {
  return [...monitor.commands.values()].flatMap(({ last, failingSinceMs, suspicion }): Doubt | [] => {
    if (suspicion !== 'work-is-good' || failingSinceMs === null) return [];
    return {
      kind: 'suspect-probe',
      workloadId: last.entity.id,
      metric: sliNameOfProbe(last.name),
      key: `probe ${last.name} ${failingSinceMs}`,
      sinceMs: failingSinceMs,
      lastAtMs: last.observedAtMs,
      explanation: templated(texts.probe, last.name),
    };
  });
}

/** The rules report a stall only when it pages, which would leave the model no time to name its cause. */
function pausedWork(scope: ServiceScope, stalledAtMs: ReadonlyMap<string, number>): Doubt[] {
  const { monitor, nowMs } = scope;
  return monitor.work.list().flatMap((sli): Doubt | [] => {
    if (!(nowMs - (stalledAtMs.get(sli.id) ?? 0) < pauseLastsMs)) return [];
    const reading = readSli(scope, sli);
    if (reading.reason !== 'stalled' || !hasLossLasted(scope, reading, pauseLastsMs)) return [];
    const { workloadId, name: metric, id } = sli;
    const [{ sinceMs }, explanation] = [reading, templated(texts.pause)];
    return {
      kind: 'work-pauses',
      workloadId,
      metric,
      key: `pause ${id} ${sinceMs}`,
      sinceMs,
      lastAtMs: nowMs,
      explanation,
    };
  });
}

/** The rules report errors only after 2 min, and only if they are a large share of the log. */
function newErrors(scope: ServiceScope, memory: DoubtMemory): Doubt[] {
  const { monitor, topology, nowMs } = scope;
  return [...monitor.programs.services.values()].flatMap(({ entity, errors }): Doubt | [] => {
    const { id } = entity;
    const ongoing = errors.ongoing(nowMs);
    // To an agent that has just started, the errors of a lasting fault are the usual ones.
    if (!ongoing || !(ongoing.isNew || memory.isInherited('new-errors', id))) return [];
    if (!topology.workloads.has(id) || isMonitoring(topology, id)) return [];
    const isStarting = settledAtMs(scope, [id, ...calleesOf(topology, id)], true) > nowMs;
    if (isStarting && !memory.isOpen('new-errors', id)) return [];
    const keyOf = (text: string) => `errors ${id} ${logTemplateOf(text).slice(0, templateCharsMax)}`;
    const log = monitor.logHistory.workloads.get(entityKey(entity));
    const templates = [...(log?.recurring.values() ?? []), ...(log?.rare.values() ?? [])];
    const recent = templates.filter(({ counts }) => nowMs - counts.lastAtMs < minuteMs);
    return {
      kind: 'new-errors',
      workloadId: id,
      metric: null,
      key: keyOf(ongoing.quote((text) => !memory.isSettled(keyOf(text)))),
      sinceMs: nowMs,
      lastAtMs: Math.max(
        ...recent.flatMap(({ sample, counts }) => (lineKindOf(sample) === 'error' ? counts.lastAtMs : [])),
      ),
      explanation: templated(texts.errors),
    };
  });
}

/** Somebody else's recent changes that are still in effect, and before which the agent was watching. */
function watchedChanges({ monitor, topology, nowMs }: ServiceScope, memory: DoubtMemory): RecordedChange[] {
  return (topology.inventory.recordedChanges ?? []).filter((change) => {
    const { isOwn, ended, traits, workloadIds } = change;
    const effectAtMs = effectTimeOf(change);
    if (isOwn || ended || traits.includes('cosmetic') || effectAtMs < (monitor.beganAtMs ?? nowMs) + recentMs)
      return false;
    const ageMs = nowMs - effectAtMs;
    const isOpen = workloadIds.some((id) => memory.isOpen('differs-after-change', id, effectAtMs));
    return ageMs >= changeSettlesMs && (ageMs <= changeShowsWithinMs || isOpen);
  });
}

function afterChange(change: RecordedChange, workloadId: string, lastAtMs: number, explanation: Statement): Doubt {
  const sinceMs = effectTimeOf(change);
  const key = `change ${change.id} ${sinceMs}`;
  return { kind: 'differs-after-change', workloadId, metric: null, key, sinceMs, lastAtMs, explanation };
}

function newLinesAfter({ monitor, nowMs }: ServiceScope, change: RecordedChange): Doubt[] {
  const effectAtMs = effectTimeOf(change);
  return change.workloadIds.flatMap((id) => {
    const lasting = monitor.programs.services
      .get(entityKey(workloadRef(id)))
      ?.templates.newSince(effectAtMs)
      .find(({ firstAtMs, lastAtMs, count }) => {
        const endsMs = Math.max(lineEndsMs, (3 * (lastAtMs - firstAtMs)) / (count - 1));
        const isInTime = firstAtMs - effectAtMs <= changeShowsWithinMs && lastAtMs - effectAtMs >= changeSettlesMs;
        return isInTime && nowMs - lastAtMs < endsMs;
      });
    return lasting ? afterChange(change, id, lasting.lastAtMs, templated(texts.lines, change.id)) : [];
  });
}

/** Only the last few healthy outputs are kept, so the comparison ends when those from before the change are gone. */
function otherInspectionsAfter({ monitor }: ServiceScope, change: RecordedChange): Doubt[] {
  const effectAtMs = effectTimeOf(change);
  return [...monitor.commands.values()].flatMap(({ last, healthy }) => {
    const application = applicationOf(monitor, last.entity.id);
    const id = change.workloadIds.find((changed) => applicationOf(monitor, changed) === application);
    const before = healthy.findLast(({ observedAtMs }) => observedAtMs < effectAtMs);
    if (id === undefined || before === undefined || last.result === 'unknown') return [];
    if (last.startedAtMs < effectAtMs + changeSettlesMs || !hasOtherWords(before.lines, last.lines)) return [];
    return afterChange(change, id, last.observedAtMs, templated(texts.inspection, change.id, last.name));
  });
}
