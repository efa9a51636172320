import { createPrivateKey } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { freePort } from '../../e2e/fixture/agent.ts';
import { mavenJars, smallJvm } from '../maven.ts';
import type { ControlPlane } from './control-plane.ts';
import { builtController, installCrds } from './published.ts';

/** The jars of examples/spark/on-kubernetes. */
export const sparkJars = (): string =>
  mavenJars(
    'spark-managed-4.3.0',
    ...['sql', 'yarn', 'kubernetes'].map((name) => `org.apache.spark:spark-${name}_2.13:4.3.0`),
  );

async function startWebhook(plane: ControlPlane, built: string): Promise<void> {
  const [{ folder, caBundle }, port] = [plane.certificate(), await freePort()];
  const key = createPrivateKey(readFileSync(join(folder, 'tls.key'))).export({ type: 'pkcs1', format: 'pem' });
  await plane.post('/api/v1/namespaces/default/secrets', {
    metadata: { name: 'spark-operator-webhook-certs' },
    data: { 'ca.crt': caBundle, 'tls.crt': caBundle, 'tls.key': btoa(`${key}`) },
  });
  const flags = ['--enable-cert-manager', '--webhook-secret-namespace=default', `--webhook-cert-dir=${folder}`];
  plane.startController(join(built, 'bin/operator'), ['webhook', 'start', '--namespaces=default', ...flags], {
    expose: { [port]: 9443 },
  });
  const manifests = parseAllDocuments(readFileSync(join(built, 'config/config/webhook/manifests.yaml'), 'utf8')).map(
    (one) => one.toJS(),
  );
  for (const hook of manifests.flatMap(({ webhooks }) => webhooks))
    hook.clientConfig = { caBundle, url: `https://127.0.0.1:${port}${hook.clientConfig.service.path}` };
  plane.apply(...manifests);
}

/** The Kubeflow Spark operator with its webhook and Spark's own submission client, for the namespace `default`. */
export async function startSparkOperator(plane: ControlPlane) {
  const [built, home] = [builtController('spark-operator'), join(plane.folder, 'spark')];
  await installCrds(plane, 'spark-operator');
  await startWebhook(plane, built);
  mkdirSync(join(home, 'bin'), { recursive: true });
  const submit = `exec java ${smallJvm.join(' ')} -cp '${sparkJars()}/*' org.apache.spark.deploy.SparkSubmit "$@"`;
  writeFileSync(join(home, 'bin/spark-submit'), `#!/bin/sh\n${submit}\n`, { mode: 0o755 });
  return plane.startController(join(built, 'bin/operator'), ['controller', 'start', '--namespaces=default'], {
    env: {
      SPARK_HOME: home,
      SPARK_LOCAL_IP: '127.0.0.1',
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: `${plane.apiPort}`,
    },
  });
}
