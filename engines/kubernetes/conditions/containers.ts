import { errorSignatureOf } from '../../../model/logs/error-signatures.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { ContainerStatus, KubeEvent } from '../objects.ts';
import { formatQuantity, parseQuantity } from '../quantity.ts';
import { isCrashing, lastTerminationOf } from './availability.ts';
import {
  causeConfidenceByEvidence,
  formatNameList,
  formatObjectRef,
  type KubeCause,
  kubectlCommand,
  kubectlTarget,
  kubeEventEvidenceLine,
  kubeEventEvidenceLines,
  sanitizeKubeMessage,
} from './cause.ts';
import { distinctLogLines } from './log-lines.ts';
import type { LogExcerpt } from './snapshot.ts';
import type { DiagnosisSubject } from './subject.ts';

/**
 * The log excerpts of the container being diagnosed, with the previous run first. Uses other failing pods of the
 * workload if this pod's log was not read.
 */
export function logExcerptsOf({ graph, workload, pod, container }: DiagnosisSubject): LogExcerpt[] {
  const all = graph.snapshot.logsOf(workload.id).filter((one) => !container || one.container === container.name);
  const own = all.filter((one) => one.pod === pod?.metadata.name);
  return (own.length > 0 ? own : all.filter(({ isFailing }) => isFailing))
    .filter(({ last }) => last.length > 0)
    .sort((a, b) => Number(b.previous) - Number(a.previous));
}

/** A container's last error lines plus its very last lines, which may explain a crash without looking like errors. */
export function lastLogLines(subject: DiagnosisSubject): string[] {
  const [excerpt] = logExcerptsOf(subject);
  if (excerpt === undefined) return [];
  const errors = distinctLogLines(excerpt.errors, 3);
  return [...new Set([...errors, ...distinctLogLines(excerpt.last, errors.length > 0 ? 2 : 4)])];
}

export const logEvidenceLine = (text: string): Statement => templated(phrase('Log: {0}'), text);

/** Evidence from the pod spec that relates to error lines, and a suggested fix. */
export function explainErrorLines(
  subject: DiagnosisSubject,
  lines: readonly string[],
): Pick<KubeCause, 'evidence' | 'fix' | 'related'> {
  const signature = lines.map(errorSignatureOf).find(Boolean);
  const { pod, container, workload } = subject;
  const command =
    pod && container && kubectlCommand(workload.ref, 'logs', pod.metadata.name, '-c', container.name, '--tail=50');
  const advice =
    lines.length === 0
      ? phrase('No log line explains it: check the command, the arguments and the last change')
      : phrase('Resolve the error in the log of the container');
  const maps = subject.configMaps;
  const keys = maps
    .slice(0, 2)
    .map(({ ref, map }) =>
      templated(phrase('It reads {0}, with the keys {1}'), formatObjectRef(ref), formatNameList(map.keys, 8)),
    );
  const secrets = [...new Set(subject.references.flatMap(({ to }) => (to.kind === 'Secret' ? to.name : [])))];
  return {
    evidence: [
      ...subject.mentionedIn(lines.join('\n')),
      ...subject.lines(...(signature?.fields ?? [])).slice(0, 4),
      ...keys,
      ...(secrets.length > 0 && !signature?.isNetwork
        ? [templated(phrase('It reads the Secrets {0}'), formatNameList(secrets))]
        : []),
    ],
    related: maps.map(({ ref }) => ref),
    fix: {
      text: templated(signature?.hint ?? advice),
      ...(command && { command }),
    },
  };
}

export function imagePullCause(
  subject: DiagnosisSubject,
  { state }: ContainerStatus,
  events: readonly KubeEvent[],
): KubeCause {
  const { workload, container } = subject;
  const image = container?.image ?? '';
  const failure = events.find((one) => one.message?.includes(image) && !/Back-off/.test(one.message));
  const pullSecret = events.filter(({ reason }) => reason === 'FailedToRetrieveImagePullSecret');
  const working = workload.pods
    .filter(({ status }) => status.containerStatuses?.some(({ name, ready }) => ready && name === container?.name))
    .flatMap(({ spec }) => spec.containers.find(({ name }) => name === container?.name)?.image ?? [])
    .find((one) => one !== image);
  // Report `ErrImagePull` as `ImagePullBackOff`, so that the reason stays the same while the kubelet alternates between
  // them.
  const reason = state?.waiting?.reason?.replace('ErrImagePull', 'ImagePullBackOff') ?? null;
  return {
    type: 'image-pull-failed',
    object: subject.ref,
    reason,
    summary: templated(phrase('{0} cannot pull the image {1}'), subject.name, image),
    field: subject.fields('container.image')[0],
    evidence: [
      failure
        ? kubeEventEvidenceLine(failure)
        : templated(phrase('The kubelet reports: {0}'), sanitizeKubeMessage(state?.waiting?.message)),
      ...kubeEventEvidenceLines(pullSecret),
      ...subject.lines('imagePullSecrets', 'container.imagePullPolicy'),
    ],
    fix: imageFix(subject, working),
    confidence: causeConfidenceByEvidence.proven,
  };
}

/** @param working the image that the container has in a ready pod */
function imageFix(subject: DiagnosisSubject, working: string | undefined): KubeCause['fix'] {
  const hint = templated(phrase('Check the name and tag of the image, the registry and the pull secret'));
  if (working === undefined) return { text: hint };
  const { ref } = subject.workload;
  const text = templated(phrase('Go back to the image {0}, or name one that exists'), working);
  return {
    ...subject.containerFix(text, { image: working }, { path: 'image', isShownWrong: true, hint }),
    command: kubectlCommand(ref, 'set', 'image', kubectlTarget(ref), `${subject.container!.name}=${working}`),
  };
}

/** Maps each pattern of a container start error to the pod spec fields that may have caused the error. */
const startErrors: readonly (readonly [RegExp, ...string[]])[] = [
  [/runAsNonRoot|runAsUser|seccomp|apparmor|sysctl|capabilit/i, 'container.securityContext', 'securityContext'],
  [/hook/i, 'container.lifecycle'],
  [/chdir|cwd/, 'container.workingDir'],
  [/mount|subPath|volume/i, 'container.volumeMounts', 'volumes'],
  [/exec|no command/, 'container.command', 'container.args'],
  [/memory|cgroup|OOM/i, 'container.resources'],
  [/runtime/i, 'runtimeClassName'],
  [/Outof|ephemeral|resource/i, 'container.resources'],
  [/NodeAffinity/, 'nodeSelector', 'nodeName'],
];

/** The cause for a container that the kubelet reports it cannot create or start. */
export function containerStartCause(subject: DiagnosisSubject, reason: string, detail: string): KubeCause {
  const paths = [
    ...new Set(startErrors.flatMap(([pattern, ...fields]) => (pattern.test(`${reason} ${detail}`) ? fields : []))),
  ];
  const [field] = subject.fields(...paths);
  return {
    type: 'container-cannot-start',
    object: subject.ref,
    reason,
    summary: templated(phrase('{0} cannot start: {1}'), subject.name, sanitizeKubeMessage(detail)),
    field,
    evidence: subject.lines(...paths).slice(1, 4),
    fix: subject.relevantFieldFix(field),
    confidence: causeConfidenceByEvidence.reported,
  };
}

export function oomKillCause(subject: DiagnosisSubject): KubeCause {
  const limit = subject.container?.resources?.limits?.memory;
  const bytes = parseQuantity(limit);
  const doubled = bytes === null ? null : formatQuantity('memory', 2 * bytes);
  const sizes = (subject.container?.env ?? []).filter(({ name, value }) =>
    /heap|mem|Xmx|old-space|cache/i.test(`${name} ${value}`),
  );
  const logTail = lastLogLines(subject).slice(-2);
  const base = {
    type: 'container-oom-killed',
    object: subject.ref,
    reason: 'OOMKilled',
    evidence: [
      ...logTail.map(logEvidenceLine),
      ...subject.mentionedIn([...logTail, ...sizes.map(({ name }) => name)].join(' ')),
      ...subject.lines('volumes.emptyDir'),
    ],
    confidence: causeConfidenceByEvidence.proven,
  } as const;
  if (doubled === null)
    return {
      ...base,
      summary: templated(
        phrase('{0} has no memory limit and is killed when its node runs out of memory'),
        subject.name,
      ),
    };
  return {
    ...base,
    summary: templated(phrase('{0} is killed at its memory limit of {1}'), subject.name, String(limit)),
    field: subject.fields('container.resources.limits.memory')[0],
    fix: subject.containerFix(
      templated(phrase('Raise the memory limit, for example to {0}, or reduce what the program uses'), doubled),
      {
        resources: { limits: { memory: doubled } },
      },
      {
        path: 'resources.limits.memory',
        isShownWrong: true,
        hint: templated(phrase('The program needs more memory than this limit')),
      },
    ),
  };
}

/**
 * Adds a hint about the memory limit to a crash with exit code 137. The runtime reports an OOM kill as a plain `Error`
 * if it hit a child process or if the kernel's event was missed.
 */
export function withMemoryHint(subject: DiagnosisSubject, crash: KubeCause): KubeCause {
  const { field } = oomKillCause(subject);
  if (field === undefined) return crash;
  const hint = templated(
    phrase(
      'Exit code 137 is SIGKILL, and no failing probe explains it: it has probably reached its memory limit of {0}',
    ),
    String(subject.container?.resources?.limits?.memory),
  );
  return { ...crash, field, fix: subject.relevantFieldFix(field), evidence: [hint, ...crash.evidence] };
}

export function crashCause(
  subject: DiagnosisSubject,
  status: ContainerStatus,
  events: readonly KubeEvent[],
): KubeCause {
  const exit = lastTerminationOf(status);
  const code = exit?.exitCode ?? 0;
  const logTail = lastLogLines(subject);
  const left = exit?.message ? [sanitizeKubeMessage(exit.message)] : [];
  const explanation = explainErrorLines(subject, [...left, ...logTail]);
  const isLooping = isCrashing(subject.graph, subject.pod!, status);
  const isSilent = logTail.length + left.length === 0;
  // Show the container's command if nothing was logged, if it exited with 0, or if the shell could not run it (exit
  // code 126 or 127).
  const showsCommand = isSilent || [0, 126, 127].includes(code);
  const summary =
    code === 0
      ? templated(phrase('{0} exits with code 0 and is restarted, because restartPolicy is Always'), subject.name)
      : templated(phrase('{0} exits with code {1}'), subject.name, code);
  const [headline] = [...left, ...distinctLogLines(logExcerptsOf(subject)[0]?.errors ?? [], 1)];
  return {
    ...explanation,
    type: 'container-crashing',
    object: subject.ref,
    reason: isLooping ? 'CrashLoopBackOff' : (exit?.reason ?? 'Error'),
    summary: headline ? templated('{0}: {1}', summary, headline) : summary,
    field: showsCommand ? subject.fields('container.command', 'container.args')[0] : undefined,
    evidence: [
      ...logTail.filter((one) => one !== headline).map(logEvidenceLine),
      ...kubeEventEvidenceLines(
        events.filter(({ reason }) => reason !== 'BackOff' && reason !== 'Unhealthy' && reason !== 'FailedScheduling'),
      ),
      ...explanation.evidence,
    ],
    confidence: isSilent ? causeConfidenceByEvidence.symptom : causeConfidenceByEvidence.reported,
  };
}
