import { describe, expect, test } from 'vitest';
import type { RecordedChange } from '../../../../model/changes/recorded-change.ts';
import type { Observation } from '../../../../model/observation.ts';
import { type ActivitySetup, hangWorkers, watchActivity } from '../../../fixtures/task-stack/logged-activity.ts';
import { presetPolicy } from '../../../fixtures/task-stack/night.ts';
import { recordedChange } from '../../recorded-change.ts';
import { type Reply, startWithModel } from './fixture.ts';

const harm: Reply = { choices: ['hand-over'] };
const noHarm: Reply = { choices: ['wait'], harmed: false };

/** A stack of which only logs and usage are known, after 5 healthy minutes. `options` are those of the model. */
function start(replies: Reply[], setup: ActivitySetup = {}, options = {}) {
  const changes: RecordedChange[] = [];
  /** What the API logs besides its requests, at each poll. */
  const api = { lines: (): string[] => [] };
  const tamper: ActivitySetup['tamper'] = (source, sent, observedAtMs) => {
    const all = setup.tamper?.(source, sent, observedAtMs) ?? sent;
    if (source !== 'docker') return all;
    const about = { source, observedAtMs, entity: { kind: 'instance', id: 'api-1' } } as const;
    return [
      ...all.map((seen) =>
        seen.kind === 'inventory' ? { ...seen, part: { ...seen.part, recordedChanges: [...changes] } } : seen,
      ),
      ...api.lines().map((text): Observation => ({ ...about, kind: 'log', severity: 'unknown', text })),
    ];
  };
  let watched!: ReturnType<typeof watchActivity>;
  const { requests } = startWithModel(replies, { policy: presetPolicy('autonomous@2') }, options, (all) => {
    watched = watchActivity({ ...all, countsWork: false, ...setup, tamper });
    return watched;
  });
  const sinceMs = watched.run(300).kernel.nowMs();
  const secondsOf = ({ atMs }: { atMs: number }) => (atMs - sinceMs) / 1_000;
  return {
    watched,
    requests,
    api,
    secondsOf,
    pagedAtS: () => watched.records.filter(({ type }) => type === 'call').map(secondsOf),
    incidents: () => watched.summary().incidents,
    change(): void {
      const id = `C-${changes.length + 1}`;
      changes.unshift(recordedChange('api', { id, setId: `S${id}`, atMs: watched.kernel.nowMs() }));
    },
    /** Logs a line about every 15 s, which is too small a share of the log for the rules. */
    logRarely(text: string): void {
      let lastAtMs = 0;
      api.lines = () => {
        const nowMs = watched.kernel.nowMs();
        if (nowMs - lastAtMs < 15_000) return [];
        lastAtMs = nowMs;
        return [text];
      };
    },
  };
}

const lockError = 'ERROR the update of the branch was refused';

describe('new errors that are too few for the rules', () => {
  test('page within 2 min if the model finds harm, and keep the incident open until they end', () => {
    const stack = start([harm]);
    stack.logRarely(lockError);
    stack.watched.run(1_200);
    expect(stack.pagedAtS()[0]).toBeLessThanOrEqual(120);
    expect([stack.incidents(), stack.requests.length, stack.watched.actions]).toEqual([['open'], 1, []]);
    stack.watched.crashAgent();
    stack.watched.run(300);
    expect(stack.incidents()).toEqual(['open']);
    stack.api.lines = () => [];
    stack.watched.run(200);
    expect(stack.incidents()).toEqual(['recovered']);
  });

  test('are asked about twice if they are harmless, and then only other errors are', () => {
    const stack = start([noHarm]);
    stack.logRarely(lockError);
    stack.watched.run(1_200);
    expect([stack.incidents(), stack.requests.length, stack.pagedAtS()]).toEqual([['recovered'], 2, []]);
    stack.logRarely('ERROR cannot save the upload');
    stack.watched.run(120);
    expect(stack.requests).toHaveLength(3);
  });

  test('page if only the second look finds harm', () => {
    const stack = start([noHarm, harm]);
    stack.logRarely(lockError);
    stack.watched.run(300);
    expect(stack.pagedAtS()).toHaveLength(1);
  });

  test('open nothing if they are one burst, or if the model does not plan', () => {
    const burst = start([harm]);
    burst.api.lines = () => [lockError, lockError];
    burst.watched.run(6);
    burst.api.lines = () => [];
    burst.watched.run(150);
    const unplanned = start([harm], {}, { plans: undefined });
    unplanned.logRarely(lockError);
    unplanned.watched.run(200);
    expect([burst.incidents(), unplanned.incidents()]).toEqual([[], []]);
  });

  test('become part of the fault that the rules find later, which pages once', () => {
    const stack = start([harm]);
    stack.logRarely(lockError);
    stack.watched.run(20);
    hangWorkers(stack.watched);
    stack.watched.run(300);
    expect(stack.incidents()).toEqual(['merged', 'open']);
    expect(stack.pagedAtS()).toHaveLength(1);
  });

  test('are read with the tools only after the brief alone has shown harm', () => {
    const toolsOf = (reply: Reply) => {
      const stack = start([reply], {}, { investigate: 'always' });
      stack.logRarely(lockError);
      stack.watched.run(300);
      return stack.requests.map(({ question }) => question?.tools);
    };
    expect([toolsOf(noHarm), toolsOf(harm)]).toEqual([
      [undefined, undefined],
      [undefined, 'beside-brief'],
    ]);
  });

  test('cost at most six requests an hour, however many kinds an outsider causes', () => {
    const stack = start([noHarm]);
    for (const word of 'abcdefghijkl') {
      stack.logRarely(`ERROR the part ${word.repeat(5)}x cannot be read`);
      stack.watched.run(280);
    }
    expect([stack.requests.length, stack.pagedAtS()]).toEqual([6, []]);
    // A fault is asked about all the same.
    hangWorkers(stack.watched);
    stack.watched.run(120);
    expect(stack.requests.slice(6).map(({ question }) => question?.isAboutAnomaly)).toEqual([undefined]);
  });
});

describe('a change', () => {
  const skipped = 'INFO upload skipped because it is too large';

  test('that is followed by new lines is asked about once, and one that alters nothing is not', () => {
    const stack = start([noHarm]);
    stack.change();
    stack.watched.run(200);
    expect(stack.requests).toEqual([]);
    stack.logRarely(skipped);
    stack.watched.run(700);
    expect([stack.incidents(), stack.requests.length, stack.pagedAtS()]).toEqual([['recovered'], 1, []]);
  });

  test('pages if the model finds harm in them, and stays open while they come', () => {
    const stack = start([harm]);
    stack.change();
    stack.logRarely(skipped);
    stack.watched.run(900);
    expect(stack.pagedAtS()[0]).toBeLessThanOrEqual(120);
    expect([stack.incidents(), stack.watched.actions]).toEqual([['open'], []]);
    stack.api.lines = () => [];
    stack.watched.run(120);
    expect(stack.incidents()).toEqual(['recovered']);
  });
});

describe('a stop whose demand is not seen', () => {
  const unseen = { silent: ['api'], hasNetwork: false };

  test('that was harmless is asked about again only when it lasts longer', () => {
    const stack = start([noHarm], unseen);
    const pause = (seconds: number) => {
      const before = stack.requests.length;
      hangWorkers(stack.watched);
      stack.watched.run(seconds).stack.deaf.clear();
      stack.watched.run(1_000);
      return stack.requests.length - before;
    };
    expect([pause(120), pause(120), pause(300) > 0]).toEqual([1, 0, true]);
    expect(stack.incidents()).toEqual(['recovered', 'recovered', 'recovered']);
  });
});

describe('the model’s finding of no harm', () => {
  /** The workers' store is not known, and the API answers many requests that make no job. */
  const unlinked: ActivitySetup = {
    hasNetwork: false,
    tamper: (_, sent) =>
      sent.map((seen) => (seen.kind === 'inventory' ? { ...seen, part: { ...seen.part, edges: [] } } : seen)),
  };
  const reads = Array.from(
    { length: 40 },
    () => '10.0.0.9 - - [07/Jan/2026:12:00:00 +0000] "GET /shop HTTP/1.1" 200 12',
  );

  function firstPageS(
    reply: Reply,
    setup: ActivitySetup,
    { isBusy = true, ...options } = {} as Record<string, unknown>,
  ) {
    const stack = start([reply], setup, options);
    if (isBusy) stack.api.lines = () => reads;
    const sinceS = stack.secondsOf({ atMs: hangWorkers(stack.watched.run(120)) });
    for (let waitedS = 0; waitedS < 900 && stack.pagedAtS().length === 0; waitedS += 10) stack.watched.run(10);
    return (stack.pagedAtS()[0] ?? Number.NaN) - sinceS;
  }

  test('holds back the page of a stop whose demand is a guess, for at most 10 min', () => {
    const seconds = firstPageS(noHarm, unlinked);
    expect(seconds).toBeGreaterThan(600);
    expect(seconds).toBeLessThan(720);
  });

  test.each<[string, Reply]>([
    ['finds harm', harm],
    ['does not answer', null],
    ['answers nonsense', 'nonsense'],
  ])('is not awaited longer if the model %s', (_, reply) => {
    expect(firstPageS(reply, unlinked)).toBeLessThanOrEqual(150);
  });

  test.each<[string, ActivitySetup, boolean]>([
    ['shares a store with the workers', {}, true],
    ['gets about one request for each job', unlinked, false],
  ])('holds nothing back if the API that still gets work %s', (_, setup, isBusy) => {
    expect(firstPageS(noHarm, setup, { isBusy })).toBeLessThanOrEqual(120);
  });

  test('holds nothing back if the jobs are counted', () => {
    const counted = { ...unlinked, countsWork: true, counted: ['api', 'worker'], policy: presetPolicy('ask@2') };
    // The first page of any new incident waits up to 3 s for an offer, and after this answer none is made.
    expect(firstPageS(noHarm, counted)).toBeLessThanOrEqual(firstPageS(null, counted, { plans: undefined }) + 3);
  });
});

describe('counted work that stops', () => {
  const counted = { counted: ['api', 'worker'], countsWork: true, silent: ['api', 'worker'] };

  test('is asked about before the rules report it, and its one page names the culprit', () => {
    const stack = start([{ ...harm, culprit: 'worker' }], counted);
    hangWorkers(stack.watched);
    const { records, pages } = stack.watched.run(150);
    expect(records.some((record) => record.type === 'signal' && record.kind === 'work-pauses')).toBe(true);
    expect(stack.pagedAtS()).toHaveLength(1);
    expect(JSON.stringify(pages[0])).toContain('the model blames');
  });

  test('is not asked about in a lull', () => {
    const stack = start([harm], counted);
    stack.watched.stack.jobsPerS = 0;
    stack.watched.run(200);
    expect([stack.requests.length, stack.incidents()]).toEqual([0, []]);
  });
});
