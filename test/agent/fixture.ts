import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { type Playbook, parsePlaybook } from '../../agent/plan/playbooks/playbook.ts';
import type { ActiveAlert, NotificationMessage, Notifier } from '../../agent/ports.ts';
import type { AgentShell } from '../../agent/shell.ts';
import { attachAgentToSimulation, type SimulatedAgentOptions } from '../../chaos/run.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import type { ActionName } from '../../model/actions.ts';
import type { AgentCommand, CommandResult } from '../../model/command.ts';
import type { AgentRecord, JournalRow } from '../../model/record.ts';
import type { AgentMode, VerdictEffect } from '../../model/verdict.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';
import { memoryJournal } from '../../stores/journal-memory.ts';

type LlmOption = NonNullable<SimulatedAgentOptions['llm']>;

export interface AgentSetup {
  readonly mode?: AgentMode;
  /** The policy's effect for restarting a dead worker. */
  readonly restart?: VerdictEffect;
  /** Other actions for which the policy requires approval. */
  readonly asks?: readonly ActionName[];
  readonly faults?: string;
  /** Adds a second playbook for a dead instance, so that the planner has a choice. */
  readonly secondPlaybook?: boolean | 'scale';
  /** YAML of a single playbook that replaces the shipped ones. */
  readonly playbook?: string;
  /** The policy's `limits`, as YAML. */
  readonly limits?: string;
  readonly windows?: string;
  /** The policy's `escalation`, as YAML. Defaults to the approvers. */
  readonly escalation?: string;
  /** The policy's `overrides` (limits that operators may lift), as YAML. */
  readonly overrides?: string;
  /** Whether the test receiver accepts a notification. Defaults to true. */
  readonly delivers?: () => boolean;
  /** Replaces the test receiver. */
  readonly notifiers?: readonly Notifier[];
}

const startDeadInstance = `
version: 1
playbook: start-dead-instance
summary: Start an instance whose process has ended
params: { dead: { type: instance, from: cause } }
trigger: { causes: [instance-crash], roles: [worker], cooldown: 10m }
diagnose: { require: 1, of: ['instance.state(target) == "stopped"'] }
checks: ['instance.state(target) == "stopped"']
steps: [{ id: start, each: dead, action: instance.start, params: {}, timeout: 60s }]
verify: { after: 5s, within: 2m, expect: ['instance.ready(target)'] }
undo: { reason: "the process was down before" }
`;

const addReplica = `
version: 1
playbook: spare-replica
summary: Add a replica in place of one that has ended
params: { workload: { type: workload, from: workload } }
trigger: { causes: [instance-crash], roles: [worker], cooldown: 10m }
diagnose: { require: 1, of: ['workload.desired(target.workload) >= 1.0'] }
checks: ['workload.desired(target.workload) < 7.0']
steps: [{ id: add, each: workload, action: workload.scale, params: { to: 7 }, timeout: 60s }]
verify: { after: 5s, within: 2m, expect: ['workload.ready(target.workload) >= 6.0'] }
undo: { action: inverse }
`;

/** The rules have two different repairs for the dead worker: its restart, and a new replica, which needs an approval. */
export const unsureSetup = { secondPlaybook: 'scale', asks: ['workload.scale'] } as const;

/** A playbook with two steps on one dead worker, so that something can happen between them. */
export const startThenRestart = readFileSync(
  join(packageRoot(), 'test/e2e/fixture/playbooks/start-then-restart/playbook.yaml'),
  'utf8',
);

const crash = '[{ at: 2m, kind: instance-crash, target: worker-3 }]';

function policyText({
  mode = 'autonomous',
  restart = 'auto',
  asks = [],
  limits = '{}',
  windows = '{}',
  escalation,
  overrides = '[]',
}: AgentSetup): string {
  return `
version: 1
name: test
mode: ${mode}
timezone: UTC
people: { oncall: { users: ["unix:maria"] }, admins: { users: ["unix:root"], role: admin } }
approval: { from: [oncall], need: 1, expires: 3m }
limits: ${limits}
windows: ${windows}
${escalation === undefined ? '' : `escalation: ${escalation}`}
overrides: ${overrides}
rules:
  - { id: workers, effect: ${restart}, actions: [instance.restart, instance.start, instance.reconnect-network], why: "workers are replaceable" }
${asks.map((name) => `  - { id: ${name.replace('.', '-')}, effect: ask, actions: [${name}], why: "a person decides" }`).join('\n')}
  - { id: page, effect: auto, actions: [person.page], why: "a page changes nothing" }
`;
}

/** Starts the real agent on a small simulated cluster. By default, one worker crashes after two minutes. */
export function startAgent(setup: AgentSetup = {}, llmOf?: (world: SimWorld) => LlmOption) {
  const scenario = parseScenario(
    `{ version: 1, name: t, duration: 20m, cluster: { preset: stream-small }, faults: ${setup.faults ?? crash}, people: [] }`,
    't.yaml',
  );
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.errors));
  const policy = parsePolicy(policyText(setup), 'policy.yaml');
  if (!policy.ok) throw new Error(JSON.stringify(policy.problems));
  const files = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
  if (!files.ok) throw new Error(JSON.stringify(files.problems));
  const world = createSimWorld({ scenario: scenario.scenario, seed: 7 });
  const records: AgentRecord[] = [];
  const journal = memoryJournal();
  const notes: NotificationMessage[] = [];
  const renewals: (readonly ActiveAlert[])[] = [];
  const { delivers = () => true } = setup;
  const pager: Notifier = {
    name: 'test',
    notify(note, done) {
      const isTaken = delivers();
      if (isTaken) notes.push(note);
      world.timer.setAt(world.clock.nowMs(), () => done(isTaken, 'as the test says'));
    },
    renew: (alerts, done) => done(renewals.push(alerts) > 0, 'up to date'),
  };
  const options: SimulatedAgentOptions = {
    notifiers: setup.notifiers ?? [pager],
    policy: policy.policy,
    playbooks:
      setup.playbook === undefined
        ? [
            ...files.files.playbooks,
            ...(setup.secondPlaybook
              ? [playbookOf(setup.secondPlaybook === 'scale' ? addReplica : startDeadInstance)]
              : []),
          ]
        : [playbookOf(setup.playbook)],
    someoneCanAnswer: true,
    ...(llmOf === undefined ? {} : { llm: llmOf(world) }),
    onRow: ({ record }) => records.push(record),
    journal,
  };
  return new RunningAgent(world, options, records, notes, renewals);
}

function playbookOf(text: string): Playbook {
  const parsed = parsePlaybook(text, 'playbook.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.playbook;
}

export class RunningAgent {
  readonly world: SimWorld;
  readonly records: AgentRecord[];
  /** The notifications that the test receiver accepted. */
  readonly notes: readonly NotificationMessage[];
  /** The alerts sent to the test receiver, one list per renewal. */
  readonly renewals: readonly (readonly ActiveAlert[])[];
  readonly #options: SimulatedAgentOptions;
  #shell: AgentShell;
  #keys = 0;

  constructor(
    world: SimWorld,
    options: SimulatedAgentOptions,
    records: AgentRecord[],
    notes: readonly NotificationMessage[],
    renewals: readonly (readonly ActiveAlert[])[],
  ) {
    this.world = world;
    this.records = records;
    this.notes = notes;
    this.renewals = renewals;
    this.#options = options;
    this.#shell = attachAgentToSimulation(world, options);
  }

  get shell(): AgentShell {
    return this.#shell;
  }

  /** Stops the agent and restarts it from its journal `awayMs` later. */
  restart(awayMs: number): void {
    this.#shell.stop();
    this.runForMs(awayMs);
    this.#shell = attachAgentToSimulation(this.world, this.#options);
  }

  runForMs(ms: number): void {
    this.world.runUntilMs(this.world.clock.nowMs() + ms);
  }

  /** Submits a command as the given user and runs the agent for one second. */
  submit(userId: string, command: AgentCommand, idempotencyKey = `key-${++this.#keys}`): CommandResult {
    let result: CommandResult | null = null;
    const person = { id: userId, via: 'cli' as const };
    this.shell.submit({ idempotencyKey, person, command }, (answer) => {
      result = answer;
    });
    this.runForMs(1_000);
    if (result === null) throw new Error('the agent gave no answer');
    return result;
  }

  ofType<Type extends AgentRecord['type']>(type: Type): Extract<AgentRecord, { type: Type }>[] {
    return this.records.filter((record): record is Extract<AgentRecord, { type: Type }> => record.type === type);
  }

  /** The journal rows, as a restarted agent would read them. */
  rows(): Iterable<JournalRow> {
    return this.#options.journal!.read(1);
  }

  /** The actions that reached the cluster, as `instance.restart worker-3`. */
  effects(): string[] {
    return this.world.truth.actions.map(({ spec }) => `${spec.name} ${spec.target.id}`);
  }
}
