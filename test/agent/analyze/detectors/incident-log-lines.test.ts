import { expect, test } from 'vitest';
import { logLinesOfIncident } from '../../../../agent/analyze/detectors/incident-log-lines.ts';
import { createKnowledge } from '../../../../agent/knowledge/knowledge.ts';
import { createMonitor } from '../../../../agent/monitor/monitor.ts';
import { incident, inventory } from '../../../views/records.ts';

const entity = { kind: 'workload', id: inventory.workloads[0]!.id } as const;

/** The quoted lines, if a workload without a baseline logs a text at these seconds after the incident opened. */
function quoted(text: string, ...seconds: number[]): string[] {
  const monitor = createMonitor({ clusterId: 'test' });
  for (const second of seconds) {
    const observedAtMs = incident.openedAtMs + 1_000 * second;
    const line = { kind: 'log', source: 'docker', entity, observedAtMs, severity: 'error', text } as const;
    monitor.logHistory.add(line, inventory, observedAtMs);
  }
  return logLinesOfIncident({ knowledge: createKnowledge(), monitor }, { ...incident, entity }).map(({ text }) => text);
}

test('an error that began with the incident is quoted without its secrets, although the log has no baseline', () => {
  const [line, ...others] = quoted('ERROR cannot connect to amqp://app:hunter2secret@broker:5672', -30, -10, 10);
  expect([line, others]).toEqual([expect.stringMatching(/^ERROR cannot connect/), []]);
  expect(line).not.toContain('hunter2secret');
});

test('an error that is much older, one that has ended and a harmless line are not', () => {
  expect(quoted('ERROR no such user', -600, -10, 10)).toEqual([]);
  expect(quoted('ERROR no such user', -50, -40, -30)).toEqual([]);
  expect(quoted('INFO job done', -30, -10, 10)).toEqual([]);
});
