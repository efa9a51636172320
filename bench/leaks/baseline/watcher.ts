import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { secondMs } from '../../../model/time.ts';
import { queryRange, startPrometheus } from '../../prediction/prometheus.ts';
import { alertsOf, type Range } from '../../prediction/rules.ts';
import { type Container, listContainers } from '../containers.ts';
import type { BaselineAlert } from '../evidence.ts';
import type { Watcher } from '../play-group.ts';
import { startExporters } from './exporters.ts';
import { baselineRules, shares } from './rules.ts';

const stepS = 15;
const nowS = () => Math.floor(Date.now() / secondMs);

/** The services that a series is about, by its label values: a service, a cgroup or a mount point. */
export function servicesOf(
  containers: readonly Pick<Container, 'id' | 'service' | 'folders'>[],
  labels: readonly string[],
) {
  const isOwn = ({ id, service, folders }: (typeof containers)[number], label: string) =>
    label === service || label.includes(id) || folders.includes(label);
  return [...new Set(containers.filter((one) => labels.some((label) => isOwn(one, label))).map((one) => one.service))];
}

async function alertsIn(url: string, containers: readonly Container[], range: Range): Promise<BaselineAlert[]> {
  const alerts: BaselineAlert[] = [];
  for (const [rule, ruleOf] of Object.entries(baselineRules))
    for (const [resource, share] of Object.entries(shares))
      for (const { names, fromS } of await alertsOf(url, ruleOf(naming(share)), range))
        for (const service of servicesOf(containers, names))
          alerts.push({ rule, service, resource, atMs: (range.startS + fromS) * secondMs });
  return alerts;
}

/** Other labels could equal the name of a service by chance. */
const naming = (share: string): string => `max by (service, id, groupname, mountpoint) (${share})`;

/** @throws if an exporter shows nothing, since the baseline would lose for a fault of the benchmark */
async function checkExporters(url: string, containers: readonly Container[], targets: number): Promise<void> {
  const now = (query: string) => queryRange(url, query, nowS(), nowS(), stepS);
  for (let waitedS = 0; waitedS < 8 * stepS && (await now('up == 1')).length < targets; waitedS += 3)
    await sleep(3 * secondMs);
  const down = await now('{__name__=~"up|pg_up|mysql_up|redis_up"} == 0');
  if (down.length > 0) throw new Error(`an exporter fails: ${JSON.stringify(down.map(({ metric }) => metric))}`);
  for (const resource of ['memory', 'descriptors']) {
    const series = await now(naming(shares[resource]!));
    const seen = series.flatMap(({ metric }) => servicesOf(containers, Object.values(metric)));
    const unseen = containers.find(({ service }) => !seen.includes(service));
    if (unseen) throw new Error(`no exporter shows the ${resource} of ${unseen.service}`);
  }
}

/** Which services each rule could see at the end. */
async function watchedText(url: string, containers: readonly Container[]): Promise<string> {
  const lines: string[] = [];
  for (const [resource, share] of Object.entries(shares))
    for (const { metric, values } of await queryRange(url, naming(share), nowS(), nowS(), stepS))
      for (const service of servicesOf(containers, Object.values(metric)))
        lines.push(`${service}: ${resource} at ${Math.round(100 * Number(values[0]?.[1]))} %\n`);
  return lines.sort().join('');
}

/** A real Prometheus with the usual exporters. Its rules are evaluated on the stored samples at the end. */
export const prometheusWatcher: Watcher = async (running) => {
  const { project, folder, cleanup } = running;
  const containers = await listContainers(project);
  const targets = await startExporters(running, containers);
  const file = join(folder, 'prometheus.yaml');
  const job = {
    job_name: 'exporters',
    scrape_interval: `${stepS}s`,
    scrape_timeout: `${stepS}s`,
    static_configs: targets,
  };
  writeFileSync(file, JSON.stringify({ scrape_configs: [job] }));
  const { url } = cleanup.use(await startPrometheus(file, join(folder, 'data')));
  const startS = nowS();
  await checkExporters(url, containers, targets.length);
  return async () => {
    writeFileSync(join(folder, 'watched.txt'), await watchedText(url, containers));
    const alerts = await alertsIn(url, containers, { startS, lengthS: nowS() - startS, stepS });
    return { journal: [], alerts, tokens: { setUp: 0, run: 0 } };
  };
};
