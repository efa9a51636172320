import { t } from '../../../model/messages/language.ts';
import * as cluster from './cluster-facts.ts';
import * as history from './history.ts';
import { anyOf, type Intent } from './intent.ts';
import * as measurements from './measurements.ts';
import * as outlook from './outlook.ts';
import { unknownAnswer } from './query.ts';
import { answerLoadChange, answerSimulatedLoss, answerSlowdown } from './simulated.ts';
import type { QuestionSlots } from './slots.ts';
import * as state from './state.ts';
import { healthyWords, unhealthyWords } from './vocabulary.ts';
import * as workloads from './workload-facts.ts';

const action = ({ actions }: QuestionSlots) => actions;
const metric = ({ metrics }: QuestionSlots) => metrics;
const named = ({ entities, unclear }: QuestionSlots) => entities.length > 0 || unclear;
const countable = (slots: QuestionSlots) => slots.kind || named(slots);

export const aboutTheCluster: readonly Intent[] = [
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
  },
  {
    name: 'lookup',
    pattern:
      /runbook|playbook|\blog(s|ged|ging)?\b|\btraces?\b|\bcalls\b|\bevents?\b|\bdepend|\bmetrics\b|런북|플레이북|로그(?<!백로그)|트레이스|호출|이벤트|의존|지표/,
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
