import { t } from '../../model/messages/language.ts';
import * as cluster from './direct/cluster-facts.ts';
import * as history from './direct/history.ts';
import * as measurements from './direct/measurements.ts';
import * as outlook from './direct/outlook.ts';
import { answerWhyPaged } from './direct/paging.ts';
import { unknownAnswer } from './direct/query.ts';
import { answerLoadChange, answerSimulatedLoss, answerSlowdown } from './direct/simulated.ts';
import * as state from './direct/state.ts';
import { answerAdvice, answerAllowed, answerOrder, answerSafety } from './direct/verdicts.ts';
import * as workloads from './direct/workload-facts.ts';
import { anyOf, type Intent } from './intent.ts';
import type { QuestionSlots } from './slots.ts';
import { healthyWords, unhealthyWords } from './vocabulary.ts';

const action = ({ actions }: QuestionSlots) => actions;
const metric = ({ metrics }: QuestionSlots) => metrics;
const named = ({ entities, unclear }: QuestionSlots) => entities.length > 0 || unclear;
const countable = (slots: QuestionSlots) => slots.kind || named(slots);
const plan = ({ actions, reference }: QuestionSlots) => actions || reference?.startsWith('D-');

/** The first match wins, so questions about the agent come before those about the cluster. */
export const intents: readonly Intent[] = [
  {
    name: 'order',
    pattern:
      /^(restart|reboot|scale|roll|rollback|drain|cordon|stop|kill|approve|reject|pause|resume|hold|fix)\b(?! (count|status))/,
    live: answerOrder,
  },
  {
    name: 'similar',
    pattern: /(?<!when was the )last time|similar|in common|(happen|seen).* before$|지난번|예전|전에도|비슷/,
    tool: 'similar',
    keywords: /last time|similar|in common|(happen|seen).* before\W*$|지난번|예전|이전에도|전에도|비슷/,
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
    name: 'why-paged',
    pattern:
      /\b(why|how come)\b.*\b(paged|paging|notified|alerted|woken|(no|a|any|the) (notifications?|alerts?)|(no|get a|got a|send a|get any) pages?|(not|you) (page|notify|alert|wake))\b|왜.*(호출|알림)(이|을|은)? ?(안|않|없|못|하지|되지|오지)/,
    recorded: answerWhyPaged,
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
      /\bwhat (exactly )?(should|shall|can|do|must) (i|we) (need to |have to )?(type|run|enter|paste|execute)\b|\bwhat to (type|run)\b/,
      /\b(what|which|give|show|write|tell)\b.*\b(command|sql|statement)s?\b.*\b(fix|repair|run|type)|^(what is|give me|show me|write) the (\w+ )?(command|sql|statement)$/,
      /\bhow (do|can|should|to) (i |we )?(fix|repair|resolve|recover|mitigate|stop|get)/,
      /\bway (out|to (fix|repair|resolve|recover|mitigate))\b|\bwhat (to do|now|next)\b|\bnext steps?\b|\b(the|your) (plan|fix|recommendation|advice)\b|\b(my|our) options|\b(needs?|waiting (for|on)) (me|my|attention)|\b(i|we) (need|have) to do|\bhelps? (the )?most/,
      /(뭘|무엇을|뭐|어떻게).*(해야|하면|하죠|고치|고쳐|해결)|다음 (단계|조치)|(뭘|무엇을|무슨 명령\S*|어떤 명령\S*) ?(입력|실행|쳐)/,
    ),
    live: state.answerNextStep,
  },
  {
    name: 'writes',
    pattern: /^(is|are|does|can|why)\b(?!.*\b(if|slow|rate)\b).*\bwrites\b|쓰기.*(되|돼|실패|거부)/,
    live: outlook.answerWrites,
    isPresentOnly: true,
  },
  {
    name: 'causes',
    pattern:
      /^(what is the )?root cause$|^where is the (problem|issue|fault|trouble)$|^(지금 )?(무슨 일|원인이 ?(뭐|뭔|무엇))/,
    needs: (slots) => !named(slots) && slots.reference === null,
    live: outlook.answerCauses,
  },
  {
    name: 'slowdown',
    pattern: /^what (\w+ ){0,2}if\b.*(\bslow|\blatency\b.*\b(doubl|tripl))|느려지면|느려진다면/,
    live: answerSlowdown,
  },
  {
    name: 'load',
    pattern:
      /\b(traffic|load)\b.*\b(doubl|tripl)|\b(double|triple|twice|\d+x)\b.*\b(traffic|load)|\bif\b.*\b(traffic|load)\b.*\d ?(x\b|times|%|percent)|(트래픽|부하).*배/,
    live: answerLoadChange,
    isPresentOnly: true,
  },
  {
    name: 'loss',
    pattern:
      /\b(if|when|suppose)\b(?! (will|did|was|does)\b).*\b(down|offline|away|fail(s|ed)?|die[sd]?|crash(es|ed)?|stop(s|ped)?|hangs?|lose|lost|disappears|re(start|boot)s)\b|\b(survive|tolerate|(can|could) (we|i) (not )?(afford to )?lose|los(e|ing) (an? |another |one more )?@|loss of|blast radius of)|(죽으|멈추|다운되|내려가|꺼지|중단되|잃으|장애가? ?나)면/,
    live: answerSimulatedLoss,
  },
  {
    name: 'unrecorded',
    pattern:
      /^why (did|do) (we|they|i) (choose|pick|decide|use|want)\b|\bwhat is (in|inside) (the|that|this) (\w+ )?(message|record)$/,
    live: () => unknownAnswer(t`I cannot tell: the agent keeps no record of that.`),
  },
  {
    name: 'diagnosis',
    pattern:
      /\bwhy\b|\bhow come|\bwrong\b|\b(caus(e|es|ed|ing)|reason|blame|diagnose|investigate|explain)\b|왜|원인|이유|(무엇이|뭐가|무슨) 문제/,
    tool: null,
    keywords: /\bwhy\b|wrong|\bhow come|\b(caus(e|es|ed|ing)|reason)\b|왜|이유|원인|문제/,
  },
  { tool: 'changes', keywords: /\bchange|\bdeploy(s|ed)?\b|변경|바뀌|바뀐|배포/ },
  { tool: 'map', pattern: /\bdepend|의존/, keywords: /depend|impact|affect|\bif .* (stops|fails|dies)|영향|의존/ },
  { tool: 'runbooks', pattern: /runbook|런북/ },
  { tool: 'playbooks', pattern: /playbook|플레이북/ },
  { tool: 'logs', pattern: /\blog(s|ged|ging)?\b|로그(?<!백로그)/, keywords: /\blog(s|ged)?\b|로그/ },
  { tool: 'traces', pattern: /\btraces?\b|\bcalls\b|트레이스|호출/ },
  { tool: 'events', pattern: /\bevents?\b|이벤트/ },
  { tool: 'forecasts', keywords: /forecast|\bwill\b|run out|예측|예상|언제쯤/ },
  { tool: 'journal', keywords: /\bdone\b|did (you|it|the agent) do|조치.*했/ },
  {
    tool: 'series',
    pattern: /\bmetrics\b|지표/,
    keywords: /how (much|high|full)|metric|memory|\bcpu\b|지표|메모리|사용량/,
  },
  {
    name: 'crash-loops',
    pattern: /^(is|are|any\w*|which|what|who|how many|list|show)\b.*\bcrash[- ]?loop|크래시 ?루프/,
    live: workloads.answerCrashLoops,
    isPresentOnly: true,
  },
  {
    name: 'memory-kills',
    pattern: /^(?!.*\b(will|going|about|likely|before|until|close)\b).*\booms?\b/,
    live: workloads.answerMemoryKills,
  },
  {
    name: 'rollouts',
    pattern:
      /\b(rollouts?|deploys?) (\w+ @ )?(is |are |still )*(in progress|ongoing|underway|running|finished|complete|stuck)\b|\brolling out\b|(배포|롤아웃) ?(진행 ?)?중[이인]/,
    live: workloads.answerRollouts,
    isPresentOnly: true,
  },
  {
    name: 'queue-clients',
    pattern:
      /^(who|what|which \w+) (is |are )?(consum|read|writ|produc|publish)\w* (from |to |into )?(the )?@( queue)?$|^(who|what) are the (consumers|producers) of @$/,
    needs: ({ entities }) => entities[0]?.kind === 'queue',
    live: workloads.answerQueueClients,
  },
  {
    name: 'neighbours',
    pattern: /^(what|who|which)\b.*\b(shar\w+ (a|the|its)|same) (node|host|machine) (with|as) @$/,
    needs: named,
    live: workloads.answerNeighbours,
    isPresentOnly: true,
  },
  {
    name: 'recovery-time',
    pattern:
      /\b(when|how long|how soon)\b.*\b(will|until|till|to)\b.*\b(recover\w*|clear\w*|drain\w*|catch\w*|empty|fixed|over|normal|back|resolved)\b|\beta\b|언제.*(복구|해소)/,
    live: state.answerRecoveryTime,
  },
  {
    name: 'since',
    pattern:
      /\bhow long (has|have|is)\b(?!.*\b(up|running|backlog|queue)$)|\bsince when|\bwhen did\b.*\b(hang|fail|break|down|begin|(this|it|incident|outage|problem) start)|언제부터/,
    live: state.answerSince,
  },
  {
    name: 'slo',
    pattern:
      /\b(slos?|slas?|objectives?|error budget)\b|\bburn\w* (rate|.*budget)|^what is the target (for|of)\b|오류 예산/,
    live: state.answerSlos,
    isPresentOnly: true,
  },
  {
    name: 'impact',
    pattern:
      /\b(customers?|users?|clients?)\b.*\b(affect|impact|notic|see|hurt)|\b(affect\w*|impact\w*|blast radius|how (bad|serious|severe))\b|\ban outage\b|영향/,
    needs: (slots) => !named(slots) || /customer|user|고객/.test(slots.text),
    live: state.answerImpact,
    isPresentOnly: true,
  },
  {
    name: 'forecast',
    pattern:
      /\b(will|going to|about to|until|till|before|likely)\b.*\b(full|fill\w*|out|limit|exhaust\w*|oom|fail|break|crash)\b|\brunning out\b|\b(breaks?|fails?|runs? out) next\b|\b(forecast|predict)|언제.*(가득|차|찰|바닥|부족)|예측|예상/,
    live: measurements.answerWhenFull,
  },
  { name: 'owner', pattern: /\b(who|team)\b.*\b(owns?|owner|responsible)\b|담당/, recorded: history.answerOwner },
  {
    name: 'replication',
    pattern: /\b(leader|leads|leading|primary|quorum|sync)\b|리더|쿼럼|정족수/,
    live: cluster.answerReplication,
    isPresentOnly: true,
  },
  {
    name: 'version',
    pattern: /\b(versions?|image)\b|\b(which|what) (release|build)|\b(on|runs?|running) v\d|버전/,
    needs: ({ text }) => !/\b(who|when)\b/.test(text),
    live: cluster.answerVersion,
  },
  {
    name: 'trend',
    pattern:
      /\b(growing|rising|increasing|climbing|shrinking|falling|dropping|decreasing|draining|trend\w*|stable|changed|going (up|down))\b|늘고|줄고|증가|감소|추세/,
    needs: metric,
    live: measurements.forEachMetric(measurements.answerTrend),
  },
  {
    name: 'trend',
    pattern: /\bgetting (better|worse)|\b(improving|recovering|(catching|keeping) up)\b|나아지/,
    live: measurements.answerTrend,
  },
  {
    name: 'changes',
    pattern:
      /\b(chang(e|es|ed)|deploy(s|ed)?|released|touch(ed)?|pushed|shipped|(last|recent) (deployments?|rollouts?|releases?))\b|변경|바뀌|바뀐|배포/,
    recorded: history.answerChanges,
  },
  {
    name: 'changes',
    pattern: /^(?!.*(\b(most|often|keeps)\b|가장|제일)).*(\bwho\b|누가)/,
    needs: action,
    recorded: history.answerChanges,
  },
  {
    name: 'restarts',
    pattern: /\brestart(s|ed|ing| count)\b|\b(times|often|did)\b.*\brestart|재시작/,
    live: cluster.answerRestarts,
  },
  {
    name: 'threshold',
    pattern: /^(which|how many|any|are)\b.*\b(above|over|below|under|than) [\d.]+ ?(%|percent)/,
    needs: metric,
    live: measurements.answerThreshold,
  },
  {
    name: 'ranking',
    pattern:
      /\b(most|least|top|worst|rank|sort|hog\w*|eating|compare|(?!oldest|latest|request|ingest)\w{3,}est)\b|^(which|who)\b|^what is using|가장(?! 오래)|제일/,
    needs: (slots) => slots.metrics && !/\bwas the highest/.test(slots.text),
    live: measurements.forEachMetric(measurements.answerRanking),
  },
  {
    name: 'value',
    pattern: /^(?!.*\b(when|where|will|would|if|should|usual\w*|before|lost|losing|size of the disk)\b)/,
    needs: metric,
    live: measurements.forEachMetric(measurements.answerValue),
  },
  {
    name: 'timeline',
    pattern: /^what (has )?happened\b|^(anything|what is) (new|different)\b/,
    needs: (slots) => slots.backMs !== null && slots.reference === null && !named(slots),
    live: outlook.answerTimeline,
  },
  {
    name: 'density',
    pattern: /\b(node|host)s? \w+ (the )?most (pods|instances|@)$/,
    live: cluster.answerFullestNodes,
    isPresentOnly: true,
  },
  {
    name: 'uptime',
    pattern: /\b(uptime|how old|age|oldest|newest|youngest)\b|\bhow long\b.*\b(up|running)$|\bwhen\b.*\bstart/,
    needs: countable,
    live: cluster.answerUptime,
  },
  { name: 'cordons', pattern: /\bcordoned\b|코든/, live: cluster.answerCordons, isPresentOnly: true },
  {
    name: 'incidents',
    pattern:
      /\bincidents\b|^which incident\b.*\b(urgent|severe|serious|worst)|\bis there an? (open )?incident|인시던트/,
    live: state.answerIncidents,
  },
  {
    name: 'count',
    pattern:
      /\b(how many|number of|count of) (\w+ )?(@|pod|instance|replica|container|consumer|node|host|machine|server|workload|deployment|service|queue|topic|job|zone)|\b(replica|instance|pod) count|몇 ?(개|대)/,
    needs: countable,
    live: cluster.answerCount,
    isPresentOnly: true,
  },
  {
    name: 'placement',
    pattern:
      /^where (is|are|does|do) (the )?@|\b(which|what) (node|host|machine|server|zone)s? (is|are|does|do|runs?|hosts?|has) (the )?@|^(what|which|who|list|show|is @)(?!.*\b(going|happen\w*|nodes)\b).*\b(on|in) @$|^what does @ (run|host)$|어디|어느 노드|@에.*(뭐|무엇|어떤)/,
    needs: (slots) => named(slots) && !unhealthyWords.test(slots.text),
    live: cluster.answerPlacement,
    isPresentOnly: true,
  },
  {
    name: 'count',
    pattern: anyOf(
      /^(are|is) (all|every|the) (the )?(node|host|machine|server)s? (ok|okay|fine|healthy|up|ready|alive|good)$/,
      /(죽은|다운된|비정상인?) (노드|서버|파드|인스턴스|@)/,
      /^(list|show)( me)?( all)?( the)? (\w+ )?(@|\w+s)( (in|of|on) \S+)?$/,
      /^(which|what) (@|\w+s) (do we have|are there|exist|are (running|ready|healthy|in @))$/,
      new RegExp(`^(which|what (?=\\w{3,}s\\b)|((are|is) (there )?)?any\\b).*(${unhealthyWords.source})`),
    ),
    needs: (slots) => slots.kind || (slots.entities[0]?.kind === 'workload' && !/problem|issue/.test(slots.text)),
    live: cluster.answerCount,
    isPresentOnly: true,
  },
  {
    name: 'health',
    pattern: anyOf(
      /^how (is|are)\b|\b(status|state|health)\b|상태|어때|정상|괜찮|살아/,
      new RegExp(
        `^(is|are|any|all|everything|@|(what|which) (\\S+ )?(is|are)(?! (the|up)\\b)|does|do).*(${anyOf(healthyWords, unhealthyWords, /\b(slow|late|affected|crashing|accepting)\b/).source})`,
      ),
    ),
    needs: ({ reference, text }) => reference === null && !/\b(data|safe|to)\b/.test(text),
    live: state.answerHealth,
    isPresentOnly: true,
  },
  {
    name: 'health',
    pattern: /^what is (happening|going on|up|the situation)( now)?$|\b(summar\w+|overview|sitrep)\b|상황|요약/,
    needs: ({ reference, backMs }) => reference === null && backMs === null,
    live: state.answerHealth,
  },
  {
    name: 'diagnosis',
    pattern:
      /\bwhat (is |has )?(happen(ed|ing)(?! if)|going on|broke|up\b|the (problem|issue|matter|situation))|\b(summar\w+|overview|recap|sitrep)\b|^((what )?about |what is |describe |check )?@$|\b(status|state) of @|무슨 일|문제|상황|요약/,
  },
];
