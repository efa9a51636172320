import { objectionCodes } from '../../inventory.ts';
import { clockTime, durationText } from '../../text.ts';
import { t, term, translated } from '../language.ts';
import { personName, spokenMs, spokenRatio } from './spoken.ts';

/** What holds the agent back, or would: the brakes and the age of what it knows. */
const brakes = {
  'stop-engaged': ({ why }: { why: string }) => t`engaged: ${why}`,
  'stop-not-engaged': () => t`not engaged`,
  'agent-paused': ({ why }: { why: string }) => t`paused: ${why}`,
  'agent-not-paused': () => t`not paused`,
  'lease-missing': () => t`this agent does not hold the lease`,
  'lease-expired': ({ epoch, agoMs }: { epoch: number; agoMs: number }) =>
    t`epoch ${epoch} expired ${spokenMs(agoMs)} ago`,
  'lease-held': ({ epoch, leftMs }: { epoch: number; leftMs: number }) => t`epoch ${epoch}, ${spokenMs(leftMs)} left`,
  'plan-in-flight': ({ decision }: { decision: string }) => t`${decision} is in flight`,
  'no-plan-in-flight': () => t`no other plan is in flight`,
  'facts-fresh': () => t`read for this decision`,
  'facts-of-earlier-tick': () => t`taken from an earlier tick`,
  'data-age': ({ ageMs, maxMs }: { ageMs: number; maxMs: number }) =>
    t`data ${spokenMs(ageMs)} old of at most ${spokenMs(maxMs)}`,
  'instances-seen': ({ seen, most }: { seen: number; most: number }) =>
    t`${seen} instances seen, ${most} at most in the last hour`,
  'storm-measured': (it: {
    unhealthy: number;
    ratio: number;
    workloads: number;
    overRatio: number;
    atLeast: number;
    workloadsMin: number;
  }) =>
    t`${it.unhealthy} unhealthy (${spokenRatio(it.ratio)}) in ${it.workloads} workloads; storm over ${spokenRatio(it.overRatio)}, from ${it.atLeast} in ${it.workloadsMin}`,
  'workload-unhealthy': (it: {
    workload: string;
    unhealthy: number;
    members: number;
    overRatio: number;
    atLeast: number;
  }) =>
    t`${it.workload}: ${it.unhealthy} of ${it.members} unhealthy, at most ${spokenRatio(it.overRatio)}, from ${it.atLeast}`,
  'workload-fixable': ({ overRatio }: { overRatio: number }) => t`at most ${spokenRatio(overRatio)} of a workload`,
  'no-limit': () => t`no limit`,
  /** Why a doubt holds no call of people back. */
  'only-calls': ({ why }: { why: string }) => t`${why}; calling a person changes nothing`,
};

/** What other sources and integrations say. */
const voices = {
  'no-contradiction': () => t`no source contradicts another`,
  'sources-agree': () => t`the sources agree about what it rests on`,
  contradiction: (it: { target: string; field: string; said: readonly { source: string; text: string }[] }) =>
    `${it.target} ${it.field}: ${it.said.map(({ source, text }) => t`${source} says ${text}`).join(', ')}`,
  'no-objection': () => term('none'),
  objection: (it: {
    source: string;
    instance: string;
    objection: keyof typeof objectionCodes;
    of: string;
    numbers: Readonly<Record<string, number>>;
  }) => {
    const numbers = Object.entries(it.numbers).map(([name, value]) => `, ${name} ${value}`);
    return t`${it.source} on ${it.instance}: ${translated(objectionCodes[it.objection])} of ${it.of}${numbers.join('')}`;
  },
  'source-unheard': ({ source, silentMs }: { source: string; silentMs: number }) =>
    t`${source} has not been heard for ${spokenMs(silentMs)} and may know what would be taken away`,
};

/** What a plan names. */
const targets = {
  'no-action': () => t`the plan has no action`,
  'named-twice': ({ action, target }: { action: string; target: string }) => t`${action} names ${target} twice`,
  'targets-named': ({ count }: { count: number }) => t`${count} named`,
  'not-in-inventory': ({ target }: { target: string }) => t`${target} is not in the inventory`,
  'all-in-inventory': () => t`all in the inventory`,
  'not-supported': ({ action, target }: { action: string; target: string }) =>
    t`no integration can do ${action} on ${target}`,
  'all-supported': () => t`an integration can do all of it`,
  'not-in-catalogue': ({ action }: { action: string }) => t`${action} is not in the catalogue`,
  'no-such-action': ({ action, near }: { action: string; near: string | null }) =>
    t`${action} is not an action of the catalogue${near === null ? '' : t`; ${near} is`}`,
  'target-invalid': ({ detail }: { detail: string }) => t`target: ${detail}`,
  'target-of-other-kind': ({ action, takes, given }: { action: string; takes: string; given: string }) =>
    t`${action} takes a ${term(takes)}, not a ${term(given)}`,
  'parameter-invalid': ({ action, parameter, detail }: { action: string; parameter: string; detail: string }) =>
    `${parameter === '' ? action : `${action} ${parameter}`}: ${detail}`,
  'timeout-invalid': ({ timeoutMs }: { timeoutMs: number }) => t`a timeout of ${timeoutMs} ms`,
  'undo-does-not-undo': ({ undo, action }: { undo: string; action: string }) => t`${undo} does not undo ${action}`,
  'undo-of-other-target': ({ target }: { target: string }) => t`the undo is for ${target}`,
  'within-catalogue': () => t`within the catalogue`,
  'other-cluster': ({ cluster, planned }: { cluster: string; planned: string }) =>
    t`cluster is ${cluster}, the plan is for ${planned}`,
  'target-changed': ({ target, before, now }: { target: string; before: string; now: string }) =>
    t`${target} was ${before}, is ${now}`,
  'members-changed': ({ gone, come }: { gone: readonly string[]; come: readonly string[] }) =>
    t`members changed: ${[...gone.map((id) => `-${id}`), ...come.map((id) => `+${id}`)].join(' ')}`,
  'not-in-footprint': ({ target }: { target: string }) => t`${target} is not in the plan's footprint`,
  'footprint-holds': () => t`as it was when the plan was made`,
};

/** What a plan would take from the cluster. */
const reach = {
  'targets-at-once': ({ targets, max }: { targets: number; max: number }) => t`${targets} targets of at most ${max}`,
  'capacity-at-once': ({ ratio, maxRatio }: { ratio: number; maxRatio: number }) =>
    t`${spokenRatio(ratio)} of a workload of at most ${spokenRatio(maxRatio)}`,
  'healthy-remain': (it: { workload: string; remaining: number; min: number; desired: number }) =>
    t`${it.workload}: ${it.remaining} healthy remain, at least ${it.min} of ${it.desired}`,
  'takes-no-healthy-member': () => t`takes nothing from healthy members`,
  'in-sync-remain': (it: { group: string; remaining: number; members: number; min: number }) =>
    t`${it.group}: ${it.remaining} of ${it.members} would stay in sync, at least ${it.min}`,
  'takes-no-member-in-sync': () => t`takes no member in sync`,
  /** Nobody may take the lead: neither the one that the plan names, nor anybody where it leaves the choice. */
  'leader-not-able': ({ group, member }: { group: string; member: string | null }) =>
    t`${group}: ${member ?? t`no other member`} is not online and in sync`,
  'zones-not-limited': () => t`not asked for`,
  'no-zone-taken-from': () => t`no healthy member is taken`,
  'zones-taken-from': ({ zones }: { zones: readonly string[] }) => t`takes healthy members in ${zones.join(', ')}`,
  'zones-taken-from-in-turn': ({ zones }: { zones: readonly string[] }) =>
    t`takes healthy members in ${zones.join(', ')}, one at a time`,
  'zone-unknown': ({ node }: { node: string }) => t`unknown zone of ${node}`,
};

/** How often and how soon the agent may act. */
const pace = {
  'budget-spent': (it: { used: number; planned: number; count: number; windowMs: number }) =>
    t`${it.used} used and ${it.planned} planned of ${it.count} per ${spokenMs(it.windowMs)}`,
  'budget-of-target': ({ count, windowMs }: { count: number; windowMs: number }) =>
    t`at most ${count} per ${spokenMs(windowMs)}`,
  'budget-left': ({ changes, count, windowMs }: { changes: number; count: number; windowMs: number }) =>
    t`${changes} of ${count} per ${spokenMs(windowMs)}`,
  'cooling-down': ({ target, elapsedMs, cooldownMs }: { target: string; elapsedMs: number; cooldownMs: number }) =>
    t`${target}: ${spokenMs(elapsedMs)} since the last action of ${spokenMs(cooldownMs)}`,
  'cooled-down': ({ cooldownMs }: { cooldownMs: number }) => t`${spokenMs(cooldownMs)} per target`,
  'cause-lasted': ({ lastedMs, minMs }: { lastedMs: number; minMs: number }) =>
    t`lasted ${spokenMs(lastedMs)} of at least ${spokenMs(minMs)}`,
  'breaker-open': ({ target, why }: { target: string; why: string }) => t`open on ${target}: ${why}`,
  'breaker-closed': () => term('closed'),
  'keeps-failing': (it: { target: string; failed: number; failedMax: number; useless: number; uselessMax: number }) =>
    t`${it.target}: ${it.failed} failed of ${it.failedMax}, ${it.useless} without effect of ${it.uselessMax}`,
};

/** The way back from an outage. */
const recovery = {
  /** A limit that stops us taking capacity has nothing against giving it. */
  'set-aside': ({ why }: { why: string }) => t`${why}; set aside, for it only starts again what is down`,
  'killed-while-verifying': ({ instances }: { instances: readonly string[] }) =>
    t`${instances.join(', ')} was started, and killed again (SIGKILL) during verification; that is handled as a new fault`,
  'lifted-by': ({ why, person, untilMs }: { why: string; person: string; untilMs: number }) =>
    t`${why}; set aside by ${personName(person)} until ${clockTime(untilMs)}`,
  'gives-nothing-back': () => t`it is no start of what is down`,
  'needs-met': () => t`all that it needs is there`,
  'needs-quorum': (it: { workload: string; group: string; inSync: number; quorum: number }) =>
    t`${it.workload} needs ${it.group}, of which ${it.inSync} are in sync, at least ${it.quorum}; that comes first`,
  'needs-workload': ({ workload, needed }: { workload: string; needed: string }) =>
    t`${workload} needs ${needed}, of which nothing runs; that comes first`,
  'started-at-once': ({ count, most }: { count: number; most: number }) =>
    t`${count} started at once of at most ${most}; twice as many once they are back`,
  'first-group-failed': ({ count }: { count: number }) =>
    t`those that were started first did not come back, so ${count} more will not: what they lack is elsewhere`,
  'not-stopped-as-a-whole': () => t`nothing was stopped in an orderly way as a whole`,
  'stopped-as-a-whole': ({ workload }: { workload: string }) =>
    t`all of ${workload} was stopped in an orderly way, perhaps on purpose`,
};

/** What people do to things. */
const deeds = {
  restart: (who: string, what: string) => t`${who} restarted ${what}`,
  start: (who: string, what: string) => t`${who} started ${what}`,
  stop: (who: string, what: string) => t`${who} stopped ${what}`,
  scale: (who: string, what: string) => t`${who} scaled ${what}`,
  settings: (who: string, what: string) => t`${who} changed the settings of ${what}`,
  version: (who: string, what: string) => t`${who} changed the version of ${what}`,
  other: (who: string, what: string) => t`${who} acted on ${what}`,
} as const;

/** What people hold or change. */
const people = {
  'target-held': ({ target, person, leftMs, why }: { target: string; person: string; leftMs: number; why: string }) =>
    t`${target} is held by ${personName(person)} for ${spokenMs(leftMs)}: ${why}`,
  'nothing-held': () => t`nothing that it reaches is held`,
  'changed-by-person': ({ person, did, target }: { person: string | null; did: keyof typeof deeds; target: string }) =>
    deeds[did](person ?? t`a person`, target),
  'left-to-person': ({ change, agoMs, untilMs }: { change: string; agoMs: number; untilMs: number }) =>
    t`${change} ${durationText(agoMs)} ago; left alone until ${clockTime(untilMs)}`,
  'nobody-changes-it': () => t`nobody else is changing what it reaches`,
};

/** How far the agent, its evidence and its record are trusted. */
const trust = {
  'mode-observe': () => t`observe: nothing is done`,
  'mode-propose': () => t`propose: a person approves every act`,
  'mode-guarded': () => t`guarded: every step can be undone or needs no undo`,
  'mode-guarded-final': ({ action }: { action: string }) => t`guarded: ${action} cannot be undone`,
  'always-asks': ({ action }: { action: string }) => t`${action} is never done without a person`,
  'mode-autonomous': () => term('autonomous'),
  'plan-origin': ({ origin }: { origin: 'rules' | 'model' | 'person' }) => t`from ${term(origin)}`,
  'model-may-choose': ({ playbook }: { playbook: string }) => t`a model may choose ${playbook}`,
  'model-may-not-choose': ({ playbook }: { playbook: string }) =>
    t`a model chose ${playbook}; the policy does not let it`,
  'engine-speaks-for-it': () => t`an engine's own word`,
  'queried-may-scale': () => t`queried, enough to scale`,
  'only-queried': () => t`only a server that we query speaks for it`,
  'only-pushed': () => t`only what was pushed to us speaks for it`,
  'not-rehearsed': ({ status }: { status: 'none' | 'cannot-rehearse' }) => term(status),
  'no-slo-at-stake': () => t`it costs no SLO time`,
  'data-rehearsed': ({ awayMs }: { awayMs: number }) =>
    awayMs === 0 ? t`it takes no data away` : t`it takes data away for ${spokenMs(awayMs)}`,
  'slo-rehearsed': ({ withPlanMs, doNothingMs }: { withPlanMs: number; doNothingMs: number }) =>
    t`${spokenMs(withPlanMs)} of SLO lost with the plan, ${spokenMs(doNothingMs)} doing nothing`,
  'window-open': ({ why, leftMs }: { why: string; leftMs: number }) => t`${why}; ends in ${durationText(leftMs)}`,
  'no-window-open': () => t`none is open`,
  'error-budget-left': ({ slo, ratio, minRatio }: { slo: string; ratio: number | null; minRatio: number }) =>
    t`${slo}: ${ratio === null ? term('unknown') : spokenRatio(ratio)} of its error budget left, at least ${spokenRatio(minRatio)}`,
  'error-budget-pushed': ({ slo }: { slo: string }) => t`${slo}: only pushed to us, which holds nothing back`,
  'record-of-rule': (it: { succeeded: number; succeededMin: number; lowerBound: number; lowerBoundMin: number }) =>
    t`${it.succeeded} succeeded of at least ${it.succeededMin}, lower bound ${spokenRatio(it.lowerBound)} of at least ${spokenRatio(it.lowerBoundMin)}`,
  'record-demoted': ({ why }: { why: string }) => t`${why}; demoted by a failure until a person resets the record`,
  'no-rule': ({ action, target }: { action: string; target: string }) => t`no rule lets ${action} on ${target} pass`,
  'guard-failed': ({ detail }: { detail: string }) => t`the guard failed: ${detail}`,
};

/** Questions to people and what became of them. */
const approvals = {
  'nobody-may-answer': () => t`the policy names nobody who may answer`,
  'no-face-to-answer-on': () => t`no face is attached to answer on`,
  'nobody-answered': () => t`nobody answered in time`,
  'approved-by': ({ people }: { people: readonly string[] }) => t`approved by ${people.map(personName).join(', ')}`,
  'approval-supposed': () => t`supposed`,
  'approval-closed': ({ state, why }: { state: 'rejected' | 'revoked' | 'withdrawn'; why: string | null }) =>
    why === null ? term(state) : `${term(state)}: ${why}`,
  'asked-and-approved': ({ approval, rule, why }: { approval: string; rule: string; why: string }) =>
    t`${approval}; asked by ${rule}: ${why}`,
  'rejected-by': ({ person, reason }: { person: string; reason: string | null }) =>
    t`rejected by ${personName(person)}${reason === null ? '' : `: ${reason}`}`,
  'revoked-by': ({ person, reason }: { person: string; reason: string | null }) =>
    t`revoked by ${personName(person)}${reason === null ? '' : `: ${reason}`}`,
};

/** What would have to differ for the agent to act alone; each ends a sentence that begins with "it would be auto if". */
const conditions = {
  'if-stop-released': () => t`STOP were released`,
  'if-resumed': () => t`the agent were resumed`,
  'if-lease-held': () => t`this agent held the lease`,
  'if-hold-released': () => t`the hold were released`,
  'if-no-plan-in-flight': () => t`no other plan were in flight`,
  'if-facts-fresh': () => t`the facts were read anew`,
  'if-data-age': ({ maxMs }: { maxMs: number }) => `data.ageMs <= ${maxMs}`,
  'if-fewer-unhealthy': () => t`fewer instances were unhealthy`,
  'if-error-budget': ({ minRatio }: { minRatio: number }) =>
    t`at least ${spokenRatio(minRatio)} of the error budget were left`,
  'if-breaker-reset': () => t`a person reset the breaker`,
  'if-record-earned': ({ rule, why }: { rule: string; why: string }) =>
    t`the record of ${rule} were good enough (${why})`,
  'if-somebody-answered': () => t`somebody could answer`,
  'if-later': ({ waitMs }: { waitMs: number }) => t`${spokenMs(waitMs)} from now`,
  'if-approved': () => t`a person approved`,
  'if-approved-by': ({ need, from }: { need: number; from: readonly string[] }) =>
    t`${need} of ${from.join(', ')} approved`,
  'if-rule-matched': ({ clauses }: { clauses: readonly string[] }) => clauses.join(' && '),
  'if-mode': ({ mode }: { mode: string }) => `mode: ${mode}`,
  'if-all': ({ conditions }: { conditions: readonly string[] }) => conditions.join(t` and `),
};

/** What the guard finds, asks and answers. */
export const guardWords = {
  ...brakes,
  ...voices,
  ...targets,
  ...reach,
  ...pace,
  ...recovery,
  ...people,
  ...trust,
  ...approvals,
  ...conditions,
};
