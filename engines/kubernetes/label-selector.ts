import { type LabelRule, matchesLabelRules } from '../../model/cluster/placement.ts';
import { memoizeWeak } from '../../model/collections/memoize.ts';
import type { KubeLabelSelector } from './objects.ts';

export const labelRulesOf = memoizeWeak(
  ({ matchLabels = {}, matchExpressions = [] }: KubeLabelSelector): readonly LabelRule[] => [
    ...Object.entries(matchLabels).map(([key, value]): LabelRule => ({ key, operator: 'In', values: [value] })),
    ...matchExpressions,
  ],
);

export const matchesLabelSelector = (selector: KubeLabelSelector, labels: Readonly<Record<string, string>>): boolean =>
  matchesLabelRules(labelRulesOf(selector), labels);
