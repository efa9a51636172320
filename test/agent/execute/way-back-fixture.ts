import { sliSettingsOf, slisSchema } from '../../../config/sli.ts';
import type { Action } from '../../../model/action.ts';
import type { Observation } from '../../../model/observation.ts';
import { Night, presetPolicy } from '../../fixtures/task-stack/night.ts';
import type { StackSetup } from '../../fixtures/task-stack/watch.ts';
import { type Reply, startWithModel } from '../plan/model/fixture.ts';

export const autonomous = (more = ''): string => presetPolicy('autonomous@2', more);

/** How the jobs and requests are counted. Metrics come every 15 s, and logs every 3 s. */
export type Measure = 'metrics' | 'logs' | 'logs without errors' | 'metrics of one address';

const trustedLogs = [
  { workload: 'api', name: 'access-log', trusted: true },
  { workload: 'worker', log: 'invoice rendered' },
];

/** Replaces the counted work with an access log of the API, and with a line for each job of the workers. */
function loggedWork(night: () => Night, logsErrors: boolean): StackSetup {
  let last = { atMs: 0, api: { good: 0, bad: 0 }, worker: { good: 0, bad: 0 } };
  const access = (status: number) => `10.0.0.9 - - [07/Jan/2026:12:00:00 +0000] "POST /invoices HTTP/1.1" ${status} 12`;
  const texts = {
    api: { good: access(200), bad: access(503) },
    worker: { good: 'INFO invoice rendered', bad: logsErrors ? 'ERROR the vendor refused the call' : null },
  };
  const tamper: StackSetup['tamper'] = (source, sent, observedAtMs) => {
    if (night() === undefined || source !== 'docker' || !sent.some(({ kind }) => kind === 'metric')) return sent;
    const { account, instances } = night().stack;
    const running = [...instances.values()].filter(({ state }) => state === 'running');
    const logs = (['api', 'worker'] as const).flatMap((service) =>
      running
        .filter(({ workloadId }) => workloadId === service)
        .flatMap(({ id }, index): Observation[] => {
          const about = { source, observedAtMs, entity: { kind: 'instance', id } } as const;
          const lines = (['good', 'bad'] as const).flatMap((result) =>
            Array(index === 0 ? account[service][result] - last[service][result] : 0).fill(texts[service][result]),
          );
          return [
            { ...about, kind: 'activity', logRead: { fromMs: last.atMs || observedAtMs } },
            ...lines.flatMap((text): Observation[] =>
              text ? [{ ...about, kind: 'log', severity: 'unknown', text }] : [],
            ),
          ];
        }),
    );
    last = { atMs: observedAtMs, ...structuredClone(account) };
    return [...sent, ...logs];
  };
  const sliSettings = sliSettingsOf(slisSchema.parse(trustedLogs));
  return { countsWork: false, without: / work\.(completed|errors)| call\.failures/, sliSettings, tamper };
}

/** The workers log their errors, and their metric counts nothing while added replicas share its address. */
function sharedAddress(night: () => Night): StackSetup {
  const { tamper } = loggedWork(night, true);
  const isLost = (one: Observation) =>
    one.kind === 'work' && one.entity.id.startsWith('worker') && runningWorkersOf(night()) > 3;
  return { tamper: (source, sent, atMs) => (tamper?.(source, sent, atMs) ?? sent).filter((one) => !isLost(one)) };
}

const setupOf = (measure: Measure, night: () => Night): StackSetup =>
  measure === 'metrics'
    ? {}
    : measure === 'metrics of one address'
      ? sharedAddress(night)
      : loggedWork(night, measure === 'logs');

/** The task stack under `autonomous@2`, after three healthy minutes. Without replies, it has no model. */
export function startNight(measure: Measure = 'metrics', setup: StackSetup = {}, replies?: Reply[]): Night {
  let night!: Night;
  const all = {
    policy: autonomous(),
    readsBack: true,
    ...setupOf(measure, () => night),
    ...setup,
  };
  const start = (given?: StackSetup) => {
    night = new Night(given, 0);
    return night.watched;
  };
  if (replies) startWithModel(replies, all, {}, start);
  else start(all);
  return night.run(180);
}

/** Calls `play` before every second, until it returns true. */
export function runUntil(night: Night, secondsMax: number, play: (atS: number) => boolean | undefined): void {
  for (let atS = 0; atS < secondsMax && !play(atS); atS += 1) night.run(1);
}

export const workersOf = ({ stack }: Night): number => stack.workloads.get('worker')?.desired ?? 0;

export const runningWorkersOf = ({ stack }: Night): number =>
  [...stack.instances.values()].filter(({ workloadId, state }) => workloadId === 'worker' && state === 'running')
    .length;

/** The calls that changed the stack, as `apply 4` for a scale-out and as `undo v2` for a rollback. */
export function callsOf({ watched }: Night): string[] {
  const settingOf = ({ spec: { name, params } }: Action) =>
    'to' in params ? params.to : 'toVersion' in params ? params.toVersion : name;
  return watched.records
    .filter((record) => record.type === 'action')
    .filter(({ ok, spec }) => ok === true && spec.name !== 'person.page')
    .map((action) => `${action.purpose} ${settingOf(action)}`);
}

export const outcomesOf = ({ watched: { records } }: Night) =>
  records
    .filter((record) => record.type === 'outcome')
    .filter(({ decisionId }) =>
      records.some((one) => one.type === 'action' && one.decisionId === decisionId && one.spec.name !== 'person.page'),
    );
