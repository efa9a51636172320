import type { Condition } from '../../../model/conditions/condition.ts';
import type { LogCause } from '../../../model/conditions/user-cause.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { causeConfidenceByEvidence } from './cause.ts';
import { logEvidenceLine } from './containers.ts';
import type { DiagnosisGraph } from './graph.ts';
import { workloadEntitiesOf } from './workloads.ts';

/** Reports a condition for each user-defined log rule that a workload's recent log lines match. */
export function userLogConditions(graph: DiagnosisGraph): Condition[] {
  return [...graph.workloads.values()].flatMap((workload) => {
    const current = graph.snapshot
      .logsOf(workload.id)
      .flatMap(({ container, matches }) => matches.map((match) => ({ ...match, container })))
      .filter(({ cause, last }) => graph.nowMs - last.atMs <= cause.withinMs);
    return [...Map.groupBy(current, ({ cause }) => cause.id).values()].map(([newest]): Condition => {
      const { cause, last, container } = newest!;
      return {
        type: cause.id,
        key: `${cause.id}/${workload.id}`,
        entity: workloadEntitiesOf(workload)[0]!,
        explains: [],
        object: { ...workload.ref, container },
        reason: null,
        summary: summaryOf(cause),
        evidence: [logEvidenceLine(last.text)],
        // Give the user's rule a higher confidence than the built-in log patterns, so that it ranks first among the
        // incident's causes.
        confidence: causeConfidenceByEvidence.reported,
        suspected: true,
      };
    });
  });
}

const summaryOf = ({ contains }: LogCause) => templated(phrase('its log repeats lines with: {0}'), contains.join(', '));
