import type { KubeConditionId } from '../../../engines/kubernetes/conditions/condition-types.ts';
import type { ActionName } from '../../../model/actions.ts';
import type { CauseKind } from '../../../model/incident.ts';
import {
  type AppOptions,
  adminShell,
  appManifest,
  exampleDir,
  hpaManifest,
  jobManifest,
  pvcManifests,
  quotaManifest,
  serveReadyScript,
  type TestNamespace,
} from './cluster.ts';

/** A fault that the agent remediates and that would not heal by itself. */
interface RemediatedFault {
  readonly fault: (space: TestNamespace) => Promise<unknown>;
  readonly by: ActionName;
  /** Checks recovery in the cluster itself, independently of the agent. */
  readonly isRecovered: (space: TestNamespace) => Promise<boolean>;
  readonly deadlineMs?: number;
  readonly nightly?: true;
}

/** A fault that resembles a remediable one, but for which that remediation would be wrong. */
interface PageOnlyFault {
  readonly fault: RemediatedFault['fault'];
  readonly cause: CauseKind | KubeConditionId;
  /** Matches the text of the expected page. */
  readonly pageText: RegExp;
  readonly deadlineMs?: number;
  readonly nightly?: true;
}

const healthy: AppOptions = { runs: serveReadyScript };
const memoryHungry: AppOptions = {
  replicas: 1,
  runs: `dd if=/dev/zero of=/dev/null bs=72M count=1 || exit 137; ${serveReadyScript}`,
};
const shortDeadline = { spec: { progressDeadlineSeconds: 60 } };
const busy: AppOptions = {
  replicas: 1,
  runs: `while :; do :; done & ${serveReadyScript}`,
  container: { resources: { requests: { cpu: '10m' }, limits: { cpu: '50m' } } },
};
const filling: AppOptions = {
  replicas: 1,
  runs: `while sleep 2; do head -c 100000 /dev/zero >>/data/log; done & ${serveReadyScript}`,
  container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  pod: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
};

/** When `filling` has used its 32 MiB. A rise that began with the process may be a warm-up, and is predicted only at 83 %. */
const fullAfterMs = 670_000;

const failsOnce = ({ name }: TestNamespace, marks = {}) =>
  jobManifest({
    marks,
    runs: `! mkdir /disks/${name}`,
    container: { volumeMounts: [{ name: 'disks', mountPath: '/disks' }] },
    pod: { volumes: [{ name: 'disks', hostPath: { path: `${exampleDir}/.run/disks` } }] },
  });

/** Returns a fault that deploys a working version and then a changed one. */
const release =
  (change: AppOptions, both: AppOptions = {}) =>
  async (space: TestNamespace) => {
    await space.start(appManifest({ ...healthy, ...both }));
    await space.apply(appManifest({ ...healthy, ...both, ...change }));
  };

export const isRolledOut = (space: TestNamespace): Promise<boolean> =>
  space.kubectl('rollout status --timeout=10s deployments,statefulsets').then(
    () => true,
    () => false,
  );

const fieldEquals = (object: string, path: string, value: string) => async (space: TestNamespace) =>
  (await space.get(object, path)) === value;

export const remediatedFaults: Readonly<Record<string, RemediatedFault>> = {
  'a rollout that crashes': { fault: release({ runs: 'exit 3' }), by: 'workload.rollback', isRecovered: isRolledOut },
  'a version whose image cannot be had': {
    fault: release({ container: { image: 'mistyped.invalid/app:2' } }, { replicas: 1 }),
    by: 'workload.rollback',
    isRecovered: isRolledOut,
  },
  'a container that is OOMKilled at every start': {
    fault: (space) =>
      space.apply(appManifest({ ...memoryHungry, container: { resources: { limits: { memory: '64Mi' } } } })),
    by: 'workload.set-resources',
    isRecovered: isRolledOut,
  },
  'a failed job that may run twice': {
    fault: (space) => space.apply(failsOnce(space, { idempotent: 'true' })),
    by: 'job.restart',
    isRecovered: fieldEquals('job/nightly', '.status.succeeded', '1'),
  },
  'a rollout that crashes, and has migrated a database': {
    fault: release({ runs: 'exit 3', marks: { rollback: 'never' } }),
    by: 'workload.pause-rollout',
    isRecovered: fieldEquals('deployment/app', '.spec.paused', 'true'),
  },
  'a rollout that is stuck': {
    fault: release({ runs: 'sleep 9999', ...shortDeadline }),
    by: 'workload.rollback',
    isRecovered: isRolledOut,
    nightly: true,
  },
  'a stateful set whose broken member outlives the mended template': {
    async fault(space) {
      await release({ runs: 'exit 3' }, { kind: 'StatefulSet' })(space);
      // The old pod shows Error too while it is killed, so only a restart proves that the broken one exists.
      await adminShell(
        `until kubectl -n ${space.name} get pod app-1 -o yaml | grep 'restartCount: [1-9]'; do sleep 2; done`,
      );
      await space.apply(appManifest({ ...healthy, kind: 'StatefulSet' }));
    },
    by: 'instance.restart',
    isRecovered: isRolledOut,
    nightly: true,
  },
  'an autoscaler at its ceiling': {
    fault: (space) => space.start(appManifest(busy), hpaManifest('app', 1, 2)),
    by: 'workload.set-autoscaler',
    isRecovered: fieldEquals('deployment/app', '.status.readyReplicas', '3'),
    nightly: true,
  },
  'a volume that fills': {
    async fault(space) {
      // Enlarging a PVC that a manifest applies would need an approval.
      await space.kubectl(
        'create -f -',
        JSON.stringify({ apiVersion: 'v1', kind: 'List', items: pvcManifests(space, true) }),
      );
      await space.start(appManifest(filling));
    },
    by: 'storage.enlarge',
    isRecovered: fieldEquals('pvc/data', '.status.capacity.storage', '64Mi'),
    deadlineMs: fullAfterMs,
    nightly: true,
  },
};

export const pageOnlyFaults: Readonly<Record<string, PageOnlyFault>> = {
  'pods for which no node has room': {
    fault: release({ container: { resources: { requests: { cpu: 500 } } } }, { replicas: 1 }),
    cause: 'cannot-start',
    pageText: /Insufficient cpu/,
  },
  'a failed job that may pay twice': {
    fault: (space) => space.apply(failsOnce(space)),
    cause: 'job-failed',
    pageText: /exits with code 1/,
  },
  'a rollout that is stuck at a quota': {
    fault: async (space) => {
      await space.apply(quotaManifest(2));
      await space.kubectl("wait quota/small --timeout=120s --for=jsonpath='{.status.used.pods}'");
      await release({ runs: `true; ${serveReadyScript}`, ...shortDeadline })(space);
    },
    cause: 'quota-exceeded',
    pageText: /exceeded quota/,
    nightly: true,
  },
  'a stateful set whose template is still broken': {
    fault: release({ runs: 'exit 3' }, { kind: 'StatefulSet' }),
    cause: 'bad-deploy',
    pageText: /exit(s with|ed with)? code 3/,
    nightly: true,
  },
  'an autoscaler at its ceiling before a database in trouble': {
    fault: (space) =>
      space.apply(
        appManifest({ ...busy, marks: { 'depends-on': 'db' } }),
        hpaManifest('app', 1, 2),
        appManifest({ name: 'db', replicas: 1, runs: 'exit 1' }),
      ),
    cause: 'ceiling-reached',
    pageText: /maximum of 2/,
    nightly: true,
  },
  'a volume that fills and cannot grow': {
    fault: (space) => space.start(...pvcManifests(space, false), appManifest(filling)),
    cause: 'disk-fill',
    pageText: /of 32 MiB/,
    deadlineMs: fullAfterMs,
    nightly: true,
  },
};
