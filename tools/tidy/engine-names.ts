import { walkAst } from './ast.ts';
import type { RuleViolation } from './failure.ts';
import type { ParsedSourceFile } from './source-file.ts';

/** Folders that must not name an engine: the core, configuration, the daemon, collectors and front ends. */
const neutral = /^(model|agent|views|config|net|daemon|investigate|collectors|api|tui|chatops|cli)\//;
/**
 * Files that may name an engine: the integration registry, the simulator's CLI commands, and the Prometheus collector's
 * lists of engine metrics.
 */
const exempt =
  /^(daemon\/(integrations|demo-(web-ui|planner))|config\/reserved-causes|cli\/commands\/(chaos\/chaos|demo\/(demo|real-model))|collectors\/prometheus\/(consumers\/exporters|inventory-queries|replicated|rules))\.ts$/;
/** The Korean catalogue, which includes the integrations' messages. */
const translations = /^model\/locales\//;
/**
 * For each engine name, the files in which the word means something else and is allowed. For example, `nats` is a unit
 * of information, `hosts` is an ordinary word, and `docker` is a Unix group.
 */
const allowedIn: Readonly<Record<string, RegExp>> = {
  docker: /^agent\/analyze\/security\/privileges\.ts$/,
  // The HTTP client names AWS for SigV4 signing, which is not specific to the AWS engine.
  aws: /^net\/(access|aws-signer|sigv4)\.ts$/,
  hosts: /^/,
  nats: /^(agent\/analyze\/|cli\/commands\/backtest\/diagnose\.ts$)/,
};

const why =
  'an engine is one folder and one line in daemon/integrations.ts; a file that names one must know the next too';
const instead = 'let its descriptor (agent/integration.ts) offer what is needed, and ask that';

/** Reports identifiers and strings that name an engine, alone or as part of a longer name. */
export function checkEngineNames(file: ParsedSourceFile, engines: readonly string[]): RuleViolation[] {
  if (!neutral.test(file.path) || exempt.test(file.path) || translations.test(file.path)) return [];
  const named = engines.filter((engine) => !allowedIn[engine]?.test(file.path));
  const failures = new Map<number, RuleViolation>();
  walkAst(file.program, (node) => {
    const engineName = splitIdentifier(textOf(node)).find((one) => named.includes(one));
    const { line } = node.loc.start;
    if (engineName !== undefined)
      failures.set(line, { file: file.path, line, rule: `engine-name: ${engineName}`, why, instead });
  });
  return [...failures.values()];
}

/** The engine names: the folders in engines/, plus the simulator, which the agent treats as an engine. */
export function engineNamesFromPaths(paths: readonly string[]): string[] {
  const folders = paths.flatMap((path) => /^engines\/(?!shared\/)([^/]+)\//.exec(path)?.[1] ?? []);
  return [...new Set(folders), 'sim'];
}

/** The text of an identifier, string or template node; empty for other nodes. */
function textOf({ type, name, value }: { readonly type: string; readonly name?: unknown; readonly value?: unknown }) {
  if (type === 'Identifier' || type === 'JSXIdentifier') return String(name);
  if (type === 'StringLiteral' || type === 'JSXText') return String(value);
  return type === 'TemplateElement' ? String((value as { readonly raw: string }).raw) : '';
}

/** Splits text into lower-case words: `dockerActuator` gives `docker` and `actuator`. Ignores `sim/` in paths. */
function splitIdentifier(text: string): string[] {
  return (text.replace(/\bsim\//g, '').match(/[A-Z]?[a-z]+|[A-Z]+/g) ?? []).map((engineName) =>
    engineName.toLowerCase(),
  );
}
