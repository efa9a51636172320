import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { type CallDelays, serveSlowly } from '../slow-proxy.ts';
import { clusterFile } from './example.ts';

/** Puts a slow proxy in place of the server in a `liveKubeconfig`. The agent's token passes through, and so its rights. */
export async function slowDownKubernetes(kubeconfig: string, delays: CallDelays): Promise<Disposable> {
  const config = JSON.parse(readFileSync(kubeconfig, 'utf8'));
  const [{ cluster }] = config.clusters;
  const { hostname: host, port } = new URL(cluster.server);
  const [ca, cert, key] = ['ca.crt', 'server.crt', 'server.key'].map((name) =>
    readFileSync(clusterFile(`pki/${name}`)),
  );
  const server = createServer({ cert, key });
  const proxy = await serveSlowly(
    server,
    { host, port: 0 },
    (options) => request({ ...options, host, port, ca }),
    delays,
  );
  cluster.server = `https://${host}:${(server.address() as AddressInfo).port}`;
  writeFileSync(kubeconfig, JSON.stringify(config));
  return proxy;
}
