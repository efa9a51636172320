import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { NotificationMessage } from '../../agent/ports.ts';
import type { AgentShell } from '../../agent/shell.ts';
import { attachAgentToSimulation, type SimulatedAgentOptions } from '../../chaos/run.ts';
import { loadPlaybooks } from '../../daemon/agent-files.ts';
import type { AgentCommand, CommandResult } from '../../model/command.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';
import { type ApprovalView, approvalsView } from '../../views/approvals.ts';
import { type IncidentSummary, incidentsView } from '../../views/incident.ts';
import { operatorId, type StormSettings, stormPolicyText, stormScenarioText } from './storms.ts';

interface StormRunSettings extends StormSettings {
  /** Keys of the policy file, which extends `autonomous@2` unless they say otherwise. */
  readonly policy?: Readonly<Record<string, unknown>>;
}

const operator = { id: operatorId, via: 'cli' } as const;

/** The simulated cluster, and the files of an agent for it. */
export function loadStorm(settings: StormRunSettings): { world: SimWorld; files: SimulatedAgentOptions } {
  const policy = parsePolicy(stormPolicyText(settings.policy), 'policy.yaml');
  const scenario = parseScenario(stormScenarioText(settings), 'storm.yaml');
  const playbooks = loadPlaybooks([]);
  if (!policy.ok || !scenario.ok || !playbooks.ok)
    throw new Error(JSON.stringify([policy, scenario, playbooks].filter(({ ok }) => !ok)));
  return {
    world: createSimWorld({ scenario: scenario.scenario, seed: 1 }),
    files: { policy: policy.policy, playbooks: playbooks.playbooks, someoneCanAnswer: true },
  };
}

/** The real agent in a simulated storm, in virtual time, as its operator and its receiver of pages see it. */
export class StormRun {
  readonly world: SimWorld;
  readonly messages: NotificationMessage[] = [];
  readonly shell: AgentShell;
  #commands = 0;

  constructor(settings: StormRunSettings) {
    const { world, files } = loadStorm(settings);
    this.world = world;
    this.shell = attachAgentToSimulation(world, {
      ...files,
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
