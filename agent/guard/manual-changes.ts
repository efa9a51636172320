import type { Action } from '../../model/action.ts';
import type { ActionName, ActionSpec } from '../../model/actions.ts';
import { changedSettingsOf } from '../../model/changes/change-lines.ts';
import { isSameRelease } from '../../model/changes/versions.ts';
import { allowedMs, requestMsMax, requestsIn } from '../../model/deadline.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { ClusterEvent, EventName } from '../../model/observation.ts';
import type { Plan } from '../../model/plan.ts';
import { type ControlRecord, createControlRecord } from '../../model/record.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { actionHistory } from '../knowledge/action-history.ts';
import type { Knowledge } from '../knowledge/knowledge.ts';
import { isActionUnsettled } from '../knowledge/restore.ts';
import { indexInventory } from '../monitor/inventory-index.ts';
import { latencyOf } from '../monitor/monitor.ts';
import { disruptionOf } from './disruption.ts';
import type { AgentStateForGuard } from './guard.ts';

type ChangeKind = Extract<Statement, { code: 'changed-by-person' }>['values']['did'];

/**
 * Maps event names and action names to the kind of manual change. A stop counts as manual only if it is attributed to
 * an operator (docs/adr/0016).
 */
const changeKinds: Readonly<Partial<Record<EventName | ActionName, ChangeKind>>> = {
  'instance.restarted': 'restart',
  'workload.scaled': 'scale',
  'config.changed': 'settings',
  'workload.deployed': 'version',
  'instance.restart': 'restart',
  'workload.scale': 'scale',
  'workload.set-resources': 'settings',
  'workload.rollback': 'version',
  'instance.stop': 'stop',
  'instance.start': 'start',
};

/** The actions that can show as several kinds of change. */
const undoneKinds: Readonly<Partial<Record<ActionName, readonly ChangeKind[]>>> = {
  'change.revert': ['version', 'settings', 'scale'],
};

/**
 * Tolerance for events that arrive after the action's response, and for clock skew between the engine and the agent.
 */
const leewayMs = 10_000;
/**
 * Two events up to this far apart count as one manual change. For example, a stop completes only after its grace
 * period.
 */
const oneChangeMs = 30_000;

/** Manual changes since the last call, with one record per change however many events report it. */
export function detectManualChanges(
  { guard, monitor, knowledge }: Pick<AgentStateForGuard, 'guard' | 'monitor' | 'knowledge'>,
  nowMs: number,
): readonly ControlRecord[] {
  const { inventory, events } = monitor;
  const records: ControlRecord[] = [];
  if (inventory === null) return records;
  for (const event of events) {
    if (guard.eventsChecked.has(event)) continue;
    guard.eventsChecked.add(event);
    const did = changeKindOf(event);
    if (did === null || isAgentChange(event, knowledge, inventory, latencyOf(monitor, event.source), nowMs)) continue;
    const record = recordOf(event, did, inventory, nowMs);
    if (![...knowledge.controls, ...records].some((known) => isSameChange(known, record))) records.push(record);
  }
  return records;
}

/**
 * The events of the last deploys in the journal, oldest first, so that a restarted agent can still blame and undo one. A
 * deploy that the agent has since acted on is left out, because the events of its own actions are not kept.
 */
export function recalledDeploys(knowledge: Knowledge, retentionMs: number): ClusterEvent[] {
  const deploys = knowledge.controls.filter(({ event, versions }) => event === 'person-change-seen' && versions);
  const lastAtMs = deploys.at(-1)?.atMs ?? 0;
  const history = actionHistory(knowledge, lastAtMs);
  const isInEffect = (deploy: ControlRecord) =>
    !history.some(({ by, target, atMs }) => by === 'agent' && target.id === deploy.entity?.id && atMs > deploy.atMs);
  return deploys
    .filter((deploy) => lastAtMs - deploy.atMs < retentionMs && isInEffect(deploy))
    .sort((a, b) => a.atMs - b.atMs)
    .flatMap(({ entity, atMs: observedAtMs, versions }): ClusterEvent[] => {
      if (!entity || !versions?.from || !versions.to) return [];
      const attributes = { version: versions.to, previous: versions.from };
      return [{ kind: 'event', source: 'journal', name: 'workload.deployed', entity, observedAtMs, attributes }];
    });
}

/** The kind of manual change that an event reports. Null if the event is not a change, or if a controller caused it. */
function changeKindOf({ name, attributes }: ClusterEvent): ChangeKind | null {
  const { controller, action } = attributes;
  if (controller !== undefined || action === 'person.page') return null;
  return name === 'person.acted' ? (changeKinds[action as ActionName] ?? 'other') : (changeKinds[name] ?? null);
}

/**
 * Whether one of the agent's journaled actions caused the event. Both the event's timestamp and the current time are
 * compared with the action, because clocks differ.
 */
function isAgentChange(
  event: ClusterEvent,
  { decisions }: Knowledge,
  inventory: Inventory,
  latencyMs: number,
  nowMs: number,
): boolean {
  if (event.attributes.person !== undefined || event.attributes.tool !== undefined) return false;
  for (const { plan, actions, intendedAtMs, outcome } of decisions.values()) {
    for (const action of actions.values()) {
      // Added replicas run the present version, so a new one is somebody's deploy, however soon it follows.
      if (action.spec.name === 'workload.scale' && event.name === 'workload.deployed') continue;
      const sentAtMs = intendedAtMs.get(action.id) ?? action.atMs;
      const fromMs = sentAtMs - leewayMs;
      const endedAtMs = isActionUnsettled(action) ? (outcome?.atMs ?? Number.POSITIVE_INFINITY) : action.atMs;
      const untilMs = endedAtMs + lateEffectMs(action, sentAtMs, event, latencyMs);
      const isDuringAction = [event.observedAtMs, nowMs].some((atMs) => atMs >= fromMs && atMs <= untilMs);
      // Under load, an engine's clock can fall behind while its events arrive late.
      const isLagging = event.observedAtMs < fromMs && nowMs > untilMs && showsAs(action.spec, event);
      const mayBeOwn = isDuringAction || (isLagging && nowMs - untilMs <= requestMsMax * requestsIn.read);
      if (mayBeOwn && affects(action.spec, plan, event.entity, inventory)) return true;
    }
  }
  return false;
}

const showsAs = ({ name }: ActionSpec, event: ClusterEvent): boolean =>
  (undoneKinds[name] ?? [changeKinds[name]]).some((kind) => kind === changeKindOf(event));

/**
 * How long after an action's end an event may still be its effect. A slow engine reports late, and may yet carry out a
 * call that timed out. How long that call went unanswered is then the best measure of its latency.
 */
function lateEffectMs({ spec, ok, atMs }: Action, sentAtMs: number, event: ClusterEvent, latencyMs: number): number {
  if (!showsAs(spec, event)) return leewayMs;
  return ok
    ? allowedMs(leewayMs, latencyMs, 1)
    : allowedMs(leewayMs, Math.max(latencyMs, atMs - sentAtMs), requestsIn.read);
}

/**
 * Whether an action targets an entity or something it belongs to: scaling affects replicas, and a reboot affects the
 * node's instances.
 */
function affects(action: ActionSpec, plan: Plan, entity: EntityRef, inventory: Inventory): boolean {
  const { workloadIds: present, nodeIds } = disruptionOf(action, inventory);
  // Once a change is undone, the engine may no longer list it, nor the workloads that it reached.
  const workloadIds = action.name === 'change.revert' ? [...present, ...plan.blastRadius.workloads] : present;
  const instance = entity.kind === 'instance' ? indexInventory(inventory).instances.get(entity.id) : undefined;
  const around = new Set([entityKey(entity), `workload/${instance?.workloadId}`, `node/${instance?.nodeId}`]);
  const taken = [...workloadIds.map((id) => `workload/${id}`), ...nodeIds.map((id) => `node/${id}`)];
  return [entityKey(action.target), ...taken].some((key) => around.has(key));
}

/** A sentence has room for this many names of settings. */
const settingsMax = 3;

/** The settings that a deploy changed, if it kept the image's name. */
function redeployedSettingsOf({ entity, observedAtMs, attributes }: ClusterEvent, { recordedChanges = [] }: Inventory) {
  if (!isSameRelease(attributes.previous?.toString(), attributes.version?.toString())) return {};
  const change = recordedChanges.findLast(
    (recorded) => recorded.entity.id === entity.id && Math.abs(recorded.atMs - observedAtMs) <= oneChangeMs,
  );
  const settings = change && !change.traits.includes('version') ? changedSettingsOf([change]) : [];
  return { settings: settings.length > settingsMax ? [] : settings };
}

function recordOf(event: ClusterEvent, did: ChangeKind, inventory: Inventory, nowMs: number): ControlRecord {
  const { entity, observedAtMs, attributes } = event;
  const person = attributes.person === undefined ? null : ({ id: String(attributes.person), via: 'engine' } as const);
  const why = statement('changed-by-person', {
    person: person?.id ?? null,
    did,
    target: entity.id,
    ...redeployedSettingsOf(event, inventory),
  });
  const record = { ...createControlRecord('person-change-seen', Math.min(nowMs, observedAtMs), why), entity, person };
  const { version, previous } = attributes;
  if (version === undefined) return record;
  const text = (value: typeof version | undefined) => (value === undefined ? null : String(value));
  return { ...record, versions: { from: text(previous), to: text(version) } };
}

/** Whether the change is already recorded, or completes a change that an operator is known to have started. */
function isSameChange(known: ControlRecord, { entity, person, atMs }: ControlRecord): boolean {
  if (known.event !== 'person-change-seen' || entityKey(known.entity!) !== entityKey(entity!)) return false;
  const sinceMs = Math.abs(atMs - known.atMs);
  return sinceMs === 0 || (person === null && known.person !== null && sinceMs <= oneChangeMs);
}
