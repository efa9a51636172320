import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import { t } from '../../model/messages/language.ts';
import type { AutoScalingGroupApi } from './auto-scaling.ts';
import { userConfiguredMinSizeOf } from './floor-tag.ts';
import { type AutoScalingGroupFacts, awsNodeGroupOf } from './group.ts';
import { ownershipOf } from './ownership.ts';
import { isScalingProcessSuspended } from './scaling-activities.ts';

/** Checks one Auto Scaling group for the `doctor` command. */
export async function checkAutoScalingGroup(
  facts: AutoScalingGroupFacts,
  api: AutoScalingGroupApi,
): Promise<IntegrationCheckFinding[]> {
  const { id: what, desired, min, max, failure, control } = awsNodeGroupOf(facts);
  const findings: IntegrationCheckFinding[] = [];
  const ok = (says: string) => findings.push({ result: 'ok', what, says, fix: null });
  const warn = (says: string, fix: string) => findings.push({ result: 'WARN', what, says, fix });
  const denied = ({ message }: Error) => void warn(message, t`docs/engines/${'aws'}.md lists what it needs`);
  ok(t`${desired} instances desired, between ${min} and ${max}`);
  const owner = ownershipOf(facts);
  const takeOver = t`set \`autoscaled: true\` if something scales it in, or \`takeOver: true\` to let the agent do that`;
  if (owner.is === 'autoscaled') {
    const says = t`${owner.other} controls the node count; the agent changes only the minimum size`;
    if (facts.autoscaled === false) warn(says, takeOver);
    else ok(says);
  }
  if (owner.is === 'unproven')
    warn(
      t`nothing shows that ${owner.other} scales the group in, so its minimum is not raised for forecasts`,
      takeOver,
    );
  if (owner.is === 'grow-only')
    warn(t`${owner.other} may also size the group, so the agent grows it but terminates no machine`, takeOver);
  const ownMin = userConfiguredMinSizeOf(facts.group);
  if (control.by === 'agent' && ownMin < min)
    warn(
      t`the minimum of node group ${what} is still raised to ${min}; set it back to ${ownMin}`,
      `aws autoscaling update-auto-scaling-group --min-size ${ownMin} --auto-scaling-group-name ${what}`,
    );
  for (const process of ['Launch', 'Terminate'].filter((one) => isScalingProcessSuspended(facts.group, one)))
    warn(
      t`the process ${process} is suspended`,
      `aws autoscaling resume-processes --scaling-processes ${process} --auto-scaling-group-name ${what}`,
    );
  if (facts.group.NewInstancesProtectedFromScaleIn && owner.is === 'agent')
    warn(t`new instances have scale-in protection, so the agent cannot remove them`, t`turn it off for the group`);
  if (failure) warn(t`the last launch failed: ${failure.detail}`, t`see the group’s activity history`);
  if (await api.isRefreshing().catch(denied)) ok(t`an instance refresh is in progress`);
  for (const hook of (await api.hooks().catch(denied)) ?? [])
    ok(t`lifecycle hook ${hook.LifecycleHookName} may delay ${hook.LifecycleTransition} by ${hook.HeartbeatTimeout} s`);
  return findings;
}
