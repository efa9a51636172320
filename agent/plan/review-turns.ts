import type { Incident } from '../../model/incident.ts';
import type { Candidate } from './candidate.ts';
import type { AgentStateForPlanner } from './planner-scope.ts';
import { type IncidentPlanning, incidentPlanningOf } from './planner-state.ts';
import { twinTimeoutMs } from './rehearsal/twin-requests.ts';

/** How many incidents are planned in one step. The rest wait for a later one, so that no step holds up pages, STOP or the API. */
const reviewsPerStepMax = { usual: 25, overloaded: 3 };
/** Each rehearsal holds a snapshot of the cluster, so an overloaded agent keeps only this many waiting for the twin. */
const overloadedRehearsalsMax = 3;

/** Shares one step's planning among the open incidents. */
export class ReviewTurns {
  readonly #planner: AgentStateForPlanner['planner'];
  readonly #isOverloaded: boolean;
  readonly #nowMs: number;
  #left: number;

  constructor({ planner, analysis }: Pick<AgentStateForPlanner, 'planner' | 'analysis'>, nowMs: number) {
    this.#planner = planner;
    this.#isOverloaded = analysis.shed.includes('planning');
    this.#nowMs = nowMs;
    this.#left = reviewsPerStepMax[this.#isOverloaded ? 'overloaded' : 'usual'];
  }

  /** If not all can have a turn, those that have waited longest come first. A new incident has waited longest of all. */
  inOrder(incidents: readonly Incident[]): readonly Incident[] {
    if (incidents.length <= this.#left && incidents.every(({ stormId }) => stormId === undefined)) return incidents;
    const waitedMs = ({ id }: Incident) =>
      Math.abs(this.#nowMs - incidentPlanningOf(this.#planner, id).pace.reviewedAtMs);
    return incidents.toSorted((a, b) => waitedMs(b) - waitedMs(a));
  }

  isTurnOf({ pending }: IncidentPlanning): boolean {
    if (this.#left <= 0) return false;
    if (!this.#isOverloaded || pending !== null) return true;
    const awaited = [...this.#planner.awaitingTwin].filter(
      ({ askedAtMs }) => Math.abs(this.#nowMs - askedAtMs) < twinTimeoutMs,
    );
    return awaited.length < overloadedRehearsalsMax;
  }

  /** The guard's work grows with the workloads that a plan reaches, so in a storm the widest candidate takes a turn for each. */
  spend({ stormId }: Incident, candidates: readonly Candidate[]): void {
    const widths = stormId === undefined ? [] : candidates.map(({ plan }) => plan.blastRadius.workloads.length);
    this.#left -= Math.max(1, ...widths);
  }
}
