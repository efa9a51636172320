import { type IncidentId, noIncident } from '../model/entity.ts';
import type { OfferedCommand } from './situation/types.ts';

/**
 * The id by which approvers know a request, and which they type to confirm it in every front end. It is the incident's
 * id, or the decision's if it has no incident.
 */
export const approvalSubjectId = (incidentId: IncidentId, decisionId: string): string =>
  incidentId === noIncident ? decisionId : incidentId;

/** The regular expression for what confirms a subject: `INC-0042` in either case, or its number, as `0042` or `42`. */
export function confirmationPattern(subjectId: string): string {
  const [prefix = '', number = ''] = subjectId.split('-');
  return `(${prefix}-|${prefix.toLowerCase()}-|#)?0*${Number(number)}`;
}

export const confirmsSubject = (typed: string, subjectId: string): boolean =>
  new RegExp(`^${confirmationPattern(subjectId)}$`, 'i').test(typed.trim());

/**
 * A command for a terminal, which names the incident as its page does. The plan's hash still binds the answer to the
 * plan that is shown.
 */
export function commandByIncident({ cli, planHash }: OfferedCommand, incidentId: IncidentId): string {
  if (planHash === undefined || incidentId === noIncident) return cli;
  const named = cli.replaceAll(/\bD-\d+/g, incidentId);
  return named.includes(' --plan ') ? named : `${named} --plan ${planHash.slice(0, 12)}`;
}
