import { conditionsOf, conditionTitle } from '../../../model/condition-lines.ts';
import type { EntityKind, EntityRef, IncidentId } from '../../../model/entity.ts';
import { entityKey } from '../../../model/entity.ts';
import type { Feedback } from '../../../model/feedback.ts';
import type { Diagnosis, Incident } from '../../../model/incident.ts';
import { isCondition, leadSignal, type Signal } from '../../../model/signal.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import { isOpinion } from '../../knowledge/shapes.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { lastAtMs, seriesOf } from '../../monitor/series-store.ts';
import type { Topology } from '../../monitor/topology.ts';
import { consumersOf, topologyOf } from '../../monitor/topology.ts';
import { diagnose } from '../diagnose/diagnose.ts';
import type { SignalGroup } from './anchor.ts';
import { isSilence } from './anchor.ts';
import type { Case, IncidentBook } from './book.ts';
import { isOutage } from './by-condition.ts';
import { intrusionOf } from './by-intrusion.ts';
import { gravestOf, groupsByTrust, hasRoom, heardIn, type TopologyFor, trustOf } from './by-trust.ts';
import { admitSuspected, casesContinued } from './condition-cases.ts';
import { isTrouble, severityOf } from './gravity.ts';
import { corrected } from './heed-feedback.ts';
import { type RecoveryInput, resolved, resolveQuiet, withoutPending } from './resolve.ts';

/** How long what lingers after its cause counts as that cause's aftermath; then it has a cause of its own, ms. */
const aftermathMs = 120_000;

export interface IncidentInput extends RecoveryInput {
  readonly monitor: Monitor;
  /** First number that is free. */
  readonly nextIncidentNumber: number;
  /** What people said of incidents, and the ids of the signals that open none because of it. */
  readonly feedback?: readonly Feedback[];
  readonly excused?: ReadonlySet<string>;
}

export interface IncidentChanges {
  readonly incidents: readonly Incident[];
  readonly diagnoses: readonly Diagnosis[];
}

// Evidence gathers: an incident is diagnosed again this often while it is open.
const diagnoseEveryMs = 5_000;

export function createIncidents(): IncidentBook {
  return { cases: new Map(), recovered: [], suspectedAtMs: [] };
}

/** Folds the raised signals into incidents; returns the incidents and diagnoses that changed. */
export function updateIncidents(book: IncidentBook, input: IncidentInput): IncidentChanges {
  const { inventory, sight } = input.monitor;
  if (sight === null) return { incidents: [], diagnoses: [] };
  const topologyFor: TopologyFor = (trust) => topologyOf(trust === undefined && inventory !== null ? inventory : sight);
  const before = new Map([...book.cases].map(([id, one]) => [id, one.incident]));
  const over: Incident[] = [];
  let number = input.nextIncidentNumber;
  const unaccepted = input.signals.filter((signal) => !input.isAccepted?.(signal));
  for (const group of groupsByTrust(unaccepted, topologyFor, input.monitor.calls)) {
    const held = casesContinued(casesOf(book, group), group, topologyFor(trustOf(group)));
    const open = [...book.cases.values()].map(({ incident }) => incident);
    const unexcused = group.signals.filter(({ id }) => !input.excused?.has(id));
    const mayOpen = () => isTrouble(unexcused) && hasRoom(open, group) && admitSuspected(book, group, input.nowMs);
    if (held.length === 0 && !mayOpen()) continue;
    const one = held[0] ?? openCase(book, group, input.nowMs, number++);
    for (const other of held.slice(1)) over.push(mergeInto(book, one, other, input.nowMs));
    for (const signal of group.signals) {
      one.signals.set(signal.id, signal);
      one.past.delete(signal.id);
    }
    one.incident = describe(one, group, topologyFor(one.incident.trust), input.nowMs);
  }
  over.push(...resolveQuiet(book, input));
  const diagnoses = diagnoseOpen(book, input, topologyFor);
  const changed = [...book.cases.values()].map((one) => one.incident).filter((i) => isNews(before.get(i.id), i));
  return { incidents: [...changed, ...over], diagnoses };
}

/** Two groups that continue one case may each describe it and end where it began: only another content is told. */
function isNews(before: Incident | undefined, now: Incident): boolean {
  if (before === undefined || before === now) return before !== now;
  return JSON.stringify({ ...before, atMs: now.atMs }) !== JSON.stringify(now);
}

/** Cases that a group continues, oldest first: those that hold one of its signals, or the same place and are not over. */
function casesOf(book: IncidentBook, group: SignalGroup): Case[] {
  const key = entityKey(group.anchor);
  const isApart = group.signals.every(isSilence);
  const isSilenceOf = ({ signals }: Case) => signals.size > 0 && [...signals.values()].every(isSilence);
  // One that only waits for a level to return must not tie a later fault to its diagnosis and its spent remediations.
  const awaitsLevel = ({ incident, signals }: Case) =>
    incident.pendingRecovery !== undefined && signals.values().every(isOpinion);
  const intrusion = group.lead?.security?.intrusion;
  const alike = [...book.cases.values()].filter(
    ({ signals }) => signals.values().map(intrusionOf).next().value === intrusion,
  );
  if (intrusion !== undefined) return alike;
  return alike.filter(
    (one) =>
      one.incident.trust === trustOf(group) &&
      (group.signals.some((signal) => one.signals.has(signal.id)) ||
        (!isApart && entityKey(one.incident.entity) === key && !isSilenceOf(one) && !awaitsLevel(one))),
  );
}

function openCase(book: IncidentBook, group: SignalGroup, nowMs: number, number: number): Case {
  const trust = trustOf(group);
  const id: IncidentId = `INC-${String(number).padStart(4, '0')}`;
  const incident: Incident = {
    type: 'incident',
    id,
    atMs: nowMs,
    openedAtMs: nowMs,
    resolvedAtMs: null,
    state: 'open',
    severity: 4,
    title: titleOf(group.anchor, group),
    entity: group.anchor,
    signalIds: [],
    decisionIds: [],
    ...(trust === undefined ? {} : { trust }),
  };
  const one: Case = {
    incident,
    diagnosis: null,
    signals: new Map(),
    past: new Set(),
    quietSinceMs: null,
    diagnosedAtMs: Number.NEGATIVE_INFINITY,
    aftermathSinceMs: null,
  };
  book.cases.set(id, one);
  return one;
}

function mergeInto(book: IncidentBook, kept: Case, other: Case, nowMs: number): Incident {
  for (const [id, signal] of other.signals) kept.signals.set(id, signal);
  book.cases.delete(other.incident.id);
  const title = stated('part-of', { title: other.incident.title, incident: kept.incident.id });
  return { ...resolved(other.incident, 'merged', nowMs), title };
}

/** The incident as its signals have it now; the same object when nothing that matters moved. */
function describe(one: Case, group: SignalGroup, topology: Topology, nowMs: number): Incident {
  const old = withoutPending(one.incident, nowMs);
  one.quietSinceMs = null;
  const signalIds = [...new Set([...old.signalIds, ...one.signals.keys()])].sort();
  // An incident grows graver with its signals; it does not shrink before it is over.
  const gravity = Math.max(gravestOf(old), severityOf(group.signals));
  const severity = Math.min(old.severity, gravity) as Incident['severity'];
  const { entity, title } = subjectOf(old, group);
  const same = severity === old.severity && title === old.title && signalIds.join() === old.signalIds.join();
  if (same) return old;
  const known = [entity, ...one.signals.values().map((signal) => signal.entity)].flatMap((of) =>
    workloadOf(of, topology),
  );
  const workloadIds = [...new Set([...(old.workloadIds ?? []), ...known])].sort();
  return { ...old, atMs: nowMs, severity, title, entity, signalIds, ...(workloadIds.length > 0 && { workloadIds }) };
}

/** Where it sits and what it is called; the title is the same object while it says the same. */
function subjectOf(old: Incident, group: SignalGroup): Pick<Incident, 'entity' | 'title'> {
  if (group.lead !== undefined) {
    const title = conditionTitle(group.lead);
    return JSON.stringify(title) === JSON.stringify(old.title) ? old : { entity: group.anchor, title };
  }
  // What still suffers when the cause is gone is where the incident shows, not where it sits.
  const stays =
    old.title.code === 'condition-title' ? !isOutage(group) : width[group.anchor.kind] < width[old.entity.kind];
  if (stays || entityKey(old.entity) === entityKey(group.anchor)) return old;
  return { entity: group.anchor, title: titleOf(group.anchor, group) };
}

function workloadOf({ kind, id }: EntityRef, { instances, workloads }: Topology): string[] {
  const workloadId = kind === 'instance' ? instances.get(id)?.workloadId : kind === 'workload' ? id : undefined;
  return workloadId !== undefined && workloads.has(workloadId) ? [workloadId] : [];
}

/** Where it sits, and its gravest signal. */
function titleOf(entity: EntityRef, group: SignalGroup): Statement {
  if (group.lead !== undefined) return conditionTitle(group.lead);
  const { kind, metric } = leadSignal(group.signals.filter((signal) => !isCondition(signal)));
  return stated('trouble', { entity: entity.id, kind, metric, trust: trustOf(group) ?? null });
}

/** How much of a cluster a cause there can explain; an incident never shrinks to a part of it that is still ill. */
const width: Readonly<Record<EntityKind, number>> = {
  queue: 0,
  'replica-group': 0,
  job: 0,
  resource: 0,
  'node-group': 0,
  instance: 1,
  node: 2,
  workload: 2,
  zone: 3,
  site: 4,
  cluster: 5,
};

/** The next step diagnoses it anew, bound by nothing that was said before. */
export function forgetDiagnosis({ cases }: IncidentBook, id: IncidentId): void {
  const one = cases.get(id);
  if (one === undefined) return;
  one.diagnosis = null;
  one.diagnosedAtMs = Number.NEGATIVE_INFINITY;
}

function diagnoseOpen(book: IncidentBook, input: IncidentInput, topologyFor: TopologyFor): Diagnosis[] {
  const diagnoses: Diagnosis[] = [];
  for (const one of book.cases.values()) {
    dropFutureDiagnosis(one, input.nowMs);
    const grown = one.incident.atMs === input.nowMs;
    if (one.quietSinceMs !== null || (!grown && input.nowMs - one.diagnosedAtMs < diagnoseEveryMs)) continue;
    one.diagnosedAtMs = input.nowMs;
    const topology = topologyFor(one.incident.trust);
    setEndedSignalsAside(one, input, topology);
    const own = [...one.signals.values()].filter((signal) => !one.past.has(signal.id));
    const found = diagnose({
      incident: one.incident,
      own,
      all: heardIn(one.incident, input.signals),
      monitor: input.monitor,
      topology,
      nowMs: input.nowMs,
    });
    const next = corrected(found, own, input.feedback ?? []);
    if (one.diagnosis !== null && gist(one.diagnosis) === gist(next)) continue;
    // Once the cause is gone its consequences linger; they do not make it unknown again.
    if (one.diagnosis !== null && one.diagnosis.abstained === null && next.abstained !== null) continue;
    if (one.diagnosis !== null && isOnlyAftermath(one.diagnosis, next, input.signals, topology)) {
      one.aftermathSinceMs = Math.min(one.aftermathSinceMs ?? input.nowMs, input.nowMs);
      if (input.nowMs - one.aftermathSinceMs < aftermathMs) continue;
    }
    one.aftermathSinceMs = null;
    one.diagnosis = next;
    diagnoses.push(next);
    const state = next.abstained === null ? 'open' : 'abstained';
    const ownState = one.incident.state === 'open' || one.incident.state === 'abstained';
    if (ownState && state !== one.incident.state) one.incident = { ...one.incident, atMs: input.nowMs, state };
  }
  return diagnoses;
}

/** Once the clock was set back, nothing is older or newer than a diagnosis of the time ahead: it is made anew. */
function dropFutureDiagnosis(one: Case, nowMs: number): void {
  if (Math.max(one.diagnosedAtMs, one.diagnosis?.atMs ?? 0) <= nowMs) return;
  one.diagnosis = null;
  one.diagnosedAtMs = Number.NEGATIVE_INFINITY;
}

/** An incident that lingers may see another fault: what ended before that began is no evidence for it. */
function setEndedSignalsAside(one: Case, input: IncidentInput, topology: Topology): void {
  const { signals: raised } = input;
  const { diagnosis, signals, past } = one;
  if (diagnosis === null) return;
  const isNew = (signal: Signal) =>
    signals.has(signal.id) &&
    wentDown(signal, diagnosis.atMs) &&
    !endedWithNode(signal, one, input) &&
    !isKilledByMessage(signal, diagnosis, topology);
  if (!raised.some(isNew)) return;
  const now = new Set(raised.map((signal) => signal.id));
  for (const id of signals.keys()) if (!now.has(id)) past.add(id);
}

/** A message that kills its readers kills the next one: that is no other fault. */
function isKilledByMessage({ entity }: Pick<Signal, 'entity'>, { causes }: Diagnosis, topology: Topology): boolean {
  const [cause] = causes;
  if (cause?.kind !== 'poison-message' || entity.kind !== 'instance') return false;
  const workloadId = topology.instances.get(entity.id)?.workloadId;
  return consumersOf(topology, cause.entity.id).some(({ id }) => id === workloadId);
}

/** Another cause leads only because nothing of what spoke for the first is seen any more, and is no surer than that was. */
function isOnlyAftermath(old: Diagnosis, next: Diagnosis, raised: readonly Signal[], topology: Topology): boolean {
  const [was] = old.causes;
  const [is] = next.causes;
  if (was === undefined || is === undefined) return false;
  // A better explanation of a condition is no other cause.
  if (is.condition !== undefined && raised.some(({ condition }) => condition?.key === is.condition!.key)) return false;
  if (was.kind === is.kind && entityKey(was.entity) === entityKey(is.entity)) return false;
  if (is.kind === 'instance-crash' && isKilledByMessage(is, old, topology))
    return next.causes.some(({ kind }) => kind === was.kind);
  const shown = next.causes.flatMap((cause) => cause.evidenceFor.map(({ signalId }) => signalId));
  if (raised.some((signal) => shown.includes(signal.id) && wentDown(signal, old.atMs))) return false;
  const told = was.evidenceFor.filter(({ signalId }) => signalId !== null);
  const gone = told.length > 0 && told.every(({ signalId }) => raised.every((signal) => signal.id !== signalId));
  return gone && is.confidence <= was.confidence;
}

/** What goes down after a diagnosis is news; consequences are slowness and backlogs. */
function wentDown({ severity, entity, sinceMs }: Signal, afterMs: number): boolean {
  return severity === 'critical' && (entity.kind === 'instance' || entity.kind === 'node') && sinceMs > afterMs;
}

/** Samples may come this long after a node was seen to be down, ms. */
const lateMs = 30_000;

/** Found ended once its node is back, without a sample or a start since that went: it was lost with the node. */
function endedWithNode({ entity }: Signal, { signals }: Case, { monitor, nowMs }: IncidentInput): boolean {
  const { inventory, events, series } = monitor;
  const nodeId = inventory?.instances.find(({ id }) => entity.kind === 'instance' && id === entity.id)?.nodeId;
  const down = signals.get(`node-down:node/${nodeId}`);
  // What a clock that was set back since put into the time ahead took nothing with it.
  if (down === undefined || down.sinceMs > nowMs) return false;
  const own = seriesOf(series, entity);
  if (own.some((id) => (lastAtMs(series, id) ?? 0) > down.sinceMs + lateMs)) return false;
  return !events.some(
    ({ name, entity: on, observedAtMs }) =>
      name === 'instance.started' && on.id === entity.id && observedAtMs > down.sinceMs,
  );
}

/** What makes a diagnosis another one: its causes in order, their confidence in tenths, whether it abstains, whose log to read, its explanations. */
function gist(diagnosis: Diagnosis): string {
  const causes = diagnosis.causes.map((c) => `${c.kind} ${entityKey(c.entity)} ${Math.round(c.confidence * 10)}`);
  const logs = diagnosis.notSeen.filter(({ code }) => code === 'see-other-ways');
  const suspects = diagnosis.suspects?.map((c) => `${c.kind} ${entityKey(c.entity)}`);
  return JSON.stringify([causes, diagnosis.abstained, logs, conditionsOf(diagnosis), suspects]);
}

/** Tells the book what the loop did about an incident, so that its next record keeps it. */
export function setIncidentState(
  book: IncidentBook,
  id: IncidentId,
  now: Pick<Incident, 'state' | 'decisionIds' | 'waitsFor'>,
  nowMs: number,
): Incident | null {
  const one = book.cases.get(id);
  if (one === undefined) return null;
  one.incident = { ...one.incident, atMs: nowMs, ...now };
  return one.incident;
}

export function openIncidents(
  book: IncidentBook,
): { readonly incident: Incident; readonly diagnosis: Diagnosis | null }[] {
  return [...book.cases.values()].map(({ incident, diagnosis }) => ({ incident, diagnosis }));
}
