import type { ModelCard } from '../../../../model/prediction/model-card.ts';
import type { FailureModel } from './failure-model.ts';

export const diskModelName = 'boosted-trees';

/** The registry's model card for the bundled disk failure model. */
export function diskModelCard({ trees, horizonHours, alarmScore, unseen }: FailureModel, atMs: number): ModelCard {
  return {
    type: 'model-card',
    atMs,
    task: 'failure',
    series: 'disks',
    champion: diskModelName,
    former: null,
    pinned: false,
    drifts: 0,
    contenders: [
      {
        model: diskModelName,
        state: 'serves',
        scored: 0,
        errorRatio: null,
        skillRatio: null,
        lineage: {
          version: 1,
          fittedAtMs: null,
          dataFromMs: null,
          dataToMs: null,
          samples: null,
          parameters: { trees: trees.trees.length, horizonHours, alarmScore, ...unseen },
          backtestRatio: null,
        },
      },
    ],
  };
}
