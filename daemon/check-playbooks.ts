import type { Integration, IntegrationCheckFinding } from '../agent/integration.ts';
import { teamDeclaredSlos } from '../agent/monitor/domains.ts';
import type { Monitor } from '../agent/monitor/monitor.ts';
import { topologyOf } from '../agent/monitor/topology.ts';
import { type Mismatch, whyPlaybookNeverMatches } from '../agent/plan/playbooks/never-matches.ts';
import type { Playbook } from '../agent/plan/playbooks/playbook.ts';
import { declaredCauseIds } from '../config/causes.ts';
import type { Config } from '../config/config.ts';
import { loadProfiles } from '../config/profile-files.ts';
import { recognize } from '../config/profile-recognition.ts';
import { isCustomActionName } from '../model/actions/custom-action.ts';
import type { EntityRef } from '../model/entity.ts';
import { isBuiltInCause } from '../model/incident.ts';
import { phrase, t } from '../model/messages/language.ts';
import { escapeForDisplay } from '../model/text.ts';
import { programsByWorkload } from './read-cluster.ts';

/** Reports each of the owner's playbooks that can never match in the cluster that `monitor` has read. */
export function checkPlaybooksMatch(
  playbooks: readonly Playbook[],
  config: Config,
  monitor: Monitor,
  integrations: readonly Integration[],
): IntegrationCheckFinding[] {
  const { observedInventory: inventory } = monitor;
  if (inventory === null) return [];
  const configured = integrations.filter(({ kind }) => config.integrations.some((entry) => entry.kind === kind));
  const reportable = declaredCauseIds(configured, config.causes, config.profiles);
  const slos = [...config.slos, ...teamDeclaredSlos(inventory)];
  return playbooks.flatMap((playbook) => {
    const whyNotDiagnosed = (cause: string, entities: readonly EntityRef[]) =>
      isBuiltInCause(cause) || reportable.includes(cause)
        ? (whyOnlyPaged(cause, playbook, config) ?? whyOtherProgram(cause, entities, config, monitor))
        : { message: t`no configured integration reports ${cause}`, hint: t`correct trigger.causes` };
    const around = { topology: topologyOf(inventory), integrations: configured, slos, whyNotDiagnosed };
    return whyPlaybookNeverMatches(playbook, around).map(({ message, hint }) => ({
      result: 'WARN' as const,
      what: phrase('playbooks'),
      says: escapeForDisplay(t`${playbook.name} can never match: ${message}`),
      fix: escapeForDisplay(`${playbook.file}: ${hint}`),
    }));
  });
}

function whyOnlyPaged(cause: string, { steps }: Playbook, { causes = [] }: Config): Mismatch | null {
  const actions = steps.map(({ action }) => action);
  const mayRun = actions.some(isCustomActionName) || actions.every((action) => action === 'person.page');
  if (mayRun || !causes.some(({ id, log }) => id === cause && log !== undefined)) return null;
  return {
    message: t`${cause} rests on log text, which triggers no built-in action`,
    hint: t`declare it in a profile, or by an alert`,
  };
}

/** A program that is not recognized may still be the right one, so only another known server rules a cause out. */
function whyOtherProgram(
  cause: string,
  entities: readonly EntityRef[],
  config: Config,
  monitor: Monitor,
): Mismatch | null {
  const loaded = loadProfiles(config.profiles);
  const servers = loaded.ok ? loaded.profiles.filter(({ embedded }) => !embedded) : [];
  const profile = servers.find(({ conditions }) =>
    conditions.some(({ id, blames }) => id === cause && blames === 'program'),
  );
  const programs = programsByWorkload(monitor);
  const running = entities
    .filter(({ kind }) => kind === 'workload')
    .map(({ id }) => recognize(servers, { programs: programs.get(id) ?? [] }));
  if (
    profile === undefined ||
    running.length === 0 ||
    running.some((found) => found.length === 0 || found.includes(profile))
  )
    return null;
  return {
    message: t`${cause} is a fault of ${profile.name}, which its workloads do not run`,
    hint: t`correct trigger.causes`,
  };
}
