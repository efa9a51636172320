import { describe, expect, test } from 'vitest';
import { startingPolicyText } from '../../../../cli/commands/init/starting-policy.ts';
import type { RecordedChange } from '../../../../model/changes/recorded-change.ts';
import type { Observation } from '../../../../model/observation.ts';
import { watchActivity } from '../../../fixtures/task-stack/logged-activity.ts';
import type { WatchedStack } from '../../../fixtures/task-stack/watch.ts';
import { recordedChange } from '../../recorded-change.ts';
import { breakApi, never, nobodyAnswers, offers, restartOf, start } from '../moves-fixture.ts';
import { entriesOf, type Reply, startWithModel } from './fixture.ts';

const offered = (watched: WatchedStack, sinceMs = 0) =>
  offers(watched, sinceMs).map(({ plan }) => `${plan.steps[0]!.action.name} ${plan.steps[0]!.action.target.id}`);

/** The API fails until `tax` is restarted, which the rules do not suspect. */
function playHiddenFault(replies: Reply[], setup = {}, seconds = 300, options = {}) {
  const played = startWithModel(replies, setup, options);
  breakApi(played.watched, restartOf('tax-1'));
  played.watched.run(seconds);
  return played;
}

describe('the model’s choice', () => {
  test('is the first and only offer, after one request, and repairs what the rules do not suspect', () => {
    const { watched, requests } = playHiddenFault([{ choices: ['restart tax'], culprit: 'tax' }]);
    expect(offered(watched)).toEqual(['instance.restart tax-1']);
    expect(offers(watched)[0]).toMatchObject({
      plan: { origin: 'model', cause: { entity: { id: 'tax' }, confidence: 0 } },
      outcome: { result: 'succeeded', verifiedBy: 'work' },
    });
    expect(requests).toHaveLength(1);
  });

  test('is made from a menu that covers every workload', () => {
    const entries = entriesOf(playHiddenFault([null], {}, 120).requests[0]!);
    expect(entries).toEqual(
      expect.arrayContaining([
        'restart api',
        'restart tax',
        'restart nginx',
        'scale api 2',
        'scale api 4',
        'wait',
        'hand-over',
      ]),
    );
  });

  test('leaves neither the brief nor its words in the journal, which every reader sees', () => {
    const { watched } = playHiddenFault([{ choices: ['restart tax'] }], nobodyAnswers, 120);
    const journal = JSON.stringify(watched.records);
    expect(journal).toContain('"isHarmed":true');
    expect(journal).not.toMatch(/own words|WORKLOADS/);
  });

  test('asks for approval under an autonomous policy', () => {
    const policy = startingPolicyText('autonomous', 'stack', 'UTC').replace(/autonomous@\d+/, 'autonomous@1');
    const { watched } = playHiddenFault([{ choices: ['restart tax'] }], { ...nobodyAnswers, policy });
    expect(offered(watched)).toEqual(['instance.restart tax-1']);
    expect(watched.actions).toEqual([]);
  });

  test('is not offered if it would copy a data store', () => {
    const { watched, requests } = playHiddenFault([{ choices: ['scale db 2', 'restart tax'] }]);
    expect(requests[0]!.user).toMatch(/^M\d+ scale db to 2 replicas: refused/m);
    expect(offered(watched)).toEqual(['instance.restart tax-1']);
  });

  test('undoes a change that the rules do not blame', () => {
    const change = recordedChange('tax');
    const tamper = (source: string, sent: Observation[]) =>
      sent.map((seen) =>
        source === 'docker' && seen.kind === 'inventory'
          ? { ...seen, part: { ...seen.part, recordedChanges: [change] } }
          : seen,
      );
    const setup = { ...nobodyAnswers, tamper, accepts: ['change.revert'] };
    expect(offered(playHiddenFault([{ choices: ['undo tax C-tax'] }], setup).watched)).toEqual(['change.revert tax']);
  });

  test('can create a deleted workload of the application again, which the rules do not blame', () => {
    const entity = { kind: 'resource', id: 'Deployment/mailer' } as const;
    const change = recordedChange('mailer', { verb: 'deleted', entity, fields: [], undo: { rolledIds: [] } });
    const tamper = (source: string, sent: Observation[]) =>
      sent.map((seen) =>
        source === 'docker' && seen.kind === 'inventory'
          ? { ...seen, part: { ...seen.part, recordedChanges: [change] } }
          : seen,
      );
    const setup = { ...nobodyAnswers, tamper, accepts: ['change.revert'] };
    const { watched, requests } = playHiddenFault([{ choices: ['undo Deployment/mailer C-mailer'] }], setup);
    expect(requests[0]!.user).toMatch(/^M\d+ undo C-mailer: create the deleted .*mailer again.*: asks/m);
    expect(offered(watched)).toEqual(['change.revert Deployment/mailer']);
  });

  test('is made again with the result of a failed attempt, before anything else is offered', () => {
    const replies = [{ choices: ['restart api', 'restart nginx'] }, { choices: ['restart tax'] }];
    const { watched, requests } = playHiddenFault(replies, {}, 600);
    expect(offered(watched)).toEqual(['instance.restart api-1', 'instance.restart tax-1']);
    expect(requests).toHaveLength(2);
    expect(requests[1]!.user.split('HISTORY')[1]).toMatch(/restart api-1. Result: FAILED/);
  });

  test('is remembered once counted work has confirmed it, and needs no model the next time', () => {
    const { watched, requests } = playHiddenFault([{ choices: ['restart tax'] }], {}, 1_500);
    const sinceMs = watched.kernel.nowMs();
    breakApi(watched, restartOf('tax-1'));
    expect(offered(watched.run(300), sinceMs)).toEqual(['instance.restart tax-1']);
    expect(requests).toHaveLength(1);
  });
});

describe('the rules', () => {
  const alone = () => {
    const watched = start({ ...nobodyAnswers, countsWork: true });
    breakApi(watched, never);
    return offered(watched.run(300));
  };

  test.each<[string, Reply]>([
    ['never comes', null],
    ['is not JSON', 'Restart everything.'],
    ['names an entry that is not on the menu', { choices: ['M999'] }],
  ])('stay in charge if the reply %s', (_, reply) => {
    const { watched, secondsAfterOpening } = playHiddenFault([reply], nobodyAnswers);
    expect(offered(watched)).toEqual(alone());
    expect(secondsAfterOpening(offers(watched)[0]!.plan.atMs)).toBeLessThan(85);
  });

  test('offer nothing that the model has ruled out', () => {
    expect(alone()).toEqual(['instance.restart api-1']);
    const { watched } = playHiddenFault([{ choices: ['restart db'], harmful: ['restart api'] }], nobodyAnswers);
    expect(offered(watched)).not.toContain('instance.restart api-1');
  });

  test('offer nothing unproven after a hand-over, and still page', () => {
    const { watched } = playHiddenFault([{ choices: ['hand-over'] }]);
    expect(offered(watched)).toEqual([]);
    expect(watched.records.some(({ type }) => type === 'call')).toBe(true);
  });

  test('start what has crashed without waiting for the model', () => {
    const policy = startingPolicyText('autonomous', 'stack', 'UTC');
    const { watched, requests } = startWithModel([null], { ...nobodyAnswers, policy });
    const exits = [{ atMs: watched.kernel.nowMs(), code: 139, reason: 'error' }];
    watched.stack.set('tax-1', { state: 'stopped', ready: false, exits } as never);
    expect(watched.run(120).actions).toEqual(['instance.restart tax-1']);
    expect(requests).toEqual([]);
  });
});

describe('the trigger', () => {
  test('does not ask about a healthy stack', () => {
    const { watched, requests } = startWithModel([null]);
    watched.run(600);
    expect(requests).toEqual([]);
  });

  test('in a SEV4, asks before the rules offer to undo a blamed change', () => {
    const recordedChanges: RecordedChange[] = [];
    const tamper = (source: string, sent: Observation[]) =>
      sent.map((seen) =>
        source === 'docker' && seen.kind === 'inventory'
          ? { ...seen, part: { ...seen.part, recordedChanges: [...recordedChanges] } }
          : seen,
      );
    const setup = { ...nobodyAnswers, tamper, accepts: ['change.revert'] as const, countsWork: false };
    const { watched, requests } = startWithModel([{ choices: ['wait'], harmed: false }], setup, {}, (all) =>
      watchActivity({ policy: startingPolicyText('ask', 'stack', 'UTC'), ...all }).run(240),
    );
    recordedChanges.push(recordedChange('worker', { atMs: watched.kernel.nowMs() }));
    watched.stack.deaf.add('worker-2');
    const { incidents } = watched.run(200).shell.agent.knowledge;
    expect([...incidents.values()].map(({ severity }) => severity)).toEqual([4]);
    expect([requests.length > 0, offered(watched)]).toEqual([true, []]);
  });

  test('asks again after a wait, each time after twice as long', () => {
    const { requests } = playHiddenFault([{ choices: ['wait'] }], {}, 600);
    const gaps = requests.slice(1).map(({ atMs }, index) => Math.round((atMs - requests[index]!.atMs) / 60_000));
    expect(gaps).toEqual([1, 2, 4]);
  });

  test('does not repeat a request while an offer waits and nothing changes', () => {
    expect(playHiddenFault([{ choices: ['restart tax'] }], nobodyAnswers, 900).requests).toHaveLength(1);
  });

  test.each([
    ['always', 'beside-brief'],
    [true, 'beside-brief'],
    [false, undefined],
  ])('with llm.investigate: %s, offers the tools in the same request', (investigate, tools) => {
    const { requests } = playHiddenFault([{ choices: ['restart tax'] }], {}, 120, { investigate });
    expect(requests.map(({ question }) => question?.tools)).toEqual([tools]);
  });

  test.each([false, true, 'always'])('sends nothing without llm.plans (investigate: %s)', (investigate) => {
    expect(playHiddenFault([null], nobodyAnswers, 600, { plans: undefined, investigate }).requests).toEqual([]);
  });
});
