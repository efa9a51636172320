import { t } from '../model/messages/language.ts';
import { escapeKeepingNewlines } from '../model/text.ts';
import { outputFormats } from './commands/entry.ts';
import { type CliOptions, usageError } from './io.ts';

/* True if the command must produce JSON. YAML and `--jq` output are converted from that JSON. */

export const isMachineReadable = ({ output, jq }: CliOptions): boolean =>
  output === 'json' || output === 'yaml' || jq !== undefined;

export function checkOutputOptions(options: CliOptions, extraFormats: readonly string[] = []): void {
  const formats = [...outputFormats, ...extraFormats];
  const { output = 'text', columns } = options;
  if (!formats.includes(String(output)))
    throw usageError('--output', t`there is no format "${output}"`, t`one of ${formats.join(', ')}`);
  if (columns !== undefined && isMachineReadable(options))
    throw usageError('--columns', t`only tables have columns`, t`pick fields with --jq`);
}

/**
 * Returns a function that formats a command's output for stdout, with a final newline. As a safeguard, it escapes
 * terminal control and bidirectional characters.
 */
export async function outputFormatterOf({ output, jq }: CliOptions): Promise<(answer: string) => string> {
  if (jq === undefined && output !== 'yaml') return (answer) => `${escapeKeepingNewlines(answer)}\n`;
  const filter = jq === undefined ? (json: string) => [JSON.parse(json)] : await filterOf(String(jq));
  const write = output === 'yaml' ? await yamlWriter() : output === 'json' ? jsonLine : rawLine;
  return (answer) => filter(answer).map(write).join('');
}

const jsonLine = (value: unknown) => `${escapeKeepingNewlines(JSON.stringify(value))}\n`;

/** Formats like `jq -r`, preserving the tabs of `@tsv`. */
const rawLine = (value: unknown) =>
  typeof value === 'string' ? `${value.replace(/[^\t]+/g, escapeKeepingNewlines)}\n` : jsonLine(value);

/** V8's default: how long WebAssembly runs before it is optimized. */
const wasmTieringBudget = 13_000_000;

/** Optimizing jq takes longer than a usual filter runs, and the process would wait for it at exit. */
async function loadJq() {
  const [jq, { setFlagsFromString }] = await Promise.all([import('jq-wasm'), import('node:v8')]);
  setFlagsFromString(`--wasm-tiering-budget=${100 * wasmTieringBudget}`);
  // The instance keeps its budget. Cached code is only used under the flags that it was compiled with.
  return jq.loadJq().finally(() => setFlagsFromString(`--wasm-tiering-budget=${wasmTieringBudget}`));
}

async function filterOf(filter: string): Promise<(json: string) => unknown[]> {
  const jq = await loadJq();
  const run = (json: string) => {
    const { stdout, stderr, exitCode } = jq.raw(json, filter, ['--compact-output', '--']);
    if (exitCode !== 0) throw usageError('--jq', stderr.split('\n')[0]!, t`-o json shows the input of the filter`);
    return stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
  };
  // Reject an invalid filter before the command has any effect.
  run('');
  return run;
}

async function yamlWriter(): Promise<(value: unknown) => string> {
  const { Document, visit } = await import('yaml');
  return (value) => {
    // Quote strings such as `no`, which YAML 1.1 parsers would read as false.
    const document = new Document(value, { compat: 'yaml-1.1' });
    visit(document, {
      Scalar(_, scalar) {
        // Double-quote strings that will be escaped, because YAML decodes escape sequences only inside double quotes.
        if (typeof scalar.value === 'string' && escapeKeepingNewlines(scalar.value) !== scalar.value)
          scalar.type = 'QUOTE_DOUBLE';
      },
    });
    return escapeKeepingNewlines(document.toString({ directives: true, lineWidth: 0 }));
  };
}
