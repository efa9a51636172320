import type { Diagnosis, Incident } from '../../../model/incident.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import type { AnalysisState } from '../../analyze/analysis-state.ts';
import { type Finding, signalIdOf } from '../../analyze/signals/finding.ts';
import { updateSignalsFromFindings } from '../../analyze/signals/lifecycle.ts';
import type { PlaybookTest } from './playbook.ts';

/** Age given to a test's findings, long enough for every kind to be raised as a signal. */
const findingAgeMs = 600_000;

/** Builds the incident declared under `given` in a playbook test. Its signals replace the detected ones. */
export function buildTestIncident(
  { cause, entity, confidence, signals }: NonNullable<PlaybookTest['given']>,
  { tracks }: AnalysisState,
  atMs: number,
): { readonly incident: Incident; readonly diagnosis: Diagnosis } {
  const title = verbatimStatement('given');
  const rest = { sinceMs: null, score: 1, severity: 'critical', model: 'given', explanation: title } as const;
  const findings = signals.map(({ kind, entity, metric = null }): Finding => ({ kind, entity, metric, ...rest }));
  const openedAtMs = atMs - findingAgeMs;
  tracks.clear();
  updateSignalsFromFindings(tracks, findings, openedAtMs);
  updateSignalsFromFindings(tracks, findings, atMs);
  const [id, signalIds] = ['INC-0001', findings.map(signalIdOf)] as const;
  const times = { atMs, openedAtMs, resolvedAtMs: null };
  const causes = cause === undefined ? [] : [{ kind: cause, entity, confidence, evidenceFor: [], evidenceAgainst: [] }];
  const abstained = cause === undefined ? statement('no-cause-fits') : null;
  return {
    incident: { type: 'incident', id, ...times, state: 'open', severity: 3, title, entity, signalIds, decisionIds: [] },
    diagnosis: { type: 'diagnosis', incidentId: id, atMs, causes, notSeen: [], abstained, model: 'given' },
  };
}
