import { expect, test } from 'vitest';
import { mcpDecisionSummary } from '../../api/mcp/briefs.ts';
import { callTool } from '../../investigate/tools/call-tool.ts';
import { toolsForModel } from '../../model/investigation/investigation-tools.ts';
import { decisionView } from '../../views/decision.ts';
import { screensOf } from '../fixtures/task-stack/screens.ts';
import { type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';
import { adminReader } from './fixture.ts';

const name = 'payroll';

function afterBadRelease(setup: StackSetup): WatchedStack {
  const tamper: StackSetup['tamper'] = (_, sent) =>
    sent.map((item) => (item.kind === 'work' ? { ...item, measure: { ...item.measure, name } } : item));
  const watched = new WatchedStack({ countsWork: true, tamper, ...setup }).run(140);
  watched.stack.deploy('api', 'failing');
  return watched;
}

test('a model reads that work fails, but not the name of the SLI', async () => {
  const watched = afterBadRelease({ approvesAfterMs: 9e6 }).run(120);
  const { agent } = screensOf(watched);
  const { signals } = watched.shell.agent.knowledge;
  expect([...signals.keys()].join()).toContain(name);
  const caller = { reader: adminReader, by: 'model', language: 'en', isDetailed: true } as const;
  const calls = toolsForModel({ isDetailed: true, mayInspect: false }).flatMap((tool) => [
    { tool, entity: 'workload/api' },
    { tool, incident: 'INC-0001' },
  ]);
  const results = JSON.stringify(await Promise.all(calls.map((call) => callTool({ agent }, call, caller))));
  expect(results).toContain('bad-work');
  expect(results).not.toContain(name);
});

test('an MCP client reads the counts of an outcome, but not the name of the SLI', () => {
  const view = decisionView(afterBadRelease({}).run(400).shell.agent.knowledge, 'D-1');
  expect(view?.outcome?.work?.[0]?.id).toContain(name);
  const sent = JSON.stringify(view && mcpDecisionSummary(view));
  expect(sent).toContain('requests good');
  expect(sent).not.toContain(name);
});
