import type { types } from '@slack/bolt';
import { isExactText, type ShownWrittenLine, writtenLineMarks } from '../../model/plans/written-line.ts';
import { type ChatForm, type ChatMessage, type ChatTextSegments, clipText, messagePlainText } from '../message.ts';
import { writtenRuns } from '../written-message.ts';

/*
 * Renders messages as Slack Block Kit. All text goes into `plain_text` and `rich_text` elements, which Slack shows
 * literally. Telemetry, names and log lines therefore cannot become mentions, links or markup. Limits:
 * https://docs.slack.dev/reference/block-kit/blocks
 */

/** Slack's limit for a header block. */
const titleMax = 150;
/** Maximum length of a field's value. It keeps even a message with every field under 6,000 characters. */
const valueMax = 300;
const longTitleMax = 2_000;
const factsMax = 17;
const linesMax = 12;
const listsMax = 4_000;
const fallbackMax = 3_000;
/** `chat.update` refuses a longer text, and a Korean syllable takes three bytes. */
const fallbackBytesMax = 4_000;
/** Slack's limit for a modal's title. */
const modalTitleMax = 24;

/** Prefix of the bot's action ids, by which it recognizes its own buttons. */
export const slackActionPrefix = 'homeostat.';
export const slackFormCallbackId = 'homeostat-answer';

export interface SlackMessage {
  readonly text: string;
  readonly blocks: types.KnownBlock[];
}

/** A message as at most six blocks, with its plain text for notifications and screen readers. */
export function renderSlackMessage(message: ChatMessage): SlackMessage {
  const { title, facts, lists = [] } = message;
  const isCard = facts.length > 0 || lists.length > 0;
  // A reply of one sentence is no heading.
  const fits = title.length <= titleMax && (isCard || message.lines.length > 0);
  // Slack limits header length. A longer title is shown as body text too, or only as body text if the message has no
  // fields or lists.
  const blocks: types.KnownBlock[] = fits || isCard ? [{ type: 'header', text: plain(title, titleMax) }] : [];
  if (!fits) blocks.push(linesBlock([title], isCard ? 2 * valueMax : longTitleMax));
  if (facts.length > 0 || message.link || message.written) blocks.push(factsBlock(message));
  if (message.lists?.length) blocks.push(listsBlock(message.lists));
  const lines = message.lines.slice(0, linesMax);
  if (lines.length > 0) blocks.push(linesBlock(lines, isCard ? valueMax : lineMaxOf(lines)));
  if (message.buttons.length > 0) blocks.push(buttonsBlock(message));
  // A notification cuts this text, so it has none of what the model wrote.
  return { text: fallbackText(messagePlainText({ ...message, written: [] })), blocks };
}

function fallbackText(text: string, lengthMax = fallbackMax): string {
  const escaped = escapeMarkup(clipText(text, lengthMax));
  return Buffer.byteLength(escaped) <= fallbackBytesMax ? escaped : fallbackText(text, lengthMax - 100);
}

/**
 * Renders a form as a Slack modal. Its `private_metadata` holds only the opaque token that identifies the button's
 * action.
 */
export function renderSlackForm(form: ChatForm): types.ModalView {
  const inputs = form.inputs.map(
    ({ id, label, optional }): types.InputBlock => ({
      type: 'input',
      block_id: id,
      label: plain(label, titleMax),
      optional,
      element: { type: 'plain_text_input', action_id: id, max_length: 200 },
    }),
  );
  return {
    type: 'modal',
    callback_id: slackFormCallbackId,
    private_metadata: form.token,
    title: plain(form.title, modalTitleMax),
    submit: plain(form.submitLabel, modalTitleMax),
    close: plain(form.closeLabel, modalTitleMax),
    blocks: [factsBlock(form), ...inputs],
  };
}

function factsBlock({
  facts,
  diff,
  chart,
  link,
  written = [],
}: Pick<ChatMessage, 'written' | 'facts' | 'diff' | 'chart' | 'link'>): types.RichTextBlock {
  const elements: types.RichTextBlock['elements'] = facts.slice(0, factsMax).map(({ label, value }) => ({
    type: 'rich_text_section',
    elements: [{ type: 'text', text: `${label}  `, style: { bold: true } }, ...segmentElements(value), newline],
  }));
  elements.unshift(...writtenRuns(written).map(writtenElement));
  if (diff) elements.push({ type: 'rich_text_preformatted', elements: [{ type: 'text', text: diff.join('\n') }] });
  if (chart) elements.push({ type: 'rich_text_preformatted', elements: [{ type: 'text', text: chart }] });
  if (link) elements.push({ type: 'rich_text_section', elements: [{ type: 'link', url: link.url, text: link.label }] });
  return { type: 'rich_text', elements };
}

function writtenElement(line: ShownWrittenLine): types.RichTextBlock['elements'][number] {
  const { kind, text } = line;
  if (isExactText(line)) return { type: 'rich_text_preformatted', elements: [{ type: 'text', text }] };
  if (kind === 'claim') return { type: 'rich_text_quote', elements: [{ type: 'text', text }] };
  const style = kind === 'heading' && { style: { bold: true } };
  return {
    type: 'rich_text_section',
    elements: [{ type: 'text', text: writtenLineMarks[kind] + text, ...style }, newline],
  };
}

const newline = { type: 'text' as const, text: '\n' };

/**
 * Renders the lists within the size limit. The longest lists lose items first, so that the last list (the next steps)
 * always fits. Omitted items are shown as a count.
 */
function listsBlock(lists: NonNullable<ChatMessage['lists']>, itemsMax = linesMax): types.RichTextBlock {
  const texts = lists.map(({ items }) => {
    const shown = items.slice(0, itemsMax).map((item) => `• ${clipText(item, 2 * valueMax)}\n`);
    return shown.join('') + (items.length > itemsMax ? `… +${items.length - itemsMax}\n` : '');
  });
  if (texts.join('').length > listsMax && itemsMax > 1) return listsBlock(lists, itemsMax - 1);
  return {
    type: 'rich_text',
    elements: lists.map(({ heading }, index) => ({
      type: 'rich_text_section',
      elements: [
        { type: 'text', text: `${heading}\n`, style: { bold: true } },
        { type: 'text', text: texts[index]! },
      ],
    })),
  };
}

/** The line length to truncate to, so that all lines together fit. Only the longest lines are affected. */
function lineMaxOf(lines: readonly string[], lineMax = linesMax * valueMax): number {
  const length = lines.reduce((sum, line) => sum + Math.min(line.length, lineMax), 0);
  return length > linesMax * valueMax ? lineMaxOf(lines, lineMax - 50) : lineMax;
}

function linesBlock(lines: readonly string[], lineMax: number): types.RichTextBlock {
  return {
    type: 'rich_text',
    elements: lines.map((line) => ({
      type: 'rich_text_section',
      elements: [{ type: 'text', text: `${clipText(line, lineMax)}\n` }],
    })),
  };
}

type Element = { type: 'text'; text: string } | { type: 'user'; user_id: string };

/** Slack users become mentions; users of other front ends stay plain text. */
function segmentElements(segments: ChatTextSegments): Element[] {
  let left = valueMax;
  return segments.flatMap((segment): Element[] => {
    const text = clipText(typeof segment === 'string' ? segment : (segment.name ?? segment.person), left);
    left -= text.length;
    const userId = typeof segment === 'string' ? undefined : /^slack:([UW][A-Z0-9]+)$/.exec(segment.person)?.[1];
    if (userId !== undefined) return [{ type: 'user', user_id: userId }];
    return text === '' ? [] : [{ type: 'text', text }];
  });
}

function buttonsBlock({ buttons }: ChatMessage): types.ActionsBlock {
  return {
    type: 'actions',
    elements: buttons.map(({ verb: kind, label, style, token }, index) => ({
      type: 'button',
      // Slack requires unique action ids within a block, so a repeated button kind gets its index as a suffix.
      action_id: `${slackActionPrefix}${kind}${buttons.findIndex((one) => one.verb === kind) < index ? `.${index}` : ''}`,
      text: plain(label, 75),
      value: token,
      ...(style === 'plain' ? {} : { style }),
    })),
  };
}

function plain(text: string, lengthMax: number) {
  return { type: 'plain_text' as const, text: clipText(text, lengthMax), emoji: false };
}

/**
 * Escapes the three control characters of Slack's markup (https://docs.slack.dev/messaging/formatting-message-text).
 */
function escapeMarkup(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
