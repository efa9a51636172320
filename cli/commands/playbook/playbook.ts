import type { Playbook } from '../../../agent/plan/playbooks/playbook.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import { durationText } from '../../../model/text.ts';
import { type CliIo, type CliOptions, exitCodes, printResult } from '../../io.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';
import { readNamedPlaybooks } from './playbook-files.ts';

export async function listPlaybooks(io: CliIo): Promise<number> {
  const rows = (await readNamedPlaybooks(io, [])).map(summaryOf);
  printResult(io, { playbooks: rows }, () =>
    tableTextWithSelectedColumns(
      io,
      [phrase('PLAYBOOK'), phrase('FOR'), phrase('DOES'), phrase('COOLDOWN'), phrase('SUMMARY')],
      rows.map((row) => [
        row.name,
        [...row.causes, ...(row.signals === undefined ? [] : [row.signals.join(' + ')])].join(', '),
        row.actions.join(', '),
        durationText(row.cooldownMs),
        translated(row.summary),
      ]),
    ),
  );
  return exitCodes.done;
}

/** `homeostat playbook lint`. With `--strict`, a warning gives exit code 8. */
export async function lintPlaybooks(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const playbooks = await readNamedPlaybooks(io, args);
  const warnings = playbooks.flatMap((playbook) => playbook.warnings ?? []);
  const ok = options.strict !== true || warnings.length === 0;
  const lineOf = ({ name, file, warnings: own = [] }: Playbook) =>
    own.length > 0 ? t`${name} loads, with warnings: ${own.length}` : t`ok: ${name}, ${file}`;
  printResult(io, { ok, playbooks: playbooks.map(summaryOf), warnings }, () => playbooks.map(lineOf).join('\n'));
  return ok ? exitCodes.done : exitCodes.findings;
}

function summaryOf(playbook: Playbook) {
  return {
    name: playbook.name,
    summary: playbook.summary,
    causes: playbook.trigger.causes,
    signals: playbook.trigger.signals?.map(({ kind, metric }) => (metric === null ? kind : `${kind}:${metric}`)),
    actions: [...new Set(playbook.steps.map((step) => step.action))],
    cooldownMs: playbook.trigger.cooldownMs,
    file: playbook.file,
  };
}
