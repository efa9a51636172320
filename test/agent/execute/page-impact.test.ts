import { expect, test } from 'vitest';
import { describeImpactForPage, pageTitleOf } from '../../../agent/execute/page-impact.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { signalImpactTitle } from '../../../agent/knowledge/quorum-impact.ts';
import type { Incident } from '../../../model/incident.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { AgentRecord } from '../../../model/record.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import { approval, approved, diagnosis, incident, inventory, plan, signal } from '../../views/records.ts';

const raised = (id: string, kind: Signal['kind'], severity: Signal['severity'], of: string): Signal => ({
  ...signal,
  id,
  kind,
  severity,
  entity: { kind: 'replica-group', id: of },
  explanation: verbatimStatement(id),
});
const signals = [
  raised('lost', 'quorum-at-risk', 'critical', 'orders'),
  raised('elsewhere', 'quorum-at-risk', 'critical', 'mail'),
  raised('risk', 'quorum-at-risk', 'warning', 'logs'),
  raised('burn', 'slo-burn', 'critical', 'orders'),
];

function crashOf(id: Incident['id'], instance: string, more: Partial<Incident>): [Incident, AgentRecord] {
  const entity = { kind: 'instance', id: instance } as const;
  const title = statement('trouble', { entity: instance, kind: 'missing', metric: null, trust: null });
  return [
    { ...incident, id, entity, title, signalIds: [], ...more },
    { ...diagnosis, incidentId: id, causes: [{ ...diagnosis.causes[0]!, entity }] },
  ];
}

function page(instance: string, more: Partial<Incident>, ...others: AgentRecord[]): string[] {
  const own = crashOf('INC-0002', instance, more);
  const scope = { knowledge: createKnowledge(), monitor: { inventory } };
  for (const record of [...signals, ...own, ...others]) applyRecordToKnowledge(scope.knowledge, record);
  return [pageTitleOf(scope, own[0]), ...describeImpactForPage(scope, own[0])].map((one) => renderStatement(one));
}

test('a page leads with the two worst impacts', () => {
  expect(
    page('worker-1', { impactTitle: signalImpactTitle(signals[0]!), signalIds: ['risk', 'burn', 'cleared', 'lost'] }),
  ).toEqual([
    'INC-0002: orders rejects all writes; worker-1 crashed',
    'orders rejects all writes (lost)',
    'orders misses its SLO (burn)',
  ]);
});

test.each<[string, string, Partial<Incident>, string[]]>([
  ['no impact of other incidents', 'worker-1', {}, []],
  ['a quorum at risk', 'worker-1', { signalIds: ['risk'] }, ['risk']],
  ['the lost quorum of its own group', 'broker-1', {}, ['lost']],
  ['no impact once it is resolved', 'broker-1', { resolvedAtMs: incident.atMs }, []],
])('a page names %s', (_, instance, more, ids) => {
  expect(page(instance, more).slice(1)).toEqual(ids.map((id) => expect.stringContaining(`(${id})`)));
});

test.each([
  ['broker-2', approval, 1],
  ['broker-2', approved, 0],
  ['worker-1', approval, 0],
])('only an open request for the same quorum is pointed to: %s, case %#', (other, request, count) => {
  const lines = page('broker-1', {}, ...crashOf('INC-0001', other, { decisionIds: ['D-1'] }), plan, request);
  expect(lines.slice(2)).toEqual(Array(count).fill(expect.stringMatching(/D-1.*instance.restart/)));
});
