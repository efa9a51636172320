import { parsePlaybookFixture } from '../../../config/fixture.ts';
import { builtInActionNames } from '../../../model/actions.ts';
import { entityKinds } from '../../../model/entity.ts';
import { t } from '../../../model/messages/language.ts';
import type { Observation } from '../../../model/observation.ts';
import { createAnalysis } from '../../analyze/analysis-state.ts';
import {
  createIncidentRegistry,
  openIncidentsWithDiagnoses,
  updateIncidents,
} from '../../analyze/incidents/incidents.ts';
import { activeSignals, analyze } from '../../analyze/run-detectors.ts';
import { ingestObservations } from '../../monitor/ingest.ts';
import { createMonitor } from '../../monitor/monitor.ts';
import { type PlanDraft, proposePlans } from './bind-playbook.ts';
import type { Playbook, PlaybookTest } from './playbook.ts';
import { buildTestIncident } from './test-incident.ts';

export interface PlaybookTestResult {
  readonly name: string;
  readonly ok: boolean;
  /** The mismatch if the test failed, otherwise the resulting plan. */
  readonly why: string;
}

const tickMs = 1_000;

/**
 * Runs a playbook's tests through the real monitor, analysis and planner. Time comes from the fixture's observations.
 * @param readFixture returns the text of a fixture file, with one JSON observation per line
 */
export function runPlaybookTests(
  playbook: Playbook,
  readFixture: (fileName: string) => string,
): readonly PlaybookTestResult[] {
  return playbook.tests.map((test) => runTest(playbook, test, readFixture(test.fixture)));
}

function runTest(playbook: Playbook, test: PlaybookTest, fixture: string): PlaybookTestResult {
  const parsed = parsePlaybookFixture(fixture, test.fixture);
  if (!parsed.ok)
    return { name: test.name, ok: false, why: `${parsed.problems[0]!.where}: ${parsed.problems[0]!.message}` };
  const drafts = replay(playbook, parsed.observations, test.given);
  const planned = drafts.map((draft) =>
    draft.steps.map(({ action }) => `${action.name} ${action.target.id}`).join(', '),
  );
  const wanted = test.expect?.map(({ action, target }) => `${action} ${target}`).join(', ') ?? null;
  const ok = wanted === null ? planned.length === 0 : planned.length > 0 && planned.every((one) => one === wanted);
  const got = planned.length === 0 ? t`no plan` : planned.join(' | ');
  return { name: test.name, ok, why: ok ? got : t`expected ${wanted ?? t`no plan`}, got ${got}` };
}

/** Replays the observations and returns the playbook's drafts at the end. */
function replay(playbook: Playbook, observations: readonly Observation[], given: PlaybookTest['given']): PlanDraft[] {
  const sorted = observations.toSorted((a, b) => a.observedAtMs - b.observedAtMs);
  const [first] = sorted;
  if (first === undefined) return [];
  const sources = new Set(observations.map(({ source }) => source));
  // Every integration supports every action here, because the test covers only what the playbook decides.
  const capabilities = {
    trust: 'engine',
    owns: entityKinds,
    actions: playbook.steps.map(({ action }) => action).concat(builtInActionNames),
  } as const;
  const monitor = createMonitor({
    clusterId: 'fixture',
    integrations: [...sources].map((name) => ({ name, ...capabilities })),
  });
  const analysis = createAnalysis();
  const registry = createIncidentRegistry();
  let next = 0;
  let number = 1;
  const endMs = sorted.at(-1)!.observedAtMs;
  for (let nowMs = first.observedAtMs; nowMs <= endMs + tickMs; nowMs += tickMs) {
    const from = next;
    while (next < sorted.length && sorted[next]!.observedAtMs <= nowMs) next += 1;
    ingestObservations(monitor, nowMs, sorted.slice(from, next));
    analyze(analysis, monitor, [], nowMs);
    const signals = activeSignals(analysis);
    const { incidents } = updateIncidents(registry, { signals, monitor, nowMs, nextIncidentNumber: number });
    number += incidents.length;
  }
  const incidents =
    given === undefined ? openIncidentsWithDiagnoses(registry) : [buildTestIncident(given, analysis, endMs)];
  return incidents.flatMap(({ incident, diagnosis }) =>
    diagnosis === null
      ? []
      : proposePlans({
          incident,
          diagnosis,
          monitor,
          analysis,
          playbooks: [playbook],
          holds: [],
          atOnce: 3,
          nowMs: endMs + tickMs,
        }).drafts,
  );
}
