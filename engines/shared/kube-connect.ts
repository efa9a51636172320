import { type SpawnOptionsWithoutStdio, spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import type { RequestOptions } from 'node:https';
import type { KubeConfig } from '@kubernetes/client-node';
import { goCompatibleProxyFor } from '../../net/proxy.ts';
import { type KubeRequestSigner, type KubernetesApi, kubernetesApi } from './kube-api.ts';
import { loadKubeconfig } from './load-kubeconfig.ts';

export interface KubeClusterAccess {
  /** Absolute path of a kubeconfig, or a list. Defaults to `KUBECONFIG`, `~/.kube/config`, or the pod's service account. */
  readonly kubeconfig?: string | undefined;
  /** Kubeconfig context; defaults to the current one. */
  readonly context?: string | undefined;
}

/**
 * @param isAttended whether a person can answer a credential plugin
 * @throws if there is no readable kubeconfig
 */
export async function connectToKubernetes(
  { kubeconfig, context }: KubeClusterAccess,
  isAttended: boolean = process.stderr.isTTY,
): Promise<KubernetesApi> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = 443, KUBECONFIG } = process.env;
  if (host !== undefined && (kubeconfig ?? context ?? KUBECONFIG) === undefined)
    return kubernetesApi(httpsUrlOf(host, port), signAsPod);
  const config = await loadKubeconfig(kubeconfig ?? KUBECONFIG);
  if (context !== undefined) {
    if (config.getContextObject(context) === null) {
      const known = config.getContexts().map(({ name }) => name);
      throw new Error(`context ${context} is not in the kubeconfig, which has ${known.join(', ')}`);
    }
    config.setCurrentContext(context);
  }
  const cluster = config.getCurrentCluster();
  if (!cluster) throw new Error('no cluster in the kubeconfig; set `context`');
  // Like kubectl, use `proxy-url`, then the proxy environment variables. The in-cluster connection above never uses a
  // proxy.
  const server = cluster.proxyUrl ? null : URL.parse(cluster.server);
  const proxy = server && goCompatibleProxyFor(server);
  if (proxy) Object.assign(cluster, { proxyUrl: proxy.url.href });
  const namespace = config.getContextObject(config.getCurrentContext())?.namespace ?? null;
  const user = config.getCurrentUser();
  const signedBy = (sign: KubeRequestSigner) => ({
    ...kubernetesApi(cluster.server, sign, namespace),
    context: config.getCurrentContext(),
  });
  if (!user?.exec) return signedBy((options) => config.applyToHTTPSOptions(options));
  if (isAttended) showPluginPrompts(config);
  const { KubeConfig } = await import('@kubernetes/client-node');
  const key = JSON.stringify([cluster.server, user]);
  if (!pluginSigners.has(key))
    pluginSigners.set(
      key,
      signByPlugin(config, () => new KubeConfig()),
    );
  return signedBy(pluginSigners.get(key)!);
}

/** A plugin may print a sign-in code and wait. The client library holds that back, and has no option to show it. */
function showPluginPrompts(config: KubeConfig): void {
  const authenticators: { execFn?: unknown }[] = Reflect.get(config, 'authenticators');
  for (const authenticator of authenticators.filter(({ execFn }) => execFn === spawn))
    authenticator.execFn = (command: string, args: string[], options: SpawnOptionsWithoutStdio) => {
      const plugin = spawn(command, args, options);
      plugin.stderr.pipe(process.stderr);
      return plugin;
    };
}

/** Cached by server and user, so that the collector, the actuator and all queries share one run of the exec plugin. */
const pluginSigners = new Map<string, KubeRequestSigner>();
/**
 * Minimum time between runs of the kubeconfig's credential plugin. If fresh credentials are rejected, running it again
 * would not help.
 */
const renewAfterMs = 10_000;

/**
 * Caches an exec plugin's credentials. The client library would run the plugin for each concurrent request, and for
 * every request if the token has no expiry.
 */
function signByPlugin(config: KubeConfig, blank: () => KubeConfig): KubeRequestSigner {
  let held: { readonly plain: Promise<KubeConfig>; readonly atMs: number } | null = null;
  let renewedAtMs = 0;
  const run = async () => {
    const signed: RequestOptions & { headers: Record<string, string> } = { headers: {} };
    await config.applyToHTTPSOptions(signed);
    const base64 = (pem: unknown) => Buffer.from(String(pem ?? '')).toString('base64');
    const { exec: _, ...user } = config.getCurrentUser()!;
    const token = signed.headers.Authorization?.replace(/^Bearer /, '') ?? '';
    const plain = blank();
    plain.loadFromClusterAndUser(config.getCurrentCluster()!, {
      ...user,
      token,
      certData: base64(signed.cert),
      keyData: base64(signed.key),
    });
    return plain;
  };
  const isOld = () => held !== null && Date.now() - held.atMs > renewAfterMs;
  const sign = async (options: RequestOptions) => {
    held ??= { plain: run(), atMs: Date.now() };
    const plain = await held.plain.catch((error) => {
      if (isOld()) held = null;
      throw error;
    });
    // Discard a cached client certificate after 5 min. An expired certificate may fail the TLS handshake, so there
    // would be no 401 to trigger a renewal.
    if (held && plain.getCurrentUser()?.certData && Date.now() - held.atMs > 30 * renewAfterMs) held = null;
    await plain.applyToHTTPSOptions(options);
  };
  const renew = () => {
    if (isOld()) [held, renewedAtMs] = [null, Date.now()];
    return Date.now() - renewedAtMs < renewAfterMs;
  };
  return Object.assign(sign, { renew });
}

export const httpsUrlOf = (host: string, port: number | string): string =>
  `https://${host.includes(':') ? `[${host}]` : host}:${port}`;

/**
 * Authenticates with the pod's service account files directly. Loading the Kubernetes client library for this would use
 * a fifth of the pod's memory.
 */
const signAsPod: KubeRequestSigner = async (options) => {
  const read = (name: string) => readFile(`/var/run/secrets/kubernetes.io/serviceaccount/${name}`, 'utf8');
  options.ca = await read('ca.crt');
  options.headers = { ...(options.headers as object), authorization: `Bearer ${await read('token')}` };
};
