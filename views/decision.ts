import { type BlockExplanation, explainDecisionBlocks } from '../agent/knowledge/blocked-by.ts';
import { type CurrentRehearsal, currentRehearsals } from '../agent/knowledge/current-rehearsals.ts';
import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import { recall } from '../agent/knowledge/recall.ts';
import type { Action } from '../model/action.ts';
import type { DecisionId } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import { t, term } from '../model/messages/language.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import type { Outcome, PredictionCheck } from '../model/outcome.ts';
import type { Plan } from '../model/plan.ts';
import type { Approval } from '../model/plans/approval.ts';
import type { ModelOutput } from '../model/prediction/own-model.ts';
import type { LlmRanking } from '../model/record.ts';
import { formatAction } from '../model/text.ts';
import type { Verdict } from '../model/verdict.ts';
import type { ApprovalCard } from './approval-card/types.ts';
import { optionalPatchLines } from './patch.ts';
import { optionalProposalField, type ProposalView } from './proposal.ts';
import { incidentTitle } from './situation/titles.ts';

/** The state of a decision. The final states come from its verdict, approval or outcome. */
export type DecisionState =
  | 'planned'
  | 'would-act'
  | 'would-ask'
  | 'denied'
  | 'waiting-approval'
  | 'rejected'
  | 'expired'
  | 'withdrawn'
  | 'revoked'
  | 'superseded'
  | 'acting'
  | 'verifying'
  | Outcome['result'];

/** A decision with its plan, verdict, approval, actions and outcome, as shown by `homeostat why`. */
export interface DecisionView {
  readonly id: DecisionId;
  readonly state: DecisionState;
  readonly incident: Pick<Rendered<Incident>, 'id' | 'title' | 'severity' | 'state'> | null;
  /** The title that front ends show for the incident. */
  readonly incidentHeadline?: string;
  /** What to show to an approver. Set by the HTTP API. */
  readonly card?: ApprovalCard;
  readonly plan: Rendered<Plan>;
  /** The twin's latest advice on a plan that has not started. Show it in place of `plan.rehearsal`. */
  readonly currentRehearsal?: Rendered<CurrentRehearsal>;
  /** Absent if the plan comes from a playbook. */
  readonly proposal?: ProposalView;
  /** For a patch: its diff, other readers and graph rehearsal. Show all of the lines or none. */
  readonly patchLines?: readonly string[];
  readonly verdict: Rendered<Verdict> | null;
  readonly approval: Rendered<Approval> | null;
  /** What blocks the plan, and how to unblock it. */
  readonly blockedBy: readonly Rendered<BlockExplanation>[];
  /** How the LLM ranked the candidate plans. The LLM transcript is left out; only the journal export has it. */
  readonly advice: Rendered<Omit<LlmRanking, 'transcript'>> | null;
  readonly actions: readonly Rendered<Action>[];
  readonly outcome: Rendered<Outcome> | null;
  readonly said: readonly Rendered<PredictionCheck>[];
  /** Set if the plan succeeded but the same cause needed another plan soon afterwards. */
  readonly relapsed?: true;
  /**
   * What user-supplied models predicted for the affected entity when the plan was made. Absent if there were no
   * predictions.
   */
  readonly models?: readonly ModelOutput[];
}

/** A decision in one row of a list. */
export interface DecisionSummary {
  readonly id: DecisionId;
  readonly atMs: number;
  readonly state: DecisionState;
  readonly playbook: string;
  readonly does: string;
  /** Absent if the plan comes from a playbook. */
  readonly proposal?: ProposalView;
  readonly effect: Verdict['effect'] | null;
  readonly rule: string | null;
  readonly why: string | null;
}

/** The view of one decision; null if the id is unknown. */
export function decisionView(recent: Knowledge, id: DecisionId, nowMs?: number): DecisionView | null {
  const knowledge = recall(recent, id);
  const decision = knowledge.decisions.get(id);
  if (decision === undefined) return null;
  const incident = knowledge.incidents.get(decision.plan.incidentId);
  const isWaiting = decision.actions.size === 0 && decision.outcome === null;
  const currentRehearsal = isWaiting && currentRehearsals.get(decision.plan);
  return renderForDisplay({
    id,
    state: decisionState(decision),
    incident: incident === undefined ? null : shortIncident(incident),
    ...(incident && { incidentHeadline: incidentTitle(knowledge, incident) }),
    plan: decision.plan,
    ...(currentRehearsal && { currentRehearsal }),
    ...optionalProposalField(decision.plan),
    ...optionalPatchLines(decision.plan),
    verdict: decision.verdict,
    approval: decision.approval,
    blockedBy: explainDecisionBlocks(decision, nowMs),
    advice: decision.advice === null ? null : withoutTranscript(decision.advice),
    actions: [...decision.actions.values()],
    outcome: decision.outcome,
    said: decision.outcome?.saidWas ?? [],
    ...(decision.relapsed && { relapsed: true as const }),
    ...(decision.models && { models: decision.models }),
  });
}

export function decisionSummary(decision: Decision): DecisionSummary {
  return renderForDisplay({
    id: decision.id,
    atMs: decision.plan.atMs,
    state: decisionState(decision),
    playbook: decision.plan.playbook,
    does: decision.plan.steps.map((step) => formatAction(step.action)).join(t`, then `),
    ...optionalProposalField(decision.plan),
    effect: decision.verdict?.effect ?? null,
    rule: decision.verdict?.rule ?? null,
    why: decision.verdict?.why ?? null,
  });
}

export function decisionState(decision: Decision): DecisionState {
  if (decision.outcome !== null) return decision.outcome.result;
  if (decision.actions.size > 0) return actingState(decision);
  const { approval, verdict } = decision;
  if (approval !== null) return approvalState(approval);
  if (verdict === null) return 'planned';
  if (verdict.wouldEffect === 'auto') return 'would-act';
  if (verdict.wouldEffect === 'ask') return 'would-ask';
  const denials = verdict.checks.filter(({ ok, effect }) => !ok && effect === 'deny');
  const onlyWaits = denials.length > 0 && denials.every(({ code }) => code === 'GUARD_NOT_DUE');
  return verdict.effect === 'deny' && !onlyWaits ? 'denied' : 'planned';
}

/** A request to read has no effect to judge, so its end is not called inconclusive. */
export const decisionStateText = ({ state, plan }: Pick<DecisionView, 'state' | 'plan'>): string =>
  state === 'inconclusive' && plan.proposal?.written?.kind === 'reading' ? t`has read` : term(state);

function approvalState({ state }: Approval): DecisionState {
  if (state === 'requested') return 'waiting-approval';
  return state === 'approved' ? 'planned' : state;
}

function actingState(decision: Decision): DecisionState {
  const applied = [...decision.actions.values()].filter((action) => action.purpose === 'apply');
  const answered = applied.filter((action) => action.state === 'answered').length;
  return answered < decision.plan.steps.length ? 'acting' : 'verifying';
}

function shortIncident({
  id,
  title,
  severity,
  state,
}: Incident): Pick<Incident, 'id' | 'title' | 'severity' | 'state'> {
  return { id, title, severity, state };
}

function withoutTranscript({ transcript: _, ...advice }: LlmRanking): Omit<LlmRanking, 'transcript'> {
  return advice;
}
