import { AutoScaling, type CreateAutoScalingGroupCommandInput } from '@aws-sdk/client-auto-scaling';
import { SQS } from '@aws-sdk/client-sqs';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { type CloudFixture, cloudContracts } from '../contract/cloud-contracts.ts';
import { lastPart, watchCollector } from '../contract/watch-collector.ts';
import { canRun } from '../servers/availability.ts';
import { openCloud } from '../servers/cloud-driver.ts';
import { doctorOutputOf } from '../servers/integration-driver.ts';
import { type LossyProxy, lossyProxy, type ProxyInterceptor } from '../servers/lossy-proxy.ts';
import { startMoto } from '../servers/moto.ts';
import { freePort } from './fixture/agent.ts';

const region = 'eu-west-1';
let moto: Awaited<ReturnType<typeof startMoto>>;
let proxy: LossyProxy;
let admin: AutoScaling;
let contract: CloudFixture;

const settingsOf = (name: string, more = {}) => ({
  region,
  endpoint: proxy.url,
  interval: '100ms',
  groups: [{ name }],
  ...more,
});
const sent = (action: string) => proxy.seen.filter(({ body }) => body.includes(`Action=${action}&`)).length;
const refused = (detailPattern: RegExp) => ({ status: 'refused', detail: expect.stringMatching(detailPattern) });

async function create(name: string, more: Partial<CreateAutoScalingGroupCommandInput> = {}, settings = {}) {
  const AvailabilityZones = [`${region}a`, `${region}b`];
  const sizes = { MinSize: 1, MaxSize: 5, DesiredCapacity: 2 };
  await admin.createAutoScalingGroup({
    AutoScalingGroupName: name,
    LaunchConfigurationName: 'node',
    AvailabilityZones,
    ...sizes,
    ...more,
  });
  const cloud = await openCloud('aws', settingsOf(name, settings));
  const ids = async () => (await cloud.group(name)).members.map(({ id }) => id);
  return {
    ...cloud,
    ids,
    read: () => cloud.group(name),
    run: (action: string, params: object) => cloud.act(name, action, params),
  };
}

/** moto implements neither scaling activities nor instance refreshes, so the proxy returns them in AWS's format. */
function listing(action: string, list: string, members: readonly object[]): ProxyInterceptor {
  const fields = (member: object) =>
    Object.entries(member)
      .map(([key, value]) => `<${key}>${value}</${key}>`)
      .join('');
  const items = members.map((member) => `<member>${fields(member)}</member>`).join('');
  const body = `<${action}Response><${action}Result><${list}>${items}</${list}></${action}Result></${action}Response>`;
  return (request, forward) => (request.body.includes(`Action=${action}&`) ? { status: 200, body } : forward());
}
const activities = (...members: object[]) => listing('DescribeScalingActivities', 'Activities', members);
const dropResponse =
  (action: string, arrives = true): ProxyInterceptor =>
  async (request, forward) => {
    if (!request.body.includes(`Action=${action}&`)) return forward();
    if (arrives) await forward();
    return null;
  };

describe.runIf(canRun('pip'))('AWS against moto', () => {
  beforeAll(async () => {
    moto = await startMoto();
    proxy = await lossyProxy(moto.url);
    admin = new AutoScaling({ region, endpoint: moto.url });
    await admin.createLaunchConfiguration({
      LaunchConfigurationName: 'node',
      ImageId: 'ami-12345678',
      InstanceType: 'm5.large',
    });
    const first = await create('contract');
    const member = { AutoScalingGroupName: 'contract', InstanceIds: (await first.ids()).slice(0, 1) };
    const standby = () => admin.enterStandby({ ...member, ShouldDecrementDesiredCapacity: true });
    contract = {
      clouds: [first, await openCloud('aws', settingsOf('contract'))],
      cutOff: await openCloud('aws', settingsOf('contract', { endpoint: `http://127.0.0.1:${await freePort()}` })),
      groupId: 'contract',
      ...{ kill: standby, pause: standby, revive: () => admin.exitStandby(member) },
      showsDown: ({ nodeGroups }) => nodeGroups![0]!.members.some(({ isProtected }) => isProtected),
    };
  }, 600_000);
  beforeEach(() => {
    proxy.meddle = (_, forward) => forward();
    proxy.seen.length = 0;
  });
  afterAll(() => {
    proxy.close();
    moto.stop();
  });

  cloudContracts('aws', () => contract);

  test('grows within the maximum, never lowers the count, and removes only an unprotected member above the minimum', async () => {
    const { run, read, ids } = await create('plain', { MinSize: 2 });
    expect(await run('grow', { to: 9 })).toMatchObject(refused(/maximum size of plain is 5/));
    expect(await run('grow', { to: 1 })).toMatchObject({ status: 'ok' });
    expect(sent('SetDesiredCapacity')).toBe(0);
    expect(await run('grow', { to: 3 })).toMatchObject({ status: 'ok' });
    const group = await read();
    expect(group).toMatchObject({
      desired: 3,
      zoneRebalancing: 'idle',
      nodeSize: { cpuCores: 2, memoryBytes: 8 * 2 ** 30 },
    });
    expect(group.members[0]).toMatchObject({
      names: expect.arrayContaining([expect.stringMatching(/^ip-/)]),
      createdAtMs: expect.any(Number),
    });
    const [protectedMember, victim, last] = await ids();
    const [foreign] = (await contract.clouds[0]!.group('contract')).members;
    await admin.setInstanceProtection({
      AutoScalingGroupName: 'plain',
      InstanceIds: [protectedMember!],
      ProtectedFromScaleIn: true,
    });
    expect(await run('remove-node', { member: protectedMember })).toMatchObject(refused(/scale-in protection/));
    expect(await run('remove-node', { member: foreign!.id })).toMatchObject(refused(/not a member/));
    expect(await run('set-floor', { to: 3 })).toMatchObject(refused(/no autoscaler/));
    expect(await run('remove-node', { member: victim })).toMatchObject({ status: 'ok' });
    expect(await run('remove-node', { member: last })).toMatchObject(refused(/minimum size/));
    expect(await ids()).toEqual([protectedMember, last]);
  });

  test('does not resend a termination whose response was lost, and waits out a request that never arrived', async () => {
    const { run, read, ids, skip } = await create('lossy', { DesiredCapacity: 3 });
    const [member] = await ids();
    proxy.meddle = dropResponse('TerminateInstanceInAutoScalingGroup');
    const removal = await run('remove-node', { member });
    expect(removal.status).toBe('unknown');
    expect(await removal.readBack()).toMatchObject({ status: 'ok' });
    expect(await run('remove-node', { member })).toMatchObject({ status: 'refused' });
    expect([sent('TerminateInstanceInAutoScalingGroup'), (await read()).desired]).toEqual([1, 2]);
    proxy.meddle = dropResponse('SetDesiredCapacity', false);
    const growth = await run('grow', { to: 4 });
    expect(await growth.readBack()).toMatchObject({ status: 'unknown' });
    expect(await run('grow', { to: 4 })).toMatchObject(refused(/may still be changing/));
    skip(61_000);
    expect(await growth.readBack()).toMatchObject({ status: 'refused' });
  });

  test.each(['k8s.io/cluster-autoscaler/enabled', 'eks:nodegroup-name'])(
    'changes only the minimum size of a group tagged %s',
    async (Key) => {
      const name = Key.slice(0, 3);
      const { run, read } = await create(name, { Tags: [{ Key, Value: 'true', PropagateAtLaunch: false }] });
      expect(await run('grow', { to: 3 })).toMatchObject(refused(/autoscaler controls/));
      proxy.meddle = dropResponse('UpdateAutoScalingGroup');
      expect(await (await run('set-floor', { to: 3 })).readBack()).toMatchObject({ status: 'ok' });
      proxy.meddle = (_, forward) => forward();
      const restarted = await openCloud('aws', settingsOf(name));
      expect(await restarted.group(name)).toMatchObject({
        min: 3,
        desired: 3,
        control: { by: 'floor', ownerFloor: 1 },
      });
      expect(await run('set-floor', { to: 0 })).toMatchObject(refused(/configured minimum size/));
      await admin.updateAutoScalingGroup({ AutoScalingGroupName: name, MinSize: 2, LaunchConfigurationName: 'node' });
      expect((await read()).control).toEqual({ by: 'floor', ownerFloor: 2 });
      expect(sent('SetDesiredCapacity')).toBe(0);
    },
  );

  test('an EKS group counts as autoscaled only with evidence, and its machines are protected until it is taken over', async () => {
    const name = 'managed';
    const { read } = await create(name, {
      Tags: [{ Key: 'eks:nodegroup-name', Value: 'a', PropagateAtLaunch: false }],
    });
    const readWith = async (more: object) =>
      (await openCloud('aws', { ...settingsOf(name), groups: [{ name, ...more }] })).group(name);
    expect(await read()).toMatchObject({ control: { by: 'floor' }, lacksScaleIn: true });
    expect(await doctorOutputOf('aws', settingsOf(name))).toMatch(/WARN nothing shows/);
    const kept = { isProtected: true, size: { cpuCores: 2 } };
    expect(await readWith({ autoscaled: false })).toMatchObject({ control: { by: 'agent' }, members: [kept, kept] });
    expect((await readWith({ takeOver: true })).members[0]).not.toHaveProperty('isProtected');
    await admin.putScalingPolicy({
      AutoScalingGroupName: name,
      PolicyName: 'in',
      PolicyType: 'SimpleScaling',
      AdjustmentType: 'ChangeInCapacity',
      ScalingAdjustment: -1,
    });
    expect(await read()).not.toHaveProperty('lacksScaleIn');
  });

  test('refuses changes during an instance refresh, a zone rebalance and suspended processes', async () => {
    const { run, ids } = await create('busy');
    const [member] = await ids();
    proxy.meddle = listing('DescribeInstanceRefreshes', 'InstanceRefreshes', [{ Status: 'InProgress' }]);
    expect(await run('remove-node', { member })).toMatchObject(refused(/instance refresh/));
    proxy.meddle = activities({
      StatusCode: 'InProgress',
      Cause: 'An instance was launched to aid in balancing zones.',
    });
    expect(await run('remove-node', { member })).toMatchObject(refused(/rebalancing/));
    await admin.suspendProcesses({ AutoScalingGroupName: 'busy', ScalingProcesses: ['Launch', 'Terminate'] });
    expect(await run('remove-node', { member })).toMatchObject(refused(/Terminate is suspended/));
    expect(await run('grow', { to: 3 })).toMatchObject({ status: 'refused', cause: 'creation-failed' });
    expect(await doctorOutputOf('aws', settingsOf('busy'))).toMatch(/ok 2 instances[\s\S]*WARN the process Launch/);
  });

  test('omits a group that is missing or has weighted capacity', async () => {
    const { run, part } = await create('weighted');
    proxy.meddle = async (_, forward) => {
      const reply = await forward();
      return {
        ...reply,
        body: reply.body.replace('<InstanceId>', '<WeightedCapacity>4</WeightedCapacity><InstanceId>'),
      };
    };
    expect((await part()).nodeGroups).toEqual([]);
    expect(await run('grow', { to: 3 })).toMatchObject(refused(/weighted/));
    expect(await doctorOutputOf('aws', settingsOf('absent'))).toMatch(
      /^FAIL there is no Auto Scaling group absent in eu-west-1/,
    );
  });

  test('reads Spot notices from SQS, also after a restart, and ignores other messages', async () => {
    const sqs = new SQS({ region, endpoint: moto.url });
    const { QueueUrl } = await sqs.createQueue({ QueueName: 'spot' });
    const settings = { interruptionQueue: QueueUrl };
    const first = await create('spot', { DesiredCapacity: 3 }, settings);
    const [warned, advised] = await first.ids();
    const time = new Date().toISOString();
    const notice = (type: string, id: unknown) =>
      JSON.stringify({ source: 'aws.ec2', 'detail-type': type, time, detail: { 'instance-id': id } });
    const bodies = [
      '{',
      notice('EC2 Spot Instance Interruption Warning', warned),
      notice('EC2 Instance Rebalance Recommendation', advised),
    ];
    for (const MessageBody of bodies) await sqs.sendMessage({ QueueUrl, MessageBody });
    const atMs = Date.parse(time) + 120_000;
    const second = await openCloud('aws', settingsOf('spot', { ...settings, replaceOnRebalance: false }));
    for (const [{ collector }, expected] of [
      [first, atMs],
      [second, undefined],
    ] as const) {
      const { observations, until } = watchCollector(collector, null);
      const times = () => lastPart(observations)?.nodeGroups?.[0]?.members.map((one) => one.interruptionAtMs) ?? [];
      await until(() => times()[0] !== undefined);
      collector.stop();
      expect(times()).toEqual([atMs, expected, undefined]);
    }
  });
});
