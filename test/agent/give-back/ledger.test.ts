import { expect, test } from 'vitest';
import { changeControlRecord } from '../../../agent/give-back/state.ts';
import { outstandingChanges } from '../../../agent/knowledge/outstanding.ts';
import { parseKnowledge, serializeKnowledge } from '../../../agent/knowledge/snapshot.ts';
import { actionCatalogue } from '../../../model/actions.ts';
import type { AgentRecord } from '../../../model/record.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import { dayMs } from '../../../model/time.ts';
import { expiredJournalRowRanges } from '../../../stores/retention.ts';
import { actionOn, noonMs } from '../guard/fixture.ts';
import { type Done, knowledgeOf, recordsOf, scale } from './journal.ts';

const out = { spec: scale(8), undo: scale(4) };
const back = (spec: Done['spec'], outcome: Done['outcome'] = {}): Done => ({
  spec,
  outcome,
  plan: { kind: 'give-back', cause: { kind: 'planned-give-back', entity: spec.target, confidence: 1, signals: 0 } },
});
const [drain, uncordon] = [actionOn('node.drain', 'node-1'), actionOn('node.uncordon', 'node-1')];
const quarantine = (messageId: string) => ({ spec: actionOn('queue.quarantine-message', 'orders', { messageId }) });
const limits = (container: string, memoryBytes: number | null, cpuCores: number | null = null) =>
  actionOn('workload.set-resources', 'worker', { cpuCores, memoryBytes, container });
const moreMemory = { spec: limits('app', 384), undo: limits('app', 256) };
const moreCpu = { spec: limits('app', null, 2), undo: limits('app', null, 1) };
const listed = (records: AgentRecord[]) => outstandingChanges(knowledgeOf(records));

test.each<[string, Done[], object[]]>([
  ['two scale-outs', [out, { spec: scale(12), undo: scale(8) }], [{ spec: scale(12), restore: scale(4) }]],
  ['a scale-out on top of the owner’s', [out, { spec: scale(12), undo: scale(10) }], [{ restore: scale(10) }]],
  ['replacing lost replicas', [{ spec: scale(4), undo: scale(4) }], []],
  ['a scale-in', [{ spec: scale(3), undo: scale(4) }], [{ class: 'manual', restore: scale(4) }]],
  [
    'the limits of two containers, of which one is given back',
    [moreMemory, { spec: limits('shipper', 96), undo: limits('shipper', 64) }, back(moreMemory.undo)],
    [{ restore: limits('shipper', 64) }],
  ],
  [
    'two limits of one container',
    [moreMemory, moreCpu],
    [{ spec: limits('app', 384, 2), restore: limits('app', 256, 1) }],
  ],
  [
    'the undo of one of two limits',
    [moreMemory, moreCpu, { spec: moreCpu.undo, action: { purpose: 'undo' } }],
    [{ spec: limits('app', 384, 1) }],
  ],
  ['a refusal', [{ ...out, action: { state: 'refused', ok: false } }], []],
  ['an undo', [out, { spec: scale(4), action: { purpose: 'undo' } }], []],
  ['planned scaling', [out, { spec: scale(7), undo: scale(8), plan: { kind: 'capacity' } }], []],
  ['one step back', [out, back(scale(6))], [{ spec: scale(6), setbacks: 0 }]],
  ['an undone give-back', [out, back(scale(4), { undone: 'undone' })], [{ spec: scale(8), setbacks: 1 }]],
  [
    'a closed pull request',
    [out, back(scale(4), { why: statement('not-merged', { url: 'x' }) })],
    [{ spec: scale(8) }],
  ],
  ['a fault that returns twice', [out, back(scale(4)), out, back(scale(4)), out], [{ setbacks: 2 }]],
  ['a fault on the next day', [out, back(scale(4)), { ...out, atMs: noonMs + dayMs }], [{ setbacks: 0 }]],
  ['an unanswered drain', [{ spec: drain, action: { state: 'unknown', ok: null } }], [{ restore: uncordon }]],
  ['draining an operator’s cordoned node', [{ spec: drain, action: { wasInForce: true } }], []],
  ['two quarantines', [quarantine('a'), quarantine('b')], [{ class: 'manual' }, { class: 'manual' }]],
])('the ledger after %s', (_, done, expected) => {
  expect(listed(recordsOf(...done))).toMatchObject(expected);
});

test('a fault that returns after a give-back is no relapse', () => {
  const relapsed = (...done: Done[]) => knowledgeOf(recordsOf(...done)).decisions.get('D-1')!.relapsed;
  expect([relapsed(out, out), relapsed(out, back(scale(4)), out)]).toEqual([true, false]);
});

test('a snapshot without a ledger gets the one that its journal amounts to', () => {
  const knowledge = knowledgeOf(recordsOf({ ...out, isOld: true }));
  const old = JSON.stringify({ ...JSON.parse(serializeKnowledge(knowledge)), ledger: undefined });
  expect(parseKnowledge(old).ledger).toEqual(knowledge.ledger);
  expect(outstandingChanges(knowledge)).toMatchObject([{ predatesLedger: true }]);
});

test('retention neither loses an outstanding change nor revives an ended one', () => {
  const nowMs = noonMs + 400 * dayMs;
  const failed = { result: 'failed' } as const;
  const records = recordsOf(
    out,
    { spec: drain, outcome: failed },
    back(uncordon),
    { ...quarantine('a'), outcome: failed },
    { spec: actionOn('instance.restart', 'worker-1'), atMs: nowMs },
  );
  records.splice(12, 0, changeControlRecord('change-adopted', listed(records)[1]!, noonMs, verbatimStatement('test')));
  const rows = records.map((record, seq) => ({ seq, atMs: record.atMs, record, prevHash: '', hash: '' }));
  const erased = expiredJournalRowRanges(rows, knowledgeOf(records), { beforeMs: nowMs - dayMs, nowMs });
  expect(listed(records.filter((_, seq) => !erased.some(([from, to]) => seq >= from && seq <= to)))).toMatchObject([
    { spec: scale(8) },
  ]);
});

test('every change that can be given back says how that is verified', () => {
  const unverified = Object.values(actionCatalogue).flatMap(({ leaves }) =>
    leaves && !leaves.givenBack ? leaves.class : [],
  );
  expect(new Set(unverified)).toEqual(new Set(['manual', 'containment']));
});
