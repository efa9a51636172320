import { expect, test } from 'vitest';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { parseCommandLine } from '../../views/commands/parse.ts';
import { proposedStepText } from '../../views/proposal-steps.ts';
import { testCluster } from '../agent/guard/fixture.ts';
import { playNight } from '../views/bad-night.ts';

const read = (await playNight('outage', 0.2)).api.inventory();
const inventory = read && {
  ...read,
  workloads: read.workloads.flatMap((workload) =>
    workload.id === 'gateway'
      ? ['shop/api', 'east/web', 'west/web', 'shop-mailer'].map((id) => ({ ...workload, id, previousVersion: 'v0' }))
      : workload,
  ),
};
const status = { declaredActions: ['flush-cache', 'pause'].map((name) => ({ name, workload: 'api', params: [] })) };
const parse = (text: string, frontEnd: 'chat' | 'tui' | 'web' = 'chat') =>
  parseCommandLine(text, { frontEnd, knowledge: createKnowledge(), inventory, status, nowMs: 0 });

test.each(
  Object.entries({
    'workload.restart:workload/shop/api': [
      'restart api',
      'Please restart the API service now.',
      'restart deployment/api',
      'homeostat workload restart api --why "new keys"',
      'api를 재시작해 주세요',
      '재시작 api',
    ],
    'instance.restart:instance/worker-2': ['restart worker-2', 'restart pod worker-2 because it is slow'],
    'workload.scale:workload/worker:8': [
      'scale worker to 8',
      'scale up worker to 8 replicas',
      'scale deployment worker --replicas=8',
      'worker 8개로 늘려줘',
    ],
    'workload.scale:workload/worker:+2': ['scale worker by 2', 'scale worker +2', 'worker 2개 더 늘려줘'],
    'workload.scale:workload/worker:-2': ['scale down worker by 2', 'worker를 2대 줄여'],
    'workload.scale:workload/worker:0': ['scale worker to 0', 'scale down worker to 0'],
    'workload.rollback:workload/shop/api': ['roll back api', 'rollback api', 'roll api back', 'api 롤백'],
    'node.drain:node/node-2': ['drain node-2', 'drain node node-2, please'],
    'custom.flush-cache:api': [
      'flush-cache',
      'run flush-cache',
      'please flush cache',
      'custom.flush-cache',
      'flush-cache 실행해줘',
    ],
    'custom.pause:api-1:mode=hard,seconds=5': ['run pause on api-1 mode=hard, seconds=5'],
  }),
)('every front end reads the wordings of %s', (step, texts) => {
  for (const text of texts)
    for (const frontEnd of ['chat', 'tui', 'web'] as const) {
      const parsed = parse(text, frontEnd);
      const steps = parsed.kind === 'write' && parsed.command.type === 'propose' ? parsed.command.proposal.steps : [];
      expect(steps.map(proposedStepText), text).toEqual([step]);
    }
});

test.each([
  ['restart api?', 'restart api'],
  ['can you roll back api?', 'rollback api'],
  ["don't restart api", undefined],
  ["don't flush-cache", undefined],
  ['restart api tomorrow', 'restart api'],
  ['restart api sometime', 'restart api'],
  ['restart api and worker', 'restart api'],
  ['restart api\nno', undefined],
  ['roll back api to v3', 'rollback api'],
  ['api 재시작하지 마', undefined],
  ['내일 api 재시작해줘', 'restart api'],
  ['restart workr', 'restart worker'],
  ['restart mailr', 'restart shop-mailer'],
  ['restrat worker', 'restart worker'],
  ['restart web', 'restart workload/east/web'],
  ['restart node-2', undefined],
  ['scale worker-1 to 8', 'scale worker to 8'],
  ['scale worker to 6', undefined],
  ['scale worker out to 4', 'scale worker to 4'],
  ['Scale down worker to 8', 'scale worker to 8'],
  ['scale in worker to 8', 'scale worker to 8'],
  ['worker 4개로 늘려줘', 'scale worker to 4'],
  ['worker 8개로 줄여줘', 'scale worker to 8'],
  ['scale worker by 0', undefined],
  ['scale worker to 1.5', undefined],
  ['scale worker to -1', undefined],
  ['scale worker down 2', undefined],
  ['roll back worker', undefined],
  ['flush-cach', 'run flush-cache'],
  ['flush-cache later', 'run flush-cache'],
])('%j proposes nothing', (text, meant) => {
  const parsed = parse(text);
  expect(parsed.kind === 'refused' && [parsed.meant[0]]).toEqual([meant]);
});

test.each(['should I restart api?', 'what if we drain node-2', 'api 재시작할까?', 'restart count of api?'])(
  '%j is a question',
  (text) => expect(parse(text).kind).toBe('question'),
);

test('a declared action does not hide the command of the same name', () => {
  expect(parse('pause')).toMatchObject({ command: { type: 'pause' } });
});

test('a typo between two names offers both', () => {
  expect(parse('restart wroker')).toMatchObject({ meant: ['restart broker', 'restart worker'] });
});

test.each([
  ['control', 'scale up worker to 8', 'write'],
  ['against its direction', 'scale up worker to 4', 'refused'],
])('an order for six workers (%s): "%s"', (_, text, kind) => {
  const context = { knowledge: createKnowledge(), inventory: testCluster(), status: {}, nowMs: 0 };
  expect(parseCommandLine(text, { frontEnd: 'chat', ...context }).kind).toBe(kind);
});
