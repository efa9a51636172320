import { phrase, t } from '../../../model/messages/language.ts';
import { countedText, durationText, isoTime } from '../../../model/text.ts';
import { minuteMs } from '../../../model/time.ts';
import type { HistoryReplayView, ReplayedIncident, UnmatchedPage } from '../../../views/history-replay.ts';
import { tableText } from '../../table.ts';

/**
 * Formats a replay for the terminal: a summary, each incident with how much earlier than the first alert it was
 * detected, false alarms, and what the replay could not see.
 */
export function replayResultText(view: HistoryReplayView): string {
  const { incidents, needlessPages, unseenPages } = view;
  const withStatus = (which: ReplayedIncident['standing']) => incidents.filter((one) => one.standing === which);
  const real = [...withStatus('borne-out'), ...withStatus('unconfirmed')];
  return [
    ...replaySummaryLines(view),
    ...section(t`Incidents, by downtime`, real.length === 0 ? [] : [incidentTable(real)]),
    ...section(t`False alarms: no alert or outage confirms them`, withStatus('false-alarm').map(wrongLine)),
    ...section(t`Predictions that were still open at the end`, withStatus('warning').map(wrongLine)),
    ...section(t`Recorded without a notification`, withStatus('note').map(wrongLine)),
    ...section(t`Pages for which no fault was measured`, needlessPages.map(pageLine)),
    ...section(t`Not visible in this replay`, [...unseenPages.map(pageLine), ...replayBlindSpots(view)]),
  ].join('\n');
}

/** Summarizes a replay in a few sentences, for both the terminal and the HTML report. */
export function replaySummaryLines({ fromMs, toMs, summary, watched, endedBecause }: HistoryReplayView): string[] {
  const { incidents, falseAlarms, sooner, medianLeadMs, downMs, downAfterPlanMs, pages } = summary;
  const real = incidents - falseAlarms;
  const lead = medianLeadMs === null ? '' : t`, with a median lead of ${formatWholeMinutes(medianLeadMs)}`;
  const found = t`In ${durationText(toMs - fromMs)} it would have reported ${countedText(real, 'incident')}, ${sooner} before any alert fired${lead}.`;
  const down = t`Instances were down for ${durationText(downMs)} in total; for ${durationText(downAfterPlanMs)} of that, the agent had a remediation to propose.`;
  const wrong = t`${countedText(falseAlarms, 'false alarm')}, compared with ${countedText(pages, 'page')} that the on-call received.`;
  const analyzed = t`It analyzed ${watched.series} series of ${countedText(watched.nodes, 'node')} and ${countedText(watched.instances, 'instance')}, and changed nothing.`;
  const partial =
    endedBecause === null ? [] : [t`Partial replay: it stopped at ${isoTime(toMs)} because ${endedBecause}.`];
  return [...partial, found, ...(downMs === 0 ? [] : [down]), wrong, analyzed];
}

/** Lists what the stored history cannot show: gaps, short faults, logs and changes. */
export function replayBlindSpots({ stepMs, gaps, problems, isRecording }: HistoryReplayView): string[] {
  if (isRecording)
    return [
      ...problems,
      t`What the agent had learned before the recording, and what another action would have changed.`,
    ];
  const missing = gaps.map(
    ([fromMs, toMs]) => t`${isoTime(fromMs)}: nothing was recorded for ${durationText(toMs - fromMs)}`,
  );
  const short = t`Faults shorter than ${durationText(stepMs)}, log content, and who changed what.`;
  return [...missing.slice(0, 10), ...problems, short];
}

/** Rounds to whole minutes, the resolution of a replay. */
export function formatWholeMinutes(ms: number): string {
  return ms < minuteMs ? t`less than a minute` : durationText(minuteMs * Math.round(ms / minuteMs));
}

/** Formats when the first alert fired relative to the agent's detection, such as "3 min later". */
export function alertDelayAfterDetectionText({ leadMs }: Pick<ReplayedIncident, 'leadMs'>): string {
  if (leadMs === null) return t`no alert`;
  return leadMs >= 0 ? t`${formatWholeMinutes(leadMs)} later` : t`${formatWholeMinutes(-leadMs)} sooner`;
}

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : ['', title, ...lines];

function incidentTable(incidents: readonly ReplayedIncident[]): string {
  const rows = incidents.map((one) => [
    isoTime(one.openedAtMs).slice(0, 16),
    one.title,
    one.proposal?.does ?? t`To page the on-call`,
    alertDelayAfterDetectionText(one),
    one.downMs === 0 ? '-' : durationText(one.downMs),
  ]);
  return tableText(
    [
      phrase('detected at'),
      phrase('diagnosis'),
      phrase('it would have proposed'),
      phrase('the on-call was alerted'),
      phrase('down'),
    ],
    rows,
  );
}

const wrongLine = ({ openedAtMs, title, resolvedAtMs }: ReplayedIncident): string =>
  `  ${isoTime(openedAtMs).slice(0, 16)} ${title}${resolvedAtMs === null ? '' : t`, resolved after ${durationText(resolvedAtMs - openedAtMs)}`}`;

const pageLine = ({ name, entity, fromMs, toMs }: UnmatchedPage): string =>
  t`  ${isoTime(fromMs).slice(0, 16)} ${name}${entity === null ? '' : t` of ${entity}`}, for ${durationText(toMs - fromMs)}`;
