import type { EntityRef } from './entity.ts';

/** A service-level objective declared in `homeostat.yaml`: the metric of the entity stays below (or above) the bound. */
export interface Slo {
  readonly id: string;
  readonly entity: EntityRef;
  readonly metric: string;
  readonly direction: 'below' | 'above';
  /** In the metric's own unit. */
  readonly bound: number;
  /** Share of time that must be good, such as 0.99. */
  readonly target: number;
  readonly windowMs: number;
}

/** A policy may leave out the prefix of an SLO's id, such as a team's namespace. */
export const isSloNamed = (id: string, name: string): boolean => `/${id}`.endsWith(`/${name}`);
