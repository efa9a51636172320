import type { ListedCommand } from '../../../config/commands/acceptance.ts';
import { type CommandEntry, type CommandKind, isForDrafting } from '../../../config/commands/schema.ts';
import type { CustomParameter } from '../../../model/actions/custom-action.ts';
import { isCommandStep, type RepairStep, stepText } from '../../../model/actions/repair-steps.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { withoutSecrets } from '../../../model/secrets/secret-patterns.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { durationText, escapeForDisplay } from '../../../model/text.ts';
import { hanging, padToWidth } from '../../../views/plain-text.ts';
import { stringWidth } from '../../../views/text-width.ts';
import { writtenEntry } from './commands-file.ts';
import { credentialText } from './credentials.ts';
import type { ReviewItem } from './items.ts';
import { mayDelete, type Repair } from './repair-rules.ts';
import type { Outcome } from './session.ts';

/* Shows an entry whole. Its text is hostile, so no line of it starts at the margin, where the review's own lines do. */

type Row = readonly [label: string, text: string | undefined];

const labelCells = 13;
const whole = (text: string): string => escapeForDisplay(text, Number.POSITIVE_INFINITY);

export const wrapped = (prefix: string, text: string, width: number): string[] => hanging(prefix, whole(text), width);

const rowLines = (rows: readonly Row[], width: number): string[] =>
  rows.flatMap(([label, text]) =>
    text === undefined ? [] : wrapped(`  ${padToWidth(label, labelCells)}`, text.replaceAll('\n', ' '), width),
  );

/** Each line of the text starts with `|`, and goes on behind `:` where it is too long. No character is left out. */
function quotedLines(text: string, width: number, indent = '  '): string[] {
  const room = width - indent.length - 2;
  return text.split('\n').flatMap((line) => {
    const parts = [''];
    const words = whole(line).split(/(?<= )(?! )/);
    for (const piece of words.flatMap((word) => (stringWidth(word) > room ? [...word] : word))) {
      if (stringWidth(parts.at(-1) + piece) > room) parts.push('');
      parts[parts.length - 1] += piece;
    }
    return parts.map((part, index) => `${indent}${index === 0 ? '|' : ':'} ${part}`);
  });
}

/** An argument that would need escapes, such as a script, stands below the command as it is. */
function commandLines(given: readonly (string | { readonly param: string })[], width: number): string[] {
  const exec = given.map((word) => (typeof word === 'string' ? withoutSecrets(word) : word));
  const long = exec.filter((word) => typeof word === 'string' && (/['\n]/.test(word) || word.length > 40));
  const nameOf = (index: number) => `<${t`text ${index + 1}`}>`;
  const words = exec.map((word) =>
    typeof word !== 'string' ? `{${word.param}}` : long.includes(word) ? nameOf(long.indexOf(word)) : shellQuote(word),
  );
  return [
    ...rowLines([[t`Runs`, words.join(' ')]], width),
    ...long.flatMap((word, index) => [`  ${nameOf(index)}`, ...quotedLines(String(word), width)]),
  ];
}

function parameterText(values: CustomParameter): string {
  const usual = 'default' in values && values.default !== undefined ? `; ${t`default: ${values.default}`}` : '';
  if ('oneOf' in values) return t`one of ${values.oneOf.join(', ')}` + usual;
  if ('min' in values) return t`a number from ${values.min} to ${values.max}` + usual;
  if ('idOf' in values) return t`the id of an entity of the kind ${values.idOf}`;
  if ('any' in values) return values.any === 'number' ? t`any number` : t`any name`;
  const { printedBy } = values;
  return values.is === 'number'
    ? t`a number that ${printedBy} has just printed`
    : t`an id that ${printedBy} has just printed`;
}

export function deletionClaim({ kind, entry }: ListedCommand): string | undefined {
  if (entry.deletes !== undefined) return entry.deletes;
  return kind === 'repairs' && mayDelete(entry as Repair) ? t`its workload's state` : undefined;
}

/** The keys that have a row of their own. Any other is shown as it is written, so that a new key is never hidden. */
const described = `name workload purpose creates deletes credentials draftedBy accepted declined exec container user
  timeout every once params undo advice instances effects for steps keptFrom measured`.split(/\s+/);

const effectTexts: Record<NonNullable<Repair['effects']>[number], string> = {
  interrupts: phrase('it interrupts work'),
  stops: phrase('it stops work until it is undone'),
  restricts: phrase('it holds work back'),
  releases: phrase('it lets work go on that was held back'),
  'destroys-state': phrase('it destroys data'),
  costs: phrase('it costs money'),
};

function effectsText(effects: Repair['effects']): string {
  if (effects === undefined) return t`not stated, so it is taken to interrupt work`;
  const texts = effects.map((effect) => translated(effectTexts[effect]));
  return t`${texts.join(', ') || t`it interrupts nothing`} (as its author claims)`;
}

function detailRows({ kind, entry }: ListedCommand): Row[] {
  const { params = {}, undo, advice, every, instances, effects } = entry as Partial<Repair> & { every?: number };
  const { for: causes = [] } = entry as Partial<Repair>;
  const { timeout, credentials = {} } = entry;
  const rest = Object.entries(writtenEntry(entry)).filter(([key]) => !described.includes(key));
  const timing = [
    isForDrafting(entry) ? t`only while commands are drafted; the model's provider is sent its output` : [],
    every === undefined ? [] : t`every ${durationText(every)}`,
    timeout === undefined ? [] : t`may take at most ${durationText(timeout)}`,
  ].flat();
  return [
    ...Object.entries(params).map(([name, values]): Row => [t`Parameter`, `{${name}}: ${parameterText(values)}`]),
    ...Object.entries(credentials).map(([name, from]): Row => [t`Credential`, `$${name}: ${credentialText(from)}`]),
    ...rest.map(([key, value]): Row => [key, typeof value === 'string' ? value : JSON.stringify(value)]),
    [
      t`Replicas`,
      kind !== 'repairs' || 'http' in entry
        ? undefined
        : (instances ?? ('steps' in entry ? 'one' : 'all')) === 'one'
          ? t`one`
          : t`all that run`,
    ],
    [t`Effects`, kind === 'repairs' ? effectsText(effects) : undefined],
    [t`Offered for`, causes.map((cause) => cause.replaceAll('-', ' ')).join(', ') || undefined],
    [t`Timing`, timing.join(', ') || undefined],
    [t`Undo`, kind === 'repairs' ? (undo ?? t`none`) : undefined],
    [t`Advice`, advice && (advice === 'ask' ? t`ask first` : t`may run unattended`)],
    [
      t`Drafted by`,
      entry.draftedBy === 'model' ? t`a model, which read logs that outsiders can write` : entry.draftedBy,
    ],
  ];
}

function placeText({ workload, container, user }: Pick<CommandEntry, 'workload' | 'container' | 'user'>): string {
  const place = container === undefined ? workload : t`${workload}, container ${container}`;
  return user === undefined ? t`${place}, as the container's own user` : t`${place}, as the user ${user}`;
}

function stepLines(step: RepairStep, number: number, width: number): string[] {
  const head = (text: string) => rowLines([[t`Step ${number}`, text]], width);
  if ('restart' in step) return head(t`restart ${step.workload}`);
  if (isCommandStep(step)) {
    const place = step.inCopy ? t`${placeText(step)}, in a copy while it is stopped` : placeText(step);
    return [...head(place), ...commandLines(step.exec, width)];
  }
  return [...head(t`change a setting of ${step.workload}`), ...quotedLines(withoutSecrets(stepText(step)), width)];
}

function commandBody(listed: ListedCommand, width: number): string[] {
  const { entry } = listed;
  const { steps, keptFrom, measured = [] } = entry as Partial<Repair>;
  const deletes = deletionClaim(listed);
  const head: Row[] = [
    deletes === undefined
      ? [t`Deletes`, t`nothing, as its author claims`]
      : [t`MAY DELETE`, t`${deletes} (as its author claims)`],
    [t`Purpose`, entry.purpose],
    [t`Kept from`, keptFrom],
    [t`Where`, 'http' in entry || steps ? entry.workload : placeText(entry)],
    [t`Creates`, entry.creates],
  ];
  return [
    ...rowLines(head, width),
    ...(entry.exec ? commandLines(entry.exec, width) : []),
    ...(steps ?? []).flatMap((step, index) => stepLines(step, index + 1, width)),
    ...rowLines(
      [[t`Measured`, measured.length > 0 ? t`Only this original has run. The text above has not.` : undefined]],
      width,
    ),
    ...measured.flatMap((text) => quotedLines(withoutSecrets(text), width)),
    ...rowLines(detailRows(listed), width),
  ];
}

const singulars: Record<CommandKind, string> = {
  probes: phrase('probe'),
  inspections: phrase('inspection'),
  gauges: phrase('gauge'),
  repairs: phrase('repair'),
};
const otherKinds = { path: phrase('path'), profile: phrase('profile'), role: phrase('role') };

/** In English, as JSON has it. */
export const kindOf = (item: ReviewItem): string =>
  item.kind === 'command' ? singulars[item.listed.kind] : otherKinds[item.kind];

function bodyOf(item: ReviewItem, width: number): string[] {
  switch (item.kind) {
    case 'command':
      return commandBody(item.listed, width);
    case 'path': {
      const { workload, port, path = '/', every } = item.probe;
      const rows: Row[] = [
        [t`Purpose`, t`It shows whether ${workload} does its work. Accept it only if a GET of it changes nothing.`],
        [t`Sends`, t`GET ${withoutSecrets(path)} to port ${port} of ${workload}, every ${durationText(every)}`],
      ];
      return rowLines(rows, width);
    }
    case 'profile': {
      const purpose = t`It says how to measure ${item.workloads.join(', ')}. Until you accept it, no unattended repair rests on it.`;
      return [...rowLines([[t`Purpose`, purpose]], width), ...quotedLines(item.text.trimEnd(), width)];
    }
    case 'role':
      return rowLines(
        [
          [t`Question`, t`Does ${item.service} hold data? Until you say, its repairs ask first.`],
          [t`Why`, item.why],
        ],
        width,
      );
  }
}

export function cardLines(item: ReviewItem, width: number, counter = ''): string[] {
  const kind = translated(kindOf(item));
  const name = item.kind === 'profile' || item.kind === 'role' ? item.name.replace(/^\w+:/, '') : item.name;
  const remarks: Partial<Record<ReviewItem['state'], string>> = {
    changed: t`Its text has changed since it was accepted, so it does not run.`,
    suspect: t`The agent suspects that it is broken, so it permits nothing unattended.`,
  };
  return [
    ...wrapped('', `${counter}${kind} ${name}`, width),
    ...rowLines([[t`Note`, remarks[item.state]]], width),
    ...bodyOf(item, width),
  ];
}

const results: Record<Outcome['result'], string> = {
  accepted: phrase('accepted: {0}'),
  rejected: phrase('rejected: {0}'),
  revoked: phrase('revoked: {0}'),
  'left-out': phrase('left out: {0}'),
  waiting: phrase('not accepted: {0}'),
};

/** The first lines of a trial's output are enough to tell whether it shows what it should. */
const outputLinesMax = 6;

export function outcomeLines({ name, result, problem, lines = [], unattended, notes = [] }: Outcome, width: number) {
  const how = unattended === undefined ? problem : unattended ? t`it may run unattended` : t`it asks first`;
  const head = translated(results[result]).replace('{0}', () => (how ? `${name}; ${how}` : name));
  const shown = lines.slice(0, outputLinesMax).map((line) => quotedLines(line.replaceAll('\t', ' '), width));
  return [
    ...wrapped('', head, width).map((line, index) => (index === 0 ? line : `  ${line}`)),
    ...shown.flatMap((parts) => parts.slice(0, 2)),
    ...(lines.length > shown.length ? [`  ${t`and ${lines.length - shown.length} more lines`}`] : []),
    ...notes.flatMap((note) => wrapped('  ', note, width)),
  ];
}
