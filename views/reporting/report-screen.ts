import { sourceFixOf } from '../../agent/execute/unattended-notice.ts';
import { listedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { outstandingChanges } from '../../agent/knowledge/outstanding.ts';
import type { Incident } from '../../model/incident.ts';
import { t } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { countedText, timeZone } from '../../model/text.ts';
import { hanging, padToWidth } from '../plain-text.ts';
import { sharedNamePrefix, withOwnNames } from '../situation/own-names.ts';
import type { SituationSources } from '../situation/sources.ts';
import { stringWidth } from '../text-width.ts';
import { type FaultLine, faultLineOf, faultLines, isCauseInTitle } from './faults.ts';
import { isLull } from './lull.ts';
import { repairsOf } from './repairs.ts';
import { dayAndTimeText } from './sheet.ts';
import { type TodoItem, todoItems } from './todo.ts';
import { unattendedSince, wouldRunAloneRows } from './unattended.ts';

/** What a report says first. All texts are escaped. */
export interface ReportScreen {
  readonly headline: string;
  readonly faults: readonly FaultLine[];
  readonly todo: readonly TodoItem[];
  /** Counts of what only the whole report lists. */
  readonly notes: readonly string[];
}

/** The incidents that were open at some time since `fromMs`. */
const incidentsSince = ({ knowledge, nowMs }: SituationSources, fromMs: number): Incident[] =>
  listedIncidents(knowledge).filter(({ resolvedAtMs }) => (resolvedAtMs ?? nowMs) >= fromMs);

export function periodReportScreen(sources: SituationSources, fromMs: number): ReportScreen {
  const { knowledge } = sources;
  const incidents = incidentsSince(sources, fromMs);
  const faults = faultLines(sources, incidents);
  const since = `${dayAndTimeText(fromMs)} ${timeZone()}`;
  const [open, repaired] = [faults.filter((one) => one.isOpen), faults.filter((one) => one.isRepairedByAgent)];
  const lulls = incidents.filter((one) => one.resolution !== 'merged' && isLull(knowledge, one));
  const [unattended, wouldRunAlone] = [unattendedSince(knowledge, fromMs), wouldRunAloneRows(knowledge, fromMs)];
  return {
    headline:
      faults.length === 0
        ? t`No fault since ${since}.`
        : t`${countedText(faults.length, 'fault')} since ${since}: ${open.length} open, ${repaired.length} repaired by the agent.`,
    faults,
    todo: [...todoItems(sources, incidents), ...sourceFixes(sources)],
    notes: [
      unattended.length > 0 && countedText(unattended.length, 'unattended change'),
      wouldRunAlone.length > 0 && t`${countedText(wouldRunAlone.length, 'repair')} that would have run alone`,
      lulls.length > 0 && t`${countedText(lulls.length, 'lull')} without harm`,
    ].filter((note) => note !== false),
  };
}

export function incidentReportScreen(sources: SituationSources, incident: Incident): ReportScreen {
  const { knowledge } = sources;
  const { ran, helped } = repairsOf(knowledge, [incident]);
  const repairs =
    ran.length === 0 ? t`No plan has run.` : `${t`Plans that ran`}: ${t`${helped.length} of ${ran.length} helped`}.`;
  return {
    headline: isLull(knowledge, incident) ? t`${incident.id} was a lull without harm, and not a fault.` : repairs,
    faults: [faultLineOf(sources, [incident])],
    todo: [...todoItems(sources, [incident]), ...sourceFixes(sources, incident)],
    notes: [],
  };
}

/** The repairs that the next deploy would take back. */
function sourceFixes({ knowledge }: SituationSources, only?: Incident): TodoItem[] {
  const prefix = sharedNamePrefix({ knowledge });
  return outstandingChanges(knowledge)
    .filter(({ decisionIds }) => only === undefined || decisionIds.some((id) => only.decisionIds.includes(id)))
    .flatMap((change) =>
      sourceFixOf(change).map((why) => ({
        lead: renderForDisplay(withOwnNames(change.spec.target.id, prefix)),
        text: renderForDisplay(why),
        command: `homeostat why ${change.decisionIds.at(-1)}`,
      })),
    );
}

const todoMax = 3;

/** The most that a resolved fault, an open fault and a thing to do may take for each of their texts, in order of preference. */
const lineLimits = [
  [Infinity, Infinity, Infinity],
  [2, 3, 3],
  [1, 2, 2],
  [1, 1, 1],
] as const;

/**
 * Fits a report into a terminal. Texts are cut first, and then the oldest resolved faults are left out. Commands are never
 * cut.
 * @param allCommand the command that prints the whole report
 */
export function reportScreenLines(
  { headline, faults, todo, notes }: ReportScreen,
  { width, height = 24 }: { readonly width: number; readonly height?: number | undefined },
  allCommand: string,
): string[] {
  const byImportance = faults.toSorted(
    (a, b) => +b.isOpen - +a.isOpen || (a.isOpen ? a.severity - b.severity : 0) || b.openedAtMs - a.openedAtMs,
  );
  const layOut = ([ofResolved, ofOpen, ofTodo]: (typeof lineLimits)[number], count: number) => {
    const shown = new Set(byImportance.slice(0, count));
    const hidden = [
      faults.length > count && t`${faults.length - count} more faults`,
      todo.length > todoMax && t`${todo.length - todoMax} more things to do`,
      ...notes,
    ].filter((one) => one !== false);
    const steps = todo
      .slice(0, todoMax)
      .flatMap(({ lead, text, command }) => [...cut('  ', `${lead}: ${text}`, width, ofTodo), `    $ ${command}`]);
    return [
      ...hanging('', headline, width),
      '',
      ...faults
        .filter((one) => shown.has(one))
        .flatMap((one) => faultRows(one, width, one.isOpen ? ofOpen : ofResolved)),
      ...(count > 0 ? [''] : []),
      ...(steps.length === 0 ? [`${t`To do`}: ${t`Nothing.`}`] : [t`To do`, ...steps]),
      ...(hidden.length === 0 ? [] : hanging('', t`Not listed: ${hidden.join(', ')}.`, width)),
      t`The whole report: ${allCommand}`,
    ];
  };
  // The shell's prompt needs the last row.
  const fits = (lines: readonly string[]) => lines.length < height;
  const most = Math.min(faults.length, height);
  const whole = lineLimits
    .values()
    .map((limits) => layOut(limits, most))
    .find(fits);
  if (whole !== undefined) return whole;
  let count = most;
  while (count > 1 && !fits(layOut(lineLimits[3], count))) count--;
  return layOut(lineLimits[3], count);
}

function faultRows(fault: FaultLine, width: number, linesMax: number): string[] {
  const { incidentIds, severity, startMs, title, end, cause, cure } = fault;
  const cells = Math.max(stringWidth(t`Cause`), stringWidth(t`Cure`)) + 2;
  const row = (label: string, text: string) => cut(`  ${padToWidth(label, cells)}`, text, width, linesMax);
  const head = `${incidentIds[0]} SEV${severity} ${dayAndTimeText(startMs)}, ${end}: ${title}`;
  // A cut title loses its end, which is the cause.
  const isSaid = isCauseInTitle(fault) && hanging('', head, width).length <= linesMax;
  return [...cut('', head, width, linesMax), ...(isSaid ? [] : row(t`Cause`, cause)), ...row(t`Cure`, cure)];
}

function cut(prefix: string, text: string, width: number, linesMax: number): string[] {
  const lines = hanging(prefix, text, width);
  if (lines.length <= linesMax) return lines;
  const kept = hanging(prefix, text, width - ' ...'.length).slice(0, linesMax);
  return kept.with(-1, `${kept.at(-1)} ...`);
}
