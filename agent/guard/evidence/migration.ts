import { isDataStore } from '../../../model/cluster/stored-data.ts';
import { phrase } from '../../../model/messages/language.ts';
import { migrationWarning } from '../../../model/plans/plan-evidence.ts';
import { minuteMs } from '../../../model/time.ts';
import { namespaceOf, withAllConnected } from '../../analyze/services/service-graph.ts';
import { mentionsMigration } from '../../monitor/activity.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { dangerous, met, unmet } from './evidence-case.ts';
import { instanceProfilesOf } from './stateless.ts';
import { ofEachChange, stopTakesMs } from './undone-changes.ts';

/** A pipeline may migrate this long before it deploys. */
const migratesAheadMs = 5 * minuteMs;

export const showsNoMigration = ofEachChange(({ targetId, workloadIds, atMs, fields, version }, given) => {
  const { monitor, topology } = given;
  const { migratedAtMs, unlistedMigration } = monitor.activity;
  const sinceMs = atMs - migratesAheadMs;
  const connected = [...withAllConnected(topology, workloadIds)];
  const hasMigrated = (id: string) => {
    const loggedAtMs = migratedAtMs.get(`workload/${id}`) ?? -Infinity;
    // Many stores speak of their own format whenever they boot.
    const wasBooting = !given.replicas.readySpans
      .get(id)
      ?.some(({ fromMs, toMs }) => fromMs <= loggedAtMs && loggedAtMs <= toMs);
    return loggedAtMs >= (wasBooting && isDataStore(topology.workloads.get(id)) ? atMs - stopTakesMs : sinceMs);
  };
  const logger =
    connected.find(hasMigrated) ??
    (unlistedMigration && unlistedMigration.atMs >= sinceMs ? unlistedMigration.id : undefined);
  if (logger !== undefined)
    return dangerous(unmet(phrase('the log of {0} mentions a migration'), logger), migrationWarning);
  const commands = version === null ? [] : workloadIds.flatMap((id) => instanceProfilesOf(given, id));
  const started = monitor.events.filter(({ observedAtMs }) => observedAtMs >= sinceMs).map(({ entity }) => entity.id);
  const jobs = version === null ? [] : topology.inventory.jobs.map(({ id }) => id);
  const sign =
    fields.find(({ path, after }) => mentionsMigration(`${path} ${after}`))?.path ??
    [
      ...commands.flatMap(({ programs, switches = [] }) => [...programs, ...switches]),
      ...[...started, ...jobs].filter((id) => workloadIds.some((own) => id.startsWith(namespaceOf(own)))),
    ].find((name) => mentionsMigration(name.replace(applicationOf(monitor, targetId), '')));
  return sign === undefined
    ? met(phrase('no log, command or job near {0} mentions a migration'), targetId)
    : dangerous(unmet(phrase('{0} may run a migration'), sign), migrationWarning);
});
