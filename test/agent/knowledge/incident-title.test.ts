import { expect, test } from 'vitest';
import { diagnosedTitle, incidentHeadline, recordedDiagnosisOf } from '../../../agent/knowledge/incident-title.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import type { DescribedChange } from '../../../model/changes/recorded-change.ts';
import type { CauseKind, Diagnosis, Incident } from '../../../model/incident.ts';
import type { Feedback } from '../../../model/incidents/feedback.ts';
import { namePrefixOf } from '../../../model/incidents/own-names.ts';
import type { Workload } from '../../../model/inventory.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { type AgentRecord, createControlRecord } from '../../../model/record.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import * as sample from '../../views/records.ts';

const web = { kind: 'workload', id: 'shop-web' } as const;
const incident: Incident = {
  ...sample.incident,
  title: statement('trouble', { entity: 'worker-3', kind: 'missing', metric: null, trust: null }),
};
const blaming = (kind: 'bad-deploy' | 'failing-service'): Diagnosis => ({
  ...sample.diagnosis,
  causes: [{ ...sample.diagnosis.causes[0]!, kind, entity: web }],
});
const changeOf = (...paths: string[]) =>
  ({
    entity: web,
    verb: 'updated',
    fields: paths.map((path) => ({ path, before: 'a', after: 'b' })),
  }) as unknown as DescribedChange;
const started: AgentRecord = { ...sample.action, state: 'intended', ok: null, detail: null };
const feedback = (says?: Feedback['says']): AgentRecord => ({
  ...createControlRecord('feedback', 0, verbatimStatement('')),
  incidentId: incident.id,
  ...(says && {
    feedback: {
      incidentId: incident.id,
      says,
      personId: 'unix:maria',
      untilMs: 1,
      shapes: [],
      denied: [],
      cause: null,
    },
  }),
});

function titleAndCauseAfter(...records: AgentRecord[]) {
  const knowledge = createKnowledge();
  for (const record of [incident, sample.diagnosis, sample.plan, ...records]) applyRecordToKnowledge(knowledge, record);
  const title = renderStatement(incidentHeadline(knowledge, knowledge.incidents.get(incident.id)!));
  return [title, recordedDiagnosisOf(knowledge, incident.id)?.causes[0]?.kind];
}

const first = ['worker-3 crashed', 'instance-crash'];
const later = ['shop-web returned errors', 'failing-service'];
const aftermath = blaming('failing-service');

test.each<[string, AgentRecord[], string[]]>([
  ['nothing has confirmed the first', [aftermath], later],
  ['a repair confirms the first afterwards', [started, aftermath, sample.outcome], first],
  ['the repair of the first fails', [started, aftermath, { ...sample.outcome, result: 'failed' }], later],
  ['an operator has confirmed the first', [feedback('right'), aftermath], first],
  ['that operator takes it back', [feedback('right'), aftermath, feedback()], later],
  ['an operator rejects what a repair confirmed', [started, sample.outcome, feedback('wrong-cause'), aftermath], later],
])('the title and the cause after a new diagnosis, if %s', (_, records, expected) => {
  expect(titleAndCauseAfter(...records)).toEqual(expected);
});

test('a later impact does not change a confirmed title', () => {
  const harmed = { ...incident, impactTitle: verbatimStatement('Work fails') };
  expect(titleAndCauseAfter(harmed)[0]).toBe('Work fails; worker-3 crashed');
  expect(titleAndCauseAfter(started, sample.outcome, harmed)).toEqual(first);
});

test('an undo that succeeds makes its change the cause, whatever was diagnosed', () => {
  const undo = { ...sample.plan, undoes: [changeOf('environment.DATABASE_URL')] };
  expect(titleAndCauseAfter(undo, started, sample.outcome)).toEqual([
    'A change of DATABASE_URL in shop-web went wrong',
    'bad-deploy',
  ]);
});

test.each([
  [['env[name=DATABASE_URL].value'], 'A change of DATABASE_URL in web went wrong'],
  [['image', 'env[name=A].value'], 'A deploy of web went wrong'],
])('a change of %j is named in the owner’s names', (paths, expected) => {
  const title = diagnosedTitle({ ...incident, namePrefix: 'shop-' }, blaming('bad-deploy'), [changeOf(...paths)]);
  expect(renderStatement(title)).toBe(expected);
});

test('a failing probe at the incident’s own entity does not hide the cause elsewhere', () => {
  const probe = { ...sample.diagnosis.causes[0]!, kind: 'probe-failing' as CauseKind, entity: incident.entity };
  const diagnosis = { ...aftermath, causes: [...aftermath.causes, probe] };
  expect(renderStatement(diagnosedTitle(incident, diagnosis))).toBe(later[0]);
});

test('names keep their project if another project has a service of the same name', () => {
  const service = (application: string, name: string) => ({ id: `${application}-${name}`, application }) as Workload;
  const own = service('shop', 'web');
  expect(namePrefixOf(own, [own, service('blog', 'db')])).toBe('shop-');
  expect(namePrefixOf(own, [own, service('blog', 'web')])).toBeUndefined();
});
