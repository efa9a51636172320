import type { Actuator } from '../../../agent/ports.ts';
import { phrase } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { WrittenActionSpec, WrittenStepRequest } from '../../../model/plans/written-repair.ts';
import { type AgentPaths, controlOf, type HostAccess } from '../../../model/refusals/host-control.ts';
import { knownWordsIn } from '../../../model/refusals/unknown-host.ts';
import { refusalOfHostIn, type WrittenRefusal, writtenRefusal } from '../../../model/refusals/written-text.ts';
import { templated } from '../../../model/statement.ts';
import { sanitizeErrorLine } from '../error-text.ts';

/** Ends a preview with its refusal, and an action before its first write. */
export class RefusedStepError extends Error {
  readonly refusal: WrittenRefusal;

  constructor(refusal: WrittenRefusal) {
    super(renderStatement(refusal.why));
    this.refusal = refusal;
  }
}

export const refusedStep = (...given: Parameters<typeof writtenRefusal>) =>
  new RefusedStepError(writtenRefusal(...given));

export function throwIfRefused(refusal: WrittenRefusal | null): void {
  if (refusal !== null) throw new RefusedStepError(refusal);
}

export const stepProblems = {
  noTarget: phrase('{0} does not exist now. Choose another target'),
  controls: phrase('{0} can control the host or the agent ({1}). A person must repair it'),
  isAgent: phrase('it runs the agent'),
  noShell: phrase('The image of {0} has no sh, so no command can run in it. Use another container, or a setting'),
  unavailable: phrase('The step could not be checked: {0}. Try again'),
};

/** @param programs the names of its image and of the programs in its command */
export function assertConfined(
  name: string,
  { programs, ...access }: HostAccess & { readonly programs: readonly string[] },
  agent: AgentPaths | undefined,
): void {
  if (programs.includes('homeostat'))
    throw refusedStep('WRITTEN_NOT_CONFINED', stepProblems.controls, name, templated(stepProblems.isAgent));
  const control = controlOf(access, agent);
  if (control !== undefined) throw refusedStep('WRITTEN_NOT_CONFINED', stepProblems.controls, name, control);
}

/**
 * @param atHand the names and settings that are known without a request
 * @param readMore the application's configuration files, which are read only if a host is still unknown
 */
export async function assertKnownHosts(
  text: string,
  atHand: readonly string[],
  readMore: () => Promise<readonly string[]>,
): Promise<void> {
  if (refusalOfHostIn(text, knownWordsIn(atHand)) !== null)
    throwIfRefused(refusalOfHostIn(text, knownWordsIn([...atHand, ...(await readMore())])));
}

/** Makes an actuator's `previewWritten` from a function that prepares a step, or throws. */
export const writtenPreviewOf =
  (prepare: (request: WrittenStepRequest) => Promise<WrittenActionSpec>): NonNullable<Actuator['previewWritten']> =>
  (request, done) =>
    void prepare(request)
      .then(
        (action) => ({ ok: true, action }) as const,
        (error: Error) =>
          error instanceof RefusedStepError
            ? error.refusal
            : writtenRefusal('WRITTEN_UNAVAILABLE', stepProblems.unavailable, sanitizeErrorLine(error.message)),
      )
      .then(done);
