import type { PlannerScope } from '../planner.ts';

/** What proposals are given of the agent. */
export type ProposalScope = PlannerScope & { readonly options: { readonly shadows?: boolean } };
