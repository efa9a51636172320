import { isDataStore } from '../../../model/cluster/stored-data.ts';
import type { Instance } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { migrationWarning } from '../../../model/plans/plan-evidence.ts';
import { minuteMs } from '../../../model/time.ts';
import { namespaceOf, withAllConnected } from '../../analyze/services/service-graph.ts';
import { mentionsMigration } from '../../monitor/activity.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import {
  type ConditionResult,
  dangerous,
  type EvidenceCase,
  met,
  ofEachWorkload,
  replicasIn,
  unmet,
  unobserved,
} from './evidence-case.ts';
import { instanceProfilesOf } from './stateless.ts';
import { ofEachChange, stopTakesMs, type UndoneChange, watchedSinceMsOf } from './undone-changes.ts';

/** A pipeline may migrate this long before it deploys. */
const migratesAheadMs = 5 * minuteMs;
/** A log line about a migration forbids a restart for this long. */
const migrationCountsMs = 5 * minuteMs;

/** When an earlier process of the agent last saw a migration in a workload's log. */
const recalledAtMs = ({ journal }: EvidenceCase, workloadId: string): number =>
  journal.kept().find(({ kind, id, isRecalled }) => kind === 'migration-log' && id === workloadId && isRecalled)
    ?.atMs ?? -Infinity;

const loggedAtMs = ({ monitor }: EvidenceCase, workloadId: string): number =>
  monitor.activity.migratedAtMs.get(`workload/${workloadId}`) ?? -Infinity;

const logIsUnread = (id: string) => unobserved(phrase('the log of {0} is not read, so a migration would not show'), id);

export const isNotMigrating = ofEachWorkload((id, given) => {
  if (given.nowMs - Math.max(loggedAtMs(given, id), recalledAtMs(given, id)) < migrationCountsMs)
    return dangerous(unmet(phrase('the log of {0} mentions a migration'), id));
  return given.monitor.activity.readsLogOf(id)
    ? met(phrase('no log, command or job near {0} mentions a migration'), id)
    : logIsUnread(id);
});

/** Why a migration of a changed workload would have gone unseen; undefined if it would not, or if nothing new has run. */
function blindSpotOf(id: string, { effectAtMs }: UndoneChange, given: EvidenceCase): ConditionResult | undefined {
  const replicas = replicasIn(given, id);
  const { desired, pending } = given.topology.workloads.get(id) ?? {};
  if (replicas.length === 0 && desired !== 0 && !pending)
    return unobserved(phrase('no replica of {0} is listed, so what it ran after the change is unknown'), id);
  const hasRun = ({ startedAtMs, exits }: Instance) =>
    Math.max(startedAtMs ?? 0, exits.at(-1)?.atMs ?? 0) >= effectAtMs - stopTakesMs;
  return replicas.some(hasRun) && !given.monitor.activity.readsLogOf(id) ? logIsUnread(id) : undefined;
}

export const showsNoMigration = ofEachChange((change, given) => {
  const logger = loggerOfMigration(change, given);
  if (logger !== undefined)
    return dangerous(unmet(phrase('the log of {0} mentions a migration'), logger), migrationWarning);
  const name = nameOfMigration(change, given);
  if (name !== undefined) return dangerous(unmet(phrase('{0} may run a migration'), name), migrationWarning);
  const [blindSpot] = change.workloadIds.flatMap((id) => blindSpotOf(id, change, given) ?? []);
  if (blindSpot) return blindSpot;
  return watchedSinceMsOf(change, given) !== undefined
    ? met(phrase('no log, command or job near {0} mentions a migration'), change.targetId)
    : unobserved(
        phrase('the agent did not watch {0} start after the change, so it may have migrated'),
        change.targetId,
      );
});

/** The connected workload, or the container that ran once, whose log has mentioned a migration since shortly before a change. */
function loggerOfMigration({ workloadIds, atMs }: UndoneChange, given: EvidenceCase): string | undefined {
  const { monitor, topology, journal, replicas } = given;
  const sinceMs = atMs - migratesAheadMs;
  const hasMigrated = (id: string) => {
    const lineAtMs = loggedAtMs(given, id);
    // Many stores speak of their own format whenever they boot.
    const wasBooting = !replicas.readySpans.get(id)?.some(({ fromMs, toMs }) => fromMs <= lineAtMs && lineAtMs <= toMs);
    const countsFromMs = wasBooting && isDataStore(topology.workloads.get(id)) ? atMs - stopTakesMs : sinceMs;
    return lineAtMs >= countsFromMs || recalledAtMs(given, id) >= sinceMs;
  };
  const unlisted = journal.kept().filter(({ kind, isRecalled }) => kind === 'unlisted-migration-log' && isRecalled);
  return (
    [...withAllConnected(topology, workloadIds)].find(hasMigrated) ??
    [monitor.activity.unlistedMigration, ...unlisted].find((sign) => sign && sign.atMs >= sinceMs)?.id
  );
}

/** The changed field, the command, or the container or job of the application whose name suggests a migration. */
function nameOfMigration(change: UndoneChange, given: EvidenceCase): string | undefined {
  const { targetId, workloadIds, atMs, fields, version } = change;
  const { monitor, topology, journal } = given;
  const sinceMs = atMs - migratesAheadMs;
  const commands = version === null ? [] : workloadIds.flatMap((id) => instanceProfilesOf(given, id));
  const ran = [
    ...monitor.events.filter(({ observedAtMs }) => observedAtMs >= sinceMs).map(({ entity }) => entity),
    ...journal.kept().filter((fact) => fact.kind === 'migration-name' && fact.atMs >= sinceMs),
    ...(version === null ? [] : topology.inventory.jobs),
  ].map(({ id }) => id);
  return (
    fields.find(({ path, after }) => mentionsMigration(`${path} ${after}`))?.path ??
    [
      ...commands.flatMap(({ programs, switches = [] }) => [...programs, ...switches]),
      ...ran.filter((id) => workloadIds.some((own) => id.startsWith(namespaceOf(own)))),
    ].find((name) => mentionsMigration(name.replace(applicationOf(monitor, targetId), '')))
  );
}
