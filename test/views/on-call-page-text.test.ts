import { expect, test } from 'vitest';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { ingestObservations } from '../../agent/monitor/ingest.ts';
import { createMonitor } from '../../agent/monitor/monitor.ts';
import type { Diagnosis } from '../../model/incident.ts';
import type { Observation } from '../../model/observation.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { onCallPageText } from '../../views/on-call-page-text.ts';
import { workerInstance } from '../agent/analyze/detectors/analysis-harness.ts';
import { incident } from './records.ts';

const entity = { kind: 'instance', id: 'worker-3' } as const;
const why = 'worker-3: restarted 4 times in 2 min; last exit code 1, 1, 1';
const cause = { kind: 'crash-loop', entity, confidence: 0.95 } as const;
const diagnosis: Diagnosis = {
  type: 'diagnosis',
  incidentId: 'INC-1',
  atMs: 1_000,
  causes: [
    { ...cause, evidenceFor: [{ id: 'E1', signalId: null, text: verbatimStatement(why) }], evidenceAgainst: [] },
  ],
  notSeen: [],
  abstained: null,
  model: 'rules',
};

test('a page includes the cause, the exit codes and the last log lines, with secrets redacted', () => {
  const monitor = createMonitor({ clusterId: 'test' });
  const line = (text: string): Observation => ({
    kind: 'log',
    source: 'engine',
    observedAtMs: 1_000,
    entity,
    severity: 'error',
    text,
  });
  const part = { instances: [workerInstance('worker-3')] };
  const lines = ['old', ...Array.from({ length: 4 }, (_, i) => `try ${i}`), 'no database at password=hunter2'].map(
    line,
  );
  ingestObservations(monitor, 1_000, [{ kind: 'inventory', source: 'engine', observedAtMs: 1_000, part }, ...lines]);
  const knowledge = createKnowledge();
  knowledge.incidents.set('INC-1', { ...incident, id: 'INC-1', atMs: 1_000, decisionIds: [] });
  knowledge.diagnoses.set('INC-1', diagnosis);
  knowledge.decisions.set('D-1', { plan: { atMs: 0, incidentId: 'INC-1', cause, steps: [] } } as never);
  expect(onCallPageText({ knowledge, monitor }, 'D-1').split('\n')).toEqual([
    'Impact: not known, since no work is counted',
    'Cause: worker-3 was in a crash loop (since 10:00:01 UTC)',
    `Evidence: ${why}`,
    'To do: Look first at the state and the log of worker-3.',
    'Details: homeostat incident show INC-1',
    'More evidence:',
    'last log lines of worker-3:',
    ...['> try 0', '> try 1', '> try 2', '> try 3'],
    '> no database at password=[secret]',
  ]);
  expect(onCallPageText({ knowledge, monitor }, 'D-2')).toBe('');
});

test('a page explains the present cause, if the diagnosis has dropped the one that it was planned for', () => {
  const knowledge = createKnowledge();
  knowledge.incidents.set('INC-1', { ...incident, id: 'INC-1', atMs: 1_000, decisionIds: [] });
  knowledge.diagnoses.set('INC-1', diagnosis);
  const plan = { incidentId: 'INC-1', cause: { ...cause, kind: 'consumer-stall' }, steps: [] };
  knowledge.decisions.set('D-1', { plan } as never);
  expect(onCallPageText({ knowledge, monitor: createMonitor({ clusterId: 'test' }) }, 'D-1')).toContain(why);
});
