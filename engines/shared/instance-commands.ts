import { type EngineActionResponse, refusedActionResponse } from '../../model/actions/action-answer.ts';
import type { InstanceCommand } from '../../model/actions/custom-action.ts';
import type { CommandRun } from '../../model/investigation/container-command.ts';

/** Keeps the beginning of a command's output, however much it prints. */
export class BoundedOutput {
  readonly #parts: Uint8Array[] = [];
  readonly #bytesMax: number;
  #bytes = 0;

  constructor(bytesMax = 32_768) {
    this.#bytesMax = bytesMax;
  }

  write(part: Uint8Array): void {
    if (this.#bytes < this.#bytesMax) this.#parts.push(part.subarray(0, this.#bytesMax - this.#bytes));
    this.#bytes += part.length;
  }

  get isFull(): boolean {
    return this.#bytes > this.#bytesMax;
  }

  lines(): string[] {
    const text = Buffer.concat(this.#parts).toString('utf8').trimEnd();
    const lines = text === '' ? [] : text.split(/\r?\n/);
    // A secret that is cut in half would not be recognized, so the last line goes.
    return this.isFull ? [...lines.slice(0, -1), `… cut after ${this.#bytesMax} bytes`] : lines;
  }
}

/** A command that failed may have done part of its work, and one that was ended may have done all of it. */
export function commandResponse(run: CommandRun): EngineActionResponse {
  const evidence = [...run.lines];
  if (run.end === 'exited')
    return { status: run.code === 0 ? 'ok' : 'partial', detail: `exit code ${run.code}`, evidence };
  const hasRun = run.end === 'timed-out' || run.end === 'lost';
  return hasRun ? { status: 'unknown', detail: run.why, evidence } : refusedActionResponse(run.why);
}

/** Runs a command in the instances at once, as the guard assumes, and joins their responses. */
export async function runInInstances(
  { instances }: InstanceCommand,
  running: readonly { readonly id: string; run(): Promise<EngineActionResponse> }[],
): Promise<EngineActionResponse> {
  if (running.length === 0) return refusedActionResponse('no instance of the target is running');
  const chosen = instances === 'one' ? running.slice(0, 1) : running;
  const answers = await Promise.all(chosen.map(async ({ id, run }) => ({ id, evidence: [], ...(await run()) })));
  answers.sort((a, b) => Number(a.status === 'ok') - Number(b.status === 'ok'));
  const detail = answers.map(({ id, detail }) => `${id}: ${detail}`).join('; ');
  const evidence = answers.flatMap(({ id, evidence }) =>
    answers.length > 1 && evidence.length > 0 ? [`${id}:`, ...evidence] : evidence,
  );
  if (answers.some(({ status }) => status === 'unknown')) return { status: 'unknown', detail, evidence };
  if (answers.every(({ status }) => status === 'refused')) return refusedActionResponse(detail);
  return { status: answers.every(({ status }) => status === 'ok') ? 'ok' : 'partial', detail, evidence };
}
