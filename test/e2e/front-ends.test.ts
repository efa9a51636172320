import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test } from 'vitest';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import {
  appToken,
  botToken,
  buttonOf,
  channel,
  type FakeMessage,
  FakeSlack,
  messageTextOf,
} from '../fixtures/slack/fake-slack.ts';
import { canRun } from '../servers/availability.ts';
import { type AgentProcess, type AgentSite, createSite, startAgent } from './fixture/agent.ts';
import { type DockerTestCluster, startCluster } from './fixture/cluster.ts';
import { docker } from './fixture/docker.ts';
import { isNightly } from './fixture/nightly.ts';
import { programPath } from './fixture/program.ts';
import { openTerminal, type TmuxTerminal } from './fixture/terminal.ts';
import { until } from './fixture/until.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const maria = { id: 'U0MARIA', username: 'maria', name: 'maria' };

/** Timeout for a front end to close an answered request. The actual delay is printed. */
const closeTimeoutMs = 60_000;

interface PendingApproval {
  readonly decisionId: DecisionId;
  readonly incidentId: IncidentId;
  /** The number that an approver types to confirm: `0042` for `INC-0042`. */
  readonly number: string;
}

/** A front end that shows approval requests and can answer them. */
interface FrontEnd {
  readonly name: string;
  /** The approver and channel that the journal records for this front end. */
  readonly answersAs: { readonly id: string; readonly via: string };
  /** Waits until the approval request can be answered in this front end. */
  readonly untilShown: (approval: PendingApproval) => Promise<void>;
  readonly approve: (approval: PendingApproval) => Promise<void>;
  /** Whether the front end has closed the request and names the approver. */
  readonly isClosed: (approval: PendingApproval, approverId: string) => boolean | Promise<boolean>;
}

/*
 * Runs one agent whose every action needs approval, with three front ends at once: the terminal UI in a real terminal,
 * the bot in a local Slack, and the CLI. The first valid answer wins and closes the request in the others.
 */
describe.runIf(canRun('docker', 'example-image', 'tmux'))('front ends of one agent on a real cluster', () => {
  let cluster: DockerTestCluster;
  let slack: FakeSlack;
  let site: AgentSite;
  let agent: AgentProcess;
  let terminal: TmuxTerminal;

  beforeAll(async () => {
    cluster = startCluster({ name: 'faces', subnet: '172.28.103', workers: 6 });
    slack = await FakeSlack.start(() => Date.now());
    site = await createSite(
      cluster,
      (policy) => {
        for (const rule of policy.rules) rule.effect = 'ask';
        policy.people.oncall = { users: ['token:local', `slack:${maria.id}`] };
      },
      (config, stateDir) => {
        const secret = (name: string, text: string) => {
          writeFileSync(join(stateDir, name), text);
          return join(stateDir, name);
        };
        const tokens = { botTokenFile: secret('bot-token', botToken), appTokenFile: secret('app-token', appToken) };
        config.chatops = { slack: { slackApiUrl: slack.url, channel, ...tokens } };
      },
    );
    await startAgentOnSite();
    const program = [process.execPath, programPath(), 'tui', '--config', site.config];
    terminal = openTerminal(cluster.id, program, root);
    await onScreen('NEEDS YOU');
  });

  // Restores all workers, in case the previous round failed.
  beforeEach(() => cluster.repair());

  afterAll(async () => {
    terminal?.close();
    await agent?.stop();
    await slack?.stop();
    cluster?.down();
  });

  async function startAgentOnSite(): Promise<void> {
    const connections = slack.connections;
    agent = await startAgent(site);
    await agent.untilReady();
    await until('the bot is connected', 60_000, () => slack.connections > connections, site.timeline);
  }

  const everything = () => [site.timeline(), terminal.screen(), ...slack.cards().map(({ text }) => text)].join('\n');

  /** Moves the cursor down to the row that starts with the given text. */
  const moveTo = (start: string) =>
    until(
      `the cursor is on ${start}`,
      60_000,
      () => {
        if (terminal.screen().includes(`▶ ${start}`)) return true;
        terminal.press('j');
        return false;
      },
      terminal.screen,
    );

  const onScreen = (text: string) =>
    until(`"${text}" on the screen`, 60_000, () => terminal.screen().includes(text), terminal.screen);

  function cardOf({ incidentId }: PendingApproval): FakeMessage | undefined {
    return slack.cards().find((card) => messageTextOf(card).includes(incidentId));
  }

  const inTerminal: FrontEnd = {
    name: 'the terminal UI',
    answersAs: { id: 'token:local', via: 'tui' },
    async untilShown({ decisionId, number }) {
      terminal.press('1');
      await onScreen(` ${number}  `);
      // Another approval request may be first in the list.
      await moveTo(number);
      terminal.press('a');
      await onScreen('[> Not now <]');
      expect(terminal.screen()).toContain(decisionId);
    },
    async approve({ number }) {
      terminal.press('Tab', 'Enter');
      await onScreen(`Type INC-${number} to approve`);
      terminal.type('9999');
      terminal.press('Enter');
      await onScreen(`that is not INC-${number}; nothing was sent`);
      terminal.press('BSpace', 'BSpace', 'BSpace', 'BSpace');
      terminal.type(number);
      await onScreen(`to approve: ${number}_`);
      terminal.press('Enter');
    },
    isClosed({ decisionId }, approverId) {
      const screen = terminal.screen();
      return screen.includes(`${decisionId} was approved by ${approverId}`) && !screen.includes('Not now');
    },
  };

  const inSlack: FrontEnd = {
    name: 'Slack',
    answersAs: { id: `slack:${maria.id}`, via: 'slack' },
    async untilShown(approval) {
      await until(
        'a button to approve',
        60_000,
        () => buttonOf(cardOf(approval) ?? { blocks: [] }, 'approve') !== null,
        everything,
      );
    },
    async approve(approval) {
      const opened = slack.views.length;
      await slack.click(cardOf(approval)!, 'approve', maria);
      await until('the form', 60_000, () => slack.views.length > opened, everything);
      await slack.submit(maria, { number: approval.number });
    },
    isClosed(approval, approverId) {
      const card = cardOf(approval)!;
      return buttonOf(card, 'approve') === null && messageTextOf(card).includes(approverId.replace('slack:', '@'));
    },
  };

  const onCommandLine: FrontEnd = {
    name: 'the command line',
    answersAs: { id: 'token:local', via: 'cli' },
    async untilShown({ decisionId }) {
      expect((await site.cli('why', decisionId)).stdout).toContain('waiting-approval');
    },
    async approve({ decisionId }) {
      expect(await site.cli('approve', decisionId)).toMatchObject({ code: 0 });
    },
    async isClosed({ decisionId }, approverId) {
      return (await site.cli('why', decisionId)).stdout.includes(approverId);
    },
  };

  const frontEnds = [inTerminal, inSlack, onCommandLine];

  async function untilApprovalRequested(victim: string, sinceMs: number): Promise<PendingApproval> {
    const target = cluster.container(victim);
    const isAbout = (decisionId: DecisionId) =>
      site
        .records('plan')
        .some(({ decisionId: id, steps }) => id === decisionId && steps[0]?.action.target.id === target);
    const { id: decisionId, incidentId } = await site.untilRecord(
      'approval',
      90_000,
      ({ id, state, atMs }) => state === 'requested' && atMs >= sinceMs && isAbout(id),
    );
    return { decisionId, incidentId, number: incidentId.slice('INC-'.length) };
  }

  /** Approves in one front end, and prints how long each of the others took to close the request. */
  async function approveIn(frontEnd: FrontEnd, approval: PendingApproval): Promise<void> {
    const { id: approverId, via } = frontEnd.answersAs;
    const closed = async (other: FrontEnd) => {
      const isClosed = () => other.isClosed(approval, approverId);
      await until(`${other.name} closes ${approval.decisionId}`, closeTimeoutMs, isClosed, everything, 20);
      return { name: other.name, atMs: Date.now() };
    };
    const others = Promise.all(frontEnds.filter((other) => other !== frontEnd).map(closed));
    // If the approval itself fails, report that error instead.
    others.catch(() => {});
    await frontEnd.approve(approval);
    const approved = await site.untilRecord(
      'approval',
      60_000,
      ({ id, state }) => id === approval.decisionId && state === 'approved',
    );
    expect(approved.answers.map(({ person }) => person)).toEqual([{ id: approverId, via }]);
    const delays = (await others).map(({ name, atMs }) => `${name} ${atMs - approved.atMs} ms`);
    console.info(`${approval.decisionId} was answered in ${frontEnd.name}; closed after: ${delays.join(', ')}`);
    expect((await site.cli('approve', approval.decisionId)).code).toBe(3);
  }

  const rounds = [
    { face: inTerminal, victim: 'worker-1', restarted: false, when: 'at once' },
    { face: inSlack, victim: 'worker-2', restarted: false, when: 'at once' },
    { face: onCommandLine, victim: 'worker-3', restarted: false, when: 'at once' },
    { face: inTerminal, victim: 'worker-4', restarted: true, when: 'after the agent was killed' },
    { face: inSlack, victim: 'worker-5', restarted: true, when: 'after the agent was killed' },
    { face: onCommandLine, victim: 'worker-6', restarted: true, when: 'after the agent was killed' },
  ];
  test.each(isNightly ? rounds : rounds.slice(0, 4))(
    '$face.name approves $when: the action runs once, and the other front ends name the approver',
    async (round) => {
      const { face: frontEnd, victim, restarted } = round;
      onTestFailed(() => console.error(everything()));
      const killedAtMs = Date.now();
      docker('kill', cluster.container(victim));
      const approval = await untilApprovalRequested(victim, killedAtMs);
      for (const each of frontEnds) await each.untilShown(approval);
      if (restarted) {
        await agent.kill();
        await onScreen('LOST');
        await startAgentOnSite();
        await until('the screen has found it again', 60_000, () => !terminal.screen().includes('LOST'), everything);
      }
      expect(cluster.running(victim)).toBe(false);

      await approveIn(frontEnd, approval);

      const { decisionId } = approval;
      const outcome = await site.untilRecord('outcome', 120_000, (found) => found.decisionId === decisionId);
      expect(outcome.result).toBe('succeeded');
      await cluster.untilHealthy(victim, 60_000);
      const effects = site.records('action').filter(({ spec }) => spec.target.id === cluster.container(victim));
      expect(effects.filter(({ state }) => state === 'intended')).toHaveLength(1);
      await until('Docker tells of the start', 30_000, () => cluster.starts(victim, killedAtMs) > 0);
      expect(cluster.starts(victim, killedAtMs)).toBe(1);
      await until(
        'the message says how it ended',
        30_000,
        () => messageTextOf(cardOf(approval)!).includes('SUCCEEDED'),
        everything,
      );
    },
  );
});
