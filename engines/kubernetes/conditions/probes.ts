import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { KubeEvent } from '../objects.ts';
import { causeConfidenceByEvidence, type KubeCause, sanitizeKubeMessage } from './cause.ts';
import { explainErrorLines, lastLogLines, logEvidenceLine, logExcerptsOf } from './containers.ts';
import { DiagnosisSubject } from './subject.ts';
import { isPodReady } from './workloads.ts';

export type ProbeName = 'readinessProbe' | 'livenessProbe' | 'startupProbe';

/** The newest event that reports a failure of the given probe. */
export const latestProbeFailureEvent = (events: readonly KubeEvent[], probe: ProbeName): KubeEvent | undefined =>
  events.find(
    ({ reason, message: detail = '' }) => reason === 'Unhealthy' && detail.toLowerCase().startsWith(probe.slice(0, -5)),
  );

export function diagnoseProbeFailure(
  subject: DiagnosisSubject,
  name: ProbeName,
  events: readonly KubeEvent[],
): KubeCause {
  const detail = sanitizeKubeMessage(latestProbeFailureEvent(events, name)?.message?.replace(/^\w+ probe \w+: ?/, ''));
  const logTail = lastLogLines(subject);
  const explanation = explainErrorLines(subject, logTail);
  const [field] = subject.fields(`container.${name}`);
  const isKilled = name !== 'readinessProbe';
  const isSlow = /deadline exceeded|timed out|Timeout/.test(detail);
  const wrongPort = portFix(subject, name, detail);
  const slowStart =
    isKilled && /refused/.test(detail)
      ? { text: templated(phrase('If the program needs longer to start, add or lengthen its startupProbe')) }
      : undefined;
  const wrongPath = /statuscode: 40[45]/.test(detail)
    ? subject.relevantFieldFix(
        field,
        templated(phrase('The server does not serve the path of the probe: correct httpGet.path')),
      )
    : undefined;
  const hasErrors = logExcerptsOf(subject).some(({ errors }) => errors.length > 0);
  return {
    type: 'probe-failing',
    object: subject.ref,
    related: explanation.related ?? [],
    reason: 'Unhealthy',
    summary: isKilled
      ? templated(
          phrase('{0} is killed because its {1} probe fails: {2}'),
          subject.name,
          name.slice(0, -5),
          detail || '-',
        )
      : templated(phrase('{0} is not ready because its readiness probe fails: {1}'), subject.name, detail || '-'),
    field,
    evidence: [
      ...logTail.map(logEvidenceLine),
      ...subject.lines('container.ports', ...(isSlow ? ['container.resources.limits'] : [])),
      ...explanation.evidence,
    ],
    fix: wrongPort ?? wrongPath ?? (hasErrors ? explanation.fix : (slowStart ?? subject.relevantFieldFix(field))),
    confidence: wrongPort ? causeConfidenceByEvidence.proven : causeConfidenceByEvidence.reported,
  };
}

/** A fix for a probe that is refused on a port that the container does not declare. */
function portFix(subject: DiagnosisSubject, name: ProbeName, detail: string): KubeCause['fix'] {
  const { ports = [], [name]: probe = {} } = subject.container ?? {};
  const handler = (['httpGet', 'tcpSocket', 'grpc'] as const).find((one) => probe[one]);
  const port = handler && probe[handler]!.port;
  const isDeclared = ports.some((one) => one.containerPort === port || one.name === port);
  if (handler === undefined || ports.length === 0 || isDeclared || /statuscode/.test(detail)) return undefined;
  // A program that is still starting also refuses a port that it serves without declaring it.
  const logged = logExcerptsOf(subject).flatMap(({ listening }) => listening?.match(/\d+/g) ?? []);
  const probedWhenReady = subject.workload.pods.filter(isPodReady).map((pod) => {
    const sibling = new DiagnosisSubject(subject.graph, subject.workload, pod, subject.container?.name);
    return String(sibling.container?.[name]?.[handler]?.port);
  });
  const served = [...logged, ...probedWhenReady];
  const confirmed = ports.find((one) => served.includes(`${one.containerPort}`) || served.includes(one.name ?? ''));
  const isShownWrong = confirmed ? !served.includes(`${port}`) : typeof port === 'string' && ports.length === 1;
  const { containerPort } = confirmed ?? ports[0]!;
  const text = templated(
    phrase('Point the probe at port {0}, which the container declares, instead of {1}'),
    containerPort,
    port!,
  );
  return subject.containerFix(
    text,
    { [name]: { [handler]: { port: containerPort } } },
    { path: `${name}.${handler}.port`, isShownWrong },
  );
}
