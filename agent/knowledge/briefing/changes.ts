import { settingsOf } from '../../../model/actions.ts';
import { changedSettingsOf, shownFieldsOf, undoLinesOf } from '../../../model/changes/change-lines.ts';
import { manualRollbackOf } from '../../../model/changes/deploys.ts';
import type { ChangeVerb, DescribedChange, SuspectChange } from '../../../model/changes/recorded-change.ts';
import { undoRefusals } from '../../../model/changes/undo-bounds.ts';
import { isSameRelease } from '../../../model/changes/versions.ts';
import { type FieldChange, formatEngineObjectRef } from '../../../model/conditions/condition.ts';
import { isSameEntity } from '../../../model/entity.ts';
import type { Incident, RankedCause } from '../../../model/incident.ts';
import { isGracefulExit } from '../../../model/incidents/cause-title.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import { onlyRestarts } from '../../../model/plans/moves.ts';
import { isExhaustionTitle } from '../../../model/prediction/signal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { ApplicationWork } from '../../../model/telemetry/application-work.ts';
import { minuteMs } from '../../../model/time.ts';
import { attemptsFor, changesDuring, isObserved, isResponseTo } from '../incident-attempts.ts';
import type { Knowledge } from '../knowledge.ts';
import { likelyChangesOf, undoDecisionsFor } from '../undo-queries.ts';
import { withByteUnits } from './plain-words.ts';

const [changesMax, fieldsMax] = [2, 3];

const verbs: Readonly<Record<ChangeVerb, string>> = {
  created: phrase('{0} was created'),
  updated: phrase('{0} was changed'),
  recreated: phrase('{0} was deleted and created again'),
  deleted: phrase('{0} was deleted'),
};

/** The changes on which an incident is blamed, with their diffs and their undo; or else one of the culprit, or the nearest. */
export function whatChanged(knowledge: Knowledge, incident: Incident, cause: RankedCause | undefined): Statement[] {
  const blamed = blamedChangeLines(knowledge, incident, cause);
  if (blamed.length === 0) return unblamedChangeLines(knowledge, incident, cause, false);
  const likely = likelyChangesOf(knowledge, incident.id);
  const isUnplanned = incident.resolvedAtMs === null && undoDecisionsFor(knowledge, incident.id).length === 0;
  const needsAdvice = isUnplanned && likely[0] && !likely[0].ended && !manualRollbackOf(likely);
  return needsAdvice ? [...blamed, ...undoAdvice(knowledge, incident, likely[0]!)] : blamed;
}

export function blamedChangeLines(
  knowledge: Knowledge,
  incident: Incident,
  cause: RankedCause | undefined,
): Statement[] {
  const likely = likelyChangesOf(knowledge, incident.id);
  const reported = cause?.condition?.change;
  const blamed: Omit<DescribedChange, 'setId' | 'entity'>[] =
    likely.length > 0 ? likely : reported ? [{ ...reported, verb: 'updated' as const }] : [];
  return firstOf(blamed, changesMax, (change) => [headingOf(change, incident), ...fieldLines(shownFieldsOf(change))]);
}

/** A value can be a whole file. Where two long values differ is what matters, so the rest is left out. */
const valueCharsMax = 120;

/** The first few fields of a diff. */
export const fieldLines = (fields: readonly FieldChange[]): Statement[] =>
  firstOf(fields, fieldsMax, (field) => [statement('field-change', aroundDifference(withByteUnits(field)))]);

function aroundDifference(field: FieldChange): FieldChange {
  const [before, after] = [field.before ?? '', field.after ?? ''];
  if (Math.max(before.length, after.length) <= valueCharsMax) return field;
  let same = 0;
  while (same < before.length && before[same] === after[same]) same++;
  const from = Math.max(0, same - valueCharsMax / 4);
  const part = (value: string | null) =>
    value &&
    `${from > 0 ? '…' : ''}${value.slice(from, from + valueCharsMax)}${value.length > from + valueCharsMax ? '…' : ''}`;
  return { ...field, before: part(field.before), after: part(field.after) };
}

const isOfCulprit = ({ entity }: Pick<DescribedChange, 'entity'>, incident: Incident, cause: RankedCause | undefined) =>
  isSameEntity(entity, (cause ?? incident).entity);

/** The recorded change to check first: the blamed one, or else one of the culprit, or else the likeliest. */
export function suspectedChangeOf(
  knowledge: Knowledge,
  incident: Incident,
  cause: RankedCause | undefined,
): SuspectChange | undefined {
  const { suspects = [] } = knowledge.contexts.get(incident.id) ?? {};
  const standing = suspects.filter((change) => !wasUndone(knowledge, change, incident));
  return (
    standing.find(({ isLikely }) => isLikely) ??
    standing.find((change) => isOfCulprit(change, incident, cause)) ??
    standing[0]
  );
}

/** What changed near an incident that is blamed on no change. */
export function unblamedChangeLines(
  knowledge: Knowledge,
  incident: Incident,
  cause: RankedCause | undefined,
  onlyOfCulprit: boolean,
): Statement[] {
  const { changes = [], ownAction } = knowledge.contexts.get(incident.id) ?? {};
  if (ownAction) {
    const { decisionId, what, atMs } = ownAction;
    const { outcome, plan } = knowledge.decisions.get(decisionId) ?? {};
    // A leak begins anew with each prevention, which is not its cause.
    if (plan?.prevents && isExhaustionTitle(incident.title)) return [];
    // Counted work was good after the action and before this incident, so the order of events proves little.
    const wasConfirmed =
      outcome?.result === 'succeeded' && outcome.verifiedBy === 'work' && outcome.atMs <= incident.openedAtMs;
    const action = wasConfirmed
      ? templated(phrase('the agent’s own repair {0} had helped, and may be unrelated: {1}'), decisionId, what)
      : templated(phrase('the first suspect is the agent’s own action {0}: {1}'), decisionId, what);
    return [timed(action, atMs, incident)];
  }
  const isCulprit = (change: Pick<DescribedChange, 'entity'>) => isOfCulprit(change, incident, cause);
  const marked = (change: Pick<DescribedChange, 'entity'>, text: Statement, diff: Statement[] = []) => {
    if (isCulprit(change)) return [text, ...diff];
    return onlyOfCulprit ? [] : [templated(phrase('{0}; this may be unrelated'), text), ...diff];
  };
  const stands = (change: TimedChange) => !wasUndone(knowledge, change, incident);
  const onset = changesDuring(knowledge, incident).find(
    (change) => isCulprit(change) && stands(change) && !isResponseTo(incident, change.atMs),
  );
  const suspect = suspectedChangeOf(knowledge, incident, cause);
  if (onset && !(suspect && isCulprit(suspect))) return [templated(phrase('{0}, as the incident began'), onset.what)];
  if (suspect) return marked(suspect, headingOf(suspect, incident), fieldLines(shownFieldsOf(suspect)));
  const near = changes
    .flatMap(({ id, nearness }) => (nearness !== 'elsewhere' && knowledge.changesMade.get(id)) || [])
    .filter(stands);
  const nearest = near.find(isCulprit) ?? near[0];
  if (nearest === undefined) return [];
  const { what, from, to, atMs } = nearest;
  const showsVersions = from && to && !isSameRelease(from, to);
  return marked(nearest, timed(showsVersions ? templated('{0} ({1} → {2})', what, from, to) : what, atMs, incident));
}

/** Warns where a plan only restarts a workload whose blamed change is still in effect. */
export function restartCaveatOf(knowledge: Knowledge, plan: Plan): Statement[] {
  const [change] = likelyChangesOf(knowledge, plan.incidentId);
  if (!change || change.ended || !plan.blastRadius.workloads.includes(change.entity.id) || !onlyRestarts(plan))
    return [];
  return [
    templated(phrase('The change of {0} is the likely cause, and a restart does not take it back'), change.entity.id),
  ];
}

/** Clients that do not get over a stop show it within this time. */
const stopMattersMs = 10 * minuteMs;

/**
 * The stops that may explain an incident, which no history lists as changes. If the culprit itself is down, that is its
 * own stop, provided that it was asked to. Otherwise it is the instances that were stopped and started just before.
 */
export function recentStops(
  { knowledge, inventory }: { readonly knowledge: Knowledge; readonly inventory?: Inventory | null },
  incident: Incident,
  cause: RankedCause | undefined,
  applications: readonly ApplicationWork[],
): Statement[] {
  const culpritId = (cause ?? incident).entity.id;
  const own = inventory?.instances.filter(({ id, workloadId }) => id === culpritId || workloadId === culpritId) ?? [];
  const isDown = own.length > 0 && own.every(({ state }) => state !== 'running');
  const requested = (isDown ? own : []).slice(0, changesMax).flatMap(({ id, stoppedBy, exits }) => {
    const exit = exits.at(-1);
    const wasAsked = exit !== undefined && (stoppedBy === 'operator' || exit.wasRequested);
    return wasAsked ? timed(templated(phrase('{0} was stopped on request'), id), exit.atMs, incident) : [];
  });
  const ownStops = requested.length > 0 ? requested : gracefulExitOf(knowledge, incident, cause);
  if (isDown || ownStops.length > 0) return ownStops;
  const near = new Set(applications.flatMap(({ workloadIds }) => workloadIds));
  const stops = (inventory?.instances ?? []).flatMap(({ id, workloadId, state, exits }) => {
    if (state !== 'running' || !near.has(workloadId) || id === incident.entity.id) return [];
    const [exit, again] = exits.filter(
      ({ atMs }) => atMs <= incident.openedAtMs && incident.openedAtMs - atMs <= stopMattersMs,
    );
    // Repeated exits are a crash loop, which is a fault and no change.
    if (exit === undefined || again !== undefined) return [];
    // A crash with an incident of its own has been dealt with.
    const hadIncident = knowledge.incidents
      .values()
      .some(
        (other) =>
          other.id !== incident.id &&
          other.entity.id === id &&
          other.openedAtMs >= exit.atMs &&
          other.resolution === 'recovered',
      );
    const isRecorded = knowledge.changesMade
      .values()
      .some(({ entity, atMs }) => [id, workloadId].includes(entity.id) && Math.abs(atMs - exit.atMs) <= sameChangeMs);
    return isRecorded || hadIncident ? [] : { id, atMs: exit.atMs };
  });
  return firstOf(
    stops.sort((a, b) => b.atMs - a.atMs),
    changesMax,
    ({ id, atMs }) => [
      templated(phrase('{0}, and was started again'), timed(templated(phrase('{0} stopped'), id), atMs, incident)),
    ],
  );
}

/** An engine forgets who stopped an instance once it runs again. The journal still shows that it did not crash. */
function gracefulExitOf({ histories }: Knowledge, incident: Incident, cause: RankedCause | undefined): Statement[] {
  const exitAtMs = histories.get(incident.id)?.exitAtMs;
  if (exitAtMs === undefined || cause === undefined || !isGracefulExit(cause.evidenceAgainst)) return [];
  return [timed(templated(phrase('{0} was stopped or exited normally'), cause.entity.id), exitAtMs, incident)];
}

type TimedChange = Pick<DescribedChange, 'entity' | 'atMs'> & { readonly kind?: string };

/** An event and the history date the same change this far apart at most. */
const sameChangeMs = 30_000;

/** Whether the agent has taken a change back, other than as the repair of this incident. */
function wasUndone({ decisions }: Knowledge, { entity, atMs, kind }: TimedChange, incident: Incident): boolean {
  return decisions.values().some(({ plan, actions, outcome }) => {
    if (plan.atMs < atMs || plan.atMs >= incident.openedAtMs || outcome?.undone === 'undone') return false;
    const done = actions.values().find(({ ok, spec }) => ok && isSameEntity(spec.target, entity));
    if (done === undefined) return false;
    if (plan.undoes) return plan.undoes.some((undone) => Math.abs(undone.atMs - atMs) <= sameChangeMs);
    const { version, revert } = settingsOf(done.spec);
    return (kind ?? 'deploy') === 'deploy' && (version ?? revert) !== undefined;
  });
}

/** What an operator must run, if the agent cannot undo the blamed deploy whole. */
export function manualRollbackLines(knowledge: Knowledge, { id, resolvedAtMs }: Incident): Statement[] {
  const manual = resolvedAtMs === null && manualRollbackOf(likelyChangesOf(knowledge, id));
  if (!manual) return [];
  return [manual.why, statement('fix-command', { command: manual.command })];
}

/** A rollback can be on offer where an undo is refused. Of the refusals, only the risk to data holds for both. */
function undoAdvice({ options, decisions }: Knowledge, incident: Incident, change: SuspectChange): Statement[] {
  const { whyNot, entity } = change;
  const offersRollback = [
    ...(options.get(incident.id)?.options.filter(({ droppedBecause }) => droppedBecause === null) ?? []),
    ...incident.decisionIds.flatMap((id) => decisions.get(id)?.plan ?? []),
  ].some(({ steps }) =>
    steps.some(({ action }) => action.name === 'workload.rollback' && isSameEntity(action.target, entity)),
  );
  if (whyNot === null || !offersRollback) return undoLinesOf(change);
  const risksData = whyNot.code === 'templated' && whyNot.values.template === undoRefusals.dataStore;
  return risksData ? [templated(phrase('check before a rollback: {0}'), whyNot)] : [];
}

function firstOf<Item>(items: readonly Item[], max: number, linesOf: (item: Item) => Statement[]): Statement[] {
  const more = items.length > max ? [statement('lines-left-out', { count: items.length - max })] : [];
  return [...items.slice(0, max).flatMap(linesOf), ...more];
}

/** "Workload" is our word for a service of an engine that has no kinds of objects, so it is left out. */
export const changedNameOf = ({ object }: Pick<DescribedChange, 'object'>): string =>
  object.kind === 'Workload' && !object.namespace ? object.name : formatEngineObjectRef(object);

/** Such as `docker compose changed DATABASE_URL of web, 12 s before the incident`. */
export function headingOf(
  change: Pick<DescribedChange, 'object' | 'verb' | 'atMs' | 'by' | 'fields'>,
  incident: Incident,
): Statement {
  const { verb, by, atMs } = change;
  const [name, settings] = [changedNameOf(change), changedSettingsOf([change])];
  if (verb === 'updated' && settings.length > 0 && settings.length <= fieldsMax) {
    const author = by ?? templated(phrase('somebody'));
    return timed(templated(phrase('{0} changed {1} of {2}'), author, settings.join(', '), name), atMs, incident);
  }
  const what = templated(verbs[verb], name);
  return timed(by === null ? what : templated(phrase('{0} by {1}'), what, by), atMs, incident);
}

function timed(what: Statement, atMs: number, { openedAtMs }: Incident): Statement {
  const gap = statement('time-span', { ms: 1_000 * Math.max(1, Math.round(Math.abs(openedAtMs - atMs) / 1_000)) });
  return atMs <= openedAtMs
    ? templated(phrase('{0}, {1} before the incident'), what, gap)
    : templated(phrase('{0}, {1} into the incident'), what, gap);
}

/** The last thing that a person did about an incident. */
interface RepairAttempt {
  readonly atMs: number;
  readonly text: Statement;
  /** It took back an earlier change. Anything else may be routine work. */
  readonly isRollback: boolean;
}

/** Null if nobody did anything, or if the agent has acted since. */
export function manualRepairOf(knowledge: Knowledge, incident: Incident): RepairAttempt | null {
  const attempts = attemptsFor(knowledge, incident);
  const last = attempts.at(-1);
  if (last?.decisionId) return null;
  const repair = (what: Statement, atMs: number, isRollback: boolean) => ({
    atMs,
    text: timed(what, atMs, incident),
    isRollback,
  });
  const rolledBack = (name: string) => templated(phrase('{0} was rolled back by an operator'), name);
  const [blamed] = likelyChangesOf(knowledge, incident.id);
  const isOwnUndo = undoDecisionsFor(knowledge, incident.id).some(({ actions }) => actions.size > 0);
  if (blamed?.ended?.how === 'taken-back' && !isOwnUndo && attempts.every(({ decisionId }) => decisionId === null))
    return repair(rolledBack(blamed.object.name), blamed.ended.atMs, true);
  if (last === undefined || !isResponseTo(incident, last.atMs)) return null;
  const changes = [...knowledge.changesMade.values()].filter(({ entity }) => isSameEntity(entity, last.target));
  const made = changes.findLast((change) => change.atMs === last.atMs && isObserved(change));
  if (made === undefined) return null;
  const before = changes.findLast((change) => change.atMs < made.atMs && change.to !== null && isObserved(change));
  const isRollback = made.kind === 'deploy' && made.to !== null && made.to === before?.from;
  return repair(isRollback ? rolledBack(made.entity.id) : made.what, made.atMs, isRollback);
}
