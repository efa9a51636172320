import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { NotificationMessage } from '../../agent/ports.ts';
import type { AgentShell } from '../../agent/shell.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import { loadPlaybooks } from '../../daemon/agent-files.ts';
import type { AgentCommand, CommandResult } from '../../model/command.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';
import { type ApprovalView, approvalsView } from '../../views/approvals.ts';
import { type IncidentSummary, incidentsView } from '../../views/incident.ts';
import { type StormSettings, stormScenarioText } from './storms.ts';

interface StormRunSettings extends StormSettings {
  /** Keys of the policy file, which extends `autonomous@2` unless they say otherwise. */
  readonly policy?: Readonly<Record<string, unknown>>;
}

const operator = { id: 'token:local', via: 'cli' } as const;

/** The real agent in a simulated storm, in virtual time, as its operator and its receiver of pages see it. */
export class StormRun {
  readonly world: SimWorld;
  readonly messages: NotificationMessage[] = [];
  readonly shell: AgentShell;
  #commands = 0;

  constructor(settings: StormRunSettings) {
    const people = { oncall: { users: [operator.id], role: 'admin' } };
    const file = { version: 1, name: 'storm', extends: 'autonomous@2', timezone: 'UTC', people, ...settings.policy };
    const policy = parsePolicy(JSON.stringify(file), 'policy.yaml');
    const scenario = parseScenario(stormScenarioText(settings), 'storm.yaml');
    const playbooks = loadPlaybooks([]);
    if (!policy.ok || !scenario.ok || !playbooks.ok)
      throw new Error(JSON.stringify([policy, scenario, playbooks].filter(({ ok }) => !ok)));
    this.world = createSimWorld({ scenario: scenario.scenario, seed: 1 });
    this.shell = attachAgentToSimulation(this.world, {
      policy: policy.policy,
      playbooks: playbooks.playbooks,
      someoneCanAnswer: true,
      notifiers: [{ name: 'receiver', notify: (note, done) => done(this.messages.push(note) > 0, 'received') }],
    });
  }

  get knowledge(): Knowledge {
    return this.shell.agent.knowledge;
  }

  /** The time since the start of the simulation. */
  get elapsedMs(): number {
    return this.world.clock.nowMs() - this.world.startMs;
  }

  get pages(): NotificationMessage[] {
    return this.messages.filter(({ kind }) => kind === 'page');
  }

  incidents(): IncidentSummary[] {
    return incidentsView(this.knowledge, this.world.clock.nowMs());
  }

  approvals(): ApprovalView[] {
    return approvalsView(this.knowledge, this.world.clock.nowMs());
  }

  /** Runs for this long, or until the condition holds. Returns whether it does. */
  run(forMs: number, until: () => boolean = () => false): boolean {
    const endMs = this.world.clock.nowMs() + forMs;
    while (this.world.clock.nowMs() < endMs && !until()) this.world.runUntilMs(this.world.clock.nowMs() + 1_000);
    return until();
  }

  /** Whether there has been an incident, and none is open. */
  isOver(): boolean {
    const { incidents } = this.knowledge;
    return incidents.size > 0 && incidents.values().every(({ resolvedAtMs }) => resolvedAtMs !== null);
  }

  submit(command: AgentCommand): CommandResult | undefined {
    let result: CommandResult | undefined;
    this.shell.submit({ idempotencyKey: `${++this.#commands}`, person: operator, command }, (answer) => {
      result = answer;
    });
    this.run(1_000);
    return result;
  }

  answer({ id, planHash }: Pick<ApprovalView, 'id' | 'planHash'>, answer: 'approve' | 'deny' = 'approve') {
    return this.submit({ type: 'answer', decisionId: id, planHash, answer, reason: null });
  }
}
