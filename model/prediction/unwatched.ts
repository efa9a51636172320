import type { LookPermission } from '../investigation/look.ts';
import { phrase } from '../messages/language.ts';
import { type Statement, templated } from '../statement.ts';

/** Why some resources of a workload are not sampled. */
const gapTexts = {
  processes: phrase('File descriptors are not watched in {0}. Add `processes` to `looks`.'),
  'pod-processes': phrase('File descriptors and threads are not watched in {0}. Add `processes` to `looks`.'),
  connections: phrase('Connections are not counted in {0}. Add `connections` to `looks`.'),
  space: phrase('The space and inodes of volumes are not watched in {0}. Add `space` to `looks`.'),
  'pod-space': phrase('Of the volumes of {0}, only those that a kubelet measures are watched. Add `space` to `looks`.'),
  certificates: phrase('The certificates of {0} are not checked for expiry. Add `certificates` to `looks`.'),
  'host-network': phrase('Connections are not counted in {0}, because the host’s network is used there.'),
  'no-exec': phrase(
    'Descriptors, connections and volumes are not sampled in {0}, where the agent may run no command. Grant `pods/exec` there.',
  ),
  'no-shell': phrase(
    'Descriptors, connections and volumes are not sampled in {0}, for lack of `sh` in the image. An exporter can report them.',
  ),
  'no-awk': phrase('Connections are not counted in {0}, for lack of `awk` in the image. An exporter can report them.'),
  'no-stat': phrase('Volumes are not watched in {0}, for lack of `stat` in the image. An exporter can report them.'),
  failed: phrase(
    'Descriptors, connections and volumes could not be sampled in {0}. `homeostat doctor` tries the inspections.',
  ),
  'no-handshake': phrase(
    'The certificates of {0} are not checked for expiry, because the agent could not complete a TLS handshake.',
  ),
} as const;

export type SamplingGap = keyof typeof gapTexts;

const insideContainers = ['descriptors', 'connections', 'ports', 'disk', 'inodes'];
const gapResources: Readonly<Record<SamplingGap, readonly string[]>> = {
  processes: ['descriptors'],
  'pod-processes': ['descriptors', 'threads'],
  connections: ['connections', 'ports'],
  space: ['disk', 'inodes'],
  'pod-space': ['disk', 'inodes'],
  certificates: ['certificate'],
  'host-network': ['connections', 'ports'],
  'no-exec': insideContainers,
  'no-shell': insideContainers,
  'no-awk': ['connections', 'ports'],
  'no-stat': ['disk', 'inodes'],
  failed: insideContainers,
  'no-handshake': ['certificate'],
};

/** Resources that are not watched for one reason. */
export interface Unwatched {
  /** Keys of `resourceKinds`. */
  readonly resources: readonly string[];
  readonly workloadIds: readonly string[];
  /** A whole sentence that names the resources, the workloads, the reason and the next step. */
  readonly text: Statement;
}

interface SampledWorkload {
  readonly allowed: readonly LookPermission[];
  readonly isPod: boolean;
  readonly usesHostNetwork: boolean;
  readonly servesTls: boolean;
}

/** The ports on which a server speaks TLS from the first byte, by convention. */
export const tlsPorts: readonly number[] = [443, 465, 636, 993, 995, 5671, 6443, 8443, 8883, 9443];

/** The gaps that are known before anything is sampled. */
export function gapsOfPermissions({ allowed, isPod, usesHostNetwork, servesTls }: SampledWorkload): SamplingGap[] {
  const gaps: SamplingGap[] = [];
  if (!allowed.includes('processes')) gaps.push(isPod ? 'pod-processes' : 'processes');
  if (usesHostNetwork) gaps.push('host-network');
  else if (!allowed.includes('connections')) gaps.push('connections');
  if (!allowed.includes('space')) gaps.push(isPod ? 'pod-space' : 'space');
  if (servesTls && !allowed.includes('certificates')) gaps.push('certificates');
  return gaps;
}

const namesMax = 6;

/** One entry for each reason, with the workloads that it concerns. */
export function describeGaps(gapsByWorkload: ReadonlyMap<string, readonly SamplingGap[]>): Unwatched[] {
  return (Object.keys(gapTexts) as SamplingGap[]).flatMap((gap) => {
    const workloadIds = [...gapsByWorkload].flatMap(([id, gaps]) => (gaps.includes(gap) ? id : [])).sort();
    if (workloadIds.length === 0) return [];
    const more = workloadIds.length > namesMax ? [`+${workloadIds.length - namesMax}`] : [];
    const text = templated(gapTexts[gap], [...workloadIds.slice(0, namesMax), ...more].join(', '));
    return { resources: gapResources[gap], workloadIds, text };
  });
}
