import { assert, describe, expect, test } from 'vitest';
import { describeUnattendedChange } from '../../agent/execute/unattended-notice.ts';
import { approvalLines, offeredRepairOf } from '../../agent/knowledge/briefing/offers.ts';
import { type FaultSummary, summarizeFault } from '../../agent/knowledge/briefing/summary.ts';
import { summaryLines, summaryRows } from '../../agent/knowledge/briefing/summary-rows.ts';
import type { SummarySubject } from '../../agent/knowledge/briefing/summary-subject.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { findEntities } from '../../agent/monitor/find-entities.ts';
import type { NotificationMessage } from '../../agent/ports.ts';
import { incidentCard } from '../../chatops/incident-card.ts';
import { messagePlainText } from '../../chatops/message.ts';
import { withIncidentLinks } from '../../daemon/incident-links.ts';
import type { SuspectChange } from '../../model/changes/recorded-change.ts';
import { inOwnNames } from '../../model/incidents/own-names.ts';
import type { Inventory } from '../../model/inventory.ts';
import { plainLogLine } from '../../model/logs/plain-line.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { describeWorkComparison } from '../../model/messages/work-counts.ts';
import type { Plan } from '../../model/plan.ts';
import { migrationWarning } from '../../model/plans/plan-evidence.ts';
import { doneTitleOf } from '../../model/plans/plan-title.ts';
import { keepsVersionOnData } from '../../model/plans/state-after.ts';
import type { AgentRecord } from '../../model/record.ts';
import { type Statement, statement, templated, verbatimStatement } from '../../model/statement.ts';
import type { ApplicationWork, SliStatus } from '../../model/telemetry/application-work.ts';
import type { GuardCheck, Verdict } from '../../model/verdict.ts';
import { buildApprovalCard } from '../../views/approval-card/approval-card.ts';
import { approvalCardLines, cardCommandLines } from '../../views/approval-card/text.ts';
import { leadingBriefing } from '../../views/briefing.ts';
import { workText } from '../../views/outcome-reason.ts';
import { buildOverview } from '../../views/overview.ts';
import { shownStartMs } from '../../views/situation/text.ts';
import { planTitle } from '../../views/situation/titles.ts';
import { statusText } from '../../views/status-text.ts';
import { approvalDetails } from '../../web/screens/approval.ts';
import { fakeAgent } from '../api/fixture.ts';
import { createCliTestBench } from '../cli/fixture.ts';
import * as base from './records.ts';

const { startMs } = base;
const nowMs = startMs + 90_000;
const web = { kind: 'workload', id: 'shop-web' } as const;
const names = ['web', 'db', 'redis'];
const inventory: Inventory = {
  ...base.inventory,
  workloads: names.map((name) => ({ ...base.inventory.workloads[0]!, id: `shop-${name}`, application: 'shop' })),
  instances: names.map((name) => ({
    ...base.inventory.instances[0]!,
    id: `shop-${name}-1`,
    workloadId: `shop-${name}`,
  })),
  edges: [{ ...base.inventory.edges[0]!, from: web, to: { kind: 'workload', id: 'shop-db' } }],
};
const change: SuspectChange = {
  id: 'C-1',
  setId: 'C-1',
  verb: 'updated',
  entity: web,
  atMs: startMs - 11_000,
  by: 'docker compose',
  object: { kind: 'Workload', namespace: null, name: web.id },
  fields: [{ path: 'environment.DATABASE_URL', before: '"db/shop"', after: '"db/shop_prod"' }],
  isLikely: true,
  why: verbatimStatement('it came first'),
  whyNot: null,
};
const asks = (name: string, code: GuardCheck['code'], why: Statement): GuardCheck => ({
  name,
  code,
  why,
  ok: false,
  effect: 'ask',
  retryAfterMs: null,
});
const routineChecks = [
  asks('limits.capacityAtOnce', 'GUARD_CAPACITY', statement('capacity-at-once', { ratio: 1, maxRatio: 0.5 })),
  asks(
    'stateAfter.downtime',
    'GUARD_CAPACITY',
    templated('{0} has one replica, and is down until it has started again', web.id),
  ),
  asks('stateAfter.version.shop-web', 'GUARD_OLDER_VERSION', templated(keepsVersionOnData, web.id, 'logs')),
  asks('evidence', 'GUARD_EVIDENCE', statement('only-pushed')),
  asks('recentChange', 'GUARD_RECENT_CHANGE', verbatimStatement('the change may have been intended')),
  asks('rule.ask-first', 'GUARD_RULE_ASK', verbatimStatement('An operator approves this change.')),
];
const undo: Plan = {
  ...base.plan,
  cause: { kind: 'bad-deploy', entity: web, confidence: 0.62, signals: 1 },
  risk: 'high',
  undoes: [change],
  steps: [
    {
      ...base.plan.steps[0]!,
      predict: null,
      action: { name: 'change.revert', target: web, params: { changeId: 'C-1', restore: 'before', rollouts: 1 } },
    },
  ],
  blastRadius: {
    ...base.plan.blastRadius,
    instances: ['shop-web-1'],
    healthyInstances: ['shop-web-1'],
    workloads: [web.id],
  },
};
const incident = { ...base.incident, entity: web, workloadIds: [web.id], signalIds: [] };
const diagnosed = (kind: 'bad-deploy' | 'failing-service', suspects: SuspectChange[]): AgentRecord[] => [
  { ...base.diagnosis, causes: [{ kind, entity: web, confidence: 0.62, evidenceFor: [], evidenceAgainst: [] }] },
  {
    type: 'context',
    incidentId: incident.id,
    atMs: startMs,
    changes: [],
    alertIds: [],
    lossSinceMs: null,
    silence: null,
    suspects,
  },
];
const offering = (verdict: Partial<Verdict> = {}): AgentRecord[] => [
  incident,
  ...diagnosed('bad-deploy', [change]),
  undo,
  { ...base.verdict, checks: routineChecks, ...verdict },
  base.approval,
];
const unrepaired = (suspects: SuspectChange[] = []): AgentRecord[] => [
  { ...incident, state: 'open', decisionIds: [] },
  ...diagnosed('failing-service', suspects),
];

function working(more: Partial<SliStatus> = {}): ApplicationWork[] {
  const measure = {
    id: 'web',
    name: 'web',
    application: 'shop',
    source: 'metric',
    unit: 'requests',
    isTrusted: true,
  } as const;
  const reading = { state: 'bad', reason: 'failing', counts: { good: 21, bad: 21 }, sinceMs: startMs } as const;
  const slis = [{ ...measure, ...reading, workloadId: web.id, ...more }];
  return [{ name: 'shop', workloadIds: inventory.workloads.map(({ id }) => id), state: 'bad', slis }];
}

function knowledgeOf(records: readonly AgentRecord[]) {
  const knowledge = createKnowledge();
  for (const record of records) applyRecordToKnowledge(knowledge, record);
  return knowledge;
}

function summaryOf(
  records: readonly AgentRecord[],
  more: Partial<SummarySubject> = {},
  seen = inventory,
): FaultSummary {
  const knowledge = knowledgeOf(records);
  const open = knowledge.incidents.get(incident.id);
  assert(open);
  const subject = { incident: open, decision: offeredRepairOf(knowledge, open), applications: working(), ...more };
  return summarizeFault({ knowledge, inventory: seen, nowMs }, subject);
}

const linesOf = (summary: FaultSummary) => renderForDisplay(summaryLines(summaryRows(summary, [], nowMs)));

function cardsOf(records: readonly AgentRecord[], id: 'D-1' | 'D-2' = 'D-1') {
  const sources = { knowledge: knowledgeOf(records), inventory, nowMs };
  const [card, chat] = [
    buildApprovalCard(sources, id),
    incidentCard(sources, incident.id, { clusterId: 'lab', tokenOf: () => '' }),
  ];
  assert(card && chat);
  const texts = [
    approvalCardLines(card, { nowMs, width: 200 }).join('\n'),
    approvalDetails(card, null).markup.replace(/<details.*/s, ''),
    messagePlainText(chat.message),
  ];
  return { card, texts };
}

describe('a summary', () => {
  test('says what fails, since when, why, and what the repair writes and costs', () => {
    const logLines = [
      {
        source: 'shop-web-1',
        isError: true,
        text: '10.0.0.1 - - [03/Mar/2026:10:00:01 +0000] "GET /error HTTP/1.1" 500 12',
      },
      {
        source: 'shop-db-1',
        isError: true,
        text: '2026-03-03 10:00:01.120 UTC FATAL: database "shop_prod" does not exist',
      },
    ];
    expect(linesOf(summaryOf(offering(), { logLines }))).toEqual([
      'Impact: 21 of 42 requests to web fail (for 1 min 29 s, since 10:00:01 UTC)',
      'Cause: docker compose changed DATABASE_URL of web, 12 s before the incident',
      'Log: db-1 > FATAL: database "shop_prod" does not exist',
      'Repair: Undo the change of DATABASE_URL in web',
      '  environment.DATABASE_URL: "db/shop_prod" -> "db/shop"',
      'Downtime: web has one replica, and is down until it has started again',
      'Approval: your policy requires it for this kind of change (rule ask-first)',
    ]);
  });

  test.each<[Partial<SliStatus>, string]>([
    [{ unit: 'jobs' }, '21 of 42 jobs of web fail'],
    [{ unit: 'jobs', reason: 'stalled', counts: { good: 0, bad: 0 } }, 'no jobs are getting done at web'],
    [{ unit: 'jobs', reason: 'stalled', counts: { good: 3, bad: 0 } }, 'almost no jobs are getting done at web'],
    [{ reason: 'late', counts: { good: 9, bad: 0 } }, 'Requests are late at web'],
    [{ source: 'access-log', isTrusted: false }, '21 of 42 requests to web fail (access log)'],
  ])('names the kind of work for %o', (sli, expected) => {
    expect(linesOf(summaryOf(offering(), { applications: working(sli) }))[0]).toContain(`Impact: ${expected} (for`);
  });

  test('keeps the full names if another project has a service of the same name, and both names work as input', () => {
    const namesake = { ...inventory.workloads[0]!, id: 'blog-web', application: 'blog' };
    const shared = { ...inventory, workloads: [...inventory.workloads, namesake] };
    expect(linesOf(summaryOf(offering(), {}, shared))[0]).toContain('requests to shop-web fail');
    for (const name of ['web-1', 'shop-web-1'])
      expect(findEntities(inventory, name)).toEqual([{ kind: 'instance', id: 'shop-web-1' }]);
  });

  test('without a repair, says where to look first', () => {
    expect(linesOf(summaryOf(unrepaired())).slice(1)).toEqual([
      'Cause: not known yet',
      'To do: Look first at the log of web, and at whether it can reach db.',
    ]);
    const ofDb = {
      ...change,
      isLikely: false,
      entity: { ...web, id: 'shop-db' },
      object: { ...change.object, name: 'shop-db' },
    };
    expect(linesOf(summaryOf(unrepaired([ofDb]))).join('\n')).toMatch(
      /of db.*may be unrelated\n.*shop_prod"\nTo do: Check the change of db first.*\nhomeostat change undo C-1$/,
    );
  });

  test('gives the change that the repair undoes as the cause, if the diagnosis is only a suspicion', () => {
    const suspicion = { kind: 'instance-hang', entity: web, confidence: 0.5, suspected: true } as const;
    const cause = { ...suspicion, evidenceFor: [], evidenceAgainst: [] };
    expect(linesOf(summaryOf(offering(), { cause }))[1]).toMatch(/^Cause: probably this change: .*DATABASE_URL/);
  });

  test('names the stop of the culprit, and not an earlier restart of another service', () => {
    const exited = (agoMs: number, wasRequested: boolean) => [
      { atMs: startMs - agoMs, code: 0, reason: 'exited' as const, ...(wasRequested && { wasRequested }) },
    ];
    const instances = inventory.instances.map((instance) =>
      instance.id === 'shop-redis-1'
        ? { ...instance, state: 'stopped' as const, exits: exited(2_000, true) }
        : { ...instance, exits: exited(170_000, false) },
    );
    const redis = { kind: 'instance', id: 'shop-redis-1' } as const;
    const cause = { ...base.diagnosis.causes[0]!, entity: redis };
    const { changed } = summaryOf(unrepaired(), { cause }, { ...inventory, instances });
    expect(renderForDisplay(changed)).toEqual(['shop-redis-1 was stopped on request, 3 s before the incident']);
  });
});

describe('an approval card', () => {
  const migration = templated(migrationWarning, templated('{0} may run a migration', 'db-migrate'));

  test('gives one reason and the high risk, and folds the other reasons and the confidence', () => {
    const { card, texts } = cardsOf(offering());
    for (const text of texts) {
      expect(text).toMatch(/DATABASE_URL/);
      expect(text).toMatch(/risk high|Risk: high/);
      expect(text).toMatch(/has one replica.*your policy requires it/s);
      expect(text).not.toMatch(
        /Danger|confidence|pushed telemetry|the limit is|intended|not rehearsed|operator approves/,
      );
    }
    expect(card.folded.notes?.join('\n')).toMatch(
      /the limit is 50 %.*earlier settings.*pushed.*intended.*confidence.*not rehearsed/s,
    );
    // Without a chart, this class gives the rows the card's margin.
    expect(texts[1]).toContain('class="plan-rows"');
    expect(cardCommandLines(card)[0]).toBe('  $ homeostat approve INC-0001 --plan 9c1e44aa --confirm INC-0001');
  });

  test('begins with every danger, a migration first, and a check that it does not know counts as one', () => {
    const unknown = asks('limits.new', 'GUARD_OBJECTION', verbatimStatement('a backup is running'));
    const loss = asks('stateAfter.ephemeral.x', 'GUARD_DATA_LOSS', verbatimStatement('the cache is lost'));
    const records = offering({
      checks: [unknown, loss, ...routineChecks],
      dangers: [verbatimStatement('it failed before'), migration],
    });
    for (const text of [...cardsOf(records).texts, linesOf(summaryOf(records)).join('\n')])
      expect(text).toMatch(
        /Danger.*db-migrate may run a migration.*the cache is lost.*it failed before.*a backup is running.*Impact/s,
      );
  });

  test('keeps a migration when a later offer replaces the one that saw it', () => {
    const records: AgentRecord[] = [
      ...offering({ dangers: [migration] }),
      { ...base.approval, state: 'superseded' },
      { ...undo, decisionId: 'D-2' },
      { ...base.verdict, decisionId: 'D-2', checks: routineChecks },
      { ...base.approval, id: 'D-2' },
      { ...incident, decisionIds: ['D-1', 'D-2'] },
    ];
    for (const text of [...cardsOf(records, 'D-2').texts, linesOf(summaryOf(records)).join('\n')])
      expect(text).toContain('db-migrate may run a migration');
  });

  test('`why` and `incident show` print the rest only with --all, and no reason twice', async () => {
    const bench = createCliTestBench();
    try {
      await bench.serve(fakeAgent(offering()));
      const printed = async (line: string) => (await bench.run(line)).stdout;
      const [short, all] = [await printed('why D-1'), await printed('why D-1 --all')];
      expect(short.split('\n').length).toBeLessThan(20);
      expect(short).not.toContain('pushed telemetry');
      for (const reason of ['pushed telemetry', 'the limit is 50 %', 'has one replica', 'may have been intended'])
        expect(all.split(reason), reason).toHaveLength(2);
      expect(await printed('incident show 1')).not.toContain('TIMELINE');
      expect(await printed('incident show 1 --all')).toMatch(/Repair.*DIAGNOSIS.*TIMELINE/s);
    } finally {
      await bench.remove();
    }
  });
});

describe('the page and the screens of one fault', () => {
  const pageOf = (records: readonly AgentRecord[]) => {
    const knowledge = knowledgeOf(records);
    return renderForDisplay(approvalLines(knowledge, knowledge.decisions.get('D-1')!)).join('\n');
  };
  const overviewOf = (records: readonly AgentRecord[], applications = working()) => {
    const [knowledge, status] = [knowledgeOf(records), { ...fakeAgent([]).status(), applications }];
    const overview = buildOverview(knowledge, status, nowMs, { inventory });
    return { ...overview, briefing: leadingBriefing({ knowledge, status, nowMs, inventory }, overview.situation)! };
  };

  test('give the same command for a repair of high risk, and it needs no terminal', async () => {
    const command = 'homeostat approve INC-0001 --plan 9c1e44aa --confirm INC-0001';
    const bench = createCliTestBench();
    try {
      const agent = await bench.serve(fakeAgent(offering()));
      const { exitCode, stderr } = await bench.run('approve INC-0001');
      expect(exitCode).toBe(2);
      for (const text of [pageOf(offering()), stderr, (await bench.run('approvals')).stdout]) {
        expect(text).toMatch(/high risk|risk high/);
        expect(text).toContain(command);
      }
      await bench.run(command.replace('homeostat ', ''));
      expect(agent.submitted).toMatchObject([{ command: { decisionId: 'D-1', answer: 'approve' } }]);
    } finally {
      await bench.remove();
    }
  });

  test('use the owner’s names, and begin with the impact that the title names', () => {
    const stalled = working({ id: 'jobs', unit: 'jobs', reason: 'stalled', workloadId: 'shop-redis' });
    const applications = [{ ...stalled[0]!, slis: [...stalled[0]!.slis, ...working()[0]!.slis] }];
    const titled = { ...incident, namePrefix: 'shop-', impactTitle: templated('Requests fail at {0}', 'web') };
    const overview = overviewOf([...offering(), titled], applications);
    expect(overview.situation.headline).toBe('Requests fail at web');
    expect(statusText(overview, { nowMs, width: 80 })).not.toContain('shop-web ');
    expect(linesOf(summaryOf([...offering(), titled], { applications }))[0]).toContain('requests to web fail');
  });

  test('never date the fault before the change that caused it', () => {
    const early = { ...base.signal, sinceMs: change.atMs - 9_000 };
    const records = [
      early,
      ...offering().map((one) => (one === incident ? { ...incident, signalIds: [early.id] } : one)),
    ];
    expect(summaryOf(records).sinceMs).toBe(change.atMs);
    const { impacts, causes } = overviewOf(records, working({ sinceMs: early.sinceMs })).situation;
    expect([impacts[0]!, causes[0]!].map(shownStartMs)).toEqual([change.atMs, change.atMs]);
  });

  test('`status` keeps the incident and its next action on a small terminal, and --all shows the rest', () => {
    const holds = Array.from({ length: 20 }, (_, index) => ({ entity: `node-${index}`, untilMs: nowMs, why: 'work' }));
    const [overview, layout] = [
      { ...overviewOf(offering()), holds },
      { nowMs, width: 80, height: 24 },
    ];
    const text = statusText(overview, layout);
    expect(text.split('\n').length).toBeLessThan(24);
    expect(text).toMatch(/INC-0001 {2}SEV.*approve INC-0001.*more lines: homeostat status --all$/s);
    expect(statusText(overview, layout, true)).toContain('node-19');
  });

  test('after a rejection, `approve` gives one error with the command that offers the repair again', async () => {
    const bench = createCliTestBench();
    try {
      const refusal = {
        ...asks('approval', 'APPROVAL_CLOSED', verbatimStatement('rejected by maria')),
        effect: 'deny',
      } as const;
      const denied = offering({ effect: 'deny', rule: 'approval', checks: [refusal, ...routineChecks] });
      await bench.serve(fakeAgent([...denied, { ...base.approval, state: 'rejected', why: refusal.why }]));
      const { exitCode, stderr } = await bench.run('approve INC-0001');
      expect(exitCode).toBe(5);
      expect(stderr.trim().split('\n')).toEqual([
        expect.stringContaining('rejected by maria'),
        expect.stringContaining('homeostat reoffer D-1'),
      ]);
    } finally {
      await bench.remove();
    }
  });

  test('say in plain words what an undo has done', () => {
    expect(renderForDisplay(inOwnNames(doneTitleOf(undo, []), 'shop-'))).toBe(
      'Undid the change of DATABASE_URL in web',
    );
  });
});

test('the counts of an outcome are those of the SLI that decided it, and never read "0 of 0"', () => {
  const sli = { id: 'probe', unit: 'probes', isTrusted: true } as const;
  const other = { ...sli, before: { good: 14, bad: 0 }, after: { good: 7, bad: 7 } };
  const own = describeWorkComparison({
    ...sli,
    unit: 'jobs',
    before: { good: 0, bad: 0 },
    after: { good: 71, bad: 0 },
  });
  const why = statement('each', { all: [templated('{0} ({1})', own, 'worker')] });
  expect(workText({ why, work: [other] })).toBe('before: no jobs finished; after: 71 of 71');
});

test('a rollback that only returns to earlier settings names no version, since no image has it', () => {
  const to = (toVersion: string) => ({ name: 'workload.rollback', target: web, params: { toVersion } }) as const;
  expect(planTitle({ steps: [{ action: to('app:1.0'), undo: to('app:1.0+27e8b72') }] })).toBe(
    'Roll back the last deploy of shop-web',
  );
});

test('a quoted log line has no colour codes and no control characters', () => {
  expect(plainLogLine('\u001b[2m10:00\u001b[0m \u001b]0;title\u0007Traceback:\r\n\tboom\u202e\u0000')).toBe(
    '10:00 Traceback: boom',
  );
});

test('a message about an incident links to it if the web UI has an address', () => {
  const sent: string[] = [];
  const note: NotificationMessage = {
    severity: 2,
    title: '',
    text: 'text',
    incidentId: 'INC-0001',
    decisionId: null,
    reason: null,
  };
  const linked = (chatPageUrl: string | undefined) =>
    withIncidentLinks({ name: 'test', notify: ({ text }) => void sent.push(text) }, { chatPageUrl, language: 'en' });
  linked('https://ops.example.org').notify(note, () => {});
  linked('https://ops.example.org').notify({ ...note, incidentId: null }, () => {});
  linked(undefined).notify(note, () => {});
  expect(sent).toEqual(['text\nWeb UI: https://ops.example.org/stories/INC-0001', 'text', 'text']);
});

test('the notice of a start says how long the service was down, and that requests succeed again', () => {
  const exits = { 'worker-3': { atMs: base.action.atMs - 15_000, previousAtMs: null, kind: 'killed' } } as const;
  const counts = { before: { good: 14, bad: 1 }, after: { good: 16, bad: 0 } };
  const work = [{ id: 'web', unit: 'requests', isTrusted: true, ...counts } as const];
  const knowledge = knowledgeOf([
    { ...base.plan, exits },
    base.action,
    { ...base.outcome, verifiedBy: 'readiness', work },
  ]);
  const { result } = describeUnattendedChange(knowledge, knowledge.decisions.get('D-1')!);
  expect(renderForDisplay(result)).toBe('It was down for 15 s; all 16 requests since have succeeded');
});
