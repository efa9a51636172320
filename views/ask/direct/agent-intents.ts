import { t } from '../../../model/messages/language.ts';
import * as history from './history.ts';
import { anyOf, type Intent } from './intent.ts';
import * as outlook from './outlook.ts';
import { type DirectAnswer, type LiveQuery, unknownAnswer } from './query.ts';
import type { QuestionSlots } from './slots.ts';
import * as state from './state.ts';
import { answerAllowed, answerVerdict } from './what-if.ts';

const plan = ({ actions, reference }: QuestionSlots) => actions || reference?.startsWith('D-');

function answerOrder(query: LiveQuery): DirectAnswer {
  return {
    ...unknownAnswer(t`Nothing has changed: questions only read.`),
    nextSteps: [
      {
        text: t`Give a command instead`,
        command: query.actions ? 'homeostat plan propose --help' : 'homeostat --help',
      },
    ],
  };
}

/** "Should I" asks for the benefit and the risk. */
function answerAdvice(query: LiveQuery): DirectAnswer {
  const verdict = query.entities.length > 0 && query.actions ? answerVerdict(query) : null;
  if (verdict?.isHarmful) return verdict;
  return state.answerBenefit(query);
}

/** "The rollback" and `D-2` mean the target of that plan. */
function answerSafety(query: LiveQuery): DirectAnswer {
  if (query.entities.length > 0 && query.actions) return answerVerdict(query);
  const steps = history.askedDecisions(query)[0]?.plan.steps ?? [];
  if (steps.length !== 1 || query.kind !== null) return answerVerdict({ ...query, entities: [] });
  const { name, target, params } = steps[0]!.action;
  const text = 'to' in params ? `${query.text} to ${params.to}` : query.text;
  return answerVerdict({ ...query, text, actions: [name], entities: [target] });
}

export const aboutTheAgent: readonly Intent[] = [
  {
    name: 'order',
    pattern:
      /^(restart|reboot|scale|roll|rollback|drain|cordon|stop|kill|approve|reject|pause|resume|hold|fix)\b(?! (count|status))/,
    live: answerOrder,
  },
  {
    name: 'similar',
    pattern: /(?<!when was the )last time|similar|in common|(happen|seen).* before$|지난번|예전|전에도|비슷/,
  },
  {
    name: 'agent',
    pattern:
      /\b(you|agent|homeostat) (still )?(paused|stopped|active|running|healthy|ok)$|\bwho (paused|stopped) (you|the agent)|\b(what|which)( is the( current)?)? mode\b|\b(you|agent) (\w+ )?in \S+ mode$|모드|일시 ?정지/,
    live: state.answerAgentState,
  },
  { name: 'holds', pattern: /\b(held|holds|(on|a|the) hold)\b|보류/, recorded: history.answerHolds },
  {
    name: 'outstanding',
    pattern: /\boutstanding\b(?! approv)|\b(left|leave) changed/,
    recorded: history.answerOutstanding,
  },
  {
    name: 'who-answered',
    pattern:
      /\b(who|anyone|anybody|someone|somebody) (has )?(approved?|reject(ed)?|denied|declined|refused)\b|누가.*(승인|거절|거부)(했|한)/,
    recorded: history.answerWhoAnswered,
  },
  {
    name: 'who-paged',
    pattern:
      /\b(who|anyone|anybody|someone|somebody)\b.*\b(paged?|ack\w*|notified|on.?call|working on|handling|looking)\b|\bdid you (page|notify)|\b(page|notify) (me|us)\b|당직|온콜|누[가구].*호출/,
    recorded: history.answerWhoWasPaged,
  },
  {
    name: 'why-not',
    pattern: anyOf(
      /\bwhy\b(?=.*\b(you|agent|homeostat)\b).*\b(not|nothing|waiting|blocked|stuck|asking)\b/,
      /\bwhy\b.*\b(nothing|no action|approval|not (been |being )?fixed)\b/,
      /\bwhat (is )?(block|stopp?|prevent|hold)\w* (you|the agent|the fix|the plan)|\bwhat is blocked|\bwhat are you waiting|왜.*(조치|아무).*(안|않|못)/,
    ),
    recorded: history.answerWhyNot,
  },
  {
    name: 'why-not',
    pattern:
      /\bwhy\b.*\b(blocked|denied|rejected|refused|waiting|expired?)\b|^why (not|no)\b|\bwhy (was|were|has|have)\b(?=.*\bnot\b)(?!.*\bstarted)|\bwhy\b(?=.*\bnot\b).*\bthe (rollback|restart)|\bwhat (is )?(block|stop|prevent)|왜.*(안 ?[했하해]|하지 않|못 ?[했하해]|거부|차단|막)/,
    needs: plan,
    recorded: history.answerWhyNot,
  },
  {
    name: 'inaction',
    pattern: anyOf(
      /\b(if (i|we|you)|to|(can|should) (i|we)) (just )?(do not|not|do nothing|wait|ignore|skip|leave|reject|deny)\b/,
      /\b(safe|ok|okay|fine) not to\b|^can (it|this|that|@) wait\b|\bif (nobody|no one)\b/,
      /안 ?(하면|해도)|하지 않(으면|아도)|(놔|그냥 |내버려 ?)(두면|둬도)/,
    ),
    needs: ({ text }) => !/^(what|which|how) (?!if|happens|would|will)/.test(text),
    live: outlook.answerInaction,
  },
  { name: 'approval-effect', pattern: /\b(if|when|once|after) (i|we) approve\b/, live: state.answerApprovalEffect },
  {
    name: 'benefit',
    pattern:
      /^(should|shall|must|do) (i|we)\b|\b(would|will|does)\b.*\b(help|fix|work|do)\b|\bwhy (do you (want|propose|recommend|suggest)|should)|도움|해야 ?(하나|할까|돼|해|합니까)/,
    needs: plan,
    live: answerAdvice,
  },
  {
    name: 'allowed',
    pattern:
      /\b(allow\w*|permit\w*|permissions?|authori[sz]ed|forbid\w*|policy|autonomously|automatically|unattended)\b|\bwhat (\w+ )?(can|may) (not )?(you|the agent)|\b(your|its) own\b|\bwithout (\w+ )?(asking|approval)|\bwhich actions (need|require)|허용|권한|할 수 있/,
    needs: (slots) => !(slots.actions && slots.entities[0]?.kind === 'instance'),
    live: answerAllowed,
  },
  {
    name: 'safety',
    pattern:
      /\b(safe|safely|unsafe|ok|okay|fine|risk|risky|dangerous|harmless|hurt to|wise|idea|allow\w*|permit\w*)\b|^(can|could|may) (i|we|you|the agent|@ be)\b|\b(if|when) (i|we|you)\b|^(would|will) \w+ing\b|\b(impact|effect) of \w+ing|안전|[해려꺼여]도 ?(돼|되|됩|될|괜찮)|하면/,
    needs: plan,
    live: answerSafety,
  },
  {
    name: 'done',
    pattern: anyOf(
      /\b(did|have|has) (not )?(you|the agent|homeostat)\b(?! (see|seen|find|found))/,
      /\bwhat (has been|was) (done|tried)|\b(what|which|last|recent) actions?\b|\b(any|many) actions\b|\bwhat are you doing|조치.*했|(뭘|무엇을|뭐) ?했/,
    ),
    recorded: history.answerWhatWasDone,
  },
  {
    name: 'done',
    pattern:
      /^(did|was|has|is)\b.*\b(work(ed)?|help(ed)?|succe\w+|done|approved|rejected|rolled|scaled|drained)\b|\b(status|outcome|result) of|\bwhy (was|were) @ (scaled|rolled|drained|cordoned)|\bhappened to the\b|왜.*했/,
    needs: plan,
    recorded: history.answerWhatWasDone,
  },
  { name: 'approvals', pattern: /\bapprov(e|al|als)\b|승인/, live: state.answerApprovals },
  {
    name: 'next-step',
    pattern: anyOf(
      /\bwhat (should|shall|can|do|must|would) (i|we|you) (need to |have to )?(do|fix|look|try|check|recommend|suggest|propose|need)/,
      /\bhow (do|can|should|to) (i |we )?(fix|repair|resolve|recover|mitigate|stop|get)/,
      /\bway (out|to (fix|repair|resolve|recover|mitigate))\b|\bwhat (to do|now|next)\b|\bnext steps?\b|\b(the|your) (plan|fix|recommendation|advice)\b|\b(my|our) options|\b(needs?|waiting (for|on)) (me|my|attention)|\b(i|we) (need|have) to do|\bhelps? (the )?most/,
      /(뭘|무엇을|뭐|어떻게).*(해야|하면|하죠|고치|고쳐|해결)|다음 (단계|조치)/,
    ),
    live: state.answerNextStep,
  },
];
