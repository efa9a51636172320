import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Inspector, Integration } from '../../agent/integration.ts';
import { reviewCommand } from '../../cli/commands/review/review.ts';
import type { CliIo } from '../../cli/io.ts';
import { PromptAborted } from '../../cli/problems.ts';
import { commandState, listCommands } from '../../config/commands/acceptance.ts';
import { readCommands } from '../../config/commands/read-commands.ts';
import { parseConfig } from '../../config/config.ts';
import { containerHistory } from '../../engines/docker/history.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { toDockerInventory } from '../../engines/docker/inventory.ts';
import { composeContainer } from '../engines/docker/container.ts';
import { presetPolicy } from '../fixtures/task-stack/night.ts';
import { createCliTestBench } from './fixture.ts';
import { createTestIo } from './io-fixture.ts';

export const entry = (name: string, program: string, rest = {}) => ({
  name,
  workload: 'kiln',
  purpose: 'Why.',
  exec: [program],
  draftedBy: 'model',
  ...rest,
});

interface KilnSetup {
  readonly commands?: object;
  readonly preset?: string;
  /** More lines of the configuration. */
  readonly config?: string;
  /** With these, a model is configured. */
  readonly replies?: unknown[];
  readonly writesRepairs?: boolean;
}

/** A server that answers as the model, and as the kiln's published port, where only `/pots` exists. */
async function serve(replies: unknown[]) {
  const [paths, asked]: [string[], string[]] = [[], []];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    if (request.method === 'GET') paths.push(request.url ?? '');
    else asked.push(body);
    const message = {
      role: 'assistant',
      content: JSON.stringify(request.method === 'POST' && (replies.shift() ?? {})),
    };
    response.writeHead(request.method === 'POST' || request.url === '/pots' ? 200 : 500, {
      'content-type': 'application/json',
    });
    response.end(JSON.stringify({ choices: [{ index: 0, message, finish_reason: 'stop' }] }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { port: (server.address() as AddressInfo).port, paths, asked };
}

/** An engine with one container, in which every program works unless its name starts with `broken` or is `unsent`. */
function engineWith(port: number, ran: string[]): Integration {
  const info = { name: 'host', cpuCores: 1, memoryBytes: 1e9, labels: {}, upSinceMs: null };
  const kiln = composeContainer('kiln');
  kiln.NetworkSettings.Ports = { '80/tcp': [{ HostIp: '127.0.0.1', HostPort: String(port) }] };
  kiln.Mounts = [
    { Type: 'volume', Name: 'pots', Source: '/pots', Destination: '/pots', RW: true, Mode: '', Propagation: '' },
  ];
  const inventory = toDockerInventory({ info, containers: [kiln] }, containerHistory());
  const inspector: Inspector = {
    setup: async () => ({ settings: [], processes: [], files: [], privileges: [], hostMounts: [] }),
    async exec(_, { exec: [program = ''] }) {
      if (program === 'unsent') throw new Error('the engine is slow');
      ran.push(program);
      return { end: 'exited', code: program.startsWith('broken') ? 1 : 0, lines: ['3 9'], isCut: false };
    },
  };
  const collector = {
    name: 'docker',
    start: (emit: (batch: object[]) => void) =>
      emit([{ kind: 'inventory', source: 'docker', observedAtMs: Date.now(), part: inventory }]),
    stop() {},
  };
  return {
    ...dockerIntegration,
    findLocal: async () => ({ stacks: [] }),
    scan: async () => ({ conditions: [], notes: [], inventory }),
    open: async () => ({ ok: true, collector: collector as never, actuator: null }),
    inspector: () => inspector,
  };
}

export async function kilnWith({
  commands,
  preset = 'autonomous@2',
  config = '',
  replies,
  writesRepairs = false,
}: KilnSetup = {}) {
  const ran: string[] = [];
  const { port, paths, asked } = await serve(replies ?? []);
  const kinds = [engineWith(port, ran)];
  const bench = createCliTestBench(kinds);
  onTestFinished(() => bench.remove());
  const lines = [
    'version: 1\ncluster: { id: shop }\nstateDir: .\npolicy: ./policy.yaml\napi: { port: 2 }\nintegrations: [{ kind: docker }]',
    commands ? 'commands: ./commands.yaml' : [],
    replies
      ? `llm: { baseUrl: "http://127.0.0.1:${port}/v1", model: m, plans: true, writesRepairs: ${writesRepairs} }`
      : [],
    config,
  ];
  bench.write('homeostat.yaml', `${lines.flat().join('\n')}\n`);
  bench.write('policy.yaml', presetPolicy(preset, '# My policy.\n'));
  if (commands) bench.write('commands.yaml', `# My commands.\n${stringify(commands)}`);
  const read = (name: string) =>
    existsSync(join(bench.folder, name)) ? readFileSync(join(bench.folder, name), 'utf8') : '';
  return {
    ...bench,
    kinds,
    url: `http://127.0.0.1:${port}/v1`,
    ran,
    paths,
    asked,
    read,
    edit: (name: string, from: string | RegExp, to: string) => bench.write(name, read(name).replace(from, to)),
    states() {
      const found = readCommands(join(bench.folder, 'commands.yaml'));
      const listed = listCommands(found.ok ? found.commands : expect.unreachable(JSON.stringify(found)));
      return Object.fromEntries(listed.map((one) => [one.entry.name, commandState(one)]));
    },
    rules: () => (parse(read('policy.yaml')).rules ?? []).map(({ id }: { id: string }) => id),
    waiting: async () =>
      JSON.parse((await bench.run('review --list -o json')).stdout).waiting.map(({ name }: { name: string }) => name),
    /** Runs the interactive review. An answer may first do something, and Ctrl-C follows the last one. */
    async answer(answers: (string | (() => string))[], env = {}, command = (io: CliIo) => reviewCommand(io, [], {})) {
      const screen: string[] = [];
      const io: CliIo = {
        ...createTestIo(bench.folder, screen, false),
        env,
        width: 80,
        nowMs: Date.now,
        streams: { stdin: Readable.from([]) as never, stderr: process.stderr },
        log: (line) => void screen.push(line),
        integrations: kinds,
        parseConfig: (file) => parseConfig(file.text, file.path, { kinds }),
        async ask(question) {
          screen.push(question);
          const next = answers.shift();
          if (next === undefined) throw new PromptAborted();
          return typeof next === 'string' ? next : next();
        },
      };
      return { exitCode: await command(io), screen: screen.join('\n') };
    },
  };
}
