import type { ActionName } from '../../model/actions.ts';
import type { EntityKind } from '../../model/entity.ts';

/* The words that questions use for actions, metrics and kinds of entity. In each table the first match wins. */

export type WordTable<Meaning> = readonly (readonly [RegExp, Meaning])[];

export function meaningOf<Meaning>(table: WordTable<Meaning>, text: string): Meaning | null {
  return table.find(([pattern]) => pattern.test(text))?.[1] ?? null;
}

/** The kind of the target chooses among the actions of a verb. */
export const actionWords: WordTable<readonly ActionName[]> = [
  [
    /\broll(ed|ing)?[ -]?(\S+ ){0,2}back|\brevert|\bundo the deploy|\bdowngrad|롤백|되돌/,
    ['workload.rollback', 'change.revert'],
  ],
  [/\bpaus\w* .*(rollout|deploy)|(롤아웃|배포).*(중지|정지|멈)/, ['workload.pause-rollout']],
  [/\bresum\w* .*(rollout|deploy)/, ['workload.resume-rollout']],
  [
    /\bre(start|boot|cycl)|\bbounc|재시작|재부팅|재기동|다시 시작/,
    ['workload.restart', 'instance.restart', 'node.reboot', 'job.restart', 'job.restart-tasks'],
  ],
  [
    /\b(re)?scal(e|ed|ing)\b|\badd(ed|ing)? (\w+ ){0,2}(@|replica|instance|pod|capacity|node)|스케일|증설|늘[려리]|줄[여이]/,
    ['workload.scale', 'job.rescale', 'node-group.grow', 'workload.set-autoscaler'],
  ],
  [/\b(expand|enlarg|resiz|extend)\w* (\S+ ){0,2}(disk|volume|storage)/, ['storage.enlarge']],
  [/\buncordon/, ['node.uncordon']],
  [/\bcordon|코든/, ['node.cordon']],
  [/\bdrain|\bevacuat|드레인|비워/, ['node.drain', 'instance.drain']],
  [/\bdecommission/, ['instance.decommission']],
  [/\bquarantin/, ['queue.quarantine-message']],
  [/\bshed/, ['traffic.shed']],
  [/\brebalanc/, ['replica.rebalance']],
  [/\bfail(ed)? ?over|\b(transfer|mov)\w* .*leader/, ['replica.transfer-leader']],
  [/\bpatch|패치/, ['node.patch', 'resource.patch']],
  [
    /\b(stop|stopped|stopping|kill\w*|terminat\w*)\b|\b(shut|tak|turn|switch|power)\w* (\S+ )?(down|off|offline|out)\b|중지|종료|꺼도|내려도/,
    ['instance.stop', 'job.stop', 'job.kill'],
  ],
  [/\bstart(ed)?\b/, ['instance.start']],
];

/** The first metric of a word that is measured on the entity answers for it. */
export const metricWords: WordTable<readonly string[]> = [
  [/\b(network|packet)s? (error|loss|drop)|패킷/, ['network.errors']],
  [/\b(disk|i\/?o) errors?/, ['disk.errors']],
  [/\b(memory|mem|ram|rss|oom)\b|메모리/, ['memory.usage']],
  [/\b(cpus?|processor|busy|busiest|(over)?loaded|utili[sz]ation)\b|바쁜/, ['cpu.utilization']],
  [/\b(disks?|storage|space|volumes?)\b|디스크/, ['disk.usage']],
  [
    /\boldest (\w+ )?(message|record|item)|\b(message age|freshness|delay(ed)?|how (late|stale))\b|오래된 메시지/,
    ['queue.oldest_age'],
  ],
  [/\b(replica|replication) lag|복제 지연/, ['replica.lag']],
  [
    /\b(backlog|depth|deep(est)?|lag(ging)?|behind|queued|queue (size|length))\b|\bmessages (are )?(waiting|pending|in\b|stuck|left)|백로그|적체|밀[린려]|쌓/,
    ['queue.depth', 'replica.lag'],
  ],
  [
    /\b(latency|response times?|processing time|slowest|fastest|how slow)\b|지연 ?시간|응답 ?시간|(가장|제일) 느[린려]/,
    ['work.latency', 'call.duration', 'work.duration', 'queue.oldest_age'],
  ],
  [/\bredeliver/, ['queue.redelivered']],
  [/\b(errors?|failures|failure rate)\b|오류|에러/, ['work.errors', 'call.failures']],
  [
    /\b(traffic|incoming|arriv\w+|coming in|(input|ingest|write|produce|publish|enqueue) rate)\b|유입|트래픽/,
    ['queue.enqueued'],
  ],
  [
    /\b(throughput|per second|a second|how fast|(processing|consume|consumption|dequeue) rate)\b|처리량/,
    ['queue.dequeued', 'work.completed'],
  ],
  [/\b(temperature|hot|hottest)\b|온도/, ['temperature']],
  [/\bclock\b/, ['clock.offset']],
  [/\b(power|watts?)\b|전력/, ['power']],
];

export const kindWords: WordTable<EntityKind> = [
  [/\b(pods?|instances?|replicas?|containers?|process(es)?)\b|파드|인스턴스|레플리카/, 'instance'],
  [/\b(nodes?|hosts?|machines?|servers?)\b|노드|호스트|서버/, 'node'],
  [/\b(workloads?|deployments?|services?|apps?)\b|워크로드|서비스/, 'workload'],
  [/\b(queues?|topics?|consumer groups?)\b|큐|토픽/, 'queue'],
  [/\bjobs?\b|잡이/, 'job'],
  [/\bzones?\b/, 'zone'],
];

export const unhealthyWords =
  /\b(unhealthy|down|failing|failed|broken|dead|hung|hanging|stuck|unready|unavailable|offline|degraded|sick|not (ready|running|healthy|up|working|responding)|problems?|trouble|issues?)\b|비정상|죽|장애|문제|다운/;
export const healthyWords =
  /\b(healthy|ok|okay|fine|up|alive|well|good|alright|running|ready|working|available|online|responding|back|recovered)\b|정상|괜찮|살아|실행 ?중/;

/** Terse wordings, and the plain ones that the intents know. All that match apply. */
export const paraphrases: WordTable<string> = [
  [/\b(wtf|wth|what the (hell|heck|fuck))\b/gi, 'what'],
  [/\b(the (hell|heck|fuck)|pls|plz|rn|atm|damn)(?=[\s?]|$)/gi, ''],
  [/(?<=^|\s)u(?=\s)/gi, 'you'],
  [/^(ok|okay) (?=to |if )/i, 'is it ok '],
  [/ (-n|--namespace)[ =]/g, ' in namespace '],
  [/\b(everything|anything|all) (but|other than)\b/gi, '$1 except'],
  [/\bhow come\b/gi, 'why'],
  [/\b(stopping|keeping) (?=you\b|the agent)/gi, 'blocking '],
  [/^(suppose|supposing|assume|assuming|imagine|in case)\b/i, 'what if'],
  [/,? (what then|then what)\b/gi, ''],
  [/\b(accept|reject|refus|tak)(\w*) (publishes|new messages)\b/gi, '$1$2 writes'],
  [/(?<![\w/-])oom-?kill(ed|s)?(?![\w/-])/gi, 'oom killed'],
  [/\b(a|the) (quick|short|brief) (?=summary|overview|recap|status|rundown)/gi, '$1 '],
  [/\b(rundown|tl;?dr)\b/gi, 'summary'],
  [/\b(quickest|fastest|easiest|simplest) way\b/gi, 'best way'],
  [
    /\b(roughly|approximately|basically|honestly|kindly|briefly|maybe|perhaps|anyway|presently|thanks|btw|asap)\b,?/gi,
    '',
  ],
  [/\bsaid no to\b/gi, 'rejected'],
  [/\bsigned off on\b/gi, 'approved'],
  [/^(is \S+) leaking( memory)?/i, '$1 memory growing'],
];

/** Korean spells common workload names in Hangul. */
export const loanWords: Readonly<Record<string, string>> = { 워커: 'worker', 브로커: 'broker', 게이트웨이: 'gateway' };
