import type { Rollout, RolloutHost, RolloutHostState } from '../../model/patching/rollout.ts';
import type { AgentRecord } from '../../model/record.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { approval, incident, plan, startMs, verdict } from './records.ts';

const common = { security: true, units: [], firstSeenAtMs: startMs };
const updates: RolloutHost['updates'] = [
  {
    ...common,
    package: 'libssl3',
    installed: '3.0.15-1',
    candidate: '3.0.16-1',
    urgency: 'critical',
    isKernel: false,
    needsReboot: false,
  },
  {
    ...common,
    package: 'linux-image-amd64',
    installed: '6.1.123-1',
    candidate: '6.1.128-1',
    urgency: 'high',
    isKernel: true,
    needsReboot: true,
  },
];

/** A rollout with one host per given state. The last host leads a replica group. */
export function testRollout(state: Rollout['state'], states: readonly RolloutHostState[], why: string): Rollout {
  const hosts = states.map(
    (hostState, index): RolloutHost => ({
      nodeId: `node-${index + 1}`,
      zoneId: `zone-${index % 3}`,
      wave: Math.floor(Math.log2(index + 1)),
      isLeader: index === states.length - 1,
      updates,
      canRollBack: true,
      state: hostState,
      sinceMs: startMs,
      why: hostState === 'lost' ? verbatimStatement('no answer for 10 min after the reboot') : null,
      decisionIds: [],
      attempts: 0,
      beganAtMs: null,
      patchedAtMs: null,
      watched: {},
    }),
  );
  return {
    type: 'rollout',
    id: 'R-1',
    atMs: startMs,
    state,
    why: verbatimStatement(why),
    planHash: plan.planHash,
    plannedAtMs: startMs,
    startAtMs: startMs + 16 * 3_600_000,
    timing: verbatimStatement('the lowest forecast load in the window'),
    startedBy: null,
    ignoresWindow: false,
    soakMs: 30 * 60_000,
    approvalId: plan.decisionId,
    badVersions: [],
    endedAtMs: state === 'stopped' ? startMs : null,
    hosts,
  };
}

export const runningRollout = testRollout(
  'running',
  ['patched', 'soaking', 'patching', 'pending', 'pending', 'pending'],
  'wave 1 is being patched',
);

export const rolloutApprovalRecords: readonly AgentRecord[] = [
  { ...incident, severity: 4, signalIds: [], title: verbatimStatement('patch 6 hosts') },
  plan,
  { ...verdict, rule: 'patching', why: verbatimStatement('a kernel update needs an approval') },
  approval,
  testRollout('waiting-approval', Array(6).fill('pending'), 'it waits for an approval'),
];
