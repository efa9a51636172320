import type { Activity, AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import { expect, test } from 'vitest';
import { type AutoScalingGroupFacts, awsNodeGroupOf } from '../../../engines/aws/group.ts';
import { hasRecentInstanceRefresh } from '../../../engines/aws/scaling-activities.ts';
import { assertAwsSdkInstalled } from '../../../engines/aws/sdk-packages.ts';

const launch = (StatusCode: string, StatusMessage = '', endMs = 90_000) =>
  ({
    Description: 'Launching a new EC2 instance: i-1',
    StatusCode,
    StatusMessage,
    StartTime: new Date(0),
    EndTime: new Date(endMs),
  }) as Activity;

function groupWith(group: object, facts: Partial<AutoScalingGroupFacts> = {}) {
  const described = { AutoScalingGroupName: 'workers', DesiredCapacity: 1, ...group } as AutoScalingGroup;
  return awsNodeGroupOf({
    group: described,
    activities: [],
    policies: [],
    isRefreshing: false,
    ...facts,
  });
}

test.each([
  ['VcpuLimitExceeded - your current vCPU limit of 32', 'quota-exceeded'],
  ['Max spot instance count exceeded.', 'quota-exceeded'],
  ['We currently do not have sufficient m5.large capacity', 'no-capacity'],
  ['There is no Spot capacity available', 'no-capacity'],
  ['The security group sg-1 does not exist', 'creation-failed'],
])('a failed launch with "%s" is %s, until a launch succeeds or none is needed', (text, cause) => {
  const activities = [launch('InProgress'), launch('Failed', text)];
  expect(groupWith({}, { activities }).failure).toEqual({ cause, detail: text, atMs: 90_000 });
  expect(groupWith({ DesiredCapacity: 0 }, { activities }).failure).toBeUndefined();
  expect(groupWith({}, { activities: [launch('Successful'), ...activities] })).not.toHaveProperty('failure');
});

test('the start time is the median of successful launches', () => {
  const activities = [launch('Failed', '', 1), ...[200_000, 50_000, 70_000].map((ms) => launch('Successful', '', ms))];
  expect(groupWith({}, { activities }).startMs).toBe(70_000);
});

test('instances in lifecycle hooks are starting or terminating, and a warm pool is left out', () => {
  const Instances = ['Pending:Wait', 'Terminating:Wait', 'Warmed:Running', 'Standby'].map((LifecycleState) => ({
    InstanceId: LifecycleState,
    LifecycleState,
  }));
  expect(groupWith({ Instances }).members).toMatchObject([
    { state: 'starting' },
    { state: 'terminating' },
    { state: 'running', isProtected: true },
  ]);
});

test('an enabled scaling policy owns the count, and a disabled one does not', () => {
  expect([true, false].map((Enabled) => groupWith({}, { policies: [{ Enabled }] }).control.by)).toEqual([
    'floor',
    'agent',
  ]);
});

const enabled = { Key: 'k8s.io/cluster-autoscaler/enabled', Value: 'true' };
const eks = { Tags: [enabled, { Key: 'eks:nodegroup-name' }] };
const tracking = (DisableScaleIn: boolean) => ({
  policies: [{ PolicyType: 'TargetTrackingScaling', TargetTrackingConfiguration: { DisableScaleIn } }],
});
const step = (ScalingAdjustment: number) => ({ policies: [{ StepAdjustments: [{ ScalingAdjustment }] }] });
const shrunk = (by: string) => ({
  activities: [{ Cause: `in response to ${by}, shrinking the capacity from 3 to 2.` }],
});

test.each<[string, object, object, string]>([
  ['an EKS group', eks, {}, 'unproven'],
  ['an EKS group that was scaled in', eks, shrunk('a user request'), 'autoscaled'],
  ['an EKS group that was shrunk by hand', eks, shrunk('a difference between desired and actual capacity'), 'unproven'],
  ['an EKS group with `autoscaled: true`', eks, { autoscaled: true }, 'autoscaled'],
  ['an EKS group with `autoscaled: false`', eks, { autoscaled: false }, 'grow-only'],
  ['a group that was taken over', eks, { takeOver: true, ...shrunk('a user request') }, 'agent'],
  ['a group that the agent scaled in', {}, shrunk('a user request'), 'agent'],
  ['a tagged group', { Tags: [enabled] }, {}, 'autoscaled'],
  ['a group tagged as not enabled', { Tags: [{ ...enabled, Value: 'false' }] }, {}, 'unproven'],
  ['target tracking', {}, { ...tracking(false), autoscaled: false }, 'autoscaled'],
  ['target tracking without scale-in', {}, tracking(true), 'unproven'],
  ['suspended alarms', { SuspendedProcesses: [{ ProcessName: 'AlarmNotification' }] }, tracking(false), 'unproven'],
  ['predictive scaling', {}, { policies: [{ PolicyType: 'PredictiveScaling' }] }, 'unproven'],
  ['a step up', {}, step(1), 'unproven'],
  ['a step down', {}, step(-1), 'autoscaled'],
])('who sizes the group: %s', (_, group, facts, is) => {
  const {
    control,
    lacksScaleIn = false,
    members,
  } = groupWith({ ...group, Instances: [{ InstanceId: 'i-1', LifecycleState: 'InService' }] }, facts);
  expect(control.by).toBe(is === 'agent' || is === 'grow-only' ? 'agent' : 'floor');
  expect([lacksScaleIn, members[0]!.isProtected ?? false]).toEqual([is === 'unproven', is === 'grow-only']);
});

test('activities show an instance refresh for an hour', () => {
  const activities = [{ ...launch('Successful'), Cause: 'launched in response to an instance refresh' }];
  expect([3_000_000, 4_000_000].map((nowMs) => hasRecentInstanceRefresh(activities, nowMs))).toEqual([true, false]);
});

test('a missing SDK is named with the command that installs it', () => {
  expect(() => assertAwsSdkInstalled()).not.toThrow();
  expect(() => assertAwsSdkInstalled((name) => import.meta.resolve(`${name}-absent`))).toThrow(
    /npm install --global @aws-sdk/,
  );
});
