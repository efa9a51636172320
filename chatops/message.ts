import type { ShownWrittenLine } from '../model/plans/written-line.ts';
import { hanging, padToWidth } from '../views/plain-text.ts';
import { writtenTerminalLines } from '../views/written-text.ts';

/*
 * The platform-independent model of the bot's messages. Each platform renders it in its own format or as plain text.
 * Texts are literal: a renderer must never turn them into mentions, links or markup.
 */

/** Text made of plain strings and references to users, such as `slack:U012AB`. */
export type ChatTextSegments = readonly (string | { readonly person: string; readonly name?: string | null })[];

export interface ChatMessageField {
  readonly label: string;
  readonly value: ChatTextSegments;
}

export type ButtonKind = 'approve' | 'deny' | 'details' | 'keep' | 'offer-again' | 'own' | 'stop-after-step';

export interface ChatButton {
  readonly verb: ButtonKind | 'confirm' | 'cancel';
  readonly label: string;
  readonly style: 'plain' | 'primary' | 'danger';
  /** An opaque token that the store maps to the button's action. At most 40 bytes. */
  readonly token: string;
}

export interface ChatMessage {
  readonly title: string;
  /** What the model wrote, with its facts and warnings. A renderer shows it first, and never cuts it. */
  readonly written?: readonly ShownWrittenLine[];
  readonly facts: readonly ChatMessageField[];
  /** The lines of a patch's diff. A renderer never cuts them. */
  readonly diff?: readonly string[];
  /** One line of block characters, with its caption. */
  readonly chart?: string;
  /** The URL comes from the configuration, never from telemetry. */
  readonly link?: { readonly label: string; readonly url: string };
  readonly lists?: readonly { readonly heading: string; readonly items: readonly string[] }[];
  /** Further lines, one paragraph each. */
  readonly lines: readonly string[];
  readonly buttons: readonly ChatButton[];
  /** Id of a user whom this message must notify with an @-mention. The user must also appear in `facts`. */
  readonly calls?: string;
}

/** A form that confirms an approval or rejection. */
export interface ChatForm {
  readonly token: string;
  readonly title: string;
  readonly submitLabel: string;
  readonly closeLabel: string;
  /** What the model wrote, with its facts and warnings. A renderer shows it first, and never cuts it. */
  readonly written?: readonly ShownWrittenLine[];
  readonly facts: readonly ChatMessageField[];
  /** The lines of a patch's diff. A renderer never cuts them. */
  readonly diff?: readonly string[];
  readonly inputs: readonly {
    readonly id: 'number' | 'note';
    readonly label: string;
    readonly optional: boolean;
  }[];
}

export function textChatMessage(title: string, lines: readonly string[] = []): ChatMessage {
  return { title, facts: [], lines, buttons: [] };
}

/** Names the cluster in the last line, as an incident's card does. */
export const signedByCluster = (message: ChatMessage, clusterId: string): ChatMessage =>
  message.lines.at(-1) === clusterId ? message : { ...message, lines: [...message.lines, clusterId] };

/** Renders a message as plain text, the fallback on every platform. */
export function messagePlainText(message: ChatMessage, width = Number.POSITIVE_INFINITY): string {
  const { title, diff = [], chart = '', lines, link } = message;
  const wrapped = (text: string) => hanging('', text, width);
  const buttons = message.buttons.map((button) => `[ ${button.label} ]`).join(' ');
  const labelCells = Math.max(8, ...message.facts.map(({ label }) => label.replace(/[가-힣]/g, '  ').length));
  const facts = message.facts.flatMap(({ label, value }) =>
    hanging(`${padToWidth(label, labelCells)} `, segmentsText(value), width),
  );
  const lists = (message.lists ?? []).flatMap(({ heading, items }) => [
    heading,
    ...items.flatMap((item) => hanging('• ', item, width)),
  ]);
  const written = writtenTerminalLines(message.written ?? [], '', width);
  return [
    ...wrapped(title),
    ...written,
    ...facts,
    ...diff,
    chart,
    ...lists,
    ...lines.flatMap(wrapped),
    link?.url ?? '',
    buttons,
  ]
    .filter((line) => line !== '')
    .join('\n');
}

function segmentsText(segments: ChatTextSegments): string {
  return segments
    .map((segment) => (typeof segment === 'string' ? segment : `@${segment.name ?? segment.person}`))
    .join('');
}

export function clipText(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : `${text.slice(0, Math.max(0, lengthMax - 1))}…`;
}
