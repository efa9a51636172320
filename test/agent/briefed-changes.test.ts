import { expect, test } from 'vitest';
import { manualRollbackLines, whatChanged } from '../../agent/knowledge/briefing/changes.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { undoPlanParts } from '../../agent/plan/undo/undo-plan.ts';
import { needsManualRollback } from '../../model/changes/deploys.ts';
import type { SuspectChange } from '../../model/changes/recorded-change.ts';
import type { Incident } from '../../model/incident.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';
import { changeSetLines, changeSetsView } from '../../views/changes.ts';
import { noonMs, testCluster } from './guard/fixture.ts';
import { recordedChange } from './recorded-change.ts';

const change = recordedChange('worker');
const { entity, atMs } = change;
const incident = {
  id: 'INC-2',
  entity,
  openedAtMs: noonMs + 20 * minuteMs,
  resolvedAtMs: null,
  signalIds: [],
  decisionIds: [],
} as unknown as Incident;

function knowing(context: object, decisions: object[] = []): Knowledge {
  const made = { id: 'made', kind: 'deploy', entity, atMs, what: verbatimStatement('deployed'), from: '1', to: '2' };
  return {
    contexts: new Map([[incident.id, context]]),
    changesMade: new Map([[made.id, made]]),
    decisions: new Map(decisions.entries()),
    diagnoses: new Map(),
  } as unknown as Knowledge;
}

test.each([
  ['has undone is not', true, 0],
  ['failed to undo is', false, 1],
])('a deploy that the agent %s shown as changed in a later incident', (_, ok, lines) => {
  const plan = { ...undoPlanParts([change]), atMs: noonMs };
  const actions = new Map(plan.steps.map(({ id, action }) => [id, { ok, spec: action }]));
  const knowledge = knowing({ changes: [{ id: 'made', nearness: 'here' }] }, [{ plan, actions, outcome: null }]);
  expect(whatChanged(knowledge, incident, undefined)).toHaveLength(lines);
});

test('the briefing and the list of changes begin with what cannot be undone, and its command', () => {
  const deploy = { name: 'Helm release shop/app', rollbackCommand: 'helm rollback app 1 -n shop' };
  const secret = recordedChange('gateway', { deploy, whyNot: verbatimStatement('a Secret') });
  const advice = [expect.stringContaining('a Secret'), expect.stringContaining(deploy.rollbackCommand)];
  const knowledge = knowing({ suspects: [{ ...secret, isLikely: true }] });
  expect(renderForDisplay(manualRollbackLines(knowledge, incident))).toEqual(advice);
  const inventory = testCluster({ recordedChanges: [{ ...change, deploy }, secret] });
  const sets = changeSetsView(knowledge, inventory, { nowMs: noonMs, seesValues: true });
  expect(sets.flatMap(changeSetLines).slice(1, 3)).toEqual(advice);
});

test.each<[string, Partial<SuspectChange>, boolean]>([
  ['cannot be written', { whyNot: verbatimStatement('a Secret') }, true],
  ['has just been taken back', { ended: { how: 'taken-back', atMs: noonMs } }, true],
  ['was taken back a while ago', { ended: { how: 'taken-back', atMs } }, false],
  ['can be undone', {}, false],
])('whether a deploy is left to its tool if its first part %s', (_, more, expected) => {
  const deploy = { name: 'Helm release shop/app', rollbackCommand: 'helm rollback app -n shop' };
  const part = { ...change, deploy, isLikely: true, why: verbatimStatement('test'), whyNot: null };
  expect(needsManualRollback([{ ...part, ...more }, part], atMs)).toBe(expected);
});
