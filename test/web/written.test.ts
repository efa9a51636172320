import { expect, onTestFinished, test } from 'vitest';
import type { ApiToken } from '../../api/tokens.ts';
import { exactHtml } from '../../views/html/html.ts';
import { endedBy } from '../agent/knowledge/ended-incident.ts';
import { fakeAgent, serveApi } from '../api/fixture.ts';
import { action, approved } from '../views/records.ts';
import { commandStep, script, writtenHash, writtenPlan, writtenRecords } from '../views/written-records.ts';

test('the card and its dialog have the exact command before any way to approve, as has the API', async () => {
  const api = await serveApi({ agent: fakeAgent(writtenRecords()) });
  onTestFinished(() => api.close());
  const page = (await (await api.get('/plans/D-1')).text()).replaceAll('<i> </i>', ' ');
  const [card, dialog] = page.slice(page.indexOf('<article')).split('<template');
  const code = `${exactHtml(script).markup}</code>`;
  expect(code).toContain("UPDATE  jobs SET note = '&lt;b&gt;&amp;amp;&lt;/b&gt; *5 min*");
  expect(card!.split('<button')[0]).toContain(code);
  expect(dialog!.split('<input')[0]).toContain(code);
  expect(dialog).toContain(`value="${writtenHash}"`);
  const { approvals } = (await (await api.get('/v1/approvals')).json()) as { approvals: unknown };
  expect(approvals).toMatchObject([{ card: { written: expect.arrayContaining([{ kind: 'command', text: script }]) } }]);
});

test.each(['/v1/decisions/D-1', '/v1/incidents/INC-0001'])(
  '%s has the output only for who may inspect',
  async (path) => {
    const ran = { ...action, stepId: 'step-1', spec: commandStep(), evidence: { text: ['a customer’s row'] } };
    const agent = fakeAgent([
      ...writtenRecords(writtenPlan(undefined, { cause: 'It logs a customer’s row' })),
      { ...approved, planHash: writtenHash },
      ran,
    ]);
    const scopes = { viewer: ['read'], reader: ['read', 'logs'], inspector: ['read', 'logs', 'inspect'] } as const;
    const tokens = Object.entries(scopes).map(
      ([name, own]): ApiToken => ({ id: name, secret: name.padEnd(43, 'x'), scopes: [...own] }),
    );
    const api = await serveApi({ agent, tokens });
    onTestFinished(() => api.close());
    const sees = async ({ secret }: ApiToken) => {
      const response = await api.get(path, { authorization: `Bearer ${secret}` });
      expect(response.status).toBe(200);
      return (await response.text()).includes('a customer’s row');
    };
    expect(await Promise.all(tokens.map(sees))).toEqual([false, false, true]);
  },
);

test('a repair that counted work confirmed has a button that queues it for review, and no other has', async () => {
  const unconfirmed = { outcome: { verifiedBy: 'readiness' } } as const;
  const agent = fakeAgent([...endedBy(1, [commandStep()]), ...endedBy(2, [commandStep()], unconfirmed)]);
  const api = await serveApi({ agent });
  onTestFinished(() => api.close());
  const pageOf = async (id: string) => (await api.get(`/stories/${id}`)).text();
  expect(await pageOf('INC-0001')).toContain('action="/v1/incidents/INC-0001/keep"');
  expect(await pageOf('INC-0002')).not.toContain('/keep"');
  const response = await api.post('/v1/incidents/INC-0001/keep', {}, { 'idempotency-key': crypto.randomUUID() });
  expect(response.status).toBe(200);
  expect(agent.submitted).toMatchObject([{ command: { type: 'keep', incidentId: 'INC-0001' } }]);
});
