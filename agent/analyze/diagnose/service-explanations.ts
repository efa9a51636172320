import { infrastructureName } from '../../../model/cluster/infrastructure.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { phrase } from '../../../model/messages/language.ts';
import { statement, templated } from '../../../model/statement.ts';
import { isMetricsRelay, workloadsNamedIn } from '../../monitor/counter-subjects.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { addedMs, areFailing, type Calls, callsBetween } from '../services/calls.ts';
import { coordinatorsOf, poolsOf, suppliersOf } from '../services/pools.ts';
import { calleesOf, callersOf, sendersOf, servicesBehind } from '../services/service-graph.ts';
import { isOutage } from '../services/symptoms.ts';
import { type DiagnosisContext, raisedSignalsOf } from './hypothesis.ts';
import { hasLostReplica, isJustReplaced, isPartlyDown } from './service-changes.ts';
import {
  awaitsResults,
  countsFailures,
  getsLittleWork,
  hasRegressed,
  type Impairment,
  isAbnormal,
  isClearlyAbove,
  isMeasured,
  isOnlySilent,
  isSlower,
  lapsedRatioOf,
  onlyRelays,
  type ServiceState,
  servesUsualLoad,
  serviceStateOf,
} from './service-state.ts';

/** The state of one service accounts for the trouble of another. */
export interface Explanation {
  readonly effect: ServiceState;
  readonly cause: ServiceState;
  /** The effect waits for the cause, gets its work from it, or has no known edge to it. */
  readonly link: 'dependency' | 'producer' | 'none';
  /** How much of the effect's added latency is spent in the cause. */
  readonly delayMs: number;
  /** The effect's errors name the cause. */
  readonly isNamed: boolean;
  /** As the effect's metrics count them. */
  readonly calls?: Calls | undefined;
}

/** Calls that are not measured may be several for each request, so this share of the added latency is enough. */
const explainedLatencyRatio = 0.1;

export const isStuck = ({ isDown, impairment }: ServiceState): boolean =>
  isDown || impairment?.kind === 'unresponsive' || impairment?.kind === 'blocked' || impairment?.kind === 'stalled';

const hasCpuStopped = ({ now, usual }: ServiceState): boolean =>
  Number.isNaN(now.donePerS) && now.cpuRatio === 0 && usual.cpuRatio > 0;

const asFrozen = (service: ServiceState): ServiceState => ({
  ...service,
  silence: service.silence ?? statement('cpu-stopped', { service: service.id }),
});

const asLapsed = (service: ServiceState): ServiceState => ({
  ...service,
  silence: service.silence ?? templated(phrase('a steady counter of {0} is no longer seen to grow'), service.id),
});

/** If several dependencies have stopped, the caller has more likely stopped calling them. */
const namedOrSole = (steps: readonly Explanation[]): Explanation[] =>
  steps.filter(({ isNamed }) => isNamed || steps.length === 1);

/** Which services account for which, from those with symptoms on. Each service's samples are read once. */
export class ExplanationGraph {
  readonly services: ServiceState[];
  readonly steps: Explanation[] = [];
  readonly #context: DiagnosisContext;
  readonly #states: Map<string, ServiceState>;
  readonly #awaitedBy = memoizeWeak((service: ServiceState) => this.#amongDependencies(service));

  constructor(context: DiagnosisContext, victims: readonly ServiceState[], traced?: readonly Explanation[]) {
    this.#context = context;
    this.#states = new Map(victims.map((victim) => [victim.id, victim]));
    this.services = [...this.#states.values()];
    const listed = new Set(this.#states.keys());
    for (const service of this.services)
      for (const step of traced ? this.#withTraces(service, traced) : this.#explanationsOf(service)) {
        const { id } = step.cause;
        this.steps.push(step);
        if (!listed.has(id)) this.services.push(step.cause);
        listed.add(id);
      }
  }

  #stateOf(id: string, beside: ServiceState): ServiceState {
    const state = this.#states.get(id) ?? serviceStateOf(this.#context, id, beside.onsetMs, beside);
    this.#states.set(id, state);
    return state;
  }

  /** Traces have judged the services that they show, so metrics add only the others. */
  #withTraces(service: ServiceState, traced: readonly Explanation[]): Explanation[] {
    // Time that is lost on the way to a service is not spent in its dependencies.
    if (traced.some(({ cause }) => cause.id === service.id)) return [];
    const measured = this.#explanationsOf(service).filter(
      ({ cause }) => cause.impairment !== null && !this.#context.monitor.calls.services.has(cause.id),
    );
    return [...traced.filter(({ effect }) => effect.id === service.id), ...measured];
  }

  #explanationsOf(service: ServiceState): Explanation[] {
    const context = this.#context;
    const { id, isDown, isBehind, now, usual } = service;
    if (onlyRelays(service)) return this.#amongSenders(service);
    const isRunning = context.topology.instancesOfWorkload.get(id)?.some(({ state }) => state === 'running');
    if (service.isWaiting) return this.#awaitedBy(service);
    if (hasLostReplica(context, service) || (isDown && !isRunning) || isJustReplaced(context, service)) return [];
    if (!isAbnormal(service) && !(isBehind && !isClearlyAbove(now.donePerS, usual.donePerS))) return [];
    if (service.impairment?.isProbed) return this.#amongProbed(service, service.impairment);
    const awaited = this.#awaitedBy(service);
    const linked = awaited.length > 0 || service.silence === null ? awaited : this.#amongProducers(service);
    const isOnlyCounted =
      !isDown && service.impairment === null && (service.silence !== null || countsFailures(service));
    return linked.length > 0 || !isOnlyCounted ? linked : this.#amongOutages(service);
  }

  /**
   * A command probe's work may pass through any workload of the application. One that is down or impaired accounts for its
   * failure, and otherwise one that has just been changed. One that has only fallen silent may have been given no work.
   */
  #amongProbed(effect: ServiceState, { kind, text }: Impairment): Explanation[] {
    const { monitor, topology } = this.#context;
    const others = [...topology.workloads.keys()]
      .filter((id) => id !== effect.id && !topology.jobs.has(id) && !infrastructureName.test(id))
      .filter((id) => applicationOf(monitor, id) === applicationOf(monitor, effect.id))
      .map((id) => this.#stateOf(id, effect));
    const unwell = others.filter(({ isDown, impairment }) => isDown || (impairment !== null && !impairment.isProbed));
    const changed = others
      .filter(({ change }) => change !== undefined && effect.change === undefined)
      .map((state) => ({ ...state, impairment: { kind, text } }));
    const callees = calleesOf(topology, effect.id);
    return (unwell.length > 0 ? unwell : changed).map((cause) => {
      const link = callees.includes(cause.id) ? 'dependency' : 'none';
      return { effect, cause, link, delayMs: 0, isNamed: false };
    });
  }

  /** An outage of the same incident accounts for counters, even if no edge is known. */
  #amongOutages(effect: ServiceState): Explanation[] {
    const { topology } = this.#context;
    const outages = raisedSignalsOf(this.#context).filter(isOutage);
    return [...new Set(outages.flatMap(({ entity }) => servicesBehind(topology, entity)))].map((id) => ({
      effect,
      cause: this.#stateOf(id, effect),
      link: 'none',
      delayMs: 0,
      isNamed: false,
    }));
  }

  /** A dependency without metrics is looked through. */
  #dependenciesOf(service: ServiceState): ServiceState[] {
    const reached = new Map([[service.id, service]]);
    const isPool = coordinatorsOf(this.#context, service.id).length > 0;
    for (const state of reached.values()) {
      if (state !== service && (isMeasured(state) || state.isDown)) continue;
      for (const id of calleesOf(this.#context.topology, state.id))
        if (!reached.has(id) && !isMetricsRelay(id)) reached.set(id, this.#stateOf(id, state));
      for (const id of isPool || state.isDown ? [] : poolsOf(this.#context, state.id)) {
        const pool = this.#stateOf(id, state);
        // Workers rest when nobody waits for them.
        if (awaitsResults(service) || pool.isDown || pool.impairment !== null) reached.set(id, pool);
      }
    }
    reached.delete(service.id);
    return [...reached.values()];
  }

  #amongDependencies(effect: ServiceState): Explanation[] {
    const context = this.#context;
    const isRegression = !effect.isWaiting && hasRegressed(effect);
    const named = effect.errors === null ? [] : workloadsNamedIn(context.topology, effect.errors.text);
    const linked = this.#dependenciesOf(effect).map((callee) =>
      named.includes(callee.id) && lapsedRatioOf(context, callee.id) > 0 ? asLapsed(callee) : callee,
    );
    const unlinked = named
      .filter((id) => id !== effect.id && !linked.some((callee) => callee.id === id))
      .map((id) => this.#stateOf(id, effect));
    const steps = [...linked, ...unlinked].map((cause): Explanation => {
      const calls = callsBetween(context, effect.id, cause.id, effect.usualUntilMs);
      const link = unlinked.includes(cause) ? 'none' : 'dependency';
      const delayMs = delaySpentIn(effect, cause, calls);
      return { effect, cause, link, delayMs, isNamed: named.includes(cause.id), calls };
    });
    const proven = provenAmong(context, steps, isRegression);
    if (proven.length > 0 || isRegression) return proven;
    const { impairment, now, errors } = effect;
    const keepsTrying = errors !== null || impairment?.kind === 'failing' || (impairment !== null && now.active >= 0.5);
    const still = steps.filter(({ cause }) => keepsTrying && hasCpuStopped(cause));
    return namedOrSole(still).map((step) => ({ ...step, cause: asFrozen(step.cause) }));
  }

  /** A service that has fallen silent may only have been given nothing to do. Failing that, its pool may have stopped. */
  #amongProducers(effect: ServiceState): Explanation[] {
    if (effect.isBehind) return [];
    const context = this.#context;
    const waitsForIt = ({ id }: ServiceState) =>
      this.#awaitedBy(this.#stateOf(id, effect)).some(({ cause }) => cause.id === effect.id);
    const starves = (supplier: ServiceState) => {
      const { isDown, silence, errors, impairment } = supplier;
      if (isDown) return true;
      if (silence !== null) return !((errors !== null || awaitsResults(supplier)) && waitsForIt(supplier));
      const isBroken = impairment !== null || errors !== null;
      return isBroken && !servesUsualLoad(supplier) && !hasCpuStopped(effect) && !waitsForIt(supplier);
    };
    const causes: ServiceState[] = [];
    const reached = new Set(suppliersOf(context, effect.id));
    for (const id of reached) {
      const state = this.#stateOf(id, effect);
      const supplier = lapsedRatioOf(context, id) === 1 ? asLapsed(state) : state;
      // A coordinator that is alive only passes work on, and so does a stage that gets none itself.
      const isCoordinator = coordinatorsOf(context, effect.id).includes(id);
      const isIdle = isCoordinator && !state.isDown && isOnlySilent(state) && lapsedRatioOf(context, id) < 1;
      if (id !== effect.id && !isIdle && starves(supplier)) causes.push(supplier);
      else if (isCoordinator || getsLittleWork(state)) for (const next of suppliersOf(context, id)) reached.add(next);
    }
    if (causes.length === 0) return this.#amongPools(effect);
    return causes.map((cause) => ({ effect, cause, link: 'producer', delayMs: 0, isNamed: false }));
  }

  /** A coordinator that is alive and is given work counts none if its pool does none. */
  #amongPools(effect: ServiceState): Explanation[] {
    return (lapsedRatioOf(this.#context, effect.id) < 1 ? poolsOf(this.#context, effect.id) : [])
      .map((id) => this.#stateOf(id, effect))
      .filter(({ silence }) => silence !== null)
      .map((cause) => ({ effect, cause, link: 'dependency', delayMs: 0, isNamed: false }));
  }

  /** A relay's counters describe the services that send them. */
  #amongSenders(effect: ServiceState): Explanation[] {
    const { topology } = this.#context;
    const link = callersOf(topology, effect.id).length > 0 ? 'producer' : 'none';
    const senders = sendersOf(topology, effect.id).map((id) => this.#stateOf(id, effect));
    const [frozen, other] = senders.filter(hasCpuStopped);
    return senders
      .map((sender) => (sender === frozen && other === undefined ? asFrozen(sender) : sender))
      .filter((cause) => isAbnormal(cause) || cause.isBehind)
      .map((cause) => ({ effect, cause, link, delayMs: 0, isNamed: false }));
  }
}

/** Of one service's steps to its dependencies, those that account for its trouble. */
function provenAmong(context: DiagnosisContext, steps: readonly Explanation[], isRegression: boolean): Explanation[] {
  const isQuiet = ({ cause }: Explanation) => isOnlySilent(cause) && !cause.isDown;
  const lacksReplicas = ({ effect, cause, calls }: Explanation) =>
    !isRegression && !effect.hasSurge && isPartlyDown(context, cause) && (calls === undefined || areFailing(calls));
  const pools = steps.filter(({ cause }) => cause.silence !== null && coordinatorsOf(context, cause.id).length > 0);
  const accounting = steps.filter((step) => accountsFor(step, isRegression) || lacksReplicas(step));
  const impaired = accounting.filter((step) => !isQuiet(step));
  const silent = namedOrSole(accounting.filter(isQuiet)).filter((step) => !pools.includes(step));
  // A pool rests too while its client waits for something else.
  return impaired.length + silent.length > 0 || isRegression ? [...impaired, ...silent] : pools;
}

/** 0 where the latency is not measured. */
function delaySpentIn(caller: ServiceState, callee: ServiceState, calls: Calls | undefined): number {
  const callsPerRequest = (calls?.now.donePerS ?? Number.NaN) / caller.now.donePerS;
  const delayMs = Number.isFinite(callsPerRequest)
    ? callsPerRequest * Math.max((calls && addedMs(calls)) || 0, addedMs(callee) || 0)
    : addedMs(callee);
  return Math.max(0, delayMs || 0);
}

/** @param isRegression the caller has done badly since its last change */
function accountsFor(step: Explanation, isRegression: boolean): boolean {
  const { effect: caller, cause: callee, calls } = step;
  const kind = callee.impairment?.kind;
  if (isStuck(callee)) return true;
  // A service that receives nothing is explained only by what stops it from finishing anything.
  if (caller.impairment === null && caller.silence === null && caller.errors === null) return false;
  const isFailing = caller.impairment?.kind === 'failing' || (caller.impairment === null && caller.errors !== null);
  // A broken release makes its own calls fail, or stop.
  if (isRegression && isFailing && !(kind && callee.change)) return false;
  if (kind === 'failing') return true;
  const callsSucceed = calls !== undefined && !areFailing(calls);
  if (kind === undefined) {
    if (callee.silence !== null && (isFailing || step.isNamed)) return true;
    if ((caller.impairment === null || (isFailing && !callsSucceed)) && countsFailures(callee)) return true;
    // A caller that hangs makes no calls. One that fails early makes fewer, of which none fails.
    const makesCalls = caller.impairment !== null && caller.impairment.kind !== 'unresponsive';
    return makesCalls && callee.hasLostTraffic && !callsSucceed;
  }
  // A slow dependency makes requests fail by timeouts, and those take time.
  if (isFailing && callsSucceed && !isSlower(caller.now.durationMs, caller.usual.durationMs)) return false;
  const isUntimed = Number.isNaN(addedMs(callee)) && calls === undefined;
  return isUntimed || !(step.delayMs < explainedLatencyRatio * addedMs(caller));
}
