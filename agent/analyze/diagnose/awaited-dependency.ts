import { statement } from '../../../model/statement.ts';
import { addedMs, callsBetween } from '../services/calls.ts';
import { calleesOf } from '../services/service-graph.ts';
import { failingAbove } from '../services/symptoms.ts';
import type { DiagnosisContext } from './hypothesis.ts';
import { isSlower, regressingRolloutOf, type ServiceState, serviceStateOf } from './service-state.ts';

/** How well a dependency's state explains its caller's trouble. Within a rank, the larger share of the delay wins. */
const ranks = { down: 4, stuck: 3, impaired: 2, unreached: 1, none: 0 };
/** Calls that are not measured may be several for each request, so this share of the added latency is enough. */
const explainedLatencyRatio = 0.1;

export const isMeasured = ({ now }: ServiceState): boolean =>
  [now.durationMs, now.tailMs, now.blocked].some(Number.isFinite);

export function calleeStates(context: DiagnosisContext, caller: ServiceState): ServiceState[] {
  return calleesOf(context.topology, caller.id).map((id) => serviceStateOf(context, id, caller.onsetMs, caller));
}

/** The dependency that best explains a service's trouble. One without metrics is looked through. */
export function awaitedDependency(
  context: DiagnosisContext,
  service: ServiceState,
  visited: ReadonlySet<string>,
  hasRegressed: boolean,
): ServiceState | undefined {
  const reached = new Map([[service.id, service]]);
  for (const state of reached.values()) {
    if (state !== service && (isMeasured(state) || state.isDown)) continue;
    for (const callee of calleeStates(context, state))
      if (!reached.has(callee.id) && !visited.has(callee.id)) reached.set(callee.id, callee);
  }
  reached.delete(service.id);
  const [best] = [...reached.values()]
    .map((callee) => ({ callee, ...explanationBy(context, service, callee, hasRegressed) }))
    .filter(({ rank }) => rank > ranks.none)
    .sort((a, b) => b.rank - a.rank || b.delayMs - a.delayMs);
  return best?.callee ?? (hasRegressed ? undefined : frozenAmong([...reached.values()], service));
}

/**
 * A dependency without metrics that has stopped using CPU altogether, while its caller keeps trying. If several have,
 * the caller has more likely stopped calling them.
 */
function frozenAmong(callees: readonly ServiceState[], { impairment, now }: ServiceState): ServiceState | undefined {
  const keepsTrying = impairment?.kind === 'failing' || (impairment !== null && now.active >= 0.5);
  const [frozen, other] = callees.filter(
    (callee) => Number.isNaN(callee.now.donePerS) && callee.now.cpuRatio === 0 && callee.usual.cpuRatio > 0,
  );
  if (!keepsTrying || frozen === undefined || other !== undefined) return undefined;
  return { ...frozen, impairment: { kind: 'unresponsive', text: statement('cpu-stopped', { service: frozen.id }) } };
}

function explanationBy(context: DiagnosisContext, service: ServiceState, callee: ServiceState, hasRegressed: boolean) {
  const calls = callsBetween(context, service.id, callee.id, service.usualUntilMs);
  const callsPerRequest = (calls?.now.donePerS ?? Number.NaN) / service.now.donePerS;
  const delayMs = Number.isFinite(callsPerRequest)
    ? callsPerRequest * Math.max((calls && addedMs(calls)) || 0, addedMs(callee) || 0)
    : addedMs(callee);
  const rankOf = (): number => {
    const kind = callee.impairment?.kind;
    if (callee.isDown) return ranks.down;
    // A service that receives nothing is explained only by what stops it from finishing anything.
    if (kind === 'unresponsive' || kind === 'blocked' || kind === 'stalled') return ranks.stuck;
    if (service.impairment === null) return ranks.none;
    const isFailing = service.impairment.kind === 'failing';
    // A broken release makes its own calls fail, or stop.
    if (hasRegressed && isFailing && !(kind && regressingRolloutOf(context, callee))) return ranks.none;
    if (kind === 'failing') return ranks.impaired;
    const callsSucceed = calls !== undefined && !(calls.now.failedRatio > failingAbove(calls.usual.failedRatio));
    // A caller that fails early makes fewer calls, of which none fails.
    if (kind !== 'slow') return callee.hasLostTraffic && !callsSucceed ? ranks.unreached : ranks.none;
    // A slow dependency makes requests fail by timeouts, and those take time.
    if (isFailing && callsSucceed && !isSlower(service.now.durationMs, service.usual.durationMs)) return ranks.none;
    return delayMs < explainedLatencyRatio * addedMs(service) ? ranks.none : ranks.impaired;
  };
  return { rank: rankOf(), delayMs: delayMs || 0 };
}
