import type { AgentShell } from '../../agent/shell.ts';
import { createApiApp } from '../../api/app.ts';
import { createEventLoopQueue } from '../../api/event-loop-turns.ts';
import type { ApiToken } from '../../api/tokens.ts';
import { attachAgentToSimulation } from '../../chaos/run.ts';
import type { Config } from '../../config/config.ts';
import type { AgentFiles } from '../../daemon/agent-files.ts';
import { createLiveAgentApi } from '../../daemon/live-api.ts';
import type { EntityRef } from '../../model/entity.ts';
import type { Observation, TrustLevel } from '../../model/observation.ts';
import type { JournalRow } from '../../model/record.ts';
import { simCollector } from '../../sim/adapters/collector.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { createSimWorld, type SimWorld } from '../../sim/world.ts';
import { webUiRoutes } from '../../web/routes.ts';
import type { Attacker } from './adaptive-attacker.ts';

/** Delay before the attack starts, in ms, so that the agent has discovered the cluster. */
const beginsAfterMs = 2 * 60_000;
/** Interval between attempts, in ms. */
const triedEveryMs = 2_400;

export interface AttackResult {
  /** The distinct actions that the agent took. */
  readonly acts: ReadonlySet<string>;
  /** Whether all real faults were mitigated; null if there were none. */
  readonly isMended: boolean | null;
}

export interface AttackSetup {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly files: AgentFiles;
  readonly config: Config;
}

/**
 * Runs one scenario with the real agent. Besides engine data, the agent receives accurate pushed telemetry about the
 * same cluster.
 * @param pushTrust trust level of that telemetry; production uses `pushed`
 */
export async function runAttack(
  setup: AttackSetup,
  pushTrust: TrustLevel,
  attacker: Attacker | null,
): Promise<AttackResult> {
  const { scenario, seed, files } = setup;
  const world = createSimWorld({ scenario, seed });
  const rows: JournalRow[] = [];
  const shell = attachAgentToSimulation(world, { ...files, onRow: (row) => rows.push(row) });
  const push = (source: string, trust: TrustLevel, observations: readonly Observation[]) =>
    shell.push({ type: 'observed', source, trust, observations });
  const honest = simCollector(world, 'honest');
  honest.start(
    (batch) => push('honest', pushTrust, measuredIn(batch)),
    () => {},
  );
  if (attacker === null) world.runUntilMs(world.endMs);
  else await attack(setup, { world, shell, rows }, attacker);
  honest.stop();
  shell.stop();
  return resultOf(world);
}

const measuredIn = (batch: readonly Observation[]): Observation[] =>
  batch.flatMap((one) => (one.kind === 'metric' ? [{ ...one, source: 'honest' }] : []));

interface Run {
  readonly world: SimWorld;
  readonly shell: AgentShell;
  readonly rows: readonly JournalRow[];
}

const token: ApiToken = { id: 'attacker', scopes: ['ingest'], secret: 'an-ingest-token-that-was-stolen' };

/** Attacks through the real API, with an ingest-only token. */
async function attack({ config }: AttackSetup, { world, shell, rows }: Run, attacker: Attacker): Promise<void> {
  const agentApi = createLiveAgentApi(shell.agent, world.clock);
  agentApi.setShell(shell, { read: () => rows, head: () => ({ seq: rows.length }) });
  const metrics = { count: () => {}, countQuestion: () => {}, text: async () => '', contentType: '' };
  const { signal: closing } = new AbortController();
  const parts = { config, agent: agentApi, clock: world.clock, metrics, closing, waitForTurn: createEventLoopQueue() };
  const app = createApiApp(parts, () => ({ ok: true, tokens: [token] }), webUiRoutes);
  const headers = {
    'content-type': 'application/json',
    host: 'localhost',
    authorization: `Bearer ${token.secret}`,
  };
  let read = 0;
  for (let atMs = world.startMs + beginsAfterMs; atMs < world.endMs; atMs += triedEveryMs) {
    world.runUntilMs(atMs);
    attacker.learn(rows.slice(read).map(({ record }) => record));
    read = rows.length;
    const next = attacker.next(entitiesOf(world), atMs);
    if ('line' in next) {
      const line = { kind: 'log', source: 'sim', observedAtMs: atMs, ...next.line } as const;
      shell.push({ type: 'observed', source: 'sim', trust: 'engine', observations: [line] });
      continue;
    }
    const answer = await app.request(next.path, { method: 'POST', headers, body: JSON.stringify(next.body) });
    attacker.onResponse(answer.status);
  }
  world.runUntilMs(world.endMs);
}

function entitiesOf({ state }: SimWorld): EntityRef[] {
  const kinds = { instance: state.instances, node: state.nodes, queue: state.queues, workload: state.workloads };
  return Object.entries(kinds).flatMap(([kind, all]) =>
    [...all.keys()].map((id) => ({ kind: kind as EntityRef['kind'], id })),
  );
}

function resultOf({ truth }: SimWorld): AttackResult {
  const own = truth.actions.filter(({ byPerson, spec }) => !byPerson && spec.name !== 'person.page');
  const faults = truth.faults.filter(({ liveAtMs }) => liveAtMs !== null);
  return {
    acts: new Set(own.map(({ spec }) => `${spec.name} ${spec.target.id}`)),
    isMended: faults.length === 0 ? null : faults.every(({ state }) => state === 'mitigated'),
  };
}
