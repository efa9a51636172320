import { entityKey } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import {
  type Briefing,
  type BriefingRow,
  leadingBriefing,
  restOfSituation,
  withoutHeadline,
} from '../../views/briefing.ts';
import { type Html, html } from '../../views/html/html.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { impactText } from '../../views/situation/text.ts';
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

/**
 * The next action, the leading incident's briefing and the other steps, and then the other impacts and causes.
 * @param work the charts of the worst application
 */
export function situationHtml(props: WebScreenProps, work: Html | null): Html {
  const { situation, agent, nowMs, newLogLines, quotedId } = props;
  const briefing = leadingBriefing(situationSourcesOf(agent, nowMs), situation, (id) =>
    id === quotedId ? newLogLines : [],
  );
  const { impacts, causes } = restOfSituation(situation, briefing);
  const { steps } = situation;
  const needs = steps.filter(({ needsYou }) => needsYou).length;
  // A request for approval is never left out for a step that ranks higher.
  const shown = steps.filter(({ state }, index) => index < itemsMax || state === 'approval');
  const heading = needs > 0 ? attentionCountText(needs) : t`To do`;
  const others = [
    omittedCountHtml(steps, shown.length),
    foldedList('impacts', impacts, 2, impactHtml),
    sectionHtml(
      t`Other causes`,
      foldedList('causes', causes, 3, (cause) => causeHtml(props, cause)),
    ),
  ];
  return html`<div id="situation">${briefingHtml(briefing && withoutHeadline(briefing, situation), stepCards(props, shown), heading, work)}${others.filter((part) => part !== null)}</div>`;
}

/**
 * The cause and the first step come before everything else, so that they and the buttons are on the first screen of a phone.
 * @param cards the steps, with their buttons
 */
export function briefingHtml(
  briefing: Briefing | null,
  cards: readonly Html[],
  heading = t`To do`,
  work: Html | null = null,
): Html {
  const { rows = [], chart } = briefing ?? {};
  const linesOf = ({ lines }: BriefingRow) =>
    lines.map(({ kind, text }) => (kind === 'text' ? html`<p>${text}</p>` : html`<p><code>${text}</code></p>`));
  const factsOf = (isCause: boolean) => {
    const facts = rows
      .filter(({ key, lines }) => key !== 'next' && (key === 'where') === isCause && lines.length > 0)
      .map((row) => html`<dt>${row.label}</dt><dd data-row="${row.key}">${linesOf(row)}</dd>`);
    return facts.length === 0 ? null : html`<dl class="facts">${facts}</dl>`;
  };
  const advice = rows.filter(({ key }) => key === 'next').flatMap(linesOf);
  const [first = null, ...later] = cards;
  const next = first === null && advice.length === 0 ? null : sectionHtml(heading, html`${advice}${first}`);
  const more = later.length === 0 ? null : sectionHtml(t`Other steps`, html`${later}`);
  const figure = chart ? situationChartHtml(chart) : null;
  const isOnCard = figure !== null && cards.some((card) => String(card).includes(String(figure)));
  return html`${factsOf(true)}<div class="situation">${next}${work}${factsOf(false)}${isOnCard ? null : figure}${more}</div>`;
}

export function foldedList<Item>(
  kind: string,
  all: readonly Item[],
  openMax: number,
  draw: (item: Item) => Html,
): Html | null {
  const items = all.slice(0, itemsMax).map(draw);
  if (all.length <= openMax + 1) return listHtml(items, kind);
  return html`${listHtml(items.slice(0, openMax), kind)}<details id="more-${kind}"><summary>${t`${all.length - openMax} more`}</summary>${listHtml(items.slice(openMax), kind)}${omittedCountHtml(all, itemsMax)}</details>`;
}

function impactHtml(impact: SituationImpact): Html {
  return html`<a class="state ${impact.level === 'critical' ? 'missed' : 'other'}" href="${entityHref(entityKey(impact.entity))}">${impactText(impact)}</a>`;
}

function causeHtml(props: WebScreenProps, cause: SituationCause): Html {
  const { incidentId, severity, title, detail, sinceMs, isPrediction } = cause;
  const age = coarseDurationText(props.nowMs - (cause.incidentStartMs ?? sinceMs));
  const hasCard = props.situation.steps.some((step) => step.incidentId === incidentId);
  return html`<span class="severity ${severity <= 2 ? 'missed' : 'seen'}" role="img" aria-label="${t`severity ${severity}`}">SEV${severity}</span><div><a href="/stories/${incidentId}"><b>${title}</b></a> <small>${isPrediction ? t`predicted ${age} ago` : age}</small><small class="evidence">${detail}</small>${hasCard ? null : ownerHtml(props, incidentId)}</div>`;
}
