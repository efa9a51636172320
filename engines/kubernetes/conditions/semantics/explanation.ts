import { phrase } from '../../../../model/messages/language.ts';
import { type Statement, templated } from '../../../../model/statement.ts';
import { causeConfidenceByEvidence, formatObjectRef, type KubeCause } from '../cause.ts';
import { DiagnosisSubject } from '../subject.ts';

/** A failure that another rule has found. */
export interface PodFailure {
  readonly subject: DiagnosisSubject;
  readonly cause: KubeCause;
  /** The errors of the kubelet and of the container, one a line. */
  readonly text: string;
}

/** What lies behind a symptom. It replaces the summary, field and fix of the symptom's cause. */
export interface CauseExplanation extends Partial<Pick<KubeCause, 'type' | 'field' | 'fix' | 'evidence'>> {
  readonly why: Statement;
}

/** Healthy pods have odd specs too, so a rule answers only if the failure points to what it has found. */
export type SpecRule = (failure: PodFailure) => CauseExplanation | null;

export const withExplanation = (cause: KubeCause, { why, evidence = [], ...rest }: CauseExplanation): KubeCause => ({
  ...cause,
  ...rest,
  summary: why,
  evidence: [
    ...(JSON.stringify(why).includes(JSON.stringify(cause.summary)) ? [] : [cause.summary]),
    ...evidence,
    ...cause.evidence,
  ],
  confidence: Math.max(cause.confidence, causeConfidenceByEvidence.reported),
});

/** Whether the text has this name or value, and not merely a longer one that contains it. */
export const quotesWord = (text: string, word: string): boolean =>
  word !== '' && new RegExp(`(?<![\\w-])${word.replace(/[^\w]/g, '\\$&')}(?![\\w-])`).test(text);

export const containerSubjectsOf = ({ graph, workload, pod, spec }: DiagnosisSubject): DiagnosisSubject[] =>
  [...spec.containers, ...(spec.initContainers ?? [])].map(
    ({ name }) => new DiagnosisSubject(graph, workload, pod, name),
  );

export const setFieldText = ({ workload }: DiagnosisSubject, path: string, value: string): Statement =>
  templated(phrase('Set {0} of {1} to {2}'), path, formatObjectRef(workload.ref), value);
