import { type FeedbackLabel, feedbackButtonTexts } from '../../incidents/feedback-labels.ts';
import { dateText } from '../../text.ts';
import { t, term, translated } from '../language.ts';
import { formatMetricValue, formatRoundedDuration } from './numbers.ts';

type About = { incident: string };

const effectsShown = 3;

export const feedbackMessages = {
  'feedback-given': ({ person, says, why }: { person: string; says: FeedbackLabel; why: string }) =>
    t`feedback of ${person}: ${translated(feedbackButtonTexts[says])}` + (why === '' ? '' : ` (${why})`),
  'feedback-taken': (it: About & { says: FeedbackLabel; effects: readonly string[]; untilMs: number }) => {
    const noted = t`${it.incident} is marked as "${translated(feedbackButtonTexts[it.says])}".`;
    if (it.effects.length === 0)
      return it.says === 'right' ? noted : `${noted} ${t`The same signals will still open an incident.`}`;
    const more = it.effects.length - effectsShown;
    const effects = [
      ...it.effects.slice(0, effectsShown),
      ...(more > 0 ? [t`${more} more; see \`homeostat feedback ls\``] : []),
    ];
    return `${noted} ${t`This feedback applies until ${dateText(it.untilMs)}, but never hides an outage. Its effects: ${effects.join('; ')}`}`;
  },
  'feedback-undone': ({ incident }: About) => t`the feedback on ${incident} is withdrawn`,
  'feedback-none': ({ incident }: About) => t`there is no feedback on ${incident}`,
  'no-such-incident': ({ incident }: About) => t`there is no incident ${incident}`,
  'nothing-detected': ({ incident }: About) => t`${incident} was not opened by a detector, so it takes no feedback`,
  'no-cause-named': ({ incident }: About) => t`no cause is named for ${incident}`,
  'beyond-doubt': ({ incident, what, why }: About & { what: string; why: string }) =>
    t`${incident} stays open, because feedback cannot suppress this kind of signal: ${what}: ${why}`,
  'shape-excused': ({
    series,
    unit,
    value,
    forMs,
  }: {
    series: string;
    unit: string;
    value: number;
    forMs: number | null;
  }) => {
    const bounds = [
      unit !== '' && t`values up to ${formatMetricValue(value, unit)}`,
      forMs !== null && t`${formatRoundedDuration(forMs)} at a time`,
    ].filter(Boolean);
    return bounds.length === 0 ? t`${series} opens no incident` : t`${series} opens no incident (${bounds.join(', ')})`;
  },
  'cause-set-aside': ({ cause, of }: { cause: string; of: string }) =>
    t`${term(cause)} of ${of} is ruled out as the cause`,
  'cause-denied': (it: About & { person: string; cause: string; of: string; instead: string | null }) =>
    it.instead === null
      ? t`${it.person} said that ${it.incident} was not ${term(it.cause)} of ${it.of}`
      : t`${it.person} said that ${it.incident} was not ${term(it.cause)} of ${it.of}, but ${term(it.instead)}`,
};
