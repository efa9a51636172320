// Scores the health of custom resources against Argo CD's labelled objects: docs/measurements/custom-resources.md.
import { hash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { DiagnosisGraph } from '../engines/kubernetes/conditions/graph.ts';
import { toCachedCustomResource } from '../engines/kubernetes/conditions/health/cached-status.ts';
import { diagnoseCustomResources } from '../engines/kubernetes/conditions/health/custom-health.ts';

const [folder, listedHalf] = process.argv.slice(2);
if (folder === undefined) throw new Error('usage: custom-resource-health.ts RESOURCE_CUSTOMIZATIONS [development]');

const then = '2026-01-01T00:00:00Z';
const read = (path: string) =>
  parseAllDocuments(readFileSync(join(folder, path), 'utf8').replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, then))[0]!.toJS();
const counts: Record<string, { incident: number; warning: number; quiet: number }> = {};

for (const file of globSync('**/health_test.yaml', { cwd: folder }).sort()) {
  const half = hash('sha256', file.split('/')[0]!, 'buffer')[0]! % 2 === 0 ? 'development' : 'held-out';
  for (const { inputPath, healthStatus } of read(file).tests) {
    if (inputPath === undefined) continue;
    const object = read(join(dirname(file), inputPath));
    const metadata = {
      name: 'sample',
      ...object.metadata,
      annotations: object.metadata?.annotations ?? {},
      creationTimestamp: then,
    };
    const graph = new DiagnosisGraph({
      objects: { all: () => [], get: () => undefined, isSynced: () => false },
      custom: [toCachedCustomResource({ apiVersion: '', ...object, metadata })],
      statusCauses: [],
      logsOf: () => [],
      changesOf: () => [],
      nowMs: Date.parse(then) + 10 * 60_000,
    });
    const [cause] = diagnoseCustomResources(graph);
    const verdict = cause === undefined ? 'quiet' : cause.isWarning ? 'warning' : 'incident';
    const label = healthStatus.status === 'Suspended' ? 'Healthy' : healthStatus.status;
    counts[`${half} ${label}`] ??= { incident: 0, warning: 0, quiet: 0 };
    counts[`${half} ${label}`]![verdict]++;
    if (half === listedHalf && label === (cause ? 'Healthy' : 'Degraded'))
      process.stdout.write(
        `${label} ${verdict} ${dirname(file)} ${JSON.stringify(cause?.summary.values ?? object.status)}\n`,
      );
  }
}
for (const key of Object.keys(counts).sort()) process.stdout.write(`${key} ${JSON.stringify(counts[key])}\n`);
