import { parseArgs } from 'node:util';
import { outputFormats } from './commands/entry.ts';

const text = { type: 'string' } as const;
const options = {
  config: text,
  'state-dir': text,
  why: text,
  jq: text,
  output: { ...text, short: 'o' },
  lang: text,
  for: text,
};

export const hasNowFlag = (argv: readonly string[]): boolean => argv.some((word) => /^--now(=|$)/i.test(word));

/**
 * Rewrites `pause --now` so that the parser accepts it, because no mistake in the rest of the line may keep the agent
 * running. Returns null for any other command, and for a request for help.
 */
export function emergencyStopLine(argv: readonly string[]): string[] | null {
  if (!hasNowFlag(argv) || argv.includes('--help') || argv.includes('-h')) return null;
  // An option that lacks its value must not take the next option for it.
  const args = argv.filter((word, at) => !/^-[^=]*$/.test(word) || !(argv[at + 1] ?? '--').startsWith('--'));
  const { values, positionals } = parseArgs({ args, options, strict: false });
  if (positionals[0]?.toLowerCase() !== 'pause') return null;
  const names = [
    'config',
    'state-dir',
    'why',
    'jq',
    ...(outputFormats.includes(String(values.output)) ? ['output'] : []),
  ];
  const kept = names.flatMap((name) => (values[name] === undefined ? [] : `--${name}=${values[name]}`));
  return ['pause', '--now', ...kept, ...(positionals.length > 1 ? ['--', positionals.slice(1).join(' ')] : [])];
}
