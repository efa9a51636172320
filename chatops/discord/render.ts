import { clip, type Fact, type Form, type Message, type Words } from '../message.ts';

/* Limits and numbers of components: https://discord.com/developers/docs/components/reference */

const component = { row: 1, button: 2, input: 4, text: 10, label: 18 } as const;
const styles = { primary: 1, plain: 2, danger: 4 } as const;
const titleMax = 256;
const bodyMax = 4_000;
const formTitleMax = 45;
const rowButtonsMax = 5;

/** One embed with its buttons. Nobody is notified but whom the message calls. */
export function renderMessage({ title, facts, lists = [], lines, buttons, calls }: Message) {
  const users = [calls].flatMap((person) => userOf(person) ?? []);
  const description = fitted([
    ...(literal(title).length > titleMax ? [literal(title)] : []),
    ...facts.map(factLine),
    ...lists.flatMap(({ heading, items }) => [`**${literal(heading)}**`, ...items.map((item) => `• ${literal(item)}`)]),
    ...lines.map(literal),
  ]);
  const row = buttons.map(({ verb, label, style, token }) => ({
    type: component.button,
    style: styles[style],
    label,
    custom_id: `${verb}:${token}`,
  }));
  return {
    content: users.map((id) => `<@${id}>`).join(' '),
    embeds: [{ title: clip(literal(title), titleMax), ...(description !== '' && { description }) }],
    components: Array.from({ length: Math.ceil(row.length / rowButtonsMax) }, (_, index) => ({
      type: component.row,
      components: row.slice(index * rowButtonsMax, (index + 1) * rowButtonsMax),
    })),
    allowed_mentions: { parse: [], users },
  };
}

export function renderForm({ token, title, facts, inputs }: Form) {
  return {
    custom_id: token,
    title: clip(title, formTitleMax),
    components: [
      { type: component.text, content: fitted(facts.map(factLine)) },
      ...inputs.map(({ id, label, optional }) => ({
        type: component.label,
        label,
        component: { type: component.input, custom_id: id, style: 1, required: !optional, max_length: 200 },
      })),
    ],
  };
}

/** The longest lines give way, so that the last, which tell what to do, are there. */
function fitted(lines: readonly string[], lineMax = 800): string {
  const text = lines.map((line) => clip(line, lineMax)).join('\n');
  return text.length > bodyMax && lineMax > 40 ? fitted(lines, lineMax - 40) : clip(text, bodyMax);
}

function factLine({ label, value }: Fact): string {
  return `**${literal(label)}**  ${value.map(wordText).join('')}`;
}

function wordText(word: Words[number]): string {
  if (typeof word === 'string') return literal(word);
  const id = userOf(word.person);
  return id === undefined ? literal(word.name ?? word.person) : `<@${id}>`;
}

const userOf = (person = '') => /^discord:(\d+)$/.exec(person)?.[1];

/** Discord has no plain text: all that could begin markup, a mention or a link gets a backslash. */
function literal(text: string): string {
  return text.replace(/[\\*_~`|<>[\]#@]|:(?=\/)|^-/g, '\\$&');
}
