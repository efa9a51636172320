import { t } from '../../model/messages/language.ts';
import type { HarmlessFault, Headroom, Risk, UnknownRisk } from '../../model/simulation/risk.ts';
import { assumedPremises, blindSpotOf, decisiveAssumptions } from './blind-spots.ts';
import { describeExperiment, type Experiment, faultsOf, loadOn, loadSources } from './experiments.ts';
import { misfitOf } from './fit.ts';
import { holds, isCostly, type Player, play } from './player.ts';

/** Has one of `risk`, `harmless` and `unknown`. */
export interface Finding {
  readonly experiment: Experiment;
  readonly risk?: Risk;
  readonly harmless?: HarmlessFault;
  readonly unknown?: UnknownRisk;
  readonly headroom?: Headroom;
}

const loadFactorMax = 20;
const loadPrecision = 1.04;
/** A backlog that grows without a breach is watched this many times as long. */
const longerWatch = 6;

/** Plays a fault without the agent, which costs a small part of a run with it. */
export function screen(player: Player, given: Experiment): Finding {
  const cluster = player.clusterFor(given);
  const fault = describeExperiment(given);
  const misfit = misfitOf(player, given);
  if (misfit !== null) return { experiment: given, unknown: { ...fault, why: misfit } };
  const first = play(player, given, cluster);
  const isSlow = first.isBacklogGrowing && first.brokenSlos.length === 0;
  const experiment = isSlow ? { ...given, horizonMs: longerWatch * player.horizonMs } : given;
  const { brokenSlos: slos, lostMs, isBacklogGrowing } = isSlow ? play(player, experiment, cluster) : first;
  const blindSpot = blindSpotOf(player, experiment);
  const isLoad = given.kind === 'load-surge';
  const isOneOfMany = isCostly(cluster) && given.target.kind !== 'cluster' && loadSources(cluster).length > 5;
  const found = {
    experiment,
    ...(isLoad && !isOneOfMany && blindSpot === null && { headroom: headroomOf(player, given) }),
  };
  if (slos.length > 0) {
    const advice = t`To search for a fix, run homeostat chaos risks --all.`;
    const lost = { sloMsLost: lostMs, sloMsLostNoAgent: lostMs, sloMsLostWithAdvice: null };
    const repair = { repair: 'not-played', actions: [], blockedBy: null, blockedWhy: null } as const;
    return { ...found, risk: { ...fault, slos, ...lost, ...repair, advice, restsOn: assumedPremises(player, given) } };
  }
  const unknown = (why: string) => ({ ...found, unknown: { ...fault, why } });
  if (blindSpot !== null) return unknown(blindSpot);
  if (isBacklogGrowing) return unknown(t`a backlog still grows at the end of the run`);
  const assumptions = decisiveAssumptions(player, experiment, cluster);
  if (assumptions !== null) return unknown(t`it depends on assumed values: ${assumptions}`);
  const underLoad = (factor: number) => ({
    ...loadOn({ kind: 'cluster', id: cluster.id }, factor),
    together: faultsOf(given),
  });
  const breaksAtLoad =
    isLoad || player.isLarge ? null : breakingLoad((factor) => holds(play(player, underLoad(factor), cluster)));
  return { ...found, harmless: { ...fault, breaksAtLoad } };
}

function headroomOf(player: Player, surge: Experiment): Headroom {
  const cluster = player.clusterFor(surge);
  const at = (factor: number) => ({
    ...loadOn(surge.target, factor),
    together: (surge.together ?? []).map(({ target }) => loadOn(target, factor)),
  });
  const breaksAt = breakingLoad((factor) => holds(play(player, at(factor), cluster)));
  const factor = breaksAt ?? loadFactorMax;
  // Assumptions count if they move the result by more than a fifth.
  const restsOn = decisiveAssumptions(player, at(0.8 * factor), cluster);
  return { target: describeExperiment(surge).target, factor, isLowerBound: breaksAt === null, restsOn };
}

/** Bisects on a logarithmic scale. Null if the highest load holds. */
function breakingLoad(holdsAt: (factor: number) => boolean): number | null {
  let [low, high] = [1, loadFactorMax];
  while (high / low > loadPrecision) {
    const middle = Math.sqrt(low * high);
    if (holdsAt(middle)) low = middle;
    else high = middle;
  }
  return high === loadFactorMax && holdsAt(high) ? null : Number(high.toPrecision(3));
}
