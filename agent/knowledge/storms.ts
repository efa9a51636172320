import type { IncidentId } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import type { Storm } from '../../model/incidents/storm.ts';
import { patchReviewOf } from '../../model/patches/patch-review.ts';
import type { Plan } from '../../model/plan.ts';
import { isAttempt, isWrittenPlan } from '../../model/plans/written-steps.ts';
import { decisionsOfIncidents } from './decision-index.ts';
import type { Decision, Knowledge } from './knowledge-types.ts';

type Incidents = Pick<Knowledge, 'incidents'>;

export type StormIncident = Incident & { readonly storm: Storm };

export const isStorm = (incident: Incident | undefined): incident is StormIncident => incident?.storm !== undefined;

export const openStorms = ({ incidents }: Incidents): StormIncident[] => [
  ...incidents.values().filter((one): one is StormIncident => one.resolvedAtMs === null && isStorm(one)),
];

/** The storm that a fault is part of. */
export function stormOf({ incidents }: Incidents, id: IncidentId): StormIncident | undefined {
  const stormId = incidents.get(id)?.stormId;
  const storm = stormId && incidents.get(stormId);
  return isStorm(storm) ? storm : undefined;
}

/** The id of an incident, and that of its storm. What an operator orders for a storm holds for each of its faults. */
export function withStormId({ incidents }: Partial<Incidents>, id: IncidentId): IncidentId[] {
  const stormId = incidents?.get(id)?.stormId;
  return stormId === undefined ? [id] : [id, stormId];
}

export const faultsOfStorm = ({ incidents }: Incidents, { storm }: StormIncident): Incident[] =>
  storm.faultIds.flatMap((id) => incidents.get(id) ?? []);

export const openFaultsOfStorm = (knowledge: Incidents, storm: StormIncident): Incident[] =>
  faultsOfStorm(knowledge, storm).filter(({ resolvedAtMs }) => resolvedAtMs === null);

/** The fault that stands for a storm; any other incident stands for itself. */
export const leadFaultOf = ({ incidents }: Incidents, incident: Incident): Incident =>
  (incident.storm && incidents.get(incident.storm.leadId)) ?? incident;

/** The decisions about a storm's faults, oldest first. */
export const decisionsOfStorm = (knowledge: Incidents & Pick<Knowledge, 'decisions'>, id: IncidentId): Decision[] =>
  decisionsOfIncidents(knowledge, knowledge.incidents.get(id)?.storm?.faultIds ?? []);

/** The decisions for which a storm's request stands. Empty for any other plan. */
export const partsOf = ({ decisions }: Pick<Knowledge, 'decisions'>, { parts = [] }: Pick<Plan, 'parts'>): Decision[] =>
  parts.flatMap(({ decisionId }) => decisions.get(decisionId) ?? []);

/** Whether a plan is a part of a storm's repair. A written repair, a patch and an operator's own proposal never are. */
export function runsInWaves({ incidents }: Incidents, plan: Plan): boolean {
  if (plan.kind !== 'remediation' || incidents.get(plan.incidentId)?.stormId === undefined) return false;
  return isAttempt(plan) && !isWrittenPlan(plan) && patchReviewOf(plan) === null;
}

/** The decisions that an incident shows, oldest first. A storm shows its own requests, and the plans that no such request can hold. */
export const decisionsShownUnder = (knowledge: Incidents & Pick<Knowledge, 'decisions'>, id: IncidentId): Decision[] =>
  decisionsOfIncidents(knowledge, [id, ...(knowledge.incidents.get(id)?.storm?.faultIds ?? [])]).filter(
    ({ plan }) => plan.incidentId === id || !runsInWaves(knowledge, plan),
  );

/** Plans with the same key do the same to different targets, and so form one repair. */
export const repairKeyOf = ({ steps }: Pick<Plan, 'steps'>): string =>
  [...new Set(steps.map(({ action }) => action.name))].sort().join();

/** The open fault whose state the storm shows, the lead before the others. It says why the storm is not being repaired. */
export function decidingFaultOf(knowledge: Incidents, storm: StormIncident): Incident | undefined {
  const open = openFaultsOfStorm(knowledge, storm);
  const alike = open.filter(({ state }) => state === storm.state);
  return alike.find(({ id }) => id === storm.storm.leadId) ?? alike[0] ?? open[0];
}
