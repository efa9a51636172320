import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { applyRecordToKnowledge, createKnowledge, type Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { FiredAlert } from '../../model/alerts/alert.ts';
import type { Incident } from '../../model/incident.ts';
import { verbatimStatement } from '../../model/statement.ts';
import { alertHygiene, suggestedRuleFile } from '../../views/alert-hygiene.ts';
import { noonMs } from '../agent/guard/fixture.ts';
import { canRun } from '../servers/availability.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const nowMs = noonMs + 7 * 24 * hourMs;

function fire(knowledge: Knowledge, rule: string, atMs: number, more: Partial<FiredAlert> = {}): FiredAlert {
  const alert: FiredAlert = {
    type: 'alert',
    id: `${rule} ${atMs}`,
    atMs,
    source: 'alertmanager',
    trust: 'queried',
    rule,
    entity: { kind: 'node', id: 'node-1' },
    isKnown: true,
    label: 'node',
    severity: 'warning',
    summary: '',
    runbookUrl: null,
    query: `${rule.toLowerCase()} > 1`,
    startedAtMs: atMs,
    endedAtMs: atMs + 4 * minuteMs,
    silence: null,
    ...more,
  };
  applyRecordToKnowledge(knowledge, alert);
  return alert;
}

/** Records an incident that the agent detected itself, with the alerts about it. */
function note(knowledge: Knowledge, openedAtMs: number, alerts: readonly FiredAlert[], lossSinceMs: number | null) {
  const id = 'INC-0001';
  const incident: Incident = {
    type: 'incident',
    id,
    atMs: openedAtMs,
    openedAtMs,
    resolvedAtMs: openedAtMs + hourMs,
    state: 'resolved',
    severity: 2,
    title: verbatimStatement('node-1: node-down'),
    entity: { kind: 'node', id: 'node-1' },
    signalIds: [],
    decisionIds: [],
  };
  applyRecordToKnowledge(knowledge, incident);
  const alertIds = alerts.map((alert) => alert.id);
  applyRecordToKnowledge(knowledge, {
    type: 'context',
    incidentId: id,
    atMs: openedAtMs,
    changes: [],
    alertIds,
    lossSinceMs,
    silence: null,
  });
}

/** A week with one noisy rule, one that duplicates another, one that fires late, and one without problems. */
function week(): Knowledge {
  const knowledge = createKnowledge();
  for (const day of [0, 1, 2, 3]) {
    const atMs = noonMs + day * 24 * hourMs;
    fire(knowledge, 'LoadHigh', atMs);
    fire(knowledge, 'DiskSlow', atMs + 6 * hourMs, { silence: { source: 'a', by: 'ann', why: '', untilMs: nowMs } });
    fire(knowledge, 'QueueSlow', atMs + 6 * hourMs + minuteMs);
  }
  const openedAtMs = noonMs + 10 * hourMs;
  note(knowledge, openedAtMs, [fire(knowledge, 'NodeDown', openedAtMs + 5 * minuteMs)], openedAtMs - 2 * minuteMs);
  fire(knowledge, 'Watchdog', noonMs, { severity: 'info' });
  fire(knowledge, 'Rare', noonMs);
  return knowledge;
}

test('lists unactioned, duplicate and late alert rules, each with a proposed change', () => {
  const { fired, rules, findings } = alertHygiene(week(), noonMs, nowMs);
  expect([fired, rules]).toEqual([14, 5]);
  expect(findings).toEqual([
    {
      rule: 'LoadHigh',
      problem: 'nobody-acts',
      fired: 4,
      why: 'LoadHigh fired 4 times: nobody acted on this alert, and it never fired for longer than 4 min',
      change: ['- alert: LoadHigh', '  expr: loadhigh > 1', '  for: 5m'],
    },
    {
      rule: 'QueueSlow',
      problem: 'comes-with-another',
      fired: 4,
      why: 'QueueSlow fired 4 times: DiskSlow always fires with it and reports the same fault',
      change: [
        '- alert: QueueSlow',
        '  expr: (queueslow > 1) unless on (node) ALERTS{alertname="DiskSlow", alertstate="firing"}',
      ],
    },
    {
      rule: 'NodeDown',
      problem: 'comes-late',
      fired: 1,
      why: 'NodeDown fired 1 time: it fires 7 min after the agent detected the fault or an SLO began to degrade',
      change: ['- alert: NodeDown', '  expr: nodedown > 1', '  for: 0s', '  keep_firing_for: 5m'],
    },
  ]);
});

test.runIf(canRun('prometheus'))('Prometheus accepts the proposed rule file, whatever a rule is named', () => {
  const knowledge = week();
  for (const day of [0, 1, 2])
    fire(knowledge, 'a": {b}\n- #', noonMs + day * 24 * hourMs + 3 * hourMs, { query: 'up{job="a"} == 0' });
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-rules-'));
  const file = join(folder, 'rules.yml');
  writeFileSync(file, suggestedRuleFile(alertHygiene(knowledge, noonMs, nowMs)));
  try {
    expect(execFileSync('promtool', ['check', 'rules', file]).toString()).toContain('SUCCESS: 4 rules found');
  } finally {
    rmSync(folder, { recursive: true });
  }
});
