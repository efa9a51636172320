import { expect, test } from 'vitest';
import { incidentView } from '../../../views/incident.ts';
import { outcomeText } from '../../../views/record-line.ts';
import { buildIncidentReport } from '../../../views/report.ts';
import { onCallHandoverReport } from '../../../views/reporting/handover.ts';
import { reportSheetMarkdown } from '../../../views/reporting/sheet.ts';
import { actAlonePolicy, screensOf, sentBy } from '../../fixtures/task-stack/screens.ts';
import { type StackSetup, WatchedStack } from '../../fixtures/task-stack/watch.ts';

const alone = (setup: StackSetup = {}) =>
  new WatchedStack({ countsWork: true, policy: actAlonePolicy, approvesAfterMs: 9e6, ...setup }).run(140);

test('an unattended rollback pages nobody, sends one notice, and leads the reports', () => {
  const declared = {
    rollbacks: [
      {
        toVersion: 'v1',
        fields: [{ path: 'image', before: 'v1', after: 'failing' }],
        credentials: [],
        protections: [],
        redoCommand: 'deploy api',
      },
    ],
    sources: [{ action: 'workload.rollback', owner: 'ci', field: 'api.image', reverts: 'at-deploy' as const }],
  };
  const watched = alone();
  watched.stack.deploy('api', 'failing');
  Object.assign(watched.stack.workloads.get('api') ?? {}, declared);
  expect(sentBy(watched.run(400), 'page')).toEqual([]);
  const notices = sentBy(watched, 'notice');
  expect(notices).toMatchObject([{ severity: 4, title: 'Rolled api back' }]);
  expect(notices[0]?.text).toMatch(/api image: failing -> v1\n.+\ndeploy api\nStill to fix: .*api\.image/s);
  const { agent, status, tui, web } = screensOf(watched);
  const timeline = JSON.stringify(incidentView(agent.knowledge(), 'INC-0001', watched.kernel.nowMs())?.timeline);
  const why = watched.records.flatMap((record) => (record.type === 'outcome' ? outcomeText(record) : [])).join();
  for (const text of [notices[0]?.text, status, tui({ columns: 160, rows: 40 }), web.markup, timeline, why])
    expect(text).toMatch(/before: \d+ of \d+ requests good; after: (\d+) of \1/);
  expect(tui()).toContain('C change  R repair');
  const [{ knowledge }, nowMs] = [watched.shell.agent, watched.kernel.nowMs()];
  const reports = [
    buildIncidentReport(knowledge, { only: null, fromMs: 0, nowMs })?.markdown,
    reportSheetMarkdown(onCallHandoverReport(knowledge, 'stack', 0, nowMs)),
  ];
  for (const report of reports) {
    expect(report?.match(/^## (?!Faults).*/gm)?.slice(0, 2)).toEqual([
      '## Changed unattended',
      '## Still to fix at the source',
    ]);
    expect(report).toContain('deploy api');
  }
});

test('an approved change sends no notice', () => {
  const watched = new WatchedStack({ countsWork: true }).run(140);
  watched.stack.deploy('api', 'failing');
  expect([watched.run(300).actions, sentBy(watched, 'notice')]).toEqual([['workload.rollback api'], []]);
});

test('a restart leaves nothing to take back', () => {
  const watched = alone();
  watched.stack.frozen.add('tax');
  watched.stack.set('tax-1', { ready: false });
  expect(sentBy(watched.run(300), 'notice')).toMatchObject([{ text: expect.stringContaining('Nothing to take back') }]);
});

test('the notice of a scale-out has its diff, and a give-back command that is accepted', () => {
  const policy = actAlonePolicy.replace(
    'allowDowntime',
    'changeBudget: { perTarget: 9 per 30m, perCluster: 9 per 1h }, allowDowntime',
  );
  const watched = alone({ policy, approvesAfterMs: 3_000 });
  const replicas = () => watched.stack.workloads.get('worker')?.desired;
  const [declared, usual] = [replicas(), watched.stack.jobsPerS];
  watched.stack.jobsPerS *= 8;
  for (let tries = 0; tries < 60 && replicas() === declared; tries += 1) watched.run(10);
  const scaled = replicas();
  watched.stack.jobsPerS = usual;
  const [{ text = '' } = {}] = sentBy(watched.run(240), 'notice');
  expect(text).toContain(`worker replicas: ${declared} -> ${scaled}`);
  const command = { type: 'give-back', change: /give-back (\S+)/.exec(text)?.[1] ?? '', why: 'not wanted' } as const;
  const accepted: boolean[] = [];
  watched.shell.submit({ idempotencyKey: 'back', person: { id: 'token:local', via: 'cli' }, command }, ({ ok }) =>
    accepted.push(ok),
  );
  const { status } = screensOf(watched.run(600));
  expect([accepted, replicas()], status).toEqual([[true], declared]);
});
