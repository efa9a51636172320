import { copyFileSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stateFiles } from '../../config/state-files.ts';
import { packageRoot } from '../../daemon/agent-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { pagerDutyAlertsOf, startPager } from '../servers/pager.ts';
import { until } from '../servers/until.ts';
import { startDaemonLab } from './lab.ts';

test('a page whose journal rows were lost is resolved by the next process', async () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'homeostat-pages-'));
  const pager = await startPager();
  onTestFinished(pager.close);
  const routingKeyFile = join(scratch.path, 'key');
  writeFileSync(routingKeyFile, 'routing', { mode: 0o600 });
  const notify = JSON.stringify({ pagerduty: { routingKeyFile, eventsUrl: pager.url, apiUrl: pager.url } });
  const policy = join(packageRoot(), 'examples/simulated-cluster/policy.yaml');
  const start = async (sim: string, prepare: (stateDir: string) => void) => {
    const lab = await startDaemonLab(`[{ kind: sim, ${sim} }]`, builtInIntegrations, 0, { notify, policy, prepare });
    onTestFinished(lab.close);
    return lab;
  };
  let pages = '';
  const first = await start(`scenario: ${join(import.meta.dirname, 'hung-brokers.yaml')}`, (stateDir) => {
    pages = stateFiles(stateDir).pages;
  });
  await first.until('the page', () => first.records().some(({ type }) => type === 'call'));
  await first.pass(2);
  expect(pagerDutyAlertsOf(pager.calls).open).toHaveLength(1);
  const second = await start('', (stateDir) => {
    mkdirSync(stateDir, { recursive: true, mode: 0o700 });
    copyFileSync(pages, stateFiles(stateDir).pages);
  });
  await second.pass(130);
  await until('the resolve', () => pagerDutyAlertsOf(pager.calls).open.length === 0);
  expect(pagerDutyAlertsOf(pager.calls).opened).toHaveLength(1);
});
