import { t } from '../model/messages/language.ts';
import type { Plan } from '../model/plan.ts';
import { isWrittenPlan } from '../model/plans/written-steps.ts';
import { escapeForDisplay } from '../model/text.ts';
import { sparkline } from '../views/approval-card/text.ts';
import type { Briefing } from '../views/briefing.ts';
import { commandReplyText } from '../views/commands/reply.ts';
import type { FaultSummaryRow, FaultSummaryView } from '../views/fault-summary.ts';
import type { NextStep, SituationChart } from '../views/situation/types.ts';
import { typedCommand } from '../views/usable-commands.ts';
import type { ChatButton, ChatMessage, ChatMessageField } from './message.ts';
import { clipText } from './message.ts';
import type { ChatButtonAction } from './store.ts';

export interface CardOptions {
  /** Absent where there are no buttons. */
  readonly tokenOf?: (action: ChatButtonAction) => string;
  /** The web UI's address, as the readers reach it. */
  readonly pageUrl?: string | undefined;
}

export const levelIcons = { critical: '🔴', warning: '🟠', ok: '🟢', unknown: '⚪' } as const;

type Optional = string | false | null | undefined;

export const dotted = (...parts: Optional[]): string => parts.filter(Boolean).join(' · ');

/** One labelled line; none if there is nothing to say. */
export function fact(label: string, ...parts: Optional[]): ChatMessageField[] {
  const text = dotted(...parts);
  return text === '' ? [] : [{ label, value: [escapeForDisplay(text)] }];
}

/** Slack's renderer cuts a longer value. */
export const valueCharsMax = 300;

/** The rows of a briefing, without its steps. They are cut, so that long telemetry cannot push a plan's cautions out. */
export function briefingFacts({ rows }: Briefing): ChatMessageField[] {
  return rows.flatMap(({ key, label, lines }) => {
    const typed = (text: string) => (key === 'changed' ? commandReplyText(text, 'chat') : text);
    const texts = lines.flatMap(({ kind, text }) => (kind === 'command' ? [] : typed(text)));
    return fact(label, clipText(dotted(...texts), valueCharsMax));
  });
}

/**
 * The rows of a fault's summary that have these keys. Long telemetry is cut, so that it cannot push the rest out, but each
 * danger has a field of its own.
 */
export function summaryFacts({ rows }: FaultSummaryView, keys: readonly FaultSummaryRow['key'][]): ChatMessageField[] {
  return rows.flatMap(({ key, label, lines }) => {
    if (!keys.includes(key)) return [];
    if (key === 'danger') return lines.flatMap((line) => fact(label, line));
    const typed = lines.map((line) => (key === 'next' ? commandReplyText(line, 'chat') : line).trim());
    return fact(label, clipText(dotted(...typed), valueCharsMax));
  });
}

/** An engine's own commands. One that would be cut is left out, because it would be unsafe to paste. */
export function shellCommandsOf({ rows, steps }: Briefing): string[] {
  return [
    ...rows.flatMap(({ lines }) => lines.flatMap(({ kind, text }) => (kind === 'command' ? text : []))),
    ...steps.flatMap(({ commands }) => commands.flatMap(({ kind, cli }) => (kind === 'shell' ? cli : []))),
  ].filter(({ length }) => length <= valueCharsMax);
}

export const stepTitle = ({ title, helps }: Pick<NextStep, 'title' | 'helps'>): string =>
  helps ? `${title} (${helps})` : title;

/** The commands that would work now, as they are typed in chat. */
export function typedOffers({ commands }: Pick<NextStep, 'commands'>): string {
  return commands
    .filter(({ kind }) => kind !== 'show' && kind !== 'shell')
    .map(({ cli }) => typedCommand(cli, 'chat') ?? cli)
    .join(' | ');
}

/** The chart is text, since an image would need the right to upload files or a public URL. */
export function chartAndLink(
  chart: SituationChart | null | undefined,
  { pageUrl }: CardOptions,
  path: string,
): Pick<ChatMessage, 'chart' | 'link'> {
  return {
    ...(chart && chart.measured.length > 1 && { chart: escapeForDisplay(sparkline(chart), 200) }),
    ...(pageUrl && { link: { label: t`Open in the web UI`, url: new URL(path, pageUrl).href } }),
  };
}

/** @param showsText whether the message has all that the model wrote; without that, a written plan can only be rejected */
export function answerButtons(plan: Plan, { tokenOf }: CardOptions, isNamed: boolean, showsText = false): ChatButton[] {
  if (tokenOf === undefined) return [];
  const { incidentId, decisionId, planHash } = plan;
  const which = isWrittenPlan(plan) ? ` ${decisionId} (${planHash.slice(0, 6)})` : isNamed ? ` ${decisionId}` : '';
  const about = { incidentId, decisionId, planHash };
  const buttons: ChatButton[] = [
    {
      verb: 'approve',
      label: `${t`Approve`}${which}...`,
      style: 'primary',
      token: tokenOf({ verb: 'approve', ...about }),
    },
    { verb: 'deny', label: `${t`Reject`}${which}...`, style: 'danger', token: tokenOf({ verb: 'deny', ...about }) },
  ];
  return isWrittenPlan(plan) && !showsText ? buttons.slice(1) : buttons;
}
