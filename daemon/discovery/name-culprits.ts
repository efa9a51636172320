import { rankCulprits } from '../../agent/analyze/diagnose/ranking.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import type { Instance } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import type { Stack, StackService } from './stack.ts';

const failingTypes = ['requests-failing', 'slo-missed'];
/** Findings that say that a service does badly, but not why. */
const isSymptom = ({ type }: Condition) => [...failingTypes, 'queue-backlog', 'errors-logged'].includes(type);

/**
 * Names the culprit in each symptom that a dependency accounts for, and puts the culprits' own findings first. A scan
 * has no baseline, so it cannot see that a service is slow or silent.
 */
export function nameCulprits(
  findings: readonly Condition[],
  { services, queues }: Pick<Stack, 'services' | 'queues'>,
  instances: readonly Instance[],
): Condition[] {
  const owners = new Map(instances.map(({ id, workloadId }) => [id, workloadId]));
  const serviceOf = ({ entity: { kind, id } }: Condition) => {
    if (kind !== 'queue') return kind === 'workload' ? id : owners.get(id);
    // Of several consumers, one reading does not show which is behind.
    const [consumer, other] = queues.find((queue) => queue.id === id)?.consumers ?? [];
    return other === undefined ? consumer : undefined;
  };
  const byService = Map.groupBy(findings, serviceOf);
  const states = services.map((service) => ({ ...service, features: featuresOf(service, byService.get(service.id)) }));
  const broken = new Set(
    states
      .filter(
        ({ isInfrastructure, features: { down, stuck, impaired } }) => !isInfrastructure && (down || stuck || impaired),
      )
      .map(({ id }) => id),
  );
  const victims = states.filter(({ id }) => byService.get(id)?.some(isSymptom));
  const edges = victims
    .filter(({ features }) => !features.down)
    .flatMap((effect) => effect.dependsOn.filter((id) => broken.has(id)).map((id) => ({ effect, cause: { id } })));
  const explained = new Set(edges.map(({ effect }) => effect.id));
  const suspects = states.map(({ id, features }) => ({ id, features: { ...features, explained: explained.has(id) } }));
  const culpritOf = new Map<string | undefined, string>();
  for (const culprit of rankCulprits({ suspects, edges, victims: victims.map(({ id }) => id) }))
    for (const id of culprit.victims) if (id !== culprit.suspect.id) culpritOf.set(id, culprit.suspect.id);
  const leading = [...new Set(culpritOf.values())].flatMap((id) => byService.get(id) ?? []);
  return [...new Set([...leading, ...findings])].map((finding) => {
    const service = serviceOf(finding);
    const culprit = culpritOf.get(service);
    if (service === undefined || culprit === undefined || !isSymptom(finding)) return finding;
    const named = templated(phrase('the likely culprit is {0}, on which {1} depends'), culprit, service);
    return { ...finding, evidence: [named, ...finding.evidence] };
  });
}

function featuresOf({ isManaged, desired, ready }: StackService, findings: readonly Condition[] = []) {
  // Without an engine, a replica that is not ready may only be a wrong scrape target.
  const down = isManaged && desired > 0 && ready === 0;
  const stuck = !down && findings.some(({ type }) => type === 'program-unreachable');
  return {
    down,
    stuck,
    impaired: !down && !stuck && findings.some(({ type }) => failingTypes.includes(type)),
    logsErrors: findings.some(({ suspected }) => suspected),
  };
}
