import { expect, test } from 'vitest';
import { incidentNotification } from '../../agent/execute/incident-notification.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { entityStateText } from '../../views/entities/health.ts';
import { buildIncidentReport } from '../../views/report.ts';
import { frontEndsOf } from '../fixtures/task-stack/front-ends.ts';
import { Night } from '../fixtures/task-stack/night.ts';
import { sentBy } from '../fixtures/task-stack/screens.ts';

function stopped() {
  const night = new Night();
  const stoppedAt = formatTimeOfDay(night.watched.kernel.nowMs());
  night.exit('api-1', { code: 0, wasRequested: true });
  return { night: night.run(150), watched: night.watched, stoppedAt };
}

test('a service that was stopped is not said to have crashed, and has one start time everywhere', async () => {
  const { watched, stoppedAt } = stopped();
  const { ask } = frontEndsOf(watched);
  const why = await ask('why is the site down?');
  expect(why.answer).toMatch(/^api-1 exited/);
  expect(why.foundNothing).not.toContain('changes');
  const report = buildIncidentReport(watched.shell.agent.knowledge, {
    only: null,
    fromMs: 0,
    nowMs: watched.kernel.nowMs(),
  });
  const texts = [sentBy(watched, 'page')[0]?.text, (await ask('since when?')).answer, report?.markdown];
  const starts = new Set(texts.flatMap((text) => text?.match(/(?<=since (\S+T)?)\d\d:\d\d:\d\d/g) ?? ['none']));
  expect([...starts]).toEqual([expect.toSatisfy((start: string) => start >= stoppedAt && start !== 'none')]);
  expect((await ask('is api up?')).claims.map(({ text }) => text).join()).toMatch(/api-1: stopped, on host /);
});

test('the stop is still shown after the agent and the service were started again', () => {
  const { night, watched } = stopped();
  watched.crashAgent();
  night.stack.set('api-1', { state: 'running', ready: true, exits: [] });
  expect(frontEndsOf(night.run(10).watched).status).toMatch(/Changed +api-1 was stopped or exited normally/);
});

test('the message that ends an incident says how long it lasted and what repaired it', () => {
  const night = new Night();
  night.exit('api-1');
  const { shell, kernel } = night.run(400).watched;
  const [incident] = shell.agent.knowledge.incidents.values();
  const [ended, repair] = renderForDisplay(incidentNotification(shell.agent, incident!, null, kernel.nowMs()).text);
  expect(ended).toMatch(/^It is resolved\. It lasted \d/);
  expect(repair).toBe('Repair: Restarted api-1');
});

test('a rejected repair is not recommended, and comes with the command that offers it again', async () => {
  const { night, watched } = stopped();
  const { id: decisionId, planHash } = watched.records.findLast((record) => record.type === 'approval')!;
  const command = { type: 'answer', decisionId, planHash, answer: 'deny', reason: null } as const;
  watched.shell.submit({ idempotencyKey: 'no', person: { id: 'token:local', via: 'cli' }, command }, () => {});
  const { answer, nextSteps } = await frontEndsOf(night.run(10).watched).ask('what should I do?');
  expect(answer).toMatch(/^Repair INC-0001 yourself.*was rejected/);
  expect(nextSteps[0]?.command).toBe('homeostat reoffer D-1');
});

test('the state of a workload is not shown as the code of a signal', () => {
  expect(entityStateText('bad-work')).toBe('unhealthy');
});
