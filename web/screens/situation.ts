import { entityKey } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { percentText } from '../../model/text.ts';
import { type Html, html } from '../../views/html/html.ts';
import type { SituationCause, SituationImpact } from '../../views/situation/types.ts';
import { ownerHtml, stepCards } from './cards.ts';
import { situationChartHtml } from './charts.ts';
import {
  attentionCountText,
  coarseDurationText,
  entityHref,
  listHtml,
  omittedCountHtml,
  sectionHtml,
  type WebScreenProps,
} from './screen.ts';

const itemsMax = 30;

/** The impact, its causes, and the step that helps most, sized so that all three fit a phone's first screen. */
export function situationHtml(props: WebScreenProps): Html {
  const { impacts, causes, steps } = props.situation;
  const chart = impacts.find((one) => one.chart !== null)?.chart;
  const needs = steps.filter(({ needsYou }) => needsYou).length;
  // A request for approval is never left out for a step that ranks higher.
  const shown = steps.filter(({ state }, index) => index < itemsMax || state === 'approval');
  const cards = html`${stepCards(props, shown)}${omittedCountHtml(steps, shown.length)}`;
  return html`<div class="situation" id="situation"><div>${foldedList('impacts', impacts, 2, (one) => impactHtml(props, one))}
${sectionHtml(
  t`Causes`,
  foldedList('causes', causes, 3, (one) => causeHtml(props, one)),
)}</div>
${steps.length === 0 ? null : sectionHtml(needs > 0 ? attentionCountText(needs) : t`Next steps`, cards)}${chart ? situationChartHtml(chart) : null}</div>`;
}

function foldedList<Item>(
  kind: string,
  all: readonly Item[],
  openMax: number,
  draw: (item: Item) => Html,
): Html | null {
  const items = all.slice(0, itemsMax).map(draw);
  if (all.length <= openMax + 1) return listHtml(items, kind);
  return html`${listHtml(items.slice(0, openMax), kind)}<details id="more-${kind}"><summary>${t`${all.length - openMax} more`}</summary>${listHtml(items.slice(openMax), kind)}${omittedCountHtml(all, itemsMax)}</details>`;
}

function impactHtml({ situation, nowMs }: WebScreenProps, impact: SituationImpact): Html {
  const { level, entity, title, detail, sinceMs, budgetRatio } = impact;
  const budget =
    budgetRatio !== null && budgetRatio < 1
      ? t`, ${percentText(Math.max(0, budgetRatio))} of the error budget left`
      : '';
  const text = `${title === situation.headline ? '' : `${title}: `}${detail}${budget}`;
  return html`<a class="state ${level === 'critical' ? 'missed' : 'other'}" href="${entityHref(entityKey(entity))}">${sinceMs === null ? text : t`${text} (for ${coarseDurationText(nowMs - sinceMs)})`}</a>`;
}

function causeHtml(props: WebScreenProps, cause: SituationCause): Html {
  const { incidentId, severity, title, detail, sinceMs, isPrediction } = cause;
  const age = coarseDurationText(props.nowMs - sinceMs);
  const hasCard = props.situation.steps.some((step) => step.incidentId === incidentId);
  return html`<span class="severity ${severity <= 2 ? 'missed' : 'seen'}" role="img" aria-label="${t`severity ${severity}`}">SEV${severity}</span><div><a href="/stories/${incidentId}"><b>${title}</b></a> <small>${isPrediction ? t`predicted ${age} ago` : age}</small><small class="evidence">${detail}</small>${hasCard ? null : ownerHtml(props, incidentId)}</div>`;
}
