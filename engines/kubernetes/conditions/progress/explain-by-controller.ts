import type { KubeCause } from '../cause.ts';
import { withExplanation } from '../semantics/explanation.ts';
import type { DiagnosisSubject } from '../subject.ts';
import { explainNoRoomToSurge, explainSurgeOnHostPort, explainVolumeHeld } from './blocked-rollout.ts';
import { explainAwaitedPod, explainOrderedStart, explainOutdatedPod, explainUnpublishedPeers } from './held-pods.ts';

/** Explains a workload's failure by what keeps its controller from making progress, if anything does. */
export function explainByController(subject: DiagnosisSubject, cause: KubeCause): KubeCause {
  const rules = [
    explainOutdatedPod,
    explainVolumeHeld,
    explainNoRoomToSurge,
    explainSurgeOnHostPort,
    explainOrderedStart,
    explainUnpublishedPeers,
    explainAwaitedPod,
  ];
  const found = rules
    .values()
    .map((rule) => rule(subject, cause))
    .find(Boolean);
  return found ? withExplanation(cause, found) : cause;
}
