import type { IntegrationContext } from '../../agent/integration.ts';
import type { Collector } from '../../agent/ports.ts';
import type { Observation } from '../../model/observation.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import type { LogFilePattern } from '../logs/file-pattern.ts';
import { LogFilesTailer, type StoredFilePositions } from '../logs/followed-files.ts';
import { tailingCollector } from '../logs/tailing-collector.ts';
import { parseAuditEvent } from './audit-events.ts';
import { parseFalcoEvent } from './falco-events.ts';
import { clusterSecurityObservations } from './observations.ts';

const source = 'security-logs';
/**
 * For each log format, its parser and how far its events can be trusted. Falco alerts count as unverified, because any
 * process can influence their fields and the file does not show who wrote it.
 */
const formats = {
  audit: { parse: parseAuditEvent, proof: 'api-server' },
  falco: { parse: parseFalcoEvent, proof: 'text' },
} as const;
type Format = keyof typeof formats;
type Context = Pick<IntegrationContext, 'clock' | 'timer' | 'kept' | 'clusterId'>;

/** The line limit is large because an audit event can include the whole Kubernetes object from the request. */
const lineBytesMax = 256 * 1_024;
/** Maximum number of reads per poll. At 256 KiB per read and one poll a second, this allows 8 MiB/s per file. */
const readsPerPoll = 32;
const checkpointIntervalMs = 10_000;
/**
 * Report a problem if the audit log is silent for this long. A healthy API server logs lease renewals every few
 * seconds.
 */
const auditSilentMs = 10 * 60_000;

/** Follows audit logs and Falco's files through rotation, and continues after a restart. */
export function securityLogsCollector(
  patterns: Readonly<Record<Format, readonly LogFilePattern[]>>,
  context: Context,
): Collector {
  return tailingCollector(source, context, (report) => new SecurityLogReader(patterns, context, report));
}

class SecurityLogReader {
  readonly #context: Context;
  readonly #report: (problem: string) => void;
  readonly #files: ReadonlyMap<Format, LogFilesTailer>;
  #positions: Partial<Record<Format, StoredFilePositions>> | null = null;
  #savedAtMs = 0;
  #auditAtMs: number;

  constructor(
    patterns: Readonly<Record<Format, readonly LogFilePattern[]>>,
    context: Context,
    report: (problem: string) => void,
  ) {
    const here = { kind: 'cluster', id: context.clusterId } as const;
    const used = (Object.keys(formats) as Format[]).filter((format) => patterns[format].length > 0);
    this.#files = new Map(
      used.map((format) => [format, new LogFilesTailer(patterns[format], here, report, lineBytesMax)]),
    );
    this.#context = context;
    this.#report = report;
    this.#auditAtMs = context.clock.nowMs();
  }

  async readNew(): Promise<Observation[]> {
    const { clock, clusterId, kept } = this.#context;
    if (this.#positions === null) {
      this.#positions = (kept.read() as Partial<Record<Format, StoredFilePositions>> | null) ?? {};
      for (const [format, files] of this.#files)
        if (this.#positions[format]) await files.resume(this.#positions[format]);
    }
    // Always emit an empty inventory. The agent starts analyzing only after its first inventory, and this may be the
    // only integration.
    const observations: Observation[] = [{ kind: 'inventory', source, observedAtMs: clock.nowMs(), part: {} }];
    for (const [format, files] of this.#files) {
      const { parse, proof } = formats[format];
      const lines = await linesOf(files);
      const events = lines.flatMap((line) => parse(tryParseJson(line)) ?? []);
      const nowMs = clock.nowMs();
      if (events.length < lines.length)
        this.#report(`${lines.length - events.length} lines are not ${format} events in JSON, or longer than 256 KiB`);
      if (format === 'audit' && events.length > 0) this.#auditAtMs = nowMs;
      else if (format === 'audit' && nowMs - this.#auditAtMs > auditSilentMs)
        this.#report('no audit event for 10 min; check --audit-log-path and the audit policy');
      for (const one of clusterSecurityObservations(events, { source, clusterId, proof, nowMs }))
        observations.push(one);
    }
    return observations;
  }

  markDelivered(): void {
    const { clock, kept } = this.#context;
    this.#positions = Object.fromEntries([...this.#files].map(([format, files]) => [format, files.storedPositions]));
    if (Math.abs(clock.nowMs() - this.#savedAtMs) < checkpointIntervalMs) return;
    kept.write(this.#positions);
    this.#savedAtMs = clock.nowMs();
  }

  close(): void {
    if (this.#positions !== null) this.#context.kept.write(this.#positions);
    for (const files of this.#files.values()) void files.close();
  }
}

async function linesOf(files: LogFilesTailer): Promise<string[]> {
  const lines: string[] = [];
  for (let read = 0; read < readsPerPoll; read += 1) {
    const texts = await files.readNew();
    for (const { text } of texts) for (const line of text.split('\n')) if (line.trim() !== '') lines.push(line);
    if (texts.length === 0) break;
  }
  return lines;
}
