import { editDistance } from '../../config/closest-match.ts';
import { actionWords, meaningOf, metricWords } from './vocabulary.ts';

/**
 * The words that direct answers either act on or can safely pass over. A word outside this list, such as "certificate"
 * or "p99", may change the meaning, so the question is not answered.
 */
const stems = new Set(
  `a an the my our your their this that these those it its there here they them we us i me you yourself itself own he she one all any
  some each every both either no not none so very too also just only still already yet now then again ever even else other another
  anything everything something nothing anyone anybody someone somebody nobody thing stuff same together once really actually exactly
  be am is are was were been being do does did done have has had can could may might must shall should will would get got go goes went gone
  to of in on at for with without and or but about from by as if whether than into over under above below within since until till before
  after ago between per out off up down back away across against among around during while because instead so far through vs versus
  what which who whom whose where when why how much many more most less least few fewest long often soon number count total amount
  show list give tell say see seen look know think need want like make made take taken took use usage consume eat hog keep kept come came
  let try tried put set mean explain check find describe compare summary summarize summarise overview recap sitrep situation matter
  current present latest last past recent recently lately next first second minute min hour day week today tonight overnight night morning
  yesterday time moment two three four five ten fifteen twenty thirty half twice double triple percent percentage overall general
  cluster system agent homeostat bot platform production prod namespace zone pod instance replica container process node host machine server
  workload deployment service app queue topic consumer group job message record item member request write read data work
  healthy health unhealthy ok okay fine well good bad alright alive dead ready unready available unavailable online offline broken break
  hung hang stuck sick degrade wrong problem trouble issue fail failure crash crash-looping crashlooping loop pending respond state status
  run ran live sit locate location place schedule version image release build deploy rollout roll rollback revert undo downgrade upgrade
  restart reboot recycle bounce scale rescale add drain evacuate cordon uncordon decommission quarantine shed rebalance failover transfer move
  patch stop kill terminate shut turn switch power start begin began pause resume fix repair remediate resolve heal act action handle
  safe safely unsafe dangerous risk risky harm harmless hurt idea wise allow permit permission able authorize authorise policy rule mode
  automatic automatically autonomous autonomously unattended alone forbid forbidden ask approve approval reject deny refuse decline block
  prevent hold held wait expire plan propose proposal decide decision choose chose recommend recommendation suggest advice advise step option
  help best priority attention input urgent succeed successful outcome result outstanding left leave remain change touch modify push ship
  happen die lose lost loss disappear survive tolerate afford outage blast radius impact affect depend customer user client people notice
  slo sla objective target budget meet met miss breach violate burn track incident alert open active ongoing severity severe serious
  leader lead primary quorum sync in-sync owner team responsible page acknowledge ack notify notification wake woke woken send sent receive call on-call oncall
  memory mem ram rss oom cpu processor busy load utilization utilisation disk storage space volume free full fill exhaust limit hit reach
  backlog depth deep lag behind size length big large small high low top peak maximum max minimum average avg worst worse better heavy rank
  old new young age uptime freshness delay late stale latency response slow fast error rate redeliver redelivery traffic incoming arrive ingest
  produce consumption throughput temperature hot clock offset skew watt network packet drop replication level value capacity
  grow rise increase climb shrink fall decrease trend stable normal usual improve recover clear catch empty end eta forecast expect predict
  log line print accept serve exist cause reason root due tomorrow ignore skip avoid
  way mitigate auto progress underway finish complete share publish enqueue dequeue producers expand enlarge resize extend
  overloaded sort different fault crashloop crashloopbackoff pick inside become became`.split(/\s+/),
);

/** Only terms with no ordinary word one edit away, so that a correction cannot change the question. */
const correctable = 'backlog memory latency restart rollback version quorum throughput traffic approval'.split(' ');

export function correctedWord(word: string): string | undefined {
  return correctable.find((one) => editDistance(word, one) === 1);
}

/** How people describe an outage without naming a component. Such a word casts no doubt on the open incident. */
export const isOutageWord = (word: string): boolean =>
  /^(sites?|websites?|webapp|applications?|pages?|http|[45](\d\d|xx)s?|(return|throw|giv|show|load|tim|process)(e|ed|ing|s)?|timeouts?|gateway|internal|unreachable|unresponsive|tasks?|visitors?|complain(s|ing|ts)?)$/i.test(
    word,
  );

/** How people ask for a command to run. */
export const isCommandWord = (word: string): boolean =>
  /^(type|enter|paste|execute|exact|shell|terminal|sql|commands?|statements?)$/i.test(word);

const generalKoreanSubject =
  /^(지금|현재|이제|아직|오늘|전체|전부|모두|모든|우리|어느|어떤|무슨|다$|[이그저뭐왜너]|클러스터|시스템|서비스|서버|노드|파드|인스턴스|워크로드|큐|에이전트|상태|상황|배포|승인|쿼럼|인시던트)/;

/** The subject of a Korean "is X healthy", unless it is a general word. The cluster's health would not answer that. */
export function unknownKoreanSubject(text: string): string[] {
  const [, subject] = /^(?:지금 )?([가-힣]+) (?:(?:서비스|서버|앱)\S? )?(?:괜찮|정상|상태|살아|죽었)/.exec(text) ?? [];
  if (subject === undefined || generalKoreanSubject.test(subject)) return [];
  return meaningOf(metricWords, subject) || meaningOf(actionWords, subject) || /도$/.test(subject) ? [] : [subject];
}

export function isQuestionWord(word: string): boolean {
  const bare = word.replace(/(ing|ed|est|er|es)$/, '');
  const inflected = bare === word ? [] : [bare, `${bare}e`, bare.replace(/(.)\1$/, '$1'), bare.replace(/i$/, 'y')];
  // Nouns such as "worker" are names, not forms of "work".
  const isNoun = /er$/.test(word) && !/^(high|low|slow|fast|bigg|larg|small|old|new|long|busi|few)er$/.test(word);
  return (
    /^v?\d[\d.]*x?$/.test(word) ||
    [word, word.replace(/s$/, ''), ...(isNoun ? [] : inflected)].some((one) => stems.has(one))
  );
}
