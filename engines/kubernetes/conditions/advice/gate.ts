import type { Condition } from '../../../../model/conditions/condition.ts';
import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { causeConfidenceByEvidence, formatObjectRef, type KubeCause, kubectlCommand, kubectlTarget } from '../cause.ts';
import type { DiagnosisGraph } from '../graph.ts';
import { patchRequestOf } from './patch-request.ts';
import { riskOfChange } from './risks.ts';

/**
 * Decides what is printed as a cause's fix. On-call engineers paste commands, so a change is printed only if a rule has
 * shown that the field is wrong and the state after the change is safe. Otherwise the field is only called relevant.
 */
export function gateAdvice(
  graph: DiagnosisGraph,
  { fix, confidence }: KubeCause,
): Pick<Condition, 'fix' | 'confidence'> {
  if (fix === undefined) return { confidence };
  const { text, command, change } = fix;
  if (change === undefined) return { confidence, fix: { text, ...(command && onlyReads(command) && { command }) } };
  const { object, path, isShownWrong, hint } = change;
  const risk = isShownWrong ? riskOfChange(graph, change) : null;
  if (isShownWrong && risk === null) {
    const patch = command && patchRequestOf(change);
    return { confidence, fix: { text, ...(command && { command }), ...(patch && { patch }) } };
  }
  const sentences = [
    templated(phrase('Relevant field: {0} of {1}'), path, formatObjectRef(object)),
    ...(risk ? [templated(phrase('No change is suggested, because {0}'), risk)] : []),
    ...(hint ? [hint] : []),
  ];
  return {
    confidence: Math.min(confidence, causeConfidenceByEvidence.likely),
    fix: {
      text: sentences.reduce((first, second) => templated('{0}. {1}', first, second)),
      command: kubectlCommand(object, 'describe', kubectlTarget(object)),
    },
  };
}

/** A rule that does not describe its change gets no other command printed. */
const onlyReads = ([program, ...args]: readonly string[]): boolean =>
  program === 'kubectl' && ['describe', 'get', 'logs'].includes(args[args[0] === '-n' ? 2 : 0]!);
