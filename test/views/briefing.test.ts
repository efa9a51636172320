import { assert, expect, test } from 'vitest';
import { incidentNotification } from '../../agent/execute/incident-notification.ts';
import { remediationBlocksOfIncident } from '../../agent/knowledge/blocks.ts';
import { createMonitor } from '../../agent/monitor/monitor.ts';
import { incidentCard } from '../../chatops/incident-card.ts';
import { messagePlainText } from '../../chatops/message.ts';
import { statusMessage } from '../../chatops/status-message.ts';
import { incidentText } from '../../cli/commands/incident/incident.ts';
import type { ChangeRecord } from '../../model/changes/change.ts';
import type { SuspectChange } from '../../model/changes/recorded-change.ts';
import { undoRefusals } from '../../model/changes/undo-bounds.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { AgentRecord } from '../../model/record.ts';
import { statement, templated, verbatimStatement } from '../../model/statement.ts';
import { incidentScreenLines } from '../../tui/view-model/incident-screen.ts';
import { lineText } from '../../tui/view-model/text.ts';
import { initialUiState } from '../../tui/view-model/ui-state.ts';
import { briefingOf } from '../../views/briefing.ts';
import { incidentView } from '../../views/incident.ts';
import { precedingChangeText } from '../../views/incident-background.ts';
import { overviewOf } from '../../views/overview.ts';
import { buildSituation, withSituation } from '../../views/situation/situation.ts';
import { type SituationApi, situationSourcesOf } from '../../views/situation/sources.ts';
import { statusText } from '../../views/status-text.ts';
import { fakeAgent, serveApi } from '../api/fixture.ts';
import { createTestView, recordedUiSnapshot } from '../tui/fixture.ts';
import { deniedRecords, diagnosis, incident, inventory, signal, startMs } from './records.ts';

const worker = { kind: 'workload', id: 'worker' } as const;
const seen = (atMs: number, from: string, to: string): ChangeRecord => ({
  type: 'change',
  id: `seen ${atMs}`,
  atMs: startMs + atMs,
  source: 'engine',
  kind: 'deploy',
  entity: worker,
  from,
  to,
  what: statement('changed-by-person', { person: null, did: 'version', target: 'worker' }),
  by: null,
  commit: null,
  link: null,
});
const suspect: SuspectChange = {
  id: 'C-1',
  setId: 'C-1',
  verb: 'updated',
  entity: worker,
  atMs: startMs - 9_000,
  by: 'ann',
  object: { kind: 'Workload', namespace: null, name: 'worker' },
  fields: [{ path: 'MAILER_URL', before: '8025', after: '8026' }],
  isLikely: true,
  why: verbatimStatement('it came first'),
  whyNot: null,
};
const blaming = (more: Partial<SuspectChange> = {}): AgentRecord => ({
  type: 'context',
  incidentId: incident.id,
  atMs: startMs,
  changes: [],
  alertIds: [],
  lossSinceMs: null,
  silence: null,
  suspects: [{ ...suspect, ...more }],
});
const statusOf = (agent: SituationApi) => statusText(overviewOf(agent), { nowMs: startMs + 60_000, width: 200 });

async function firstScreens(records: readonly AgentRecord[]): Promise<string[]> {
  const agent = fakeAgent(records);
  const sources = situationSourcesOf(agent);
  const { knowledge, nowMs } = sources;
  const { id } = incident;
  const [view, open] = [incidentView(knowledge, id, nowMs), knowledge.incidents.get(id)];
  const card = incidentCard(sources, id, { clusterId: 'lab', tokenOf: () => '' });
  assert(view && open && card);
  const [block = null] = remediationBlocksOfIncident(knowledge, open, nowMs);
  const page = incidentNotification({ knowledge, monitor: createMonitor({ clusterId: 'lab' }) }, open, block, nowMs);
  const snapshot = { ...recordedUiSnapshot(), knowledge, nowMs };
  const api = await serveApi({ agent });
  const web = await Promise.all(['/', `/stories/${id}`].map(async (path) => (await api.get(path)).text())).finally(() =>
    api.close(),
  );
  return [
    statusOf(agent),
    incidentText(withSituation(sources, view)).replace(/DIAGNOSIS.*/s, ''),
    incidentScreenLines(id, snapshot, initialUiState(), 20, createTestView({ columns: 80 }))
      .map(lineText)
      .join('\n')
      .replace(/APPROV.*/s, ''),
    messagePlainText(card.message),
    messagePlainText(statusMessage(agent, nowMs, {})),
    page.text
      .map(renderStatement)
      .join('\n')
      .replace(/\nRule:.*/s, ''),
    ...web.map(
      (markup) => /<dl class="facts"><dt>Cause.*?<div class="situation">.*?data-row=.*?<\/dl>/s.exec(markup)?.[0] ?? '',
    ),
  ];
}

test('every front end gives the five answers, and names no rule', async () => {
  for (const screen of await firstScreens([...deniedRecords, blaming()])) {
    // `status` and the web UI put the action before the explanation.
    expect(screen).toMatch(/Cause.*worker-3 crashed.*Changed.*ann changed.*8025.*8026.*Evidence/is);
    expect(screen).toMatch(/Impact.*Changed/is);
    expect(screen).toMatch(/(To do|needs you|Repair).*restart worker-3/is);
    // The rule's id is also a word of its reason: "the cooldown is 10 min".
    expect(screen).not.toMatch(/(?<!the )cooldown/);
  }
});

const numbers = { value: 3, unit: '{item}/s', usual: null, peers: null };
const undiagnosed: AgentRecord[] = [
  {
    ...signal,
    id: 'errors',
    kind: 'level-high',
    entity: worker,
    metric: 'work.errors',
    explanation: statement('level', { metric: 'work.errors', numbers }),
  },
  {
    ...signal,
    id: 'burst',
    kind: 'log-burst',
    entity: worker,
    explanation: statement('log-lines-many', { kind: 11, lines: 142, usualPerMinute: 1 }),
  },
  {
    ...incident,
    state: 'abstained',
    entity: worker,
    decisionIds: [],
    signalIds: ['errors', 'burst', 'backlog-growing:queue/orders:queue.depth'],
    title: statement('trouble', { entity: 'worker', kind: 'level-high', metric: 'work.errors', trust: null }),
  },
];

test('without a diagnosis, no front end names a detector or a log template', async () => {
  for (const screen of await firstScreens(undiagnosed)) {
    expect(screen).toMatch(/Cause.*not known.*142/is);
    expect(screen).toContain('error rate 3 a second');
    expect(screen).not.toMatch(/level-high|work\.errors|L11/);
  }
});

test('a change of another service that is not blamed says so, and shows its diff', () => {
  const text = statusOf(
    fakeAgent([...undiagnosed, blaming({ isLikely: false, entity: { kind: 'workload', id: 'api' } })]),
  );
  expect(text).toMatch(/may be unrelated\n.*8026/);
});

const rollback = [seen(-9_000, 'v1', 'v2'), seen(20_000, 'v2', 'v1')];

test.each([[rollback], [[blaming({ ended: { how: 'taken-back', atMs: startMs + 20_000 } })]]])(
  "every front end acknowledges an operator's rollback: case %#",
  async (records) => {
    for (const screen of await firstScreens([...undiagnosed, ...records])) {
      expect(screen).toContain('worker was rolled back by an operator');
      expect(screen).not.toContain('Investigate');
    }
  },
);

test.each<[string, AgentRecord[], number[], number, string]>([
  ['a rollback and a falling backlog', rollback, [9, 7, 5], 1, 'the backlog is draining'],
  ['a rollback and a rising backlog', rollback, [5, 7, 9], 1, 'not recovered yet'],
  ['a rollback that has not helped for long', rollback, [5, 7, 9], 11, 'the agent has no plan'],
  ['a routine deploy', [seen(20_000, 'v2', 'v3')], [5, 7, 9], 1, 'the agent has no plan'],
])('the step after %s', (_, records, depths, minute, stateText) => {
  const points = depths.map((depth, index) => [startMs + 30_000 + 10_000 * index, depth] as const);
  const { steps } = buildSituation({
    knowledge: fakeAgent([...undiagnosed, ...records]).knowledge(),
    nowMs: startMs + minute * 60_000,
    inventory,
    series: () => [{ metric: 'queue.depth', unit: '{message}', points }],
  });
  expect(steps).toMatchObject([{ stateText }]);
});

test('a change of no known kind is called a change', () => {
  const change = {
    ...seen(0, 'v1', 'v2'),
    kind: 'other',
    what: '',
    entity: 'workload/worker',
    nearness: 'here',
    reported: false,
  } as const;
  expect(precedingChangeText(change, startMs)).toContain('a change of workload/worker');
});

test('the change that began a fault is shown as a change, and a later one as a repair', () => {
  const [early, late] = [2_000, 20_000].map((atMs) => statusOf(fakeAgent([...undiagnosed, seen(atMs, 'v1', 'v2')])));
  expect(early).toMatch(/Changed .*worker, as the incident began/);
  expect(early).not.toContain('Already done');
  expect(late).toContain('Already done');
});

test('no front end calls a graceful exit a crash', async () => {
  const evidenceAgainst = [{ id: 'E2', signalId: null, text: statement('polite-exit', { exitCode: 0 }) }];
  const causes = diagnosis.causes.map((cause) => ({ ...cause, evidenceAgainst }));
  for (const screen of await firstScreens([...deniedRecords, { ...diagnosis, causes }]))
    expect(screen).toContain('worker-3 exited');
});

test.each([
  ['mem_limit', '16 MiB'],
  ['environment.MEMORY', '16777216'],
])('a change of %s reads %s', (path, shown) => {
  const fields = [{ path, before: null, after: '16777216' }];
  expect(statusOf(fakeAgent([...undiagnosed, blaming({ fields })]))).toContain(`-> ${shown}`);
});

test('a rollback beside a restart has its command and its risk, and is not said to be impossible', () => {
  const records = [...deniedRecords, blaming({ whyNot: templated(undoRefusals.dataStore, 'worker') })];
  expect(statusOf(fakeAgent(records))).toContain('no undo');
  const action = { name: 'workload.rollback', target: worker, params: { toVersion: 'v1' } } as const;
  const option = { steps: [{ action, undo: null }], risk: 'high', why: suspect.why, droppedBecause: null } as const;
  const agent = fakeAgent([...records, { type: 'options', incidentId: incident.id, atMs: startMs, options: [option] }]);
  expect(statusOf(agent)).toMatch(/a restart does not take it back.*before a rollback: worker holds data/s);
  expect(statusOf(agent)).toContain('$ homeostat plan propose INC-0001 --step workload.rollback:worker');
  expect(statusOf({ ...agent, mayUse: () => false })).not.toMatch(/no undo|plan propose/);
});

const logged = (entity: string, isError: boolean, text = 'a line') => ({ entity, atMs: startMs, isError, text });

test.each([
  ["the culprit's error before another's", [logged('api-1', true), logged('worker-3', true)], ['worker-3']],
  ["another's error before the culprit's plain line", [logged('worker-3', false), logged('api-1', true)], ['api-1']],
  ["the culprit's plain line", [logged('api-1', false), logged('worker-3', false)], ['worker-3']],
  ['no plain line of another', [logged('api-1', false)], []],
  ['no line that the evidence has', [logged('worker-3', true, 'exit code 137')], []],
])('the briefing quotes %s', (_, logLines, writers) => {
  const { rows } = briefingOf(situationSourcesOf(fakeAgent(deniedRecords)), incident, { logLines });
  const quotes = rows.flatMap(({ lines }) => lines).filter(({ kind }) => kind === 'quote');
  expect(quotes.map(({ text }) => text.split(' > ')[0])).toEqual(writers);
});
