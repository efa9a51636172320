import type { ConditionId } from '../../../engines/kubernetes/diagnosis/condition-types.ts';
import type { ActionName } from '../../../model/actions.ts';
import type { CauseKind } from '../../../model/incident.ts';
import { type App, app, autoscaler, claim, example, job, quota, type Space, serves, sh } from './cluster.ts';

/** A fault that the agent mends, and that nothing else would. */
interface Helped {
  readonly fault: (space: Space) => Promise<unknown>;
  readonly by: ActionName;
  /** By the cluster's own word. */
  readonly isMended: (space: Space) => Promise<boolean>;
  readonly nightly?: true;
}

/** A fault that looks like one of those, and in which its remedy would be wrong. */
interface LeftAlone {
  readonly fault: Helped['fault'];
  readonly cause: CauseKind | ConditionId;
  /** What people are told when they are called. */
  readonly told: RegExp;
  readonly nightly?: true;
}

const well: App = { runs: serves };
const hungry: App = { replicas: 1, runs: `dd if=/dev/zero of=/dev/null bs=72M count=1 || exit 137; ${serves}` };
const impatient = { spec: { progressDeadlineSeconds: 60 } };
const busy: App = {
  replicas: 1,
  runs: `while :; do :; done & ${serves}`,
  container: { resources: { requests: { cpu: '10m' }, limits: { cpu: '50m' } } },
};
const filling: App = {
  replicas: 1,
  runs: `while sleep 2; do head -c 100000 /dev/zero >>/data/log; done & ${serves}`,
  container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
};

const failsOnce = ({ name }: Space, marks = {}) =>
  job({
    marks,
    runs: `! mkdir /disks/${name}`,
    container: { volumeMounts: [{ name: 'disks', mountPath: '/disks' }] },
    pod: { volumes: [{ name: 'disks', hostPath: { path: `${example}/.run/disks` } }] },
  });

/** A version that works, then another. */
const release =
  (change: App, both: App = {}) =>
  async (space: Space) => {
    await space.start(app({ ...well, ...both }));
    await space.apply(app({ ...well, ...both, ...change }));
  };

export const isRolledOut = (space: Space): Promise<boolean> =>
  space.kubectl('rollout status --timeout=10s deployments,statefulsets').then(
    () => true,
    () => false,
  );

const says = (object: string, path: string, value: string) => async (space: Space) =>
  (await space.get(object, path)) === value;

export const helped: Readonly<Record<string, Helped>> = {
  'a rollout that crashes': { fault: release({ runs: 'exit 3' }), by: 'workload.rollback', isMended: isRolledOut },
  'a version whose image cannot be had': {
    fault: release({ container: { image: 'mistyped.invalid/app:2' } }, { replicas: 1 }),
    by: 'workload.rollback',
    isMended: isRolledOut,
  },
  'a container that is OOMKilled at every start': {
    fault: (space) => space.apply(app({ ...hungry, container: { resources: { limits: { memory: '64Mi' } } } })),
    by: 'workload.set-resources',
    isMended: isRolledOut,
  },
  'a failed job that may run twice': {
    fault: (space) => space.apply(failsOnce(space, { idempotent: 'true' })),
    by: 'job.restart',
    isMended: says('job/nightly', '.status.succeeded', '1'),
  },
  'a rollout that crashes, and has migrated a database': {
    fault: release({ runs: 'exit 3', marks: { rollback: 'never' } }),
    by: 'workload.pause-rollout',
    isMended: says('deployment/app', '.spec.paused', 'true'),
  },
  'a rollout that is stuck': {
    fault: release({ runs: 'sleep 9999', ...impatient }),
    by: 'workload.rollback',
    isMended: isRolledOut,
    nightly: true,
  },
  'a stateful set whose broken member outlives the mended template': {
    async fault(space) {
      await release({ runs: 'exit 3' }, { kind: 'StatefulSet' })(space);
      await sh(`until kubectl -n ${space.name} get pod app-1 | grep -E 'Error|BackOff'; do sleep 2; done`);
      await space.apply(app({ ...well, kind: 'StatefulSet' }));
    },
    by: 'instance.restart',
    isMended: isRolledOut,
    nightly: true,
  },
  'an autoscaler at its ceiling': {
    fault: (space) => space.start(app(busy), autoscaler('app', 1, 2)),
    by: 'workload.set-autoscaler',
    isMended: says('deployment/app', '.status.readyReplicas', '3'),
    nightly: true,
  },
  'a volume that fills': {
    fault: (space) => space.start(...claim(space, true), app(filling)),
    by: 'storage.enlarge',
    isMended: says('pvc/data', '.status.capacity.storage', '64Mi'),
    nightly: true,
  },
};

export const leftAlone: Readonly<Record<string, LeftAlone>> = {
  'pods for which no node has room': {
    fault: release({ container: { resources: { requests: { cpu: 500 } } } }, { replicas: 1 }),
    cause: 'cannot-start',
    told: /Insufficient cpu/,
  },
  'a failed job that may pay twice': {
    fault: (space) => space.apply(failsOnce(space)),
    cause: 'job-failed',
    told: /failed in attempt 1/,
  },
  'a rollout that is stuck at a quota': {
    fault: async (space) => {
      await space.apply(quota(2));
      await space.kubectl("wait quota/small --timeout=120s --for=jsonpath='{.status.used.pods}'");
      await release({ runs: `true; ${serves}`, ...impatient })(space);
    },
    cause: 'quota-exceeded',
    told: /exceeded quota/,
    nightly: true,
  },
  'a stateful set whose template is still broken': {
    fault: release({ runs: 'exit 3' }, { kind: 'StatefulSet' }),
    cause: 'bad-deploy',
    told: /exit(s with|ed with)? code 3/,
    nightly: true,
  },
  'an autoscaler at its ceiling before a database in trouble': {
    fault: (space) =>
      space.apply(
        app({ ...busy, marks: { 'depends-on': 'db' } }),
        autoscaler('app', 1, 2),
        app({ name: 'db', replicas: 1, runs: 'exit 1' }),
      ),
    cause: 'ceiling-reached',
    told: /maximum of 2/,
    nightly: true,
  },
  'a volume that fills and cannot grow': {
    fault: (space) => space.start(...claim(space, false), app(filling)),
    cause: 'disk-fill',
    told: /of 32 MiB/,
    nightly: true,
  },
};
