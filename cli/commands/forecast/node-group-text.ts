import { formatResources } from '../../../model/cluster/resources.ts';
import { formatCost } from '../../../model/messages/en/capacity.ts';
import { t } from '../../../model/messages/language.ts';
import type { Rendered } from '../../../model/messages/render.ts';
import { durationText, entityDisplayName, formatTimeOfDay } from '../../../model/text.ts';
import type { NodeGroupView } from '../../../views/node-groups.ts';
import { capacityDecisionLines, type LabeledLine, labeledBlockText } from './capacity-text.ts';

function orderLines({ headroom, bought }: Rendered<NodeGroupView>): LabeledLine[] {
  const lines: LabeledLine[] = [];
  if (headroom) lines.push([t`reserved`, t`${formatResources(headroom)}; ready: ${formatResources(headroom.ready)}`]);
  if (bought)
    lines.push([
      t`ordered`,
      t`machines: ${bought.machines.length} (${formatResources(bought)}); per hour: ${formatCost(bought.costPerHour)}`,
    ]);
  return lines;
}

/** Formats a node group's current and planned size, with the reason. */
export function nodeGroupText(view: Rendered<NodeGroupView>): string {
  const { entity, atMs, nodes, starting, planned, acts, floor, ceiling, quotaLeft, startMs } = view;
  const plan = acts ? t`${planned} planned` : t`${planned} recommended`;
  const control = {
    agent: t`the agent sets its node count`,
    floor: t`an autoscaler sets its node count; the agent changes only the minimum`,
    headroom: t`an autoscaler sets its node count; the agent reserves headroom`,
  }[view.control];
  const estimate = view.isCostEstimated ? t`, estimated for mixed sizes; set \`coreHour\` for the group` : '';
  const start = durationText(startMs);
  const lines: LabeledLine[] = [
    [t`why`, view.why],
    [t`control`, control],
    [t`bounds`, t`floor ${floor}, ceiling ${ceiling ?? '-'}, quota left ${quotaLeft ?? '-'}`],
    [t`start-up`, view.isStartMeasured ? t`${start}, measured` : t`${start}, assumed`],
    [t`${1} h cost`, formatCost(view.costPerHour) + estimate],
    ...orderLines(view),
    ...view.unused.map((text): LabeledLine => [t`unused`, text]),
    ...capacityDecisionLines(view.decision),
  ];
  const time = formatTimeOfDay(atMs).slice(0, 5);
  return labeledBlockText(
    t`${entityDisplayName(entity)} at ${time} UTC: ${nodes} nodes (${starting} starting), ${plan}`,
    lines,
  );
}
