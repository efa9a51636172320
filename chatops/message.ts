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

export type ButtonKind = 'approve' | 'deny' | 'details' | 'own' | 'stop-after-step';

export interface ChatButton {
  readonly verb: ButtonKind;
  readonly label: string;
  readonly style: 'plain' | 'primary' | 'danger';
  /** An opaque token that the store maps to the button's action. At most 40 bytes. */
  readonly token: string;
}

export interface ChatMessage {
  readonly title: string;
  readonly facts: readonly ChatMessageField[];
  /** The lines of a patch's diff. A renderer never cuts them. */
  readonly diff?: readonly string[];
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

/** Renders a message as plain text, the fallback on every platform. */
export function messagePlainText(message: ChatMessage): string {
  const buttons = message.buttons.map((button) => `[ ${button.label} ]`).join(' ');
  const facts = message.facts.map(({ label, value }) => `${label.padEnd(8)} ${segmentsText(value)}`);
  const lists = (message.lists ?? []).flatMap(({ heading, items }) => [heading, ...items.map((item) => `• ${item}`)]);
  return [message.title, ...facts, ...(message.diff ?? []), ...lists, ...message.lines, buttons]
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
