import { owningTeamOf } from '../agent/monitor/domains.ts';
import { isInInventory } from '../agent/monitor/inventory-index.ts';
import type { Clock, NotificationMessage, Notifier } from '../agent/ports.ts';
import type { Config } from '../config/config.ts';
import type { NotifyReceivers } from '../config/notify.ts';
import type { TeamDomain } from '../model/cluster/domain.ts';
import type { IncidentId } from '../model/entity.ts';
import { emailNotifier } from '../notifiers/email-notifier.ts';
import { alertmanagerNotifier, webhookNotifier } from '../notifiers/http-notifiers.ts';
import { jsmNotifier } from '../notifiers/jsm-notifier.ts';
import { ntfyNotifier } from '../notifiers/ntfy-notifier.ts';
import { pagerdutyNotifier } from '../notifiers/pagerduty-notifier.ts';
import { slackNotifier } from '../notifiers/slack-notifier.ts';
import { routeNotifiersByTeam } from '../notifiers/team-routing.ts';
import { teamsNotifier } from '../notifiers/teams-notifier.ts';
import { telegramNotifier } from '../notifiers/telegram-notifier.ts';
import type { AgentApi } from '../views/agent-api.ts';

/** Creates the configured external notifiers. If there are none, the agent cannot page and reports that. */
export function notifiersOf(
  { cluster, notify, slack }: Config,
  clock: Clock,
  ownerOf: OwnerOf = () => null,
): Notifier[] {
  const open = (receivers: NotifyReceivers) => createReceiverNotifiers(receivers, cluster.id, clock);
  const teams = new Map(Object.entries(notify.pagers).map(([name, own]) => [name, open(own)]));
  return [
    ...routeNotifiersByTeam(open(notify), teams, (note) => ownerOf(note)?.pager ?? null),
    ...(slack === null ? [] : [slackNotifier({ ...slack, channelOf: (note) => ownerOf(note)?.channel ?? null })]),
  ];
}

type OwnerOf = (note: NotificationMessage) => TeamDomain | null;

/**
 * Returns a function that finds the team that owns a notification's incident. The team is cached, so that it still gets
 * the resolve notification if the entity has been deleted.
 */
export function createIncidentTeamLookup(api: () => Pick<AgentApi, 'knowledge' | 'inventory'>): OwnerOf {
  const known = new Map<IncidentId, TeamDomain | null>();
  return ({ incidentId }) => {
    if (incidentId === null) return null;
    const { incidents } = api().knowledge();
    const inventory = api().inventory();
    for (const id of known.keys()) if (!incidents.has(id)) known.delete(id);
    const entity = incidents.get(incidentId)?.entity;
    if (entity !== undefined && inventory !== null && isInInventory(entity, inventory))
      known.set(incidentId, owningTeamOf(entity, inventory));
    return known.get(incidentId) ?? null;
  };
}

export function createReceiverNotifiers(
  { pagerduty, jsm, ntfy, email, telegram, teams, webhook, alertmanager }: NotifyReceivers,
  clusterId: string,
  clock: Clock,
): Notifier[] {
  return [
    ...(pagerduty === null ? [] : [pagerdutyNotifier(pagerduty, clusterId)]),
    ...(jsm === null ? [] : [jsmNotifier(jsm, clusterId)]),
    ...(ntfy === null ? [] : [ntfyNotifier(ntfy)]),
    ...(email === null ? [] : [emailNotifier(email, clusterId)]),
    ...(telegram === null ? [] : [telegramNotifier(telegram)]),
    ...(teams === null ? [] : [teamsNotifier(teams)]),
    ...(webhook === null ? [] : [webhookNotifier(webhook.urls[0]!, webhook)]),
    ...(alertmanager === null ? [] : [alertmanagerNotifier(alertmanager.urls, clock, alertmanager, clusterId)]),
  ];
}
