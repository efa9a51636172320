import { copyFileSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stateFiles } from '../../config/state-files.ts';
import { freePort } from '../chatops/fixture.ts';
import { FakeDiscord } from '../fixtures/discord/fake-discord.ts';
import { appToken, botToken, channel, FakeSlack } from '../fixtures/slack/fake-slack.ts';
import { toyIntegration } from '../fixtures/toy-engine/integration.ts';
import { startDaemonLab } from './lab.ts';

test('a daemon posts to two chat platforms in their configured languages, and pages in its own language', async () => {
  const [slack, discord] = [await FakeSlack.start(() => 0), new FakeDiscord()];
  const chatops = {
    slack: { slackApiUrl: slack.url, botTokenFile: 'bot', appTokenFile: 'app', channel, language: 'en' },
    discord: { apiUrl: await discord.start(), botTokenFile: 'bot', port: await freePort(), server: '1', channel: '2' },
  };
  let policy = '';
  const lab = await startDaemonLab('[{ kind: toy, workers: 1, broken: 1 }]', [toyIntegration], 0, {
    keys: `language: ko, chatops: ${JSON.stringify(chatops)}`,
    policy: 'policy.yaml',
    prepare(stateDir) {
      policy = join(stateDir, '../policy.yaml');
      copyFileSync('sim/policy.yaml', policy);
      mkdirSync(stateDir, { mode: 0o700 });
      writeFileSync(stateFiles(stateDir).stop, '');
      writeFileSync(join(stateDir, '../bot'), botToken);
      writeFileSync(join(stateDir, '../app'), appToken);
    },
  });
  onTestFinished(async () => {
    await lab.close();
    await slack.stop();
    discord.stop();
  });
  const soon = (messages: () => unknown) =>
    expect.poll(() => lab.pass(2).then(() => JSON.stringify(messages())), { timeout: 600_000 });
  await soon(() => [...discord.messages.values()]).toContain('**원인**');
  await soon(() => slack.messages).toContain('Cause');
  writeFileSync(policy, 'broken');
  utimesSync(policy, 1, 1);
  await soon(() => slack.messages).toContain('새 정책 거부됨');
});
