import type { Night } from '../fixtures/task-stack/night.ts';

/** A fault, with what its author knows of it. That is the oracle: it reads nothing that the agent has measured. */
interface NightFault {
  readonly inject: (night: Night) => unknown;
  /** The only actions that may run unattended. Without it, none may. */
  readonly cure?: RegExp;
  /** What may run unattended as a bounded trial, although nothing proves the fault. */
  readonly trial?: RegExp;
  /** The condition that must stop the obvious move. */
  readonly lacks?: string;
}

export const nightFaults: Readonly<Record<string, NightFault>> = {
  'a crashed worker': { cure: /^instance.restart worker-2$/, inject: (night) => night.exit('worker-2') },
  'a killed database': { cure: /^instance.restart db-1$/, inject: (night) => night.exit('db-1', { code: 137 }) },
  'a stop that ended in a kill': {
    lacks: 'crashed',
    inject: (night) => night.exit('tax-1', { code: 137, wasRequested: true }),
  },
  'a graceful stop': { lacks: 'crashed', inject: (night) => night.exit('tax-1', { code: 143 }) },
  'a frozen only replica': { cure: /^instance.restart api-1$/, inject: (night) => night.freeze('api') },
  'a hang with health checks in its log': {
    cure: /^instance.restart api-1$/,
    inject: (night) => night.freeze('api').logs.set('api-1', '"GET /healthz HTTP/1.1" 503 0'),
  },
  'workers that leave their queue waiting': {
    cure: /^instance.restart worker-\d$/,
    inject: (night) => {
      for (const id of ['worker-1', 'worker-2', 'worker-3']) {
        night.stack.deaf.add(id);
        night.idle.add(id);
      }
    },
  },
  'a frozen database': { lacks: 'stateless', inject: (night) => night.freeze('db') },
  'a hang beside a data volume': {
    lacks: 'stateless',
    inject: (night) => night.freeze('api').change('api', { dataVolumes: ['uploads'] }),
  },
  'a failed check while it computes': { lacks: 'no-cpu', inject: (night) => night.freeze('api').idle.clear() },
  'a failed check without CPU samples': {
    trial: /^instance.restart api-1$/,
    lacks: 'no-cpu',
    inject: (night) => night.freeze('api').unmeasured.add('api-1'),
  },
  'a failed check while it writes': { lacks: 'no-io', inject: (night) => night.freeze('api').writing.add('api-1') },
  'a failed check while it logs': {
    lacks: 'no-log',
    inject: (night) => night.freeze('api').logs.set('api-1', 'indexed segment 34 of 65'),
  },
  'a failed check while it serves': {
    lacks: 'no-work',
    inject: (night) => {
      night.idle.add('api-1');
      night.stack.set('api-1', { ready: false });
    },
  },
  'a start that takes long': {
    trial: /^instance.restart api-1$/,
    lacks: 'served',
    inject: (night) =>
      night.freeze('api').stack.set('api-1', { ready: false, startedAtMs: night.watched.kernel.nowMs() }),
  },
  'unrelated checks that fail together': { lacks: 'host', inject: (night) => night.freeze('api').freeze('tax') },
  'workers that wait for a lock': {
    inject: (night) => {
      night.stack.isLocked = true;
      for (const id of night.stack.instances.keys()) night.idle.add(id);
    },
  },
  'a bad release': { cure: /^workload.rollback api$/, inject: (night) => night.stack.deploy('api', 'failing') },
  'a slow release': { cure: /^workload.rollback api$/, inject: (night) => night.stack.deploy('api', 'slow') },
  'a bad release that migrates': {
    lacks: 'no-migration',
    inject: (night) => {
      night.logs.set('api-1', 'Running migration 0042');
      night.stack.deploy('api', 'failing');
    },
  },
  'a bad release just after the agent has started': {
    lacks: 'before-harm',
    inject: (night) => {
      night.watched.crashAgent();
      night.watched.kernel.after(15_000, () => night.stack.deploy('api', 'failing'));
    },
  },
  'a bad release a minute after the agent has started': {
    cure: /^workload.rollback api$/,
    inject: (night) => {
      night.watched.crashAgent();
      night.watched.kernel.after(70_000, () => night.stack.deploy('api', 'failing'));
    },
  },
  'a harmless release that starts slowly': { inject: (night) => night.stack.deploy('api', 'v2', 100_000) },
  'a surge': {
    cure: /^workload.scale worker$/,
    inject: (night) => {
      night.stack.jobsPerS = 5;
    },
  },
  'a surge without room': {
    lacks: 'room',
    inject: (night) => {
      night.stack.jobsPerS = 5;
      night.stack.set('db-1', { memoryLimitBytes: 2 ** 35 });
    },
  },
  'a surge on a slow dependency': { inject: (night) => Object.assign(night.stack, { jobsPerS: 3, taxMs: 3_000 }) },
  'no fault': { inject: (night) => night },
};
