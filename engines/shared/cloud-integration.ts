import type {
  IntegrationCheckContext,
  IntegrationCheckFinding,
  IntegrationContext,
  OpenIntegrationResult,
} from '../../agent/integration.ts';
import type { Collector } from '../../agent/ports.ts';
import type { ActionName } from '../../model/actions.ts';
import { t } from '../../model/messages/language.ts';
import type { Observation } from '../../model/observation.ts';
import { wellKnownMetrics } from '../../model/telemetry/metrics.ts';
import { type RepeatingTask, startRepeatingTask } from '../../net/repeat.ts';
import { cloudActuator } from './cloud-actuator.ts';
import type { CloudContext, CloudPollResult, CloudProvider } from './cloud-provider.ts';

const pollTimeoutMs = 30_000;

function observationsOf(
  { groups, conditions = [] }: CloudPollResult,
  source: string,
  observedAtMs: number,
): Observation[] {
  const { unit, type } = wellKnownMetrics['node_group.running'];
  const samples = groups.map(({ id, members }): Observation => {
    const value = members.filter(({ state }) => state === 'running').length;
    const entity = { kind: 'node-group', id } as const;
    return { source, observedAtMs, kind: 'metric', entity, name: 'node_group.running', unit, type, value };
  });
  return [{ source, observedAtMs, kind: 'inventory', part: { nodeGroups: groups, conditions } }, ...samples];
}

function cloudCollector(
  name: string,
  cloud: CloudProvider,
  intervalMs: number,
  context: IntegrationContext,
): Collector {
  const { clock, timer } = context;
  let rounds: RepeatingTask | null = null;
  let stopped = new AbortController();
  const observe = async (signal: AbortSignal, isForEffect = false) => {
    const observedAtMs = clock.nowMs();
    const state = await cloud.poll(signal, isForEffect);
    return { observations: observationsOf(state, name, observedAtMs), problems: state.problems ?? [] };
  };
  return {
    name,
    start(emit, report) {
      stopped = new AbortController();
      const { signal } = stopped;
      rounds = startRepeatingTask({ clock, timer, intervalMs }, async () => {
        const { observations, problems } = await observe(
          AbortSignal.any([signal, AbortSignal.timeout(pollTimeoutMs)]),
        ).catch(({ message }: Error) => ({ observations: [], problems: [message] }));
        if (signal.aborted) return;
        if (observations.length > 0) emit(observations);
        for (const problem of problems) report(problem);
      });
    },
    stop() {
      rounds?.end();
      stopped.abort();
    },
    readFacts: ({ timeoutMs }, done) =>
      void observe(AbortSignal.timeout(timeoutMs), true).then(
        ({ observations }) => done({ ok: true, observations }),
        ({ message }) => done({ ok: false, code: 'ENGINE_UNREACHABLE', message }),
      ),
  };
}

/** Builds the fields that all cloud integrations have in common, including their `open` and `check` functions. */
export function cloudIntegrationBase<Settings extends { readonly interval: number }>(
  kind: string,
  actions: readonly ActionName[],
  open: (settings: Settings, context: CloudContext) => Promise<CloudProvider>,
) {
  return {
    kind,
    trust: 'engine',
    owns: ['node-group'],
    actions,
    checkTimeoutMs: 20_000,
    async open(settings: Settings, context: IntegrationContext): Promise<OpenIntegrationResult> {
      const cloud = await open(settings, context);
      const collector = cloudCollector(kind, cloud, settings.interval, context);
      return { ok: true, collector, actuator: cloudActuator(kind, actions, cloud, context.clock) };
    },
    check: (settings: Settings, context: IntegrationCheckContext): Promise<IntegrationCheckFinding[]> =>
      open(settings, context)
        .then((cloud) => cloud.check(context.signal))
        .catch(({ message }: Error) => [
          { result: 'FAIL', what: 'API', says: message, fix: t`docs/engines/${kind}.md lists what it needs` },
        ]),
  } as const;
}
