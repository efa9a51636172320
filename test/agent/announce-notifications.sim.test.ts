import { expect, test } from 'vitest';
import { announceNotifications } from '../../daemon/announce-notifications.ts';
import type { Announcement } from '../../daemon/daemon-options.ts';
import { Night, presetPolicy } from '../fixtures/task-stack/night.ts';
import { screensOf } from '../fixtures/task-stack/screens.ts';
import { range, StormCluster } from './storms/storm-cluster.ts';

type Listener = Parameters<Parameters<typeof announceNotifications>[0]['onRow']>[0];

test.each([
  ['ask@2', [expect.stringMatching(/^D-1 Roll back api.* \(Repaired\)$/)]],
  ['autonomous@2', ['Rolled api back']],
])('under %s, the output of the agent reports a repair that succeeded once', (preset, titles) => {
  const night = new Night({ policy: presetPolicy(preset), approvesAfterMs: 5_000 });
  night.stack.deploy('api', 'failing');
  const { watched } = night.run(300);
  const printed: Announcement[] = [];
  const onRow = (listener: Listener) => {
    for (const record of watched.records) listener({ record } as Parameters<Listener>[0]);
    return () => {};
  };
  const options = { config: {}, onNotification: (announcement: Announcement) => printed.push(announcement) };
  announceNotifications({ ...screensOf(watched).agent, onRow }, options as never);
  expect(printed.filter(({ kind }) => kind === 'notice').map(({ note }) => note.title)).toEqual(titles);
});

test('the output reports the approved repair of a storm once, and not each of its plans', () => {
  const cluster = new StormCluster(16, { extends: 'ask@2' }).crash(range(6)).untilAsked().answer().run(180);
  const titles: string[] = [];
  const onRow = (listener: Listener) => {
    for (const record of cluster.records) listener({ record } as Parameters<Listener>[0]);
    return () => {};
  };
  const options = { config: {}, logger: { info: (_: object, title: string) => titles.push(title) } };
  announceNotifications({ knowledge: () => cluster.agent.knowledge, onRow } as never, options as never);
  expect(titles).toEqual([expect.stringMatching(/^D-7 Restart w0-1.* and 3 more/)]);
});
