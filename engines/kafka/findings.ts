import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import { phrase, t, translated } from '../../model/messages/language.ts';
import type { KafkaApiUnavailability } from './apis.ts';
import { formatTopicNames, hasNoSpareReplica } from './inventory.ts';
import type { KafkaSettings } from './settings.ts';
import type { KafkaCapability, KafkaState, KraftVoter } from './state.ts';

/* For `doctor`: what the agent cannot do if each Kafka capability is unavailable. */

const costs: Readonly<Record<KafkaCapability, string>> = {
  quorum: phrase(
    'a lost controller quorum is not detected, and no running broker is stopped, demoted or decommissioned',
  ),
  logDirs: phrase('failed and full disks are not detected'),
  configs: phrase('min.insync.replicas is unknown, so no broker with an in-sync replica of such a topic is stopped'),
  groups: phrase('consumer groups are not monitored'),
  reassignments: phrase('replicas are not moved, and a reassignment that began unobserved counts as under-replication'),
  elections: phrase('leader imbalance is not reported, and no leader is elected'),
  quotas: phrase('runaway clients are not limited'),
};

function gapFinding(capability: KafkaCapability, { api, why }: KafkaApiUnavailability): IntegrationCheckFinding {
  const cost = translated(costs[capability]);
  const base = { result: 'WARN', what: phrase('admin API') } as const;
  if (why === 'failed')
    return { ...base, says: t`${api} did not answer: ${cost}`, fix: t`run \`homeostat doctor\` again` };
  if (why === 'unsupported') return { ...base, says: t`${api} is not supported by this cluster: ${cost}`, fix: null };
  const fix = t`grant the ACLs in docs/engines/kafka.md, unless a managed service withholds them`;
  return { ...base, says: t`${api} is denied to this user: ${cost}`, fix };
}

export function kafkaSummaryOf({ brokers, partitions, quorum, usesZooKeeper, gaps }: KafkaState): string {
  const controllers = () => {
    if (quorum === null) return t`NO QUORUM`;
    if (gaps?.quorum !== undefined) return t`controllers not visible`;
    return usesZooKeeper ? t`ZooKeeper mode with controller ${quorum.leader}` : t`${quorum.voters.length} controllers`;
  };
  return t`${brokers.length} brokers, ${controllers()}, ${partitions.length} partitions`;
}

export function kafkaFindingsOf(
  state: KafkaState,
  voters: readonly KraftVoter[],
  settings: KafkaSettings,
  isAccepted: (topic: string) => boolean,
) {
  const { quorum, gaps = {}, brokers, partitions, hidesTopics, holdersOfHiddenTopics = [], usesZooKeeper } = state;
  const findings = Object.entries(gaps).flatMap(([name, gap]) => (gap ? gapFinding(name as KafkaCapability, gap) : []));
  const add = (result: IntegrationCheckFinding['result'], what: string, message: string, fix: string) =>
    findings.push({ result, what, says: message, fix });
  if (quorum === null) {
    const fix = usesZooKeeper ? t`check the ZooKeeper ensemble` : t`start the controllers that are down`;
    add('FAIL', phrase('controllers'), t`no controller is active, so partition metadata is stale`, fix);
  }
  const withoutAddress = voters.filter(({ id, host }) => host === '' && !brokers.some((one) => one.id === id));
  if (withoutAddress.length > 0) {
    const message = t`the addresses of controllers ${withoutAddress.map(({ id }) => id).join(', ')} are unknown, so hung ones are not found`;
    add('WARN', phrase('controllers'), message, t`set \`controllers\`, or grant DescribeConfigs on the cluster`);
  }
  if (hidesTopics)
    add('WARN', phrase('topics'), t`no topic is visible, so no broker is stopped`, t`grant Describe on the topics`);
  else if (holdersOfHiddenTopics.length > 0) {
    const message = t`brokers ${holdersOfHiddenTopics.join(', ')} hold topics that are not visible, so they are not stopped`;
    add('WARN', phrase('topics'), message, t`grant Describe on the topics`);
  }
  const blocking = partitions.filter((one) => hasNoSpareReplica(one) && !isAccepted(one.topic));
  // Skip this warning for a single-broker cluster, where every restart means downtime anyway.
  if (blocking.length > 0 && brokers.length > 1) {
    const message = t`${formatTopicNames(blocking)} would fall below min.insync.replicas if any replica stopped, so their brokers are not restarted`;
    add('WARN', phrase('topics'), message, t`add replicas, or list them in \`acceptDowntime\``);
  }
  if ((settings.plain ?? settings.oauth) !== undefined && settings.tls === undefined)
    add('WARN', phrase('authentication'), t`the password or token is sent unencrypted`, t`set \`tls\``);
  return findings;
}
