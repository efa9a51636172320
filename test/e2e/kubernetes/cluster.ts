import { execFile, execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';

export const repositoryRoot = join(import.meta.dirname, '../../..');
export const exampleDir = join(repositoryRoot, 'examples/kubernetes');
/** The variable names the example of another checkout, whose cluster already runs. */
export const kubeconfig = join(process.env.HOMEOSTAT_KUBERNETES_EXAMPLE ?? exampleDir, '.run/kubeconfig');

const programs = execFileSync('bash', ['-c', `. ${exampleDir}/settings.sh; printf %s $programs`], { encoding: 'utf8' });
export const adminEnv = {
  ...process.env,
  KUBECONFIG: kubeconfig,
  PATH: `${programs}:${process.env.PATH}`,
  ORDERS_PER_S: '20',
};

/** Runs shell lines as the cluster administrator, with the example's `kubectl` and `helm`. */
export async function adminShell(lines: string, input?: string): Promise<string> {
  // With a socket as stdin, bash may assume that it is a remote shell and read bashrc, which fails under -u.
  const running = promisify(execFile)('bash', ['--norc', '-euo', 'pipefail', '-c', lines], {
    cwd: repositoryRoot,
    env: adminEnv,
    maxBuffer: 2 ** 28,
  });
  running.child.stdin!.end(input);
  return (await running).stdout.trim();
}

/** Writes a copy of the administrator's kubeconfig with another token or server URL, and returns its path. */
export function kubeconfigWith({ token, server }: { readonly token?: string; readonly server?: string }): string {
  const own = parse(readFileSync(kubeconfig, 'utf8'));
  if (token !== undefined) own.users[0].user = { token };
  if (server !== undefined) own.clusters[0].cluster.server = server;
  const file = join(mkdtempSync(join(tmpdir(), 'kubeconfig-')), 'kubeconfig');
  writeFileSync(file, stringify(own), { mode: 0o600 });
  return file;
}

type Annotations = Readonly<Record<string, string>>;
const prefixedAnnotations = (marks: Annotations = {}) =>
  Object.fromEntries(Object.entries(marks).map(([name, value]) => [`homeostat.dev/${name}`, value]));

/** A namespace that belongs to one test. */
export class TestNamespace {
  readonly name = `t-${randomBytes(3).toString('hex')}`;

  static async create(marks: Annotations = {}): Promise<TestNamespace> {
    const space = new TestNamespace();
    await space.apply({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: space.name, annotations: prefixedAnnotations(marks) },
    });
    return space;
  }

  kubectl(args: string, input?: string): Promise<string> {
    return adminShell(`kubectl -n ${this.name} ${args}`, input);
  }

  /** Applies objects server-side, as a deployment pipeline would. */
  async apply(...items: object[]): Promise<void> {
    await this.kubectl(
      'apply --server-side --force-conflicts --field-manager=pipeline -f -',
      JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
    );
  }

  /** Applies objects and waits until every workload among them has rolled out. */
  async start(...items: object[]): Promise<void> {
    await this.apply(...items);
    await this.kubectl('rollout status --timeout=180s deployments,statefulsets');
  }

  get(object: string, path: string): Promise<string> {
    return this.kubectl(`get ${object} -o jsonpath='{${path}}'`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await adminShell(`kubectl delete namespace ${this.name} --wait=false`);
  }
}

export interface AppOptions {
  readonly name?: string;
  readonly kind?: 'Deployment' | 'StatefulSet';
  readonly replicas?: number;
  /** Shell command to run on the real node. If omitted, the pods are simulated on fake nodes. */
  readonly runs?: string;
  readonly marks?: Annotations;
  readonly metadata?: object;
  readonly spec?: object;
  readonly pod?: object;
  readonly container?: object;
}

/** Script that makes a pod on the real node ready and keeps it ready. */
export const serveReadyScript = 'touch /ready; exec httpd -f -p 8080 -h /';

function podOf({ runs, pod, container }: AppOptions) {
  const real = {
    command: ['sh', '-c', runs],
    readinessProbe: { httpGet: { path: '/ready', port: 8080 }, periodSeconds: 2, timeoutSeconds: 5 },
  };
  const fake = { nodeSelector: { type: 'fake' }, tolerations: [{ key: 'type', operator: 'Exists' }] };
  const containers = [{ name: 'app', image: 'docker.io/homeostat/example:1', ...(runs && real), ...container }];
  return { terminationGracePeriodSeconds: 1, containers, ...(runs === undefined && fake), ...pod };
}

export function appManifest(given: AppOptions = {}) {
  const { name = 'app', kind = 'Deployment', replicas = 2, marks, metadata, spec } = given;
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, annotations: prefixedAnnotations(marks), ...metadata },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: podOf(given) },
      ...spec,
    },
  };
}

export function jobManifest(given: AppOptions) {
  const template = { spec: { ...podOf(given), restartPolicy: 'Never' } };
  const metadata = { name: 'nightly', annotations: prefixedAnnotations(given.marks) };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { backoffLimit: 0, template, ...given.spec } };
}

export function pdbManifest(minAvailable: number) {
  const spec = { minAvailable, selector: { matchLabels: { app: 'app' } } };
  return { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { name: 'app' }, spec };
}

export const quotaManifest = (pods: number) => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'small' },
  spec: { hard: { pods } },
});

export function hpaManifest(name: string, minReplicas: number, maxReplicas: number) {
  const spec = { minReplicas, maxReplicas, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name } };
  return { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name }, spec };
}

/** Returns the 32 MiB PersistentVolumeClaim `data`, with its StorageClass and its volume on the real node. */
export function pvcManifests({ name }: TestNamespace, allowVolumeExpansion: boolean): object[] {
  const [storage, both] = ['32Mi', { storageClassName: name, accessModes: ['ReadWriteOnce'] }];
  const flexVolume = { driver: 'example/memory', options: { size: '32m' } };
  return [
    {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name },
      provisioner: 'example.com/none',
      allowVolumeExpansion,
    },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name },
      spec: { ...both, capacity: { storage }, flexVolume },
    },
    {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data' },
      spec: { ...both, resources: { requests: { storage } } },
    },
  ];
}
