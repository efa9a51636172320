import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Policy } from '../../agent/policy/policy.ts';
import { capacityPolicyWith } from '../../bench/capacity/fleet.ts';
import { simulateScenario } from '../../chaos/run.ts';
import { loadAgentFiles } from '../../daemon/agent-files.ts';
import { changeKinds } from '../../model/changes/reported-change.ts';
import { entityKinds } from '../../model/entity.ts';
import { causeKinds, incidentStates } from '../../model/incident.ts';
import { instanceStates } from '../../model/inventory.ts';
import { inLanguage, term } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { approvalStates } from '../../model/plans/approval.ts';
import { signalKinds } from '../../model/signal.ts';
import { countedText, dateTimeText, durationText } from '../../model/text.ts';
import { agentModes, verdictEffects } from '../../model/verdict.ts';
import { parseScenario } from '../../sim/scenario.ts';
import { recordProgressLine } from '../../views/record-line.ts';
import { buildIncidentReport } from '../../views/report.ts';
import { onCallHandoverReport } from '../../views/reporting/handover.ts';
import { incidentHtmlReport } from '../../views/reporting/incident-sheet.ts';
import { reportSheetHtml } from '../../views/reporting/sheet.ts';
import { weeklyReport } from '../../views/reporting/week.ts';
import { untranslatedWords, withoutMarkup } from '../model/untranslated-words.ts';

function run(name: string, minutes: number, policy?: Policy) {
  const read = parseScenario(readFileSync(`sim/scenarios/${name}.yaml`, 'utf8').replace('45m', `${minutes}m`), name);
  const loaded = loadAgentFiles({ policy: 'sim/policy.yaml', playbooks: [] });
  if (!read.ok || !loaded.ok) throw new Error(`${name} cannot be read`);
  return simulateScenario(read.scenario, 1, { ...loaded.files, ...(policy && { policy }), someoneCanAnswer: true });
}

/** Every report of a run, rendered as text. */
function reportsOf({ shell, world, rows }: ReturnType<typeof run>): string[] {
  const [{ knowledge }, nowMs, { clusterId }] = [shell!.agent, world.clock.nowMs(), world];
  return [
    ...[...knowledge.incidents.values()].map((incident) =>
      incidentHtmlReport({ knowledge, incident, clusterId, nowMs, chart: null, draft: null }),
    ),
    reportSheetHtml(weeklyReport(knowledge, clusterId, nowMs)),
    reportSheetHtml(onCallHandoverReport(knowledge, clusterId, nowMs - 3_600_000, nowMs)),
    buildIncidentReport(knowledge, { only: null, fromMs: 0, nowMs })!.markdown,
    ...rows.flatMap(({ record }) => recordProgressLine(record) ?? []).filter((line) => !line.endsWith('…')),
  ];
}

test('the journal is the same in every language', () => {
  const journal = () => run('load-surge', 7, capacityPolicyWith({ floor: 8 })).rows;
  const english = journal();
  const read = () => JSON.stringify(renderForDisplay(english));
  expect(read()).toContain('workload.scale worker to');
  expect(inLanguage('ko', read)).toContain('workload.scale worker (목표');
  expect(inLanguage('ko', journal).at(-1)!.hash).toBe(english.at(-1)!.hash);
});

test.each(['memory-leak', 'bad-deploy'])(
  'every report of %s uses only text from the message catalogue',
  (name) => {
    const ran = run(name, name === 'memory-leak' ? 22 : 15);
    const marked = inLanguage('marked', () => reportsOf(ran)).join('\n');
    expect(untranslatedWords(withoutMarkup(marked))).toEqual([]);
    expect(inLanguage('ko', () => reportsOf(ran))[0]).toMatch(/<html lang="ko">.*\d+월 \d+일.*감지부터 정상화까지/s);
  },
  120_000,
);

test('every enum value has a Korean term, and amounts use Korean formats', () => {
  const codes = [
    causeKinds,
    signalKinds,
    incidentStates,
    instanceStates,
    approvalStates,
    entityKinds,
    changeKinds,
    agentModes,
    verdictEffects,
  ].flat();
  inLanguage('ko', () => {
    expect(codes.filter((code) => term(code) === code)).toEqual([]);
    expect([durationText(200_000), countedText(1_200, 'incident'), dateTimeText(0)]).toEqual([
      '3분 20초',
      '장애 1,200건',
      '1970년 1월 1일 00:00:00 UTC',
    ]);
  });
});

test('the weekly capacity report uses only text from the message catalogue', () => {
  const ran = run('load-surge', 20, capacityPolicyWith({ floor: 8 }));
  const marked = inLanguage('marked', () => reportsOf(ran)).join('\n');
  expect(marked).toContain('Savings from capacity planning');
  expect(untranslatedWords(withoutMarkup(marked))).toEqual(['capacity-up']);
});
