import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { NodeGroup } from '../../model/capacity/node-group.ts';
import { type CloudFixture, cloudContracts } from '../contract/cloud-contracts.ts';
import { canRun } from '../servers/availability.ts';
import { openCloud } from '../servers/cloud-driver.ts';
import { doctorOutputOf } from '../servers/integration-driver.ts';
import { type LossyProxy, lossyProxy } from '../servers/lossy-proxy.ts';
import { createOpenStackProject, nova, novaOrigin, startOpenStack } from '../servers/openstack/stack.ts';
import { freePort, openSite, startAgent } from './fixture/agent.ts';
import { siteWithIntegration } from './fixture/integration-site.ts';
import { until } from './fixture/until.ts';

let stack: Awaited<ReturnType<typeof startOpenStack>>;
let project: Awaited<ReturnType<typeof createOpenStackProject>>;
let proxy: LossyProxy;
let contract: CloudFixture;

function settingsOf(id: string, cloud = 'password', more = {}) {
  const { name, cloudsFile } = project;
  const template = { flavor: `${name}-small`, image: name, networks: 'none', zones: ['nova'], ...more };
  return { cloud, cloudsFile, interval: '1s', groups: [{ id, tag: `${name}-${id}`, max: 5, template }] };
}

async function open(id: string, cloudName?: string, template?: object) {
  const cloud = await openCloud('openstack', settingsOf(id, cloudName, template));
  const reaches = (...states: string[]) => {
    const probe = async () => {
      const group: NodeGroup = await cloud.group(id);
      return `${group.members.map(({ state }) => state).sort()}` === `${states}` && group;
    };
    return until(`${id} is ${states}`, 180_000, probe, () => '', 1_500);
  };
  return { ...cloud, reaches, run: (action: string, params: object) => cloud.act(id, action, params) };
}

const isCreation = ({ method, path }: { method: string; path: string }) =>
  method === 'POST' && path.endsWith('/servers');
const serverAction = (id: string, action: string) =>
  project.member('POST', `${nova}/servers/${id}/action`, { [action]: null });

describe.runIf(canRun('openstack'))('real Keystone, Nova, Placement and Glance', () => {
  beforeAll(async () => {
    stack = await startOpenStack();
    proxy = await lossyProxy(novaOrigin);
    project = await createOpenStackProject(stack.folder, proxy.url);
  }, 1_800_000);
  beforeEach(() => {
    proxy.meddle = (_, forward) => forward();
    proxy.seen.length = 0;
  });
  afterAll(async () => {
    proxy.close();
    try {
      const { servers } = await project.member('GET', `${nova}/servers`);
      for (const { id } of servers) await project.admin('DELETE', `${nova}/servers/${id}`);
    } finally {
      stack.stop();
    }
  });

  test('grows, parks, wakes, and removes a server by name unless it is locked or foreign', async () => {
    const { run, reaches } = await open('life', 'password', {
      userDataFile: import.meta.filename,
      metadata: { a: 'b' },
    });
    const first = await run('grow', { to: 1 });
    const growth = await run('grow', { to: 2 });
    expect(growth.status, growth.detail).toBe('ok');
    const group = await reaches('running', 'running');
    expect(group).toMatchObject({ desired: 2, quotaLeft: 48, startMs: expect.any(Number), nodeSize: { cpuCores: 1 } });
    // Nova stores creation times in whole seconds, so it may list the two servers in either order.
    const zoneByCreator = Object.fromEntries(group.members.map(({ createdBy, zone }) => [createdBy, zone]));
    expect(zoneByCreator).toEqual({ [first.actionId]: 'nova', [growth.actionId]: 'nova' });
    const [member, other] = group.members.map(({ id }) => id) as [string, string];
    expect(await run('park-node', { member })).toMatchObject({ status: 'ok' });
    const status = async () => (await project.member('GET', `${nova}/servers/${member}`)).server.status;
    await until(
      'offloaded',
      120_000,
      async () => (await status()) === 'SHELVED_OFFLOADED',
      () => '',
      1_500,
    );
    expect(await reaches('parked', 'running')).toMatchObject({ desired: 2, quotaLeft: 48 });
    expect(await run('unpark-node', { member })).toMatchObject({ status: 'ok' });
    expect((await reaches('running', 'running')).failure).toBeUndefined();
    await serverAction(other, 'lock');
    expect((await run('remove-node', { member: other })).detail).toMatch(/is locked/);
    expect((await (await open('foreign')).run('remove-node', { member })).detail).toMatch(/not a member/);
    expect(await run('remove-node', { member })).toMatchObject({ status: 'ok' });
    expect((await reaches('running')).members[0]!.id).toBe(other);
    expect(await doctorOutputOf('openstack', settingsOf('life'), 60_000)).toMatch(
      /^ok project .* microversion 2.69\nok 1 servers.*\nWARN .*host_status/,
    );
  });

  test('reports "No valid host", whose failed server still uses quota, and then an exceeded quota', async () => {
    const { run, reaches, group } = await open('huge', 'password', { flavor: `${project.name}-huge` });
    expect(await run('grow', { to: 1 })).toMatchObject({ status: 'ok' });
    const [failed] = (await reaches('failed')).members;
    expect(failed!.failure).toMatchObject({ cause: 'no-capacity', detail: expect.stringMatching(/No valid host/) });
    await project.quota(50 - (await group('huge')).quotaLeft!);
    const growth = await run('grow', { to: 2 }).finally(() => project.quota(50));
    expect(growth).toMatchObject({ status: 'refused', cause: 'quota-exceeded' });
    expect(await run('remove-node', { member: failed!.id })).toMatchObject({ status: 'ok' });
    await reaches();
  });

  test('a daemon that is killed in the middle of a grow creates no server twice', async () => {
    const made = await siteWithIntegration({ kind: 'openstack', ...settingsOf('killed', 'proxied') });
    const policy = join(made.stateDir, '../policy.yaml');
    const rules = [{ id: 'grow', effect: 'auto', actions: ['node-group.grow'], why: 'The group has a floor.' }];
    const capacity = {
      period: '5s',
      nodes: { mode: 'act', groups: { killed: { floor: 3, ceiling: 5, stateless: true } } },
    };
    writeFileSync(
      policy,
      JSON.stringify({ version: 1, name: 'test', mode: 'guarded', timezone: 'UTC', rules, capacity }),
    );
    writeFileSync(made.config, readFileSync(made.config, 'utf8').replace(/^policy: .*/m, `policy: ${policy}`));
    const site = openSite(made.config, made.stateDir, policy);
    const killed = Promise.withResolvers<void>();
    proxy.meddle = async (request, forward) => {
      const reply = await forward();
      if (isCreation(request) && proxy.seen.filter(isCreation).length === 2) killed.resolve(await agent.kill());
      return reply;
    };
    let agent = await startAgent(site);
    try {
      await agent.untilReady();
      await site.untilRecord('action', 120_000, () => true);
      await killed.promise;
      agent = await startAgent(site);
      await site.untilRecord('action', 240_000, ({ ok }) => ok === true);
      await (await open('killed')).reaches('running', 'running', 'running');
      expect(proxy.seen.filter(isCreation)).toHaveLength(3);
    } finally {
      await agent.kill();
    }
  }, 600_000);

  describe('contracts', () => {
    beforeAll(async () => {
      const first = await open('contract');
      await first.run('grow', { to: 1 });
      const { id } = (await first.reaches('running')).members[0]!;
      let undo = '';
      const faultOf = (action: string, inverse: string) => () => {
        undo = inverse;
        return serverAction(id, action);
      };
      const cloudsFile = join(stack.folder, 'cut-off.yaml');
      writeFileSync(cloudsFile, readFileSync(project.cloudsFile, 'utf8').replaceAll('21531', `${await freePort()}`));
      contract = {
        clouds: [first, await open('contract')],
        cutOff: await openCloud('openstack', { ...settingsOf('contract'), cloudsFile }),
        groupId: 'contract',
        ...{
          kill: faultOf('os-stop', 'os-start'),
          pause: faultOf('pause', 'unpause'),
          revive: () => serverAction(id, undo),
        },
        showsDown: ({ conditions }) => conditions!.some(({ type }) => type === 'server-not-active'),
      };
    });
    cloudContracts('openstack', () => contract);
  });

  test('reports a compute host that is down, and leaves its server alone', async () => {
    const { run, reaches, part } = await open('host', 'admin');
    await run('grow', { to: 1 });
    const { id } = (await reaches('running')).members[0]!;
    const { server } = await project.admin('GET', `${nova}/servers/${id}`);
    const pid = Number(readFileSync(join(stack.folder, `${server['OS-EXT-SRV-ATTR:host']}.pid`), 'utf8'));
    process.kill(pid, 'SIGSTOP');
    try {
      await until(
        'the condition',
        120_000,
        async () => (await part()).conditions![0]?.type === 'compute-host-down',
        () => '',
        3_000,
      );
      expect((await run('remove-node', { member: id })).detail).toMatch(/compute host is down/);
    } finally {
      process.kill(pid, 'SIGCONT');
    }
  });
});
