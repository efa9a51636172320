import type { ApiCallBudget, Clock, Collector, Timer } from '../../agent/ports.ts';
import type { ClusterSelector } from '../../model/telemetry/cluster-selector.ts';
import { formatHttpFailure } from '../../net/fetch-text.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import type { HttpEndpoint } from '../prometheus/client.ts';
import { readAlertmanagerState } from './client.ts';

export interface AlertmanagerCollectorOptions {
  readonly server: HttpEndpoint;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly calls: ApiCallBudget;
  readonly areSymptoms?: boolean | undefined;
  readonly only?: ClusterSelector | undefined;
  /** Poll interval in ms. Default 15,000, because alert rules are rarely evaluated more often than that. */
  readonly intervalMs?: number;
}

const pollTimeoutMs = 5_000;
/** Each poll makes two API calls: one for alerts and one for silences. */
const callsPerPoll = 2;

/** Polls an Alertmanager for firing alerts and active silences. */
export function alertmanagerCollector(options: AlertmanagerCollectorOptions): Collector {
  const { server, clock, timer, calls, areSymptoms, only, intervalMs = 15_000 } = options;
  const source = 'alertmanager';
  let stop = (): void => {};
  return {
    name: source,
    start(emit, report) {
      let isStopped = false;
      const rounds = startRepeatingTask({ clock, timer, intervalMs }, async () => {
        if (!calls.take(callsPerPoll)) return;
        const state = await readAlertmanagerState(server, AbortSignal.timeout(pollTimeoutMs), only);
        if (isStopped) return;
        if (!state.ok) return report(formatHttpFailure(state));
        const { alerts, silences } = state;
        const observedAtMs = clock.nowMs();
        emit([
          // Emit an empty inventory as a heartbeat, so that the agent knows when Alertmanager last responded.
          { kind: 'inventory', source, observedAtMs, part: {} },
          { kind: 'alerts', source, observedAtMs, alerts, silences, ...(areSymptoms && { areSymptoms }) },
        ]);
      });
      stop = () => {
        isStopped = true;
        rounds.end();
      };
    },
    stop: () => stop(),
    // `readFacts` supplies fresh data for the guard's check before an action. The guard does not use alerts, so the
    // result is empty.
    readFacts: (_request, done) => void timer.setAt(clock.nowMs(), () => done({ ok: true, observations: [] })),
  };
}
