import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { type CustomModelScore, scoreCustomModel } from '../agent/knowledge/own-models.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import type { ModelCard, ModelChange } from '../model/prediction/model-card.ts';
import type { ModelVersion, OwnModelRecord } from '../model/prediction/own-model.ts';

/** A user-supplied model (an entry of `models:` in the configuration), with its loaded versions. */
export interface OwnModelView extends Pick<OwnModelRecord, 'name' | 'task' | 'invalid' | 'retraining'> {
  readonly loaded: readonly (ModelVersion & { readonly score: CustomModelScore })[];
}

/** The model registry and its change history. */
export interface ModelsView {
  readonly models: readonly ModelCard[];
  readonly changes: readonly Rendered<ModelChange>[];
  /** Absent if no user-supplied model is configured. */
  readonly own?: readonly OwnModelView[];
}

/** @param series restricts the view to this series */
export function modelsView(knowledge: Knowledge, series: string | null = null): ModelsView {
  const about = (record: ModelCard | ModelChange) => series === null || record.series === series;
  const own = [...knowledge.ownModels.values()]
    .filter(({ loaded, invalid }) => loaded.length > 0 || invalid !== null)
    .map(({ name, task, loaded, invalid, retraining }) => {
      const scored = loaded.map((one) => ({ ...one, score: scoreCustomModel(knowledge.models, task, one.model) }));
      return { name, task, loaded: scored, invalid, retraining };
    });
  return renderForDisplay({
    models: [...knowledge.models.values()]
      .filter(about)
      .toSorted((a, b) => a.task.localeCompare(b.task) || a.series.localeCompare(b.series)),
    changes: knowledge.modelChanges.filter(about),
    ...(own.length > 0 && { own }),
  });
}
