import { phrase } from '../model/messages/language.ts';
import type { WrittenStepPreview, WrittenStepRequest } from '../model/plans/written-repair.ts';
import { templated } from '../model/statement.ts';
import type { Actuator } from './ports.ts';

/** A step for the integration that would run it. The target has that integration's own id. */
export interface AddressedWrittenStep {
  readonly step: WrittenStepRequest;
  readonly integration: string | null;
}

/** Gets the previews of all steps of one repair, in their order. */
export function requestWrittenPreviews(
  actuators: readonly Actuator[],
  steps: readonly AddressedWrittenStep[],
  done: (previews: readonly WrittenStepPreview[]) => void,
): void {
  const previews = new Map<number, WrittenStepPreview>();
  for (const [index, { step, integration }] of steps.entries()) {
    const take = (preview: WrittenStepPreview) => {
      if (previews.set(index, preview).size === steps.length) done(steps.flatMap((_, at) => previews.get(at) ?? []));
    };
    const actuator = actuators.find(({ name }) => name === integration);
    if (actuator?.previewWritten) actuator.previewWritten(step, take);
    else {
      const why = templated(phrase('no integration can run a command or change a setting in {0}'), step.target.id);
      take({ ok: false, code: 'WRITTEN_UNAVAILABLE', why });
    }
  }
}
