import type { Incident } from '../../../model/incident.ts';
import { phrase } from '../../../model/messages/language.ts';
import { someNamesOf } from '../../../model/plans/plan-title.ts';
import { type Statement, templated } from '../../../model/statement.ts';

/** A page must fit a phone. The incident's own screen lists them all. */
const namesMax = 10;

/** Counts and names the workloads of a storm, and those of any incident that reaches more than a page can name. */
export function affectedLines(incident: Incident | undefined, namedMax = namesMax): Statement[] {
  const { storm, workloadIds = [] } = incident ?? {};
  if (workloadIds.length <= (storm === undefined ? namesMax : 0)) return [];
  return [templated(phrase('{0} workload(s): {1}'), workloadIds.length, someNamesOf(workloadIds, namedMax))];
}
