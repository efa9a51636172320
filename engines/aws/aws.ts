import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { NodeGroup } from '../../model/capacity/node-group.ts';
import { t } from '../../model/messages/language.ts';
import { CloudRequestRejected } from '../shared/cloud-actuator.ts';
import type { CloudContext, CloudPollResult, CloudProvider, NodeGroupControls } from '../shared/cloud-provider.ts';
import { AutoScalingGroupApi, describeAutoScalingGroups } from './auto-scaling.ts';
import { checkAutoScalingGroup } from './check.ts';
import { AwsClients } from './clients.ts';
import { Ec2InstanceCache } from './ec2-instances.ts';
import { formatAwsMinSizeTag, userConfiguredMinSizeOf } from './floor-tag.ts';
import {
  type AutoScalingGroupFacts,
  awsNodeGroupOf,
  whyCapacityIsNotInstanceCount,
  whyInstanceProtected,
} from './group.ts';
import { hasRecentInstanceRefresh, isScalingProcessSuspended } from './scaling-activities.ts';
import type { AwsSettings } from './settings.ts';
import { SpotNotices } from './spot-notices.ts';

/** Reads and resizes EC2 Auto Scaling groups. */
export class AwsProvider implements CloudProvider {
  readonly #settings: AwsSettings;
  readonly #clock: CloudContext['clock'];
  readonly #clients: AwsClients;
  readonly #machines: Ec2InstanceCache;
  readonly #notices: SpotNotices | null;

  constructor(settings: AwsSettings, context: CloudContext) {
    const { interruptionQueue } = settings;
    this.#settings = settings;
    this.#clock = context.clock;
    this.#clients = new AwsClients(settings, context);
    this.#machines = new Ec2InstanceCache(this.#clients);
    this.#notices = interruptionQueue ? new SpotNotices(this.#clients, interruptionQueue, context.clock) : null;
  }

  async poll(signal: AbortSignal, isForEffect: boolean): Promise<CloudPollResult> {
    const problems: string[] = [];
    const note = ({ message }: Error) => void problems.push(message);
    // If an action is waiting for this poll, do not read Spot notices: the SQS long poll would delay the action.
    const [facts] = await Promise.all([
      this.#readAll(signal, note),
      isForEffect || this.#notices?.receive(signal).catch(note),
    ]);
    const groups = facts.map(awsNodeGroupOf);
    const ids = groups.flatMap(({ members }) => members.map(({ id }) => id));
    if (!isForEffect) this.#notices?.forgetOthers(ids);
    await this.#machines
      .read(
        ids,
        facts.flatMap(({ group }) => typesOf(group)),
        signal,
      )
      .catch(note);
    return { groups: groups.map((group, index) => this.#detailed(group, facts[index]!.group)), problems };
  }

  /** @param onSkipped called for each group that is missing or whose nodes cannot be counted */
  async #readAll(
    signal: AbortSignal,
    onSkipped: (error: Error, name: string) => void,
  ): Promise<AutoScalingGroupFacts[]> {
    const names = this.#settings.groups.map(({ name }) => name);
    const found = await describeAutoScalingGroups(this.#clients, names, signal);
    const facts: AutoScalingGroupFacts[] = [];
    // Read the groups one at a time, because the Auto Scaling API throttles bursts of requests.
    for (const name of names) {
      const group = this.#usable(name, found);
      if (group instanceof Error) onSkipped(group, name);
      else facts.push(await this.#factsOf(group, signal));
    }
    return facts;
  }

  #usable(name: string, found: readonly AutoScalingGroup[]): AutoScalingGroup | Error {
    const group = found.find(({ AutoScalingGroupName }) => AutoScalingGroupName === name);
    if (group === undefined) return new Error(t`there is no Auto Scaling group ${name} in ${this.#settings.region}`);
    const why = whyCapacityIsNotInstanceCount(group);
    return why === null ? group : new Error(why);
  }

  async #factsOf(group: AutoScalingGroup, signal: AbortSignal): Promise<AutoScalingGroupFacts> {
    const name = group.AutoScalingGroupName!;
    const api = new AutoScalingGroupApi(this.#clients, name, signal);
    const [activities, policies, refreshes] = await Promise.all([
      api.activities(),
      api.policies(),
      api.isRefreshing().catch(() => null),
    ]);
    const { autoscaled, takeOver } = this.#settings.groups.find((one) => one.name === name)!;
    return {
      group,
      activities,
      policies,
      autoscaled,
      takeOver,
      isRefreshing: refreshes ?? hasRecentInstanceRefresh(activities, this.#clock.nowMs()),
    };
  }

  #detailed(group: NodeGroup, described: AutoScalingGroup): NodeGroup {
    // An EC2 rebalance recommendation is an early warning of a Spot interruption. Ignore it if the group has Capacity
    // Rebalancing on, because AWS then replaces the instance itself.
    const countsRebalance = this.#settings.replaceOnRebalance && !described.CapacityRebalance;
    const members = group.members.map((member) => {
      const interruptionAtMs = this.#notices?.interruptionAtMs(member.id, countsRebalance);
      const type = described.Instances!.find(({ InstanceId }) => InstanceId === member.id)?.InstanceType;
      const size = type && this.#machines.smallest([type]);
      return {
        ...member,
        ...this.#machines.machine(member.id),
        ...(size && { size }),
        ...(interruptionAtMs && { interruptionAtMs }),
      };
    });
    return { ...group, members, nodeSize: this.#machines.smallest(typesOf(described)) };
  }

  async control(name: string, signal: AbortSignal): Promise<NodeGroupControls> {
    if (!this.#settings.groups.some((one) => one.name === name))
      throw new Error(t`${name} is not among the configured groups`);
    const read = async () => {
      const group = this.#usable(name, await describeAutoScalingGroups(this.#clients, [name], signal));
      if (group instanceof Error) throw group;
      return group;
    };
    // Read the group a second time, so that its size is as fresh as possible. AWS cannot make a change conditional on
    // the size.
    const facts = { ...(await this.#factsOf(await read(), signal)), group: await read() };
    const [api, group] = [new AutoScalingGroupApi(this.#clients, name, signal), awsNodeGroupOf(facts)];
    const assertLaunches = (to: number) => {
      if (to > group.desired && isScalingProcessSuspended(facts.group, 'Launch'))
        throw new CloudRequestRejected(t`the process ${'Launch'} is suspended`, 'creation-failed');
    };
    return {
      group,
      whyProtected: ({ id }) =>
        whyInstanceProtected(facts.group.Instances!.find(({ InstanceId }) => InstanceId === id)!, facts)!,
      async grow(to) {
        assertLaunches(to);
        await api.setDesired(to);
        return to;
      },
      async remove({ id }) {
        if (group.zoneRebalancing === 'active')
          throw new CloudRequestRejected(t`AWS is rebalancing the zones of ${name}`);
        await api.terminate(id);
      },
      async setFloor(to) {
        assertLaunches(to);
        await changeMinSize(api, facts.group, to);
      },
    };
  }

  async check(signal: AbortSignal): Promise<IntegrationCheckFinding[]> {
    const findings: IntegrationCheckFinding[] = [];
    const fail = (what: string, fix: string) => (error: Error) =>
      void findings.push({ result: 'FAIL', what, says: error.message, fix });
    const facts = await this.#readAll(signal, (error, name) =>
      fail(name, t`correct the group, or remove it from groups`)(error),
    );
    for (const one of facts)
      findings.push(
        ...(await checkAutoScalingGroup(
          one,
          new AutoScalingGroupApi(this.#clients, one.group.AutoScalingGroupName!, signal),
        )),
      );
    const ids = facts.flatMap(({ group }) => group.Instances?.[0]?.InstanceId ?? []);
    const needs = t`docs/engines/${'aws'}.md lists what it needs`;
    await this.#machines
      .read(
        ids,
        facts.flatMap(({ group }) => typesOf(group)),
        signal,
      )
      .catch(fail('EC2', needs));
    await this.#notices
      ?.peek(0, signal)
      .then(
        () => findings.push({ result: 'ok', what: 'SQS', says: this.#settings.interruptionQueue!, fix: null }),
        fail('SQS', needs),
      );
    return findings;
  }
}

/** The instance types that the group runs, and the overrides that it may launch. */
function typesOf({ Instances = [], MixedInstancesPolicy }: AutoScalingGroup): string[] {
  const overrides = MixedInstancesPolicy?.LaunchTemplate?.Overrides ?? [];
  return [...Instances, ...overrides].flatMap(({ InstanceType }) => InstanceType ?? []);
}

/**
 * Changes the group's minimum size. The original, user-configured minimum is first saved in a tag, so that it survives
 * if the agent stops midway.
 */
async function changeMinSize(api: AutoScalingGroupApi, group: AutoScalingGroup, to: number): Promise<void> {
  const owner = userConfiguredMinSizeOf(group);
  await api.setFloorTag(formatAwsMinSizeTag(owner, [group.MinSize!, to])).catch(({ message }: Error) => {
    throw new CloudRequestRejected(message);
  });
  await api.setMin(to);
  // A failure of this tag update is harmless, because the first tag write has already saved the original minimum size.
  await api.setFloorTag(to === owner ? null : formatAwsMinSizeTag(owner, [to])).catch(() => {});
}
