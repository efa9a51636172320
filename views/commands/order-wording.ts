import { t } from '../../model/messages/language.ts';
import type { CommandContext } from './resolve.ts';
import { commandNamed, isOrder } from './table.ts';

const courtesy = /^((please|pls|just|ok|okay|now|hey|go ahead and|let['’]?s),? )+/i;
const closing = /(,? (please|pls|(right )?now|thanks|thank you))*[.!]?$/i;
const kindWord = '(?:deployment|deploy|statefulset|service|workload|container|instance|pod|node)';
/** A name with its particle, and the endings of an imperative. Any other ending may ask or forbid. */
const koreanObject = String.raw`^(\w[\w./:-]*)[을를]? (?:좀 )?`;
const koreanEnding = '(?: ?(?:해|시켜|하세요))?(?: ?(?:줘요?|주세요))?$';

const rewrites: readonly (readonly [RegExp, string])[] = [
  [/^(workload|rollout|rolling) restart /i, 'restart '],
  [/^roll back\b/i, 'rollback'],
  [/^roll (.+) back$/i, 'rollback $1'],
  [/^scale (up|down|out|in) (?:the )?(\S+)/i, 'scale $2 $1'],
  [/^(\S+) the /i, '$1 '],
  [/^(\S+) (?:deployment|deploy|statefulset)\//i, '$1 workload/'],
  [new RegExp(String.raw`^(restart|rollback|drain) ${kindWord} (\S+)$`, 'i'), '$1 $2'],
  [new RegExp(String.raw`^scale ${kindWord} (?!(?:to|by|up|down|out|in) )(?=\S+ )`, 'i'), 'scale '],
  [new RegExp(String.raw`^(restart|rollback|drain|scale) (\S+) ${kindWord}s?(?= |$)`, 'i'), '$1 $2'],
  [new RegExp(`${koreanObject}(재시작|롤백|드레인|실행)${koreanEnding}`), '$2 $1'],
  [new RegExp(String.raw`${koreanObject}(\d+)[개대]?으?로 (?:스케일|조정)${koreanEnding}`), 'scale $1 to $2'],
  [new RegExp(String.raw`${koreanObject}(\d+)[개대]?으?로 늘려${koreanEnding}`), 'scale $1 up to $2'],
  [new RegExp(String.raw`${koreanObject}(\d+)[개대]?으?로 줄여${koreanEnding}`), 'scale $1 down to $2'],
  [new RegExp(String.raw`${koreanObject}(\d+)[개대] (?:더 )?늘려${koreanEnding}`), 'scale $1 up by $2'],
  [new RegExp(String.raw`${koreanObject}(\d+)[개대] 줄여${koreanEnding}`), 'scale $1 down by $2'],
];

/**
 * Puts the everyday wordings of an order into the grammar of the command table, and returns any other text as it is.
 * Orders may be read this freely because each only leads to a card, which someone must still approve.
 */
export function inOrderGrammar(text: string, context: CommandContext): string {
  const [said = '', ...reason] = text.split(/(?= (?:because|--why|--reason|사유|이유))/i);
  const bare = said.replace(courtesy, '').replace(closing, '');
  const line = withRunVerb(
    rewrites.reduce((sofar, [wording, grammar]) => sofar.replace(wording, grammar), bare),
    context,
  );
  const entry = commandNamed(firstWordOf(line));
  return entry && isOrder(entry) ? line + reason.join('') : text;
}

/** For help texts. The translations are orders too. */
export const orderExamples = (): string[] => [
  t`restart api`,
  t`scale worker to 6`,
  t`roll back api`,
  t`drain node-2`,
  t`run ACTION`,
];

const firstWordOf = (line: string) => line.replace(/ .*/, '').toLowerCase();

/** An owner's action is a verb of its own, as `flush-cache` or `flush cache`, but it never hides a command. */
function withRunVerb(line: string, { status }: CommandContext): string {
  if (commandNamed(firstWordOf(line))) return line;
  const typed = line.replace(/^custom\./i, '');
  const dashed = `${typed.toLowerCase().replace(/[ ?]/g, '-')}-`;
  const [name] = (status?.declaredActions ?? [])
    .map((action) => action.name)
    .filter((known) => dashed.startsWith(`${known}-`))
    .sort((a, b) => b.length - a.length);
  if (name === undefined) return typed === line ? line : `run ${typed}`;
  return `run ${name}${typed.slice(name.length)}`;
}
