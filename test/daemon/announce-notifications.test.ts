import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packageRoot } from '../../daemon/agent-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { startPager } from '../servers/pager.ts';
import { startDaemonLab } from './lab.ts';

test.each([
  ['no receiver', false],
  ['a receiver', true],
])('the log has each notification once, with %s', async (_, hasReceiver) => {
  const pager = await startPager();
  onTestFinished(pager.close);
  const notify = JSON.stringify(hasReceiver ? { webhook: { url: pager.url } } : {});
  const policy = join(packageRoot(), 'examples/simulated-cluster/policy.yaml');
  const sim = `[{ kind: sim, scenario: ${join(import.meta.dirname, 'hung-brokers.yaml')} }]`;
  const lab = await startDaemonLab(sim, builtInIntegrations, 0, { notify, policy });
  onTestFinished(lab.close);
  const journaled = () => lab.records().filter((record) => record.type === 'notification');
  await lab.until('the page', () => journaled().some(({ kind }) => kind === 'page'));
  if (hasReceiver) await lab.until('its delivery', () => journaled().some(({ deliveries }) => deliveries[0]?.attempts));
  const once = [...new Map(journaled().map((one) => [one.id, one])).values()];
  expect(lab.announced).toMatchObject(
    once.map(({ kind, note }) => ({ notification: kind, msg: note.title, text: note.text })),
  );
});
