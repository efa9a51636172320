import { describe, expect, test } from 'vitest';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';

const uncounted = { countsWork: false, without: /./ };
const nowOf = ({ watched }: Night) => watched.kernel.nowMs();

/** Runs on, and returns each page that wakes somebody with its time in seconds from now. */
function wakingPagesWithin(night: Night, seconds: number): number[] {
  const fromMs = nowOf(night);
  return night
    .run(seconds)
    .watched.records.flatMap((record) =>
      record.type === 'call' && record.severity <= 2 ? Math.round((record.atMs - fromMs) / 1_000) : [],
    );
}

function expectOnePageAfter90s(night: Night): void {
  const pages = wakingPagesWithin(night, 240);
  expect(pages).toHaveLength(1);
  expect(pages[0]).toBeGreaterThanOrEqual(90);
  expect(pages[0]).toBeLessThanOrEqual(100);
}

/** A night in which only these workloads count their work. */
function nightCounting(ids: readonly string[]): Night {
  const night = new Night({ without: /./ });
  const counts = night.stack.work.bind(night.stack);
  night.stack.work = () => counts().filter(({ entity }) => ids.includes(entity.id));
  night.stack.scale('worker', 1);
  night.watched.crashAgent();
  return night.run(240);
}

describe('a needed workload without a ready replica pages after 90 s', () => {
  test.each(['autonomous@1', 'ask@2', 'observe@2'])('under the policy %s', (preset) => {
    const night = new Night({ ...uncounted, policy: presetPolicy(preset) });
    night.stack.set('tax-1', { ready: false });
    expectOnePageAfter90s(night);
  });

  test.each([
    ['there is a repair to approve', { state: 'stopped', restarts: 0 }, 0],
    ['it crash-loops, and there is no repair', { state: 'crash-looping', restarts: 5 }, 1],
  ] as const)('if %s', (_, state, code) => {
    const night = new Night(uncounted);
    night.stack.set('api-1', { ...state, ready: false, exits: [{ atMs: nowOf(night), code, reason: 'exited' }] });
    expectOnePageAfter90s(night);
  });

  test.each([
    ['nothing is counted', []],
    ['the API counts the jobs that it accepts as good', ['api']],
  ])('if it is the only worker, and %s', (_, countedIds: string[]) => {
    const night = nightCounting(countedIds);
    night.exit('worker-1', { code: 0 });
    expectOnePageAfter90s(night);
    expect(night.watched.approvals).toBeGreaterThan(0);
  });
});

test('the owner’s critical alert keeps its severity in a minor incident, and pages although work is counted as good', () => {
  const night = new Night({ policy: presetPolicy('observe@2') });
  const startedAtMs = nowOf(night);
  const labels = { alertname: 'WorkflowsFailing', workload: 'tax', severity: 'critical' };
  const alerts = [
    {
      fingerprint: 'a',
      runbookUrl: null,
      query: null,
      labels,
      summary: '',
      startedAtMs,
      endedAtMs: null,
      silencedBy: [],
    },
  ];
  night.forge = (source, observedAtMs) =>
    source === 'prometheus' ? [{ kind: 'alerts', source, observedAtMs, alerts, silences: [], areSymptoms: true }] : [];
  const scrape = night.stack.scrape.bind(night.stack);
  const isTaxDuration = ({ entity, name }: ReturnType<typeof scrape>[number]) =>
    entity.id === 'tax' && name === 'call.duration';
  night.stack.scrape = () => scrape().map((sample) => (isTaxDuration(sample) ? { ...sample, value: 900 } : sample));
  const incidents = () => [...night.watched.shell.agent.knowledge.incidents.values()];
  night.run(88);
  expect(incidents()).toMatchObject([{ severity: 3, signalSeverity: 4 }]);
  expect(wakingPagesWithin(night, 20)).toHaveLength(1);
});

describe('nobody is woken', () => {
  test('for a replica whose peers serve', () => {
    const night = new Night(uncounted);
    night.stack.set('worker-1', { ready: false });
    expect(wakingPagesWithin(night, 240)).toEqual([]);
  });

  test('for an outage that ends within 90 s', () => {
    const night = new Night(uncounted);
    night.stack.set('tax-1', { ready: false });
    night.run(80).stack.set('tax-1', { ready: true });
    expect(wakingPagesWithin(night, 160)).toEqual([]);
  });

  test('for a workload that was scaled to zero', () => {
    const night = new Night(uncounted);
    night.stack.scale('tax', 0);
    expect(wakingPagesWithin(night, 240)).toEqual([]);
  });

  test.each([
    ['monitors the others', 'redis-exporter', uncounted],
    ['stands apart from services whose work is good', 'docs', {}],
  ])('for a workload that %s', (_, id, setup) => {
    const night = new Night(setup);
    const tax = night.stack.workloads.get('tax') ?? expect.unreachable();
    night.stack.workloads.set(id, { ...tax, id, desired: 0 });
    night.stack.scale(id, 1);
    night.run(120).exit(`${id}-1`, { code: 0 });
    expect(wakingPagesWithin(night, 240)).toEqual([]);
    expect(night.watched.records.some(({ type }) => type === 'incident')).toBe(true);
  });
});

test('the end of the failures of a restart does not hide that the new version is slow', () => {
  const night = new Night({ policy: presetPolicy('observe@2') });
  night.stack.deploy('api', 'slow');
  expect([...night.run(150).watched.shell.agent.knowledge.incidents.values()]).toMatchObject([{ resolvedAtMs: null }]);
});

describe('an average of errors that stays high', () => {
  /** The API fails for a minute. Its rate of errors, an average over five minutes, stays high afterwards. */
  function afterFailures(setup: { countsWork: boolean }): Night {
    const night = new Night({ ...setup, policy: presetPolicy('observe@2') });
    const scrape = night.stack.scrape.bind(night.stack);
    night.stack.scrape = () =>
      scrape().map((sample) =>
        sample.name === 'call.failures' && sample.entity.id !== 'tax' ? { ...sample, value: 0.6 } : sample,
      );
    night.stack.isApiBroken = true;
    night.run(75).stack.isApiBroken = false;
    return night.run(90);
  }
  const openIncidentsOf = ({ watched }: Night) =>
    [...watched.shell.agent.knowledge.incidents.values()].map(({ resolvedAtMs }) => resolvedAtMs === null);

  test('does not keep an incident open once work is counted as good, nor open another', () => {
    const night = afterFailures({ countsWork: true });
    const incidents = openIncidentsOf(night);
    expect(incidents).toContain(false);
    expect(incidents).not.toContain(true);
    expect(openIncidentsOf(night.run(120))).toEqual(incidents);
  });

  test('opens an incident again if it outlasts any usual window', () => {
    expect(openIncidentsOf(afterFailures({ countsWork: true }).run(300))).toContain(true);
  });

  test('keeps it open where nothing counts the work', () => {
    expect(openIncidentsOf(afterFailures({ countsWork: false }))).toContain(true);
  });
});

test('two faults of one application each have their own impact in the title', () => {
  const night = new Night({ policy: presetPolicy('observe@2') });
  for (const number of [1, 2, 3]) night.stack.deaf.add(`worker-${number}`);
  night.run(360).stack.deploy('api', 'failing');
  const { incidents } = night.run(150).watched.shell.agent.knowledge;
  const impacts = [...incidents.values()].map(({ impactTitle }) => impactTitle && renderStatement(impactTitle));
  expect(impacts).toEqual(['Jobs stall at worker', expect.stringMatching(/^Requests fail at/)]);
});

test('a warning that has fired since before the agent began does not page for work that goes bad much later', () => {
  const night = new Night({ policy: presetPolicy('observe@2') }, 0);
  const labels = { alertname: 'TargetDown', workload: 'redis', severity: 'warning' };
  const alert = {
    fingerprint: 'a',
    runbookUrl: null,
    query: null,
    labels,
    summary: '',
    endedAtMs: null,
    silencedBy: [],
  };
  const alerts = [{ ...alert, startedAtMs: nowOf(night) - 60_000 }];
  night.forge = (source, observedAtMs) =>
    source === 'prometheus' ? [{ kind: 'alerts', source, observedAtMs, alerts, silences: [], areSymptoms: true }] : [];
  night.run(600).stack.deploy('api', 'failing');
  expect(wakingPagesWithin(night, 240)).toHaveLength(1);
});
