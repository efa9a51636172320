import { setImmediate as breathe } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Integration, OpenIntegrationResult } from '../../agent/integration.ts';
import type { Collector, FreshFactsResponse } from '../../agent/ports.ts';
import { type Config, parseConfig } from '../../config/config.ts';
import { checkIntegrations } from '../../daemon/check-integrations.ts';
import { NoIntegrationsError, openIntegrations } from '../../daemon/open-integrations.ts';
import { wrapCollector } from '../../daemon/wrap-integration.ts';
import { callBudget } from '../../net/call-budget.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { toyIntegration } from '../fixtures/toy-engine/integration.ts';

const wallOf = () => new SimulationKernel(1_000_000);

/** A configuration that lists these kinds, one entry each. */
function configOf(kinds: readonly Integration[]): Config {
  const entries = kinds.map(({ kind }) => `{ kind: ${kind}, workers: 1 }`).join(', ');
  const text = `{ version: 1, cluster: { id: lab }, integrations: [${entries}] }`;
  const parsed = parseConfig(text, '/etc/homeostat.yaml', { kinds });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.config;
}

/** Opens these integration kinds on a virtual clock. */
function open(wall: SimulationKernel, kinds: readonly Integration[]) {
  const problems: string[] = [];
  const ports = { clock: wall, timer: wall, calls: callBudget(60, wall) };
  const opening = openIntegrations({ config: configOf(kinds), integrations: kinds }, ports, (name, problem) =>
    problems.push(`${name}: ${problem}`),
  );
  return { opening, problems };
}

const toy = toyIntegration as Integration;

test('disables an integration that does not open in time, and closes it if it opens later', async () => {
  const wall = wallOf();
  let isClosed = false;
  let arrive = (_opened: OpenIntegrationResult) => {};
  const slow = { ...toy, kind: 'slow', open: () => new Promise<OpenIntegrationResult>((settle) => (arrive = settle)) };
  const { opening, problems } = open(wall, [slow, toy]);
  await breathe();
  wall.runUntilMs(wall.nowMs() + 10_000);
  const { roles, collectors, actuators } = await opening;
  expect(problems).toEqual([
    'slow: the integration is disabled: integration slow: the integration was not ready within 10000 ms',
  ]);
  expect(collectors.map(({ name }) => name)).toEqual(['toy']);
  expect(actuators.map(({ name }) => name)).toEqual(['toy']);
  expect(roles.map(({ name, actions }) => [name, actions])).toEqual([
    ['slow', []],
    ['toy', ['instance.restart']],
  ]);
  const late = await toy.open({ workers: 1 }, { clock: wall, timer: wall } as never);
  arrive({ ...(late as Extract<OpenIntegrationResult, { ok: true }>), close: () => (isClosed = true) });
  await breathe();
  expect(isClosed).toBe(true);
});

test('fails to start if no integration opens, and reports every error', async () => {
  const problems = [{ code: 'KEY_MISSING', message: 'the key is missing', where: 'keys/a', hint: 'write one' }];
  const { opening } = open(wallOf(), [{ ...toy, open: async () => ({ ok: false, problems }) }]);
  const error = await opening.catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(NoIntegrationsError);
  expect((error as NoIntegrationsError).problems).toEqual(problems);
});

test("an exception in an integration's timer is reported as a problem of that integration", async () => {
  const wall = wallOf();
  const bursts: Integration = {
    ...toy,
    open(settings, context) {
      context.timer.setAt(context.clock.nowMs() + 5, () => {
        throw new Error('burst');
      });
      return toy.open(settings, context);
    },
  };
  const { opening, problems } = open(wall, [bursts]);
  await opening;
  wall.runUntilMs(wall.nowMs() + 10);
  expect(problems).toEqual(['toy: the integration failed: burst']);
});

test('after a timeout, reads fail fast until the integration responds again', () => {
  const wall = wallOf();
  const pending: ((answer: FreshFactsResponse) => void)[] = [];
  const inner: Collector = { name: 'x', start() {}, stop() {}, readFacts: (_request, done) => void pending.push(done) };
  const joined = wrapCollector(inner, { name: 'x', ids: null, clock: wall, timer: wall });
  /** Requests facts, and returns whether the request succeeded and how long it took, in ms. */
  const ask = (answerAfterMs: number | null) => {
    const askedAtMs = wall.nowMs();
    const answers: [boolean, number][] = [];
    joined.readFacts({ entities: [], timeoutMs: 5_000 }, ({ ok }) => answers.push([ok, wall.nowMs() - askedAtMs]));
    if (answerAfterMs !== null) wall.after(answerAfterMs, () => pending.at(-1)!({ ok: true, observations: [] }));
    wall.runUntilMs(askedAtMs + 10_000);
    return answers;
  };
  expect(ask(100)).toEqual([[true, 100]]);
  expect(ask(null)).toEqual([[false, 5_500]]);
  expect(ask(null)).toEqual([[false, 0]]);
  expect(ask(100)).toEqual([[false, 0]]);
  expect(ask(100)).toEqual([[true, 100]]);
});

test('doctor checks all integrations concurrently, and times out on a hung one', async () => {
  const wall = wallOf();
  const hangs: Integration = { ...toy, kind: 'hangs', check: () => new Promise(() => {}) };
  const breaks: Integration = { ...toy, kind: 'breaks', check: () => Promise.reject(new Error('no key')) };
  const kinds = [hangs, breaks, toy];
  const checking = checkIntegrations(configOf(kinds), kinds, { clock: wall, timer: wall });
  wall.runUntilMs(wall.nowMs() + 5_000);
  expect(await checking).toEqual([
    { result: 'FAIL', what: 'hangs', says: 'no answer within 5000 ms', fix: 'it needs a child' },
    { result: 'FAIL', what: 'breaks', says: 'no key', fix: 'it needs a child' },
    { result: 'ok', what: 'toy toys', says: '1 workers', fix: null },
  ]);
});
