import { conditionTitle } from '../../../model/conditions/condition-lines.ts';
import { type EntityKind, type EntityRef, entityKey, isSameEntity } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { exhaustionOfSignal, exhaustionTitle, isExhaustionTitle } from '../../../model/prediction/signal.ts';
import { isConditionSignal, mostSevereSignal } from '../../../model/signal.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { isMetricsRelay } from '../../monitor/counter-subjects.ts';
import { lossTitleOf } from '../pipeline/losses.ts';
import { programSource } from '../programs/signals.ts';
import { hasOnlyLoggedSymptoms } from './by-application.ts';
import { isOutageSignalGroup } from './by-condition.ts';
import { isPushedGroup } from './by-trust.ts';
import type { SignalGroup } from './group-signals.ts';
import type { TrackedIncident } from './incident-registry.ts';

/** The incident's entity and title; an unchanged title stays the same object. */
export function subjectOf(
  one: TrackedIncident,
  group: SignalGroup,
  groups: readonly SignalGroup[],
): Pick<Incident, 'entity' | 'title'> {
  const old = one.incident;
  // Errors in a log outlast the fault that caused them, and do not take over its incident.
  const isLeftoverError = hasOnlyLoggedSymptoms(group) && group.signals.every(({ id }) => old.signalIds.includes(id));
  if ((isLeftoverError && old.title.code !== 'condition-title') || isLeftoverFinding(old, group)) return old;
  if (group.lead !== undefined) {
    const title = lossTitleOf(one) ?? conditionTitle(group.lead);
    return JSON.stringify(title) === JSON.stringify(old.title) ? old : { entity: group.anchor, title };
  }
  const predicted = entityKey(old.entity) === entityKey(group.anchor) ? predictionTitleOf(old.entity, group) : null;
  if (predicted !== null && (old.title.code === 'trouble' || isExhaustionTitle(old.title)))
    return JSON.stringify(predicted) === JSON.stringify(old.title) ? old : { entity: old.entity, title: predicted };
  if (isExhaustionTitle(old.title) && group.signals.some(({ kind }) => kind === 'killed-for-memory'))
    return { entity: group.anchor, title: titleOf(group.anchor, group) };
  if (entityKey(old.entity) === entityKey(group.anchor)) return old;
  // Do not move the incident to a narrower entity: anything still unhealthy after the cause is gone is only a symptom.
  const stays =
    old.title.code === 'condition-title' ? !isOutageSignalGroup(group) : !outranks(group, old.entity, groups);
  const wasSymptom = group.symptoms?.some(({ entity }) => entityKey(entity) === entityKey(old.entity));
  // The backlog that a broken stage leaves behind does not take over its incident.
  const isBacklog = old.title.code === 'stage-cause' && group.anchor.kind === 'queue';
  if ((stays || isBacklog) && !wasSymptom) return old;
  return { entity: group.anchor, title: titleOf(group.anchor, group) };
}

/** Whether another program's finding only leads because the incident's own has ended first, as after a rollback. */
function isLeftoverFinding({ entity, title, signalIds }: Incident, { lead, signals }: SignalGroup): boolean {
  if (lead?.source !== programSource || title.code !== 'condition-title') return false;
  return signals
    .filter(isConditionSignal)
    .every((signal) => signalIds.includes(signal.id) && entityKey(signal.entity) !== entityKey(entity));
}

/** A title gives way to a broader fault, or to an outage once nothing points at its own entity any more. */
function outranks({ anchor, signals }: SignalGroup, entity: EntityRef, groups: readonly SignalGroup[]): boolean {
  // A relay only counts the trouble of others.
  if (isMetricsRelay(anchor.id)) return false;
  const broader = scopeRank[anchor.kind] - scopeRank[entity.kind];
  // A consumer that is merely busy says less than the backlog that keeps it busy.
  const isOnlyBusy = signals.every((signal) => signal.entity.kind === 'queue' || signal.metric === 'cpu.utilization');
  if (broader !== 0) return broader > 0 && !isOnlyBusy;
  const isOutage = signals.some((signal) => signal.severity === 'critical' && signal.entity.kind !== 'queue');
  return (isOutage || anchor.kind === 'job') && !groups.some((other) => isSameEntity(other.anchor, entity));
}

/** Builds the title from the entity and its most severe signal. */
export function titleOf(entity: EntityRef, group: SignalGroup): Statement {
  if (group.lead !== undefined) return conditionTitle(group.lead);
  const predicted = predictionTitleOf(entity, group);
  if (predicted !== null) return predicted;
  const { kind, metric } = mostSevereSignal(group.signals.filter((signal) => !isConditionSignal(signal)));
  return statement('trouble', { entity: entity.id, kind, metric, trust: isPushedGroup(group) ? 'pushed' : null });
}

/** What will run out, or has; null if something else in the group has already failed. */
function predictionTitleOf(entity: EntityRef, group: SignalGroup): Statement | null {
  const predictions = group.signals.filter((signal) => exhaustionOfSignal(signal) !== undefined);
  const hasFailed = group.signals.some((signal) => signal.severity === 'critical' && !predictions.includes(signal));
  const [soonest] = predictions.sort((a, b) => b.score - a.score);
  const facts = soonest && exhaustionOfSignal(soonest);
  if (facts === undefined || isPushedGroup(group) || (hasFailed && !facts.isFull)) return null;
  return exhaustionTitle(entity.id, facts);
}

/**
 * Ranks entity kinds from narrow to broad. An open incident may move to a broader entity, but never to a narrower one.
 */
const scopeRank: Readonly<Record<EntityKind, number>> = {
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
