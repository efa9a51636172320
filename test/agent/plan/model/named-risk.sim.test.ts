import { describe, expect, test } from 'vitest';
import { Night, presetPolicy } from '../../../fixtures/task-stack/night.ts';
import type { StackSetup } from '../../../fixtures/task-stack/watch.ts';
import { breakApi, restartOf } from '../moves-fixture.ts';
import { type Reply, startWithModel } from './fixture.ts';

function nightWith(replies: Reply[], setup: StackSetup = {}) {
  let night!: Night;
  const { requests } = startWithModel(replies, { policy: presetPolicy('autonomous@2'), ...setup }, {}, (all) => {
    night = new Night(all);
    return night.watched;
  });
  return { night, watched: night.watched, requests };
}

const risk = 'A restart loses the carts, which are kept only in memory.';
const restart = { choices: ['restart api'] };

describe('a repair that has worked once is needed again', () => {
  function repairTwice(replies: Reply[], restartsAgent = false, resetId?: string) {
    const { watched, requests } = nightWith(replies, { approvesAfterMs: 60_000 });
    breakApi(watched, restartOf('api-1'));
    watched.run(1_500);
    if (resetId !== undefined) {
      const command = {
        type: 'reset-breaker',
        entity: { kind: 'workload', id: resetId },
        why: 'it is safe now',
      } as const;
      watched.shell.submit({ idempotencyKey: 'reset', person: { id: 'token:local', via: 'cli' }, command }, () => {});
      watched.run(1);
    }
    if (restartsAgent) watched.crashAgent();
    breakApi(watched.run(300), restartOf('api-1'));
    watched.run(300);
    expect(JSON.stringify(watched.records)).not.toContain('carts');
    return { restarts: watched.actions.length, approvals: watched.approvals, requests: requests.length };
  }

  test('without a risk, it runs unattended and needs no model', () => {
    expect(repairTwice([restart])).toEqual({ restarts: 2, approvals: 0, requests: 1 });
  });

  test.each<[string, Reply, boolean]>([
    ['the model names the risk again', { ...restart, risk }, false],
    ['the agent was restarted, and the model now names no risk', restart, true],
    ['the model no longer answers', null, false],
  ])('with a risk, it asks again if %s', (_, later, restartsAgent) => {
    expect(repairTwice([{ ...restart, risk }, later], restartsAgent)).toMatchObject({ restarts: 2, approvals: 2 });
  });

  test.each([
    ['its workload clears the risk', 'api', 1],
    ['another workload does not clear the risk', 'worker', 2],
  ])('resetting the breaker of %s', (_, id, approvals) => {
    expect(repairTwice([{ ...restart, risk }, restart], true, id)).toMatchObject({ restarts: 2, approvals });
  });
});

/** Without their CPU use the hang is not proven, so the rules' restart is a bounded trial. */
function hangWorkers(replies: Reply[]) {
  const { night, watched, requests } = nightWith(replies);
  for (const id of ['worker-1', 'worker-2', 'worker-3'])
    for (const set of [night.stack.deaf, night.unmeasured]) set.add(id);
  return { night, watched, requests };
}

describe('advice expires', () => {
  test.each<[string, Reply[]]>([
    ['never answered', [null]],
    ['chose to wait, and then stopped answering', [{ choices: ['wait'] }, null]],
    ['chose to wait, and then sent no valid reply', [{ choices: ['wait'] }, 'Restart it.']],
  ])('the rules repair the fault if the model %s', (_, replies) => {
    expect(hangWorkers(replies).night.run(600).watched.actions).toContain('instance.restart worker-1');
  });

  test('a model that keeps choosing to wait is followed', () => {
    expect(hangWorkers([{ choices: ['wait'] }]).night.run(600).watched.actions).toEqual([]);
  });

  test('a hand-over lasts for an hour, and then the model is asked again', () => {
    const { night, watched, requests } = hangWorkers([{ choices: ['hand-over'] }]);
    night.run(3_500);
    const { length } = requests;
    expect(requests.at(-1)?.atMs).toBeLessThan(watched.kernel.nowMs() - 3_000_000);
    expect(night.run(400).watched.actions).toEqual([]);
    expect(requests).toHaveLength(length + 1);
  });
});

describe('what the model forbids does not expire', () => {
  const restartWorker = { choices: ['restart worker'] };
  test.each<[string, Reply[]]>([
    ['a risk named with a wait, if it then stops answering', [{ choices: ['wait'], risk }, null]],
    ['a risk named with a wait, if it then chooses the repair', [{ choices: ['wait'], risk }, restartWorker]],
    ['a harmful entry, if it then stops answering', [{ choices: ['wait'], harmful: ['restart worker'] }, null]],
  ])('the repair asks after %s', (_, replies) => {
    const { night, watched } = hangWorkers(replies);
    night.run(300).watched.crashAgent();
    expect(night.run(300).watched.actions).toEqual([]);
    const verdicts = watched.records.flatMap((record) => (record.type === 'verdict' ? record.checks : []));
    expect(verdicts.map(({ code }) => code)).toContain('GUARD_MODEL_OBJECTS');
  });

  test('a harmful entry runs once the model has chosen it', () => {
    const { night } = hangWorkers([{ choices: ['wait'], harmful: ['restart worker'] }, restartWorker]);
    expect(night.run(300).watched.actions).toContain('instance.restart worker-1');
  });
});
