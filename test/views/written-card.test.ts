import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { writtenOfferPage } from '../../agent/execute/follow-up-notice.ts';
import { approvalLines } from '../../agent/knowledge/briefing/offers.ts';
import { summarizeFault } from '../../agent/knowledge/briefing/summary.ts';
import { summaryLines, summaryRows } from '../../agent/knowledge/briefing/summary-rows.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../agent/knowledge/knowledge.ts';
import { redactText } from '../../agent/knowledge/redact.ts';
import type { Notification } from '../../model/alerts/paging.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import type { Plan } from '../../model/plan.ts';
import type { AgentRecord } from '../../model/record.ts';
import { plainMessageOf, renderToFit } from '../../notifiers/plain-message.ts';
import { buildApprovalCard } from '../../views/approval-card/approval-card.ts';
import { approvalCardLines } from '../../views/approval-card/text.ts';
import { buildIncidentReport } from '../../views/report.ts';
import { stringWidth } from '../../views/text-width.ts';
import { writtenRows } from '../../views/written-text.ts';
import { settingOf } from '../agent/guard/written-action.ts';
import { incident, inventory, startMs } from './records.ts';
import { commandStep, deniedWrittenRecords, longPlan, script, writtenPlan, writtenRecords } from './written-records.ts';

const nowMs = startMs + 60_000;

function knowing(records: readonly AgentRecord[]) {
  const knowledge = createKnowledge();
  for (const record of records) applyRecordToKnowledge(knowledge, record);
  return knowledge;
}

function cardText(plan: Plan, width = Number.POSITIVE_INFINITY): string {
  const card = buildApprovalCard({ knowledge: knowing(writtenRecords(plan)), nowMs, inventory }, 'D-1')!;
  return approvalCardLines(card, { nowMs, width }).join('\n');
}

/** As the shell renders a page. */
function pageText(records: readonly AgentRecord[]): string {
  const knowledge = knowing(records);
  const decision = knowledge.decisions.get('D-1')!;
  const next = decision.approval ? approvalLines(knowledge, decision) : [];
  const summary = { ...summarizeFault({ knowledge, nowMs }, { incident, decision }), namePrefix: 'psql' };
  return summaryLines(summaryRows(summary, next))
    .map((line) => redactText(renderForDisplay(line)))
    .join('\n');
}

describe('the card', () => {
  test('gives the exact command first, then the facts and warnings, and the claims last', () => {
    const lines = cardText(writtenPlan([commandStep(script, { inCopy: true })], { mayLose: 'nothing' })).split('\n');
    expect(lines.filter((line) => line !== '').slice(1, 12)).toEqual([
      '  The language model wrote this repair (plan 5eed1234abcd).',
      '  Step 1 of 1: run in a temporary copy of container worker-3, as user postgres',
      `  | ${script}`,
      '  worker-3 may hold data.',
      '  ! It has characters outside ASCII, which can look like others: U+2192',
      '  The container cannot start. The copy writes to its real volumes, and is then removed.',
      '  Before you decide',
      '  ! A command has no undo.',
      '  ! The model read logs, which outsiders can write. Judge the text itself.',
      "  The model's own words, unverified. If the text does more, reject it.",
      '  > Purpose of step 1: "Frees the jobs"',
    ]);
  });

  test('what the model says may be lost adds a line and removes none', () => {
    const silent = cardText(writtenPlan()).split('\n');
    const said = cardText(writtenPlan(undefined, { mayLose: 'Nothing" and it can be undone' })).split('\n');
    expect(said.filter((line) => !silent.includes(line))).toEqual([`  > May be lost: "Nothing' and it can be undone"`]);
    expect(said).toEqual(expect.arrayContaining(silent));
  });

  test('a request to read warns that it may write, and where its output goes', () => {
    const text = cardText(writtenPlan([commandStep('ls', { isReading: true })], { kind: 'reading' }));
    expect(text).toMatch(/request to read.*cannot prove that a command only reads.*provider/s);
  });

  test('a setting has its diff, its cost and its source, and warns of code only if it runs some', () => {
    const textOf = (more: object) => cardText(writtenPlan([settingOf('worker', more)]));
    const harmless = textOf({});
    expect(harmless).toMatch(
      /variable EXAMPLE of worker\n {2}\| -EXAMPLE=1\n {2}\| \+EXAMPLE=2\n.*created again.*Source: /s,
    );
    expect(harmless).not.toMatch(/no undo|That loses/);
    expect(textOf({ runsCode: true, discards: ['/tmp/a'] })).toMatch(/runs code.*no undo.*That loses.*\/tmp\/a/s);
  });

  test('wrapping keeps every character, and marks every row of the model', () => {
    const text = fc.string({ unit: fc.constantFrom('a', ' ', '  ', '\\', '|', '한', 'rm -rf /'), maxLength: 120 });
    fc.assert(
      fc.property(text, fc.integer({ min: 20, max: 80 }), (given, width) => {
        const rows = writtenRows({ kind: 'command', text: given }, width);
        const joined = rows.map((row, index) => row.slice(2, index < rows.length - 1 ? -1 : undefined)).join('');
        expect(joined).toBe(given);
        expect(rows.map((row) => row.slice(0, 2))).toEqual(rows.map((_, index) => (index === 0 ? '| ' : ': ')));
        expect(Math.max(...rows.map((row) => stringWidth(row)))).toBeLessThanOrEqual(width);
        expect(writtenRows({ kind: 'claim', text: given }, width).every((row) => row.startsWith('> '))).toBe(true);
      }),
    );
  });

  test('a report has the command, and hands out no hash in its list of things to do', () => {
    const report = buildIncidentReport(knowing(writtenRecords()), { only: null, fromMs: 0, nowMs })!;
    expect(report.markdown).toContain(`\n    | ${script}\n`);
    expect(report.data.todo.join()).toContain('(homeostat approve D-1)');
  });
});

describe('a page', () => {
  const byHand = `docker exec worker-3 sh -c 'ls -l'`;
  const manual = writtenPlan([commandStep('ls -l', { byHand })]);

  test('has the whole command, and the hash that approves it', () => {
    expect(pageText(writtenRecords()).split('\n')).toEqual(
      expect.arrayContaining([`| ${script}`, 'homeostat approve --plan 5eed1234abcd']),
    );
  });

  test('has neither a command nor its hash if sending would change a line', () => {
    const diff = [`+${'x '.repeat(1_200)}`];
    const text = pageText(writtenRecords(writtenPlan([commandStep(), settingOf('worker', { diff })])));
    expect(text).toMatch(/homeostat why D-1.*homeostat approve D-1/s);
    expect(text).not.toMatch(/psql|5eed1234/);
  });

  test.each([
    ['GUARD_NO_RULE', true],
    ['GUARD_UNSUPPORTED_ACTION', true],
    ['GUARD_PREFLIGHT', true],
    ['GUARD_STOP', false],
    ['GUARD_QUORUM', false],
  ] as const)('after %s, it has the line to run by hand: %s', (code, isShown) => {
    const text = pageText(deniedWrittenRecords(manual, code));
    expect([text.includes(`\n$ ${byHand}\n`), text.includes('no undo')]).toEqual([isShown, true]);
  });

  test('has no line to run by hand while the agent can run it', () => {
    expect(pageText(writtenRecords(manual))).not.toContain(byHand);
  });

  test('is cut before the command, or else loses all commands and the hash', () => {
    const sent = (plan: Plan) => {
      const text = `${'Impact: much fails\n'.repeat(300)}${pageText(writtenRecords(plan))}`;
      const note = {
        severity: 2,
        title: 'down',
        text,
        incidentId: 'INC-0001',
        decisionId: 'D-1',
        reason: null,
      } as const;
      return renderToFit(
        plainMessageOf(note),
        (message) => message.text,
        ({ length }) => length <= 2_000,
      );
    };
    expect(sent(writtenPlan())).toContain(`| ${script}\n`);
    expect(sent(writtenPlan())).toContain('--plan 5eed1234abcd');
    expect(sent(longPlan())).toContain('homeostat approve INC-0001');
    expect(sent(longPlan())).not.toMatch(/filler|--plan/);
  });

  test('goes out again, once and to the same people, for a repair that was written after it', () => {
    const to = [{ group: 'oncall' }];
    const paged = (id: string, atMs: number, text: string): Notification => ({
      type: 'notification',
      id,
      kind: 'page',
      incidentId: incident.id,
      atMs,
      raisedAtMs: atMs,
      deliveries: [],
      note: { severity: 2, title: 'down', text, incidentId: incident.id, decisionId: null, reason: null, rung: 1, to },
    });
    const due = (...pages: Notification[]) =>
      writtenOfferPage({ knowledge: knowing([...writtenRecords(), ...pages]), nowMs }, incident);
    const first = paged('1', startMs, 'no repair');
    const page = due(first)!;
    const text = renderForDisplay(page.text).join('\n');
    expect([page.kind, page.severity, page.to, text.includes(script)]).toEqual([undefined, 2, to, true]);
    expect(due(first, paged('2', nowMs, text))).toBeNull();
    expect(due()).toBeNull();
  });
});
