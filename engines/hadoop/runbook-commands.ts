import {
  type CommandTranslation,
  noEquivalentActionTranslation,
  readOnlyTranslation,
  translationToActions,
} from '../../model/actions/runbook-command.ts';

const readOnlyCommand =
  /^(hdfs (dfsadmin -(report|printTopology|safemode get)|dfs -(ls|du|df|count)|fsck(?!.* -(delete|move)))|yarn (logs|top|\w+ -(list|status)))\b/;

/**
 * Translates an `hdfs` or `yarn` command in a runbook to actions. An application id in the command is ignored, because
 * it changes with every run; the diagnosis supplies the target.
 */
export function translateHadoopCommand(args: readonly string[]): CommandTranslation | null {
  if (args[0] !== 'hdfs' && args[0] !== 'yarn') return null;
  const line = args.join(' ');
  if (readOnlyCommand.test(line)) return readOnlyTranslation;
  if (line === 'hdfs balancer') return translationToActions([{ action: 'replica.rebalance', name: null }]);
  const kills = /^yarn app(lication)? -kill /.test(line) && args.length === 4;
  return kills ? translationToActions([{ action: 'job.kill', name: null }]) : noEquivalentActionTranslation();
}
