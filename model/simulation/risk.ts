import type { EntityRef } from '../entity.ts';
import type { FaultName } from '../incident.ts';

/** A fault that was played on a copy of the cluster. */
export interface PlayedFault {
  /** `any` for a target that the simulator does not model, or on which no fault can show. */
  readonly fault: FaultName | 'any';
  readonly target: string;
  /** Other targets that the simulator cannot tell from this one. */
  readonly alike: readonly string[];
  /** The multiple of the load, or of a dependency's time. */
  readonly factor?: number;
}

/** `by-itself`: the SLOs recover as fast without the agent. `not-played`: the budget of work ran out. */
export type Repair = 'alone' | 'after-approval' | 'by-itself' | 'blocked' | 'no' | 'not-played';

/** A fault that breaks an SLO if nobody acts. Lost time is summed over the SLOs. */
export interface Risk extends PlayedFault {
  readonly slos: readonly string[];
  readonly sloMsLost: number;
  readonly sloMsLostNoAgent: number;
  readonly repair: Repair;
  readonly actions: readonly string[];
  /** The rule or limit that denies the repair. */
  readonly blockedBy: string | null;
  readonly blockedWhy: string | null;
  readonly advice: string;
  /** What a run with the advised change lost; null if no change was found. */
  readonly sloMsLostWithAdvice: number | null;
  /** The assumed values that give the target its part in the breach, if any do. */
  readonly restsOn: string | null;
}

export interface HarmlessFault extends PlayedFault {
  /** The multiple of the load from which it does break an SLO; null if none was found. */
  readonly breaksAtLoad: number | null;
}

export interface UnknownRisk extends PlayedFault {
  readonly why: string;
}

/** The multiple of a target's load at which an SLO breaks, if nobody acts. */
export interface Headroom {
  readonly target: string;
  readonly factor: number;
  /** No higher load was tried, and this one holds. */
  readonly isLowerBound: boolean;
  /** The assumed values that decide the factor, if any do. */
  readonly restsOn: string | null;
}

/**
 * The output of `chaos risks`, and the answer to a what-if question. Lists are sorted worst first, but the
 * risks of services come before those of nodes and zones.
 */
export interface RiskReport {
  readonly risks: readonly Risk[];
  readonly headroom: readonly Headroom[];
  readonly unknown: readonly UnknownRisk[];
  readonly assumed: readonly { readonly path: string; readonly why: string }[];
  readonly holds: readonly HarmlessFault[];
  readonly cluster: string;
  readonly policy: string;
  /** Why the whole report may not describe the cluster's usual state. */
  readonly warnings: readonly string[];
  /** How long each fault was played. */
  readonly horizonMs: number;
}

/** How much slower a service is played, unless a question says. */
export const slowdownFactor = 10;

export type WhatIfQuestion =
  /** The load that reaches the entities, or all load if there are none. */
  | { readonly type: 'load'; readonly factor: number; readonly entities: readonly EntityRef[] }
  /** The workloads take `factor` times as long to answer. */
  | { readonly type: 'slowdown'; readonly factor: number; readonly entities: readonly EntityRef[] }
  /** The entities are lost together. */
  | { readonly type: 'loss'; readonly entities: readonly EntityRef[] }
  | { readonly type: 'each'; readonly kind: 'instance' | 'node' | 'zone' };

export type WhatIfResult =
  { readonly ok: true; readonly report: RiskReport } | { readonly ok: false; readonly why: string };

/** Never rejects. Texts are in the language of the call. */
export type WhatIf = (question: WhatIfQuestion) => Promise<WhatIfResult>;
