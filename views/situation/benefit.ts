import { twinResolutionMs } from '../../agent/guard/rehearsed.ts';
import { currentRehearsalOf } from '../../agent/knowledge/current-rehearsals.ts';
import type { Decision } from '../../agent/knowledge/knowledge.ts';
import { modelAnswerOf } from '../../agent/knowledge/model-answer.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { isGenericMitigation, type Plan } from '../../model/plan.ts';
import { type Statement, statement, templated } from '../../model/statement.ts';
import { causeText } from '../short-descriptions.ts';
import { roughDuration } from './chart.ts';
import type { SituationSources } from './sources.ts';

/** The replica groups to which a plan brings members back. Counted now, because others may have failed since. */
export function restoredGroups({ inventory }: SituationSources, { gain, steps }: Plan) {
  if (gain === undefined) return [];
  const targets = new Set(steps.map(({ action }) => action.target.id));
  for (const { action } of steps.filter((step) => step.action.name === 'node.reboot'))
    for (const { id, nodeId } of inventory?.instances ?? []) if (nodeId === action.target.id) targets.add(id);
  return (inventory?.replicaGroups ?? []).flatMap(({ id, members, quorum, minInSync, partitions }) => {
    const out = members.filter(({ online, inSync }) => !online || !inSync);
    const back = out.filter(({ instanceId }) => targets.has(instanceId)).length;
    const [before, needed] = [members.length - out.length, Math.max(quorum, minInSync)];
    const restoresQuorum = partitions === undefined && before < needed && before + back >= needed;
    return back === 0 ? [] : { id, all: members.length, before, after: before + back, restoresQuorum };
  });
}

/** The loss that the twin expects the plan to prevent; 0 if it cannot tell. */
export function sparedMsOf(plan: Plan, rehearsal = currentRehearsalOf(plan).rehearsal): number {
  return rehearsal.status === 'rehearsed' && rehearsal.spared[1] >= twinResolutionMs ? rehearsal.spared[1] : 0;
}

export function sparedText(plan: Plan, rehearsal = currentRehearsalOf(plan).rehearsal): string | null {
  if (rehearsal.status !== 'rehearsed' || sparedMsOf(plan, rehearsal) === 0) return null;
  const time = roughDuration(rehearsal.spared[1]);
  return rehearsal.service ? t`saves about ${time} of downtime` : t`saves about ${time} of SLO loss`;
}

/** Whether the plan answers a fault, and not a schedule or a request. */
export const hasFault = ({ cause }: Plan): boolean => !/^(planned-|undiagnosed$)/.test(cause.kind);

/** A move hangs on no cause, and may have been offered before there was one. */
export function diagnosedCauseOf({ knowledge }: SituationSources, { incidentId, cause, move }: Plan) {
  return knowledge.diagnoses
    .get(incidentId)
    ?.causes.find(({ kind, entity }) => move !== undefined || (kind === cause.kind && entity.id === cause.entity.id));
}

/** The diagnosis that has dropped the cause of a proposal before it ran. The planner replaces its own plans instead. */
export function laterDiagnosisOf(sources: SituationSources, { plan, actions }: Decision) {
  if (!plan.proposal || actions.size > 0 || !hasFault(plan) || diagnosedCauseOf(sources, plan)) return undefined;
  return sources.knowledge.diagnoses.get(plan.incidentId);
}

/** The plan to show: a rehearsal made under a withdrawn cause says nothing about the present. */
export function withoutOutdatedRehearsal(sources: SituationSources, decision: Decision): Plan {
  const { plan } = decision;
  const { atMs, rehearsal } = currentRehearsalOf(plan);
  const later = laterDiagnosisOf(sources, decision);
  if (!later || atMs > later.atMs || rehearsal.status !== 'rehearsed') return plan;
  return { ...plan, rehearsal: { status: 'cannot-rehearse', why: statement('rehearsal-outdated') } };
}

/** The totals in a plan's gain are those of its planning, so they go once the workload has been scaled. */
function currentGain(sources: SituationSources, gain: Statement): Statement {
  if (gain.code === 'each')
    return statement('each', {
      all: gain.values.all.map((part) => (typeof part === 'string' ? part : currentGain(sources, part))),
    });
  if (gain.code !== 'instances-back') return gain;
  const { id, desired, now, then } = gain.values;
  const workload = sources.inventory?.workloads.find((candidate) => candidate.id === id);
  if (workload === undefined || workload.desired === desired) return gain;
  return templated(phrase('brings back {0} of the instances of {1}'), then - now, id);
}

/** What a plan is good for, in a few words. */
export function helpsText(sources: SituationSources, plan: Plan): string {
  const groups = restoredGroups(sources, plan);
  const [group] = groups;
  const lost = groups.find(({ restoresQuorum }) => restoresQuorum);
  if (lost) return t`restores the quorum of ${lost.id}`;
  const spared = sparedText(plan);
  if (spared) return spared;
  if (group) return t`brings ${group.id} to ${group.after} of ${group.all} in sync`;
  if (plan.gain) return renderStatement(currentGain(sources, plan.gain));
  if (isGenericMitigation(plan)) return t`an attempt without a diagnosis`;
  // Nothing shows that a proposal has to do with the cause.
  if (plan.proposal || !hasFault(plan)) return '';
  // The model's cause is shown already, and that of the rules would be a second one.
  if (modelAnswerOf(sources.knowledge, plan.incidentId)?.culprit) return '';
  return t`for: ${causeText(diagnosedCauseOf(sources, plan) ?? plan.cause)}`;
}
