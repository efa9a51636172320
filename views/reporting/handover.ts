import { explainIncidentBlocks } from '../../agent/knowledge/blocked-by.ts';
import {
  externalSilenceOf,
  listedIncidents,
  openListedIncidents,
  silencedUntilMs,
} from '../../agent/knowledge/incident-queries.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { activeMuteOf } from '../../agent/knowledge/notifications.ts';
import { entityKey } from '../../model/entity.ts';
import type { Incident } from '../../model/incident.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { statement } from '../../model/statement.ts';
import { countedText, durationText } from '../../model/text.ts';
import { hourMs, weekMs } from '../../model/time.ts';
import type { AnswerRow } from '../answers/answer-parts.ts';
import { whatBreaksNext } from '../breaks-next/breaks-next.ts';
import { breaksNextReportRows } from '../breaks-next/text.ts';
import { outstandingChangeRows } from '../outstanding.ts';
import { nextStepsForOpenIncident, safeShellArgument } from '../query/next-steps.ts';
import { incidentTitle } from '../situation/titles.ts';
import { isFault, lastedMs } from './faults.ts';
import { dayAndTimeText, nonEmptySections, type ReportSheet, regionalLocale } from './sheet.ts';
import { unattendedSections, unattendedSince } from './unattended.ts';

export const onCallShiftMs = 12 * hourMs;
/** Monday 5 January 1970, 09:00 UTC, in Unix ms. Adding whole weeks gives every later Monday morning. */
const firstMondayMorningMs = (4 * 24 + 9) * hourMs;
const endedMax = 10;

/** The on-call handover report for the next shift. */
export function onCallHandoverReport(
  knowledge: Knowledge,
  clusterId: string,
  fromMs: number,
  nowMs: number,
): ReportSheet {
  // The first Monday morning after the coming shift.
  const mondayMs = nowMs + onCallShiftMs + weekMs - ((nowMs + onCallShiftMs - firstMondayMorningMs) % weekMs);
  const open = openListedIncidents(knowledge);
  const blocked = open.filter((one) => explainIncidentBlocks(knowledge, one, nowMs).length > 0);
  const ended = listedIncidents(knowledge).filter(
    (one) => (one.resolvedAtMs ?? -1) >= fromMs && isFault(knowledge, one),
  );
  const activeControls = [
    ...pauseAndHoldRows(knowledge, nowMs),
    ...open.flatMap((one) => overrideAndSilenceRows(knowledge, one, nowMs)),
  ];
  const due = dueBefore(knowledge, mondayMs, nowMs);
  const outstanding = outstandingChangeRows(knowledge, nowMs);
  const changed = unattendedSince(knowledge, fromMs).length;
  const inherited = [
    changed > 0 && countedText(changed, 'unattended change'),
    open.length > 0 && countedText(open.length, 'open incident'),
    activeControls.length > 0 && countedText(activeControls.length, 'standing order'),
    outstanding.length > 0 && countedText(outstanding.length, 'outstanding change'),
    due.length > 0 && t`${countedText(due.length, 'limit')} forecast to be reached before Monday`,
  ].filter((one) => one !== false);
  return renderForDisplay({
    crumbs: [clusterId, t`Handover`, `${dayAndTimeText(nowMs)} UTC`],
    answer:
      inherited.length === 0
        ? t`Nothing to hand over: no open incident, no hold, and no limit is forecast to be reached.`
        : t`You take over ${new Intl.ListFormat(regionalLocale()).format(inherited)}.`,
    figures: [
      { of: t`Blocked`, value: t`${blocked.length} of ${open.length} open`, beside: t`the agent needs an operator` },
      { of: t`Resolved in this shift`, value: String(ended.length), beside: t`since ${dayAndTimeText(fromMs)}` },
      {
        of: t`Limits approaching`,
        value: String(due.length),
        beside: t`by ${dayAndTimeText(mondayMs)}`,
      },
    ],
    parts: [
      ...unattendedSections(knowledge, fromMs),
      ...nonEmptySections({
        [phrase('Open incidents')]: open.map((one) => openRow(knowledge, one, nowMs)),
        [phrase('Active holds, mutes and overrides')]: activeControls,
        [phrase('Outstanding changes')]: outstanding,
        [phrase('Due before Monday')]: due,
        [phrase('Recently resolved')]: ended.slice(-endedMax).map((one) => ({
          text: t`${incidentTitle(knowledge, one)}; resolved after ${durationText(lastedMs(knowledge, one, nowMs))}.`,
          evidence: [one.id],
        })),
      }),
    ],
  });
}

function openRow(knowledge: Knowledge, incident: Incident, nowMs: number): AnswerRow {
  const [block] = explainIncidentBlocks(knowledge, incident, nowMs);
  const statusText =
    block === undefined
      ? t`It is ${words.term(incident.state)}`
      : t`Blocked by rule ${block.rule}: ${renderStatement(block.why)}`;
  return {
    lead: `${incidentTitle(knowledge, incident)}.`,
    text: t`Severity ${incident.severity}, for ${durationText(lastedMs(knowledge, incident, nowMs))}. ${statusText.replace(/\.$/, '')}.`,
    evidence: [incident.id],
    command: nextStepsForOpenIncident({ knowledge, nowMs }, incident)[0]!.command,
  };
}

function byText(operator: string, untilMs: number, nowMs: number): string {
  return t`By ${operator}, until ${untilMs - nowMs > 52 * weekMs ? t`an operator ends it` : dayAndTimeText(untilMs)}`;
}

function pauseAndHoldRows({ paused, holds }: Knowledge, nowMs: number): AnswerRow[] {
  const held = [...holds.values()]
    .filter(({ untilMs }) => untilMs > nowMs)
    .map(({ entity, personId, untilMs, why }) => ({
      lead: t`Hold on ${entity.id}.`,
      text: `${byText(personId, untilMs, nowMs)}: ${renderStatement(why)}`,
      command: `homeostat resume ${safeShellArgument(entityKey(entity))} --why "done"`,
    }));
  return paused === null ? held : [{ lead: t`The agent is paused.`, text: renderStatement(paused) }, ...held];
}

function overrideAndSilenceRows(knowledge: Knowledge, { id }: Incident, nowMs: number): AnswerRow[] {
  const own = knowledge.controls
    .filter(({ incidentId, untilMs }) => incidentId === id && (untilMs ?? 0) > nowMs)
    .filter(
      ({ event, untilMs }) =>
        event === 'overridden' ||
        (event === 'muted' && untilMs === activeMuteOf(knowledge, id, nowMs)?.untilMs) ||
        (event === 'silenced' && untilMs === silencedUntilMs(knowledge, id)),
    )
    .map(({ event, limits = [], person, untilMs, why }) => ({
      lead:
        event === 'overridden'
          ? t`Override of ${limits.join(', ')} for ${id}.`
          : event === 'muted'
            ? t`Pages for ${id} are muted.`
            : t`${id} is muted: no pages and no remediation.`,
      text: `${byText(person?.id ?? t`somebody`, untilMs!, nowMs)}: ${renderStatement(why)}`,
    }));
  const silence = externalSilenceOf(knowledge, id, nowMs);
  return silence === null
    ? own
    : [...own, { lead: t`${id} is silenced.`, text: renderStatement(statement('quiet-asked', silence)) }];
}

function dueBefore(knowledge: Knowledge, untilMs: number, nowMs: number): AnswerRow[] {
  const due = whatBreaksNext(knowledge, { nowMs }).filter(
    ({ inMs, source, probability }) => nowMs + inMs <= untilMs && (source !== 'hardware' || (probability ?? 0) >= 0.5),
  );
  return due.length === 0 ? [] : breaksNextReportRows(due, due.length);
}
