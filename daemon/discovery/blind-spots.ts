import type { Profile } from '../../config/profile.ts';
import { phrase, t, translated } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { Stack, StackService } from './stack.ts';

/** Something that the agent cannot see, and what would show it. */
export interface BlindSpot {
  readonly kind: 'engine' | 'metrics' | 'exporter' | 'requests' | 'work' | 'queues' | 'consumers' | 'resources';
  /** Names of services or queues; empty for the whole stack, and if the advice names them. */
  readonly of: readonly string[];
  readonly advice: string;
}

export function blindSpotsOf({ services, queues, hasEngine, hasMetrics, unwatched = [] }: Stack): BlindSpot[] {
  if (services.length === 0) return [];
  const own = services.filter(({ isInfrastructure }) => !isInfrastructure);
  const spots: BlindSpot[] = [];
  const add = (kind: BlindSpot['kind'], affected: readonly { name: string }[], advice: string) => {
    if (affected.length > 0) spots.push({ kind, of: affected.map(({ name }) => name), advice });
  };
  if (!hasEngine)
    spots.push({
      kind: 'engine',
      of: [],
      advice: t`Logs, releases, dependencies and repairs need a Compose project or a kubeconfig.`,
    });
  if (!hasMetrics)
    spots.push({
      kind: 'metrics',
      of: [],
      advice: t`Queues, history and SLOs need the URL of a Prometheus server.`,
    });
  const servers = hasMetrics ? [] : services.filter(({ id }) => /\bprometheus(-server|-k8s)?$/.test(id));
  add(
    'metrics',
    servers,
    t`No metrics were read from this server. Give its URL, or try again after its first scrapes.`,
  );
  for (const program of new Set(own.flatMap(({ programs }) => programs))) {
    const running = own.filter(({ programs }) => programs.includes(program));
    const { exporter, queues: rule } = program;
    const unmeasured = running.filter((service) => !isMeasured(service, program));
    if (exporter) add('exporter', unmeasured, t`${exporter.name} would show ${translated(exporter.shows)}.`);
    const hiding = running.filter(
      (service) => isMeasured(service, program) && !queues.some(({ broker }) => (broker ?? service.id) === service.id),
    );
    if (rule?.needs) add('queues', hiding, t`No queue is visible; that needs ${rule.needs}.`);
  }
  const called = new Set(own.flatMap(({ dependsOn }) => dependsOn));
  const consumers = new Set(queues.flatMap((queue) => queue.consumers));
  const uncounted = own.filter(
    ({ id, requests, holdsData, isWorker, dependsOn }) =>
      hasMetrics &&
      !requests &&
      !holdsData &&
      !isWorker &&
      !consumers.has(id) &&
      (called.has(id) || dependsOn.length > 0),
  );
  add(
    'requests',
    uncounted,
    t`No request has been counted by status, so no SLO is suggested. That needs traffic, and a Prometheus client library or an access log exporter.`,
  );
  const named = new Set(spots.flatMap(({ kind, of }) => (kind === 'exporter' || kind === 'requests' ? of : [])));
  const unmeasured = hasMetrics ? servicesWithUnmeasuredWork(services) : [];
  add(
    'work',
    unmeasured.filter(({ name, hasSli }) => !named.has(name) && !hasSli),
    translated(unmeasuredWorkAdvice),
  );
  const unassigned = queues.flatMap(({ id, consumers }) => (consumers.length === 0 ? { name: id } : []));
  add('consumers', unassigned, t`The consumers are unknown; name them under \`queues\` in the configuration.`);
  for (const { text } of unwatched) spots.push({ kind: 'resources', of: [], advice: renderStatement(text) });
  return spots;
}

export const unmeasuredWorkAdvice = phrase(
  'No finished request or task is counted, so a hang can go unseen. Add an SLO, or an alert rule with `alertsAreSymptoms`.',
);

/** The services of which no request, task or server's own statistics are counted. A runtime's metrics show no work. */
export function servicesWithUnmeasuredWork(services: Stack['services']): StackService[] {
  return services.filter(
    ({ isInfrastructure, requests, goals, isWorker, measuredBy }) =>
      !isInfrastructure && !requests && goals.length === 0 && !isWorker && measuredBy.every(({ embedded }) => embedded),
  );
}

/** Several exporters can report on a task queue's workers, and one is enough. */
const isMeasured = ({ measuredBy, isWorker }: StackService, program: Profile): boolean =>
  measuredBy.includes(program) || (isWorker && program.workerLabel !== undefined);
