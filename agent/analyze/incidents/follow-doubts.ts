import { type DoubtKind, isDoubt, type Signal } from '../../../model/signal.ts';
import { dayMs, hourMs, minuteMs, secondMs } from '../../../model/time.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import { isHarmByModel, repliesOf } from '../../knowledge/model-advice.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { type Doubt, type DoubtMemory, type DoubtSources, findDoubts } from '../detectors/doubts.ts';
import { applicationOfIncident } from '../services/incident-application.ts';
import { workloadRef } from '../services/service-graph.ts';
import { type Finding, signalIdOf } from '../signals/finding.ts';
import { type SignalTracks, updateSignalsFromFindings } from '../signals/lifecycle.ts';
import { showsHarm } from '../signals/meaning.ts';
import { isPushed } from '../signals/trust.ts';
import type { IncidentRegistry, TrackedIncident } from './incident-registry.ts';
import { catchUpMs, sameFaultMs } from './timing.ts';

/** A doubt from when it is first seen until it ends or is settled. */
interface FollowedDoubt {
  readonly sinceMs: number;
  /** The keys that it has had. One workload's errors may have several. */
  readonly keys: Set<string>;
  raisedAtMs: number | null;
}

export interface DoubtState {
  /** They are kept apart from the other signals, so that no detector acts on them. */
  readonly tracks: SignalTracks;
  /** By the id of the signal. */
  followed: Map<string, FollowedDoubt>;
  /** Until when each key is not raised again. */
  readonly settled: Map<string, number>;
  checkedAtMs: number;
}

export const createDoubtState = (): DoubtState => ({
  tracks: new Map(),
  followed: new Map(),
  settled: new Map(),
  checkedAtMs: 0,
});

interface DoubtScope extends DoubtSources {
  readonly knowledge: Knowledge;
  readonly registry: IncidentRegistry;
}

const checkEveryMs = 5 * secondMs;
/** One failed run or one burst of errors is not worth a question. */
const lastsMs = 10 * secondMs;
/** How many replies in a row must find no harm. The first may have come too early to tell, but a change is asked about once. */
const repliesNeeded: Readonly<Record<DoubtKind, number>> = {
  'suspect-probe': 2,
  'work-pauses': 2,
  'new-errors': 2,
  'differs-after-change': 1,
};
/** A doubt that the model has not answered, as when a budget is spent, is given up for a while. */
const unanswered = { afterMs: 15 * minuteMs, restsMs: hourMs };
/** Whoever can write to a log can make up any number of messages. */
const settledMax = 1_000;

/** Raises a signal for each doubt that has lasted, and clears it when it ends or the model has found no harm. */
export function followDoubts(state: DoubtState, scope: DoubtScope): Signal[] {
  const { nowMs } = scope;
  if (Math.abs(nowMs - state.checkedAtMs) < checkEveryMs) return [];
  state.checkedAtMs = nowMs;
  for (const [key, untilMs] of state.settled)
    if (untilMs <= nowMs || state.settled.size > settledMax) state.settled.delete(key);
  const followed = new Map<string, FollowedDoubt>();
  const findings = findDoubts(scope, memoryOf(state, scope)).flatMap((doubt) => {
    const id = signalIdOf(findingOf(doubt));
    const incidents = incidentsBeside(scope, doubt);
    if (followed.has(id) || isLeftToRules(scope, doubt, incidents)) return [];
    const own = state.followed.get(id) ?? { sinceMs: doubt.sinceMs, keys: new Set(), raisedAtMs: null };
    if (own.raisedAtMs === null && !incidents.some(({ signals }) => signals.has(id))) {
      if (isAftermath(scope, doubt, incidents)) return [];
      if (doubt.lastAtMs - own.sinceMs >= lastsMs) own.raisedAtMs = nowMs;
    } else own.raisedAtMs ??= nowMs;
    if (own.keys.size < settledMax) own.keys.add(doubt.key);
    const restsMs = own.raisedAtMs === null ? null : restOf(scope, doubt, own.raisedAtMs, incidents);
    if (restsMs === null) followed.set(id, own);
    else for (const key of own.keys) state.settled.set(key, nowMs + restsMs);
    return own.raisedAtMs === null || restsMs !== null ? [] : findingOf({ ...doubt, sinceMs: own.sinceMs });
  });
  state.followed = followed;
  return updateSignalsFromFindings(state.tracks, findings, nowMs);
}

const findingOf = ({ kind, workloadId, metric, sinceMs, explanation }: Doubt): Finding => ({
  kind,
  entity: workloadRef(workloadId),
  metric,
  sinceMs,
  score: 1,
  severity: 'warning',
  model: 'doubts',
  explanation,
});

function memoryOf({ settled }: DoubtState, { registry, monitor }: DoubtScope): DoubtMemory {
  const open = [...registry.cases.values()].flatMap(({ incident, signals }) =>
    [...signals.values()].filter(isDoubt).map((signal) => ({ ...signal, openedAtMs: incident.openedAtMs })),
  );
  const held = (kind: DoubtKind, id: string) => open.filter((one) => one.kind === kind && one.entity.id === id);
  return {
    isSettled: (key) => settled.has(key),
    isOpen: (kind, id, sinceMs) => held(kind, id).some((one) => one.sinceMs === (sinceMs ?? one.sinceMs)),
    isInherited: (kind, id) => held(kind, id).some(({ openedAtMs }) => openedAtMs < (monitor.beganAtMs ?? 0)),
  };
}

function incidentsBeside({ registry, monitor }: DoubtScope, { workloadId }: Doubt): TrackedIncident[] {
  const application = applicationOf(monitor, workloadId);
  return [...registry.cases.values()].filter(
    ({ incident }) => !isPushed(incident) && applicationOfIncident(monitor, incident) === application,
  );
}

/** Whether the rules have found a fault that accounts for a doubt. The model is then asked about that fault. */
function isLeftToRules({ knowledge, nowMs }: DoubtScope, doubt: Doubt, incidents: readonly TrackedIncident[]): boolean {
  return incidents
    .flatMap(({ incident }) => incident.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []))
    .some((signal) => {
      const { kind, severity, sinceMs, entity, condition } = signal;
      if (showsHarm(signal) || kind === 'bad-work') return true;
      if (doubt.kind === 'suspect-probe') return false;
      const isLogged = condition?.suspected === true && entity.id === doubt.workloadId;
      return isLogged || (severity === 'critical' && nowMs - sinceMs < sameFaultMs);
    });
}

/** A repair, and the end of a fault, cause errors and new lines of their own. */
function isAftermath(scope: DoubtScope, { kind, workloadId }: Doubt, incidents: readonly TrackedIncident[]): boolean {
  if (kind === 'suspect-probe') return false;
  const { registry, monitor, nowMs } = scope;
  const hasJustEnded = (atMs: number | null) => atMs !== null && Math.abs(nowMs - atMs) <= catchUpMs;
  return (
    incidents.some(({ incident: { state } }) => state === 'acting' || state === 'verifying') ||
    incidents.some(({ incident, quietSinceMs }) => incident.severity < 4 && hasJustEnded(quietSinceMs)) ||
    registry.ended.some(
      (incident) =>
        incident.severity < 4 &&
        hasJustEnded(incident.resolvedAtMs) &&
        applicationOfIncident(monitor, incident) === applicationOf(monitor, workloadId),
    )
  );
}

/** For how long a raised doubt is settled from now on; null if it stays raised. */
function restOf(
  { knowledge, nowMs }: DoubtScope,
  { kind }: Doubt,
  raisedAtMs: number,
  incidents: readonly TrackedIncident[],
): number | null {
  const replies = incidents
    .flatMap(({ incident }) => repliesOf(knowledge, incident.id))
    .filter(({ atMs }) => atMs > raisedAtMs)
    .sort((a, b) => a.atMs - b.atMs);
  const lastHarm = replies.findLastIndex(({ isHarmed }) => isHarmed);
  const isHarm = incidents.some(({ incident }) => isHarmByModel(knowledge, incident.id));
  // A probe shows by itself when its harm has ended. Errors and other differences may outlast theirs.
  if (kind === 'suspect-probe' && lastHarm >= 0) return null;
  if (replies.length - 1 - lastHarm >= repliesNeeded[kind]) return dayMs;
  if (isHarm) return null;
  const isRepaired = replies.at(-1)?.isHarmed === true;
  return isRepaired || nowMs - (replies.at(-1)?.atMs ?? raisedAtMs) >= unanswered.afterMs ? unanswered.restsMs : null;
}
