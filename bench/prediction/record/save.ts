import { queryRange, type RangeSeries } from '../prometheus.ts';
import { writeRecordings } from '../recordings.ts';
import { encodeSeries, halves, type SeriesRun, type TraceCase } from '../trace.ts';
import { replicasOf } from './containers.ts';
import type { Program } from './program.ts';
import { programs } from './programs.ts';

export interface Failure {
  /** Of the container. */
  readonly name: string;
  readonly atMs: number;
  readonly event: string;
}

export interface Recording {
  readonly startS: number;
  readonly lengthS: number;
  readonly stepS: number;
  readonly failures: readonly Failure[];
}

const leadMinS = 180;

/** Usage, limits, load, and what explains them. */
const keptMetrics = [
  'up|container_.*|node_uname_info|node_filesystem_(avail_bytes|free_bytes|size_bytes|files|files_free|readonly)',
  'http_requests_total|http_server_requests_seconds_count',
  'process_(open_fds|max_fds|files_.*|resident_memory_bytes|start_time_seconds)',
  'go_(goroutines|threads|memstats_(heap_alloc|heap_inuse|next_gc)_bytes|sql_.*_connections|sql_wait_count_total)',
  'nodejs_(heap_size_.*|external_memory_bytes)',
  'jvm_memory_(bytes_(used|max)|(used|max)_bytes|pool_bytes_(used|max)|pool_collection_(used|max)_bytes)',
  'jvm_(gc_(collection|pause)_seconds_(count|sum)|gc_(live|max)_data_size_bytes|threads_(current|live_threads))',
  'hikaricp_connections(_(active|idle|max|pending|timeout_total))?',
  'redis_(up|instance_info|memory_(used|max)_bytes|config_max.*|connected_clients|db_keys.*)',
  'redis_((evicted|expired)_keys|commands_processed)_total',
  'pg_(up|stat_activity_count|stat_database_(numbackends|xact_commit)|stat_archiver_failed_count|database_size_bytes)',
  'pg_settings_(max_connections|superuser_reserved_connections|max_wal_size_bytes|shared_buffers_bytes)',
].join('|');

/** The name is stored apart, and the rest describe the machine. */
const droppedLabels = ['__name__', 'run_id', 'os', 'release', 'version', 'domainname'];

function isKept({ metric: { mountpoint = '/data', datname = '', db = 'db0' } }: RangeSeries): boolean {
  // The other mounts are the machine's, and the other databases are empty.
  return mountpoint === '/data' && !datname.startsWith('template') && db === 'db0';
}

function encode({ metric, values }: RangeSeries, { startS, lengthS, stepS }: Recording): SeriesRun[] {
  const name = metric.__name__ ?? '';
  const labels = Object.fromEntries(Object.entries(metric).filter(([key]) => !droppedLabels.includes(key)));
  const isTime = name.endsWith('_time_seconds');
  const samples = new Float64Array(lengthS / stepS + 1).fill(Number.NaN);
  for (const [atS, value] of values) samples[(atS - startS) / stepS] = Number(value) - (isTime ? startS : 0);
  const divides = (unit: number): boolean => values.every(([, value]) => Number(value) % unit === 0);
  return encodeSeries(name, labels, isTime ? 1 : ([4096, 1].find(divides) ?? 0.001), samples);
}

function caseOf(program: Program, { startS, failures }: Recording): TraceCase {
  const replicas = replicasOf(programs)
    .filter((replica) => replica.program === program)
    .map(({ name, address, hostAddress }) => ({
      entities: [name, `${address}:8000`, ...(program.disk ? [`${name}-host`, `${hostAddress}:9100`] : [])],
      failure: failures.filter((failure) => failure.name === name).sort((a, b) => a.atMs - b.atMs)[0],
    }));
  const failed = replicas
    .flatMap(({ entities, failure }) =>
      failure ? [{ entities, event: failure.event, atS: Math.round(failure.atMs / 1000 - startS) }] : [],
    )
    .sort((a, b) => a.atS - b.atS);
  const [first] = failed;
  const replicaFailsAt = Object.fromEntries(
    failed.flatMap(({ entities, atS }) => entities.map((entity) => [entity, atS])),
  );
  return {
    name: program.name,
    // Compose names a workload by its project and service.
    entities: [...new Set([program.name, `lab-${program.name}`, ...replicas.flatMap(({ entities }) => entities)])],
    failsAt: first?.atS ?? null,
    leadMin: leadMinS,
    ...(first && { event: first.event }),
    ...(first && replicas.length > 1 && { replicaFailsAt }),
  };
}

/** Deals the failing programs, and then the healthy ones, to the two halves in turn, and writes both. */
export async function saveRecording(url: string, recording: Recording): Promise<void> {
  const { startS, lengthS, stepS } = recording;
  const all = await queryRange(url, `{__name__=~"${keptMetrics}"}`, startS, startS + lengthS, stepS);
  const labelled = programs.map((program) => caseOf(program, recording));
  const ordered = labelled.toSorted((a, b) => Number(a.failsAt === null) - Number(b.failsAt === null));
  for (const [turn, half] of halves.entries()) {
    const cases = ordered.filter((_, index) => index % 2 === turn);
    const entities = new Set(cases.flatMap((traceCase) => traceCase.entities));
    const series = all
      .filter(isKept)
      .filter(({ metric: { job, name, instance = '' } }) =>
        job === 'cadvisor' ? name === undefined || entities.has(name) : entities.has(instance),
      )
      .flatMap((found) => encode(found, recording))
      // A target is configured before its container starts, which service discovery would not do.
      .map(withoutLeadingDowntime);
    writeRecordings(half, { step: stepS, series, cases });
  }
}

function withoutLeadingDowntime(run: SeriesRun): SeriesRun {
  const down = /^(pg_|redis_)?up$/.test(run.name) ? Math.max(0, run.deltas.indexOf(1)) : 0;
  return { ...run, from: run.from + down, deltas: run.deltas.slice(down) };
}
