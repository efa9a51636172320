import type { ValidationError } from '../../config/document.ts';
import type { PartiallyParsed } from '../../config/partial-parse.ts';
import { t } from '../../model/messages/language.ts';
import { sloErrorsMetric } from '../../model/telemetry/slo.ts';
import { checkReference } from './check-reference.ts';
import { type ClusterFile, queueingKeyIn } from './cluster-file.ts';
import type { KnownClusterEntities } from './cluster-outline.ts';
import { invalidValueError, type ScenarioPath } from './scenario-errors.ts';

type File = PartiallyParsed<ClusterFile>;
type Workload = PartiallyParsed<ClusterFile['workloads'][number]>;

/** Checks calls, placement, autoscalers, rollouts and SLOs, so that no key is silently without effect. */
export function validateScenarioWork(file: File, outline: KnownClusterEntities): ValidationError[] {
  const { workloads = [], queues = [], slos = [] } = file;
  const ignored = file.model === 'flow' ? queueingKeyIn(file) : undefined;
  return [
    ...(ignored === undefined ? [] : [needsError(['cluster', 'model'], ignored, 'model: queueing')]),
    ...workloads.flatMap((entry = {}, i) => [
      ...validateReferences(entry, ['cluster', 'workloads', i], outline),
      ...validateSettings(entry, ['cluster', 'workloads', i]),
    ]),
    ...queues.flatMap((queue, i) =>
      checkReference('workload', queue?.broker, ['cluster', 'queues', i, 'broker'], outline),
    ),
    ...slos.flatMap((slo, i) => [
      ...checkReference('workload', slo?.workload, ['cluster', 'slos', i, 'workload'], outline),
      ...(slo === undefined ? [] : validateSlo(slo, ['cluster', 'slos', i], file)),
    ]),
  ];
}

function needsError(path: ScenarioPath, what: string, needed: string): ValidationError {
  return invalidValueError(path, t`${what} works only with ${needed}`, t`set that, or remove ${what}`);
}

function validateReferences(entry: Workload, path: ScenarioPath, outline: KnownClusterEntities): ValidationError[] {
  const { calls = [], nodes = [], instances = [] } = entry;
  const isRepeated = (id = '') => outline.ids.instance.indexOf(id) !== outline.ids.instance.lastIndexOf(id);
  return [
    ...calls.flatMap((call, i) => checkReference('workload', call?.to, [...path, 'calls', i, 'to'], outline)),
    ...nodes.flatMap((node, i) => checkReference('node', node, [...path, 'nodes', i], outline)),
    ...instances.flatMap(({ id, node } = {}, i) =>
      isRepeated(id)
        ? invalidValueError(
            [...path, 'instances', i, 'id'],
            t`another instance is also named ${id}`,
            t`give each a unique name`,
          )
        : checkReference('node', node, [...path, 'instances', i, 'node'], outline),
    ),
  ];
}

function validateSettings(entry: Workload, path: ScenarioPath): ValidationError[] {
  const { cpuMs = 0, serviceMs = cpuMs, minReplicas, maxReplicas = -1, scaleOn, rollout } = entry;
  const isStuck = rollout?.strategy === 'rolling' && rollout.maxSurge === 0 && rollout.maxUnavailable === 0;
  const rules: readonly [key: string, isBroken: boolean, needed: string][] = [
    ['cpuMs', cpuMs > serviceMs, `serviceMs >= ${cpuMs}`],
    ['minReplicas', minReplicas !== undefined && minReplicas > maxReplicas, `maxReplicas >= ${minReplicas}`],
    ['scaleOn', scaleOn !== undefined && !('maxReplicas' in entry), 'maxReplicas'],
    ['scaleOn', scaleOn?.backlog !== undefined && !('consumes' in entry), 'consumes'],
    ['rollout', isStuck, 'maxSurge + maxUnavailable >= 1'],
  ];
  return rules.flatMap(([key, isBroken, needed]) => (isBroken ? needsError([...path, key], key, needed) : []));
}

function validateSlo(
  slo: PartiallyParsed<ClusterFile['slos'][number]>,
  path: ScenarioPath,
  { workloads }: File,
): ValidationError[] {
  const { metric } = slo;
  if ('queue' in slo === 'workload' in slo)
    return [invalidValueError(path, t`set exactly one of \`queue\` and \`workload\``, 'queue: orders')];
  if (metric === undefined || metric === sloErrorsMetric) return [];
  if ('below' in slo === 'above' in slo)
    return [invalidValueError(path, t`set exactly one of \`below\` and \`above\``, 'below: 60000')];
  const workload = workloads?.find((entry) => slo.workload !== undefined && entry?.id === slo.workload);
  const isMeasured = metric.startsWith('queue.') ? workload === undefined || 'consumes' in workload : 'workload' in slo;
  if (isMeasured) return [];
  const hint = t`queue metrics need a queue or its consumer, and the others a workload`;
  return [
    invalidValueError([...path, 'metric'], t`${slo.queue ?? slo.workload} does not have the metric ${metric}`, hint),
  ];
}
