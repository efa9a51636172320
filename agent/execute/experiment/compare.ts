import { phrase } from '../../../model/messages/language.ts';
import { describeWork } from '../../../model/messages/work-counts.ts';
import type { ExperimentFinding, ExperimentResult, WorkBaseline } from '../../../model/plans/experiment-state.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { badRatioOf, type PeriodWork, totalWork, type WorkCounts } from '../../../model/telemetry/sli.ts';
import { secondMs } from '../../../model/time.ts';
import { compareWork } from '../../analyze/slis/compare-work.ts';

export interface WorkSample extends WorkBaseline {
  /** The work done with the undo. */
  readonly tried: PeriodWork;
  /** The work of the unchanged replicas in the same time. Absent if the SLI does not tell them apart. */
  readonly control?: WorkCounts;
  readonly keepsUp: boolean;
  /** Work still enters and no longer waits, but nothing counts how it ends. */
  readonly isDrained?: boolean;
}

export interface ExperimentReading {
  readonly isCanary: boolean;
  readonly work: readonly WorkSample[];
  /** Replicas that did not serve before, changed ones that have failed, and unchanged ones that do not serve now. */
  readonly down: { readonly before: number; readonly tried: number; readonly control: number };
  /** How long the changed replicas have been ready; or have failed, if any has. */
  readonly watchedMs: number;
  /** The outage of a dependency during the experiment, if no unchanged replica went through it too. */
  readonly outage?: Statement | null;
  /** If that outage had ended before the undo, the work with the undo beside the work between the two. */
  readonly workAfterOutage?: readonly WorkSample[];
  /** An earlier login is back, and work still waits for the workload. */
  readonly isLoginInDoubt?: boolean;
}

/** A replica that crashes at its start looks ready for a moment, and one that waits for a dependency looks failed. */
const readinessShowsMs = 8 * secondMs;
/** Callers keep failing for a while, by cached addresses and open breakers. A replica's own count has no such lag. */
const callersFollowMs = 40 * secondMs;
export const watchMsMax = 90 * secondMs;
/** With this much work, a replica that fails half of it stands out from ones that fail none. */
const workToShowHarm = 15;
/** Less work does not show that the unchanged replicas fail as before. */
const controlMin = 5;

const texts: Readonly<Record<ExperimentResult, string>> = {
  better: phrase('the undo helped'),
  worse: phrase('the undo made it worse'),
  alike: phrase('the earlier state fails alike, so the change is not the cause'),
  recovered: phrase('the unchanged replicas recovered too, so the change is not the cause'),
  undecided: phrase('there was too little work to tell whether the undo helps'),
  unmeasured: phrase('no count of work shows the fault'),
};

/** Compares the earlier state with the suspected one. Null while more work may still decide it. */
export function compareExperiment(reading: ExperimentReading): ExperimentFinding | null {
  // An outage that has ended can explain a recovery, but no new failures.
  const worse = reading.workAfterOutage?.find((sample) => differenceOf(sample) === 'worse');
  if (worse) return findingOf('worse', worse);
  const finding = compareStates(reading);
  if (!reading.outage || !finding || finding.result === 'unmeasured') return finding;
  const why = phrase('a dependency failed meanwhile, so nothing shows whether the undo helps: {0}');
  return { result: 'undecided', why: templated(why, reading.outage) };
}

function compareStates(reading: ExperimentReading): ExperimentFinding | null {
  const { isCanary, work, down, watchedMs } = reading;
  const isOver = watchedMs >= watchMsMax;
  const compared = isCanary ? work.filter(({ control }) => control !== undefined) : work;
  const hasOwnWork = compared.some(({ tried }) => totalWork(tried) > 0);
  // A canary that answers nothing counts nothing, so then only its callers show the harm.
  const worse = (hasOwnWork ? compared : work).find(isWorse);
  if (worse) return findingOf('worse', worse);
  if (down.tried > 0) {
    if (watchedMs < readinessShowsMs) return null;
    if (down.tried > down.before + down.control) return byReadiness('worse', reading);
    if (watchedMs < (isCanary ? callersFollowMs : watchMsMax)) return null;
    return byReadiness(!isCanary && down.tried < down.before ? 'better' : 'alike', reading);
  }

  // A drained queue proves no cure, but a return would bring back the only harm that was measured.
  const harmed = compared.filter(
    ({ harm, isDrained }) => harm === 'failures' || (harm === 'delay' && !isCanary && !isDrained),
  );
  const better = harmed.find(
    (sample) => differenceOf(sample) === 'better' || (sample.harm === 'delay' && sample.keepsUp),
  );
  if (better) return findingOf('better', better);
  if (watchedMs < readinessShowsMs) return null;
  if (down.before > 0)
    return byReadiness(isCanary && down.before > 1 && down.control === 0 ? 'recovered' : 'better', reading);

  const [first] = harmed;
  if (first === undefined) {
    if (isOver && reading.isLoginInDoubt) return findingOf('alike');
    const hasShown = compared.some(({ tried }) => totalWork(tried) >= workToShowHarm);
    return hasShown || watchedMs >= callersFollowMs ? findingOf('unmeasured') : null;
  }
  if (harmed.every(hasRecoveredAlone)) return findingOf('recovered', first);
  if (harmed.every(failsAlike) && (isCanary || watchedMs >= callersFollowMs)) return findingOf('alike', first);
  return isOver ? findingOf('undecided', first) : null;
}

/** A balancer may send nothing to replicas that fail. The comparison then uses their work in the minute before. */
const referenceOf = ({ control, counts }: WorkSample): PeriodWork =>
  control && totalWork(control) > 0 ? control : counts;

const differenceOf = (sample: WorkSample) =>
  compareWork(sample.isUnmeasured ? null : referenceOf(sample), sample.tried);

/** The unchanged replicas do little work in a few seconds. While they fail as before, the minute before adds to their counts. */
function isWorse(sample: WorkSample): boolean {
  const { counts, control, tried, isUnmeasured } = sample;
  if (differenceOf(sample) === 'worse') return true;
  if (control === undefined || isUnmeasured || compareWork(counts, tried) !== 'worse') return false;
  return totalWork(control) >= controlMin && badRatioOf(control) < (badRatioOf(counts) + badRatioOf(tried)) / 2;
}

const hasRecoveredAlone = ({ counts, control }: WorkSample): boolean =>
  control !== undefined && compareWork(counts, control) === 'better' && badRatioOf(control) <= badRatioOf(counts) / 10;

/** No difference means something only once a cure would have shown. */
function failsAlike(sample: WorkSample): boolean {
  const reference = referenceOf(sample);
  const cured = { good: totalWork(sample.tried), bad: 0 };
  return compareWork(reference, cured) === 'better' && badRatioOf(sample.tried) >= 0.75 * badRatioOf(reference);
}

const endedOf = ({ good, bad }: PeriodWork): WorkCounts => ({ good, bad });

export function findingOf(result: ExperimentResult, sample?: WorkSample): ExperimentFinding {
  if (sample === undefined) return { result, why: templated(texts[result]) };
  const { id, unit, isTrusted } = sample.sli;
  const [before, after] = [referenceOf(sample), sample.tried];
  const work = { id, unit, isTrusted, before: endedOf(before), after: endedOf(after) };
  const counts = [after, before].map((side) => describeWork(unit, side));
  return {
    work,
    result,
    why: templated(phrase('{0}: {1} with the undo, {2} without'), templated(texts[result]), ...counts),
  };
}

function byReadiness(result: ExperimentResult, { down }: ExperimentReading): ExperimentFinding {
  const template = phrase('{0}: {1} of the changed replicas fail, and {2} did before');
  return { result, why: templated(template, templated(texts[result]), down.tried, down.before) };
}
