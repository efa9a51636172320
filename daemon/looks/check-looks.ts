import type { Integration, IntegrationCheckFinding } from '../../agent/integration.ts';
import type { Config } from '../../config/config.ts';
import { hasStopFile } from '../../config/state-files.ts';
import { looksFor, takeLook } from '../../investigate/looks/take-look.ts';
import { idsNamed } from '../../model/cluster/entity-alias.ts';
import { t } from '../../model/messages/language.ts';
import { callBudget } from '../../net/call-budget.ts';
import { readCluster } from '../read-cluster.ts';
import { systemTime } from '../system-clock.ts';
import { lookTargetsOf } from './look-targets.ts';

const workloadsMax = 10;
const databaseClient = /\b(psql|mysql|mariadb|(redis|valkey)-cli)\b/;

/** Tries each allowed look in one instance of each workload, databases first. */
export async function checkLooks(config: Config, kinds: readonly Integration[]): Promise<IntegrationCheckFinding[]> {
  const calls = callBudget(config.ownLimits.callsPerMinute, systemTime.clock);
  const targetOf = lookTargetsOf(config, kinds, { ...systemTime, calls });
  if (targetOf === null || hasStopFile(config)) return [];
  const { monitor } = await readCluster(config, kinds);
  const { inventory } = monitor;
  if (inventory === null) return [];
  const running = inventory.instances.filter(({ state }) => state === 'running');
  const targets = [...new Map(running.map(({ workloadId, id }) => [workloadId, id]))]
    .flatMap(([workloadId, id]) => [targetOf(monitor, id) ?? []].flat().map((target) => ({ ...target, workloadId })))
    .sort((a, b) => Number(looksFor(b).includes('sessions')) - Number(looksFor(a).includes('sessions')));
  const findings: IntegrationCheckFinding[] = [];
  for (const target of targets.slice(0, workloadsMax)) {
    const remedies = (config.actions ?? []).filter(
      ({ workload, exec = [] }) =>
        databaseClient.test(exec.join(' ')) && idsNamed([inventory], 'workload', workload).includes(target.workloadId),
    );
    const [what, working]: [string, string[]] = [`looks ${target.workloadId}`, []];
    for (const look of looksFor(target)) {
      const { problem } = await takeLook(look, target);
      const fix = t`docs/reference/rules/looks.md lists what it needs`;
      if (problem === undefined) working.push(look);
      else findings.push({ result: 'WARN', what, says: `${look}: ${problem}`, fix });
      for (const { name } of look === 'sessions' && problem ? remedies : [])
        findings.push({
          result: 'WARN',
          what: `custom.${name}`,
          says: t`its client cannot connect with the container’s default login`,
          fix,
        });
    }
    if (working.length > 0) findings.push({ result: 'ok', what, says: working.join(', '), fix: null });
  }
  return findings;
}
