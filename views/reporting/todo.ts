import type { Incident } from '../../model/incident.ts';
import { t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { currentDecisions } from '../current-decisions.ts';
import { incidentAccountOf } from '../incident-account.ts';
import { approveUnseenCommandLine, isAwaitingAnswer, repairToOfferAgain } from '../situation/offers.ts';
import { withOwnNames } from '../situation/own-names.ts';
import type { SituationSources } from '../situation/sources.ts';
import { planTitle } from '../situation/titles.ts';
import { isLull } from './lull.ts';

export interface TodoItem {
  readonly lead: string;
  /** It may quote the cluster or a model, and is escaped. */
  readonly text: string;
  readonly command: string;
}

/** What an operator has to do about some incidents: the open ones by severity, and then what is left of the others. */
export function todoItems(sources: SituationSources, incidents: readonly Incident[]): TodoItem[] {
  const rank = ({ resolvedAtMs, severity }: Incident) => (resolvedAtMs === null ? severity : 5);
  return incidents.toSorted((a, b) => rank(a) - rank(b)).flatMap((incident) => itemsOf(sources, incident));
}

function itemsOf(sources: SituationSources, incident: Incident): TodoItem[] {
  const { knowledge, nowMs } = sources;
  const { id, namePrefix, resolvedAtMs, resolution, waitsFor } = incident;
  const decisions = resolvedAtMs === null ? currentDecisions(knowledge, id) : [];
  const answers = decisions
    .filter((decision) => isAwaitingAnswer(decision, nowMs))
    .map(({ id: decisionId, plan }) => ({
      lead: t`Approve or reject ${decisionId}`,
      text: withOwnNames(renderForDisplay(planTitle(plan)), namePrefix),
      command: approveUnseenCommandLine(plan),
    }));
  if (answers.length > 0 || resolution === 'merged' || waitsFor || isLull(knowledge, incident)) return answers;
  const { title, next } = incidentAccountOf(sources, incident);
  const command = `homeostat incident show ${id}`;
  if (resolvedAtMs !== null) return next === null ? [] : [{ lead: t`After ${id}`, text: next, command }];
  const closed = repairToOfferAgain(sources, id);
  if (closed === undefined) return [{ lead: id, text: next ?? t`Investigate: ${title}`, command }];
  const text = withOwnNames(renderForDisplay(planTitle(closed.plan)), namePrefix);
  return [{ lead: t`Offer ${closed.id} again`, text, command: `homeostat reoffer ${closed.id}` }];
}

/** @param quote marks text that comes from the cluster */
export const todoText = ({ lead, text, command }: TodoItem, quote = (plain: string) => plain): string =>
  `${lead}: ${quote(text)} (${command})`;
