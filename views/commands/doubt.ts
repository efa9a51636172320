import { openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { outstandingChanges } from '../../agent/knowledge/outstanding.ts';
import { findEntities } from '../../agent/monitor/find-entities.ts';
import { closestMatch } from '../../config/closest-match.ts';
import { t, translated } from '../../model/messages/language.ts';
import { type ReadArguments, readArguments } from './arguments.ts';
import { describedBy, flagDescribedBy } from './described-by.ts';
import { inOrderGrammar } from './order-wording.ts';
import { type RefusedLine, refuseLine } from './refusal.ts';
import { commandReplyText } from './reply.ts';
import type { CommandContext } from './resolve.ts';
import { type CommandEntry, cliOnlyCommands, commandNamed, commandsOf, isOrder, isWrite, usageOf } from './table.ts';

/** A condition, a delay, a second thought, a remark about the command, another addressee or a flag. */
const hedge =
  /^(and|or|not?|for|in|at|on|then|but|only|is|was|would|will|did|does|should|might|seems|failed)\b|<@|\b(if|unless|until|when|once|after|before|except|later|tomorrow|tonight|maybe|perhaps|not yet|don['’]?t|do not|never|wait|cancel|kidding|jk|nvm|nevermind|nope|oops)\b|(^| )(--|—)\w|지\s?마|말[고아자]|취소|아니|잠깐|나중|내일|아직|안\s?[돼됨해]|[면까]요?( |$)/i;
const assent =
  /^((looks?|is|it|all|right|good|fine|ok|okay|lgtm|yes|please|thanks|now|go|ahead|to|me|the|agent)[,.!]?( |$))*$|^((all|maintenance|migration|move|upgrade|work|작업|점검) )?(is )?(done|over|finished|fixed|완료)$/i;

export const isAssent = (loose: readonly string[]): boolean => assent.test(loose.join(' '));

const namesEntity = (word: string, { inventory }: CommandContext) =>
  inventory !== null && findEntities(inventory, word).length > 0;

/** Refuses a write whose further words may change its meaning. */
export function doubtAbout(entry: CommandEntry, read: ReadArguments, context: CommandContext): RefusedLine | null {
  const { line, loose, args } = read;
  const [first] = loose;
  const text = loose.join(' ');
  if (/[?？]/.test(line + text))
    return refuseLine('doubtful', t`That reads as a question.`, [line.replace(/[?？]/g, '')]);
  // The note of these two is prose for a colleague.
  if (first === undefined || entry.name === 'handover' || entry.name === 'feedback') return null;
  const isSecondTarget =
    /^((INC-|D-|#)?\d|[,&+])/i.test(first) || (!!args.name && loose.length === 1 && namesEntity(first, context));
  if (!isSecondTarget && !hedge.test(text)) return null;
  return refuseLooseWords(read);
}

export function refuseLooseWords({ line, loose }: ReadArguments): RefusedLine {
  return refuseLine(
    'doubtful',
    t`"${loose.join(' ').slice(0, 80)}" is not part of this command. If it is the reason, put "because" before it.`,
    [line],
  );
}

/** Without an open incident there are no moves, and the policy says what is allowed. */
function movesUsage({ frontEnd, knowledge }: CommandContext): string {
  const id = openListedIncidents(knowledge).at(-1)?.id;
  return commandReplyText(id ? `homeostat plan moves ${id}` : 'homeostat policy matrix', frontEnd);
}

const actionsHint = (context: CommandContext) =>
  t`To act on the cluster, use restart, scale, rollback, drain or run, or propose a step from "${movesUsage(context)}".`;

const politeness =
  /^((please|pls|just|ok|okay|yes|now|hey|go ahead and|let['’]?s|i|i want to|(can|could|would|will) you|don['’]?t|do not|never|no|not|maybe),? )+/i;
const clusterVerb =
  /^(reboot|roll|revert|undo|cordon|uncordon|kill|delete|remove|purge|start|deploy|fix|disable|enable|turn|set|shut|shutdown|failover|evict|abort|resolve|close|snooze|revoke|freeze|deny|hold|release|silence|un(mute|silence|hold|pause))$/;
const asking = /^(wh(at|y|o|en|ere|ich)|how|is|are|was|does|did|should|can|has|show|list|tell|any)\b/i;
const koreanAsking =
  /왜|누가|언제|무엇|뭐|어떻|어디|안전|[해어여아]도|면|알려|보여|[했됐]|[나까]요?\??$|대기|목록|횟수/;
const koreanVerbs: readonly (readonly [RegExp, string])[] = [
  [/재시작/, 'restart'],
  [/롤백/, 'rollback'],
  [/드레인/, 'drain'],
  [/늘려|줄여|스케일/, 'scale'],
  [/롤아웃|삭제/, 'moves'],
  [/승인/, 'approve'],
  [/반려|거절|거부해/, 'reject'],
  [/해제|풀어/, 'resume'],
  [/음소거|알림.*꺼/, 'mute'],
  [/재개/, 'resume'],
  [/보류|홀드|정지|중지|중단|멈춰/, 'pause'],
];

/**
 * Refuses text that is no command but reads like an order, since an answer could be taken for its being carried out.
 * Null if it is a question. These guesses choose only the reply.
 */
export function refuseOrder(text: string, context: CommandContext): RefusedLine | null {
  const [first = '', ...rest] = inOrderGrammar(text.replace(politeness, '').replace(/[?？.!]+$/, ''), context).split(
    ' ',
  );
  const word = first
    .toLowerCase()
    .replace(/^\W+|[,:]$/g, '')
    .slice(0, 40);
  const isAsked = /[?？]$/.test(text);
  const notOne = (meant: string[]) =>
    refuseLine('unknown-command', t`That is not a command; "help" lists them.`, meant);
  const korean = koreanAsking.test(text) ? undefined : koreanVerbs.find(([verb]) => verb.test(text))?.[1];
  const left =
    /^(uncordon|undrain|undo)$/.test(word) &&
    outstandingChanges(context.knowledge).find(({ spec }) => rest.includes(spec.target.id));
  if (left) return notOne([`give-back ${left.spec.target.id}`]);
  const named = commandNamed(korean ?? word);
  if (named && (isWrite(named) || korean)) {
    const words = korean ? (text.match(/\w[\w./-]*(시간|분)?/g) ?? []) : rest;
    const isNegated = /\b(don['’]?t|not?|never)\b|지\s?마|말[고아]/i.test(text);
    const meant = completed(named, words);
    if (!isNegated) return notOne([named.name === 'moves' && meant === usageOf(named) ? movesUsage(context) : meant]);
    return notOne(named.name === 'approve' ? [completed(commandNamed('reject')!, words)] : []);
  }
  // "describe broker-2" and "cluster is slow" are for the investigator.
  const isTopic =
    (word === 'describe' && rest.length > 0) || /^(is|are|was|has|of|at|looks|seems|health)$/.test(rest[0] ?? '');
  if (cliOnlyCommands.includes(word) && !(isAsked || isTopic)) return refuseLine('not-here', onlyInCli(word));
  const described = describedBy(word, commandsOf(context.frontEnd));
  if (described && (clusterVerb.test(word) || rest.length === 0))
    return refuseLine(
      'unknown-command',
      `${t`There is no command "${word}".`} ${described.name}: ${translated(described.summary)}.`,
      [
        usageOf(described).replace(/\[(--\w+)\]/, (all, flag) =>
          flag === flagDescribedBy(word, described) ? flag : all,
        ),
      ],
    );
  if (clusterVerb.test(word))
    return refuseLine('unknown-command', `${t`There is no command "${word}".`} ${actionsHint(context)}`);
  if (asking.test(word) || namesEntity(word, context)) return null;
  const extra = refuseExtraWord(text);
  if (extra) return extra;
  const declared = closestMatch(
    word,
    (context.status?.declaredActions ?? []).map(({ name }) => name),
  );
  if (declared && word.includes('-')) return notOne([['run', declared, ...rest].join(' ')]);
  const known = commandsOf(context.frontEnd).flatMap(({ name, aliases }) => [name, ...aliases]);
  const near = /^[a-z-]{2,}$/.test(word) ? commandNamed(closestMatch(word, known) ?? '') : undefined;
  if (near && fits(near, rest, context)) return notOne([completed(near, rest)]);
  return /\s|[?？]|\p{Script=Hangul}/u.test(text) ? null : notOne([]);
}

/** Refuses a write that has one word before it, as in `agent pause`. */
export function refuseExtraWord(text: string): RefusedLine | null {
  const [, word = '', ...rest] = text.split(' ');
  const entry = commandNamed(word);
  if (entry === undefined || !isWrite(entry) || isOrder(entry) || /[?？]/.test(text)) return null;
  return refuseLine('unknown-command', t`That is not a command; "help" lists them.`, [completed(entry, rest)]);
}

export const onlyInCli = (name: string): string =>
  t`"${name}" is not available here; run "homeostat ${name}" in a shell.`;

/** Many words are near a command ("cause" and "pause"), so a typo also needs that command's arguments. */
function fits(entry: CommandEntry, words: readonly string[], context: CommandContext): boolean {
  const { args, loose } = readArguments(entry, words);
  if (args.name) return args.forMs !== undefined || namesEntity(args.name, context);
  return loose.length === 0 || (args.incidentId ?? args.decisionId) !== undefined;
}

/** The command with as much of `words` as it can take. */
export function completed(entry: CommandEntry, words: readonly string[]): string {
  const { line, missing } = readArguments(
    entry,
    words.map((word) => word.replace(/^#|[?？,.!]+$/g, '')),
  );
  if (missing === 'duration') return `${line} for 1h`;
  return missing === null ? line : usageOf(entry);
}
