import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import type { AgentState } from '../../../agent/agent-state.ts';
import type { CoreInput } from '../../../agent/core.ts';
import { applyRecordToKnowledge, createKnowledge } from '../../../agent/knowledge/knowledge.ts';
import { parseConfig } from '../../../config/config.ts';
import { ModelSupervisor } from '../../../daemon/models/supervisor.ts';
import type { AgentRecord, JournalRow } from '../../../model/record.ts';
import { SimulationKernel } from '../../../sim/twin/kernel/kernel.ts';
import { toyIntegration } from '../../fixtures/toy-engine/integration.ts';

export interface ReceivedMlflowRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: NodeJS.Dict<string | string[]>;
  readonly body: string;
}

/**
 * A loopback server for responses that real MLflow (test/e2e/mlflow.test.ts) does not give. It sends no Content-Length.
 */
export async function serveFakeMlflow(
  answer: (request: ReceivedMlflowRequest) => readonly [status: number, body: object],
) {
  const requests: ReceivedMlflowRequest[] = [];
  const server = createServer(async (request, response) => {
    const path = request.url!.replace('/api/2.0/mlflow', '');
    requests.push({ method: request.method!, path, headers: request.headers, body: await text(request) });
    const [status, body] = answer(requests.at(-1)!);
    response.writeHead(status).write(Buffer.isBuffer(body) ? body : JSON.stringify(body));
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

/** Runs the model supervisor on a virtual clock, against a stub core that only maintains the journal. */
export class SupervisorHarness {
  readonly clock = new SimulationKernel(Date.UTC(2030, 5, 3, 12));
  readonly problems: string[] = [];
  readonly journal: AgentRecord[] = [];
  knowledge = createKnowledge();
  supervisor: ModelSupervisor | null = null;
  readonly #folder = mkdtempSync(join(tmpdir(), 'homeostat-models-'));
  readonly #listeners = new Set<(row: JournalRow) => void>();
  readonly #keys: string;

  /** @param keys additional top-level keys of `homeostat.yaml` */
  constructor(keys: string) {
    this.#keys = keys;
    onTestFinished(async () => {
      await this.supervisor?.close();
      rmSync(this.#folder, { recursive: true });
    });
  }

  write(name: string, content: string | Buffer): void {
    writeFileSync(join(this.#folder, name), content);
  }

  note(record: AgentRecord): void {
    this.journal.push(record);
    applyRecordToKnowledge(this.knowledge, record);
    for (const listener of this.#listeners) listener({ record } as JournalRow);
  }

  /** Starts or restarts the supervisor from the journal, and waits for its first poll. */
  async start(role: 'leader' | 'standby' | 'shadow' | 'stopped' = 'leader'): Promise<void> {
    await this.supervisor?.close();
    const yaml = `{ version: 1, cluster: { id: lab }, integrations: [{ kind: toy, workers: 1 }], ${this.#keys} }`;
    const parsed = parseConfig(yaml, join(this.#folder, 'homeostat.yaml'), { kinds: [toyIntegration] });
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    const knowledge = createKnowledge();
    for (const record of this.journal) applyRecordToKnowledge(knowledge, record);
    this.knowledge = knowledge;
    const agent = { knowledge, guard: { lease: {}, stop: role === 'stopped' ? {} : null } } as AgentState;
    this.supervisor = await ModelSupervisor.open({
      config: parsed.config,
      time: { clock: this.clock, timer: this.clock },
      shadows: role === 'shadow',
      onProblem: (problem) => this.problems.push(problem),
    });
    this.supervisor.follow({
      acting: () => (role === 'standby' ? null : agent),
      knowledge: () => knowledge,
      push: (input: CoreInput) => input.type === 'own-model' && this.note(input.record),
      onRow: (listener) => {
        this.#listeners.add(listener);
        return () => void this.#listeners.delete(listener);
      },
    });
    await this.pass(0);
  }

  async pass(minutes: number): Promise<void> {
    for (let minute = 0; minute <= minutes; minute++) {
      if (minute > 0) this.clock.runUntilMs(this.clock.nowMs() + 60_000);
      while (this.supervisor!.isBusy) await pause(1);
    }
  }
}
