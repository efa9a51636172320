import { containmentSubjectsOf } from '../../../model/actions/containment-subjects.ts';
import type { Plan, PlanStep } from '../../../model/plan.ts';
import type { SecuritySubject } from '../../../model/security/causes.ts';
import { containmentKindAppliedBy, subjectKindOf } from '../../../model/security/containment-kinds.ts';
import type { ClusterFacts } from '../facts.ts';

/**
 * Adds to a policy test what an intrusion containment needs to pass the guard: trusted evidence, a step that saves it,
 * and the agent's own address.
 */
export function withContainmentFixture(plan: Plan, facts: ClusterFacts): { plan: Plan; facts: ClusterFacts } {
  const step = plan.steps[0]!;
  const kind = containmentKindAppliedBy(step.action.name);
  if (kind === undefined) return { plan, facts };
  const { target } = step.action;
  const name = kind === 'isolation' ? 'evidence.save-pod' : 'evidence.save-host';
  const save: PlanStep = { ...step, id: 'evidence', action: { name, target, params: {} }, undo: null };
  const subjects = containmentSubjectsOf(step.action).map(
    (one): SecuritySubject => ({
      kind: subjectKindOf(step.action.name),
      name: one,
      entity: target,
      vouched: true,
      lastAtMs: plan.atMs,
    }),
  );
  const host = { nodeId: target.id, enabled: [kind], addresses: [], infrastructure: [] };
  const containmentHosts = [{ ...host, agentAddress: '192.0.2.1', agentAccount: 'homeostat' }];
  return {
    plan: { ...plan, steps: [save, step] },
    facts: {
      ...facts,
      inventory: { ...facts.inventory, containmentHosts },
      containment: { subjects, members: { known: [], unknownNodeIds: [] } },
    },
  };
}
