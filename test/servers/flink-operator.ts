import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { startKubeApiServer } from './kube-apiserver.ts';
import { mavenJar, mavenJars, smallJvm } from './maven.ts';
import { until } from './until.ts';

type Server = Pick<Awaited<ReturnType<typeof startKubeApiServer>>, 'folder' | 'kubeconfig' | 'kubectl'>;

/** The newest release whose operator, and not only its API, is a Maven artifact. It brings Flink 1.17.1. */
const version = '1.7.0';

export const flinkOperatorJars = (): string =>
  mavenJars(`flink-operator-${version}`, `org.apache.flink:flink-kubernetes-operator:${version}`);

/** Installs the CRDs that a release of the operator publishes in its API's jar. */
export async function installFlinkCrds({ folder, kubectl }: Server, release: string): Promise<void> {
  const jar = mavenJar(`org.apache.flink:flink-kubernetes-operator-api:${release}`);
  const crds = ['flinkdeployments', 'flinksessionjobs'].map(
    (name) => `META-INF/fabric8/${name}.flink.apache.org-v1.yml`,
  );
  execFileSync('jar', ['xf', jar, ...crds], { cwd: folder });
  kubectl(['create', '--validate=false', '-f', join(folder, 'META-INF/fabric8')]);
  // `wait` fails at once for a CRD that has no status yet.
  await until(
    'the CRDs',
    () => kubectl(['wait', '--for=condition=Established', '--timeout=120s', 'crd', '--all']),
    120_000,
  );
}

/**
 * The real Flink Kubernetes Operator with its CRDs, watching the namespace `default`. Outside a pod, it calls each
 * JobManager at `localhost` and the resource's `rest.port`.
 */
export async function startFlinkOperator(server: Server) {
  const [{ kubeconfig }, jars, home] = [server, flinkOperatorJars(), join(server.folder, 'flink-operator')];
  mkdirSync(home);
  await installFlinkCrds(server, version);
  const settings = [
    'health.probe.enabled: false',
    'watched.namespaces: default',
    'reconcile.interval: 3s',
    'observer.progress-check.interval: 2s',
    'observer.rest-ready.delay: 1s',
    'resource.cleanup.timeout: 30s',
  ];
  writeFileSync(join(home, 'flink-conf.yaml'), settings.map((line) => `kubernetes.operator.${line}\n`).join(''));
  const log = openSync(join(home, 'operator.log'), 'w');
  const child = spawn('java', [...smallJvm, '-cp', `${jars}/*`, 'org.apache.flink.kubernetes.operator.FlinkOperator'], {
    stdio: ['ignore', log, log],
    env: {
      PATH: process.env.PATH,
      KUBECONFIG: kubeconfig,
      FLINK_CONF_DIR: home,
      OPERATOR_NAME: 'flink-operator',
      OPERATOR_NAMESPACE: 'default',
      HOSTNAME: 'localhost',
    },
  });
  return {
    async stop() {
      if (child.kill('SIGKILL')) await once(child, 'exit');
    },
  };
}
