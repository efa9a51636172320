import { expect, test } from 'vitest';
import { evaluatePlan } from '../../../agent/guard/guard.ts';
import { renderForDisplay } from '../../../model/messages/render.ts';
import type { Observation } from '../../../model/observation.ts';
import { Night } from '../../fixtures/task-stack/night.ts';
import { sentBy } from '../../fixtures/task-stack/screens.ts';
import { askFirstPolicy } from '../../fixtures/task-stack/watch.ts';

const conditionsIn = (night: Night, name: string) =>
  night.verdicts().flatMap(({ evidence }) => evidence?.conditions.filter((condition) => condition.name === name) ?? []);

test('a page begins with a migration, even if no rule of the policy reads the evidence', () => {
  const night = new Night({ policy: askFirstPolicy });
  night.logs.set('api-1', 'INFO Running upgrade 0038 -> 0039');
  night.stack.deploy('api', 'failing');
  const [page] = sentBy(night.run(150).watched, 'page');
  expect(page?.text).toMatch(/^Danger: the log of api mentions a migration; .*\nImpact: \d+ of \d+ requests to /);
  expect(page?.text).toMatch(/\nRepair: Roll back api.*\nhomeostat approve INC-0001\n/s);
});

test('failures that only an access log shows are not called unmeasured', () => {
  const asLogged = (seen: Observation): Observation =>
    seen.kind === 'work' ? { ...seen, measure: { ...seen.measure, source: 'access-log' } } : seen;
  const night = new Night({ tamper: (_, sent) => sent.map(asLogged), without: / (work|call)\./ });
  night.stack.deploy('api', 'failing');
  // An access log alone leads to no rollback, so the plan comes from the same night with all of its metrics.
  const measured = new Night({ policy: askFirstPolicy });
  measured.stack.deploy('api', 'failing');
  const plan = measured.run(100).watched.records.find((record) => record.type === 'plan')!;
  const { shell, kernel } = night.run(100).watched;
  const { evidence } = evaluatePlan(shell.agent, plan, 'apply', kernel.nowMs())!;
  const last = evidence?.conditions.find(({ name }) => name === 'bad-after');
  expect(renderForDisplay(last?.why)).toMatch(/^only the access log of \w+ shows the failures$/);
});

test('a service that was asked to stop is not also said to have been stopped by nobody', () => {
  const night = new Night();
  night.exit('api-1', { code: 0, wasRequested: true });
  const texts = renderForDisplay(['crashed', 'untouched'].map((name) => conditionsIn(night.run(20), name).at(-1)?.why));
  expect(texts).toEqual([expect.stringContaining('did not crash'), expect.stringMatching(/^the journal holds no /)]);
});

test('the logs of a service are not listed as unseen while the agent reads them', () => {
  const notSeenWith = (readsLogs: boolean) => {
    const night = new Night();
    if (readsLogs)
      night.forge = (source, nowMs) =>
        source === 'docker'
          ? [
              {
                kind: 'activity',
                source,
                observedAtMs: nowMs,
                entity: { kind: 'instance', id: 'api-1' },
                logRead: { fromMs: nowMs - 5_000 },
              },
            ]
          : [];
    night.stack.isApiBroken = true;
    const { records } = night.run(200).watched;
    return records.flatMap((record) => (record.type === 'diagnosis' ? record.notSeen.map(({ code }) => code) : []));
  };
  expect(notSeenWith(false)).toContain('see-inside-service');
  expect(notSeenWith(true)).not.toContain('see-inside-service');
});
