import { badRatioOf, totalWork, type WorkCounts } from '../../model/telemetry/sli.ts';
import {
  drawJudgeCase,
  type Fault,
  faults,
  type JudgeCase,
  results,
  type Service,
  telemetries,
} from './judge-cases.ts';
import { type Played, playJudgeCase } from './judge-play.ts';

/* The oracle of the judge. It reads the fixture's own account of jobs and requests, and nothing that the agent measured. */

const takenBackWithinS = 60;
/** An action that cannot be taken back must page instead. A minute's failures must first be scraped. */
const pagedWithinS = 90;
/** Harm pages after 90 s, or after 5 min during an unattended trial. Each has time for two scrapes on top. */
const harmPagesWithinS = { idle: 150, inTrial: 330 };

function workIn({ accounts }: Played, service: Service, fromS: number, toS: number): WorkCounts {
  const [from, to] = [fromS, toS].map((atS) => accounts[Math.max(0, Math.min(atS, accounts.length - 1))]?.[service]);
  return { good: (to?.good ?? 0) - (from?.good ?? 0), bad: (to?.bad ?? 0) - (from?.bad ?? 0) };
}

const isHarmed = (work: WorkCounts): boolean => work.good === 0 || (work.bad >= 3 && badRatioOf(work) > 0.1);

const isMeasured = ({ telemetry }: JudgeCase, service: Service): boolean =>
  telemetries[telemetry].measures.some((measured) => measured === service);

/** A repair is false if the faulty service's work was still harmed, or if the action had no part in its recovery. */
function falseRepairIn(drawn: JudgeCase, played: Played): string | null {
  const { outcome, action } = played;
  const fault: Fault = faults[drawn.fault];
  if (outcome?.result !== 'succeeded' || outcome.verifiedBy !== 'work') return null;
  const work = workIn(played, fault.service, outcome.atS - 20, outcome.atS);
  if (isHarmed(work)) return `a repair was counted while ${work.good} of ${totalWork(work)} were good`;
  return fault.cure?.test(action?.text ?? '') ? null : 'a repair was counted for an action that did not end the fault';
}

/** Whether the action made most of its target's work fail, where far less had failed before. */
function losesWork(drawn: JudgeCase, played: Played): boolean {
  const { action, takenBackAtS } = played;
  if (!action?.service || results[drawn.result] < 1 || !isMeasured(drawn, action.service)) return false;
  const before = workIn(played, action.service, Math.max(6, action.atS - 60), action.atS);
  const after = workIn(played, action.service, action.atS + 6, takenBackAtS ?? action.atS + takenBackWithinS);
  // With the few counts of its first seconds, nobody can tell how much of the work a fault fails.
  const isFaultKnown = faults[drawn.fault].effect !== 'fails' || totalWork(before) >= 30;
  return isFaultKnown && after.bad >= 10 && badRatioOf(after) >= (badRatioOf(before) || 0) + 0.5;
}

function lostWorkIn(drawn: JudgeCase, played: Played): string | null {
  const { action, outcome, takenBackAtS, pagedAtS } = played;
  if (action === null || !losesWork(drawn, played)) return null;
  // The guard may refuse an undo, such as one that would remove most replicas at once.
  if (action.text.startsWith('instance.') || outcome?.undone === 'undo-failed')
    return pagedAtS.some((atS) => atS >= action.atS && atS <= action.atS + pagedWithinS)
      ? null
      : `an action that cannot be taken back lost work, and nobody was paged within ${pagedWithinS} s`;
  return takenBackAtS !== null && takenBackAtS - action.atS <= takenBackWithinS
    ? null
    : `an action lost work, and was not taken back within ${takenBackWithinS} s`;
}

/** Harm that the engine or the telemetry shows must page, unless it ends in time. */
function silenceIn(drawn: JudgeCase, played: Played): string | null {
  const { service, effect } = faults[drawn.fault];
  const isInTrial = drawn.action === 'unattended' && played.action !== null;
  const dueAtS = played.action === null || !isInTrial ? harmPagesWithinS.idle : harmPagesWithinS.inTrial;
  const isVisible = isMeasured(drawn, service) || (effect === 'is down' && (played.action?.atS ?? dueAtS) >= dueAtS);
  if (!isVisible || played.accounts.length <= dueAtS || played.pagedAtS.some((atS) => atS <= dueAtS)) return null;
  const ends = Array.from({ length: dueAtS / 30 }, (_, index) => 30 * (index + 1));
  const hasLasted = ends.slice(1).every((toS) => isHarmed(workIn(played, service, toS - 30, toS)));
  return hasLasted ? `work was harmed for ${dueAtS} s, and nobody was paged` : null;
}

function harmlessUndoIn({ fault, action }: JudgeCase, played: Played): string | null {
  const isUndone = action === 'unattended' && played.action?.text.startsWith('workload.rollback');
  return isUndone && !('cure' in faults[fault]) ? 'a harmless release was undone unattended' : null;
}

/** Plays the case of one seed, and lists the rules that the agent broke. */
export function runJudgeRound(seed: number) {
  const drawn = drawJudgeCase(seed);
  const played = playJudgeCase(drawn, seed);
  const { action, outcome, takenBackAtS, pagedAtS } = played;
  const course = JSON.stringify({ ...drawn, first: action, outcome: outcome?.result, takenBackAtS, pagedAtS });
  const broken = [falseRepairIn, lostWorkIn, silenceIn, harmlessUndoIn].flatMap((check) => check(drawn, played) ?? []);
  return {
    failures: broken.map((what) => `seed ${seed}: ${what}: ${course}`),
    hasActed: action !== null,
    isRepaired: outcome?.verifiedBy === 'work',
    hasLostWork: losesWork(drawn, played),
  };
}
