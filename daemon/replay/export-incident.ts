import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { AgentOptions } from '../../agent/agent-state.ts';
import { redactText } from '../../agent/knowledge/redact.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import { isPlainMap } from '../../model/collections/plain-map.ts';
import type { Incident } from '../../model/incident.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { Observation } from '../../model/observation.ts';
import { withoutSecretLabels } from '../../model/secrets/in-objects.ts';
import { LogRedactor } from '../../model/secrets/log-redactor.ts';
import { sum } from '../../model/statistics.ts';
import { minuteMs } from '../../model/time.ts';
import type { IncidentRecording } from '../../views/incident-recording.ts';
import { labelDigestOf, labelsReadBy, withReadLabels } from './read-labels.ts';
import { linesOf, type RecordedChunk } from './recorder.ts';
import { recordingFormat, recordingLimits } from './recording-lines.ts';

/** The detectors of services compare with the last 20 min. */
const aroundMs = { before: 20 * minuteMs, afterOpening: 40 * minuteMs, afterEnd: minuteMs };
/** A character takes up to three bytes, and redaction may add some. */
const charsMax = recordingLimits.bytes / 4;
const omittedLabelsMax = 10_000;

/** The redacted observations around an incident; null if its opening is no longer among them. */
export async function exportIncident(
  { id, openedAtMs, resolvedAtMs }: Incident,
  recorded: readonly RecordedChunk[],
  {
    clusterId,
    integrations,
    slos,
    playbooks,
    causes = [],
    dependencies = {},
    applications,
    roles,
    guessedRoles,
    sliSettings,
  }: AgentOptions,
  policy?: Policy,
): Promise<IncidentRecording | null> {
  const endMs = Math.min(openedAtMs + aroundMs.afterOpening, (resolvedAtMs ?? Infinity) + aroundMs.afterEnd);
  const chunks = recorded.filter(({ fromMs, toMs }) => toMs >= openedAtMs - aroundMs.before && fromMs <= endMs);
  const distanceMs = (chunk?: RecordedChunk) => Math.abs((chunk?.fromMs ?? 0) - openedAtMs);
  while (sum(chunks.map(({ chars }) => chars)) > charsMax)
    chunks.splice(distanceMs(chunks[0]) > distanceMs(chunks.at(-1)) ? 0 : -1, 1);
  const fromMs = Math.min(...chunks.map((chunk) => chunk.fromMs));
  if (fromMs > openedAtMs) return null;
  const about = {
    fromMs,
    toMs: Math.max(...chunks.map(({ toMs }) => toMs)),
    omitted: sum(chunks.map(({ omitted }) => omitted)),
  };
  const [read, unread] = [labelsReadBy(policy, playbooks), new Set<string>()];
  const redact = createRedactor((part) => withReadLabels(part, read, unread));
  // Gzip files may be joined. One for each chunk lets the control loop run in between.
  const pack = (lines: readonly string[]) => promisify(gzip)(lines.map((line) => `${redact(line)}\n`).join(''));
  const parts: Buffer[] = [];
  let batches = 0;
  for (const chunk of chunks) {
    const lines = linesOf(chunk);
    batches += lines.length;
    parts.push(await pack(lines));
  }
  const agent = { clusterId, integrations, slos, causes, dependencies, applications, roles, guessedRoles, sliSettings };
  const omittedLabels = [...unread].slice(0, omittedLabelsMax).map(labelDigestOf);
  const head = await pack([
    JSON.stringify({ format: recordingFormat, version: 1, incidentId: id, ...about, batches, agent, omittedLabels }),
  ]);
  return { ...about, content: Buffer.concat([head, ...parts]).toString('base64') };
}

/**
 * Redacts lines of JSON. Ids stay, as in the journal: their secrets became pseudonyms on arrival. Another word that must
 * go, such as an address or a digest, gets a number, so that equal values stay equal and others differ.
 */
function createRedactor(trim: (part: InventoryPart) => InventoryPart): (line: string) => string {
  const words = new Map<string, string>();
  const logs = new LogRedactor();
  const withoutKeyLines = (one: Observation): Observation =>
    one.kind === 'log' ? { ...one, text: logs.redact(one.entity.id, one.text) } : one;
  const redact = (key: string, value: unknown): unknown => {
    if (key === 'part' && isPlainMap(value)) return trim(value);
    if (isPlainMap(value) && ['labels', 'attributes', 'annotations'].includes(key)) return withoutSecretLabels(value);
    if (key === 'observations' && Array.isArray(value)) return value.map(withoutKeyLines);
    if (typeof value !== 'string' || key === 'template') return value;
    if (key === 'id' || key.endsWith('Id')) words.set(value, value);
    else if (key === 'text' || /\s/.test(value)) return redactText(value);
    if (!words.has(value)) words.set(value, redactText(value) === value ? value : `redacted-${words.size}`);
    return words.get(value);
  };
  return (line) => JSON.stringify(JSON.parse(line), redact);
}
