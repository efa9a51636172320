import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { Integration } from '../../agent/integration.ts';
import { startApi } from '../../api/server.ts';
import { ensureApiTokenFile, TokenFileError } from '../../api/tokens.ts';
import { type CliHost, runCommandLine } from '../../cli/program.ts';
import { stateFiles } from '../../config/state-files.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import type { AgentRecord } from '../../model/record.ts';
import { openSqliteJournal } from '../../stores/journal-sqlite.ts';
import { webUiRoutes } from '../../web/routes.ts';
import { createApiConfig, type FakeAgent, fakeAgent } from '../api/fixture.ts';
import { startMs } from '../views/records.ts';

export interface CliRunResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A temporary working directory with a configuration, in which tests run CLI commands. */
export interface CliTestBench {
  readonly folder: string;
  run(line: string, env?: Record<string, string>, input?: string): Promise<CliRunResult>;
  write(name: string, text: string): void;
  /** Serves the daemon API for this agent until `remove` is called. */
  serve(agent?: FakeAgent): Promise<FakeAgent>;
  /** Writes a journal file with these records, as a stopped daemon would leave it. */
  journal(records: readonly AgentRecord[]): void;
  remove(): Promise<void>;
}

/** @param kinds the integration kinds that the configuration may use */
export function createCliTestBench(kinds: readonly Integration[] = builtInIntegrations): CliTestBench {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-cli-'));
  const closers: (() => Promise<void>)[] = [];
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  // Port 2 is unassigned, so nothing listens on it.
  write(
    'homeostat.yaml',
    `version: 1\ncluster: { id: lab }\nstateDir: ${folder}\nintegrations: [{ kind: sim }]\napi: { port: 2 }\n`,
  );
  return {
    folder,
    write,
    run: (line, env = {}, input = '') => runLine(folder, line, env, kinds, input),
    async serve(agent = fakeAgent()) {
      const tokens = ensureApiTokenFile(folder);
      if (!tokens.ok) throw new TokenFileError(tokens.problem);
      const clock = { nowMs: () => startMs + 60_000 };
      const api = await startApi({ webUi: webUiRoutes, config: createApiConfig(folder), agent, clock });
      api.announce();
      closers.push(() => api.close());
      return agent;
    },
    journal(records) {
      const journal = openSqliteJournal(stateFiles(folder).journal, { anchor: null });
      for (const record of records) journal.append(record.atMs, [record]);
      journal.close();
    },
    async remove() {
      for (const close of closers) await close();
      rmSync(folder, { recursive: true, maxRetries: 10 });
    },
  };
}

/** Splits a command line into arguments, honoring double quotes. */
export function splitCommandLine(line: string): string[] {
  return [...line.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
}

async function runLine(
  folder: string,
  line: string,
  env: Record<string, string>,
  kinds: readonly Integration[],
  input: string,
): Promise<CliRunResult> {
  const written = { stdout: '', stderr: '' };
  const sink = (name: 'stdout' | 'stderr') => ({
    isTTY: false,
    write: (text: string) => {
      written[name] += text;
      return true;
    },
  });
  const host = {
    stdin: Readable.from([input]),
    stdout: sink('stdout'),
    stderr: sink('stderr'),
    env,
    cwd: () => folder,
  };
  const exitCode = await runCommandLine(splitCommandLine(line), host as unknown as CliHost, async () => kinds);
  return { exitCode, ...written };
}
