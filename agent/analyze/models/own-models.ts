import { answerWithinMs, type OwnModel } from '../../../model/own-model.ts';
import type { CoreInput, CoreRequest } from '../../core.ts';

/** One question to several models. */
export interface Asked {
  /** By model; who gave nothing is not in it. */
  readonly answers: Map<string, readonly number[]>;
  readonly atMs: number;
  open: number;
}

export function isSettled({ open, atMs }: Asked, nowMs: number): boolean {
  return open === 0 || nowMs - atMs >= answerWithinMs;
}

/** People's own models run outside the core: questions leave with a step, and answers come with a later one. */
export class OwnModels {
  /** Replaced as a whole when a version is loaded or unloaded. */
  all: readonly OwnModel[];
  readonly #waiting = new Map<number, Asked>();
  readonly #requests: CoreRequest[] = [];
  #lastId = 0;

  constructor(all: readonly OwnModel[] = []) {
    this.all = all;
  }

  of(task: OwnModel['task']): OwnModel[] {
    return this.all.filter((model) => model.task === task);
  }

  ask(models: readonly OwnModel[], inputOf: (model: OwnModel) => number[], nowMs: number): Asked {
    const asked: Asked = { answers: new Map(), atMs: nowMs, open: models.length };
    for (const model of models) {
      this.#waiting.set(++this.#lastId, asked);
      this.#requests.push({ type: 'infer', id: this.#lastId, model: model.name, input: inputOf(model) });
    }
    return asked;
  }

  takeRequests(): CoreRequest[] {
    return this.#requests.splice(0);
  }

  hear({ id, model, output }: Extract<CoreInput, { type: 'inferred' }>): void {
    const asked = this.#waiting.get(id);
    if (asked === undefined) return;
    this.#waiting.delete(id);
    asked.open -= 1;
    if (output !== null) asked.answers.set(model, output);
  }
}
