import { actions, noSuchAction, readOnly, type Translation } from '../../model/runbook-command.ts';

/** What a `flink` command in a runbook amounts to. A job's id is that of one run: the cause decides. */
export function translateFlink([program, verb, ...rest]: readonly string[]): Translation | null {
  if (program !== 'flink') return null;
  if (verb === 'list' || verb === 'info') return readOnly;
  return verb === 'stop' && rest.length === 1 ? actions([{ action: 'job.stop', name: null }]) : noSuchAction();
}
