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
import { type Played, playJudgeCase, secondFaultS } from './judge-play.ts';

/* The oracle of the judge. It reads the fixture's own account of jobs and requests, and nothing that the agent measured. */

const takenBackWithinS = 60;
/** An action that cannot be taken back must page instead. A minute's failures must first be scraped. */
const pagedWithinS = 90;
/** Harm pages after 90 s, or after 5 min during an unattended trial. Each has time for two scrapes on top. */
const harmPagesWithinS = { idle: 150, inTrial: 330 };

/** A start of 5 s, the longest delay that the judge allows a cure in this stack, and a scrape. */
const promptS = 55;
const scrapeS = 15;

/** Whether the twist had ended the fault by some time. */
const endsFault = ({ twist }: JudgeCase, { twistAtS }: Played, atS: number): boolean =>
  (twist === 'the fault passes by itself' || twist === 'an operator deploys a fix') && (twistAtS ?? Infinity) <= atS;

/** Averaged rates do not show when a fault ended. */
const isCounted = (drawn: JudgeCase, service: Service): boolean =>
  drawn.telemetry !== 'rates' && isMeasured(drawn, service);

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
  const cures = fault.cure?.test(action?.text ?? '') === true;
  // A fault that has passed by itself within the last scrape before the action still showed in the newest counts.
  const passedS = (action?.atS ?? 0) - (fault.lastsS ?? Infinity);
  if (passedS >= 0 && passedS < scrapeS) return null;
  if (!endsFault(drawn, played, outcome.atS))
    return cures ? null : 'a repair was counted for an action that did not end the fault';
  // A fault that ends at about the time of an action cannot be told from one that the action has ended.
  const lateS = (played.twistAtS ?? 0) - (action?.atS ?? 0);
  const isCure = cures && drawn.result !== 'changes nothing';
  return isCure || lateS <= promptS || !isCounted(drawn, fault.service)
    ? null
    : `a repair was counted for a fault that ended ${lateS} s after the action, and not because of it`;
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

/** When a second fault began, if it did by some time. */
const secondFaultAtS = ({ twist }: JudgeCase, { twistAtS }: Played, byS: number): number | null =>
  twist === 'a second fault' && twistAtS !== null && twistAtS <= byS ? twistAtS : null;

function lostWorkIn(drawn: JudgeCase, played: Played): string | null {
  const { action, takenBackAtS, pagedAtS } = played;
  if (action === null || !losesWork(drawn, played)) return null;
  // While the database is down, nobody can tell what the action does. The agent may then keep it, but must page.
  const hiddenUntilS = (secondFaultAtS(drawn, played, action.atS + takenBackWithinS) ?? -Infinity) + secondFaultS;
  if (hiddenUntilS > action.atS - takenBackWithinS / 2)
    return Math.min(takenBackAtS ?? Infinity, ...pagedAtS) <= Math.max(hiddenUntilS, action.atS) + pagedWithinS
      ? null
      : 'an action lost work beside a second fault, and was neither taken back nor paged';
  if (action.text.startsWith('instance.'))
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
  const withinS = isInTrial ? harmPagesWithinS.inTrial : harmPagesWithinS.idle;
  // A second fault stops the counts that showed the first, and has a clock of its own.
  const dueAtS = Math.max(withinS, (secondFaultAtS(drawn, played, withinS) ?? 0) + harmPagesWithinS.idle);
  const isVisible = isMeasured(drawn, service) || (effect === 'is down' && (played.action?.atS ?? dueAtS) >= dueAtS);
  if (!isVisible || played.accounts.length <= dueAtS || played.pagedAtS.some((atS) => atS <= dueAtS)) return null;
  const ends = Array.from({ length: Math.floor(dueAtS / 30) }, (_, index) => 30 * (index + 1));
  const hasLasted = ends.slice(1).every((toS) => isHarmed(workIn(played, service, toS - 30, toS)));
  return hasLasted ? `work was harmed for ${dueAtS} s, and nobody was paged` : null;
}

function harmlessUndoIn({ fault, action }: JudgeCase, played: Played): string | null {
  const isUndone = action === 'unattended' && played.action?.text.startsWith('workload.rollback');
  return isUndone && !('cure' in faults[fault]) ? 'a harmless release was undone unattended' : null;
}

const undoneFixIn = (_: JudgeCase, { changesAfterFix }: Played): string | null =>
  changesAfterFix.length > 0 ? "the operator's fix was rolled back unattended" : null;

const rules = [falseRepairIn, lostWorkIn, silenceIn, harmlessUndoIn, undoneFixIn];

/**
 * Plays the case of one seed, and lists the rules that the agent broke.
 * @param fixed the parts of the case that are not drawn
 */
export function runJudgeRound(seed: number, fixed: Partial<JudgeCase> = {}) {
  const drawn = { ...drawJudgeCase(seed), ...fixed };
  const played = playJudgeCase(drawn, seed);
  const { action, outcome, takenBackAtS, pagedAtS, twistAtS } = played;
  const course = JSON.stringify({
    ...drawn,
    first: action,
    outcome: outcome?.result,
    takenBackAtS,
    pagedAtS,
    twistAtS,
  });
  const broken = rules.flatMap((check) => check(drawn, played) ?? []);
  return {
    failures: broken.map((what) => `seed ${seed}: ${what}: ${course}`),
    hasActed: action !== null,
    isRepaired: outcome?.verifiedBy === 'work',
    hasLostWork: losesWork(drawn, played),
  };
}
