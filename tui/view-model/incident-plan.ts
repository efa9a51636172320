import { t, term } from '../../model/messages/language.ts';
import type { Rendered } from '../../model/messages/render.ts';
import { escapeForDisplay, formatAction, formatPropertyOfEntity } from '../../model/text.ts';
import { type GuardCheck, isVerdictDueToApproval } from '../../model/verdict.ts';
import type { DecisionView } from '../../views/decision.ts';
import { evidenceRowOf, passedChecksOf } from '../../views/evidence-row.ts';
import { expectationMetSuffix, predictedEffectText } from '../../views/format-amounts.ts';
import { outcomeReason } from '../../views/outcome-reason.ts';
import { proposalLines } from '../../views/proposal.ts';
import { rehearsalText } from '../../views/record-line.ts';
import { type DetailBlock, type DetailBlockRow, detailBlockRow, labelledRow } from './blocks.ts';
import { outcomeResultStyle, verdictEffectStyle } from './format.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { primaryKeyLabel } from './keymap.ts';
import { displayWidth, fitToWidth, styledSpan } from './text.ts';

/** The plan's steps with risk and undo, its rehearsal, and its expected effects. */
export function planBlock(decision: DecisionView | null, view: TuiDisplayOptions): DetailBlock {
  if (decision === null) return { title: t`PLAN`, rows: [detailBlockRow(0, styledSpan(t`none yet`, 'dim'))] };
  const { plan } = decision;
  const actionWidth = view.columns >= 100 ? 32 : 28;
  const steps = plan.steps.map((step, index) => {
    const undo = step.undo === null ? (step.undoReason ?? t`none`) : formatAction(step.undo);
    const name = view.isPlain ? formatAction(step.action) : fitToWidth(formatAction(step.action), actionWidth);
    return detailBlockRow(
      6,
      styledSpan(`${index + 1}  `, 'dim'),
      styledSpan(`${name}  `, 'strong'),
      styledSpan(t`undo: ${undo}`, 'dim'),
    );
  });
  const expectations = plan.steps.flatMap(({ predict }) => (predict === null ? [] : [predictedEffectText(predict)]));
  return {
    title: `${t`PLAN`} ${decision.id}  ${t`risk ${term(plan.risk)}`}`,
    rows: [
      ...(decision.proposal
        ? proposalLines(decision.proposal).map((text, index) =>
            detailBlockRow(2, styledSpan(text, index === 0 ? 'accent' : 'plain')),
          )
        : [
            detailBlockRow(
              0,
              t`${plan.playbook} for ${formatPropertyOfEntity(term(plan.cause.kind), plan.cause.entity.id)}`,
            ),
          ]),
      ...steps,
      labelledRow(
        styledSpan(t`touches `, 'dim'),
        t`${plan.blastRadius.instances.join(', ') || t`no instance`}; ${plan.blastRadius.healthyInstances.length} healthy`,
      ),
      ...(plan.gain === undefined ? [] : [labelledRow(styledSpan(t`gains `, 'dim'), styledSpan(plan.gain, 'strong'))]),
      detailBlockRow(11, styledSpan(rehearsalText((decision.currentRehearsal ?? plan).rehearsal))),
      ...(plan.prior === undefined ? [] : [detailBlockRow(11, styledSpan(plan.prior))]),
      ...expectations.map((text) => labelledRow(styledSpan(t`expects `, 'dim'), text)),
    ],
  };
}

/** The deciding rule, the guard's checks, and what would change the verdict. */
export function guardVerdictBlock(decision: DecisionView | null, view: TuiDisplayOptions): DetailBlock | null {
  if (decision?.verdict == null) return null;
  const { verdict } = decision;
  const would = verdict.wouldEffect === null ? '' : t`, would be ${term(verdict.wouldEffect)}`;
  // Leave out the check that decided the verdict, since it is already shown at the top.
  const failed = verdict.checks.filter((check) => !check.ok && check.why !== verdict.why);
  const passed = passedChecksOf(verdict).length;
  const row = evidenceRowOf(verdict);
  return {
    title: t`WHY ${term(isVerdictDueToApproval(verdict) ? 'approved' : verdict.effect).toUpperCase()}`,
    rows: [
      detailBlockRow(
        0,
        styledSpan(`${verdict.rule}  `, verdictEffectStyle(verdict.effect)),
        styledSpan(`"${verdict.why}"${would}`),
      ),
      ...(row === null ? [] : [row.state, ...row.unmet].map((text) => detailBlockRow(0, text))),
      ...failed.map(checkRow),
      detailBlockRow(0, styledSpan(`${t`${passed} checks passed`} (${primaryKeyLabel('checks', view.keymap)})`, 'dim')),
      ...(verdict.wouldBeAutoIf.length === 0
        ? []
        : [labelledRow(styledSpan(t`allowed if: `, 'dim'), verdict.wouldBeAutoIf.join('; '))]),
    ],
  };
}

function checkRow(check: Rendered<GuardCheck>): DetailBlockRow {
  const effect = term(check.effect);
  return detailBlockRow(
    4,
    styledSpan(fitToWidth(effect, Math.max(5, displayWidth(effect) + 1)), verdictEffectStyle(check.effect)),
    `${check.name}: ${check.why}`,
  );
}

/** The LLM's ranking, labelled as LLM output. The LLM may choose among plans but cannot authorize any. */
export function llmRankingBlock(decision: DecisionView | null): DetailBlock | null {
  const advice = decision?.advice ?? null;
  if (advice === null) return null;
  const { result, why, model, explanation = '' } = advice;
  return {
    title: t`ADVISER ${term(result)}`,
    rows: [
      detailBlockRow(0, styledSpan(t`model ${model}: `, 'dim'), why),
      ...(explanation === ''
        ? []
        : [labelledRow(styledSpan(t`a model wrote: `, 'dim'), styledSpan(`"${explanation}"`))]),
    ],
  };
}

/** The actions that ran, with the expected and measured results. */
export function outcomeBlock(decision: DecisionView | null): DetailBlock | null {
  const outcome = decision?.outcome ?? null;
  if (decision === null || (outcome === null && decision.actions.length === 0)) return null;
  const did = decision.actions.map(({ id, purpose, spec, state, detail }) =>
    labelledRow(
      styledSpan(t`did `, 'dim'),
      escapeForDisplay(
        `${id} ${purpose === 'undo' ? t`undo ${formatAction(spec)}` : formatAction(spec)}: ${detail ?? term(state)}`,
      ),
    ),
  );
  if (outcome === null)
    return { title: t`OUTCOME`, rows: [...did, detailBlockRow(0, styledSpan(t`not verified yet`, 'acting'))] };
  return {
    title: t`OUTCOME ${term(outcome.result)}`,
    rows: [
      ...did,
      ...outcome.saidWas.flatMap(({ said, was, hit }) => [
        labelledRow(styledSpan(t`expected `, 'dim'), said),
        labelledRow(
          styledSpan(t`measured `, 'dim'),
          styledSpan(`${was}${expectationMetSuffix(hit)}`, hit ? 'good' : 'warn'),
        ),
      ]),
      detailBlockRow(0, styledSpan(outcomeReason(outcome), outcomeResultStyle(outcome.result))),
    ],
  };
}
