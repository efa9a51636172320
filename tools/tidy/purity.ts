import { type AstNode, dottedMemberName, isAstNode, walkAst } from './ast.ts';
import type { RuleViolation } from './failure.ts';
import type { ParsedSourceFile } from './source-file.ts';

/*
 * The core and the simulator must be deterministic. Reading a clock, drawing a random number, doing I/O or awaiting
 * would make two runs with the same seed differ.
 */

/** The files that may do I/O, each with its reason. No file in agent/ may. */
const impureFiles: Readonly<Record<string, string>> = {
  'views/text-width.ts': 'loads constant tables on first use',
  'sim/twin/threaded-twin.ts': 'adapter of the port Twin to a thread',
  'sim/twin/worker.ts': 'the thread of that twin',
  'chaos/suite/worker-pool.ts': 'spreads whole runs over the machine’s cores',
  'chaos/suite/worker.ts': 'one thread of that pool',
  'chaos/risks/survey.ts': 'hands faults to that pool',
  'chaos/risks/worker.ts': 'one thread of that pool',
  'chaos/risks/what-if-process.ts': 'the child process that answers a what-if question',
  'sim/integration.ts': 'opens the simulator for whoever configures it, which takes promises',
  'sim/read-scenario.ts': 'reads scenario files',
  'chaos/campaign/campaign.ts': 'spreads whole runs over the machine’s cores, and tells how long they took',
  'chaos/run.ts': 'composition root: reads scenario files',
};

const timers = new Set(['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask', 'fetch']);
const clocks = new Set([
  'Date.now',
  'performance.now',
  'process.hrtime',
  'process.nextTick',
  'process.env',
  'process.cwd',
]);
const randomness = new Set(['Math.random', 'crypto.randomUUID', 'crypto.getRandomValues']);
const pureFiles =
  /^((agent|views|sim|chaos|model|investigate\/questions)\/|investigate\/tools\/(?!fetch-|call-tool|runbooks|search-logs))/;
const pureModules = /^node:(path|url|util|assert|crypto|buffer)$/;
const impureImports = new Set(['randomUUID', 'randomBytes', 'randomInt', 'performance']);

const why = 'the same inputs must give the same records, or neither a replay nor a simulation proves anything';

export function checkPurity(file: ParsedSourceFile): RuleViolation[] {
  if (!pureFiles.test(file.path) || Object.hasOwn(impureFiles, file.path)) return [];
  const failures: RuleViolation[] = [];
  const fail = (line: number, rule: string, instead: string) =>
    failures.push({ file: file.path, line, rule: `purity: ${rule}`, why, instead });
  walkAst(file.program, (node) => {
    const found = impurityOf(node);
    if (found !== null) fail(node.loc.start.line, found.rule, found.instead);
  });
  for (const { target, names, line } of file.imports) {
    if (target.startsWith('node:') && !pureModules.test(target))
      fail(line, `imports ${target}`, 'let the shell do it and pass the result in');
    for (const name of names)
      if (impureImports.has(name)) fail(line, `imports ${name}`, 'use the port Random or Clock');
  }
  return failures;
}

function impurityOf(node: AstNode): { rule: string; instead: string } | null {
  if (node.type === 'AwaitExpression' || (node.async === true && node.type !== 'ObjectProperty')) {
    return { rule: 'waits (async, await)', instead: 'return a request; its answer comes back as an input' };
  }
  const member = dottedMemberName(node);
  if (member !== null && clocks.has(member)) return { rule: `reads ${member}`, instead: 'take nowMs as an argument' };
  if (member !== null && randomness.has(member)) return { rule: `uses ${member}`, instead: 'use the port Random' };
  if (!isAstNode(node.callee) || node.callee.type !== 'Identifier') return null;
  const called = node.callee.name as string;
  if (timers.has(called)) return { rule: `calls ${called}`, instead: 'use the port Timer, or return a request' };
  if (called === 'Date' && (node.arguments as unknown[]).length === 0)
    return { rule: 'reads the clock', instead: 'take nowMs as an argument' };
  return null;
}

/**
 * The only files that may execute an action by calling an actuator's `apply`. They are agent/execute/act.ts, the
 * daemon's wrappers around actuators, and the fakes used in chaos tests.
 */
const applyCallers =
  /^(agent\/execute\/act\.ts$|daemon\/(wrap-integration|safe-names|custom-actions\/actuator)\.ts$|chaos\/campaign\/)/;

/** Reports calls to an actuator's `apply` outside agent/execute/act.ts, where all safety checks are made. */
export function checkActuatorCallSites(file: ParsedSourceFile): RuleViolation[] {
  if (
    !/^(agent|views|sim|chaos|api|cli|tui|chatops|net|collectors|engines|notifiers|stores|daemon|investigate)\//.test(
      file.path,
    ) ||
    applyCallers.test(file.path)
  )
    return [];
  const failures: RuleViolation[] = [];
  walkAst(file.program, (node) => {
    const { callee } = node;
    if (node.type !== 'CallExpression' || !isAstNode(callee) || !isAstNode(callee.property)) return;
    // The actuator's `apply` takes a call and a callback, so an `apply` without arguments is a different method.
    if (callee.property.name !== 'apply' || (node.arguments as unknown[]).length === 0) return;
    failures.push({
      file: file.path,
      line: node.loc.start.line,
      rule: 'choke-point: only agent/execute/act.ts may call `apply`',
      why: 'intent, lease, generation and STOP are checked in that one place; a second one would forget a check',
      instead:
        'return an `act` request from the core (for a function, spread its arguments; for other methods, choose another name)',
    });
  });
  return failures;
}
