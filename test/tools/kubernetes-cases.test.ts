import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { loadCases } from '../e2e/kubernetes-cases/case.ts';
import { score, summarize } from '../e2e/kubernetes-cases/score.ts';

const fault = { name: 'fault', control: false, mustName: [['OOM', 'out of memory'], ['37Mi']] };
const control = { name: 'ok-control', control: true, mustName: [] };

test.each(loadCases())('$name stays in its namespace, or labels what the runner must delete', (one) => {
  expect(one.control).toBe(one.name.startsWith('ok-'));
  for (const document of parseAllDocuments(readFileSync(join(one.folder, 'manifest.yaml'), 'utf8'))) {
    expect(document.errors).toEqual([]);
    const { kind, metadata } = document.toJS();
    expect(metadata.namespace).toBeUndefined();
    if (/^(PersistentVolume|CustomResourceDefinition)$/.test(kind))
      expect(metadata.labels['cases.example/of']).toMatch(/^\$\{NS\}$/);
  }
});

test('a fault is explained by one spelling of every fact, in the findings or the answer', () => {
  const findings = ['Out of\n  memory'];
  expect(score(fault, { findings, answer: '' })).toMatchObject({ detected: true, missing: ['37Mi'] });
  expect(score(fault, { findings, answer: 'limit 37Mi' })).toMatchObject({ missing: [], explainedWithoutAsk: false });
  expect(score(fault, { findings, answer: `${'x'.repeat(6_000)} 37Mi` }).missing).toEqual(['37Mi']);
});

test('a run passes with 90 % explained and no false alarm', () => {
  const explained = Array(9).fill(score(fault, { findings: ['OOM at 37Mi'], answer: '' }));
  const missed = score(fault, { findings: [], answer: '' });
  expect(summarize([...explained, missed, score(control, { findings: [], answer: '' })]).passed).toBe(true);
  expect(summarize([...explained, missed, missed]).passed).toBe(false);
  expect(summarize([...explained, score(control, { findings: ['down'], answer: '' })]).passed).toBe(false);
});
