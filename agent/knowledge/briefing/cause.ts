import { settingsOf } from '../../../model/actions.ts';
import type { DescribedChange } from '../../../model/changes/recorded-change.ts';
import { conditionTitle } from '../../../model/conditions/condition-lines.ts';
import { type Incident, isBuiltInCause, type RankedCause } from '../../../model/incident.ts';
import { builtInCauseTitle } from '../../../model/incidents/cause-title.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan } from '../../../model/plan.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import type { Knowledge } from '../knowledge.ts';
import { modelAnswerOf } from '../model-answer.ts';
import { blamesChange, blamesOwnRepair, namesOnlySymptom } from '../unproven-causes.ts';
import { blamedChangeLines, headingOf, recentStops, unblamedChangeLines } from './changes.ts';
import { modelCauseLine } from './model-lines.ts';
import type { SummaryScope, SummarySubject } from './summary-subject.ts';
import { workloadsBehind } from './work-impacts.ts';

export interface FaultCause {
  /** Null if the cause is not known, which `lines` then say. */
  readonly by: 'model' | 'rules' | null;
  /** One cause. Further lines are its details, such as a diff. */
  readonly lines: readonly Statement[];
  /** The change that the repair undoes; or else a suspected one, with its diff. */
  readonly changed: readonly Statement[];
}

type Subject = SummarySubject & { readonly incident: Incident };

const undoneMax = 3;

/** The one cause of an incident for people: the model's if it has answered, or else that of the rules. */
export function faultCauseOf(scope: SummaryScope, subject: Subject): FaultCause {
  const { id } = subject.incident;
  const answer = modelAnswerOf(scope.knowledge, id);
  if (answer === null) return causeByRules(scope, subject);
  return { by: 'model', lines: [modelCauseLine(answer, scope.modelWordsOf?.(id) ?? null)], changed: [] };
}

/** The line of a short message that has the model's cause. That of the rules is in the title. */
export function modelCauseLines(knowledge: Knowledge, { id }: Incident): Statement[] {
  const answer = modelAnswerOf(knowledge, id);
  return answer ? [statement('about', { what: templated(phrase('Cause')), why: modelCauseLine(answer, null) })] : [];
}

function causeByRules(scope: SummaryScope, subject: Subject): FaultCause {
  const { knowledge } = scope;
  const { incident, cause, decision, applications = [] } = subject;
  if (blamesOwnRepair(knowledge, incident, cause)) {
    const changed = unblamedChangeLines(knowledge, incident, cause, false);
    return { by: null, lines: [templated(phrase('not known yet'))], changed };
  }
  const undone = undoneChangesOf(scope, decision?.plan);
  // The repair shows the diff of what it undoes.
  const blamed =
    undone.length > 0
      ? undone.slice(0, undoneMax).map((change) => headingOf(change, incident))
      : blamedChangeLines(knowledge, incident, cause);
  const [heading, ...rest] = blamed;
  const deeper = deeperCauseOf(scope, subject);
  if (deeper) {
    const changed = heading ? [templated(phrase('{0}; this may be unrelated'), heading)] : [];
    return { by: 'rules', lines: [deeper], changed };
  }
  if (heading && blamesChange(cause)) return { by: 'rules', lines: blamed, changed: [] };
  if (heading && (namesOnlySymptom(cause) || (undone.length > 0 && cause?.suspected)))
    return { by: 'rules', lines: [templated(phrase('probably this change: {0}'), heading), ...rest], changed: [] };
  const diagnosed = diagnosedCause(scope, subject);
  if (heading) return { ...diagnosed, changed: blamed };
  const hasRemedy = decision !== null || (cause?.condition?.program !== undefined && cause.condition.fix !== undefined);
  // Where the fault is understood and has its remedy, a change of another service would only distract.
  const near = unblamedChangeLines(knowledge, incident, cause, hasRemedy && !namesOnlySymptom(cause));
  return { ...diagnosed, changed: [...near, ...recentStops(scope, incident, cause, applications)] };
}

/** The recorded changes that a plan takes back, whether by an undo or by a rollback. */
export function undoneChangesOf({ inventory }: SummaryScope, plan: Plan | undefined): readonly DescribedChange[] {
  if (plan === undefined) return [];
  return (
    plan.undoes ??
    plan.steps.flatMap(({ action }) => {
      if (settingsOf(action).version === undefined) return [];
      const deploys = inventory?.recordedChanges?.filter(
        ({ entity, ended, isOwn, traits, atMs }) =>
          entity.id === action.target.id && atMs <= plan.atMs && !ended && !isOwn && !traits.includes('replicas'),
      );
      return deploys?.toSorted((a, b) => b.atMs - a.atMs).slice(0, 1) ?? [];
    })
  );
}

/** What the planner has measured of another workload than the diagnosis names, such as a dependency that hangs. */
function deeperCauseOf({ inventory }: SummaryScope, { cause, decision }: Subject): Statement | undefined {
  const { move, blastRadius } = decision?.plan ?? {};
  const culprits = cause ? workloadsBehind(inventory, cause.entity) : [];
  const isElsewhere = culprits.length > 0 && !blastRadius?.workloads.some((id) => culprits.includes(id));
  return move?.source === 'fact' && isElsewhere && blastRadius?.workloads.length ? move.why : undefined;
}

function diagnosedCause(
  { knowledge }: SummaryScope,
  { incident, cause, decision }: Subject,
): Omit<FaultCause, 'changed'> {
  const unknown = templated(incident.resolvedAtMs === null ? phrase('not known yet') : phrase('not known'));
  if (cause === undefined) {
    const { suspects = [], abstained } = knowledge.diagnoses.get(incident.id) ?? {};
    const suspect = suspects.find((one) => !namesOnlySymptom(one));
    const lead = suspect ? templated(phrase('{0}; suspected: {1}'), unknown, causeStatement(suspect)) : unknown;
    return { by: null, lines: [lead, ...(abstained?.code === 'cause-denied' ? [abstained] : [])] };
  }
  if (namesOnlySymptom(cause)) return { by: null, lines: [unknown] };
  const title = causeStatement(cause, incident);
  // A repair shows the fields that it writes.
  const field = decision === null && cause.condition?.field;
  return {
    by: 'rules',
    lines: [
      cause.suspected ? templated(phrase('suspected: {0}'), title) : title,
      ...(field ? [statement('condition-field', field)] : []),
    ],
  };
}

/** @param incident if it only predicts that a disk fills up, its own title is used, since that of a cause is in the past tense */
export function causeStatement(cause: RankedCause, incident?: Incident): Statement {
  const { kind, entity, condition } = cause;
  const isPredicted = incident?.title.code === 'will-run-out' || incident?.title.code === 'will-expire';
  if (isPredicted && kind === 'disk-fill') return incident.title;
  if (isBuiltInCause(kind)) return builtInCauseTitle(kind, entity.id, cause);
  return condition ? conditionTitle(condition) : statement('known-cause', { cause: kind, of: entity.id });
}
