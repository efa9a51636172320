import { expect, test } from 'vitest';
import { createAnalysis } from '../../agent/analyze/analysis-state.ts';
import { keepLogExample, type LogExample } from '../../agent/analyze/detectors/log-examples.ts';
import { createKnowledge } from '../../agent/knowledge/knowledge.ts';
import type { InventorySources } from '../../agent/monitor/owners.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Diagnosis, Incident } from '../../model/incident.ts';
import type { LogLine } from '../../model/observation.ts';
import { ownerReadAccess } from '../../views/investigation.ts';
import { newLogLinesOf } from '../../views/new-log-lines.ts';
import { AnalysisHarness, startMs, workerInstance } from '../agent/analyze/detectors/analysis-harness.ts';

const instance = (id: string): EntityRef => ({ kind: 'instance', id });

/** `worker-1` has the symptom and `mailer` is the culprit. All have logged one kind of line for five minutes. */
function incidentAfterBaseline() {
  const harness = new AnalysisHarness(['worker-1', 'worker-2']);
  const routine = () => ['worker-1', 'mailer', 'other'].map((id) => harness.line(id, 'processed batch 7'));
  for (let i = 0; i < 30; i++) harness.tick(routine(), 10_000);
  const knowledge = createKnowledge();
  const incident = { id: 'INC-0001', entity: instance('worker-1'), openedAtMs: startMs + 300_000, resolvedAtMs: null };
  knowledge.incidents.set('INC-0001', { ...incident, signalIds: [] } as unknown as Incident);
  knowledge.diagnoses.set('INC-0001', { causes: [{ entity: instance('mailer') }] } as unknown as Diagnosis);
  const sources = { knowledge, monitor: harness.monitor, analysis: harness.analysis, pushed: createAnalysis() };
  return {
    harness,
    knowledge,
    log: (id: string, text: string, severity?: LogLine['severity']) => harness.tick([harness.line(id, text, severity)]),
    quoted: (reader = ownerReadAccess) => newLogLinesOf(sources, 'INC-0001', reader).map(({ text }) => text),
  };
}

test('the culprit is quoted first, errors before earlier lines, each template once, whatever its level', () => {
  const { log, quoted } = incidentAfterBaseline();
  log('worker-2', 'gave up on the mail after 3 tries', 'error');
  log('other', 'this has nothing to do with it', 'error');
  log('mailer', 'pool size is 1', 'debug');
  log('mailer', 'pool size is 2', 'debug');
  log('mailer', 'processed batch 8');
  log('mailer', 'reloading');
  log('mailer', 'waiting for a free connection to the relay');
  log('mailer', 'relay refused', 'error');
  expect(quoted()).toEqual(['relay refused', 'pool size is 1', 'reloading', 'gave up on the mail after 3 tries']);
  expect(quoted({ id: 'team', mayRead: (entity) => entity?.id === 'worker' })).toEqual([
    'gave up on the mail after 3 tries',
  ]);
});

test('a line is kept redacted and bounded, and shown without terminal codes', () => {
  const { harness, log, quoted } = incidentAfterBaseline();
  log('mailer', `\u001b[2J\nsmtp://ann:hunter2@relay ${'and on '.repeat(999)}`);
  const [text = ''] = quoted();
  expect(text).toMatch(/^smtp:/);
  expect(text.length).toBeLessThan(320);
  expect(JSON.stringify([...harness.analysis.logs.byKey.values()])).not.toContain('hunter2');
});

test('a flood of new templates displaces neither the first lines nor a later error', () => {
  const { harness, log, quoted } = incidentAfterBaseline();
  log('mailer', 'reloading');
  for (let words = 2; words < 40; words++)
    log('mailer', `${'qwertyuiopasdfghjklzxcvbnm'[words % 26]}oo `.repeat(words));
  log('mailer', 'relay refused', 'error');
  expect(quoted().slice(0, 2)).toEqual(['relay refused', 'reloading']);
  expect(harness.analysis.logs.byKey.get('instance/mailer')?.examples).toHaveLength(20);
});

test.each([{ openedAtMs: startMs + 1_000_000 }, { resolvedAtMs: startMs + 300_000 }])(
  'a line from long before or from after an incident is not quoted: %j',
  (times) => {
    const { knowledge, log, quoted } = incidentAfterBaseline();
    log('mailer', 'reloading');
    knowledge.incidents.set('INC-0001', { ...knowledge.incidents.get('INC-0001'), ...times } as Incident);
    expect(quoted()).toEqual([]);
  },
);

test('a long stack trace keeps both of its ends', () => {
  const { log, quoted } = incidentAfterBaseline();
  log('mailer', `Traceback ${'in a frame '.repeat(60)}KeyError: relay`, 'error');
  expect(quoted()).toEqual([expect.stringMatching(/^Traceback.*….*KeyError: relay$/)]);
});

test.each([
  [2, ['syntax error near [ip]']],
  [0, []],
  [137, []],
])('without a new line, an instance that exited with code %i is quoted as %j', (code, lines) => {
  const { harness, knowledge, log, quoted } = incidentAfterBaseline();
  log('worker-1', 'syntax error near 10.1.2.3');
  log('worker-1', 'bye');
  const openedAtMs = startMs + 1_000_000;
  knowledge.incidents.set('INC-0001', { ...knowledge.incidents.get('INC-0001'), openedAtMs } as Incident);
  const exits = [{ atMs: startMs + 303_000, code, reason: 'exited' }] as const;
  const part = { instances: [{ ...workerInstance('worker-1'), state: 'stopped', exits } as const] };
  harness.tick([{ kind: 'inventory', source: 'engine', observedAtMs: startMs + 303_000, part }]);
  expect(quoted()).toEqual(lines);
  expect(quoted({ id: 'team', mayRead: () => false })).toEqual([]);
});

test('the address of one instance becomes its name, and any other stays redacted', () => {
  const addresses = Object.entries({ db: '10.0.0.1', a: '10.0.0.2', b: '10.0.0.2' });
  const part = {
    instances: addresses.map(([id]) => workerInstance(id)),
    identities: addresses.map(([id, address]) => ({ entity: instance(id), attributes: { 'server.address': address } })),
  };
  const sources = {
    integrations: [{ name: 'engine', trust: 'engine', owns: ['instance'] }],
    parts: new Map([['engine', { part }]]),
  };
  const example = 'tried 10.0.0.1:5432, 10.0.0.2 and 10.0.0.11';
  const tally = { entity: instance('a'), handle: 1, lines: 1, errors: 1, orders: 0, example };
  const kept: LogExample[] = [];
  keepLogExample(kept, tally, startMs, 0, sources as unknown as InventorySources);
  expect(kept).toMatchObject([{ text: 'tried [db]:5432, [ip] and [ip]' }]);
});

test('a line that stopped before an earlier incident ended is not quoted, but one that has come back is', () => {
  const { knowledge, log, quoted } = incidentAfterBaseline();
  log('mailer', 'integer out of range', 'error');
  log('mailer', 'the relay has refused the connection', 'error');
  const present = knowledge.incidents.get('INC-0001')!;
  knowledge.incidents.set('INC-0002', { ...present, id: 'INC-0002', resolvedAtMs: startMs + 330_000 });
  knowledge.incidents.set('INC-0001', { ...present, openedAtMs: startMs + 360_000 });
  for (let second = 0; second < 60; second += 1) log('mailer', 'processed batch 8');
  log('mailer', 'the relay has refused the connection', 'error');
  expect(quoted()).toEqual(['the relay has refused the connection']);
});
