import { expect, test } from 'vitest';
import { checkDeadExports } from '../../tools/tidy/dead-exports.ts';
import { checkEngineNames, engineNamesFromPaths } from '../../tools/tidy/engine-names.ts';
import { checkFolderCycles, checkImportCycles } from '../../tools/tidy/import-cycles.ts';
import { checkImports, checkPlaybookFolder } from '../../tools/tidy/import-rules.ts';
import { checkBannedJargonInNames, checkNaming } from '../../tools/tidy/naming.ts';
import { checkActuatorCallSites, checkPurity } from '../../tools/tidy/purity.ts';
import { checkFetchSetsRedirect } from '../../tools/tidy/redirects.ts';
import { checkFunctionLengths, warnOfLongFiles } from '../../tools/tidy/sizes.ts';
import { readSourceFile } from '../../tools/tidy/source-file.ts';

const rulesOf = (failures: readonly { rule: string }[]) => failures.map(({ rule }) => rule.split(':')[0]);
const engines = engineNamesFromPaths([
  'engines/docker/client.ts',
  'engines/nats/stream-snapshots.ts',
  'engines/shared/action-deduplicator.ts',
]);
const importing = (path: string, statement: string) => rulesOf(checkImports(readSourceFile(path, statement)));
const impure = (path: string, code: string) => rulesOf(checkPurity(readSourceFile(path, code)));

test.each([
  ['model/plan.ts', "import type { Core } from '../agent/core.ts';"],
  ['model/plan.ts', "import { z } from 'zod';"],
  ['agent/ports.ts', "import type { Loop } from './loop.ts';"],
  ['agent/analyze/run-detectors.ts', "import { act } from '../execute/act.ts';"],
  ['agent/monitor/monitor.ts', "import type { Signal } from '../analyze/signals/finding.ts';"],
  ['agent/guard/guard.ts', "import type { Planner } from '../plan/deliberation.ts';"],
  ['agent/plan/planner.ts', "import { step } from '../loop.ts';"],
  ['agent/knowledge/audit.ts', "import { lineOf } from '../../views/record-line.ts';"],
  ['agent/commands.ts', "import { lineOf } from '../views/record-line.ts';"],
  ['agent/guard/decide.ts', "import type { Actuator } from '../ports.ts';"],
  ['agent/guard/decide.ts', "import type { LanguageModel } from '../ports.ts';"],
  ['agent/loop.ts', "import { ChatOpenAI } from '@langchain/openai';"],
  ['agent/loop.ts', "import Docker from 'dockerode';"],
  ['agent/loop.ts', "import { dockerActuator } from '../engines/docker/docker-actuator.ts';"],
  ['agent/loop.ts', "import { startDaemon } from '../daemon/main.ts';"],
  ['agent/loop.ts', "import { openSqliteJournal } from '../stores/journal-sqlite.ts';"],
  ['engines/kafka/groups.ts', "import { natsActuator } from '../nats/nats-actuator.ts';"],
  ['sim/twin/twin.ts', "import { createWorld } from '../world.ts';"],
  ['sim/world.ts', "import { decideVerdict } from '../agent/guard/decide.ts';"],
  ['engines/nats/varz.ts', "import { createMonitor } from '../../agent/monitor/monitor.ts';"],
  ['tui/overview.ts', "import { decideVerdict } from '../agent/guard/decide.ts';"],
  ['cli/commands/run/run.ts', "import { createMonitor } from '../../../agent/monitor/monitor.ts';"],
  ['cli/commands/run/run.ts', "const world = await import('../../../agent/monitor/monitor.ts');"],
  ['examples/docker-cluster/programs/worker.ts', "import { subject } from '../../../model/entity.ts';"],
])('%s may not contain %s', (path, statement) => {
  expect(importing(path, statement)).toEqual(['import-direction']);
});

test.each([
  ['model/plan.ts', "import type { EntityRef } from './entity.ts';"],
  ['agent/guard/decide.ts', "import type { Plan } from '../../model/plan.ts';"],
  ['agent/plan/planner.ts', "import { judge } from '../guard/guard.ts';"],
  ['views/incident.ts', "import { blocksOf } from '../agent/knowledge/blocks.ts';"],
  ['daemon/integrations.ts', "import { dockerIntegration } from '../engines/docker/integration.ts';"],
  ['engines/docker/docker-collector.ts', "import Docker from 'dockerode';"],
  ['api/app.ts', "import { overviewOf } from '../views/overview.ts';"],
  ['test/agent/loop.test.ts', "import { createWorld } from '../../sim/world.ts';"],
])('%s may contain %s', (path, statement) => {
  expect(importing(path, statement)).toEqual([]);
});

test('core phases may create statements, but only views may render them', () => {
  const statement = "import { rendered } from '../../model/messages/render.ts';";
  expect(importing('agent/guard/guard.ts', statement)).toEqual(['statement']);
  expect(importing('views/html/axis.ts', statement)).toEqual([]);
  expect(importing('agent/guard/guard.ts', "import { statement } from '../../model/statement.ts';")).toEqual([]);
});

test('an import cycle is reported once with its path, and type imports count', () => {
  const files = [
    readSourceFile('sim/a.ts', "import { x } from './x.ts';\nimport type { B } from './b.ts';"),
    readSourceFile('sim/b.ts', "export { c } from './c.ts';"),
    readSourceFile('sim/c.ts', "import { a } from './a.ts';"),
    readSourceFile('sim/x.ts', ''),
  ];
  expect(checkImportCycles(files)).toMatchObject([
    { file: 'sim/a.ts', line: 2, rule: 'import-circle: sim/a.ts -> sim/b.ts -> sim/c.ts -> sim/a.ts' },
  ]);
  expect(checkImportCycles(files.slice(0, 2))).toEqual([]);
});

test('top-level folders that import each other fail, even where no file is part of a cycle', () => {
  const files = [
    readSourceFile('api/app.ts', "import { routes } from '../web/routes.ts';"),
    readSourceFile('web/screen.ts', "import { access } from '../api/access.ts';"),
    readSourceFile('daemon/main.ts', "import { app } from '../api/app.ts';"),
  ];
  expect(checkFolderCycles(files)).toMatchObject([{ file: 'api/app.ts', rule: 'folder-cycle: api -> web -> api' }]);
  expect(checkFolderCycles(files.slice(1))).toEqual([]);
});

test.each([
  'export const now = () => Date.now();',
  'export const now = () => new Date();',
  'export const luck = () => Math.random();',
  'export async function wait() {}',
  'export const later = (f: () => void) => setTimeout(f, 1);',
  "import { readFileSync } from 'node:fs';",
  "import { randomUUID } from 'node:crypto';",
])('the core may not contain %s', (code) => {
  expect(impure('agent/loop.ts', code)).toEqual(['purity']);
});

test('the core may format a given instant and hash', () => {
  expect(impure('model/text.ts', 'export const day = (ms: number) => new Date(ms).toISOString();')).toEqual([]);
  expect(impure('agent/knowledge/hash-chain.ts', "import { hash } from 'node:crypto';")).toEqual([]);
});

test('composition roots and adapters may read the clock', () => {
  expect(impure('daemon/main.ts', 'export const now = () => Date.now();')).toEqual([]);
  expect(impure('engines/docker/stats.ts', 'export const now = () => Date.now();')).toEqual([]);
});

test('only the choke point calls an actuator', () => {
  const code = 'export const go = (a: any, call: object) => a.apply(call, () => {});';
  expect(rulesOf(checkActuatorCallSites(readSourceFile('agent/loop.ts', code)))).toEqual(['choke-point']);
  expect(rulesOf(checkActuatorCallSites(readSourceFile('agent/execute/act.ts', code)))).toEqual([]);
});

test('a fetch must specify its redirect handling', () => {
  const rules = (code: string) => rulesOf(checkFetchSetsRedirect(readSourceFile('collectors/x.ts', code)));
  expect(rules('fetch(url);')).toEqual(['redirect']);
  expect(rules('fetch(url, { signal });')).toEqual(['redirect']);
  expect(rules("fetch(url, { redirect: 'error', signal });")).toEqual([]);
});

test('a playbook folder holds data only', () => {
  const paths = ['playbooks/a/playbook.yaml', 'playbooks/a/README.md', 'playbooks/a/run.sh'];
  expect(checkPlaybookFolder(paths).map(({ file }) => file)).toEqual(['playbooks/a/run.sh']);
});

test('reports a function longer than the ratchet limit, which never exceeds the ceiling', () => {
  const long = (lines: number) => readSourceFile('cli/x.ts', `\nfunction long() {\n${'f();\n'.repeat(lines - 2)}}\n`);
  expect(checkFunctionLengths([long(60)], { longestFunctionLines: 60 })).toEqual([]);
  expect(checkFunctionLengths([long(61)], { longestFunctionLines: 60 })).toMatchObject([{ line: 2 }]);
  expect(checkFunctionLengths([long(71)], { longestFunctionLines: 500 })).toHaveLength(1);
  expect(checkFunctionLengths([long(50)], { longestFunctionLines: 10 })).toEqual([]);
});

test('a file over 400 lines gets a warning, and does not fail', () => {
  const file = (lines: number) => readSourceFile('cli/x.ts', 'f();\n'.repeat(lines));
  expect(checkFunctionLengths([file(401)], { longestFunctionLines: 70 })).toEqual([]);
  expect(rulesOf(warnOfLongFiles([file(400), file(401)]))).toEqual(['file-length']);
});

test('an export that only a test imports is dead', () => {
  const files = [
    readSourceFile('cli/a.ts', 'export const used = 1;\nexport const tested = 2;\nexport function unused() {}'),
    readSourceFile('cli/b.ts', "import { used } from './a.ts';"),
    readSourceFile('test/cli/a.test.ts', "import { tested } from '../../cli/a.ts';"),
  ];
  expect(checkDeadExports(files, {}).map(({ line, rule }) => [line, rule])).toEqual([
    [2, 'dead-export: tested'],
    [3, 'dead-export: unused'],
  ]);
});

test('a function that its own file uses may be exported only if a test imports it', () => {
  const file = readSourceFile('cli/a.ts', 'export function part() {}\npart();');
  const tests = readSourceFile('test/cli/a.test.ts', "import { part } from '../../cli/a.ts';");
  expect(checkDeadExports([file, tests], {})).toEqual([]);
  expect(checkDeadExports([file], {})).toMatchObject([{ rule: 'dead-export: part' }]);
});

test('an exported array from which a type is derived is not dead', () => {
  const code =
    "export const states = ['on'] as const;\nexport type State = (typeof states)[number];\nexport const s: State = 'on';";
  const user = readSourceFile('cli/b.ts', "import { s } from './a.ts';");
  expect(checkDeadExports([readSourceFile('cli/a.ts', code), user], {})).toEqual([]);
});

test('a dynamic import and a namespace import use everything', () => {
  const files = [
    readSourceFile('cli/a.ts', 'export const one = 1;'),
    readSourceFile('cli/b.ts', 'export const two = 2;'),
    readSourceFile('cli/main.ts', "import * as b from './b.ts';\nexport {};\nawait import('./a.ts');\nb.two;"),
  ];
  expect(checkDeadExports(files, {})).toEqual([]);
});

test('an exported type that its own file uses is not dead', () => {
  const files = [
    readSourceFile('cli/a.ts', 'export interface Options { a: 1 }\nfunction f(o: Options) {}\nexport type Lost = 1;'),
  ];
  expect(checkDeadExports(files, {})).toMatchObject([{ rule: 'dead-export: Lost' }]);
});

test('a stale entry in the dead-export allowlist fails', () => {
  const files = [readSourceFile('cli/a.ts', 'export const kept = 1;')];
  expect(checkDeadExports(files, { 'cli/a.ts#kept': 'public API' })).toEqual([]);
  expect(checkDeadExports(files, { 'cli/a.ts#kept': 'public API', 'cli/a.ts#gone': 'was' })).toHaveLength(1);
});

test.each([
  ['daemon/main.ts', "import { dockerActuator } from '../engines/docker/docker-actuator.ts';"],
  ['config/config.ts', "const kind = 'docker';"],
  ['cli/commands/doctor/doctor.ts', 'const says = `the docker socket`;'],
  ['agent/plan/playbooks/bind-playbook.ts', 'const isDockerHost = true;'],
  ['api/app.ts', "if (kind === 'sim') go();"],
  ['agent/loop.ts', 'const nats = 1;'],
])('%s may not name an engine: %s', (path, code) => {
  expect(rulesOf(checkEngineNames(readSourceFile(path, code), engines))).toEqual(['engine-name']);
});

test.each([
  ['daemon/integrations.ts', "import { dockerIntegration } from '../engines/docker/integration.ts';"],
  ['engines/docker/client.ts', "const kind = 'docker';"],
  ['agent/analyze/diagnose/traces/trace-blame.ts', 'const leastNats = 3;'],
  ['cli/commands/backtest/backtest-report.ts', "import { chart } from '../sim/page.ts';"],
  ['agent/loop.ts', '// as in docker\nconst simulation = 1;'],
])('%s may contain: %s', (path, code) => {
  expect(checkEngineNames(readSourceFile(path, code), engines)).toEqual([]);
});

test('vague names and focused tests fail', () => {
  const failing = (path: string, code: string) => checkNaming(readSourceFile(path, code)).length;
  expect(failing('agent/utils.ts', '')).toBe(1);
  expect(failing('agent/loop.ts', 'class LeaseManager {}')).toBe(1);
  expect(failing('test/a.test.ts', "test.only('x', () => {});")).toBe(1);
  expect(failing('agent/loop.ts', 'const utility = 1;')).toBe(0);
});

test('a retired word fails in a file name or top-level name, but not in a local or inside a longer word', () => {
  const failing = (path: string, code: string) => checkBannedJargonInNames(readSourceFile(path, code)).length;
  expect(failing('engines/kafka/hands.ts', '')).toBe(1);
  expect(failing('agent/loop.ts', 'export function tellStates() {}\nexport type AlertTold = string;')).toBe(2);
  expect(failing('agent/loop.ts', 'function handshake() {\n  const brakes = [];\n}')).toBe(0);
});
