import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import { afterAll, expect, test, vi } from 'vitest';
import { parseConfig } from '../../config/config.ts';
import { packageRoot } from '../../daemon/agent-files.ts';
import { explainFindings } from '../../daemon/explain-findings.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { startDaemon } from '../../daemon/main.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { untriggeredPlaybooks } from '../campaign/proposal-run.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import { serveModel } from '../fixtures/models/model-server.ts';
import { scriptOfTurns, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { startEntryIn } from './drafting.ts';
import { simAgentFiles } from './simulated.ts';

const bench = createCliTestBench();
const server = await startStreamingOpenAi();
afterAll(async () => {
  server.close();
  await bench.remove();
});

const cause = 'The licence ran out';

function configure(more = '') {
  const text = `
version: 1
cluster: { id: lab }
policy: ${join(packageRoot(), 'sim/policy.yaml')}
integrations: [{ kind: sim, scenario: crash.yaml }]
llm: { baseUrl: "${server.baseUrl}", model: fake, plans: true, planTimeout: 10m, investigate: always }
api: { port: 2 }
${more}`;
  bench.write('homeostat.yaml', text);
  bench.write(
    'crash.yaml',
    '{ version: 1, name: c, duration: 1h, cluster: { preset: stream-small }, faults: [{ at: 1m, kind: instance-crash, target: worker-3 }] }',
  );
  const parsed = parseConfig(text.replace('port: 2', 'port: 0'), join(bench.folder, 'homeostat.yaml'), {
    kinds: builtInIntegrations,
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.config;
}

test('the findings reach the operator and the pager, and no anonymous reader', async () => {
  server.setScript(({ messages }) => ({
    says: {
      harmed: true,
      cause,
      lines: [1],
      fix: 'Renew it',
      choices: ['STEPS'],
      steps: [{ kind: 'menu', purpose: 'Starts it.', entry: startEntryIn(messages) }],
    },
  }));
  const pager = await serveModel(() => ({ body: {} }));
  const config = configure(`notify: { webhook: { url: "${pager.origin}" } }`);
  const wall = new SimulationKernel(Date.UTC(2020, 5, 3, 12));
  const options = { config, logger: pino({ level: 'silent' }), integrations: builtInIntegrations };
  const daemon = await startDaemon({
    ...simAgentFiles,
    ...untriggeredPlaybooks,
    ...options,
    time: { clock: wall, timer: wall },
  });
  const shown = async (line: string) => (await bench.run(line)).stdout;
  try {
    wall.runUntilMs(wall.nowMs() + 80_000);
    await vi.waitFor(
      async () => {
        wall.runUntilMs(wall.nowMs() + 1_000);
        expect(await shown('incident show 1')).toContain(cause);
      },
      { timeout: 60_000, interval: 200 },
    );
    await vi.waitFor(() => {
      wall.runUntilMs(wall.nowMs() + 1_000);
      expect(JSON.stringify(pager.requests)).toMatch(/licence ran out.*homeostat approve INC-0001/);
    }, 60_000);
    for (const line of ['status', 'approvals', 'why D-1', 'report INC-1', 'report INC-1 --format html'])
      expect(await shown(line), line).toContain(cause);
    const { tokens } = JSON.parse(readFileSync(join(config.stateDir, 'tokens.json'), 'utf8'));
    const home = await fetch(`http://127.0.0.1:${daemon.port}/`, {
      headers: { authorization: `Bearer ${tokens[0].secret}` },
    });
    expect(await home.text()).toContain(cause);
    const story = await fetch(`http://127.0.0.1:${daemon.port}/stories/INC-0001`, {
      headers: { authorization: `Bearer ${tokens[0].secret}` },
    });
    expect((await story.text()).split('</h1>')[1]?.split('</p>')[0]).toContain(cause);
    expect(await shown('incident show 1')).toMatch(new RegExp(`^Cause +the model says .*${cause}`, 'm'));
    expect(await shown('incident show 1')).not.toContain('crashed');
    expect(await shown('incident show 1 --all')).toContain('DIAGNOSIS');
    for (const path of ['/', '/v1/incidents/INC-0001', '/v1/status', '/v1/approvals', '/stories/INC-0001']) {
      const response = await fetch(`http://127.0.0.1:${daemon.port}${path}`);
      expect([response.status, (await response.text()).includes(cause)], path).toEqual([200, false]);
    }
  } finally {
    await daemon.close();
  }
  const { investigation } = JSON.parse(await shown('incident show 1 -o json'));
  expect(investigation).toMatchObject({ cause, evidence: [expect.any(String)], nextSteps: ['Renew it'] });
});

test('a scan explains the hard findings of one workload once, without a daemon', async () => {
  server.setScript(scriptOfTurns({ says: { harmed: true, cause, lines: [1], choices: [] } }));
  const finding: Condition = {
    type: 'errors-logged',
    key: 'a',
    entity: { kind: 'workload', id: 'worker' },
    explains: [],
    object: { kind: 'Service', namespace: null, name: 'worker' },
    reason: null,
    summary: verbatimStatement('worker logs errors'),
    evidence: [],
    confidence: 0.7,
  };
  const findings = [finding, { ...finding, key: 'b' }, { ...finding, advisory: true as const }];
  const onProgress = vi.fn();
  const { investigations, tokens } = await explainFindings({
    config: configure(),
    integrations: builtInIntegrations,
    findings,
    onProgress,
  });
  expect(investigations).toMatchObject([{ cause, tokens }, { cause }, null]);
  expect(server.requests).toHaveLength(1);
  expect(JSON.stringify(server.requests)).toContain('worker-3');
  expect(JSON.stringify(server.requests)).toMatch(/does not know when the fault began.*worker: \d of \d ready/);
  expect(onProgress).toHaveBeenLastCalledWith(expect.objectContaining({ done: 1, total: 1, tokens }));
});
