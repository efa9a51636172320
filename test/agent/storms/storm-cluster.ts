import type { AgentOptions } from '../../../agent/agent-state.ts';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import type { AgentCommand } from '../../../model/command.ts';
import type { Workload } from '../../../model/inventory.ts';
import { approvalsView } from '../../../views/approvals.ts';
import { FaultyCluster } from '../faulty-cluster.ts';
import { testInstance } from '../guard/fixture.ts';

export const operator = 'unix:maria';
export const range = (count: number, first = 0) => Array.from({ length: count }, (_, index) => first + index);

/** The real loop over workloads `w0`, `w1` and so on, with two replicas each. A restart brings an instance up. */
export class StormCluster extends FaultyCluster {
  /** Instances that exit again after every restart. */
  readonly incurable = new Set<string>();
  /** When each action was sent, in the order of `actions`. */
  readonly actedAtMs: number[] = [];
  readonly #policy: Policy;

  constructor(count: number, policy: Record<string, unknown> = {}, options: Partial<AgentOptions> = {}) {
    super(options);
    const people = { oncall: { users: [operator], role: 'admin' } };
    const file = { version: 1, name: 'storm', extends: 'autonomous@2', timezone: 'UTC', people, ...policy };
    const parsed = parsePolicy(JSON.stringify(file), 'policy.yaml');
    if (!parsed.ok) throw new Error(JSON.stringify(parsed));
    this.#policy = parsed.policy;
    this.hasReceiver = true;
    this.instances = range(count).flatMap((n) =>
      [1, 2].map((replica) => testInstance(`w${n}-${replica}`, `w${n}`, `node-${1 + ((n + replica) % 6)}`)),
    );
    const workloads = range(count).map(
      (n): Workload => ({ id: `w${n}`, role: 'worker', desired: 2, version: 'v2', previousVersion: 'v1', labels: {} }),
    );
    this.more = { workloads };
    this.#applyPolicy();
    this.run(10);
  }

  #applyPolicy(): void {
    Object.assign(this.agent.guard, { policy: this.#policy, mode: this.#policy.mode });
  }

  /** The first replica of each of these workloads exits with an error. */
  crash(numbers: readonly number[]): this {
    for (const n of numbers) this.#exit(`w${n}-1`);
    return this;
  }

  #exit(id: string): void {
    const earlier = this.instances.find((one) => one.id === id)?.exits ?? [];
    this.set(id, {
      state: 'stopped',
      ready: false,
      exits: [...earlier, { atMs: this.nowMs, code: 1, reason: 'exited' }],
    });
  }

  override run(seconds: number, until: () => boolean = () => false): this {
    for (let second = 0; second < seconds && !until(); second += 2) {
      const before = this.actions.length;
      super.run(2);
      for (const { id, state, startedAtMs } of this.instances)
        if (this.incurable.has(id) && state === 'running' && this.nowMs - (startedAtMs ?? 0) >= 6_000) this.#exit(id);
      for (const action of this.actions.slice(before)) {
        this.actedAtMs.push(this.nowMs);
        this.set(action.split(' ')[1]!, { state: 'running', ready: true, startedAtMs: this.nowMs });
      }
    }
    return this;
  }

  override restart(): this {
    super.restart();
    this.#applyPolicy();
    return this;
  }

  order(command: AgentCommand): this {
    return this.submit(operator, command);
  }

  requests() {
    return approvalsView(this.agent.knowledge, this.nowMs);
  }

  untilAsked(): this {
    return this.run(120, () => this.requests().length > 0);
  }

  answer(answer: 'approve' | 'deny' = 'approve', request = this.requests()[0]!, by = operator): this {
    return this.submit(by, {
      type: 'answer',
      decisionId: request.id,
      planHash: request.planHash,
      answer,
      reason: null,
    });
  }

  get pageCount(): number {
    return this.sent.filter(({ kind }) => kind === undefined).length;
  }

  get restartedIds(): string[] {
    return this.actions.map((action) => action.split(' ')[1]!).sort();
  }

  /** How many actions were sent in each burst. */
  waveSizes(): number[] {
    const starts = this.actedAtMs.flatMap((atMs, index) =>
      atMs - (this.actedAtMs[index - 1] ?? 0) > 15_000 ? index : [],
    );
    return starts.map((start, index) => (starts[index + 1] ?? this.actedAtMs.length) - start);
  }
}
