import type { CheckContext, Finding, IntegrationContext, Opened } from '../agent/integration.ts';
import type { Collector } from '../agent/ports.ts';
import { type Repetition, repeat } from '../collectors/repeat.ts';
import { durationMs } from '../config/units.ts';
import type { ActionName } from '../model/actions.ts';
import type { Condition } from '../model/condition.ts';
import type { ActionId } from '../model/entity.ts';
import { wellKnownMetrics } from '../model/metrics.ts';
import type { GroupMember, LaunchCause, NodeGroup } from '../model/node-group.ts';
import type { Observation } from '../model/observation.ts';
import { phrase, t } from '../model/words/language.ts';
import { cloudActuator } from './cloud-actuator.ts';

/** A cloud's API for node groups. The checks that are the same for every cloud are in `cloud-actuator.ts`. */
export interface CloudProvider {
  /**
   * All configured groups.
   * @param isForEffect an action waits for the answer
   * @throws Error with a sentence that helps
   */
  poll(signal: AbortSignal, isForEffect: boolean): Promise<CloudState>;
  /** One group as it is now, past every cache. @throws Error where it is not configured, or cannot be read */
  control(groupId: string, signal: AbortSignal): Promise<GroupControls>;
  /** For `doctor`. Changes nothing. */
  check(signal: AbortSignal): Promise<Finding[]>;
}

export interface CloudState {
  readonly groups: readonly NodeGroup[];
  readonly conditions?: readonly Condition[];
  /** What could not be read, without making the rest untrue. */
  readonly problems?: readonly string[];
}

/**
 * Each change sends its request once. It throws `Rejected` where the request had no effect, and anything else where it may have had.
 * A change that the cloud does not offer is absent.
 */
export interface GroupControls {
  readonly group: NodeGroup;
  /** Why a member is protected. */
  whyProtected(member: GroupMember): string;
  /** How many members an action has created, where the cloud creates them one by one. */
  createdBy?(actionId: ActionId): number;
  /** One request towards `to`, which is above the present count. @returns the count after it */
  grow(to: number, actionId: ActionId): Promise<number>;
  remove(member: GroupMember): Promise<void>;
  park?(member: GroupMember): Promise<void>;
  unpark?(member: GroupMember): Promise<void>;
  setFloor?(to: number): Promise<void>;
}

export const pollInterval = durationMs
  .refine((ms) => ms >= 100 && ms <= 30_000, phrase('is not between 100ms and 30s'))
  .prefault('15s')
  .describe('time between two polls');

const pollTimeoutMs = 30_000;

/** The median of measured start times; null without any. */
export function medianMs(samples: readonly number[]): number | null {
  return samples.toSorted((a, b) => a - b)[Math.floor(samples.length / 2)] ?? null;
}

/** Tells a quota from a shortage by the cloud's error text, since neither cloud has a code for it there. */
export function launchCauseOf(text: string, patterns: { quota: RegExp; capacity: RegExp }): LaunchCause {
  if (patterns.quota.test(text)) return 'quota-exceeded';
  return patterns.capacity.test(text) ? 'no-capacity' : 'creation-failed';
}

function observationsOf({ groups, conditions = [] }: CloudState, source: string, observedAtMs: number): Observation[] {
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
  let rounds: Repetition | null = null;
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
      rounds = repeat({ clock, timer, intervalMs }, async () => {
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

export type CloudContext = Pick<IntegrationContext, 'clock' | 'calls' | 'pathOf'>;

/** What a cloud's descriptor shares with the others. */
export function cloudIntegration<Settings extends { readonly interval: number }>(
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
    async open(settings: Settings, context: IntegrationContext): Promise<Opened> {
      const cloud = await open(settings, context);
      const collector = cloudCollector(kind, cloud, settings.interval, context);
      return { ok: true, collector, actuator: cloudActuator(kind, actions, cloud, context.clock) };
    },
    check: (settings: Settings, context: CheckContext): Promise<Finding[]> =>
      open(settings, context)
        .then((cloud) => cloud.check(context.signal))
        .catch(({ message }: Error) => [
          { result: 'FAIL', what: 'API', says: message, fix: t`docs/engines/${kind}.md lists what it needs` },
        ]),
  } as const;
}
