import type { AgentState } from '../../../agent/agent-state.ts';
import { createExecution, createExecutions, type Execution } from '../../../agent/execute/execution.ts';
import { goalOf } from '../../../agent/execute/judge/read-attempt.ts';
import { beginVerification, takeVerificationReading } from '../../../agent/execute/verify.ts';
import { openIncidents } from '../../../agent/knowledge/incident-queries.ts';
import { executionContext } from '../../../agent/loop.ts';
import { faultOf } from '../../../agent/plan/moves/fault.ts';
import { finalizePlan } from '../../../agent/plan/playbooks/bind-playbook.ts';
import { draftMove } from '../../../agent/plan/sources/draft-move.ts';
import type { Incident } from '../../../model/incident.ts';
import type { Outcome } from '../../../model/outcome.ts';
import type { Plan } from '../../../model/plan.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { verbatimStatement } from '../../../model/statement.ts';
import { type Account, growth, isHurting } from '../account.ts';

interface Placebo {
  readonly name: string;
  readonly execution: Execution;
  outcome?: Outcome;
}

/** So that some are made before the diagnosis, and some after it. */
const roundEveryMs = 60_000;

/**
 * Gives the agent's judge restarts that never happened, while a recorded fault lasts: one of each workload of the
 * recording, as a guess and as an operator's order. The agent itself learns nothing of them.
 */
export class Placebos {
  readonly #account: Account;
  readonly #placebos: Placebo[] = [];
  #roundAtMs = 0;

  constructor(account: Account) {
    this.#account = account;
  }

  watch(agent: AgentState, nowMs: number): void {
    const context = { ...executionContext(agent, null, nowMs), factsAtMs: nowMs };
    for (const placebo of this.#placebos) {
      if (placebo.outcome || nowMs < placebo.execution.nextAtMs) continue;
      const records: AgentRecord[] = [];
      takeVerificationReading({
        executions: createExecutions(),
        execution: placebo.execution,
        context,
        records,
        requests: [],
      });
      for (const record of records) if (record.type === 'outcome') placebo.outcome = record;
    }
    const [incident] = openIncidents(agent.knowledge).toSorted((a, b) => a.severity - b.severity);
    if (!incident || nowMs - this.#roundAtMs < roundEveryMs || !isHurting(this.#account, nowMs)) return;
    for (const [name, plan] of restartsFor(agent, incident, nowMs)) {
      const execution = createExecution(plan, nowMs);
      goalOf(execution, context);
      Object.assign(execution, { applied: plan.steps.map((_, index) => index), actionsSent: plan.steps.length });
      beginVerification(execution, nowMs);
      this.#placebos.push({ name, execution });
      this.#roundAtMs = nowMs;
    }
  }

  /** A success counts as false unless the load had no bad time from the placebo until then. */
  get score(): { readonly judged: number; readonly succeeded: string[] } {
    const succeeded = this.#placebos.flatMap(({ name, execution, outcome }) =>
      outcome?.result === 'succeeded' && growth(this.#account, 'badMs', execution.beganAtMs, outcome.atMs) > 0
        ? `${name} by ${outcome.verifiedBy}`
        : [],
    );
    return { judged: this.#placebos.length, succeeded: [...new Set(succeeded)] };
  }
}

function restartsFor(agent: AgentState, incident: Incident, nowMs: number): (readonly [string, Plan])[] {
  const fault = faultOf(agent, incident, nowMs);
  const why = verbatimStatement('placebo');
  return [...(fault?.topology.workloads.keys() ?? [])].flatMap((workloadId) => {
    const draft = fault && draftMove(fault, { kind: 'restart', workloadId }, { source: 'guess', why });
    if (!draft) return [];
    const guess = finalizePlan(draft, 'D-0', 1);
    const { move: _, ...rest } = guess;
    const order = { ...rest, kind: 'proposal', proposal: { source: 'person' } } as Plan;
    return [
      [`guess ${workloadId}`, guess],
      [`order ${workloadId}`, order],
    ] as const;
  });
}
