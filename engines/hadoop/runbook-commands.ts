import { actions, noSuchAction, readOnly, type Translation } from '../../model/runbook-command.ts';

const reading =
  /^(hdfs (dfsadmin -(report|printTopology|safemode get)|dfs -(ls|du|df|count)|fsck(?!.* -(delete|move)))|yarn (logs|top|\w+ -(list|status)))\b/;

/** What an `hdfs` or `yarn` command in a runbook amounts to. An application's id is that of one run: the cause decides. */
export function translateHadoop(words: readonly string[]): Translation | null {
  if (words[0] !== 'hdfs' && words[0] !== 'yarn') return null;
  const line = words.join(' ');
  if (reading.test(line)) return readOnly;
  if (line === 'hdfs balancer') return actions([{ action: 'replica.rebalance', name: null }]);
  const kills = /^yarn app(lication)? -kill /.test(line) && words.length === 4;
  return kills ? actions([{ action: 'job.kill', name: null }]) : noSuchAction();
}
