import { Readable } from 'node:stream';
import type { ApiEndpoint } from '../../api/endpoint-definition.ts';
import { apiEndpoints } from '../../api/endpoints.ts';
import { cliCommands } from '../../cli/commands/index.ts';
import { onlyAsksDaemon } from '../../cli/daemon-commands.ts';
import { type CliHost, runCommandLine } from '../../cli/program.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { splitCommandLine } from '../../test/cli/fixture.ts';
import { createTestView } from '../../test/tui/fixture.ts';
import { tuiSession } from '../../test/tui/session.ts';
import type { TuiDataSource } from '../../tui/source.ts';
import { defaultKeymap, keyActionCommandName } from '../../tui/view-model/keymap.ts';
import { type ArgumentKind, commandsOf, isWrite } from '../../views/commands/table.ts';
import { webScreens } from '../../web/routes.ts';

/** A running daemon, and names that exist in it. */
export interface Site {
  readonly url: string;
  readonly token: string;
  readonly folder: string;
  readonly tui: TuiDataSource;
  readonly incident: string;
  readonly decision: string;
  readonly workload: string;
  readonly instance: string;
}

/** One thing that a user calls. */
export interface InterfaceCall {
  readonly name: string;
  /** It changes the agent, so it runs once, and after all that only read. */
  readonly writes: boolean;
  /** @returns the exit code or the HTTP status */
  run(round: number): Promise<number>;
}

async function request({ url, token }: Site, path: string, body?: object): Promise<number> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const response = await fetch(url + path, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) });
  await response.arrayBuffer();
  return response.status;
}

const withId = ({ incident, decision }: Site, path: string): string =>
  path.replace(':id', /decisions|plans/.test(path) ? decision : incident);

/** The routes that read. The commands and the chat reach those that write, and a stream has no end to time. */
function routeCalls(site: Site): InterfaceCall[] {
  const endpoints: ApiEndpoint[] = Object.values(apiEndpoints);
  return endpoints
    .filter(({ method, mediaType }) => method === 'get' && mediaType !== 'text/event-stream')
    .map(({ path, query }) => {
      const entity = query?.shape.entity?.safeParse(undefined).success === false;
      const search =
        path === '/v1/look' ? `?tool=series&entity=${site.instance}` : entity ? `?entity=${site.workload}` : '';
      return { name: `GET ${path}`, writes: false, run: () => request(site, withId(site, path) + search) };
    });
}

function webCalls(site: Site): InterfaceCall[] {
  return [...Object.keys(webScreens), '/stories/:id/brief', '/stories/:id/propose'].map((path) => {
    const about = path === '/entity' || path === '/logs' ? `q=workload/${site.workload}&` : '';
    // Each round has an address of its own, or the render cache would answer it.
    return {
      name: `web ${path}`,
      writes: false,
      run: (round) => request(site, `${withId(site, path)}?${about}n=${round}`),
    };
  });
}

function tuiCalls({ tui }: Site): InterfaceCall[] {
  const screens = new Set(defaultKeymap.filter(({ action }) => action.startsWith('go-')).map(({ action }) => action));
  return [...screens].map(keyActionCommandName).map((screen) => ({
    name: `tui ${screen}`,
    writes: false,
    async run() {
      const session = tuiSession(tui, createTestView({ columns: 120, rows: 40 }));
      await session.type(`:${screen}\n`);
      session.lines();
      return 0;
    },
  }));
}

function chatCalls(site: Site): InterfaceCall[] {
  const { incident, decision, workload, instance } = site;
  const words: Partial<Record<ArgumentKind, string>> = {
    ...{ incident, decision, plan: incident, name: workload, target: instance, replicas: 'by 1', action: 'none' },
    ...{ change: 'CS-0', duration: 'for 1m', person: '@local', label: 'right', language: 'en' },
    steps: `instance.restart:${instance}`,
  };
  return commandsOf('chat').map((command) => {
    const text = [command.name, ...command.args.flatMap((kind) => words[kind as ArgumentKind] ?? [])].join(' ');
    return { name: `chat ${command.name}`, writes: isWrite(command), run: () => request(site, '/v1/chat', { text }) };
  });
}

/** The commands that read the journal. Those that neither do that nor ask the daemon do not depend on its size. */
const readsJournal = /^(audit (ls|verify|export)|report|record ls|policy (replay|suggest)|models export|store verify)$/;
const onlyReads =
  /^(status|approvals|why|alerts|ask|describe|forecast|look|map|sources|web|report|policy .*|audit .*)$|(ls|show|brief|moves|export|plan|status|calibration|verify)$/;

function commandCalls(site: Site): InterfaceCall[] {
  const lines: Readonly<Record<string, string>> = {
    'audit ls': 'audit ls',
    'audit export': 'audit export',
    'incident ls': 'incident ls',
    'patch ls': 'patch ls --cached',
    'policy matrix': 'policy matrix',
    'policy explain': 'policy explain instance.restart worker-3',
    'policy replay': 'policy replay policy.yaml',
    report: 'report --period week',
  };
  const names = { 'worker-3': site.instance, 'broker-2': site.instance, broker: site.workload, worker: site.workload };
  const lineOf = (name: string, example: string) =>
    (lines[name] ?? example.replace(/^homeostat | --watch/g, ''))
      .replace(/\b(INC-00)?42\b/g, site.incident)
      .replace(/\b(worker-3|broker-2|broker|worker)\b/g, (word) => names[word as keyof typeof names]);
  const sink = { isTTY: false, write: () => true };
  const host = () => ({ stdin: Readable.from(['']), stdout: sink, stderr: sink, env: {}, cwd: () => site.folder });
  return cliCommands
    .filter((command) => onlyAsksDaemon(command) || readsJournal.test(command.name))
    .map(({ name, example }) => ({
      name: `homeostat ${name}`,
      writes: !onlyReads.test(name),
      run: () =>
        runCommandLine(
          splitCommandLine(lineOf(name, example)),
          host() as unknown as CliHost,
          async () => builtInIntegrations,
        ),
    }));
}

/** Taken from the tables that define the front ends, so that a new entry is timed without a change here. */
export function interfaceCalls(site: Site): InterfaceCall[] {
  const all = [routeCalls, webCalls, tuiCalls, chatCalls, commandCalls].flatMap((callsOf) => callsOf(site));
  return all.toSorted((a, b) => Number(a.writes) - Number(b.writes));
}
