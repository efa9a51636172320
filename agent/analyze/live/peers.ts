import type { EntityKind } from '../../../model/entity.ts';
import { type Metric, wellKnownMetrics } from '../../../model/metrics.ts';
import { stated } from '../../../model/statement.ts';
import type { Finding, Scene } from '../signals/finding.ts';
import type { CurrentLevels } from './current-level.ts';
import { freshLevel, settledMembers } from './peer-levels.ts';
import { madToSigma, median, medianDeviation } from './statistics.ts';

export interface PeerState {
  /** First tick of an unbroken row in which a member stood apart, by `entity metric`. */
  readonly since: Map<string, number>;
  /** What the last comparison found; it holds until there are new samples. */
  findings: Finding[];
}

export function createPeerState(): PeerState {
  return { since: new Map(), findings: [] };
}

interface Compared extends NonNullable<Metric['peers']> {
  readonly metric: string;
  readonly bad: Metric['bad'];
}

const ofInstances = comparedBy('instance');
const ofNodes = comparedBy('node');

function comparedBy(kind: 'instance' | 'node'): Compared[] {
  return Object.entries(wellKnownMetrics).flatMap(([metric, { bad, peers }]) =>
    peers?.of.includes(kind) ? [{ metric, bad, ...peers }] : [],
  );
}

const peersMin = 2;
const zToRaise = 4;
const persistMs = 10_000;
// So far apart that it need not last.
const zAtOnce = 8;

/** Members of one workload do the same work, and nodes stand in the same room: whoever differs from all others is odd. */
export function findPeerOutliers(scene: Scene, state: PeerState, levels: CurrentLevels): Finding[] {
  const findings: Finding[] = [];
  const seen = new Set<string>();
  const measured = ofInstances.filter(({ metric }) => scene.monitor.series.names.hasMetric(metric));
  for (const workload of scene.inventory.workloads) {
    const ids = settledMembers(scene, workload.id);
    if (ids.length <= peersMin) continue;
    for (const compared of measured)
      findings.push(...compare({ scene, state, levels, seen }, 'instance', ids, compared));
  }
  const nodes = scene.inventory.nodes.filter((node) => node.state === 'ready').map((node) => node.id);
  for (const compared of ofNodes) findings.push(...compare({ scene, state, levels, seen }, 'node', nodes, compared));
  for (const key of state.since.keys()) if (!seen.has(key)) state.since.delete(key);
  state.findings = findings;
  return findings;
}

interface Comparison {
  readonly scene: Scene;
  readonly state: PeerState;
  readonly levels: CurrentLevels;
  readonly seen: Set<string>;
}

function compare(
  { scene, state, levels: current, seen }: Comparison,
  kind: EntityKind,
  ids: readonly string[],
  compared: Compared,
): Finding[] {
  const levels = ids.flatMap((id) => {
    const known = freshLevel(scene, current, { kind, id }, compared.metric);
    return known === null ? [] : { id, level: known.level, unit: known.unit };
  });
  if (levels.length < peersMin + 1) return [];
  const all = levels.map(({ level }) => level);
  const mayStandApart = sieveOf(all, compared);
  return levels.flatMap(({ id, level, unit }, index): Finding[] => {
    if (!mayStandApart(level)) return [];
    const others = all.toSpliced(index, 1);
    const { z, usual } = outlierScore(level, others, compared);
    const odd = compared.bad === null ? Math.abs(z) : compared.bad === 'rises' ? z : -z;
    if (odd < zToRaise) return [];
    const key = `${kind}/${id} ${compared.metric}`;
    seen.add(key);
    const sinceMs = state.since.get(key) ?? scene.nowMs;
    state.since.set(key, sinceMs);
    if (scene.nowMs - sinceMs < persistMs && odd < zAtOnce) return [];
    const numbers = { value: level, unit, usual: null, peers: { count: others.length, median: usual } };
    return [
      {
        kind: 'peer-outlier',
        entity: { kind, id },
        metric: compared.metric,
        sinceMs,
        score: odd,
        severity: 'warning',
        model: 'peers',
        explanation: stated('level', { metric: compared.metric, numbers }),
        numbers,
      },
    ];
  });
}

/**
 * Spares the comparison of each with all others, which takes the square of their number. Whoever is left out, the median of the
 * others lies between the neighbours of the middle one; a level within the least spread of both is not odd.
 */
function sieveOf(levels: readonly number[], { floor, floorRatio }: Compared): (level: number) => boolean {
  const sorted = levels.toSorted((a, b) => a - b);
  const low = sorted[(sorted.length >> 1) - 1]!;
  const high = sorted[(sorted.length + 1) >> 1]!;
  const reach = zToRaise * Math.max(floor, floorRatio * Math.max(0, low, -high));
  return (level) => level - low >= reach || high - level >= reach;
}

/** How many robust deviations a level stands from its peers. */
export function outlierScore(
  level: number,
  others: readonly number[],
  compared: { readonly floorRatio: number; readonly floor: number },
): { readonly z: number; readonly usual: number } {
  const usual = median(others);
  const floor = Math.max(compared.floor, compared.floorRatio * Math.abs(usual));
  const spread = Math.max(madToSigma * medianDeviation(others, usual), floor);
  return { z: (level - usual) / spread, usual };
}

/** The peer comparison of one metric, for conditions; null where it is not compared. */
export function comparedMetric(kind: EntityKind, metric: string): Compared | null {
  return (kind === 'node' ? ofNodes : ofInstances).find((compared) => compared.metric === metric) ?? null;
}
