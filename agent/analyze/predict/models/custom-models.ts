import { inferenceTimeoutMs, type OwnModel } from '../../../../model/prediction/own-model.ts';
import type { CoreInput, CoreRequest } from '../../../core.ts';

/** One inference request sent to several models. */
export interface PendingInference {
  /** Outputs by model name; models that returned nothing are absent. */
  readonly answers: Map<string, readonly number[]>;
  readonly atMs: number;
  open: number;
}

export function isInferenceDone({ open, atMs }: PendingInference, nowMs: number): boolean {
  return open === 0 || nowMs - atMs >= inferenceTimeoutMs;
}

/**
 * Runs user-supplied models asynchronously: the control loop sends a request in one tick, and gets the result in a
 * later one.
 */
export class CustomModels {
  /** The loaded models. Loading or unloading one replaces the array, so that readers can detect the change. */
  all: readonly OwnModel[];
  readonly #waiting = new Map<number, PendingInference>();
  readonly #requests: CoreRequest[] = [];
  #lastId = 0;

  constructor(all: readonly OwnModel[] = []) {
    this.all = all;
  }

  of(task: OwnModel['task']): OwnModel[] {
    return this.all.filter((model) => model.task === task);
  }

  infer(models: readonly OwnModel[], inputOf: (model: OwnModel) => number[], nowMs: number): PendingInference {
    const inference: PendingInference = { answers: new Map(), atMs: nowMs, open: models.length };
    for (const model of models) {
      this.#waiting.set(++this.#lastId, inference);
      this.#requests.push({ type: 'infer', id: this.#lastId, model: model.name, input: inputOf(model) });
    }
    return inference;
  }

  takeRequests(): CoreRequest[] {
    return this.#requests.splice(0);
  }

  receive({ id, model, output }: Extract<CoreInput, { type: 'inferred' }>): void {
    const inference = this.#waiting.get(id);
    if (inference === undefined) return;
    this.#waiting.delete(id);
    inference.open -= 1;
    if (output !== null) inference.answers.set(model, output);
  }
}
