import { expect, test } from 'vitest';
import { readApplications } from '../../../agent/analyze/slis/read-applications.ts';
import { sliSettingsOf, slisSchema } from '../../../config/sli.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Observation } from '../../../model/observation.ts';
import { type ActivitySetup, watchActivity } from '../../fixtures/task-stack/logged-activity.ts';
import { presetPolicy } from '../../fixtures/task-stack/night.ts';

/** Beside its other work, the API gets one upload with every second poll. */
function watch(setup: ActivitySetup = {}) {
  const uploads = { status: (): number | null => 201 };
  let polls = 0;
  const watched = watchActivity({
    tamper: (source, sent, observedAtMs) => {
      const status = source === 'docker' && polls++ % 2 === 0 ? uploads.status() : null;
      const text = `10.0.0.9 - - [07/Jan/2026:12:00:00 +0000] "POST /files/${polls}?key=hunter2 HTTP/1.1" ${status} 12 "-" "app"`;
      const entity = { kind: 'instance', id: 'api-1' } as const;
      const line: Observation = { kind: 'log', source, observedAtMs, severity: 'unknown', text, entity };
      return status === null ? sent : [...sent, line];
    },
    ...setup,
  });
  const state = () => readApplications(watched.shell.agent.monitor, watched.kernel.nowMs())[0]?.state;
  return Object.assign(watched.run(240), { uploads, state });
}

type Watched = ReturnType<typeof watch>;
const isPaged = ({ records }: Watched) => records.some(({ type }) => type === 'call');
const versionOf = ({ stack }: Watched) => stack.instances.get('api-1')?.version;

test('a failing route pages, and its incident outlasts a pause and a restart of the agent, until the route succeeds', () => {
  const watched = watch();
  watched.uploads.status = () => 413;
  expect([isPaged(watched.run(120)), watched.state(), watched.summary().incidents]).toEqual([true, 'bad', ['open']]);
  const signal = watched.records.find((record) => record.type === 'signal' && record.kind === 'bad-work');
  expect(signal?.type === 'signal' && renderStatement(signal.explanation)).toContain('POST /files/:id fails with 413');
  expect(JSON.stringify(signal)).not.toContain('hunter2');
  expect(JSON.stringify(watched.pages[0])).toContain('POST /files/:id fails with 413');
  watched.uploads.status = () => null;
  expect([watched.run(400).state(), watched.summary().incidents]).toEqual(['bad', ['open']]);
  watched.crashAgent();
  expect([watched.run(400).state(), watched.summary().incidents]).toEqual(['bad', ['open']]);
  watched.uploads.status = () => 201;
  expect([watched.run(200).state(), watched.summary().incidents]).toEqual(['good', ['recovered']]);
});

test('a route whose incident an operator has accepted is forgotten', () => {
  const watched = watch();
  watched.uploads.status = () => 410;
  watched.run(120);
  const command = { type: 'accept', incidentId: 'INC-0001', why: 'the route is retired' } as const;
  watched.shell.submit({ idempotencyKey: 'a', person: { id: 'token:local', via: 'cli' }, command }, () => {});
  expect([watched.run(200).state(), watched.summary().incidents]).toEqual(['good', ['accepted']]);
});

test('a pause of one route opens nothing', () => {
  const watched = watch();
  watched.uploads.status = () => null;
  expect([watched.run(400).state(), watched.summary().incidents]).toEqual(['good', []]);
});

test.each([
  ['succeeds', 201, ['succeeded']],
  ['still fails', 413, ['failed']],
])('an approved undo is judged by the route, which %s afterwards', (_, after, outcomes) => {
  const watched = watch({ policy: presetPolicy('ask@2'), approvesAfterMs: 20_000 });
  watched.stack.deploy('api', 'v2');
  watched.uploads.status = () => (versionOf(watched) === 'v2' ? 413 : watched.actions.length > 0 ? after : 201);
  for (let waitedS = 0; waitedS < 1_200 && watched.summary().outcomes.length === 0; waitedS += 30) watched.run(30);
  expect(watched.summary().outcomes).toEqual(outcomes);
  if (after === 201)
    expect(watched.records.find(({ type }) => type === 'outcome')).toMatchObject({ verifiedBy: 'work' });
});

test('an undo is not confirmed, and not taken back, if nobody calls the route afterwards', () => {
  const watched = watch({ policy: presetPolicy('ask@2'), approvesAfterMs: 20_000 });
  watched.stack.deploy('api', 'v2');
  watched.uploads.status = () => (versionOf(watched) === 'v2' ? 413 : null);
  for (let waitedS = 0; waitedS < 1_200 && watched.summary().outcomes.length === 0; waitedS += 30) watched.run(30);
  const { outcomes, incidents } = watched.run(30).summary();
  expect([outcomes, incidents]).toEqual([['inconclusive'], ['open']]);
  expect(versionOf(watched)).not.toBe('v2');
});

test('a failing route proves no harm to the guard, even in a trusted log', () => {
  const sliSettings = sliSettingsOf(slisSchema.parse([{ workload: 'api', name: 'access-log', trusted: true }]));
  const watched = watch({ policy: presetPolicy('autonomous@2'), sliSettings });
  watched.stack.deploy('api', 'v2');
  watched.uploads.status = () => 403;
  expect([isPaged(watched.run(400)), watched.actions]).toEqual([true, []]);
  const trusts = watched.records.flatMap((record) => (record.type === 'plan' ? record.trust : []));
  expect(new Set(trusts)).toEqual(new Set(['pushed']));
});
