import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openIncidents } from '../../agent/knowledge/incident-queries.ts';
import type { LlmOptions } from '../../agent/plan/model/options.ts';
import type { Playbook } from '../../agent/plan/playbooks/playbook.ts';
import { type ProposalContext, proposalContext } from '../../agent/plan/proposals/context.ts';
import { isProposalRefusal } from '../../agent/plan/proposals/refusal.ts';
import { attachAgentToSimulation, type FinishedSimulation, type SimulatedAgentOptions } from '../../chaos/run.ts';
import { alwaysSucceedingPager } from '../../chaos/suite/paging-invariant.ts';
import { loadPrompts } from '../../investigate/prompts.ts';
import type { AgentCommand, CommandResult } from '../../model/command.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { Proposal, ProposedStep } from '../../model/plans/proposal.ts';
import type { JournalRow } from '../../model/record.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';
import { memoryJournal } from '../../stores/journal-memory.ts';
import { policyOf } from '../agent/guard/fixture.ts';
import { simAgentFiles } from '../investigations/simulated.ts';

/** In the simulator's policy: `platform` proposes, and `oncall` approves. */
export const proposer = 'unix:platform';
export const approver = 'unix:oncall';

const noGeneralMoves = `  - { id: no-moves, effect: deny, actions: ["*"], when: 'plan.playbook.startsWith("move-") && plan.origin == "rules"', why: Only proposals repair. }`;
const simPolicyText = readFileSync(join(import.meta.dirname, '../../sim/policy.yaml'), 'utf8');

/** The built-in playbooks without their triggers, and no generic mitigations or general moves, so that the rules can only page. */
export const untriggeredPlaybooks = {
  playbooks: simAgentFiles.playbooks.map((playbook): Playbook => {
    const { engine, minConfidence, cooldownMs, backOffMs = cooldownMs } = playbook.trigger;
    return { ...playbook, trigger: { causes: [], roles: null, engine, minConfidence, cooldownMs, backOffMs } };
  }),
  policy: {
    ...policyOf(simPolicyText.replace('\nrules:\n', `\nrules:\n${noGeneralMoves}\n`)),
    genericMitigations: false,
  },
};

export const draftOptions: LlmOptions = {
  prompts: loadPrompts(),
  language: 'en',
  timeoutMs: 20_000,
  draft: 'manual',
};

/** Parses a step such as `workload.scale:worker:+2`. */
export function parseProposedStep(text: string): ProposedStep {
  const [action = '', target = '', value = null] = text.split(':');
  return { action, target, value };
}

/** The real agent on a simulated cluster, with operators who act only when the test says so. */
export class ProposalRun {
  readonly world;
  readonly rows: JournalRow[] = [];
  readonly #options: SimulatedAgentOptions;
  shell;
  #commands = 0;

  constructor(scenario: Scenario, seed: number, options: Partial<SimulatedAgentOptions> = untriggeredPlaybooks) {
    this.world = createSimWorld({ scenario: { ...scenario, people: [] }, seed });
    const onRow = (row: JournalRow) => this.rows.push(row);
    const own = { journal: memoryJournal(), someoneCanAnswer: true, notifiers: [alwaysSucceedingPager], onRow };
    this.#options = { ...simAgentFiles, ...own, ...options };
    this.shell = attachAgentToSimulation(this.world, this.#options);
  }

  get knowledge() {
    return this.shell.agent.knowledge;
  }

  get nowMs(): number {
    return this.world.clock.nowMs();
  }

  run(ms: number): this {
    this.world.runUntilMs(this.nowMs + ms);
    return this;
  }

  /** @returns whether it came true in time */
  until(isTrue: () => boolean, withinMs = this.world.endMs - this.nowMs, everyMs = 1_000): boolean {
    const endMs = this.nowMs + withinMs;
    while (!isTrue() && this.nowMs < endMs) this.run(everyMs);
    return isTrue();
  }

  /**
   * Runs until an incident is open, and then for `afterMs`.
   * @returns the most severe open incident
   */
  incident(afterMs = 20_000): IncidentId {
    if (!this.until(() => openIncidents(this.knowledge).length > 0)) throw new Error('no incident was opened');
    const [first] = openIncidents(this.knowledge);
    return (openIncidents(this.run(afterMs).knowledge)[0] ?? first!).id;
  }

  /** Submits a command without waiting for its answer. */
  send(operatorId: string, command: AgentCommand, done: (result: CommandResult) => void, key?: string): void {
    this.#commands += 1;
    const idempotencyKey = key ?? `${this.#commands}`;
    this.shell.submit({ idempotencyKey, person: { id: operatorId, via: 'cli' }, command }, done);
  }

  command(operatorId: string, command: AgentCommand, key?: string): CommandResult {
    const results: CommandResult[] = [];
    this.send(operatorId, command, (result) => results.push(result), key);
    if (!this.until(() => results.length > 0, 5 * 60_000, 100)) throw new Error(`${command.type} was not answered`);
    return results[0]!;
  }

  candidateActions(incidentId: IncidentId) {
    const result = this.command(proposer, { type: 'list-moves', incidentId });
    return (result.ok && result.moves) || [];
  }

  propose(
    incidentId: IncidentId,
    steps: readonly string[],
    more: Partial<Omit<Proposal, 'steps'>> & {
      by?: string;
      origin?: 'person' | 'mcp';
      dryRun?: boolean;
      key?: string;
    } = {},
  ): CommandResult {
    const { by = proposer, origin = 'person', dryRun = false, clears = null, reason = null, key } = more;
    const proposal = { steps: steps.map(parseProposedStep), clears, reason };
    return this.command(by, { type: 'propose', incidentId, proposal, origin, dryRun }, key);
  }

  answer(decisionId: DecisionId, by = approver, answer: 'approve' | 'deny' = 'approve'): CommandResult {
    const { planHash } = this.knowledge.decisions.get(decisionId)!.plan;
    return this.command(by, { type: 'answer', decisionId, planHash, answer, reason: null });
  }

  /** Restarts the agent from its journal. */
  restart(): this {
    this.shell.stop();
    this.shell = attachAgentToSimulation(this.world, this.#options);
    return this;
  }

  /** Runs to the end of the scenario, and on until no plan is running. */
  finish(): FinishedSimulation {
    this.world.runUntilMs(Math.max(this.nowMs, this.world.endMs));
    this.until(() => this.shell.agent.executions.plans().length === 0, 40 * 60_000, 10_000);
    this.shell.stop();
    return { world: this.world, shell: this.shell, rows: this.rows };
  }

  context(incidentId: IncidentId): ProposalContext | null {
    const context = proposalContext(this.shell.agent, incidentId, this.nowMs);
    return isProposalRefusal(context) ? null : context;
  }
}
