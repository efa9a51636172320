import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Runs a program in the folder of its log. A pipe would stay open as long as what the program leaves running.
 * @returns what it printed
 */
export async function runLogged(log: string, [program = '', ...args]: readonly string[], signal?: AbortSignal) {
  const output = openSync(log, 'w');
  const env = { ...process.env, COLUMNS: '500' };
  const child = spawn(program, args, { cwd: dirname(log), env, signal, stdio: ['ignore', output, output] });
  const [code] = await once(child, 'exit').finally(() => closeSync(output));
  const printed = readFileSync(log, 'utf8');
  if (code !== 0) throw new Error(`${[program, ...args].join(' ')} exited with ${code}: ${printed.slice(-2_000)}`);
  return printed;
}
