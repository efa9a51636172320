import type { EngineActionResponse } from '../../../agent/ports.ts';

/** Answers that nobody has fetched; the oldest is dropped first. */
const keptMax = 100;

/** Work that goes on after its caller's timeout. The next request for the same action gets its answer. */
export class LongCalls {
  readonly #pending = new Map<string, Promise<EngineActionResponse>>();

  /**
   * @param begin called unless the action has work whose answer is still to be delivered
   * @param timedOut the answer if the work takes too long
   */
  async answer(
    actionId: string,
    begin: () => Promise<EngineActionResponse>,
    timedOut: Promise<EngineActionResponse>,
  ): Promise<EngineActionResponse> {
    const work = this.#pending.get(actionId) ?? begin();
    this.#pending.set(actionId, work);
    for (const id of [...this.#pending.keys()].slice(0, -keptMax)) this.#pending.delete(id);
    const [answer, isLate] = await Promise.race([
      work.then((result) => [result, false] as const),
      timedOut.then((result) => [result, true] as const),
    ]);
    if (!isLate || answer.status !== 'unknown') this.#pending.delete(actionId);
    return answer;
  }
}
