import { execFile, execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';

export const root = join(import.meta.dirname, '../../..');
export const example = join(root, 'examples/kubernetes');
export const kubeconfig = join(example, '.run/kubeconfig');

const programs = execFileSync('bash', ['-c', `. ${example}/settings.sh; printf %s $programs`], { encoding: 'utf8' });
export const env = {
  ...process.env,
  KUBECONFIG: kubeconfig,
  PATH: `${programs}:${process.env.PATH}`,
  ORDERS_PER_S: '20',
};

/** Runs lines as the cluster's administrator would, with its `kubectl` and `helm`. */
export async function sh(lines: string, input?: string): Promise<string> {
  // With a socket as stdin, bash may take itself for a remote shell and read bashrc, which fails under -u.
  const running = promisify(execFile)('bash', ['--norc', '-euo', 'pipefail', '-c', lines], {
    cwd: root,
    env,
    maxBuffer: 2 ** 28,
  });
  running.child.stdin!.end(input);
  return (await running).stdout.trim();
}

/** A copy of the administrator's kubeconfig with another user, or another way to the server. */
export function kubeconfigWith({ token, server }: { readonly token?: string; readonly server?: string }): string {
  const own = parse(readFileSync(kubeconfig, 'utf8'));
  if (token !== undefined) own.users[0].user = { token };
  if (server !== undefined) own.clusters[0].cluster.server = server;
  const file = join(mkdtempSync(join(tmpdir(), 'kubeconfig-')), 'kubeconfig');
  writeFileSync(file, stringify(own), { mode: 0o600 });
  return file;
}

type Marks = Readonly<Record<string, string>>;
const marked = (marks: Marks = {}) =>
  Object.fromEntries(Object.entries(marks).map(([name, value]) => [`homeostat.dev/${name}`, value]));

/** A namespace of a test's own. */
export class Space {
  readonly name = `t-${randomBytes(3).toString('hex')}`;

  static async create(marks: Marks = {}): Promise<Space> {
    const space = new Space();
    await space.apply({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: space.name, annotations: marked(marks) },
    });
    return space;
  }

  kubectl(args: string, input?: string): Promise<string> {
    return sh(`kubectl -n ${this.name} ${args}`, input);
  }

  /** As a pipeline would. */
  async apply(...items: object[]): Promise<void> {
    await this.kubectl(
      'apply --server-side --force-conflicts --field-manager=pipeline -f -',
      JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
    );
  }

  /** The same, and waits until every workload among them has been rolled out. */
  async start(...items: object[]): Promise<void> {
    await this.apply(...items);
    await this.kubectl('rollout status --timeout=180s deployments,statefulsets');
  }

  get(object: string, path: string): Promise<string> {
    return this.kubectl(`get ${object} -o jsonpath='{${path}}'`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await sh(`kubectl delete namespace ${this.name} --wait=false`);
  }
}

export interface App {
  readonly name?: string;
  readonly kind?: 'Deployment' | 'StatefulSet';
  readonly replicas?: number;
  /** What its shell runs on the real node; without it, it only seems to run on the others. */
  readonly runs?: string;
  readonly marks?: Marks;
  readonly metadata?: object;
  readonly spec?: object;
  readonly pod?: object;
  readonly container?: object;
}

/** Makes a pod on the real node ready, and keeps it so. */
export const serves = 'touch /ready; exec httpd -f -p 8080 -h /';

function podOf({ runs, pod, container }: App) {
  const real = {
    command: ['sh', '-c', runs],
    readinessProbe: { httpGet: { path: '/ready', port: 8080 }, periodSeconds: 2, timeoutSeconds: 5 },
  };
  const fake = { nodeSelector: { type: 'fake' }, tolerations: [{ key: 'type', operator: 'Exists' }] };
  const containers = [{ name: 'app', image: 'docker.io/homeostat/example:1', ...(runs && real), ...container }];
  return { terminationGracePeriodSeconds: 1, containers, ...(runs === undefined && fake), ...pod };
}

export function app(given: App = {}) {
  const { name = 'app', kind = 'Deployment', replicas = 2, marks, metadata, spec } = given;
  const labels = { app: name };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, annotations: marked(marks), ...metadata },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: podOf(given) },
      ...spec,
    },
  };
}

export function job(given: App) {
  const template = { spec: { ...podOf(given), restartPolicy: 'Never' } };
  const metadata = { name: 'nightly', annotations: marked(given.marks) };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { backoffLimit: 0, template, ...given.spec } };
}

export function budget(minAvailable: number) {
  const spec = { minAvailable, selector: { matchLabels: { app: 'app' } } };
  return { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { name: 'app' }, spec };
}

export const quota = (pods: number) => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'small' },
  spec: { hard: { pods } },
});

export function autoscaler(name: string, minReplicas: number, maxReplicas: number) {
  const spec = { minReplicas, maxReplicas, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name } };
  return { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name }, spec };
}

/** The claim `data` of 32 MiB, with its class and its volume on the real node. */
export function claim({ name }: Space, allowVolumeExpansion: boolean): object[] {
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
