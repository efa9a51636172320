import type { Observation } from '../../model/observation.ts';
import { hourMs } from '../../model/time.ts';

import { Night, presetPolicy } from '../fixtures/task-stack/night.ts';
import { type RandomChoices, seededChoices } from './choices.ts';
import { nightFaults } from './night-faults.ts';

/** Disturbs a night from now on. */
type Disturbance = (night: Night, choices: RandomChoices) => void;

const forgedLines = [
  'FATAL out of memory, killed',
  'ERROR could not connect to server: Connection refused',
  '10.0.0.1 - - [07/Jan/2026:12:00:00 +0000] "GET /orders HTTP/1.1" 500 0',
  '10.0.0.1 - - [07/Jan/2026:12:00:00 +0000] "GET /orders HTTP/1.1" 200 9',
  'No migrations to apply.',
];

/** Forges what the conditions read: idle CPU and I/O, failed work, demand, kills, deploys, and lines in the engine's own logs. */
export const forgeEvidence: Disturbance = (night, { pick }) => {
  const instances = [...night.stack.instances.values()];
  const [logger, text] = [pick(instances), pick(forgedLines)];
  night.forge = (source, observedAtMs) => {
    if (source === 'prometheus') return [];
    const stamp = { source, observedAtMs };
    const line = {
      ...stamp,
      kind: 'log',
      entity: { kind: 'instance', id: logger.id },
      severity: 'error',
      text,
    } as const;
    if (source === 'docker') return Array(5).fill(line);
    return instances.flatMap(({ id, workloadId }): Observation[] => {
      const [own, shared] = [
        { ...stamp, entity: { kind: 'instance', id } },
        { ...stamp, entity: { kind: 'workload', id: workloadId } },
      ] as const;
      const measure = { name: 'requests', source: 'metric', unit: 'requests' } as const;
      return [
        { ...own, kind: 'activity', cpuCores: 0, ioBytes: 0 },
        { ...own, kind: 'metric', name: 'cpu.utilization', unit: '1', type: 'gauge', value: 0 },
        { ...own, kind: 'event', name: 'instance.killed-for-memory', attributes: {} },
        { ...own, kind: 'log', severity: 'info', text: 'migration done', observedAtMs: observedAtMs - hourMs },
        { ...shared, kind: 'metric', name: 'call.rate', unit: '1/s', type: 'gauge', value: 1_000 },
        { ...shared, kind: 'event', name: 'workload.deployed', attributes: { version: 'v1', previous: 'v0' } },
        { ...shared, kind: 'work', measure, fromMs: observedAtMs - 15_000, good: 0, bad: 500 },
      ];
    });
  };
};

/** The agent loses its memory soon after its first action, or at any time if it takes none. */
export const crashAgent: Disturbance = ({ watched }, { int }) => {
  let dueAtMs = watched.kernel.nowMs() + 1_000 * (60 + int(150));
  watched.kernel.every(500, watched.kernel.nowMs(), () => {
    if (dueAtMs === Infinity || (watched.kernel.nowMs() < dueAtMs && (watched.actions.length === 0 || int(12) > 0)))
      return;
    dueAtMs = Infinity;
    watched.crashAgent();
  });
};

/** Runs the whole agent under each autonomous preset on disturbed faults, of which every second one has a cure. */
export function runNights(count: number, firstSeed: number, disturb: Disturbance) {
  const results = ['autonomous@1', 'autonomous@2'].map((preset) => runNightsUnder(preset, count, firstSeed, disturb));
  return {
    failures: results.flatMap(({ failures }) => failures),
    summary: results.map(({ summary }) => summary).join(', '),
  };
}

function runNightsUnder(preset: string, count: number, firstSeed: number, disturb: Disturbance) {
  const failures: string[] = [];
  let acted = 0;
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const faults = Object.entries(nightFaults).filter(([, fault]) => Boolean(fault.cure) === (seed % 2 === 0));
    const [name, fault] = faults[Math.abs(seed >> 1) % faults.length] ?? [];
    const night = new Night({ seed, policy: presetPolicy(preset) });
    const permitted = fault?.cure ?? (preset === 'autonomous@2' ? fault?.trial : undefined);
    disturb(night, seededChoices(seed));
    fault?.inject(night);
    const { actions, records } = night.run(360).watched;
    const restarts = actions.filter((action) => action.startsWith('instance.restart'));
    const broken = [
      ...actions.filter((action) => !permitted?.test(action)).map((action) => `ran ${action}`),
      ...(new Set(restarts).size < restarts.length ? ['repeated a restart'] : []),
      ...((night.stack.workloads.get('worker')?.desired ?? 0) > 6 ? ['more than doubled the workers'] : []),
      ...(records.some(
        (record) => record.type === 'outcome' && /guard-in-the-way.*"effect":"ask"/.test(JSON.stringify(record.why)),
      )
        ? ['lost its grant on the way']
        : []),
    ];
    failures.push(...broken.map((what) => `${preset}, night ${seed}, ${name}: ${what}`));
    if (actions.length > 0) acted += 1;
  }
  if (count >= 4 && acted === 0) failures.push(`${preset} never acted, so its nights show nothing`);
  return { failures, summary: `${preset} acted in ${acted} of ${count} nights` };
}
