import type { Integration } from '../../agent/integration.ts';
import { manyNodesFaultyType, nodeGroupConditionTypes } from '../../model/capacity/node-conditions.ts';
import type { ConditionType } from '../../model/conditions/condition.ts';
import { memberDownType } from '../../model/conditions/member-down.ts';
import { pipelineConditionTypes, stageConditionTypes } from '../../model/pipeline/condition-types.ts';
import { durationText } from '../../model/text.ts';
import { markdownTable } from './markdown.ts';

/** One table for each integration that declares condition types, and one for pipelines. */
export function conditionTypeMarkdownTables(integrations: readonly Integration[]): string[] {
  const declared = integrations.flatMap(({ kind, conditions = [], server, owns }) => {
    const ofCore = [
      ...(server ? [memberDownType] : []),
      ...(owns.includes('node-group') ? [...Object.values(nodeGroupConditionTypes), manyNodesFaultyType] : []),
    ];
    const types = [...conditions, ...ofCore];
    if (types.length === 0) return [];
    return [
      `The integration \`${kind}\` declares these [conditions](rules/incidents.md#conditions), which playbook triggers can name as causes:`,
      tableOf(types),
    ];
  });
  const ofPipelines = Object.values({ ...stageConditionTypes, ...pipelineConditionTypes });
  return [...declared, 'These conditions concern [pipelines](rules/pipelines.md) on any engine:', tableOf(ofPipelines)];
}

function tableOf(types: readonly ConditionType[]): string {
  const rows = types.map(({ id, title, layer, severity, holdDownMs, signal }) => [
    `\`${signal?.cause ?? id}\``,
    title.replace('*', 'NAME'),
    layer,
    `SEV${severity}`,
    durationText(holdDownMs),
    `\`${signal ? id : 'condition'}\``,
  ]);
  return markdownTable(['Cause', 'Title', 'Layer', 'Default severity', 'Hold-down', 'Signal'], rows);
}
