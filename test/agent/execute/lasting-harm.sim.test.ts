import { describe, expect, test } from 'vitest';
import { type ActivitySetup, hangWorkers, watchActivity } from '../../fixtures/task-stack/logged-activity.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { WatchedStack } from '../../fixtures/task-stack/watch.ts';
import { type Reply, startWithModel } from '../plan/model/fixture.ts';

const wakingPagesSince = ({ records }: WatchedStack, sinceMs: number) =>
  records.filter((record) => record.type === 'call' && record.severity <= 2 && record.atMs >= sinceMs);

describe('while a small fault lasts', () => {
  function pagesAfter(failing: string, share: number, then: (night: Night) => unknown) {
    const night = new Night({ policy: presetPolicy('ask@2') });
    night.stack.failedShares.set(failing, share);
    const sinceMs = night.run(300).watched.kernel.nowMs();
    expect(wakingPagesSince(night.watched, 0)).toHaveLength(1);
    then(night);
    return wakingPagesSince(night.run(300).watched, sinceMs);
  }

  test('a crash of the database pages again', () => {
    expect(pagesAfter('worker', 0.15, (night) => night.exit('db-1'))).toHaveLength(1);
  });

  test('a hang of every worker pages again', () => {
    expect(pagesAfter('api', 0.2, (night) => hangWorkers(night.watched))).toHaveLength(1);
  });

  test('the same work pages once more when most of it fails, however often that comes and goes', () => {
    const worsen = (night: Night) => {
      for (const share of [1, 0.15, 1]) {
        night.stack.failedShares.set('worker', share);
        night.run(150);
      }
    };
    expect(pagesAfter('worker', 0.15, worsen)).toHaveLength(1);
  });

  test('time alone does not', () => {
    expect(pagesAfter('worker', 0.15, () => {})).toEqual([]);
  });
});

describe('where only a log shows that every job fails', () => {
  function pagesWith(reply: Reply) {
    const setup: ActivitySetup = { hasNetwork: false };
    let watched!: ReturnType<typeof watchActivity>;
    startWithModel([reply], { policy: presetPolicy('autonomous@2') }, {}, (all) => {
      watched = watchActivity({ ...all, countsWork: false, ...setup });
      return watched;
    });
    watched.more.jobLine = (job) => `INFO invoice ${job} taken`;
    const sinceMs = watched.run(600).kernel.nowMs();
    watched.stack.failedShares.set('worker', 1);
    watched.more.jobLine = (job) => `INFO invoice ${job} taken\nERROR invoice ${job} failed: connection refused`;
    return wakingPagesSince(watched.run(300), sinceMs);
  }

  test('the model’s finding of harm pages, although its offer waits', () => {
    expect(pagesWith({ choices: ['restart worker'], culprit: 'worker' })).toHaveLength(1);
  });

  test('without that finding, the log makes no SEV2', () => {
    expect(pagesWith({ choices: ['wait'], harmed: false })).toEqual([]);
  });
});
