import { median } from '../../agent/analyze/detectors/statistics.ts';
import { type HostSecurityUpdateHistory, hostRetiredAfterMs } from '../../agent/knowledge/exposure.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import { phrase, t, term } from '../../model/messages/language.ts';
import type { OpenUpdate } from '../../model/patching/exposure.ts';
import { type PatchUrgency, patchUrgencies } from '../../model/patching/patch.ts';
import { sum } from '../../model/statistics.ts';
import { countedText, durationText } from '../../model/text.ts';
import { dayMs, minuteMs } from '../../model/time.ts';
import type { AnswerRow } from '../answers/answer-parts.ts';

const updatesMax = 5;

const ageText = (ms: number) => durationText(Math.max(1, Math.round(ms / minuteMs)) * minuteMs);
const urgencyText = (urgency: PatchUrgency) =>
  urgency === 'critical' ? t`known to be exploited` : urgency === 'none' ? t`not rated` : t`urgency ${term(urgency)}`;

/** Summarizes open security updates and how long patching took, from the journal. Empty if no host reports packages. */
export function securityExposureSummary(
  { exposure, rollouts }: Knowledge,
  fromMs: number,
  nowMs: number,
): { answer: string; parts: Record<string, AnswerRow[]> } {
  const hosts = [...exposure.values()].filter(({ last }) => last.atMs + hostRetiredAfterMs > fromMs);
  if (hosts.length === 0) return { answer: '', parts: {} };
  const current = hosts.filter(({ last }) => nowMs - last.atMs < hostRetiredAfterMs);
  const exploited = current.filter(({ last }) => last.updates.some(({ urgency }) => urgency === 'critical')).length;
  const ended = [...rollouts.values()].filter(
    ({ state, endedAtMs }) => state !== 'superseded' && (endedAtMs ?? 0) > fromMs,
  );
  const outcomes = [...Map.groupBy(ended, ({ state }) => state)].map(([state, all]) => `${term(state)} ${all.length}`);
  return {
    answer: exploited === 0 ? '' : t` An exploited vulnerability is open on ${countedText(exploited, 'host')}.`,
    parts: {
      [phrase('Pending security updates')]: pendingRows(current, nowMs),
      [phrase('Exposure and patch age')]: [
        hostDaysRow([...exposure.values()], fromMs, nowMs),
        ...ageRows(hosts, fromMs),
        ...(ended.length === 0
          ? []
          : [{ lead: t`Rollouts`, text: outcomes.join(', '), evidence: ended.map(({ id }) => id) }]),
      ],
    },
  };
}

function pendingRows(hosts: readonly HostSecurityUpdateHistory[], nowMs: number): AnswerRow[] {
  const rank = ({ urgency }: OpenUpdate) => patchUrgencies.indexOf(urgency);
  const open = hosts
    .flatMap(({ last }) => last.updates)
    .sort((a, b) => rank(b) - rank(a) || a.firstSeenAtMs - b.firstSeenAtMs);
  const byPackage = [...Map.groupBy(open, (one) => one.package).values()];
  const counts = [...Map.groupBy(byPackage, ([worst]) => worst!.urgency)].map(
    ([urgency, all]) => `${urgencyText(urgency)}: ${all.length}`,
  );
  const exposed = hosts.filter(({ last }) => last.updates.length > 0).length;
  const notReporting = hosts.filter(({ last }) => nowMs - last.atMs > 2 * dayMs).map(({ last }) => last.nodeId);
  return [
    open.length === 0
      ? { text: t`None on ${countedText(hosts.length, 'host')}.` }
      : {
          lead: t`On ${exposed} of ${hosts.length} hosts`,
          text: `${counts.join('; ')}.`,
          command: 'homeostat patch ls',
        },
    ...byPackage.slice(0, updatesMax).map((all) => updateRow(all, nowMs)),
    ...(notReporting.length === 0
      ? []
      : [
          {
            text: t`Not reporting; their last known state is used: ${countedText(notReporting.length, 'host')}.`,
            evidence: notReporting.slice(0, updatesMax),
          },
        ]),
  ];
}

/**
 * The report row for one pending security update.
 * @param all the update's entry for each host that needs it, most urgent first
 */
function updateRow(all: readonly OpenUpdate[], nowMs: number): AnswerRow {
  const { package: name, urgency, cves } = all[0]!;
  const age = ageText(nowMs - Math.min(...all.map(({ firstSeenAtMs }) => firstSeenAtMs)));
  const [held, installed] = [all.filter((one) => one.held).length, all.filter((one) => one.isInstalled).length];
  const text = [
    t`${urgencyText(urgency)}; open for ${age} on ${countedText(all.length, 'host')}`,
    ...(held === 0 ? [] : [t`held on ${held}`]),
    ...(installed === 0 ? [] : [t`installed but waiting for a restart on ${installed}`]),
  ].join('; ');
  return { lead: name, text: `${text}.`, ...(cves.length > 0 && { evidence: cves }) };
}

/** A host-day is one host with at least one open security update for one day. */
function hostDaysRow(hosts: readonly HostSecurityUpdateHistory[], fromMs: number, nowMs: number): AnswerRow {
  const days = (sinceMs: number, untilMs: number, only?: PatchUrgency) => {
    const lengths = hosts.flatMap(({ spans, last }) =>
      spans.map(({ fromMs: beganMs, urgency }, index) => {
        const endMs = Math.min(untilMs, spans[index + 1]?.fromMs ?? last.atMs + hostRetiredAfterMs);
        return urgency === null || urgency !== (only ?? urgency) ? 0 : Math.max(0, endMs - Math.max(sinceMs, beganMs));
      }),
    );
    return (sum(lengths) / dayMs).toFixed(1);
  };
  const now = t`${days(fromMs, nowMs)} host-days with a security update open, ${days(fromMs, nowMs, 'critical')} of them with an exploited one.`;
  const wasWatched = hosts.some(({ spans }) => spans[0]!.fromMs < fromMs);
  const before = wasWatched ? t` The week before: ${days(2 * fromMs - nowMs, fromMs)}.` : '';
  return { lead: t`Exposure`, text: `${now}${before}` };
}

/** Patch age: the time from when an update was first seen until the fix was running on a host. */
function ageRows(hosts: readonly HostSecurityUpdateHistory[], fromMs: number): AnswerRow[] {
  const closed = hosts.flatMap((host) => host.closed).filter(({ atMs }) => atMs > fromMs);
  return patchUrgencies.toReversed().flatMap((urgency) => {
    const ages = closed.filter((one) => one.urgency === urgency).map(({ atMs, firstSeenAtMs }) => atMs - firstSeenAtMs);
    if (ages.length === 0) return [];
    const longestMs = ages.reduce((a, b) => Math.max(a, b));
    return {
      lead: t`Patch age, ${urgencyText(urgency)}`,
      text: t`median ${ageText(median(ages))}, longest ${ageText(longestMs)}, over ${countedText(ages.length, 'installation')}.`,
    };
  });
}
