import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { ApiEndpoint } from '../../../api/endpoint-definition.ts';
import { apiEndpoints } from '../../../api/endpoints.ts';
import { stateFiles } from '../../../config/state-files.ts';
import { builtInIntegrations } from '../../../daemon/integrations.ts';
import { investigationToolNames, investigationTools } from '../../../model/investigation/investigation-tools.ts';
import type { CandidateAction, ProposalResult } from '../../../model/plans/proposal.ts';
import { type CliTestBench, createCliTestBench } from '../../cli/fixture.ts';
import { type DaemonLab, startDaemonLab } from '../../daemon/lab.ts';
import { connectMcpOverHttp, connectMcpOverStdio, documentedMcpArguments, type McpClient } from './client.ts';

/* Runs the official MCP client against a complete daemon on the simulator. */

let bench: CliTestBench;
let lab: DaemonLab;
let answering: NodeJS.Timeout;
afterEach(async () => {
  clearInterval(answering);
  await lab.close();
  await bench.remove();
});

/**
 * Crashes a worker under a policy whose `auto` restart rule covers proposals, but not rule-based plans.
 * @returns the state directory
 */
async function crashWorker(groupsYaml: string): Promise<string> {
  bench = createCliTestBench();
  const rule = `{ id: restart, effect: auto, actions: [instance.restart, instance.start], when: 'plan.origin != "rules"', why: test }`;
  bench.write(
    'policy.yaml',
    `version: 1\nname: lab\ntimezone: UTC\nmode: autonomous\n${groupsYaml}\nrules: [${rule}]\n`,
  );
  let stateDir = '';
  // The twin needs some minutes of load to rehearse on.
  const faults = '[{ at: 5m, kind: instance-crash, target: worker-3 }]';
  bench.write(
    'crash.yaml',
    `{ version: 1, name: crash, duration: 1h, cluster: { preset: stream-small }, faults: ${faults} }`,
  );
  const scenario = join(bench.folder, 'crash.yaml');
  lab = await startDaemonLab(`[{ kind: sim, scenario: ${scenario} }]`, builtInIntegrations, 0, {
    policy: join(bench.folder, 'policy.yaml'),
    prepare: (made) => {
      stateDir = made;
    },
  });
  bench.write(
    'homeostat.yaml',
    `{ version: 1, cluster: { id: lab }, stateDir: ${stateDir}, integrations: [{ kind: sim }] }`,
  );
  await lab.pass(330);
  // Virtual time stays frozen while the client works, so that a slow machine cannot affect the result.
  answering = setInterval(lab.runDue, 5);
  return stateDir;
}

/** Acts as an MCP agent would, using only what the tools return. */
async function investigateAndPropose(mcp: McpClient): Promise<string> {
  const { openIncidents } = await mcp.call<{ openIncidents: { id: string; entity: string }[] }>('status');
  const { id: incident, entity } = openIncidents[0]!;
  const explained = await mcp.call<{ signals: { id: string; entity: string }[] }>('why', { id: incident });
  expect(explained).toMatchObject({
    causes: expect.arrayContaining([expect.objectContaining({ kind: 'instance-crash' })]),
  });
  expect(JSON.stringify(await mcp.call('events', { entity, minutes: 5 }))).toContain('worker-3');
  expect(await mcp.call('logs', { entity })).toHaveProperty('facts');
  const { moves } = await mcp.call<{ moves: CandidateAction[] }>('moves', { incident });
  const { action, target } = moves.find((move) => move.target.endsWith(entity) && move.effect !== 'deny')!;
  const clears = explained.signals.filter((signal) => signal.entity === target).map(({ id }) => id);
  const plan = { incident, steps: [{ action, target }], clears, reason: 'it crashed' };
  const rows = lab.records().length;
  expect(await mcp.call('check_plan', plan)).toMatchObject({
    decisionId: null,
    effect: 'ask',
    rehearsal: { status: 'rehearsed' },
  });
  expect(lab.records()).toHaveLength(rows);
  const proposed = await mcp.call<ProposalResult>('propose_plan', plan);
  expect(proposed).toMatchObject({ effect: 'ask', message: expect.stringContaining('waiting for approval') });
  return proposed.decisionId!;
}

async function approveAndRun(mcp: McpClient, id: string): Promise<void> {
  await lab.pass(10);
  expect(await mcp.call('why', { id })).toMatchObject({ state: 'waiting-approval', actions: [] });
  expect(await bench.run(`approve ${id} --confirm ${id}`)).toMatchObject({ exitCode: 0 });
  await lab.until('its outcome', () => lab.records().some((one) => one.type === 'outcome' && one.decisionId === id));
  expect(await mcp.call('why', { id })).toMatchObject({
    state: 'succeeded',
    approval: { requestedBy: { id: 'token:mcp' }, answers: [{ person: { id: 'token:local', via: 'cli' } }] },
  });
  expect(mcp.errors).toEqual([]);
}

test('over stdio, an MCP agent that the policy does not list proposes, an operator approves, and the plan runs', async () => {
  await crashWorker('people: { oncall: { users: ["token:local"] } }');
  await using mcp = await connectMcpOverStdio(documentedMcpArguments(join(bench.folder, 'homeostat.yaml')));
  const id = await investigateAndPropose(mcp);
  const denied = { incident: 'INC-1', steps: [{ action: 'workload.scale', target: 'workload/worker', value: '+1' }] };
  expect(await mcp.call('propose_plan', denied)).toMatchObject({ effect: 'deny' });
  await approveAndRun(mcp, id);
});

test('over HTTP, the MCP token cannot approve by any route, even as an admin who may approve their own requests', async () => {
  const stateDir = await crashWorker(
    'people: { oncall: { users: ["token:local", "token:mcp"], role: admin } }\napproval: { ownRequest: true }',
  );
  const secret = (await bench.run('mcp --print-token')).stdout.trim();
  const url = `http://127.0.0.1:${lab.port}`;
  await using mcp = await connectMcpOverHttp(url, secret, { versionNegotiation: { mode: 'auto' } });
  const id = await investigateAndPropose(mcp);
  for (const name of investigationToolNames) {
    const input = ['series', 'map', 'logs', 'engine', 'object'].includes(name) ? { entity: 'worker-3' } : {};
    if (investigationTools[name].inspects) await expect(mcp.call(name, input)).rejects.toThrow('scope inspect');
    else expect(await mcp.call(name, input)).toHaveProperty('facts');
  }

  const { planHash } = ((await lab.call(`/v1/decisions/${id}`)) as { plan: { planHash: string } }).plan;
  const post = (path: string, body: object, credentials: Record<string, string>) =>
    fetch(url + path, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json', 'idempotency-key': path, 'homeostat-face': 'cli', ...credentials },
    });
  const signIn = async (given: string) => {
    const response = await post('/page/session', { secret: given }, {});
    const { proof: csrfToken } = (await response.json()) as { proof: string };
    return { cookie: response.headers.getSetCookie()[0]!.split(';')[0]!, 'homeostat-proof': csrfToken };
  };
  const bearer = { authorization: `Bearer ${secret}` };
  const { ticket } = (await (await post('/v1/tickets', {}, bearer)).json()) as { ticket: string };
  const before = lab.records();
  const admitted = new Set<string>();
  // The web UI's forms post to these same routes, with a session in place of the token; its own route is a dry run.
  for (const credentials of [bearer, await signIn(secret), await signIn(ticket)]) {
    for (const [name, { method, path }] of Object.entries<ApiEndpoint>(apiEndpoints)) {
      if (method === 'get') continue;
      const filled = path.replace(':id', path.includes('/incidents/') ? 'INC-0001' : id);
      const response = await post(filled, { answer: 'approve', planHash }, credentials);
      const { code } = (await response.json()) as { code?: string };
      if (name === 'answer') expect(code).toBe('SCOPE_MISSING');
      if (code !== 'SCOPE_MISSING' && code !== 'TOKEN_MISSING') admitted.add(name);
    }
    const steps = [{ action: 'instance.restart', target: 'worker-3' }];
    expect(await (await post('/stories/INC-0001/rehearsal', { steps }, credentials)).json()).toHaveProperty('dialog');
  }
  expect([...admitted].sort()).toEqual([
    'ask',
    'checkChange',
    'checkProposal',
    'mcp',
    'propose',
    'proposeChange',
    'ticket',
  ]);
  expect(lab.records()).toEqual(before);

  // The proposer cannot approve, even if its scopes are widened afterwards.
  const file = stateFiles(stateDir).tokens;
  const original = readFileSync(file, 'utf8');
  const tokens = [...JSON.parse(original).tokens, { id: 'mcp', scopes: ['admin'], secret }];
  writeFileSync(file, JSON.stringify({ version: 1, tokens }));
  const own = await post(`/v1/approvals/${id}/answer`, { answer: 'approve', planHash }, bearer);
  expect(await own.json()).toMatchObject({ code: 'APPROVAL_OWN_REQUEST' });
  writeFileSync(file, original);
  await approveAndRun(mcp, id);
});
