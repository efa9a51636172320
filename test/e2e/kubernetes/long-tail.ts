import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'vitest';
import type { ToolFact } from '../../../model/investigation/investigation.ts';
import { connectMcpOverStdio } from '../../api/mcp/client.ts';
import { adminShell } from './cluster.ts';
import { longTailManifest, longTailNamespaces } from './long-tail-faults.ts';
import { repairPolicy } from './repairs.ts';
import { startKubernetesAgent } from './start-agent.ts';

/** The calls with which a language model repaired these faults, each with what it was shown. */
const calls: readonly { tool: string; input: object; shows?: string[]; diff?: object[] }[] = readFileSync(
  join(import.meta.dirname, 'long-tail-calls.jsonl'),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));

export function longTailTests(): void {
  test('the recorded MCP calls still show the evidence, and repair each fault', {
    timeout: 1_200_000,
    retry: 0,
  }, async ({ expect, onTestFinished }) => {
    await adminShell('kubectl apply -f -', longTailManifest);
    onTestFinished(
      async () => void (await adminShell(`kubectl delete ns --wait=false ${longTailNamespaces.join(' ')}`)),
    );
    await using agent = await startKubernetesAgent({ namespaces: longTailNamespaces, kubelets: 'none' }, [], {
      policy: repairPolicy,
    });
    await using mcp = await connectMcpOverStdio(['mcp', '--config', agent.config]);
    // The replay is faster than detection, and only three proposals may be open without an incident.
    const undetected = () =>
      longTailNamespaces.filter(
        (name) => !agent.records('incident').some(({ entity }) => entity.id.includes(`${name}/`)),
      );
    await expect.poll(() => undetected().length, { timeout: 300_000, interval: 3_000 }).toBeLessThanOrEqual(2);
    for (const { tool, input, shows = [], diff } of calls) {
      const unseen = async () => {
        const { facts } = await mcp.call<{ facts: ToolFact[] }>(tool, input);
        return shows.filter((one) => !facts.some(({ id, text }) => id === one || text.includes(one)));
      };
      if (diff) expect(await mcp.call(tool, input)).toMatchObject({ effect: 'ask', diff });
      else await expect.poll(unseen, { timeout: 120_000, interval: 3_000 }).toEqual([]);
    }
    expect(agent.changes()).toEqual([]);
    const plans = agent.records('plan').filter(({ proposal }) => proposal);
    expect(plans).toHaveLength(longTailNamespaces.length);
    for (const { decisionId: id, planHash } of plans)
      expect(await agent.cli('approve', id, '--confirm', id, '--plan', planHash)).toMatchObject({ code: 0 });
    for (const { decisionId } of plans)
      expect(await agent.untilRecord('outcome', 600_000, (one) => one.decisionId === decisionId)).toMatchObject({
        result: 'succeeded',
      });
    for (const namespace of longTailNamespaces)
      await adminShell(`kubectl -n ${namespace} rollout status --timeout=60s deployments`);
  });
}
