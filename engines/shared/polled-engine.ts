import type {
  ClusterScanContext,
  EngineQuery,
  EngineQuerySubject,
  IntegrationCheckContext,
  IntegrationCheckFinding,
  IntegrationContext,
  OpenIntegrationResult,
} from '../../agent/integration.ts';
import type { ActionCall, Actuator, Collector, EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';
import type { ActionName, ActionParams, ActionSpec } from '../../model/actions.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { phrase, type Translate, t } from '../../model/messages/language.ts';
import type { MetricSample, Observation } from '../../model/observation.ts';
import { type RepeatingTask, startRepeatingTask } from '../../net/repeat.ts';
import { RequestRejected } from '../../net/rest-client.ts';
import { actionDeduplicator } from './action-deduplicator.ts';
import { PollTimes } from './poll-times.ts';
import { preflightOf } from './preflight.ts';
import { sharingReads } from './shared-reads.ts';

/**
 * An engine, such as Spark, that the agent polls for its state. Its processes are started and stopped by something
 * else, such as Docker or Kubernetes.
 */
export interface PolledEngine {
  /**
   * Reads the engine's current state.
   * @param isForEffect true if an action is waiting for this poll, so that all caches must be bypassed
   * @throws Error with a message that says how to fix the problem
   */
  poll(signal: AbortSignal, isForEffect: boolean): Promise<PollResult>;
  /** Inventory stored by an earlier agent process, which the guard needs even if the engine never responds. */
  readonly remembered?: InventoryPart | null;
  readonly actions: { readonly [Name in ActionName]?: ActionHandler<Name> };
  /** Human-readable lines about an entity, newest last. */
  describe(subject: EngineQuerySubject, signal: AbortSignal, t: Translate): Promise<string[]>;
  close?(): void;
}

export interface PollResult {
  readonly part: InventoryPart;
  readonly samples?: readonly Omit<MetricSample, 'kind' | 'source' | 'observedAtMs'>[];
  /** A one-line summary that `doctor` prints, such as `version 2.3.0, 2 TaskManagers, 1 job`. */
  readonly summary: string;
  /** Warnings that the `doctor` command prints after the summary, such as a missing permission. */
  readonly findings?: readonly IntegrationCheckFinding[];
}

export interface ActionRequest<Name extends ActionName = ActionName> extends Omit<ActionCall, 'spec'> {
  readonly spec: Pick<ActionSpec, 'target'> & {
    readonly name: Name;
    readonly params: ActionParams[Name];
  };
  readonly signal: AbortSignal;
}

export interface ActionHandler<Name extends ActionName> {
  /**
   * Reads and validates without changing anything.
   * @returns a function that sends the change
   * @throws Error with the reason for a refusal
   */
  prepare(request: ActionRequest<Name>): Promise<() => Promise<unknown>>;
  /** Whether the engine has applied the action. */
  isDone(request: ActionRequest<Name>): Promise<boolean>;
}

const pollEveryMs = 3_000;
const pollTimeoutMs = 10_000;
/**
 * A request that timed out may still run for this long. Until then, an action with no visible effect is `unknown`
 * rather than failed.
 */
const mayRunMs = 60_000;

function openPolled(name: string, engine: PolledEngine, context: IntegrationContext): OpenIntegrationResult {
  return {
    ok: true,
    collector: polledCollector(name, engine, context),
    actuator: polledActuator(name, engine, context),
    close: () => engine.close?.(),
  };
}

function polledCollector(source: string, engine: PolledEngine, { clock, timer }: IntegrationContext): Collector {
  let rounds: RepeatingTask | null = null;
  const times = new PollTimes();
  const observe = async (withinMs: number, isForEffect: boolean): Promise<Observation[]> => {
    const about = { source, observedAtMs: clock.nowMs() };
    const { result, observedAtMs } = await times.run(about.observedAtMs, isForEffect, () =>
      engine.poll(AbortSignal.timeout(withinMs), isForEffect),
    );
    const { part, samples = [] } = result;
    return [
      { source, observedAtMs, kind: 'inventory', part },
      ...samples.map((one) => ({ ...about, ...one, kind: 'metric' }) as const),
    ];
  };
  return {
    name: source,
    start(emit, report) {
      if (engine.remembered)
        emit([{ source, observedAtMs: clock.nowMs(), kind: 'inventory', part: engine.remembered }]);
      rounds = startRepeatingTask({ clock, timer, intervalMs: pollEveryMs }, () =>
        observe(pollTimeoutMs, false).then(emit, ({ message }) => report(message)),
      );
    },
    stop: () => rounds?.end(),
    readFacts: sharingReads(
      ({ timeoutMs }, done) =>
        void observe(timeoutMs, true).then(
          (observations) => done({ ok: true, observations }),
          ({ message }) => done({ ok: false, code: 'ENGINE_UNREACHABLE', message }),
        ),
    ),
  };
}

function polledActuator(name: string, { actions }: PolledEngine, { clock }: IntegrationContext): Actuator {
  const once = actionDeduplicator();
  const begin = (call: ActionCall) =>
    [
      actions[call.spec.name] as ActionHandler<ActionName>,
      { ...call, signal: AbortSignal.timeout(call.timeoutMs) },
    ] as const;
  const readBack = async (call: ActionCall, sinceMs: number): Promise<EngineActionResponse> => {
    const [handler, request] = begin(call);
    if (await handler.isDone(request)) return okActionResponse(`${name} confirms that the action was applied`);
    return {
      status: clock.nowMs() - sinceMs < mayRunMs ? 'unknown' : 'refused',
      detail: `${name} shows no effect of the action`,
    };
  };
  const apply = async (call: ActionCall): Promise<EngineActionResponse> => {
    const [handler, request] = begin(call);
    let isSent = false;
    try {
      const send = await handler.prepare(request);
      request.signal.throwIfAborted();
      isSent = true;
      await send();
    } catch (error) {
      return {
        status: isSent && !(error instanceof RequestRejected) ? 'unknown' : 'refused',
        detail: (error as Error).message,
      };
    }
    return readBack(call, clock.nowMs()).catch(unknownFromError);
  };
  return {
    name,
    actions: new Set(Object.keys(actions) as ActionName[]),
    apply: (call, done) => void once.run(call.actionId, () => apply(call)).then(done),
    preflight: preflightOf(async (call, { stopBeforeWrite }) => {
      const [handler, request] = begin(call);
      return handler.prepare(request).then(stopBeforeWrite, async ({ message }: Error) => {
        // A refusal and a failed read are both exceptions. This throws too if the engine does not answer.
        await handler.isDone(request);
        return refusedActionResponse(message);
      });
    }),
    readBack: (call, intendedAtMs, done) => void readBack(call, intendedAtMs).catch(unknownFromError).then(done),
  };
}

const unknownFromError = ({ message }: Error) => unknownActionResponse(message);

type Open<Settings> = (settings: Settings, context: IntegrationContext) => Promise<PolledEngine>;

/**
 * Opens the engine without its persisted state, runs `use`, and closes it. Used by the `doctor` command and for
 * queries.
 */
async function withEngine<Settings, Result>(
  open: Open<Settings>,
  settings: Settings,
  context: IntegrationCheckContext,
  use: (engine: PolledEngine) => Promise<Result>,
): Promise<Result> {
  const engine = await open(settings, { ...context, kept: { read: () => null, write: () => {} } });
  return use(engine).finally(() => engine.close?.());
}

/** The context in which a scan opens an engine: it keeps no state and shares no call budget. */
export function contextForScan(context: ClusterScanContext): IntegrationContext {
  return {
    ...context,
    clusterId: 'scan',
    calls: { perMinute: Number.POSITIVE_INFINITY, take: () => true, used: () => 0 },
    kept: { read: () => null, write: () => {} },
  };
}

/** Builds a query function that opens the engine and returns its description of one entity. */
export function createDescribeEntityQuery<Settings>(open: Open<Settings>): EngineQuery<Settings>['ask'] {
  return (settings, subject, context, t) =>
    withEngine(open, settings, context, (engine) => engine.describe(subject, context.signal, t));
}

/** Builds an integration's `open` and `check` functions for an engine that is polled. */
export function polledIntegration<Settings>(kind: string, open: Open<Settings>) {
  return {
    open: async (settings: Settings, context: IntegrationContext) =>
      openPolled(kind, await open(settings, context), context),
    check: (settings: Settings, context: IntegrationCheckContext): Promise<IntegrationCheckFinding[]> =>
      withEngine(open, settings, context, (engine) => engine.poll(context.signal, true)).then(
        ({ summary, findings = [] }): IntegrationCheckFinding[] => [
          { result: 'ok', what: phrase('cluster'), says: summary, fix: null },
          ...findings,
        ],
        ({ message }) => [
          {
            result: 'FAIL',
            what: phrase('cluster'),
            says: message,
            fix: t`docs/engines/${kind}.md lists what it needs`,
          },
        ],
      ),
  };
}
