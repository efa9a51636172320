import { expect, test } from 'vitest';
import { IncidentIndex } from '../../../../agent/analyze/incidents/incident-index.ts';
import { type IncidentRegistry, trackIncident } from '../../../../agent/analyze/incidents/incident-registry.ts';
import { incident, signal } from '../../../views/records.ts';

test('a group finds the incidents that have gained its signal or its entity, until they are closed', () => {
  const none = { recovered: [], ended: [], suspectedAtMs: [] };
  const registry: IncidentRegistry = { ...none, cases: new Map(), joined: new Map(), recentHarm: new Map() };
  const older = trackIncident(registry, incident);
  const index = new IncidentIndex(registry);
  const group = { anchor: { kind: 'node', id: 'elsewhere' } as const, signals: [signal] };
  expect(index.near(group)).toEqual([]);
  const newer = trackIncident(registry, { ...incident, id: 'INC-0002', entity: group.anchor });
  index.update(newer);
  older.signals.set(signal.id, signal);
  index.update(older);
  expect(index.near(group)).toEqual([older, newer]);
  registry.cases.delete(older.incident.id);
  expect(index.near(group)).toEqual([newer]);
});
