import { shownFieldsOf } from '../../../model/changes/change-lines.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { isDataStore } from '../../../model/cluster/stored-data.ts';
import { type FieldChange, formatEngineObjectRef } from '../../../model/conditions/condition.ts';
import type { ClusterEvent, EventName } from '../../../model/observation.ts';
import { withoutConfigSecrets } from '../../../model/secrets/secret-patterns.ts';
import { sumWork } from '../../../model/telemetry/sli.ts';
import { dayMs, hourMs, minuteMs, secondMs } from '../../../model/time.ts';
import { onsetSlackMs } from '../../analyze/diagnose/rank-changes.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import type { SliReading } from '../../analyze/slis/read-sli.ts';
import { mentionsMigration } from '../../monitor/activity.ts';
import { ago, listed, nameOf, span } from './figures.ts';
import type { BriefScope, Fact } from './scope.ts';
import { workloadsConcernedBy } from './subjects.ts';
import { sliReadingsOf, stepsIn } from './work-section.ts';
import { isDeletedPeer } from './workloads-of-brief.ts';

/** A slow fault, such as a leak, may come from an older change, so a few of the last day are shown too. */
const olderChangesMax = 3;
const fieldsMax = 5;
/** Reports of one change by an engine's history, its events and a pipeline lie this close together. */
const sameChangeMs = 30 * secondMs;
/** The replicas that are replaced in this time after a change are a part of it. */
const rolloutMs = 3 * minuteMs;

interface Happening {
  readonly atMs: number;
  readonly text: string;
  /** It tells less than a recorded change with its diff. */
  readonly isMinor?: boolean;
}

/** What was changed around the onset, in the order of time. The closest to the onset are the last to be left out. */
export function changesSection(scope: BriefScope): Fact[] {
  const { onsetMs } = scope;
  const all = (scope.topology.inventory.recordedChanges ?? []).filter(
    (change) => change.atMs > onsetMs - dayMs && !change.traits.includes('cosmetic') && isShown(scope, change),
  );
  const recorded = all.filter(({ atMs }, index) => atMs > onsetMs - hourMs || index < olderChangesMax).slice(0, 30);
  const readings = recorded.length > 0 ? sliReadingsOf(scope) : [];
  const sliOf = ({ workloadIds }: RecordedChange) =>
    readings.find(({ state, sli }) => state === 'bad' || workloadIds.includes(sli.workloadId));
  const isRecorded = (atMs: number, ids: readonly string[], afterMs = sameChangeMs) =>
    recorded.some(
      (one) =>
        atMs > one.atMs - sameChangeMs && atMs < one.atMs + afterMs && one.workloadIds.some((id) => ids.includes(id)),
    );
  const distanceMs = ({ atMs, isMinor }: Happening) => Math.abs(atMs - onsetMs) + (isMinor ? 10 * minuteMs : 0);
  return [
    ...recorded.map((change) => ({ atMs: change.atMs, text: describeChange(scope, change, sliOf(change)) })),
    ...reportedChanges(scope, isRecorded),
    ...engineEvents(scope, isRecorded),
    ...migrationSigns(scope, recorded),
  ]
    .sort((a, b) => distanceMs(a) - distanceMs(b))
    .map(({ atMs, text }) => ({ place: atMs, text: `${ago(scope, atMs)}: ${text}` }));
}

/** An object that is no workload belongs to the teams of the workloads that use it. */
function isShown(scope: BriefScope, { entity, workloadIds }: RecordedChange): boolean {
  const isGone = (id: string) => isDeletedPeer(scope, scope.workloadIds, id);
  if (!workloadIds.some((id) => scope.workloadIds.includes(id)))
    return scope.concerns(entity) || (workloadIds.some(isGone) && scope.mayRead(entity));
  return scope.mayRead(entity) || workloadIds.every((id) => scope.mayRead(workloadRef(id)));
}

const howToRestoreFile =
  'The menu has no undo for it, but a "file" step with "" as both "old" and "new" gives it its earlier text, also where that is masked';

function describeChange(scope: BriefScope, change: RecordedChange, reading: SliReading | undefined): string {
  const { id, object, verb, by, isOwn, entity, ended, deploy, protection, traits, whyNot } = change;
  const fields = shownFieldsOf(change).map((field) => describeField(scope, field));
  const users = change.workloadIds.filter((one) => one !== entity.id && scope.workloadIds.includes(one));
  const author = isOwn ? ' by this agent' : by === null ? '' : ` by ${scope.quote(by, 40)}`;
  const name = entity.kind === 'workload' ? entity.id : scope.quote(formatEngineObjectRef(object), 90);
  const loadedAtMs = entity.kind === 'workload' ? undefined : change.loads[0]?.atMs;
  // The reason would say that the agent writes no files, although a written repair can edit this one.
  const mayBeEdited = object.kind === 'File' && !deploy && scope.agent.options.advice?.writesRepairs;
  const parts = [
    `${name} ${verb}${author} (change ${id})${fields.length > 0 ? `: ${listed(fields, fieldsMax, '; ')}` : ''}`,
    deploy && `Part of ${scope.quote(deploy.name, 60)}`,
    users.length > 0 && `It concerns ${listed(users, 4)}`,
    loadedAtMs !== undefined && `A replica first started with it ${ago(scope, loadedAtMs)}`,
    traits.includes('takes-back') && 'It takes back an earlier change',
    protection && `It is a protection: ${scope.quote(protection, 100)}`,
    ended && `NO LONGER IN EFFECT: ${ended.how === 'taken-back' ? 'undone' : 'overwritten'} ${ago(scope, ended.atMs)}`,
    !ended && whyNot && (mayBeEdited ? howToRestoreFile : `The agent cannot undo it: ${scope.quote(whyNot, 100)}`),
    workAfter(scope, loadedAtMs ?? change.atMs, ended?.atMs, reading),
  ];
  return parts.filter(Boolean).join('. ');
}

function describeField(scope: BriefScope, { path, before, after }: FieldChange): string {
  const name = scope.quote(path.replace(/^spec\.template\.spec\./, ''), 80);
  if (!scope.mayInspect) return name;
  const value = (json: string | null) => (json === null ? '(unset)' : scope.quote(withoutConfigSecrets(json), 130));
  return before === after
    ? `${name} differs only in a hidden part${before === null ? '' : `: ${value(before)}`}`
    : `${name} ${value(before)} → ${value(after)}`;
}

/** Good work between a change and the first symptom speaks for the change. */
function workAfter(scope: BriefScope, atMs: number, endedAtMs = Infinity, reading?: SliReading): string {
  const { onsetMs, nowMs, hasArrivedLate } = scope;
  if (hasArrivedLate && atMs <= onsetMs) return '';
  const isEarlier = atMs < onsetMs;
  const timing = isEarlier
    ? `The first symptom came ${span(onsetMs - atMs)} later`
    : atMs - onsetMs <= onsetSlackMs
      ? 'It came at about the time of the first symptom'
      : `It came ${span(atMs - onsetMs)} after the first symptom`;
  const period = { fromMs: atMs, toMs: Math.min(endedAtMs, isEarlier ? onsetMs : nowMs) };
  const steps = reading ? stepsIn(scope, reading.sli, period).filter(({ fromMs }) => fromMs >= atMs) : [];
  if (reading === undefined || steps.length === 0) return timing;
  const { good, bad } = sumWork(steps);
  const counts = `${Math.round(good)} good and ${Math.round(bad)} failed ${reading.sli.unit}`;
  return `${timing}; ${isEarlier ? 'until then' : 'after it'} ${reading.sli.workloadId} counted ${counts}`;
}

type IsRecorded = (atMs: number, workloadIds: readonly string[], afterMs?: number) => boolean;

/** What people did by hand, such as a stop, and what pipelines have reported. */
function reportedChanges(scope: BriefScope, isRecorded: IsRecorded): Happening[] {
  return [...scope.agent.knowledge.changesMade.values()]
    .filter(
      ({ atMs, entity }) =>
        atMs > scope.onsetMs - hourMs &&
        (scope.concerns(entity) || (entity.kind === 'cluster' && scope.mayRead(entity))),
    )
    .filter(
      ({ atMs, entity, trust }) =>
        trust !== undefined || !isRecorded(atMs, workloadsConcernedBy(scope.topology, entity)),
    )
    .slice(-20)
    .map(({ atMs, entity, what, from, to, by, trust }) => {
      const values =
        scope.mayInspect && to !== null ? ` (${scope.quote(from ?? '?', 60)} → ${scope.quote(to, 60)})` : '';
      const source = trust === undefined ? '' : `, as ${by === null ? 'another system' : scope.quote(by, 40)} reports`;
      return { atMs, text: `${scope.quote(nameOf(entity), 80)}: ${scope.quote(what, 160)}${values}${source}` };
    });
}

/** Starts, exits and health checks are left to the lines of the replicas. */
const eventTexts: Partial<Record<EventName, string>> = {
  'instance.restarted': 'restarted on request',
  'instance.killed-for-memory': 'killed for lack of memory',
  'instance.removed': 'removed',
  'instance.paused': 'paused',
  'instance.unpaused': 'unpaused',
  'network.disconnected': 'disconnected from a network',
  'workload.deployed': 'deployed',
  'workload.scaled': 'scaled',
  'config.changed': 'configuration changed',
  'leader.elected': 'elected a leader',
  'node.cordoned': 'cordoned',
  'node.uncordoned': 'uncordoned',
};

function engineEvents(scope: BriefScope, isRecorded: IsRecorded): Happening[] {
  const ownersOf = ({ entity }: ClusterEvent) => workloadsConcernedBy(scope.topology, entity);
  const isPartOfChange = (event: ClusterEvent) =>
    /removed|restarted|deployed|scaled|changed/.test(event.name) &&
    isRecorded(event.observedAtMs, ownersOf(event), event.name === 'instance.removed' ? rolloutMs : sameChangeMs);
  const events = scope.monitor.events.filter(
    (event) =>
      event.observedAtMs > scope.before.fromMs &&
      event.name in eventTexts &&
      scope.concerns(event.entity) &&
      !isPartOfChange(event),
  );
  return [...Map.groupBy(events, (event) => `${event.name} ${ownersOf(event)}`).values()].flatMap((alike) => {
    const last = alike.at(-1);
    if (last === undefined) return [];
    const names = [...new Set(alike.map(({ entity }) => nameOf(entity)))];
    const author = last.attributes.person ?? last.attributes.controller;
    const by = typeof author === 'string' ? ` by ${scope.quote(author, 40)}` : '';
    const times = alike.length > names.length ? ` (${alike.length} times)` : '';
    return {
      atMs: last.observedAtMs,
      text: `${listed(names, 3)} ${eventTexts[last.name]}${by}${times}`,
      isMinor: true,
    };
  });
}

/** After a migration, the earlier version may no longer work with the data. */
function migrationSigns(scope: BriefScope, recorded: readonly RecordedChange[]): Happening[] {
  const { migratedAtMs, unlistedMigration } = scope.monitor.activity;
  const isNearChange = (atMs: number) =>
    recorded.some((change) => atMs > change.atMs - rolloutMs && atMs < change.atMs + 10 * minuteMs);
  // Many stores speak of their own format whenever they start.
  const loggers = scope.workloadIds.filter(
    (id) => !isDataStore(scope.topology.workloads.get(id)) || recorded.some((one) => one.workloadIds.includes(id)),
  );
  const sign = (atMs: number, text: string): Happening[] =>
    isNearChange(atMs) ? [{ atMs, text: `SIGN OF A MIGRATION: ${text}` }] : [];
  const started = scope.monitor.events
    .filter(({ entity }) => mentionsMigration(entity.id) && scope.concerns(entity))
    .at(-1);
  const jobs = scope.topology.inventory.jobs.filter(
    ({ id }) => mentionsMigration(id) && scope.mayRead({ kind: 'job', id }),
  );
  const isBeside = (id: string) =>
    scope.workloadIds.some((own) => id.startsWith(own.slice(0, own.lastIndexOf('/') + 1)));
  const newestAtMs = recorded[0]?.atMs ?? 0;
  return [
    ...loggers.flatMap((id) => sign(migratedAtMs.get(`workload/${id}`) ?? 0, `the log of ${id} mentions one`)),
    ...(unlistedMigration ? sign(unlistedMigration.atMs, 'the log of a container that ran once mentions one') : []),
    ...(started ? sign(started.observedAtMs, `${nameOf(started.entity)} ran`) : []),
    ...jobs
      .filter(({ id }) => isBeside(id))
      .flatMap(({ id, state }) => sign(newestAtMs, `the job ${id} exists (${state})`)),
  ];
}
