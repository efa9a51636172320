import { expect, test } from 'vitest';
import type { Fault } from '../../../bench/faults/injectors.ts';
import { claimOn } from '../../../bench/faults/risks/claims.ts';
import type { RiskReport } from '../../../model/simulation/risk.ts';

const played = (fault: string, target: string, alike: string[] = []) => ({ fault, target, alike });
const report = {
  risks: [played('instance-hang', 'api-1')],
  unknown: [played('bad-deploy', 'api'), played('any', 'flower')],
  holds: [played('instance-crash', 'api-1'), played('instance-crash', 'web-2', ['web-1'])],
  headroom: [],
} as unknown as RiskReport;

test.each<[Fault['injector'], string, string]>([
  ['freeze', 'api', 'harmful'],
  ['bad-image', 'api', 'unknown'],
  ['delete-object', 'api', 'harmless'],
  ['reported', 'api', 'notPlayed'],
  ['reported', 'flower', 'unknown'],
  ['reported', 'web', 'harmless'],
  ['freeze', 'unlisted', 'notPlayed'],
  ['surge', 'api', 'unknown'],
])('%s on %s counts as %s', (injector, service, claim) => {
  const captured = { workloadId: service, instanceIds: [`${service}-1`] };
  expect(claimOn(report, { injector, service, detail: '' }, captured)).toBe(claim);
});
