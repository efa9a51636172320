import { describe, expect, it } from 'vitest';
import { answerOf, type Band, bandScoreOf, scoreSet, type Warning } from '../../../bench/prediction/score.ts';
import type { TraceCase } from '../../../bench/prediction/trace.ts';

const leak: TraceCase = { name: 'leak', entities: ['leak'], failsAt: 1000, leadMin: 180 };
const cache: TraceCase = { name: 'cache', entities: ['cache'], failsAt: null, leadMin: 180 };
const warning = (name: string, fromS: number, toS = Number.POSITIVE_INFINITY): Warning => ({
  names: [name],
  fromS,
  toS,
});
const band = (name: string, atS: number, ...inS: Band['inS']): Band => ({ names: [name], atS, inS });

describe('the scorer of predictions', () => {
  it.each([
    ['exactly in time', warning('leak', 820), { isRight: true, leadS: 180, isOpenAtFailure: true }],
    ['late', warning('leak', 821), { isRight: false, leadS: 179 }],
    ['after the failure', warning('leak', 1001), { isRight: false, leadS: null }],
    ['withdrawn', warning('leak', 100, 639), { isRight: false, leadS: null }],
    ['closed shortly before the failure', warning('leak', 100, 640), { isRight: true, isOpenAtFailure: false }],
    ['about another case', warning('cache', 100), { isRight: false, warnings: 0 }],
  ])('judges a warning that is %s', (_, given, expected) => {
    expect(answerOf(leak, [given], 15)).toMatchObject(expected);
  });

  it('compares a band with the failure of its own replica, and ignores later bands', () => {
    const replicas = { ...leak, entities: ['a', 'b'], replicaFailsAt: { a: 1000, b: 2000 } };
    const bands = [band('a', 500, 400, 500, 600), band('b', 500, 400, 500, 600), band('a', 1000, 0, 1, 2)];
    expect(bandScoreOf(replicas, bands)).toEqual({ predictions: 2, heldShare: 0.5, relativeWidth: 0.4 });
  });

  it('totals the answers, and weighs the bands of each case equally', () => {
    const disk = { ...leak, name: 'disk', entities: ['disk'] };
    const agent = {
      incidents: [warning('leak', 400), warning('disk', 0), warning('cache', 5, 6), warning('stray', 0)],
      restarted: ['leak', 'cache'],
      bands: [band('leak', 0, 900, 1000, 1100), band('disk', 0, 1, 2, 3), band('disk', 9, 1, 2, 3)],
    };
    expect(scoreSet([leak, disk, cache], agent, { rule: [warning('leak', 900)] }, 15)).toMatchObject({
      contestants: [
        { warnedInTime: 2, healthyWarned: 1, right: 2 },
        { warnedInTime: 0, healthyWarned: 0, right: 1, sharedLead: { failures: 1, agentS: 600, ownS: 100 } },
      ],
      healthyRestarted: 1,
      band: { cases: 2, heldShare: 0.5 },
      unattributed: ['stray'],
    });
  });
});
