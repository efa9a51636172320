import { errorSignatureOf } from '../../../../model/logs/error-signatures.ts';
import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { hostAddressesInLogLine, serviceNameOf } from '../addresses.ts';
import { causeConfidenceByEvidence, type KubeCause } from '../cause.ts';
import { logEvidenceLine, logExcerptsOf } from '../containers.ts';
import type { DiagnosisGraph } from '../graph.ts';
import type { ProbeSpec } from '../shapes.ts';
import { DiagnosisSubject } from '../subject.ts';
import { type DiagnosedWorkload, isPodReady } from '../workloads.ts';
import { commandWordsOf, effectiveVariablesOf, variableFieldOf } from './environment.ts';
import { type CauseExplanation, containerSubjectsOf, quotesWord, type SpecRule, setFieldText } from './explanation.ts';
import { failingProbeOf } from './probe-settings.ts';

const loopback = /\b(127\.0\.0\.1|localhost)\b|\[::1\]/;

/** Explains refused connections to a port on which the container says that it listens on loopback. */
function explainLoopback(subject: DiagnosisSubject, port: number | string | null | undefined): CauseExplanation | null {
  const number = subject.container?.ports?.find(({ name }) => name === port)?.containerPort ?? port;
  const said = logExcerptsOf(subject)
    .flatMap(({ listening, last }) => [listening ?? '', ...last.map(({ text }) => text)])
    .filter((one) => /listen|serving|bound|started|running (on|at)|Local:/i.test(one) && quotesWord(one, `${number}`));
  const flags =
    commandWordsOf(subject)
      .join(' ')
      .match(/--?(b|bind|host|listen)[\w.-]*[= ](127\.0\.0\.1|localhost)\S*/g) ?? [];
  const line = said[0] ?? flags.find((one) => one.endsWith(`:${number}`));
  if (line === undefined || said.some((one) => !loopback.test(one) || one.includes('0.0.0.0'))) return null;
  const [address] = loopback.exec(line)!;
  const settings = effectiveVariablesOf(subject).filter(
    ({ name, value }) =>
      value === `${address}:${number}` ||
      (value === address && /BIND|LISTEN|^((SERVER|HTTP|APP|UVICORN|FLASK_RUN)_)?(HOST|ADDR)/.test(name)),
  );
  const hint = templated(phrase('Let it listen on 0.0.0.0 if other pods are meant to reach it'));
  const base = {
    why: templated(
      phrase('{0} listens on {1}, a loopback address that Services and probes cannot reach'),
      subject.name,
      `${address}:${number}`,
    ),
    evidence: [...said.slice(0, 1).map(logEvidenceLine), ...subject.mentionedIn(line)],
  };
  if (settings.length !== 1 || settings[0]!.source !== 'env') return { ...base, field: undefined, fix: { text: hint } };
  const { name, value = '' } = settings[0]!;
  // Loopback may be deliberate: behind a proxy in the pod, on the node's network, or for an admin port.
  const { hostNetwork, containers, initContainers = [] } = subject.spec;
  const isShownWrong =
    !hostNetwork &&
    containers.length === 1 &&
    !initContainers.some((one) => one.restartPolicy) &&
    !/ADMIN|DEBUG/.test(name);
  const env = [{ name, value: value.replace(address, '0.0.0.0') }];
  return {
    ...base,
    field: variableFieldOf(subject, name),
    fix: subject.containerFix(hint, { env }, { path: `env[name=${name}].value`, isShownWrong, hint }),
  };
}

/** The cause for a ready backend that refuses its callers because it listens on loopback. */
export function loopbackBackendCause(
  graph: DiagnosisGraph,
  workload: DiagnosedWorkload,
  port: number | string | null,
): KubeCause | null {
  for (const subject of containerSubjectsOf(new DiagnosisSubject(graph, workload, workload.pods.find(isPodReady)))) {
    const { readinessProbe, ports } = subject.container!;
    const numberOf = (given: unknown) =>
      ports?.find(({ name }) => name !== undefined && name === given)?.containerPort ?? given;
    // Many servers print "localhost" whatever they bind. A probe that passes shows that the port is open.
    const found = numberOf(probedPortOf(readinessProbe)) === numberOf(port) ? null : explainLoopback(subject, port);
    if (found === null) continue;
    const { why: summary, evidence = [], field, fix } = found;
    return {
      type: 'listens-on-loopback',
      object: subject.ref,
      reason: null,
      summary,
      evidence,
      field,
      fix,
      confidence: causeConfidenceByEvidence.reported,
    };
  }
  return null;
}

const probedPortOf = (probe: ProbeSpec | undefined) => (probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port;

const probedOnLoopback: SpecRule = (failure) => {
  const probe = failingProbeOf(failure);
  return probe?.message.includes('refused') ? explainLoopback(failure.subject, probedPortOf(probe.spec)) : null;
};

const nodeResolver: SpecRule = ({ subject, text }) => {
  const { graph, workload, spec } = subject;
  if (!spec.hostNetwork || (spec.dnsPolicy ?? 'ClusterFirst') !== 'ClusterFirst') return null;
  const unresolved = text
    .split('\n')
    .filter((line) => errorSignatureOf(line)?.id === 'dns')
    .flatMap(hostAddressesInLogLine)
    .find(({ host }) => {
      const name = serviceNameOf(host, workload.ref.namespace);
      return name && graph.find({ kind: 'Service', ...name });
    });
  if (unresolved === undefined) return null;
  const dnsPolicy = 'ClusterFirstWithHostNet';
  const hint = setFieldText(subject, 'dnsPolicy', dnsPolicy);
  return {
    why: templated(
      phrase('{0} cannot resolve {1}: with hostNetwork, dnsPolicy ClusterFirst uses the resolver of the node'),
      subject.name,
      unresolved.host,
    ),
    field: subject.fields('dnsPolicy')[0],
    fix: subject.patchFix(hint, { dnsPolicy }, { path: 'dnsPolicy', isShownWrong: true, hint }),
  };
};

const portClash: SpecRule = ({ subject, text, cause }) => {
  if (!/address (already )?in use|EADDRINUSE/i.test(text)) return null;
  const isWanted = (port: number) =>
    quotesWord(text, `${port}`) || subject.container?.ports?.some((one) => one.containerPort === port);
  for (const { container } of containerSubjectsOf(subject)) {
    const keepsRunning = subject.spec.containers.includes(container!) || container!.restartPolicy;
    const port =
      container === subject.container || !keepsRunning
        ? undefined
        : container!.ports?.find((one) => isWanted(one.containerPort));
    if (port)
      return {
        why: templated(
          phrase('{0}. Container {1} of the same pod also uses port {2}'),
          cause.summary,
          container!.name,
          `${port.containerPort}`,
        ),
      };
  }
  return subject.spec.hostNetwork
    ? { why: templated(phrase('{0}. With hostNetwork it shares its ports with everything on its node'), cause.summary) }
    : null;
};

const privilegedPort: SpecRule = ({ subject, text, cause }) =>
  /\b(bind|listen)\b.*(permission denied|EACCES)|Permission denied.*\bbind\b/i.test(text) &&
  (/:\d{2,3}\b(?![:.]\d)/.test(text) || subject.container?.ports?.some(({ containerPort }) => containerPort < 1_024))
    ? {
        why: templated(phrase('{0}. A privileged port, below 1024, needs root or NET_BIND_SERVICE'), cause.summary),
        fix: { text: templated(phrase('Listen on a higher port, and point the targetPort of the Service at it')) },
      }
    : null;

export const podNetworkRules = [probedOnLoopback, nodeResolver, portClash, privilegedPort];
