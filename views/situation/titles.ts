import { incidentHeadline } from '../../agent/knowledge/incident-title.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { ActionName } from '../../model/actions.ts';
import type { Incident } from '../../model/incident.ts';
import { translated } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { actionImperatives, planTitleOf, someNamesOf } from '../../model/plans/plan-title.ts';

/** The title of an incident in every front end, such as `orders rejects all writes; broker-2 hung`. */
export function incidentTitle(knowledge: Knowledge, incident: Incident): string {
  return renderForDisplay(incidentHeadline(knowledge, incident));
}

/** Such as `Roll back worker v2 → v1`. */
export const planTitle = (plan: Parameters<typeof planTitleOf>[0]): string => renderForDisplay(planTitleOf(plan));

/** Such as `Restart worker`, for an action that has no plan yet. */
export function actionTitleOn(name: ActionName, target: string): string {
  const imperative = actionImperatives[name];
  return imperative === undefined ? `${name} ${target}` : translated(imperative).replace('*', () => target);
}

export const someNames = (names: readonly string[]): string => renderStatement(someNamesOf(names));
