import { isExactText, type ShownWrittenLine, writtenLineMarks } from '../../model/plans/written-line.ts';
import { type ChatForm, type ChatMessage, type ChatMessageField, type ChatTextSegments, clipText } from '../message.ts';
import { writtenRuns } from '../written-message.ts';

/* Limits and numbers of components: https://discord.com/developers/docs/components/reference */

const component = { row: 1, button: 2, input: 4, text: 10, label: 18 } as const;
const styles = { primary: 1, plain: 2, danger: 4 } as const;
const titleMax = 256;
const bodyMax = 4_000;
const formTitleMax = 45;
const rowButtonsMax = 5;

/** Renders a message as one embed with its buttons. Only the user that the message explicitly mentions is notified. */
export function renderDiscordMessage({
  title,
  facts,
  written,
  diff,
  chart,
  link,
  lists = [],
  lines,
  buttons,
  calls,
}: ChatMessage) {
  const users = [calls].flatMap((identity) => userOf(identity) ?? []);
  const description = withDiff({ written, diff }, [
    ...(escapeMarkup(title).length > titleMax ? [escapeMarkup(title)] : []),
    ...facts.map(factLine),
    ...(chart ? [escapeMarkup(chart)] : []),
    ...lists.flatMap(({ heading, items }) => [
      `**${escapeMarkup(heading)}**`,
      ...items.map((item) => `• ${escapeMarkup(item)}`),
    ]),
    ...lines.map(escapeMarkup),
  ]);
  const row = buttons.map(({ verb, label, style, token }) => ({
    type: component.button,
    style: styles[style],
    label,
    custom_id: `${verb}:${token}`,
  }));
  return {
    content: users.map((id) => `<@${id}>`).join(' '),
    embeds: [
      {
        title: clipText(escapeMarkup(title), titleMax),
        ...(link && { url: link.url }),
        ...(description !== '' && { description }),
      },
    ],
    components: Array.from({ length: Math.ceil(row.length / rowButtonsMax) }, (_, index) => ({
      type: component.row,
      components: row.slice(index * rowButtonsMax, (index + 1) * rowButtonsMax),
    })),
    allowed_mentions: { parse: [], users },
  };
}

export function renderDiscordForm({ token, title, facts, written, diff, inputs }: ChatForm) {
  return {
    custom_id: token,
    title: clipText(title, formTitleMax),
    components: [
      { type: component.text, content: withDiff({ written, diff }, facts.map(factLine)) },
      ...inputs.map(({ id, label, optional }) => ({
        type: component.label,
        label,
        component: { type: component.input, custom_id: id, style: 1, required: !optional, max_length: 200 },
      })),
    ],
  };
}

function writtenText(line: ShownWrittenLine): string {
  const { kind, text } = line;
  if (isExactText(line)) return `\`\`\`\n${text}\n\`\`\``;
  return kind === 'heading' ? `**${escapeMarkup(text)}**` : writtenLineMarks[kind] + escapeMarkup(text);
}

interface UncutParts {
  readonly written: ChatMessage['written'];
  readonly diff: ChatMessage['diff'];
}

/** What the model wrote and the diff come first and whole; the other lines share the rest. */
function withDiff({ written = [], diff = [] }: UncutParts, lines: readonly string[]): string {
  const head = [...writtenRuns(written).map(writtenText), ...diff.map(escapeMarkup)]
    .map((line) => `${line}\n`)
    .join('');
  return head + fitted(lines, bodyMax - head.length);
}

/**
 * Joins the lines within Discord's size limit. It shortens the longest lines first, so that the instructions at the end
 * are not cut off.
 */
function fitted(lines: readonly string[], textMax: number, lineMax = 800): string {
  const text = lines.map((line) => clipText(line, lineMax)).join('\n');
  return text.length > textMax && lineMax > 40 ? fitted(lines, textMax, lineMax - 40) : clipText(text, textMax);
}

function factLine({ label, value }: ChatMessageField): string {
  return `**${escapeMarkup(label)}**  ${value.map(segmentText).join('')}`;
}

function segmentText(segment: ChatTextSegments[number]): string {
  if (typeof segment === 'string') return escapeMarkup(segment);
  const id = userOf(segment.person);
  return id === undefined ? escapeMarkup(segment.name ?? segment.person) : `<@${id}>`;
}

const userOf = (identity = '') => /^discord:(\d+)$/.exec(identity)?.[1];

/** Discord has no plain-text mode, so escape everything that could start markup, a mention or a link. */
function escapeMarkup(text: string): string {
  return text.replace(/[\\*_~`|<>[\]#@]|:(?=\/)|^-/g, '\\$&');
}
