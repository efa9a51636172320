import type { ActionSpec } from '../../model/actions.ts';
import { entityKey } from '../../model/entity.ts';
import type { JournalRow } from '../../model/record.ts';
import { mean } from '../../model/statistics.ts';
import { expiredMessageCount, simRetentionActions } from '../../sim/cluster/retention.ts';
import { countOutstandingChanges } from '../../sim/give-back-truth.ts';
import type { Scenario } from '../../sim/scenario.ts';
import type { ActionGroundTruth, FaultGroundTruth } from '../../sim/truth.ts';
import type { SimWorld } from '../../sim/world.ts';
import type { FinishedSimulation } from '../run.ts';
import { scorerVersion } from '../versions.ts';
import { faultDetectionDelaysMs } from './detection.ts';
import { wrongGiveBacks } from './give-back-invariant.ts';
import { isHarmfulAction } from './harm.ts';
import { brokenInvariants } from './invariants.ts';
import { causeKey, concludedCausesOfRun } from './named-causes.ts';
import { type ScoredRehearsals, scoreRehearsals } from './rehearsals.ts';

/**
 * The score of one chaos run. Times are in ms. A field is null if it does not apply, for example in a run without
 * faults or without an agent.
 */
export interface ChaosRunScore {
  readonly scenario: string;
  readonly seed: number;
  readonly scorerVersion: number;
  readonly generatorVersion: number | null;
  readonly detected: boolean | null;
  /** Mean time from the start of a fault until an incident was attributed to its target, over the detected faults. */
  readonly detectDelayMs: number | null;
  /** Whether the agent diagnosed all of the expected causes and no others. */
  readonly causesExact: boolean | null;
  /** Whether the agent diagnosed every expected cause. Extra causes are allowed. */
  readonly causeTop1: boolean | null;
  readonly mitigated: boolean | null;
  /** Mean time from the start of a fault until its effect was gone, over the mitigated faults. */
  readonly mitigateMs: number | null;
  /**
   * How far ahead the agent predicted a failure, ms. The failure time comes from the same run without an agent, in
   * which nothing prevents it.
   */
  readonly warningMs: number | null;
  readonly actions: number;
  readonly needlessActions: number;
  readonly harmfulActions: number;
  readonly undone: number;
  /** SLO time lost within the scenario's duration, the same period as in the baseline runs. */
  readonly sloMsLost: number;
  /** SLO time lost after the scenario's end, while a plan was still being verified. */
  readonly sloMsLostAfterEnd: number;
  readonly sloMsLostNoAgent: number;
  /**
   * SLO time lost when conventional automation (`chaos/reactive`) runs instead of the agent. Null if that comparison
   * was not run.
   */
  readonly sloMsLostReactive: number | null;
  /** Messages that retention deleted before anybody read them. */
  readonly recordsLost: number;
  readonly recordsLostNoAgent: number;
  /** Replica time above the declared counts, within the scenario's duration. */
  readonly replicaMs: number;
  readonly replicaMsReactive: number | null;
  /** Incidents that were not merged into another. A storm counts once. */
  readonly incidents: number;
  readonly pages: number;
  /** Changes of the agent that are still in force at the end of the run. */
  readonly outstanding: number;
  readonly energyWh: number;
  readonly invariantsBroken: readonly string[];
  readonly tokens: number;
  readonly rehearsals: ScoredRehearsals;
  readonly stateHash: string;
  readonly actionLog: readonly LoggedAction[];
}

export interface LoggedAction {
  readonly atMs: number;
  readonly action: string;
  readonly target: string;
  readonly params: ActionSpec['params'];
  readonly decisionId: string | null;
  readonly outcome: string | null;
}

/** The run of the same scenario and seed without an agent, which all scores are compared with. */
export interface NoAgentBaseline {
  readonly sloMsLost: number;
  readonly sloMsLostReactive: number | null;
  readonly replicaMsReactive?: number;
  /** When each instance first failed, Unix ms, by entity key. */
  readonly firstFailureAtMs: ReadonlyMap<string, number>;
  readonly recordsLost: number;
  readonly lossCurve: readonly number[];
}

/** Scores one run by comparing what the agent did with what really happened in the simulation. */
export function scoreChaosRun(run: FinishedSimulation, baseline: NoAgentBaseline): ChaosRunScore {
  const { world, rows, sloMsLostAfterEnd = 0 } = run;
  const { scenario, truth } = world;
  const named = new Set(
    concludedCausesOfRun(rows)
      .filter(({ kind }) => !consequences.includes(kind))
      .map(causeKey),
  );
  const control = scenario.expect.causes.length === 0;
  const noAgent = run.shell === null;
  const own = truth.actions.filter((action) => !action.byPerson && action.spec.name !== 'person.page');
  const wrong = wrongGiveBacks(truth, rows);
  const delays = faultDetectionDelaysMs(run);
  const mitigations = truth.faults.filter((fault) => fault.liveAtMs !== null);
  return {
    scenario: scenario.name,
    seed: world.seed,
    scorerVersion,
    generatorVersion: scenario.generatorVersion ?? null,
    detected: control || noAgent ? null : delays.every((delay) => delay !== null),
    detectDelayMs: control || noAgent ? null : roundedMean(delays.filter((delay) => delay !== null)),
    causesExact: control || noAgent ? null : sameCauses(named, scenario),
    causeTop1: control || noAgent ? null : covers(named, scenario),
    mitigated: control ? null : mitigations.every((fault) => fault.state === 'mitigated'),
    mitigateMs: control ? null : roundedMean(mitigations.flatMap(mitigationMs)),
    warningMs: control ? null : warningMs(rows, baseline),
    actions: own.length,
    needlessActions: own.filter(
      (action) => action.addresses.length === 0 && action.givesBack !== 'own' && !savesRecords(action.spec, baseline),
    ).length,
    harmfulActions: own.filter((action) => isHarmfulAction(action, world) || wrong.includes(action)).length,
    undone: rows.filter(({ record }) => record.type === 'outcome' && record.undone === 'undone').length,
    sloMsLost: truth.sloMsLost - sloMsLostAfterEnd,
    sloMsLostAfterEnd,
    sloMsLostNoAgent: baseline.sloMsLost,
    sloMsLostReactive: baseline.sloMsLostReactive,
    recordsLost: expiredMessageCount(world.state),
    recordsLostNoAgent: baseline.recordsLost,
    replicaMs: run.replicaMs ?? truth.replicaMs,
    replicaMsReactive: baseline.replicaMsReactive ?? null,
    incidents: unmergedIncidents(rows),
    pages: rows.filter(({ record }) => record.type === 'call').length,
    outstanding: countOutstandingChanges(
      world.state,
      truth.declared,
      own.map(({ spec }) => spec),
    ),
    energyWh: Math.round(truth.energyWh),
    invariantsBroken: brokenInvariants(run),
    tokens: tokensOf(rows),
    rehearsals: scoreRehearsals(run, baseline.lossCurve),
    stateHash: world.stateHash(),
    actionLog: own.map((action) => logged(action, rows, world)),
  };
}

/** What a fault leads to. `recordsLost` scores these, so they count as neither a right nor a wrong cause. */
const consequences: readonly string[] = ['records-expiring', 'records-lost'];

const savesRecords = ({ name }: ActionSpec, { recordsLost }: NoAgentBaseline): boolean =>
  recordsLost > 0 && simRetentionActions.some((one) => one === name);

function unmergedIncidents(rows: readonly JournalRow[]): number {
  const latest = new Map(
    rows.flatMap(({ record }) => (record.type === 'incident' ? [[record.id, record] as const] : [])),
  );
  return [...latest.values()].filter(({ resolution, stormId }) => resolution !== 'merged' && !stormId).length;
}

/** Whether the run named exactly the expected causes. */
function sameCauses(named: ReadonlySet<string>, scenario: Scenario): boolean {
  return named.size === new Set(scenario.expect.causes.map(causeKey)).size && covers(named, scenario);
}

function covers(named: ReadonlySet<string>, { expect }: Scenario): boolean {
  return expect.causes.every((cause) => named.has(causeKey(cause)));
}

function mitigationMs({ liveAtMs, mitigatedAtMs }: FaultGroundTruth): number[] {
  return liveAtMs === null || mitigatedAtMs === null ? [] : [mitigatedAtMs - liveAtMs];
}

/**
 * The longest advance warning that the agent gave of a failure, ms. Failure times come from the run without an agent.
 * Null if it predicted none.
 */
function warningMs(rows: readonly JournalRow[], { firstFailureAtMs }: NoAgentBaseline): number | null {
  const warnings: number[] = [];
  for (const [key, failedAtMs] of firstFailureAtMs) {
    const warned = rows.find(
      ({ record }) =>
        record.type === 'failure-prediction' && entityKey(record.entity) === key && record.atMs < failedAtMs,
    );
    if (warned !== undefined) warnings.push(failedAtMs - warned.atMs);
  }
  return warnings.length === 0 ? null : Math.max(...warnings);
}

function tokensOf(rows: readonly JournalRow[]): number {
  let tokens = 0;
  for (const { record } of rows) {
    if (record.type === 'advice') tokens += record.promptTokens + record.completionTokens;
  }
  return tokens;
}

function logged(action: ActionGroundTruth, rows: readonly JournalRow[], world: SimWorld): LoggedAction {
  const outcome = rows.find(
    ({ record }) => record.type === 'outcome' && record.decisionId === action.decisionId,
  )?.record;
  return {
    atMs: action.atMs - world.startMs,
    action: action.spec.name,
    target: action.spec.target.id,
    params: action.spec.params,
    decisionId: action.decisionId,
    outcome: outcome?.type === 'outcome' ? outcome.result : null,
  };
}

function roundedMean(values: readonly number[]): number | null {
  return values.length === 0 ? null : Math.round(mean(values));
}
