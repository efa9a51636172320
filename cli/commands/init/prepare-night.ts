import { guessMark } from '../../../config/init-guesses.ts';
import { sliSettingsOf, slisSchema } from '../../../config/sli.ts';
import { type JoinedScans, joinScans } from '../../../daemon/discovery/join-scans.ts';
import { type SuggestedRole, suggestRoles } from '../../../daemon/discovery/roles.ts';
import type { StackService } from '../../../daemon/discovery/stack.ts';
import type { SliSurvey } from '../../../daemon/discovery/survey-slis.ts';
import { finishedJobWordsOf } from '../../../daemon/discovery/work-lines.ts';
import { isStatelessRole } from '../../../model/cluster/stored-data.ts';
import { t } from '../../../model/messages/language.ts';
import { accessLogName } from '../../../model/telemetry/sli.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import type { Discovery } from './discover.ts';
import { yamlText } from './yaml-text.ts';

type LogEntry = { readonly workload: string } & ({ name: string; trusted: true } | { log: string });

/** What a policy with bounded trials needs to know: which services hold no data, and what shows harm to their work. */
export interface NightSetup {
  readonly roles: readonly SuggestedRole[];
  readonly trustedLogs: readonly LogEntry[];
  /** The scans as the agent will read them with those entries. */
  readonly joined: JoinedScans;
}

export function prepareNight({ joined, stack }: Discovery, survey: SliSurvey): NightSetup {
  const roles = suggestRoles(joined, stack);
  const trustedLogs = stack.services
    .flatMap((service) => {
      const suggested = roles.find(({ id }) => id === service.id);
      return (suggested && logEntryFor(service, suggested, joined, survey)) ?? [];
    })
    // Log text chose these words.
    .filter((entry) => slisSchema.safeParse([entry]).success);
  const { monitor, sources, nowMs } = joined;
  const known = {
    clusterId: monitor.clusterId,
    profiles: monitor.programs.profiles,
    roles: Object.fromEntries(roles.flatMap(({ name, role }) => (role === null ? [] : [[name, role]]))),
    guessedRoles: roles.map(({ name }) => name),
    sliSettings: sliSettingsOf(trustedLogs.map((entry) => ({ ...entry, enabled: true }))),
  };
  return { roles, trustedLogs, joined: joinScans(sources, nowMs, known) };
}

/** A log is trusted only where no metric counts the work. The other lines of a store are its housekeeping. */
function logEntryFor(
  { id, name: workload, requests, isWorker }: StackService,
  { role, doubt }: SuggestedRole,
  joined: JoinedScans,
  { slis }: SliSurvey,
): LogEntry | undefined {
  const own = slis.filter(({ workloadId, source }) => workloadId === id && source !== 'probe');
  if (requests !== undefined || isWorker || own.some(({ isTrusted }) => isTrusted)) return undefined;
  if (own.some(({ name, good }) => name === accessLogName && good > 0))
    return { workload, name: accessLogName, trusted: true };
  const log = role === 'worker' || doubt === 'repeat' ? finishedJobWordsOf(joined, id) : undefined;
  return log === undefined ? undefined : { workload, log };
}

/** The key `roles` of `homeostat.yaml`. */
export function rolesSection({ roles }: NightSetup): string[] {
  const lines = roles.map(({ name, role, doubt, why }) => {
    const reason = escapeForDisplay(why, 300);
    if (role !== null)
      return `  ${yamlText({ [name]: role })} # ${reason}${isStatelessRole(role) ? ` ${guessMark}` : ''}`;
    const mayHoldData = doubt === 'data' || doubt === 'protocol';
    return `  # ${escapeForDisplay(name, 300)}: ${mayHoldData ? t`taken to hold data, because ${reason}` : t`undecided, because ${reason}`}`;
  });
  const head = t`Only a worker or a gateway is repaired unattended. To confirm a role, delete its comment. Reference: docs/guides/unattended.md`;
  const key = roles.some(({ role }) => role !== null) ? 'roles:' : '# roles:';
  return roles.length === 0 ? [] : [[`# ${head}`, key, ...lines].join('\n')];
}
