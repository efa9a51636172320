import { expect, test } from 'vitest';
import { livePolicyScope } from '../../../agent/guard/policy-analysis/matrix.ts';
import { lintPolicy } from '../../../agent/policy/policy-reader.ts';
import { policyMatrixView } from '../../../views/policy-matrix.ts';
import { unattendedSections } from '../../../views/reporting/unattended.ts';
import { serviceOutlookEntries } from '../../../views/service-outlook-text.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import { policyOf } from './fixture.ts';

test('the matrix says for each service what runs alone, and why the rest asks', () => {
  const scope = livePolicyScope(new Night({ countsWork: false, without: /^tax / }).watched.shell.agent);
  const { services = [], cells = [] } = scope ? policyMatrixView(scope, null, 0) : {};
  const alone = 'Alone: start what crashed (once the fault is proven).';
  expect(serviceOutlookEntries(services)).toEqual([
    { services: 'api, nginx, worker', lines: [expect.stringMatching(/^Alone: start.*restart.*undo.*add/)] },
    { services: 'db', lines: [alone, expect.stringMatching(/^Asks: restart.*undo.*add.*data store/)] },
    { services: 'redis', lines: [alone, expect.stringContaining('data store')] },
    { services: 'tax', lines: [alone, expect.stringContaining('protocol that is not known')] },
  ]);
  expect(cells.find(({ target, action }) => target === 'db' && action === 'workload.rollback')?.effect).toBe('ask');
});

test.each(['ask@2', 'observe@2'])('under %s, the report lists only what would have run alone', (preset) => {
  const night = new Night({ policy: presetPolicy(preset) });
  night.exit('worker-2');
  night.run(60).exit('nginx-1', { code: 143 });
  const report = JSON.stringify(unattendedSections(night.run(60).watched.shell.agent.knowledge, 0));
  expect(report).toMatch(/autonomous@2.*worker-2/);
  expect(report).not.toContain('nginx');
});

test.each([
  ['guarded@2', 'mode: autonomous', 'mine', ['POLICY_NEVER_DECIDES']],
  ['guarded@2', '', 'routine', []],
  ['ask@2', '', 'routine', ['POLICY_NEVER_ACTS']],
  ['ask@2', 'mode: guarded', 'routine', []],
  ['autonomous@1', '', 'mine', ['POLICY_NEVER_ACTS']],
  ['autonomous@1', 'mode: propose', 'routine', []],
])('lint of an auto rule under %s with "%s" and the id %s', (preset, mode, id, codes) => {
  const rules = `rules: [{ id: ${id}, effect: auto, actions: [instance.restart], why: Nobody is awake. }]`;
  expect(lintPolicy(policyOf(presetPolicy(preset, `${mode}\n${rules}`)), 'p').map(({ code }) => code)).toEqual(codes);
});
