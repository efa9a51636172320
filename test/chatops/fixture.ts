import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAgentState } from '../../agent/agent-state.ts';
import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import type { ChatPlatformOptions, RunningBot } from '../../chatops/platform.ts';
import { startSlackBot } from '../../chatops/slack/slack-bot.ts';
import type { SlackConfig } from '../../config/config.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { createLiveAgentApi } from '../../daemon/live-api.ts';
import type { DisplayLanguage } from '../../model/messages/language.ts';
import type { JournalRow } from '../../model/record.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { createSimWorld } from '../../sim/world.ts';
import {
  appToken,
  botToken,
  channel,
  type FakeMessage,
  FakeSlack,
  messageTextOf,
} from '../fixtures/slack/fake-slack.ts';

export const mariaUser = { id: 'U0MARIA', username: 'maria', name: 'maria' };
export const ivoUser = { id: 'U0IVO', username: 'ivo', name: 'ivo' };
export const lenaUser = { id: 'U0LENA', username: 'lena', name: 'lena' };
export const signingSecret = 'secret-of-the-test';

/** A user in no group who has the same name as an approver. */
export const outsiderUser = { id: 'U0OUTSIDER', username: 'maria', name: 'maria' };

export interface ChatSetup {
  readonly faults?: string;
  /** Replaces the whole policy. */
  readonly policy?: string;
  readonly need?: number;
  readonly effect?: 'ask' | 'auto';
}

const rehearsalMs = 500;
const crash = '[{ at: 2m, kind: instance-crash, target: worker-3 }]';

function policyText({ need = 1, effect = 'ask' }: ChatSetup): string {
  return `
version: 1
name: test
mode: autonomous
timezone: UTC
people: { oncall: { users: ["slack:U0MARIA", "slack:U0IVO", "discord:11", "discord:12", "token:ci"], slackGroup: S0ONCALL } }
approval: { from: [oncall], need: ${need}, expires: 4m }
rules:
  - { id: workers, effect: ${effect}, actions: [instance.restart, instance.start], why: "workers are replaceable" }
  - { id: page, effect: auto, actions: [person.page], why: "a page changes nothing" }
`;
}

/** Starts the real agent on a small simulated cluster and a local fake Slack, for use with the real Bolt bot. */
export async function startChat(setup: ChatSetup = {}) {
  const scenario = parseScenario(
    `{ version: 1, name: t, duration: 60m, cluster: { preset: stream-small }, faults: ${setup.faults ?? crash}, people: [] }`,
    't.yaml',
  );
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.errors));
  const policy = parsePolicy(setup.policy ?? policyText(setup), 'policy.yaml');
  if (!policy.ok) throw new Error(JSON.stringify(policy.problems));
  const files = loadAgentFiles({ policy: join(packageRoot(), 'sim', 'policy.yaml'), playbooks: [] });
  if (!files.ok) throw new Error(JSON.stringify(files.problems));
  const { playbooks } = files.files;
  const world = createSimWorld({ scenario: scenario.scenario, seed: 7 });
  const rows: JournalRow[] = [];
  const options = { clusterId: world.clusterId, slos: [], playbooks, integrations: [] };
  const rest = { someoneCanAnswer: true, rehearses: false, advice: null };
  const agentApi = createLiveAgentApi(createAgentState({ ...options, ...rest }, policy.policy), world.clock);
  const onRow = (row: JournalRow) => {
    rows.push(row);
    agentApi.emitRow(row);
  };
  const shell = attachAgentToSimulation(world, { policy: policy.policy, playbooks, someoneCanAnswer: true, onRow });
  agentApi.setShell(shell, {
    read: (from) => rows.filter(({ seq }) => seq >= from),
    head: () => ({ seq: rows.length }),
  });
  /**
   * Processes commands immediately: no virtual time passes while the bot waits for a result, except for a rehearsal.
   */
  const immediateApi: typeof agentApi = {
    ...agentApi,
    submit: (request) => {
      const answered = agentApi.submit(request);
      world.runUntilMs(
        world.clock.nowMs() + (['propose', 'offer-again'].includes(request.command.type) ? rehearsalMs : 0),
      );
      return answered;
    },
  };
  const slack = await FakeSlack.start(() => world.clock.nowMs());
  slack.groups.set('S0ONCALL', []);
  return new ChatHarness({ world, shell, rows, agentApi: immediateApi, slack });
}

/** Extracts the incident number, such as `0001`, from a message. */
export function incidentNumberIn(text: string): string {
  return /INC-(\d+)/.exec(text)![1]!;
}

interface Parts {
  readonly world: ReturnType<typeof createSimWorld>;
  readonly shell: ReturnType<typeof attachAgentToSimulation>;
  readonly rows: JournalRow[];
  readonly agentApi: ReturnType<typeof createLiveAgentApi>;
  readonly slack: FakeSlack;
}

export class ChatHarness {
  readonly parts: Parts;
  readonly problems: string[] = [];
  /** Port for requests from Slack; null: Socket Mode. */
  httpPort: number | null = null;
  language: DisplayLanguage = 'en';
  readonly #stateDir = mkdtempSync(join(tmpdir(), 'homeostat-chat-'));
  #bot: RunningBot | null = null;

  constructor(parts: Parts) {
    this.parts = parts;
    writeFileSync(join(this.#stateDir, 'bot-token'), botToken);
    writeFileSync(join(this.#stateDir, 'signing-secret'), signingSecret);
    writeFileSync(join(this.#stateDir, 'app-token'), `${appToken}\n`);
  }

  get slack(): FakeSlack {
    return this.parts.slack;
  }

  get nowMs(): number {
    return this.parts.world.clock.nowMs();
  }

  /** Starts the bot, or restarts it with the same state. */
  async startBot(start = startSlackBot): Promise<void> {
    await this.#bot?.stop();
    this.#bot = await start(this.#options());
    await this.#bot.idle();
  }

  /** Runs the bot supervisor with a token that Slack rejects, until the start has failed twice. */
  async startWithWrongToken(supervise: (options: ChatPlatformOptions<SlackConfig>) => () => Promise<void>) {
    writeFileSync(join(this.#stateDir, 'bot-token'), 'xoxb-revoked');
    const tries = () => this.problems.length;
    let failed = () => {};
    const stop = supervise({
      ...this.#options(),
      onProblem: (problem) => {
        this.problems.push(problem);
        failed();
      },
    });
    const failure = (count: number) =>
      new Promise<void>((resolve) => {
        failed = () => (tries() >= count ? resolve() : undefined);
        failed();
      });
    await failure(1);
    this.parts.world.runUntilMs(this.nowMs + 30_000);
    await failure(2);
    await stop();
    return { problems: this.problems, tries: tries() };
  }

  #options(): ChatPlatformOptions<SlackConfig> {
    const { world, agentApi, slack } = this.parts;
    const inState = (name: string) => join(this.#stateDir, name);
    return {
      config: {
        slackApiUrl: slack.url,
        botTokenFile: inState('bot-token'),
        appTokenFile: this.httpPort === null ? inState('app-token') : null,
        http: this.httpPort === null ? null : { port: this.httpPort, signingSecretFile: inState('signing-secret') },
        channel,
        writeChannels: [],
      },
      clusterId: world.clusterId,
      language: this.language,
      names: { 'token:ci': 'Build Server' },
      stateDir: this.#stateDir,
      api: agentApi,
      clock: world.clock,
      timer: world.timer,
      userGroups: () => agentApi.slackGroups(),
      onProblem: (problem) => this.problems.push(problem),
    };
  }

  /** Advances virtual time in steps short enough for the bot to post in between. */
  async runForMs(ms: number): Promise<void> {
    const endMs = this.nowMs + ms;
    while (this.nowMs < endMs) {
      this.parts.world.runUntilMs(Math.min(endMs, this.nowMs + 3_000));
      await this.settled();
    }
  }

  async settled(): Promise<void> {
    await this.#bot?.idle();
  }

  /** Runs until `count` approval requests are pending. */
  async untilApprovalRequested(count = 1): Promise<void> {
    for (let step = 0; step < 400 && this.#pendingApprovalCount() < count; step++) await this.runForMs(3_000);
    if (this.#pendingApprovalCount() < count) throw new Error('nothing was asked');
    await this.runForMs(6_000);
  }

  #pendingApprovalCount(): number {
    const decisions = [...this.parts.agentApi.knowledge().decisions.values()];
    return decisions.filter(({ approval }) => approval?.state === 'requested').length;
  }

  /** The Slack message of the pending approval request. */
  pendingCard(): FakeMessage {
    const card = this.slack.cards().find((message) => /^.* WAITING\n/.test(message.text));
    if (card === undefined) throw new Error('no message waits for an answer');
    return card;
  }

  cardsOf(target: string): FakeMessage[] {
    return this.slack.cards().filter((message) => messageTextOf(message).includes(target));
  }

  /** Clicks the button as `user`, fills in the form and submits it. */
  async answer(action: 'approve' | 'deny', card: FakeMessage, user: Record<string, unknown>): Promise<void> {
    await this.slack.click(card, action, user);
    await this.settled();
    await this.slack.submit(user, { number: incidentNumberIn(card.text) });
    await this.settled();
  }

  /** Actions executed on the simulated cluster, such as `instance.restart worker-3`. */
  effects(): string[] {
    return this.parts.world.truth.actions.map(({ spec }) => `${spec.name} ${spec.target.id}`);
  }

  /** Approval answers that the agent has recorded, such as `approve slack:U0MARIA`. */
  answers(): string[] {
    return [...this.parts.agentApi.knowledge().decisions.values()].flatMap(({ approval }) =>
      (approval?.answers ?? []).map(({ person, answer }) => `${answer} ${person.id}`),
    );
  }

  async stop(): Promise<void> {
    await this.#bot?.stop();
    this.parts.shell.stop();
    await this.slack.stop();
    rmSync(this.#stateDir, { recursive: true });
  }
}

export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}
