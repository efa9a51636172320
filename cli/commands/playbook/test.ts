import { dirname, join } from 'node:path';
import { runPlaybookTests } from '../../../agent/plan/playbooks/playbook-tests.ts';
import { parsePlaybookFixture } from '../../../config/fixture.ts';
import { dataBytesMax, scenarioLimits } from '../../../config/input-limits.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import { readFileArgument } from '../../config-file.ts';
import { CliError, type CliIo, exitCodes, notFoundError, printResult, usageError } from '../../io.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';
import { readUserFile } from '../../user-file.ts';
import { readNamedPlaybooks } from './playbook-files.ts';

/** `homeostat playbook test`. Exit code 1 if any of a playbook's tests fails. */
export async function testPlaybooks(io: CliIo, args: readonly string[]): Promise<number> {
  const playbooks = await readNamedPlaybooks(io, args);
  const tests = playbooks.flatMap((playbook) =>
    runPlaybookTests(playbook, (name) => readFixture(io, join(dirname(playbook.file), name))).map((result) => ({
      playbook: playbook.name,
      ...result,
    })),
  );
  const untested = playbooks.filter((playbook) => playbook.tests.length === 0).map((playbook) => playbook.name);
  printResult(io, { tests, untested }, () =>
    [
      tableTextWithSelectedColumns(
        io,
        [phrase('PLAYBOOK'), phrase('TEST'), phrase('RESULT'), phrase('WHY')],
        tests.map((test) => [test.playbook, test.name, test.ok ? t`ok` : t`FAILED`, test.why]),
      ),
      ...(untested.length > 0 ? [t`without tests of their own: ${untested.join(', ')}`] : []),
    ].join('\n'),
  );
  return tests.every((test) => test.ok) ? exitCodes.done : exitCodes.failed;
}

/** @throws CliError with exit code 2 if the fixture is invalid */
function readFixture(io: CliIo, file: string): string {
  const { text } = readFileArgument(io, file, dataBytesMax);
  const parsed = parsePlaybookFixture(text, file);
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  return text;
}

/**
 * `homeostat playbook run NAME --dry-run`: runs the playbook against its own test scenario on the simulated cluster.
 */
export async function dryRunPlaybook(
  io: CliIo,
  [name]: readonly string[],
  options: { dryRun?: unknown },
): Promise<number> {
  if (options.dryRun !== true) {
    throw usageError('--dry-run', t`a playbook cannot be run manually on a real cluster`, t`add --dry-run`);
  }
  const playbook = (await readNamedPlaybooks(io, [])).find((one) => one.name === name);
  if (playbook === undefined) throw notFoundError('<name>', t`there is no playbook ${name}`, 'homeostat playbook ls');
  if (playbook.drill === null) throw usageError('<name>', t`${name} has no drill`, t`add drill: to its playbook.yaml`);
  const { runPlaybookDrill } = await import('../../../chaos/drill.ts');
  const file = join(dirname(playbook.file), playbook.drill.scenario);
  const result = runPlaybookDrill(
    playbook,
    { text: readUserFile(file, scenarioLimits.bytes), file },
    io.json ? () => {} : io.out,
  );
  printResult(
    io,
    result,
    () =>
      t`${name}: ${result.plans} planned, ${result.succeeded} succeeded, ${result.mitigated ? t`mitigated` : t`NOT mitigated`}`,
  );
  return result.mitigated ? exitCodes.done : exitCodes.notSucceeded;
}
