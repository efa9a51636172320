import { resourceOfMetric } from '../model/prediction/resource.ts';
import type { Signal } from '../model/signal.ts';

/* History keeps an alert's name and labels, but not its expression. So the words of its name say what it is about. */

/** The subject of what names no resource: an instance that is down, or work that is slow or fails. */
export const serviceSubject = 'service';

const subjectWords: Readonly<Record<string, RegExp>> = {
  memory: /\b(mem|memory|oom\w*|heap|metaspace|maxmemory|swap)\b/,
  disk: /\b(disks?|file ?system|fs|volumes?|pvc?|inodes?|storage)\b/,
  cpu: /\b(cpus?|throttl\w*)\b/,
  descriptors: /\b(descriptors?|fds?|open files)\b/,
  threads: /\b(threads?|pids?)\b/,
  connections: /\b(connections?|conntrack|pool)\b/,
  certificate: /\b(cert\w*|ssl|tls)\b/,
  quota: /\bquota\b/,
  clock: /\b(clock|ntp)\b/,
};
const requestWords = {
  errors: /\b(5 ?xx|error (rate|ratio)|(request|http|grpc) (errors?|failures?))\b/,
  latency: /\b(latency|slow|(request|http|grpc) duration)\b/,
};

/** `NodeCPUHighUsage` and `node_cpu_high_usage` both give `node cpu high usage`. */
const wordsOf = (name: string): string =>
  name
    .replace(/([a-z])([A-Z\d])|([A-Z])([A-Z][a-z])/g, '$1$3 $2$4')
    .replace(/[^a-z\d]+/gi, ' ')
    .toLowerCase();

function resourcesNamedIn(name: string): string[] {
  const words = wordsOf(name);
  return Object.entries(subjectWords).flatMap(([subject, pattern]) => (pattern.test(words) ? subject : []));
}

export function subjectsOfSignal({ kind, metric }: Pick<Signal, 'kind' | 'metric'>): string[] {
  const resource = resourceOfMetric(metric)?.name;
  const named = resourcesNamedIn(resource ?? metric?.replace(/\{.*/s, '') ?? kind);
  if (resource !== undefined) return named.length > 0 ? named : [wordsOf(resource)];
  return metric === null || named.length === 0 ? [...named, serviceSubject] : named;
}

export function isAlertAbout(name: string, subjects: ReadonlySet<string>): boolean {
  const named = resourcesNamedIn(name);
  if (named.length > 0) return named.some((subject) => subjects.has(subject));
  return subjects.has(serviceSubject) || subjects.values().some((subject) => wordsOf(name).includes(subject));
}

/** The measures of a service's requests that can refute the alert; none if it is about something else. */
export const requestMeasuresOf = (name: string): (keyof typeof requestWords)[] =>
  (['errors', 'latency'] as const).filter(
    (measure) => resourcesNamedIn(name).length === 0 && requestWords[measure].test(wordsOf(name)),
  );
