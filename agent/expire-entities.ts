import { type EntityRef, entityKey, entityKinds, type IncidentId } from '../model/entity.ts';
import { dayMs } from '../model/time.ts';
import type { AgentState } from './agent-state.ts';
import { diskHistoryKey } from './analyze/detectors/disks.ts';
import { trafficHistoryKey } from './capacity/serverless/traffic-history.ts';
import { revisionsByService } from './capacity/serverless/warm-ups.ts';
import { absencesKey, sweepEveryMs } from './monitor/absences.ts';
import { evictSeries, idleSeries, seriesLabelsOf } from './monitor/series-store.ts';
import { hasNoReadyReplica, topologyOf } from './monitor/topology.ts';
import type { StepLog } from './step-log.ts';

/**
 * Drops the series, models, forecasts and stored rows of entities that are gone. What restricts the agent, such as a
 * hold or a spent budget, ends by its own rules.
 */
export function expireEntities(agent: AgentState, log: StepLog, nowMs: number): void {
  const { expiry, monitor } = agent;
  for (const request of log.requests) if (request.type === 'keep-model') expiry.storedKeys.add(request.key);
  expiry.sweptAtMs ??= nowMs;
  if (Math.abs(nowMs - expiry.sweptAtMs) < sweepEveryMs) return;
  expiry.sweptAtMs = nowMs;
  forgetEndedPlanning(agent, nowMs);
  const topology = monitor.observedInventory && topologyOf(monitor.observedInventory);
  monitor.work.expire(nowMs, (id) => topology !== null && hasNoReadyReplica(topology, id));

  const models = [...modelEntries(agent, log), ...historyEntries(agent, log, nowMs)];
  const entries = [...models, ...detectorEntries(agent, nowMs)];
  const stores = [monitor, monitor.pushed].map(({ series }) => ({
    series,
    idle: idleSeries(series, nowMs, sweepEveryMs).map((id) => ({ id, entity: seriesLabelsOf(series, id).entity })),
  }));
  const subjects = [...entries, ...stores.flatMap(({ idle }) => idle)];
  const gone = expiry.absences.sweep(
    new Map(subjects.map(({ entity }) => [entityKey(entity), entity])),
    monitor,
    nowMs,
  );
  const isGone = ({ entity }: { readonly entity: EntityRef }) => gone.has(entityKey(entity));
  for (const entry of entries.filter(isGone)) entry.drop();
  for (const { series, idle } of stores) evictSeries(series, new Set(idle.filter(isGone).map(({ id }) => id)));

  const text = expiry.absences.serialize(new Set(models.map(({ entity }) => entityKey(entity))));
  if (text !== expiry.savedAbsences) log.requests.push({ type: 'keep-model', key: absencesKey, text });
  expiry.savedAbsences = text;
}

/** Drops the drafts and notes, which name their targets, of incidents and decisions that ended a day ago. */
function forgetEndedPlanning({ planner, guard, knowledge, executions }: AgentState, nowMs: number): void {
  const isOver = (id: IncidentId) => {
    const incident = knowledge.incidents.get(id);
    return incident === undefined || nowMs - (incident.resolvedAtMs ?? nowMs) > dayMs;
  };
  for (const [id, { current }] of planner.byIncident)
    if (isOver(id) && (current === null || !executions.has(current))) planner.byIncident.delete(id);
  for (const notes of [planner.sloLostAtPlanMs, guard.factsRead])
    for (const id of notes.keys()) {
      const plan = knowledge.decisions.get(id)?.plan;
      if (plan === undefined || (nowMs - plan.atMs > dayMs && isOver(plan.incidentId) && !executions.has(id)))
        notes.delete(id);
    }
}

interface Entry {
  readonly entity: EntityRef;
  drop(): void;
}

function modelEntries({ expiry, knowledge, analysis, capacity }: AgentState, log: StepLog): Entry[] {
  const entries: Entry[] = [];
  const { bySeries, stored, known } = analysis.forecasts;
  // An SLO may name an entity that no inventory lists.
  const inUse = new Set(bySeries.values().map(({ entity }) => entityKey(entity)));
  const add = (entity: EntityRef | null, drop: () => void) => {
    if (entity !== null && !inUse.has(entityKey(entity))) entries.push({ entity, drop });
  };
  for (const key of expiry.storedKeys)
    add(entityOfModelKey(key), () => {
      for (const holder of [expiry.storedKeys, capacity.learned, stored]) holder.delete(key);
      log.requests.push({ type: 'forget-model', key });
    });
  for (const cards of [knowledge.models, known])
    for (const [key, { series }] of cards) add(entityOfModelKey(series), () => cards.delete(key));
  for (const outputs of [knowledge.forecasts, knowledge.predictions])
    for (const [key, { entity }] of outputs) add(entity, () => outputs.delete(key));
  return entries;
}

/** No inventory lists a disk or a serverless service as an entity, so only those that are missing are returned. */
function historyEntries({ expiry, monitor, analysis, capacity }: AgentState, log: StepLog, nowMs: number): Entry[] {
  const entries: Entry[] = [];
  const add = (key: string, forget: () => void) => {
    const drop = () => {
      forget();
      for (const holder of [expiry.storedKeys, capacity.learned, analysis.forecasts.stored]) holder.delete(key);
      log.requests.push({ type: 'forget-model', key });
    };
    entries.push({ entity: { kind: 'resource', id: key }, drop });
  };
  for (const [serial, { seenAtMs = 0 }] of analysis.disks)
    if (Math.abs(nowMs - seenAtMs) > dayMs) add(diskHistoryKey(serial), () => analysis.disks.delete(serial));
  const services = monitor.inventory && revisionsByService(monitor.inventory);
  const prefix = trafficHistoryKey('');
  for (const key of expiry.storedKeys) {
    const id = key.slice(prefix.length);
    if (key.startsWith(prefix) && !services?.has(id)) add(key, () => capacity.warmUps.forget(id));
  }
  return entries;
}

function detectorEntries({ monitor, analysis, pushed }: AgentState, nowMs: number): Entry[] {
  const entries: Entry[] = [];
  for (const { known } of [analysis, analysis.unmanaged])
    for (const [id, { lastSeenMs }] of known)
      if (lastSeenMs < nowMs) entries.push({ entity: { kind: 'instance', id }, drop: () => known.delete(id) });
  for (const { logs, leaders } of [analysis, pushed]) {
    for (const [key, { entity, lastAtMs }] of logs.byKey)
      if (nowMs - lastAtMs > sweepEveryMs) entries.push({ entity, drop: () => logs.byKey.delete(key) });
    for (const id of leaders.keys())
      entries.push({ entity: { kind: 'replica-group', id }, drop: () => leaders.delete(id) });
  }
  const remembered = [monitor.logs, monitor.pushed.logs, monitor.activity].flatMap(({ byEntity }) => byEntity);
  for (const lines of [...remembered, monitor.logHistory.workloads, monitor.deviations])
    for (const key of lines.keys()) {
      const kind = entityKinds.find((one) => key.startsWith(`${one}/`))!;
      entries.push({ entity: { kind, id: key.slice(kind.length + 1) }, drop: () => lines.delete(key) });
    }
  return entries;
}

/** The entity in `capacity KIND/ID`, `KIND/ID:METRIC` or `latest WHAT KIND/ID:METRIC`; null for other keys. */
export function entityOfModelKey(key: string): EntityRef | null {
  // An id may contain colons, and so may the labels that follow a metric's name.
  const [, name, id] = /^capacity ([a-z-]+)\/(.+)$/.exec(key) ?? /^(?:latest \S+ )?([a-z-]+)\/([^{]+):/.exec(key) ?? [];
  const kind = entityKinds.find((one) => one === name);
  return kind === undefined ? null : { kind, id: id! };
}
