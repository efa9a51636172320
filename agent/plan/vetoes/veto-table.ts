import type { Statement } from '../../../model/statement.ts';
import type { Candidate, Veto } from '../candidate.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { lastingDenialOf } from '../ranking/readiness.ts';
import { awaitsLastEffect } from '../settling.ts';
import type { Situation } from '../situation.ts';
import { causalEvidence, type EvidenceKind, testableEvidence } from '../sources/evidence.ts';
import { occupiedByStopgap } from '../stopgap.ts';
import { alreadyTried, operatorTakesOver } from './already-tried.ts';
import { awaitsLooks } from './awaits-looks.ts';
import { awaitsModel } from './awaits-model.ts';
import { missesBlamedChange } from './blamed-change.ts';
import { copiesSingleton, interruptsServingStore, losesData } from './data-stores.ts';
import { dependencyAtFault } from './dependency-at-fault.ts';
import { missesCause, restartedSinceOnset } from './misses-cause.ts';
import { awaitsDependencies, awaitsLeaderTransfer, awaitsReplacement } from './must-follow.ts';
import { noHarm } from './no-harm.ts';
import { needlessNodeScaleOut } from './node-fault-scale-outs.ts';
import { interruptsProgress } from './progress.ts';
import { spendsRollbackReserve } from './rollback-reserve.ts';
import { deployIsRunning, returnsToBadVersion } from './rollbacks.ts';
import { ruledOutByModel } from './ruled-out.ts';
import { guessesAtSharedServer } from './shared-server.ts';
import { tooEarly } from './too-early.ts';
import { awaitsDiagnosedPlan, awaitsLikelierSuspect, deniedByGuard, duplicatesRival } from './weaker-evidence.ts';

interface Row {
  readonly veto: Veto;
  /** The kinds of evidence that outweigh it. Without this, it binds every candidate. */
  readonly unless?: readonly EvidenceKind[];
}

/** These refuse a candidate that would do harm. The language model's choice of a data store asks instead. */
const refusals: readonly Row[] = [
  { veto: copiesSingleton, unless: testableEvidence },
  { veto: interruptsServingStore },
  { veto: interruptsProgress },
  { veto: losesData, unless: testableEvidence },
  { veto: returnsToBadVersion },
];

/**
 * Every candidate passes these in turn, whatever its source. The first that objects gives the reason. The language
 * model's choice outweighs those that rest on the rules' own diagnosis.
 */
const vetoes: readonly Row[] = [
  ...refusals,
  // It cannot help.
  { veto: needlessNodeScaleOut, unless: ['model'] },
  { veto: alreadyTried },
  { veto: operatorTakesOver, unless: testableEvidence },
  { veto: noHarm, unless: [...testableEvidence, 'precedent', 'sighting', 'model'] },
  { veto: missesCause, unless: [...causalEvidence, 'precedent', 'sighting', 'fact', 'model'] },
  { veto: restartedSinceOnset, unless: [...testableEvidence, 'precedent', 'model'] },
  { veto: dependencyAtFault, unless: ['precedent', 'model'] },
  { veto: guessesAtSharedServer },
  { veto: ruledOutByModel, unless: ['model'] },
  // It is not its turn.
  { veto: awaitsLikelierSuspect },
  { veto: duplicatesRival, unless: [...testableEvidence, 'precedent', 'sighting', 'model'] },
  { veto: tooEarly, unless: [...testableEvidence, 'model'] },
  { veto: awaitsLooks },
  { veto: awaitsModel },
  { veto: deployIsRunning },
  { veto: occupiedByStopgap },
  { veto: spendsRollbackReserve, unless: ['model'] },
  { veto: awaitsLastEffect },
  { veto: deniedByGuard, unless: testableEvidence },
  { veto: awaitsDependencies },
  { veto: awaitsLeaderTransfer },
  { veto: awaitsReplacement },
  { veto: awaitsDiagnosedPlan },
  { veto: missesBlamedChange, unless: ['model'] },
];

/** Why a candidate would not be offered even in its turn: it would do harm, has been tried, or the guard denies it. */
export function whyRefused(candidate: Candidate, situation: Situation): Statement | null {
  for (const { veto, unless } of [...refusals, { veto: alreadyTried }] as Row[]) {
    const why = unless?.includes(candidate.evidence) ? null : veto(candidate, situation, [candidate]);
    if (why !== null && why !== true) return why;
  }
  return lastingDenialOf(candidate);
}

export interface Dropped {
  readonly draft: PlanDraft;
  readonly why: Statement;
}

export function applyVetoes(
  candidates: readonly Candidate[],
  situation: Situation,
): { readonly kept: readonly Candidate[]; readonly dropped: readonly Dropped[] } {
  const dropped: Dropped[] = [];
  let kept = candidates;
  for (const { veto, unless } of vetoes)
    kept = kept.filter((candidate, _index, rivals) => {
      const why = unless?.includes(candidate.evidence) ? null : veto(candidate, situation, rivals);
      if (why !== null && why !== true) dropped.push({ draft: candidate.draft, why });
      return why === null;
    });
  return { kept, dropped };
}
