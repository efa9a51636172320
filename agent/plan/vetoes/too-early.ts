import { isDataStore } from '../../../model/cluster/stored-data.ts';
import { isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { isAttempt } from '../../../model/plans/written-steps.ts';
import { templated } from '../../../model/statement.ts';
import { coordinatorsOf } from '../../analyze/services/pools.ts';
import { settlesMs } from '../../analyze/services/repair-aftermath.ts';
import { withAllCallees, withAllCallers } from '../../analyze/services/service-graph.ts';
import { lastDecision } from '../../knowledge/blocks.ts';
import { openIncidents } from '../../knowledge/incident-queries.ts';
import type { Veto } from '../candidate.ts';
import { membersOf, workloadsBehind } from '../moves/workload-facts.ts';
import { openProposalsOf } from '../proposals/state.ts';
import { ownAttemptsOf } from '../situation.ts';

/** The move may come later: samples need time to show a fault's cause, or the effect of a change. */
export const tooEarly: Veto = ({ effect, evidence }, situation) => {
  const { fault } = situation;
  if (effect === null || fault === null) return null;
  const { kind, workloadId } = effect;
  const { agent, services, incident, cause, onsetMs, nowMs } = fault;
  const restartsStore = kind === 'restart' && isDataStore(fault.topology.workloads.get(workloadId));
  if ((evidence === 'guess' || cause === undefined || restartsStore) && nowMs - onsetMs < settlesMs)
    return templated(phrase('the fault has just begun, and may pass or show its cause'));
  const related = withAllCallees(services.topology, [workloadId]).union(
    withAllCallers(services.topology, [workloadId, ...coordinatorsOf(services, workloadId)]),
  );
  const other = openIncidents(agent.knowledge)
    .flatMap((open) => lastDecision(agent.knowledge, open) ?? [])
    .filter(({ plan, outcome }) => outcome === null && isAttempt(plan) && plan.prevents === undefined)
    .filter(
      ({ plan, actions, approval }) =>
        actions.size > 0 || (plan.incidentId !== incident.id && approval?.state === 'requested'),
    )
    .find(({ plan }) =>
      plan.steps.some(({ action }) => workloadsBehind(fault, { entity: action.target }).some((id) => related.has(id))),
    );
  const [proposed] = evidence === 'guess' ? openProposalsOf(agent.proposals, agent.knowledge, incident.id) : [];
  const awaited = incident.waitsFor ?? other?.id ?? proposed?.id;
  if (awaited !== undefined) return templated(phrase('{0} may end this fault too'), awaited);
  const judgedAtMs = Math.max(...ownAttemptsOf(situation).map(({ outcome }) => outcome?.atMs ?? 0));
  const sinceMs = Math.max(onsetMs, judgedAtMs, nowMs - settlesMs);
  const started = [...related].find((id) =>
    membersOf(fault, id).some(
      (member) =>
        member.restarts === 0 &&
        (member.startedAtMs ?? 0) > sinceMs &&
        (isInstanceReady(member) || member.state === 'starting'),
    ),
  );
  return started === undefined
    ? null
    : templated(phrase('{0} has just started, and the effect is not measured yet'), started);
};
