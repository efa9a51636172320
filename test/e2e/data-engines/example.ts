import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';
import { opened } from '../../servers/examined.ts';
import { freePort, siteOf, startAgent } from '../fixture/agent.ts';
import { until } from '../fixture/until.ts';

const examples = join(import.meta.dirname, '../../../examples');
export const withinMs = 240_000;

/** One of the examples of the data engines. One that runs is used, and left. */
export class Example {
  readonly name: string;
  readonly folder: string;
  readonly #more: object;
  #wasUp = false;

  /** @param more settings of its engine, over those of the example */
  constructor(name: string, more: object = {}, folder = join(examples, name)) {
    this.#more = more;
    this.name = name;
    this.folder = folder;
  }

  async up(env: Readonly<Record<string, string>> = {}): Promise<void> {
    this.#wasUp = existsSync(join(this.folder, '.run'));
    await this.sh('./up', env);
  }

  async down(): Promise<void> {
    if (!this.#wasUp) await this.sh('./down');
  }

  async sh(script: string, env = {}): Promise<string> {
    return (await promisify(execFile)('bash', ['-ec', script], { cwd: this.folder, env: { ...process.env, ...env } }))
      .stdout;
  }

  /** Past Docker, to which `docker kill` is a person's wish. */
  signal(name: 'KILL' | 'STOP' | 'CONT', ...members: string[]): Promise<string> {
    const containers = members.map((one) => `${this.name}-${one}`).join(' ');
    return this.sh(`pkill -${name} -P "$(docker inspect -f '{{.State.Pid}}' ${containers} | paste -sd,)"`);
  }

  /** The load's own, which knows nothing of the agent. */
  account(): { goodMs: number; badMs: number; lost: number; duplicated: number; errors?: number } {
    return JSON.parse(readFileSync(join(this.folder, '.run/account.json'), 'utf8'));
  }

  /** Until the load has been served for five seconds on end. */
  async untilServed(): Promise<void> {
    let since = this.account();
    await until(`${this.name} serves its load`, withinMs, () => {
      const now = this.account();
      if (now.badMs > since.badMs) since = now;
      return now.goodMs - since.goodMs >= 5_000;
    });
  }

  /** Until the load has run for so much longer. */
  async play(forMs: number): Promise<void> {
    const ranMs = () => this.account().goodMs + this.account().badMs;
    const endMs = ranMs() + forMs;
    await until('the load goes on', withinMs, () => ranMs() >= endMs);
  }

  #config(): { integrations: { kind: string }[] } {
    const written = parse(readFileSync(join(this.folder, 'homeostat.yaml'), 'utf8'));
    Object.assign(written.integrations.at(-1), this.#more);
    return written;
  }

  /** The eyes and hands of its engine, with no agent behind them. */
  open() {
    const { kind, ...settings } = this.#config().integrations.at(-1)!;
    return opened(kind, settings, this.folder);
  }

  /** `homeostat run` with the example's own configuration and policy, and a journal that is new. */
  async operate(mode = 'guarded') {
    const folder = mkdtempSync(join(tmpdir(), `e2e-${this.name}-`));
    const [config, stateDir, policy] = [
      join(folder, 'homeostat.yaml'),
      join(folder, 'state'),
      join(folder, 'policy.yaml'),
    ];
    mkdirSync(stateDir, { mode: 0o700 });
    for (const named of ['.run', 'sums.json']) symlinkSync(join(this.folder, named), join(folder, named));
    writeFileSync(
      policy,
      stringify({ ...parse(readFileSync(join(examples, 'jvm/policy.yaml'), 'utf8')), mode, tests: [] }),
    );
    writeFileSync(config, stringify({ ...this.#config(), stateDir, policy, api: { port: await freePort() } }));
    const agent = await startAgent(siteOf(config, stateDir, policy));
    await agent.untilReady().catch((error) => agent.stop().then(() => Promise.reject(error)));
    const changes = () =>
      agent.records('action').filter(({ state, spec }) => state === 'intended' && spec.name !== 'person.page');
    /** Waits until it asks; what is returned says yes. */
    const question = async () => {
      const { id, planHash } = await agent.untilRecord('approval', withinMs, ({ state }) => state === 'requested');
      return () => agent.cli('approve', id, '--confirm', id, '--plan', planHash);
    };
    return { ...agent, changes, question, [Symbol.asyncDispose]: agent.stop };
  }
}

export type Operator = Awaited<ReturnType<Example['operate']>>;
