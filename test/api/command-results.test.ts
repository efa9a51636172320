import { expect, onTestFinished, test } from 'vitest';
import { commandRows } from '../../views/command-results.ts';
import { Shop, workload } from '../agent/plan/brief/shop.ts';
import { fakeAgent, serveApi } from './fixture.ts';

test.each([
  ['read', null],
  ['inspect', ['sh: squeue: not found']],
] as const)('GET /v1/commands shows a token with the scope %s the output %j', async (scope, lines) => {
  const { monitor } = new Shop().see({
    ...{ kind: 'command', list: 'probes', name: 'job', purpose: 'a job', entity: workload('api'), startedAtMs: 0 },
    ...{ result: 'missing', lines: ['sh: squeue: not found'] },
  });
  const secret = 'a'.repeat(32);
  const api = await serveApi({
    agent: { ...fakeAgent(), commandResults: (mayInspect) => commandRows(monitor, mayInspect) },
    tokens: [{ id: 'reader', scopes: ['read', scope], secret }],
  });
  onTestFinished(() => api.close());
  const response = await api.get('/v1/commands', { authorization: `Bearer ${secret}` });
  expect(await response.json()).toMatchObject({
    commands: [{ name: 'job', result: 'missing', isSuspect: true, lines }],
  });
});
