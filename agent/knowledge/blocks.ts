import type { Incident } from '../../model/incident.ts';
import { isPage, type Plan } from '../../model/plan.ts';
import type { ReasonCode } from '../../model/reason-codes.ts';
import type { Statement } from '../../model/statement.ts';
import type { Check } from '../../model/verdict.ts';
import type { Decision, Knowledge } from './knowledge.ts';

/** One thing that keeps the agent from doing anything about an incident. */
export interface Block {
  readonly rule: string;
  readonly code: ReasonCode;
  /** What was found there, with its numbers; null where the code says it all. */
  readonly found: Statement | null;
  /** Whether a person's approval is what is wanted. */
  readonly asks: boolean;
  /** When time alone lifts it; null where something else must change. */
  readonly endsAtMs: number | null;
}

/** Nothing is known that would help. */
export const noPlan: Block = { rule: 'playbooks', code: 'PLAN_NONE', found: null, asks: false, endsAtMs: null };

/** How long a first plan may take to appear: a diagnosis and a rehearsal, ms. */
const planningMs = 15_000;
/** How long a success may take to show before it was not enough, ms. */
const settlingMs = 60_000;

/** Why nothing is being done about an incident, what decided first; empty while something is. */
export function blocksOf(knowledge: Knowledge, incident: Incident, nowMs: number): readonly Block[] {
  const decision = lastDecision(knowledge, incident);
  if (incident.pendingRecovery !== undefined && incident.state !== 'verifying')
    return block('recovery', 'RECOVERY_PENDING', incident.pendingRecovery);
  switch (incident.state) {
    case 'planned':
    case 'waiting-approval':
      if (decision === null) return [];
      // That a call is refused says that people were called, or must be: nothing else is left.
      return isPage(decision.plan) ? nothingSafe(decision.plan) : blocksOfDecision(decision);
    case 'abstained':
      return block('diagnosis', 'DIAGNOSIS_ABSTAINED', knowledge.diagnoses.get(incident.id)?.abstained ?? null);
    case 'escalated': {
      if (decision === null) return [];
      const { plan, outcome } = decision;
      return isPage(plan) ? nothingSafe(plan) : block(plan.playbook, 'PLAN_NOT_SUCCEEDED', outcome?.why ?? null);
    }
    case 'open': {
      const endedAtMs = decision?.outcome?.atMs;
      const dueAtMs = endedAtMs === undefined ? incident.openedAtMs + planningMs : endedAtMs + settlingMs;
      return nowMs < dueAtMs ? [] : [noPlan];
    }
    case 'acting':
    case 'verifying':
    case 'resolved':
      return [];
    default:
      return incident.state satisfies never;
  }
}

function block(rule: string, code: ReasonCode, found: Statement | null): Block[] {
  return [{ rule, code, found, asks: false, endsAtMs: null }];
}

function nothingSafe({ summary }: Plan): Block[] {
  return block('person.page', 'PLAN_NONE', summary);
}

/** The decision that an incident has come to, whatever became of it. */
export function lastDecision({ decisions }: Knowledge, { decisionIds }: Incident): Decision | null {
  const id = decisionIds.at(-1);
  return id === undefined ? null : (decisions.get(id) ?? null);
}

/** What keeps a plan that has not begun from running, by the guard's last answer. */
export function blocksOfDecision({ verdict, approval, outcome, actions }: Decision): Block[] {
  if (verdict === null || verdict.effect === 'auto' || outcome !== null || actions.size > 0) return [];
  // Another plan took its place, or the cluster changed: nothing frees this one.
  if (approval?.state === 'superseded' || approval?.state === 'withdrawn') return [];
  const { checks, rule, atMs } = verdict;
  const blocks = checks.filter(({ ok, code }) => !ok && code !== null).map((check) => blockOf(check, atMs));
  return blocks.toSorted((a, b) => Number(b.rule === rule) - Number(a.rule === rule));
}

/** A check that did not pass, as something that keeps the agent from acting. */
export function blockOf({ name, code, why, effect, retryAfterMs }: Check, atMs: number): Block {
  const endsAtMs = retryAfterMs === null ? null : atMs + retryAfterMs;
  return {
    rule: name.replace(/^rule\./, ''),
    code: code ?? 'GUARD_ERROR',
    found: why,
    asks: effect === 'ask',
    endsAtMs,
  };
}
