import { fieldsOf, stringOf } from './json-fields.ts';
import type { TimedEvent } from './observations.ts';

const priorities = ['emergency', 'alert', 'critical', 'error', 'warning', 'notice', 'informational', 'debug'];

/** One object of Falco's `json_output`; null where it is none. Its periodic metrics snapshot is a heartbeat. */
export function falcoEvent(value: unknown): TimedEvent | null {
  const alert = fieldsOf(value);
  const [rule, level] = [stringOf(alert.rule), stringOf(alert.priority)?.toLowerCase()];
  const priority = priorities.indexOf(level === 'info' ? 'informational' : (level ?? ''));
  const atMs = Date.parse(stringOf(alert.time) ?? '');
  if (rule === null || priority < 0 || Number.isNaN(atMs)) return null;
  if (rule === 'Falco internal: metrics snapshot') return { atMs, event: { type: 'heartbeat' } };
  const field = (name: string) => stringOf(fieldsOf(alert.output_fields)[name])?.replace(/^<NA>$/, '') || null;
  const [namespace, name] = [field('k8s.ns.name'), field('k8s.pod.name')];
  const pod = namespace === null || name === null ? null : { namespace, name };
  const [output, host] = [stringOf(alert.output, 1_000) ?? '', stringOf(alert.hostname)];
  return { atMs, event: { type: 'runtime-alert', rule, priority, output, host, pod, account: field('user.name') } };
}
