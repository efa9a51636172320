import { mean, median } from '../../model/statistics.ts';
import type { TraceCase } from './trace.ts';

// Times are in seconds from the start of the trace.

/** An incident or an alert. */
export interface Warning {
  /** Label values, or parts of the entity's id. */
  readonly names: readonly string[];
  readonly fromS: number;
  readonly toS: number;
}

export interface Band {
  readonly names: readonly string[];
  readonly atS: number;
  readonly inS: readonly [p10: number, p50: number, p90: number];
  readonly grade?: string | undefined;
}

export interface AgentOutput {
  readonly incidents: readonly Warning[];
  /** Parts of the ids of what the policy would restart unattended. */
  readonly restarted: readonly string[];
  readonly bands: readonly Band[];
}

export interface Answer {
  readonly isRight: boolean;
  readonly warnings: number;
  /** Null for a healthy case, and for a failure without a warning that lasted. */
  readonly leadS: number | null;
  /** In time, by a warning that was open at the last step before the failure. */
  readonly isOpenAtFailure: boolean;
}

export interface BandScore {
  readonly predictions: number;
  readonly heldShare: number;
  /** Median of (p90 - p10) / p50. */
  readonly relativeWidth: number;
}

export interface CaseScore {
  readonly name: string;
  readonly fails: boolean;
  /** By contestant. */
  readonly answers: Readonly<Record<string, Answer>>;
  readonly isRestarted: boolean;
  readonly band: BandScore | null;
}

export interface ContestantScore {
  readonly name: string;
  readonly warnedInTime: number;
  readonly openAtFailure: number;
  readonly healthyWarned: number;
  readonly right: number;
  /** On the failures that both this contestant and the agent warn of, in time or not. */
  readonly sharedLead: { readonly failures: number; readonly agentS: number; readonly ownS: number } | null;
}

export interface SetScore {
  readonly cases: readonly CaseScore[];
  readonly failing: number;
  readonly healthy: number;
  readonly contestants: readonly ContestantScore[];
  readonly healthyRestarted: number;
  /** Each case with a band counts once: the mean of their shares, and the median of their widths. */
  readonly band: (BandScore & { readonly cases: number }) | null;
  /** Entities of incidents that belong to no case, and so are not scored. */
  readonly unattributed: readonly string[];
}

export const agentName = 'homeostat';

const belongsTo = ({ entities }: TraceCase, names: readonly string[]): boolean =>
  names.some((name) => entities.includes(name));

/** A warning counts as withdrawn if it ended more than twice `leadMin` before the failure. */
export function answerOf(traceCase: TraceCase, warnings: readonly Warning[], stepS: number): Answer {
  const { failsAt, leadMin } = traceCase;
  const own = warnings.filter(({ names }) => belongsTo(traceCase, names));
  if (failsAt === null) return { isRight: own.length === 0, warnings: own.length, leadS: null, isOpenAtFailure: false };
  const leadOf = (graceS: number): number =>
    own.reduce((lead, { fromS, toS }) => (toS >= failsAt - graceS ? Math.max(lead, failsAt - fromS) : lead), 0);
  const leadS = leadOf(2 * leadMin);
  return {
    isRight: leadS >= leadMin,
    warnings: own.length,
    leadS: leadS > 0 ? leadS : null,
    isOpenAtFailure: leadOf(stepS) >= leadMin,
  };
}

/** Scores the bands stated before the first failure. A replica's band is compared with that replica's failure. */
export function bandScoreOf(traceCase: TraceCase, bands: readonly Band[]): BandScore | null {
  const { failsAt, replicaFailsAt = {} } = traceCase;
  if (failsAt === null) return null;
  const own = bands.filter(({ names, atS }) => atS < failsAt && belongsTo(traceCase, names));
  if (own.length === 0) return null;
  const held = own.filter(({ names, atS, inS: [p10, , p90] }) => {
    const leftS = (names.map((name) => replicaFailsAt[name]).find((at) => at !== undefined) ?? failsAt) - atS;
    return p10 <= leftS && leftS <= p90;
  });
  const widths = own.map(({ inS: [p10, p50, p90] }) => (p90 - p10) / Math.max(1, p50));
  return { predictions: own.length, heldShare: held.length / own.length, relativeWidth: median(widths) };
}

function contestantScoreOf(name: string, cases: readonly CaseScore[]): ContestantScore {
  const count = (test: (answer: Answer, fails: boolean) => boolean): number =>
    cases.filter(({ answers: { [name]: answer }, fails }) => answer !== undefined && test(answer, fails)).length;
  const leads = cases.flatMap(({ answers }) => {
    const [agentS, ownS] = [answers[agentName]?.leadS, answers[name]?.leadS];
    return agentS && ownS ? [{ agentS, ownS }] : [];
  });
  const medianOf = (key: 'agentS' | 'ownS'): number => median(leads.map((lead) => lead[key]));
  return {
    name,
    warnedInTime: count(({ isRight }, fails) => fails && isRight),
    openAtFailure: count(({ isOpenAtFailure }) => isOpenAtFailure),
    healthyWarned: count(({ isRight }, fails) => !fails && !isRight),
    right: count(({ isRight }) => isRight),
    sharedLead:
      leads.length === 0 ? null : { failures: leads.length, agentS: medianOf('agentS'), ownS: medianOf('ownS') },
  };
}

export function scoreSet(
  traceCases: readonly TraceCase[],
  agent: AgentOutput,
  rivals: Readonly<Record<string, readonly Warning[]>>,
  stepS: number,
): SetScore {
  const contestants = Object.entries({ [agentName]: agent.incidents, ...rivals });
  const cases = traceCases.map((traceCase) => ({
    name: traceCase.name,
    fails: traceCase.failsAt !== null,
    answers: Object.fromEntries(contestants.map(([name, warnings]) => [name, answerOf(traceCase, warnings, stepS)])),
    isRestarted: belongsTo(traceCase, agent.restarted),
    band: bandScoreOf(traceCase, agent.bands),
  }));
  const healthy = cases.filter(({ fails }) => !fails);
  const bands = cases.flatMap(({ band }) => band ?? []);
  const strays = agent.incidents.filter(({ names }) => !traceCases.some((traceCase) => belongsTo(traceCase, names)));
  return {
    cases,
    failing: cases.length - healthy.length,
    healthy: healthy.length,
    contestants: contestants.map(([name]) => contestantScoreOf(name, cases)),
    healthyRestarted: healthy.filter(({ isRestarted }) => isRestarted).length,
    band:
      bands.length === 0
        ? null
        : {
            cases: bands.length,
            predictions: bands.reduce((total, { predictions }) => total + predictions, 0),
            heldShare: mean(bands.map(({ heldShare }) => heldShare)),
            relativeWidth: median(bands.map(({ relativeWidth }) => relativeWidth)),
          },
    unattributed: [...new Set(strays.map(({ names }) => names.join('/')))],
  };
}
