import { randomBytes } from 'node:crypto';
import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { NodeGroup, NodeGroupMember } from '../../model/capacity/node-group.ts';
import type { ActionId } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { CloudRequestRejected } from '../shared/cloud-actuator.ts';
import type { CloudContext, CloudPollResult, CloudProvider, NodeGroupControls } from '../shared/cloud-provider.ts';
import { checkOpenStackGroup, checkOpenStackLogin } from './check.ts';
import { LaunchHistory } from './launch-history.ts';
import {
  novaLaunchFailureOf,
  novaServerActionTag,
  novaServerConditionsOf,
  novaServersLeftInQuota,
  serverToGroupMember,
} from './members.ts';
import { NovaClient, type NovaFlavor, type NovaServer } from './nova.ts';
import { KeystoneSession, OpenStackHttpRejection } from './session.ts';
import type { OpenStackGroupSettings, OpenStackSettings } from './settings.ts';
import { buildNovaCreateServerBody, findNovaFlavor } from './template.ts';

const flavorCacheMs = 600_000;

/** Nova has no node groups, so a group is the servers with a tag, plus a template for new ones. */
export class OpenStackProvider implements CloudProvider {
  readonly #groups: readonly OpenStackGroupSettings[];
  readonly #context: CloudContext;
  readonly #session: KeystoneSession;
  readonly #nova: NovaClient;
  readonly #histories: ReadonlyMap<string, LaunchHistory>;
  #flavors: { readonly atMs: number; readonly all: readonly NovaFlavor[] } | null = null;

  constructor(settings: OpenStackSettings, context: CloudContext) {
    this.#groups = settings.groups;
    this.#context = context;
    this.#session = new KeystoneSession(settings, context);
    this.#nova = new NovaClient(this.#session);
    this.#histories = new Map(settings.groups.map(({ id }) => [id, new LaunchHistory(this.#nova)]));
  }

  async poll(signal: AbortSignal): Promise<CloudPollResult> {
    await this.#nova.api(signal);
    const [limits, flavors, lists] = await Promise.all([
      this.#nova.limits(signal),
      this.#knownFlavors(signal),
      Promise.all(this.#groups.map((group) => this.#serversOf(group, signal))),
      this.#nova.assertCellsUp(signal),
    ]);
    const problems: string[] = [];
    const groups = this.#groups.map(async (settings, index): Promise<NodeGroup> => {
      const launches = await this.#histories.get(settings.id)!.read(lists[index]!, signal);
      const group = { ...groupOf(settings, lists[index]!), ...launches };
      try {
        const flavor = findNovaFlavor(settings.template, flavors);
        const nodeSize = { cpuCores: flavor.vcpus, memoryBytes: flavor.ram * 2 ** 20 };
        return { ...group, nodeSize, quotaLeft: novaServersLeftInQuota(limits, flavor) };
      } catch (error) {
        problems.push(`${settings.id}: ${(error as Error).message}`);
        return group;
      }
    });
    const conditions = this.#groups.flatMap(({ id }, index) => novaServerConditionsOf(id, lists[index]!));
    return { groups: await Promise.all(groups), conditions, problems };
  }

  async #serversOf({ id, tag }: OpenStackGroupSettings, signal: AbortSignal): Promise<NovaServer[]> {
    const servers = await this.#nova.servers(tag, signal);
    this.#histories.get(id)!.noteFullZones(servers, this.#context.clock.nowMs());
    return servers;
  }

  async #knownFlavors(signal: AbortSignal): Promise<readonly NovaFlavor[]> {
    const atMs = this.#context.clock.nowMs();
    if (this.#flavors === null || atMs - this.#flavors.atMs > flavorCacheMs)
      this.#flavors = { atMs, all: await this.#nova.flavors(signal) };
    return this.#flavors.all;
  }

  async #creationOf({ template }: OpenStackGroupSettings, signal: AbortSignal) {
    const flavors = await this.#knownFlavors(signal);
    return buildNovaCreateServerBody(template, {
      session: this.#session,
      flavors,
      pathOf: this.#context.pathOf,
      signal,
    });
  }

  async control(groupId: string, signal: AbortSignal): Promise<NodeGroupControls> {
    const settings = this.#groups.find(({ id }) => id === groupId);
    if (settings === undefined) throw new Error(t`${groupId} is not among the configured groups`);
    await this.#nova.api(signal);
    const [servers] = await Promise.all([this.#serversOf(settings, signal), this.#nova.assertCellsUp(signal)]);
    const group = groupOf(settings, servers);
    const pathOf = ({ id }: NodeGroupMember) => `/servers/${encodeURIComponent(id)}`;
    return {
      group,
      whyProtected: ({ id }) =>
        servers.find((server) => server.id === id)!.locked ? t`the server is locked` : t`its compute host is down`,
      createdBy: (actionId) => servers.filter(({ tags }) => tags.includes(novaServerActionTag(actionId))).length,
      grow: this.#creator(settings, group, signal),
      remove: (member) => this.#nova.change('DELETE', pathOf(member), null, signal),
      park: (member) => this.#nova.change('POST', `${pathOf(member)}/action`, { shelve: null }, signal),
      unpark: (member) => this.#nova.change('POST', `${pathOf(member)}/action`, { unshelve: null }, signal),
    };
  }

  /**
   * Returns a function that adds one server to the group per call. Creating several in one request (`min_count`) would
   * put them all in one zone, where they could fail together.
   */
  #creator(settings: OpenStackGroupSettings, group: NodeGroup, signal: AbortSignal): NodeGroupControls['grow'] {
    const { id, tag, template } = settings;
    const used = group.members.filter(({ state }) => /^(starting|running)$/.test(state)).map(({ zone }) => zone);
    let count = group.desired;
    let creation: Awaited<ReturnType<typeof buildNovaCreateServerBody>> | undefined;
    return async (_to: number, actionId: ActionId) => {
      creation ??= await this.#creationOf(settings, signal).catch(({ message }: Error) => {
        throw new CloudRequestRejected(message, 'creation-failed');
      });
      const zone = this.#histories.get(id)!.zoneFor(template.zones, used, this.#context.clock.nowMs());
      const name = `${id}-${randomBytes(4).toString('hex')}`;
      const server = { ...creation.server, name, tags: [tag, novaServerActionTag(actionId)], availability_zone: zone };
      await this.#nova.change('POST', '/servers', { ...creation, server }, signal).catch((error) => {
        throw error instanceof OpenStackHttpRejection
          ? new CloudRequestRejected(error.message, novaLaunchFailureOf(error.message).cause)
          : error;
      });
      used.push(zone ?? null);
      count += 1;
      return count;
    };
  }

  async check(signal: AbortSignal): Promise<IntegrationCheckFinding[]> {
    const { groups } = await this.poll(signal);
    const zones = await this.#nova.zones(signal);
    const ofGroups = this.#groups.map(async (settings, index) => {
      const templateError = await this.#creationOf(settings, signal).then(
        () => null,
        ({ message }: Error) => message,
      );
      return checkOpenStackGroup(groups[index]!, {
        zones,
        templateError,
        servers: await this.#serversOf(settings, signal),
      });
    });
    const findings = (await Promise.all(ofGroups)).flat();
    return [
      ...checkOpenStackLogin(await this.#session.login(signal), (await this.#nova.api(signal)).minor),
      ...findings,
    ];
  }
}

function groupOf({ id, min, max, template }: OpenStackGroupSettings, servers: readonly NovaServer[]): NodeGroup {
  const members = servers.map(serverToGroupMember);
  return {
    id,
    control: { by: 'agent' },
    desired: members.filter(({ state }) => state !== 'terminating').length,
    min,
    max,
    nodeSize: null,
    zones: template.zones,
    quotaLeft: null,
    pricePerHour: null,
    startMs: null,
    canPark: true,
    members,
  };
}
