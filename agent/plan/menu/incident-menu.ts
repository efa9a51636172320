import { isPushed } from '../../analyze/signals/trust.ts';
import { workloadsOfBrief } from '../brief/workloads-of-brief.ts';
import { readerOfTeams, teamsOfIncident } from '../model/team-reader.ts';
import type { AgentStateForPlanner } from '../planner-scope.ts';
import type { ProposalContext } from '../proposals/context.ts';
import { situationOf } from '../situation.ts';
import type { ListedChoice } from './choices.ts';
import { choicesOfMenu } from './menu.ts';

/** The menu of an incident, with the workloads that it covers. These belong to the teams that the incident involves. */
export function incidentMenuOf(
  agent: AgentStateForPlanner,
  context: ProposalContext,
): { readonly entries: readonly ListedChoice[]; readonly workloadIds: readonly string[] } {
  const { incident, topology, signals, diagnosis, nowMs } = context;
  const { mayRead } = readerOfTeams(topology.inventory, teamsOfIncident(agent.knowledge, topology.inventory, incident));
  const workloadIds = workloadsOfBrief(agent, incident, nowMs, mayRead);
  const situation = situationOf(agent, incident, nowMs);
  if (situation === null) return { entries: [], workloadIds };
  const { context: services } = agent.analysis;
  // No model is asked about pushed telemetry, and the rules make no move for it. A person may still want to.
  const pushed = isPushed(incident) &&
    services !== null &&
    !signals.some(({ condition }) => condition?.security) && {
      moveScope: {
        ...context,
        agent,
        services,
        cause: diagnosis?.causes[0],
        symptoms: signals,
        onsetMs: incident.openedAtMs,
      },
    };
  return { entries: choicesOfMenu({ ...situation, ...pushed }, workloadIds), workloadIds };
}
