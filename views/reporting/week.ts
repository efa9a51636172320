import { listedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { incidentStartMs } from '../../agent/knowledge/incident-start.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { phrase, t, term } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { countedText, durationText, timeZone } from '../../model/text.ts';
import { weekMs } from '../../model/time.ts';
import { alertHygiene } from '../alert-hygiene.ts';
import type { AnswerRow } from '../answers/answer-parts.ts';
import { whatBreaksNext } from '../breaks-next/breaks-next.ts';
import { breaksNextReportRows } from '../breaks-next/text.ts';
import { outstandingChangeRows } from '../outstanding.ts';
import { securityExposureSummary } from './exposure.ts';
import { groupFaults } from './faults.ts';
import { longTermRecommendations, type Recommendation } from './recommendations.ts';
import { repairsOf } from './repairs.ts';
import { capacitySavings } from './savings.ts';
import { dayAndTimeText, nonEmptySections, type ReportSheet } from './sheet.ts';

const adviceMax = 5;
const upcomingMax = 10;

/**
 * The weekly report: the last seven days compared with the seven before. Last week's recommendations are recomputed
 * from the journal.
 */
export function weeklyReport(knowledge: Knowledge, clusterId: string, nowMs: number): ReportSheet {
  const [now, before] = [weekUntil(knowledge, nowMs), weekUntil(knowledge, nowMs - weekMs)];
  const alerts = alertHygiene(knowledge, nowMs - weekMs, nowMs).findings.slice(0, adviceMax);
  const remediatedText = now.mended === 0 ? '' : t` The agent remediated ${now.mended}.`;
  const savings = capacitySavings(knowledge, nowMs - weekMs, nowMs);
  const exposure = securityExposureSummary(knowledge, nowMs - weekMs, nowMs);
  const upcoming = whatBreaksNext(knowledge, { nowMs });
  const breaksNext = { [phrase('What breaks next')]: breaksNextReportRows(upcoming, upcomingMax) };
  return renderForDisplay({
    crumbs: [
      clusterId,
      t`The week`,
      `${t`${dayAndTimeText(nowMs - weekMs)} to ${dayAndTimeText(nowMs)}`} ${timeZone()}`,
    ],
    answer: t`${countedText(now.count, 'incident')} this week, compared with ${before.count} the week before.${remediatedText}${savings.answer + exposure.answer}`,
    figures: [
      { of: t`Time in incidents`, value: now.lasted, beside: t`${before.lasted} the week before` },
      {
        of: t`Remediated by the agent`,
        value: t`${now.mended} of ${now.count}`,
        beside: t`${before.mended} of ${before.count} the week before`,
      },
      { of: t`Incidents that paged`, value: String(now.called), beside: t`${before.called} the week before` },
    ],
    parts: nonEmptySections({
      // An empty list is worth a line, but not the first.
      ...(upcoming.length > 0 && breaksNext),
      [phrase('Outstanding changes')]: outstandingChangeRows(knowledge, nowMs),
      ...exposure.parts,
      ...savings.parts,
      [phrase('Follow-up on last week’s advice')]: before.advice
        .slice(0, adviceMax)
        .map((given) => followUpRow(given, now.advice)),
      [phrase('Next steps, by expected benefit')]: now.advice.slice(0, adviceMax),
      [phrase('Alert rules to change')]: alerts.map(({ why }) => ({ text: why, command: 'homeostat alerts' })),
      ...breaksNext,
    }),
  });
}

function weekUntil(knowledge: Knowledge, untilMs: number) {
  const fromMs = untilMs - weekMs;
  const faults = groupFaults(
    knowledge,
    listedIncidents(knowledge).filter(
      ({ openedAtMs, resolvedAtMs }) => openedAtMs <= untilMs && (resolvedAtMs ?? untilMs) > fromMs,
    ),
  );
  const incidents = faults.flat().map((one) => ({ ...one, openedAtMs: Math.max(fromMs, one.openedAtMs) }));
  const durationMs = faults.reduce(
    (sum, [root]) =>
      sum + Math.min(root.resolvedAtMs ?? untilMs, untilMs) - Math.max(fromMs, incidentStartMs(knowledge, root)),
    0,
  );
  return {
    count: faults.length,
    lasted: durationMs === 0 ? term('none') : durationText(durationMs),
    mended: faults.filter((all) => repairsOf(knowledge, all, untilMs).helped.length > 0).length,
    called: faults.filter((all) => all.some(({ id }) => knowledge.calls.has(id))).length,
    advice: longTermRecommendations(knowledge, incidents, untilMs),
  };
}

/**
 * Follows up on one of last week's recommendations by comparing the time its problem cost in both weeks. Whether anyone
 * acted on the recommendation is unknown.
 */
function followUpRow(given: Recommendation, advice: readonly Recommendation[]): AnswerRow {
  const again = advice.find(({ lead }) => lead === given.lead);
  const cost = ({ times, gainMs }: Recommendation) => t`${durationText(gainMs)} in ${countedText(times, 'incident')}`;
  if (again === undefined)
    return { lead: given.lead, text: t`No recurrence; the week before: ${cost(given)}.`, evidence: given.evidence };
  const trend =
    again.gainMs < 0.8 * given.gainMs ? t`Better` : again.gainMs > 1.25 * given.gainMs ? t`Worse` : t`Unchanged`;
  return {
    lead: given.lead,
    text: t`${trend}: ${cost(again)}; the week before: ${cost(given)}.`,
    evidence: again.evidence,
  };
}
