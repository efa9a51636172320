import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Diagnosis, diagnosisConfidenceMin } from '../../model/incident.ts';
import { diagnosisBlock } from '../../tui/view-model/incident-diagnosis.ts';
import { incidentView } from '../../views/incident.ts';
import { noKeepAliveHeaders, startTestSite, type TestSite } from './site.ts';

let site: TestSite;
let diagnosis: Diagnosis;
beforeAll(async () => {
  site = await startTestSite({ scenario: 'abstention' });
  diagnosis = site.until(() => site.knowledge.diagnoses.values().find(({ abstained }) => abstained !== null));
});
afterAll(() => site[Symbol.asyncDispose]());

const view = () => incidentView(site.knowledge, diagnosis.incidentId, diagnosis.atMs)!;

test('an abstention ranks its suspects, and names none as the cause', () => {
  const confidences = diagnosis.suspects!.map(({ confidence }) => confidence);
  expect(diagnosis.causes).toEqual([]);
  expect(confidences).not.toEqual([]);
  expect(confidences).toEqual(confidences.toSorted((a, b) => b - a));
  expect(confidences[0]).toBeLessThan(diagnosisConfidenceMin);
  expect(diagnosis.suspects!.filter(({ evidenceFor }) => evidenceFor.length === 0)).toEqual([]);
  expect(view()).toMatchObject({ causes: [], suspects: confidences.map((confidence) => ({ confidence })) });
});

test('the TUI and the web UI list the suspects', async () => {
  const evidence = view().diagnosis!.suspects![0]!.evidenceFor[0]!.text;
  const block = JSON.stringify(diagnosisBlock(view().diagnosis, view().chances));
  expect(block).toContain('suspects, none of them confirmed');
  expect(block).toContain(evidence);
  const page = await (
    await fetch(`${site.url}/stories/${diagnosis.incidentId}`, { headers: noKeepAliveHeaders })
  ).text();
  expect(page).toMatch(
    new RegExp(`Suspects, none of them confirmed</h2><ul[^>]*><li>[^<]*${diagnosis.suspects![0]!.entity.id}`),
  );
});
