import { vetoCodes } from '../../cluster/inventory-terms.ts';
import { durationText, formatTimeOfDay } from '../../text.ts';
import { t, term, translated } from '../language.ts';
import { formatOperatorId, formatRatio, formatWholeUnitDuration } from './format.ts';

/** A workload without a generation of its own has `REPLICAS@VERSION` for one. */
function generationText(generation: string): string {
  const [, replicas, version] = /^(\d+)@(.+)$/.exec(generation) ?? [];
  return replicas && version ? t`${version} scaled to ${replicas}` : generation;
}

/**
 * Messages of the checks that can stop all actions: kill switch, pause, lease, stale data, and too many unhealthy
 * instances at once.
 */
const stopConditions = {
  'stop-engaged': ({ why }: { why: string }) => t`engaged: ${why}`,
  'stop-not-engaged': () => t`not engaged`,
  'agent-paused': ({ why }: { why: string }) => t`paused: ${why}`,
  'agent-not-paused': () => t`not paused`,
  'lease-missing': () => t`this agent does not hold the lease`,
  'lease-expired': ({ epoch, agoMs }: { epoch: number; agoMs: number }) =>
    t`epoch ${epoch} expired ${formatWholeUnitDuration(agoMs)} ago`,
  'lease-held': ({ epoch, leftMs }: { epoch: number; leftMs: number }) =>
    t`epoch ${epoch}, ${formatWholeUnitDuration(leftMs)} left`,
  'plan-in-flight': ({ decision }: { decision: string }) => t`${decision} is in flight`,
  'no-plan-in-flight': () => t`no other plan is in flight`,
  'facts-fresh': () => t`refreshed for this decision`,
  'facts-of-earlier-tick': () => t`not refreshed since an earlier cycle`,
  'data-age': ({ ageMs, maxMs }: { ageMs: number; maxMs: number }) =>
    t`data is ${formatWholeUnitDuration(ageMs)} old; the limit is ${formatWholeUnitDuration(maxMs)}`,
  'instances-seen': ({ seen, most }: { seen: number; most: number }) =>
    t`${seen} instances listed; the peak of the last hour is ${most}`,
  'storm-of-one-domain': ({ why }: { why: string }) =>
    t`${why}; limits.storm.allowReschedule allows draining the one node or zone that is down`,
  'storm-scale-out': ({ why }: { why: string }) =>
    t`${why}; limits.storm.allowScaleOut allows adding replicas for those on nodes that are down`,
  'storm-measured': (it: {
    unhealthy: number;
    ratio: number;
    workloads: number;
    overRatio: number;
    atLeast: number;
    workloadsMin: number;
  }) =>
    t`${it.unhealthy} unhealthy (${formatRatio(it.ratio)}) in ${it.workloads} workloads; the storm limit is ${formatRatio(it.overRatio)}, applied from ${it.atLeast} unhealthy in ${it.workloadsMin} workloads`,
  'workload-unhealthy': (it: {
    workload: string;
    unhealthy: number;
    members: number;
    overRatio: number;
    atLeast: number;
  }) =>
    t`${it.workload}: ${it.unhealthy} of ${it.members} unhealthy; the limit is ${formatRatio(it.overRatio)}, applied from ${it.atLeast} unhealthy`,
  'workload-fixable': ({ overRatio }: { overRatio: number }) => t`at most ${formatRatio(overRatio)} of a workload`,
  'no-limit': () => t`no limit`,
  /** Explains why a failed check does not block a page. */
  'only-calls': ({ why }: { why: string }) => t`${why}; paging changes nothing in the cluster`,
};

/** Contradictions between sources, and vetoes from integrations. */
const sourceChecks = {
  'no-contradiction': () => t`no source contradicts another`,
  'sources-agree': () => t`the sources agree on the facts that the plan depends on`,
  contradiction: (it: { target: string; field: string; said: readonly { source: string; text: string }[] }) =>
    `${it.target} ${it.field}: ${it.said.map(({ source, text }) => t`${source} says ${text}`).join(', ')}`,
  'no-objection': () => term('none'),
  objection: (it: {
    source: string;
    instance: string;
    objection: keyof typeof vetoCodes;
    of: string;
    numbers: Readonly<Record<string, number>>;
    detail?: string;
    waivedBy?: string;
  }) => {
    const numbers = Object.entries(it.numbers).map(([name, value]) => `, ${name} ${value}`);
    const parts = numbers.join('') + (it.detail === undefined ? '' : `: ${it.detail}`);
    const description = t`${it.source} on ${it.instance}: ${translated(vetoCodes[it.objection])} of ${it.of}${parts}`;
    if (it.waivedBy === undefined) return description;
    return t`${description}; waiting will not help: add replicas, or list them in \`${it.waivedBy}\``;
  },
  'source-unheard': ({ source, silentMs }: { source: string; silentMs: number }) =>
    t`${source} has not reported for ${formatWholeUnitDuration(silentMs)}, so it is unknown whether the target is safe to disrupt`,
};

/**
 * Messages of the checks that a plan's actions and targets are valid, and that the targets have not changed since
 * planning.
 */
const targets = {
  'no-action': () => t`the plan has no action`,
  'named-twice': ({ action, target }: { action: string; target: string }) => t`${action} names ${target} twice`,
  'targets-named': ({ count }: { count: number }) => t`targets: ${count}`,
  'not-in-inventory': ({ target }: { target: string }) => t`${target} is not in the inventory`,
  'all-in-inventory': () => t`all in the inventory`,
  'not-supported': ({ action, target }: { action: string; target: string }) =>
    t`no integration supports ${action} on ${target}`,
  'all-supported': () => t`every action is supported`,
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
    t`${target} has changed meanwhile: it was ${generationText(before)}, is ${generationText(now)}`,
  'members-changed': ({ gone, come }: { gone: readonly string[]; come: readonly string[] }) =>
    t`members changed: ${[...gone.map((id) => `-${id}`), ...come.map((id) => `+${id}`)].join(' ')}`,
  'not-in-footprint': ({ target }: { target: string }) => t`${target} is not among the resources that the plan affects`,
  'footprint-holds': () => t`unchanged since the plan was made`,
};

/** Limits on what a plan takes out of service. */
const blastRadius = {
  'targets-at-once': ({ targets, max }: { targets: number; max: number }) => t`${targets} targets; the limit is ${max}`,
  'capacity-at-once': ({ ratio, maxRatio }: { ratio: number; maxRatio: number }) =>
    t`it interrupts ${formatRatio(ratio)} of the replicas of a workload at once; the limit is ${formatRatio(maxRatio)}`,
  'healthy-remain': (it: { workload: string; remaining: number; min: number; desired: number }) =>
    t`${it.workload}: ${it.remaining} healthy would remain; the minimum is ${it.min} of ${it.desired}`,
  'takes-no-healthy-member': () => t`disrupts no healthy member`,
  'in-sync-remain': (it: { group: string; remaining: number; members: number; min: number }) =>
    t`${it.group}: ${it.remaining} of ${it.members} would stay in sync; the minimum is ${it.min}`,
  'takes-no-member-in-sync': () => t`disrupts no in-sync member`,
  /** The chosen new leader is not online and in sync. If the plan names no member, no other member qualifies. */
  'leader-not-able': ({ group, member }: { group: string; member: string | null }) =>
    t`${group}: ${member ?? t`no other member`} is not online and in sync`,
  'zones-not-limited': () => t`not required by the policy`,
  'no-zone-taken-from': () => t`no healthy member is disrupted`,
  'zones-taken-from': ({ zones }: { zones: readonly string[] }) => t`disrupts healthy members in ${zones.join(', ')}`,
  'zones-taken-from-in-turn': ({ zones }: { zones: readonly string[] }) =>
    t`disrupts healthy members in ${zones.join(', ')}, one at a time`,
  'zone-unknown': ({ node }: { node: string }) => t`unknown zone of ${node}`,
};

/**
 * Messages of the checks that limit how often and how soon the agent acts, such as change budgets, cooldowns and
 * circuit breakers.
 */
const rateLimits = {
  'budget-spent': (it: { used: number; planned: number; count: number; windowMs: number }) =>
    t`${it.used} used and ${it.planned} planned; the budget is ${it.count} per ${formatWholeUnitDuration(it.windowMs)}`,
  'budget-of-target': ({ count, windowMs }: { count: number; windowMs: number }) =>
    t`at most ${count} per ${formatWholeUnitDuration(windowMs)}`,
  'budget-left': ({ changes, count, windowMs }: { changes: number; count: number; windowMs: number }) =>
    t`${changes} of ${count} per ${formatWholeUnitDuration(windowMs)}`,
  'cooling-down': ({ target, elapsedMs, cooldownMs }: { target: string; elapsedMs: number; cooldownMs: number }) =>
    t`${target}: last action ${formatWholeUnitDuration(elapsedMs)} ago; the cooldown is ${formatWholeUnitDuration(cooldownMs)}`,
  'cooled-down': ({ cooldownMs }: { cooldownMs: number }) => t`${formatWholeUnitDuration(cooldownMs)} per target`,
  'cause-lasted': ({ lastedMs, minMs }: { lastedMs: number; minMs: number }) =>
    t`lasted ${formatWholeUnitDuration(lastedMs)}; the minimum is ${formatWholeUnitDuration(minMs)}`,
  'breaker-open': ({ target, why }: { target: string; why: string }) => t`open on ${target}: ${why}`,
  'breaker-closed': () => term('closed'),
  'keeps-failing': (it: { target: string; failed: number; failedMax: number; useless: number; uselessMax: number }) =>
    t`${it.target}: ${it.failed} failed (limit ${it.failedMax}), ${it.useless} had no effect (limit ${it.uselessMax})`,
};

/** Recovery from an outage. */
const recovery = {
  'set-aside': ({ why }: { why: string }) => t`${why}; waived, because the plan only starts what is down`,
  'not-enough': ({ why }: { why: string }) => t`the change is kept, but was not enough: ${why}`,
  'killed-while-verifying': ({ instances }: { instances: readonly string[] }) =>
    t`${instances.join(', ')} was started, then killed again (SIGKILL) during verification; this counts as a new fault`,
  'lifted-by': ({ why, person, untilMs }: { why: string; person: string; untilMs: number }) =>
    t`${why}; overridden by ${formatOperatorId(person)} until ${formatTimeOfDay(untilMs)}`,
  'gives-nothing-back': () => t`the plan does not start anything that is down`,
  'needs-met': () => t`its dependencies are available`,
  'needs-quorum': (it: { workload: string; group: string; inSync: number; quorum: number }) =>
    t`${it.workload} needs ${it.group}, which has ${it.inSync} in sync and needs ${it.quorum}; restore that first`,
  'needs-workload': ({ workload, needed }: { workload: string; needed: string }) =>
    t`${workload} needs ${needed}, which has no running instance; restore that first`,
  'started-at-once': ({ count, most }: { count: number; most: number }) =>
    t`${count} started at once; the limit is ${most}, and doubles once they recover`,
  'first-group-failed': ({ count }: { count: number }) =>
    t`the first instances that were started did not recover, so ${count} more are not started: the cause is elsewhere`,
  'not-stopped-as-a-whole': () => t`no workload was shut down gracefully as a whole`,
  'stopped-as-a-whole': ({ workload }: { workload: string }) =>
    t`all of ${workload} was shut down gracefully, perhaps on purpose`,
};

/** Descriptions of manual changes. */
const manualChanges = {
  restart: (who: string, what: string) => t`${who} restarted ${what}`,
  start: (who: string, what: string) => t`${who} started ${what}`,
  stop: (who: string, what: string) => t`${who} stopped ${what}`,
  scale: (who: string, what: string) => t`${who} scaled ${what}`,
  settings: (who: string, what: string) => t`${who} changed the settings of ${what}`,
  version: (who: string, what: string) => t`${who} changed the version of ${what}`,
  other: (who: string, what: string) => t`${who} acted on ${what}`,
} as const;

/** Operators' holds and manual changes. */
const operatorActivity = {
  'target-held': ({ target, person, leftMs, why }: { target: string; person: string; leftMs: number; why: string }) =>
    // A hold without a person is the agent's own, after a result that it could not verify.
    person === 'unknown'
      ? t`${target} is held until someone resumes it: ${why}`
      : t`${target} is held by ${formatOperatorId(person)} for ${durationText(leftMs)}: ${why}`,
  'nothing-held': () => t`no affected resource is on hold`,
  'changed-by-person': ({
    person,
    did,
    target,
    settings,
  }: {
    person: string | null;
    did: keyof typeof manualChanges;
    target: string;
    /** Set for a deploy that kept the image's name: the settings that it changed, as far as they are known. */
    settings?: readonly string[];
  }) => {
    const who = person ?? t`a person`;
    if (settings === undefined) return manualChanges[did](who, target);
    return settings.length === 0
      ? t`${who} redeployed ${target}`
      : t`${who} changed ${settings.join(', ')} of ${target}`;
  },
  'left-to-person': ({ change, agoMs, untilMs }: { change: string; agoMs: number; untilMs: number }) =>
    t`${change} ${durationText(agoMs)} ago; left alone until ${formatTimeOfDay(untilMs)}`,
  'nobody-changes-it': () => t`no operator is changing the affected resources`,
};

/** Mode, evidence, rehearsal, window and track record checks. */
const trust = {
  'mode-observe': () => t`observe: nothing is done`,
  'mode-propose': () => t`propose: every action needs approval`,
  'mode-guarded': () => t`guarded: every step can be undone or needs no undo`,
  'mode-guarded-final': ({ action }: { action: string }) => t`guarded: ${action} cannot be undone`,
  'always-asks': ({ action }: { action: string }) => t`${action} always needs approval`,
  'mode-autonomous': () => term('autonomous'),
  'plan-origin': ({ origin }: { origin: 'rules' | 'model' | 'person' }) => t`from ${term(origin)}`,
  'model-may-choose': ({ playbook }: { playbook: string }) => t`a model may choose ${playbook}`,
  'model-may-not-choose': ({ playbook }: { playbook: string }) =>
    t`a model chose ${playbook}, which the policy does not allow`,
  'engine-speaks-for-it': () => t`reported by an engine`,
  'queried-may-scale': () => t`queried telemetry, trusted enough to scale`,
  'only-queried': () => t`it needs queried telemetry, and no rule that grants it has \`evidence: queried\``,
  'queried-accepted': () => t`its rule accepts queried telemetry`,
  'trust-changed': () => t`the trust level of its evidence has changed`,
  'only-pushed': () => t`it relies on log text or pushed telemetry, on which the agent never acts alone`,
  'not-rehearsed': ({ status }: { status: 'none' | 'cannot-rehearse' }) => term(status),
  'no-slo-at-stake': () => t`it costs no SLO time`,
  'data-rehearsed': ({ awayMs }: { awayMs: number }) =>
    awayMs === 0 ? t`no data becomes unavailable` : t`data is unavailable for ${formatWholeUnitDuration(awayMs)}`,
  'slo-rehearsed': ({ withPlanMs, doNothingMs }: { withPlanMs: number; doNothingMs: number }) =>
    t`${formatWholeUnitDuration(withPlanMs)} of SLO lost with the plan, ${formatWholeUnitDuration(doNothingMs)} doing nothing`,
  'window-open': ({ why, leftMs }: { why: string; leftMs: number }) => t`${why} (ends in ${durationText(leftMs)})`,
  'no-window-open': () => t`none is open`,
  'error-budget-left': ({ slo, ratio, minRatio }: { slo: string; ratio: number | null; minRatio: number }) =>
    t`${slo}: ${ratio === null ? term('unknown') : formatRatio(ratio)} of its error budget left; the minimum is ${formatRatio(minRatio)}`,
  'error-budget-pushed': ({ slo }: { slo: string }) =>
    t`${slo}: measured only by pushed telemetry, which cannot block an action`,
  'record-of-rule': (it: { succeeded: number; succeededMin: number; lowerBound: number; lowerBoundMin: number }) =>
    t`${it.succeeded} successes (minimum ${it.succeededMin}), success rate lower bound ${formatRatio(it.lowerBound)} (minimum ${formatRatio(it.lowerBoundMin)})`,
  'rule-defective': ({ rule, value }: { rule: string; value: string | null }) =>
    value === null
      ? t`rule ${rule} has a condition that can never hold, so its actions need an approval; run homeostat policy lint`
      : t`rule ${rule} has an invalid value (${value}), so its actions need an approval; run homeostat policy lint`,
  'record-demoted': ({ why }: { why: string }) => t`${why}; demoted by a failure until an operator resets the record`,
  'no-rule': ({ action, target }: { action: string; target: string }) => t`no rule allows ${action} on ${target}`,
  'guard-failed': ({ detail }: { detail: string }) => t`the guard failed: ${detail}`,
};

/** Approval requests and their results. */
const approvals = {
  'nobody-may-answer': () => t`the policy names no approver`,
  'no-face-to-answer-on': () => t`no front end is connected to receive approvals`,
  'nobody-answered': () => t`no approver answered in time`,
  'approved-by': ({ people }: { people: readonly string[] }) =>
    t`approved by ${people.map(formatOperatorId).join(', ')}`,
  'approval-supposed': () => t`approval assumed`,
  'asked-for-again': ({ person, decision }: { person: string; decision: string }) =>
    t`${formatOperatorId(person)} asked for the repair of ${decision} again`,
  'approval-closed': ({ state, why }: { state: 'rejected' | 'revoked' | 'withdrawn'; why: string | null }) =>
    // The reason for a rejection or a revocation already says which it is.
    why === null ? term(state) : state === 'withdrawn' ? `${term(state)}: ${why}` : why,
  'asked-and-approved': ({ approval, rule, why }: { approval: string; rule: string; why: string }) =>
    t`${approval}; required by ${rule}: ${why}`,
  'rejected-by': ({ person, reason }: { person: string; reason: string | null }) =>
    t`rejected by ${formatOperatorId(person)}${reason === null ? '' : `: ${reason}`}`,
  'revoked-by': ({ person, reason }: { person: string; reason: string | null }) =>
    t`revoked by ${formatOperatorId(person)}${reason === null ? '' : `: ${reason}`}`,
};

/**
 * What would have to change for the agent to act without approval. Each completes the sentence "it would be auto if".
 */
const conditions = {
  'if-stop-released': () => t`STOP were released`,
  'if-resumed': () => t`the agent were resumed`,
  'if-lease-held': () => t`this agent held the lease`,
  'if-hold-released': () => t`the hold were released`,
  'if-no-plan-in-flight': () => t`no other plan were in flight`,
  'if-facts-fresh': () => t`the facts were refreshed`,
  'if-data-age': ({ maxMs }: { maxMs: number }) => `data.ageMs <= ${maxMs}`,
  'if-fewer-unhealthy': () => t`fewer instances were unhealthy`,
  'if-error-budget': ({ minRatio }: { minRatio: number }) =>
    t`at least ${formatRatio(minRatio)} of the error budget were left`,
  'if-breaker-reset': () => t`an operator reset the breaker`,
  'if-record-earned': ({ rule, why }: { rule: string; why: string }) =>
    t`the track record of ${rule} met its thresholds (${why})`,
  'if-somebody-answered': () => t`an approver were available`,
  'if-later': ({ waitMs }: { waitMs: number }) => t`${durationText(waitMs)} had passed`,
  'if-approved': () => t`a person approved`,
  'if-approved-by': ({ need, from }: { need: number; from: readonly string[] }) =>
    t`${need} of ${from.join(', ')} approved`,
  'if-rule-matched': ({ clauses }: { clauses: readonly string[] }) => clauses.join(' && '),
  'if-mode': ({ mode }: { mode: string }) => `mode: ${mode}`,
  'if-all': ({ conditions }: { conditions: readonly string[] }) => conditions.join(t` and `),
};

export const guardMessages = {
  ...stopConditions,
  ...sourceChecks,
  ...targets,
  ...blastRadius,
  ...rateLimits,
  ...recovery,
  ...operatorActivity,
  ...trust,
  ...approvals,
  ...conditions,
};
