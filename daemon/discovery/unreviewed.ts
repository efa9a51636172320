import type { AgentOptions } from '../../agent/agent-state.ts';
import { judgeRole, measuresOf } from '../../agent/guard/evidence/stateless.ts';
import { unconfirmedDrafts } from '../../agent/monitor/drafted-profiles.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import type { Probe } from '../../config/sli.ts';
import { isStatelessRole } from '../../model/cluster/stored-data.ts';
import { t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { operatedServices, suggestedCommands } from '../drafts/commands/suggested-commands.ts';
import { isAccepted } from '../probes/probe-targets.ts';
import { discoverStack } from './discover-stack.ts';

export interface UnreviewedEntry {
  readonly says: string;
  readonly fix: string;
}

const namesMax = 5;

/** The roles that `init` guessed and that the evidence does not support now. Their repairs ask. */
export function unreviewedRoles(monitor: Monitor, nowMs: number): UnreviewedEntry[] {
  if (monitor.inventory === null) return [];
  const scope = { monitor, topology: topologyOf(monitor.inventory), nowMs };
  return monitor.inventory.workloads.flatMap((workload) => {
    if (!workload.isRoleGuessed) return [];
    const { role, why } = judgeRole(workload, scope, { countsRequests: measuresOf(workload.id, scope).requests });
    if (isStatelessRole(role ?? undefined)) return [];
    const says = t`the guessed role of ${workload.id} is unreviewed, so its repairs ask: ${renderStatement(why)}`;
    const fix =
      workload.domainId === undefined
        ? t`to confirm it, run homeostat review`
        : t`to confirm it, run homeostat review, or give the workload the label ${`homeostat.dev/role=${workload.role}`}`;
    return { says: escapeForDisplay(says, 500), fix };
  });
}

/** The probes that an earlier `init` chose without the owner's consent. They are not sent. */
export const unreviewedProbes = (monitor: Monitor, probes: readonly Probe[]): UnreviewedEntry[] =>
  probes
    .filter((probe) => !isAccepted(monitor, probe))
    .map(({ workload, port, path }) => ({
      says: t`the probe ${`${workload}:${port}${path}`} is unreviewed and is not sent, because \`init\` may have guessed its path`,
      fix: t`if a GET of that path changes nothing, accept it with homeostat review`,
    }));

const listed = (names: readonly string[]) =>
  escapeForDisplay(
    names.length > namesMax
      ? t`${names.slice(0, namesMax).join(', ')} and ${names.length - namesMax} more`
      : names.join(', '),
    500,
  );

/** The services for which `review --draft` has not run. A new tag is no new image, or every release would be named. */
export function undraftedServices(
  monitor: Monitor,
  draftedFor: AgentOptions['draftedFor'],
  nowMs: number,
): UnreviewedEntry[] {
  if (draftedFor === undefined) return [];
  const { images, hasModel } = draftedFor;
  const names = operatedServices(discoverStack({ sources: [], monitor, logs: [], nowMs }, monitor.programs.profiles))
    .filter(({ id, image, ready }) => ready > 0 && image && images[id] !== image && images[id] !== '')
    .filter((service) => hasModel || suggestedCommands([service], []).length > 0)
    .map(({ name }) => name);
  const says = t`no commands were drafted for these new services or images: ${listed(names)}`;
  return names.length > 0 ? [{ says, fix: t`run homeostat review --draft` }] : [];
}

/** The drafted commands and profiles that wait for review. */
export function unreviewedDrafts(monitor: Monitor): UnreviewedEntry[] {
  const [commands, profiles] = [monitor.waitingCommands, unconfirmedDrafts(monitor).map(({ name }) => name)];
  return [
    commands.length > 0 ? t`commands that do not run yet: ${listed(commands)}` : [],
    profiles.length > 0 ? t`drafted profiles on which no unattended repair rests yet: ${listed(profiles)}` : [],
  ]
    .flat()
    .map((says) => ({ says, fix: t`run homeostat review` }));
}
