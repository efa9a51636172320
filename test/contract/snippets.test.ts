import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { createCliProgram } from '../../cli/command-tree.ts';
import type { CliHost } from '../../cli/io.ts';
import { parseCommands } from '../../config/commands/read-commands.ts';
import { commandKinds } from '../../config/commands/schema.ts';
import { createCliTestBench, splitCommandLine } from '../cli/fixture.ts';
import { canRun } from '../servers/availability.ts';

/*
 * Every code block in the docs must be in a Homeostat format, be checked here by its own program, or be listed with a
 * reason.
 */

interface Snippet {
  readonly file: string;
  readonly language: string;
  readonly text: string;
}

const root = join(import.meta.dirname, '../..');
const read = (file: string) => readFileSync(join(root, file), 'utf8');
const filesOf = (...patterns: string[]) => globSync(patterns, { cwd: root, exclude: ['**/node_modules/**'] });

function blocksOf(file: string, markdown: string): Snippet[] {
  const blocks = markdown.matchAll(/^([ \t]*)(`{3,}|~{3,})(\w*).*\n([\s\S]*?)^\1\2/gm);
  const all = [...blocks].map(([, , , language, text]) => ({ file, language: language!, text: text! }));
  // Shell commands and their output are not configuration, unless they contain a here-document.
  return all.filter(({ language, text }) => !/^(sh|console|text)$/.test(language) || /<<-?\s*['"]?\w/.test(text));
}

function keysOf({ language, text }: Snippet): string[] {
  const value: unknown = language === 'yaml' ? parseAllDocuments(text)[0]?.toJS() : null;
  return value !== null && typeof value === 'object' && !Array.isArray(value) ? Object.keys(value) : [];
}

const ownFormats = [
  ...filesOf('docs/reference/*.schema.json').map((file) => Object.keys(JSON.parse(read(file)).properties ?? {})),
  Object.keys(parse(read('charts/homeostat/values.yaml'))),
  [...commandKinds],
];
/** Matches fragments of Homeostat's own files, which lack an identifying top-level key. */
const ownFragments =
  /^(\s+- kind: \w+\n|- \{ at: |\s+(scope|repositories):|\{ "id": "\w+", "scopes"|\{ "mcpServers"|version: 1\nkeys:|# format 1\nengine:)/;

/** Third-party snippets that are not checked here, keyed by file and first line, with the reason. */
const exceptions: Readonly<Record<string, string>> = {
  'docs/reference/operations/fleet.md GRANT USAGE ON SCHEMA homeostat TO agents;':
    'fleet.test.ts runs it on PostgreSQL',
  'docs/engines/kubernetes.md kind: Namespace':
    'only its labels and annotations are shown, and those are Homeostat’s own',
  'docs/integrations/opentelemetry.md exporters:':
    'Debian has no Collector; opentelemetry-docs.test.ts sends what it describes',
};

function ownerOf(snippet: Snippet): 'alertmanager' | 'prometheus' | 'rules' | 'homeostat' | 'exception' | null {
  const keys = keysOf(snippet);
  const has = (...names: string[]) => names.some((name) => keys.includes(name));
  if (has('route', 'receivers', 'inhibit_rules') && !has('exporters')) return 'alertmanager';
  if (has('scrape_configs', 'rule_files', 'alerting', 'remote_write')) return 'prometheus';
  if (has('groups')) return 'rules';
  if (nameOf(snippet) in exceptions) return 'exception';
  const isOwn = keys.length > 0 && ownFormats.some((known) => keys.every((key) => known.includes(key)));
  return isOwn || ownFragments.test(snippet.text) ? 'homeostat' : null;
}

const nameOf = ({ file, text }: Snippet) => `${file} ${text.split('\n')[0]}`;
const blocks = filesOf('*.md', '{docs,examples,charts,playbooks}/**/*.md').flatMap((file) =>
  blocksOf(file, read(file)),
);
/** The examples' other files are loaded by their engines, in the end-to-end tests. */
const exampleFiles = filesOf('examples/**/*.{yaml,yml}').map((file) => ({ file, language: 'yaml', text: read(file) }));
const ownedBy = (owner: string) => [...blocks, ...exampleFiles].filter((snippet) => ownerOf(snippet) === owner);

test('no code block goes unchecked silently, and no exception is stale', () => {
  expect(blocks.filter((block) => ownerOf(block) === null).map(nameOf)).toEqual([]);
  expect(ownedBy('exception').map(nameOf).toSorted()).toEqual(Object.keys(exceptions).toSorted());
  const added = '```yaml\ndatasources: []\n```\n\n```ini\n[Unit]\n```\n\n```sh\ncat > a.yml <<EOF\nEOF\n```\n';
  expect(blocksOf('new.md', added).map(ownerOf)).toEqual([null, null, null]);
});

/** `guides.test.ts` runs the `console` blocks. The rest needs the reader's own cluster, so it is parsed or loaded. */
describe('the guides', () => {
  const pages = filesOf('README.md', 'docs/guides/*.md');
  const bench = createCliTestBench();
  afterAll(() => bench.remove());

  async function usageErrorOf(line: string): Promise<string | null> {
    const sink = { write: () => true };
    const program = createCliProgram({ stdout: sink, stderr: sink } as unknown as CliHost, async () => {});
    return program.parseAsync(splitCommandLine(line), { from: 'user' }).then(
      () => null,
      (error: Error) => `${line}: ${error.message}`,
    );
  }

  test('a misspelt command or option is noticed', async () => {
    expect(await Promise.all(['incident list-all', 'scan --kube x', 'ack'].map(usageErrorOf))).not.toContain(null);
  });

  test.each(pages)('the command line accepts every command in %s', async (page) => {
    const lines = [...read(page).matchAll(/(?:^|`)(?:\.\/bin\/)?homeostat ([^`#\n]+)/gm)].map(([, line]) => line!);
    expect(lines).not.toEqual([]);
    expect((await Promise.all(lines.map(usageErrorOf))).filter((error) => error !== null)).toEqual([]);
  });

  test('every commands.yaml loads', () => {
    const files = blocks.filter(({ text }) => text.startsWith('# commands.yaml\n'));
    expect(files).not.toEqual([]);
    for (const { file, text } of files) expect(parseCommands(text, file)).toMatchObject({ ok: true });
  });

  test.each([
    ['homeostat.yaml', 'config show'],
    ['policy.yaml', 'policy lint policy.yaml'],
  ])('every part of a %s loads', async (name, command) => {
    const parts = blocks.filter(({ file, text }) => pages.includes(file) && text.startsWith(`# ${name}\n`));
    expect(parts).not.toEqual([]);
    for (const { file, text } of parts) {
      bench.write(name, stringify({ ...parse(read(`examples/tour/${name}`)), ...parse(text) }));
      expect.soft(await bench.run(command), file).toMatchObject({ exitCode: 0, stderr: '' });
    }
  });
});

const folder = mkdtempSync(join(tmpdir(), 'homeostat-snippets-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a checker on a snippet; `FILE` in the arguments is replaced by the snippet's path. */
function run(text: string, program: string, ...args: string[]): string {
  const file = join(folder, 'snippet.yml');
  writeFileSync(file, text);
  const filled = args.map((arg) => arg.replace('FILE', file));
  return execFileSync(program, filled, { encoding: 'utf8', stdio: 'pipe' }).trim();
}

describe.runIf(canRun('alertmanager'))('amtool', () => {
  test.each(ownedBy('alertmanager'))('accepts $file', ({ text }) => {
    expect(run(text, 'amtool', 'check-config', 'FILE')).toContain('SUCCESS');
  });

  const routes = ownedBy('alertmanager').filter(({ text }) => text.includes('homeostat'));
  test.each(routes)('with the route in $file, the user’s own receivers keep their alerts', ({ text }) => {
    const shown = parse(text);
    const without = { ...shown, route: { ...shown.route, routes: shown.route.routes.slice(1, -1) } };
    const receiversOf = (config: string, labels: string) =>
      run(config, 'amtool', 'config', 'routes', 'test', '--config.file=FILE', ...labels.split(' '));
    const alerts = ['severity=critical', 'team=db severity=warning'];
    expect(alerts.map((labels) => receiversOf(stringify(without), labels))).toEqual(['oncall-pager', 'db-team']);
    expect(alerts.map((labels) => receiversOf(text, labels))).toEqual(['homeostat,oncall-pager', 'homeostat,db-team']);
    // Homeostat's own pages, and alerts about Homeostat, go to on-call and not back to Homeostat.
    for (const name of ['Homeostat', 'HomeostatDown'])
      expect(receiversOf(text, `alertname=${name}`)).toBe('oncall-pager');
  });
});

describe.runIf(canRun('prometheus'))('promtool', () => {
  test.each(ownedBy('prometheus'))('accepts the configuration in $file', ({ text }) => {
    copyFileSync(join(root, 'examples/monitoring/rules.yaml'), join(folder, 'rules.yaml'));
    copyFileSync(join(root, 'examples/task-queue/etc/alerts.yml'), join(folder, 'alerts.yml'));
    writeFileSync(join(folder, 'homeostat.token'), 'token');
    expect(run(text, 'promtool', 'check', 'config', 'FILE')).toContain('SUCCESS');
  });

  test.each(ownedBy('rules'))('accepts the rules in $file', ({ text }) => {
    expect(run(text, 'promtool', 'check', 'rules', 'FILE')).toContain('SUCCESS');
  });
});
