import { expect, onTestFinished, test } from 'vitest';
import type { HistorySource } from '../../agent/ports.ts';
import { prometheusIntegration } from '../../collectors/prometheus/integration.ts';
import { resourceType } from '../../model/prediction/resource.ts';
import { dayMs } from '../../model/time.ts';
import { createCliTestBench } from './fixture.ts';

async function scan(resources: HistorySource['resources']) {
  const bench = createCliTestBench([
    {
      ...prometheusIntegration,
      checkSelection: async () => null,
      scan: async () => null,
      history: async () => ({ resources }) as HistorySource,
    },
  ]);
  onTestFinished(() => bench.remove());
  const { exitCode, stdout } = await bench.run('scan prometheus=http://server.invalid -o json');
  return { exitCode, ...JSON.parse(stdout) };
}

const certificateExpiringIn =
  (days: number): HistorySource['resources'] =>
  async (nowMs, _signal, emit) => {
    const base = { source: 'prometheus', observedAtMs: nowMs };
    const certificate = { entity: { kind: 'resource', id: 'shop-tls' }, type: resourceType('certificate') } as const;
    emit([
      { ...base, kind: 'inventory', part: {} },
      {
        ...base,
        ...certificate,
        kind: 'resource',
        part: null,
        role: 'expiry',
        used: nowMs + days * dayMs,
        limit: null,
      },
    ]);
    return { ok: true, found: [] };
  };

test.each([
  [-1, 8, ['full']],
  [5, 8, ['notify']],
  [20, 0, ['listed']],
  [200, 0, []],
])('a certificate that expires in %d days gives exit code %d', async (days, exitCode, stages) => {
  expect(await scan(certificateExpiringIn(days))).toMatchObject({
    exitCode,
    resourcesChecked: 1,
    findings: exitCode === 0 ? [] : [{ object: 'resource/shop-tls', fix: expect.stringContaining('Renew') }],
    breaksNext: stages.map((stage) => ({ stage })),
  });
});

test('a server that cannot be read fails the scan with its own advice', async () => {
  expect(await scan(async () => ({ ok: false, why: 'refused', fix: 'start it' }))).toMatchObject({
    exitCode: 1,
    error: { code: 'SCAN_FAILED', message: 'refused', hint: 'start it' },
  });
});
