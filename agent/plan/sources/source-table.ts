import { type Candidate, candidateOf, type Offer } from '../candidate.ts';
import type { Situation } from '../situation.ts';
import { areOptInActionsGranted } from '../vetoes/reverts.ts';
import { movesFromFacts } from './facts.ts';
import { findingPatches } from './finding-patches.ts';
import { genericMitigations } from './generic.ts';
import { movesOnHolders } from './holders.ts';
import { movesFromLooks } from './looks.ts';
import { modelChoices } from './model-choices.ts';
import { playbookPlans } from './playbooks.ts';
import { movesFromPrecedents } from './repeat-repairs.ts';
import { asPrevention } from './timed-moves.ts';
import { undoOfBlamedChanges } from './undo.ts';

interface Source {
  readonly propose: (situation: Situation) => readonly Offer[];
  /** The policy key without which it is left out. */
  readonly optIn?: 'genericMitigations';
}

/** Among candidates that rank alike, the earlier source wins. */
const sources: readonly Source[] = [
  { propose: findingPatches },
  { propose: playbookPlans },
  { propose: genericMitigations, optIn: 'genericMitigations' },
  { propose: undoOfBlamedChanges },
  { propose: movesFromPrecedents },
  { propose: movesFromLooks },
  { propose: movesOnHolders },
  { propose: movesFromFacts },
];

/** The candidates of the rules, followed by those that the language model has chosen. */
export function proposeCandidates(situation: Situation): Candidate[] {
  const ofRules = offersOfRules(situation);
  const ofModel = situation.incident.pendingRecovery ? [] : modelChoices(situation, ofRules);
  return [...ofRules, ...ofModel].map((offer) => candidateOf(offer, situation));
}

export function offersOfRules(situation: Situation): Offer[] {
  // The diagnosis is stale while the incident has no active signal.
  if (situation.incident.pendingRecovery) return [];
  const { policy } = situation.agent.guard;
  return sources
    .filter(({ optIn }) => optIn === undefined || policy[optIn])
    .flatMap(({ propose }) => propose(situation))
    .filter(({ draft }) => areOptInActionsGranted(draft, policy))
    .map((offer) => ({ ...offer, draft: asPrevention(offer.draft, situation) }));
}
