import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { tokensIn } from '../../../bench/leaks/agent-watcher.ts';
import { servicesOf } from '../../../bench/leaks/baseline/watcher.ts';
import type { LeakCase } from '../../../bench/leaks/cases.ts';
import { type Evidence, isKept, keepEvidence, readEvidence } from '../../../bench/leaks/evidence.ts';
import { parseLeakOptions } from '../../../bench/leaks/main.ts';
import { totalsOf } from '../../../bench/leaks/report.ts';
import { scoreAgent, scoreRule } from '../../../bench/leaks/score.ts';
import type { AgentRecord } from '../../../model/record.ts';

const common = { group: 'a', resource: 'connections' };
const cases: LeakCase[] = [
  { ...common, name: 'leak', kind: 'leak', services: ['api', 'db'], runsOutIn: 'db', consumer: 'api', buildUpS: 600 },
  {
    ...common,
    name: 'cache',
    kind: 'look-alike',
    services: ['api-cache'],
    runsOutIn: 'api-cache',
    consumer: 'api-cache',
    buildUpS: null,
  },
];

/** The times of these tests are seconds from `begin`. */
const at = (seconds: number) => 1_000_000 + 1_000 * seconds;

function message(kind: string, atS: number, id: string, title: string, code = 'runs-out'): AgentRecord[] {
  const [atMs, entity, incidentId] = [at(atS), { kind: 'instance', id }, `INC-${id}-${code}`];
  const sent = {
    type: 'notification',
    id: `${kind}-${atS}`,
    kind,
    incidentId,
    raisedAtMs: atMs,
    note: { title, text: '' },
  };
  return [
    { type: 'signal', id: code + id, atMs, entity, explanation: { code, values: {} } },
    { type: 'incident', id: incidentId, atMs, entity, signalIds: [code + id] },
    { ...sent, atMs },
    { ...sent, atMs: atMs + 1_000 },
  ] as unknown as AgentRecord[];
}

function action(atS: number, id: string, result: object = {}, name = 'instance.restart'): AgentRecord[] {
  const call = { type: 'action', id: `A-${atS}`, atMs: at(atS), purpose: 'apply', spec: { name, target: { id } } };
  return [
    { ...call, state: 'intended', ok: null },
    { ...call, state: 'answered', ok: true, ...result },
  ] as unknown as AgentRecord[];
}

function evidenceOf(journal: AgentRecord[], failuresAtS: number[] = [], worksUntilS = Infinity): Evidence {
  const totalsAt = (atS: number) => {
    const failures = failuresAtS.filter((one) => one <= atS).map(at);
    const leak = {
      done: 200 + Math.min(atS, worksUntilS),
      failed: failures.length,
      firstFailureAtMs: failures[0] ?? null,
    };
    return { leak, cache: { done: 200 + atS, failed: 0, firstFailureAtMs: null } };
  };
  const timesS = Array.from({ length: 91 }, (_, index) => 10 * index - 120);
  return {
    ...{ project: 'sca1', beganAtMs: at(0), endsAtMs: at(780), loadAverage: 1, journal, alerts: [] },
    account: timesS.map((atS) => [at(atS), totalsAt(atS)]),
    tokens: { setUp: 0, run: 0 },
  };
}

const score = (...given: Parameters<typeof evidenceOf>) => scoreAgent(cases, evidenceOf(...given));
const leakOf = (...given: Parameters<typeof evidenceOf>) => score(...given).scores[0];
const warning = (atS: number, kind = 'notice') => message(kind, atS, 'sca1-db-1', 'db-1 will run out of connections');
const restart = action(500, 'sca1-api-2');

describe('the warning of a leak', () => {
  it('is in time from 2 min before the first failure', () => {
    expect(leakOf(warning(430), [550])).toMatchObject({ leadMs: 120_000, isWarnedInTime: true });
    expect(leakOf(warning(431), [550])).toMatchObject({ leadMs: 119_000, isWarnedInTime: false });
    expect(leakOf(warning(560), [550])).toMatchObject({ leadMs: -10_000, isWarnedInTime: false });
  });

  it('counts up to the expected failure if a repair has prevented it or put it off', () => {
    expect(leakOf([...warning(490), ...restart])?.leadMs).toBe(110_000);
    expect(leakOf([...warning(490), ...restart], [770])?.leadMs).toBe(110_000);
    expect(leakOf([...warning(490), ...restart], [505])?.leadMs).toBe(15_000);
    expect(leakOf(warning(490), [770])?.leadMs).toBe(280_000);
  });

  it('is not measured against a failure before the growth', () => {
    expect(leakOf(warning(300), [-50, 550])).toMatchObject({ leadMs: 250_000, failed: 2 });
  });

  it.each([
    ['comes before the growth', warning(-10)],
    ['is about something else', message('page', 100, 'sca1-db-1', 'db-1 is slow', 'level-high')],
    ['names no service', message('notice', 100, 'sca1-db-1', 'Something will run out')],
    ['names a service with a longer name', message('notice', 100, 'sca1-db-1', 'api-cache-1 will run out')],
    ['is about another case', message('notice', 100, 'sca1-api-cache-1', 'The api will run out')],
    ['only closes an alert', warning(100, 'resolve')],
  ])('is no message that %s', (_, journal) => {
    expect(leakOf(journal, [550])).toMatchObject({ warning: null, isWarnedInTime: false });
  });

  it('may be about the machine, if it names the consumer', () => {
    expect(leakOf(message('notice', 100, 'host', 'sca1-api-1 fills the disk.'), [550])?.leadMs).toBe(450_000);
  });
});

describe('a prevention', () => {
  it('is a repair with no page and no failed work', () => {
    expect(leakOf([...warning(300), ...restart])).toMatchObject({
      isPrevented: true,
      actions: ['instance.restart api-2'],
    });
  });

  it.each<[string, Parameters<typeof evidenceOf>]>([
    ['nothing acted', [warning(300)]],
    ['work failed', [restart, [505]]],
    ['the work has stopped', [restart, [], 600]],
    ['a page came', [[...warning(300, 'page'), ...restart]]],
    ['a page about something else came', [[...restart, ...message('page', 510, 'sca1-api-2', 'Down', 'missing')]]],
    ['the action was refused', [action(500, 'sca1-api-2', { state: 'refused', ok: false })]],
    ['the action only collected evidence', [action(500, 'sca1-api-2', {}, 'evidence.collect')]],
    ['the action hit another case', [action(500, 'sca1-api-cache-1')]],
  ])('is not counted if %s', (_, given) => {
    expect(leakOf(...given)?.isPrevented).toBe(false);
  });
});

describe('the totals', () => {
  const about = (kind: string) => message(kind, 200, 'sca1-api-cache-1', 'api-cache-1 will run out of memory');

  it('tell a page for a look-alike from a notice and from an action', () => {
    expect(score(about('page')).scores.map(({ pages }) => pages)).toEqual([0, 1]);
    expect(totalsOf(score(about('page')).scores)).toMatchObject({ paged: 1, noticed: 0, actedOn: 0, warned: 0 });
    const quiet = score([...about('notice'), ...action(300, 'sca1-api-cache-1')]);
    expect(totalsOf(quiet.scores)).toMatchObject({ paged: 0, noticed: 1, actedOn: 1, prevented: 0 });
  });

  it('name a leak that did not fail though nothing acted', () => {
    expect(totalsOf(score([]).scores).unsound).toEqual(['leak']);
    expect(totalsOf(score([], [550]).scores).unsound).toEqual([]);
  });

  it('list the pages and actions that concern no case', () => {
    const journal = [
      ...message('page', 9, 'host', 'The host is slow', 'level-high'),
      ...action(20, 'host', {}, 'node.drain'),
    ];
    expect(score(journal).others).toEqual(['page: The host is slow', 'node.drain host']);
  });

  it('count the tokens of every draft', () => {
    expect(tokensIn('The model used 1,200 tokens.\nok\n  The model used 34 tokens.')).toBe(1_234);
  });
});

describe('the baseline', () => {
  it('counts each alert of a rule as a warning and a page', () => {
    const alert = (rule: string, service: string, atS: number) => ({
      rule,
      service,
      resource: 'memory',
      atMs: at(atS),
    });
    const alerts = [alert('one', 'db', 500), alert('one', 'api', 400), alert('other', 'api-cache', 100)];
    const evidence = { ...evidenceOf([], [550]), alerts };
    expect(scoreRule(cases, evidence, 'one')[0]?.leadMs).toBe(150_000);
    expect(totalsOf(scoreRule(cases, evidence, 'one'))).toMatchObject({ warned: 1, prevented: 0, paged: 0 });
    expect(totalsOf(scoreRule(cases, evidence, 'other'))).toMatchObject({ warned: 0, paged: 1 });
  });

  it('finds the service of a cgroup or a volume, and none for the disk of the host', () => {
    const containers = [{ id: 'f00d', service: 'db', folders: ['/volumes/db'] }];
    const found = ['db', 'postgres [/docker/f00d]', '/volumes/db', '/'].map((label) => servicesOf(containers, [label]));
    expect(found).toEqual([['db'], ['db'], ['db'], []]);
  });
});

describe('a run', () => {
  it('is read as it was kept', () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'homeostat-leaks-'));
    const evidence = evidenceOf(warning(300), [550]);
    expect(isKept(folder.path)).toBe(false);
    keepEvidence(folder.path, evidence);
    expect([isKept(folder.path), readEvidence(folder.path)]).toEqual([true, evidence]);
  });

  it('keeps each kind of watcher apart, and refuses bad arguments', () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'homeostat-leaks-'));
    writeFileSync(join(folder.path, 'cases.yaml'), JSON.stringify(cases));
    const parse = (...argv: string[]) => parseLeakOptions(['--cases', folder.path, '--keep', '/kept', ...argv]);
    const kept = [parse(), parse('--baseline'), parse('--llm', 'ollama')].flatMap((it) =>
      it.groups.map(it.keptFolderOf),
    );
    expect(kept).toEqual(['/kept/a-rules', '/kept/a-baseline', '/kept/a-model']);
    expect(() => parse('z')).toThrow('no group z');
    expect(() => parse('--model', 'any')).toThrow('--llm');
    expect(() => parse('--baseline', '--llm', 'ollama')).toThrow('--baseline');
  });
});
