import { describe, expect, it } from 'vitest';
import { startingPolicyText } from '../../cli/commands/init/starting-policy.ts';
import { pageTemplates } from '../../cli/commands/playbook/page-templates.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import type { Observation } from '../../model/observation.ts';
import { templated } from '../../model/statement.ts';
import { type StackSetup, WatchedStack } from '../fixtures/task-stack/watch.ts';

type Tamper = NonNullable<StackSetup['tamper']>;

/** A healthy stack whose telemetry shows a fault for some time. It is watched for three minutes from its start. */
function suffer(fault: Tamper, seconds = 180, setup: StackSetup = {}): WatchedStack {
  let isFaulty = false;
  const tamper: Tamper = (source, sent, nowMs) => (isFaulty ? fault(source, sent, nowMs) : sent);
  const watched = new WatchedStack({ playbooks: [], ...setup, tamper });
  watched.stack.readsPerS = 10;
  watched.run(200);
  isFaulty = true;
  watched.run(seconds);
  isFaulty = false;
  return watched.run(180 - seconds);
}

const pagesOf = ({ records }: WatchedStack) => records.filter((record) => record.type === 'call');

const level =
  (id: string, metric: string, value: number): Tamper =>
  (_, sent) =>
    sent.map((seen) =>
      seen.kind === 'metric' && seen.entity.id === id && seen.name === metric ? { ...seen, value } : seen,
    );

describe.each([
  ['4 % errors', 'call.failures', 0.04],
  ['20 % errors', 'call.failures', 0.2],
  ['slowness', 'call.duration', 900],
])('without an SLO, %s', (_, metric, value) => {
  it('pages within three minutes where work enters', () => {
    expect(pagesOf(suffer(level('nginx', metric, value)))).toMatchObject([{ severity: 2 }]);
  });

  it('pages nobody in a burst', () => {
    expect(pagesOf(suffer(level('nginx', metric, value), 90).run(120))).toEqual([]);
  });

  it('pages behind a caller only if that is not measured', () => {
    expect(pagesOf(suffer(level('api', metric, value)))).toEqual([]);
    expect(pagesOf(suffer(level('api', metric, value), 180, { without: /nginx call\.[fd]/ }))).toHaveLength(1);
  });
});

it.each(['failing', 'deaf'])('pages for %s workers, whose rollback waits for its approval', (version) => {
  const watched = new WatchedStack({ approvesAfterMs: 600_000 }).run(140);
  watched.stack.deploy('worker', version);
  expect(pagesOf(watched.run(180))).toMatchObject([{ severity: 2, code: 'GUARD_RULE_ASK' }]);
  expect(watched.approvals).toBe(1);
});

it.each([
  ['pages', 900_000, [{ severity: 2 }]],
  ['pages nobody if it is soon repaired,', 3_000, []],
])('%s when the only replica hangs where work enters', (_, approvesAfterMs, pages) => {
  const watched = new WatchedStack({ approvesAfterMs, without: /nginx/ });
  watched.stack.set('api-1', { ready: null });
  watched.run(140).stack.frozen.add('api');
  expect(pagesOf(watched.run(180))).toMatchObject(pages);
});

it('pages while a futile repair is being verified, but not after one that helps', () => {
  const pagesAfterRollback = (helps: boolean) => {
    let keepsFailing = false;
    const tamper: Tamper = (source, sent, nowMs) =>
      (keepsFailing ? ['nginx', 'api'] : []).reduce(
        (all, id) => level(id, 'call.failures', 1)(source, all, nowMs),
        sent,
      );
    const watched = new WatchedStack({ tamper }).run(140);
    watched.stack.deploy('api', 'failing');
    keepsFailing = !helps;
    expect(watched.run(180).actions).toEqual(['workload.rollback api']);
    return pagesOf(watched);
  };
  expect(pagesAfterRollback(false)).toMatchObject([{ severity: 2, code: 'HARM_LASTS' }]);
  expect(pagesAfterRollback(true)).toEqual([]);
});

describe('an access log', () => {
  const answers =
    ({ status = 502, of = 4, path = '/cart', from = 'docker', isSampled = false }): Tamper =>
    (source, sent, observedAtMs) => {
      if (source !== from || (isSampled && observedAtMs % 27_000 !== 0)) return sent;
      const line = (_: unknown, index: number): Observation => ({
        ...{ kind: 'log', source, observedAtMs, severity: 'unknown', ...(isSampled && { isSampled }) },
        entity: { kind: 'instance', id: 'nginx-1' },
        text: `10.0.0.9 - - "GET ${path} HTTP/1.1" ${index % of === 0 ? status : 200} 157`,
      });
      return [...sent, ...Array.from({ length: 40 }, line)];
    };

  it.each([false, true])('pages as a SEV2 for a lasting share of 5xx; sampled: %s', (isSampled) => {
    const watched = suffer(answers({ isSampled }), 180, { without: /./ });
    expect(pagesOf(watched)).toMatchObject([{ severity: 2 }]);
    expect(watched.run(400).summary().incidents).toEqual(['recovered']);
  });

  it.each([
    ['a burst', {}, 90],
    ['a small share', { of: 40 }, 180],
    ['client errors', { status: 404 }, 180],
    ['pushed lines', { from: 'otlp' }, 180],
  ])('pages nobody for %s', (_, log, seconds) => {
    expect(pagesOf(suffer(answers(log), seconds, { without: /./ }).run(60))).toEqual([]);
  });

  it('counts failing health checks as no harm, so they page only as a cause without a repair', () => {
    const watched = suffer(answers({ path: '/readyz' }), 180, { without: /./ }).run(60);
    expect(pagesOf(watched)).toMatchObject([{ severity: 3, code: 'PLAN_NONE' }]);
  });
});

const suspected = (more: Partial<Condition> = {}): Tamper => {
  const condition: Condition = {
    ...{ type: 'address-wrong', key: 'api', reason: null, explains: [], evidence: [], confidence: 0.7 },
    entity: { kind: 'workload', id: 'api' },
    object: { kind: 'workload', namespace: null, name: 'api' },
    summary: templated('no such host'),
    severity: 2,
    suspected: true,
    ...more,
  };
  return (source, sent) =>
    sent.map((seen) =>
      source === 'docker' && seen.kind === 'inventory'
        ? { ...seen, part: { ...seen.part, conditions: [condition] } }
        : seen,
    );
};

it('keeps the severity that an engine proves, though the cause is only suspected', () => {
  expect(pagesOf(suffer(suspected({ provenSeverity: 2 })))).toMatchObject([{ severity: 2 }]);
  expect([...suffer(suspected()).shell.agent.knowledge.incidents.values()]).toMatchObject([{ severity: 3 }]);
});

describe('an owner’s playbook that only pages', () => {
  const written = startingPolicyText('ask', 'stack', 'UTC');
  it.each([
    ['needs no approval under a new policy', written, 'auto'],
    [
      'needs none under an `ask` rule',
      `${written}rules: [{ id: page, effect: ask, actions: [person.page], why: Asks. }]`,
      'auto',
    ],
    [
      'is still denied by a rule',
      `${written}rules: [{ id: quiet, effect: deny, actions: [person.page], why: Quiet. }]`,
      'deny',
    ],
  ])('%s', (_, policy, effect) => {
    const setup = { policy, playbooks: pageTemplates(), tamper: suspected(), approvesAfterMs: 600_000 };
    const watched = new WatchedStack(setup).run(240);
    expect(watched.records.findLast(({ type }) => type === 'verdict')).toMatchObject({ effect });
    // If the playbook may not page, the rule does, and only its page has passed through the outbox.
    expect(pagesOf(watched).map(({ pageId }) => pageId === undefined)).toEqual([effect === 'auto']);
  });
});
