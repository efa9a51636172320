import { expect, test } from 'vitest';
import { serving, watching } from './stand-in.ts';

const running = { queue: 'q', user: 'u', state: 'RUNNING', finalStatus: '', applicationType: 'TEZ', progress: 50 };
const app = (id: string, more: object) => ({ id, name: id, ...running, masterNodeId: '192.0.2.1:1', ...more });

const yarnServer = (open: object[], ended: object[] = [], states = ['RUNNING']) =>
  serving((url) => {
    if (url.includes('/info')) return { clusterInfo: { haState: 'ACTIVE' } };
    if (url.includes('/apps')) return { apps: { app: url.includes('states=') ? open : ended } };
    return { nodes: { node: states.map((state, n) => ({ id: `192.0.2.${n + 1}:1`, state })) } };
  });

test('only applications of the listed queues and users are reported, but every master is protected', async () => {
  const failed = (id: string, queue: string, user: string) => app(id, { queue, user, finalStatus: 'FAILED' });
  const ended = [
    failed('a', 'root.prod.etl', 'etl'),
    failed('b', 'root.prod', 'kim'),
    failed('c', 'production', 'etl'),
  ];
  const url = await yarnServer([app('d', {})], ended);
  const { jobs, objected } = await watching({ resourceManagers: [url], queues: ['prod'], users: ['etl'] }).look();
  expect([jobs!.map(({ id }) => id), objected]).toEqual([['a'], ['nodemanager@192.0.2.1 RUNS_DRIVER']]);
});

test('an idle Tez session is not stalled, and a query that stands still is', async () => {
  const open = [
    app('idle', { runningContainers: 1 }),
    app('prewarmed', { runningContainers: 4, progress: 100 }),
    app('stuck', { runningContainers: 4 }),
  ];
  const hadoop = watching({ resourceManagers: [await yarnServer(open)] });
  await hadoop.look();
  expect((await hadoop.look(3_600_001)).complaints).toMatchObject([{ kind: 'job-stalled', entity: { id: 'stuck' } }]);
});

test('a lost NodeManager and a dead standby are down, and a decommissioned one is not', async () => {
  const [active, dead] = [await yarnServer([], [], ['LOST', 'DECOMMISSIONED']), await serving(() => undefined)];
  const alive = await serving(() => ({ clusterInfo: { haState: 'STANDBY' } }));
  const { down } = await watching({ resourceManagers: [active, alive, dead] }).look();
  expect(down).toEqual([new URL(dead).host, 'nodemanager@192.0.2.1']);
});
