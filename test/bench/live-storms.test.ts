import { expect, test } from 'vitest';
import { dockerGoals, type Goal, kubernetesGoals, type StormResult } from '../../bench/live-storms/score.ts';

const costs = { agent: { cores: 0.05, peakMiB: 300 }, 'kube-controller-manager': { cores: 0.1, peakMiB: 300 } };
const watched = { costs, calls: { used: 900, budget: 6_000 }, load: 1, seconds: 60 };
const storm = { id: 'INC-0003', entity: 'cluster', openedAtMs: 2_000, storm: { workloads: ['app1', 'app2'] } };
const page = { atMs: 3_000, title: 'Two have crashed' };
const good = {
  struck: ['app1', 'app2'],
  struckAtMs: 1_000,
  calm: watched,
  storm: watched,
  repairedS: 50,
  restarts: 0,
  messages: [page, { ...page, kind: 'notice' }],
  incidents: [storm, { id: 'INC-0001', entity: 'app1-1', openedAtMs: 2_000, resolution: 'merged' }],
};

const missedBy = (goalsOf: (result: StormResult) => Goal[], changes: object) =>
  goalsOf({ ...good, ...changes } as unknown as StormResult).flatMap(({ goal, isMet }) => (isMet ? [] : goal));
const withAgent = (agent: object) => ({ storm: { ...watched, costs: { ...costs, agent } } });

test.each([
  [{}, []],
  [{ incidents: [storm, storm] }, ['one incident']],
  [{ incidents: null }, ['one incident']],
  [{ messages: [] }, ['one page, or a repair and a notice']],
  [{ messages: [page, page] }, ['one page, or a repair and a notice']],
  [{ messages: [{ ...page, kind: 'notice' }] }, []],
  [{ messages: [{ ...page, kind: 'notice' }], repairedS: null }, ['one page, or a repair and a notice']],
  [{ restarts: 1 }, ['no restart of the agent']],
  [withAgent({ cores: 0.051, peakMiB: 300 }), ["at most half of kube-controller-manager's CPU"]],
  [withAgent({ cores: 0.05, peakMiB: 301 }), ["at most kube-controller-manager's memory"]],
])('on Kubernetes, %j misses %j', (changes, missed) => {
  expect(missedBy(kubernetesGoals, changes)).toEqual(missed);
});

test.each([
  [{}, []],
  [{ repairedS: null }, ['all are repaired']],
  [{ calm: { ...watched, calls: { used: 6_000, budget: 6_000 } } }, ['fewer than 6000 calls a minute']],
  [{ incidents: [{ ...storm, openedAtMs: 500 }] }, ['no false incident']],
  [{ incidents: [storm, { id: 'INC-0004', entity: 'app10-1', openedAtMs: 2_000 }] }, ['no false incident']],
  [{ incidents: [{ ...storm, storm: { workloads: ['app1', 'app3'] } }] }, ['no false incident']],
  [{ incidents: null }, ['no false incident']],
])('on Docker, %j misses %j', (changes, missed) => {
  expect(missedBy(dockerGoals, changes)).toEqual(missed);
});
