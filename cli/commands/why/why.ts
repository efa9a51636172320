import { noIncident } from '../../../model/entity.ts';
import { confidenceLevelText } from '../../../model/incidents/confidence-level.ts';
import { formatCost } from '../../../model/messages/en/capacity.ts';
import { t, term } from '../../../model/messages/language.ts';
import type { Rendered } from '../../../model/messages/render.ts';
import type { Rehearsal } from '../../../model/plan.ts';
import { countedText, dateTimeText, formatAction, formatTimeOfDay, percentText } from '../../../model/text.ts';
import { isVerdictDueToApproval } from '../../../model/verdict.ts';
import { buildApprovalCard } from '../../../views/approval-card/approval-card.ts';
import { approvalCardLines, cardCommandLines, foldedLines } from '../../../views/approval-card/text.ts';
import { consequencesOf } from '../../../views/consequences.ts';
import { explainedDecisionId } from '../../../views/current-decisions.ts';
import { type DecisionView, decisionStateText, decisionView } from '../../../views/decision.ts';
import { evidenceRowOf, passedChecksOf } from '../../../views/evidence-row.ts';
import { expectationMetSuffix } from '../../../views/format-amounts.ts';
import { hanging } from '../../../views/plain-text.ts';
import { proposalModelAndReasonLines } from '../../../views/proposal.ts';
import { outcomeText, rehearsalText } from '../../../views/record-line.ts';
import type { TextLayout } from '../../../views/situation/text.ts';
import { incidentLinkLines } from '../../../views/web-link.ts';
import { writtenTerminalLines } from '../../../views/written-text.ts';
import { loadConfig } from '../../config-file.ts';
import { isIncidentId, parsePlanIdArgument } from '../../ids.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, textLayoutOf } from '../../io.ts';
import { readViewFromDaemonOrJournal } from '../../read-view.ts';
import { padToWidth } from '../../table.ts';

export async function explainDecisionCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const id = parsePlanIdArgument(args[0]!);
  const view = await readViewFromDaemonOrJournal(io, loadConfig(io), `/v1/decisions/${id}`, (knowledge) => {
    const decisionId = explainedDecisionId(knowledge, id);
    if (decisionId === undefined) return null;
    const stored = decisionView(knowledge, decisionId);
    const card = buildApprovalCard({ knowledge, nowMs: io.nowMs() }, decisionId);
    // No agent runs that could take a command.
    return (
      stored && card && { ...stored, card: { ...card, commands: card.commands.filter(({ kind }) => kind === 'show') } }
    );
  }).catch((error: unknown) => {
    if (isIncidentId(id) && !io.json && error instanceof CliError && error.exitCode === exitCodes.notFound) return null;
    throw error;
  });
  // Until an incident has a plan, its own screen says what is known.
  if (view === null) return (await import('../incident/incident.ts')).showIncident(io, [id], options);
  const layout = textLayoutOf(io);
  const link = incidentLinkLines(loadConfig(io).chatPageUrl, view.plan.incidentId);
  printResult(io, view, () => whyText(view, layout, options.all === true, link));
  return exitCodes.done;
}

/** A plan that a person can still decide on leads with its card. If it only waits for approval, the rest needs `--all`. */
function whyText(view: DecisionView, layout: TextLayout, showsAll: boolean, link: readonly string[]): string {
  const { card } = view;
  if (!card) return decisionText(view, layout.width);
  const { notes, passedChecks } = card.folded;
  if (card.expiresAtMs === null && card.blocks.length === 0) {
    const written = card.written ? ['', ...writtenTerminalLines(card.written, '  ', layout.width)] : [];
    const text = [decisionText(view, layout.width), ...written].join('\n');
    const folded = { ...card.folded, notes: [] };
    return showsAll ? [text, '', ...foldedLines({ ...card, folded }, layout)].join('\n') : text;
  }
  const head = [...approvalCardLines(card, layout), ...cardCommandLines(card), ...link.map((line) => `  ${line}`)];
  const isAsking = card.blocks.length === 0 && view.verdict?.effect !== 'auto';
  if (isAsking && !showsAll) {
    const reason = card.unverified.flatMap((line) => hanging('  ', line, layout.width));
    return [...head, ...reason, `  ${t`The other reasons and all checks: ${`homeostat why ${view.id} --all`}`}`].join(
      '\n',
    );
  }
  // The card and its notes hold every reason for asking, so the verdict's own list would repeat them.
  const verdict = isAsking ? null : view.verdict;
  const isRehearsed = (view.currentRehearsal ?? view.plan).rehearsal.status === 'rehearsed';
  const shown = [
    t`undo`,
    t`gains`,
    t`impact`,
    ...(isAsking ? [t`verdict`, t`cause`, ...(isRehearsed ? [] : [t`twin`])] : []),
  ];
  const details = decisionText({ ...view, verdict, patchLines: [] }, layout.width, shown);
  const unsaid = passedChecks.filter(({ why }) => !card.rows.some(({ lines }) => lines.includes(why)));
  const folded = { ...card.folded, notes: isAsking ? notes : [], passedChecks: unsaid };
  const proof = isAsking && view.verdict ? provenLines(view.verdict, layout.width) : [];
  return [...head, '', details, ...proof, ...(showsAll ? ['', ...foldedLines({ ...card, folded }, layout)] : [])].join(
    '\n',
  );
}

/** The conditions of the proof that hold, and what would let the plan run without approval. */
function provenLines(verdict: NonNullable<DecisionView['verdict']>, width: number): string[] {
  const lines = [
    ...evidenceLines(verdict).filter(([label]) => label !== `  ${t`unmet`}`),
    ...verdict.wouldBeAutoIf.map((text) => [t`  runs if`, text] as const),
  ];
  return lines.flatMap(([label, text]) => hanging(`  ${padToWidth(label, 10)} `, text, width));
}

/** Formats a decision from its cause to its outcome, one labelled line per fact, except for the labels in `shown`. */
export function decisionText(
  view: DecisionView,
  width = Number.POSITIVE_INFINITY,
  shown: readonly string[] = [],
): string {
  const { plan, incident } = view;
  const { rehearsal } = view.currentRehearsal ?? plan;
  const lines: [label: string, text: string][] = [
    [
      t`incident`,
      incident === null
        ? plan.incidentId.replace(noIncident, t`none`)
        : t`${incident.id} (severity ${incident.severity}) ${view.incidentHeadline ?? incident.title}`,
    ],
    [
      t`cause`,
      t`${term(plan.cause.kind)} of ${plan.cause.entity.kind}/${plan.cause.entity.id}, ${confidenceLevelText(plan.cause.confidence)}, ${countedText(plan.cause.signals, 'signal')}`,
    ],
    [t`plan`, t`${plan.playbook}, revision ${plan.revision}, hash ${plan.planHash.slice(0, 12)}: ${plan.summary}`],
    ...[
      ...new Set([
        ...proposalModelAndReasonLines(view.proposal),
        ...(view.proposal?.reason ? [] : (view.card?.unverified ?? [])),
      ]),
    ].map((text, index): [string, string] => [index === 0 ? t`proposal` : '', text]),
    ...plan.steps.map((step): [string, string] => [t`does`, formatAction(step.action)]),
    ...(view.patchLines ?? []).map((line): [string, string] => ['', line]),
    ...modelLines(view),
    [t`touches`, blastRadiusText(view)],
    ...consequencesOf(view.verdict, plan).map((text): [string, string] => [t`impact`, text]),
    [
      t`undo`,
      plan.steps
        .map((step) => (step.undo === null ? (step.undoReason ?? t`none`) : formatAction(step.undo)))
        .join('; '),
    ],
    ...(plan.gain === undefined ? [] : [[t`gains`, plan.gain] as [string, string]]),
    ...(plan.costPerHour === undefined
      ? []
      : [[t`an hour`, formatCost(plan.costPerHour, 'exceptZero')] as [string, string]]),
    ...(plan.prior === undefined ? [] : [[t`fleet`, plan.prior] as [string, string]]),
    [t`twin`, rehearsalText(rehearsal)],
    ...assumptionLines(rehearsal),
    ...verdictLines(view),
    ...llmRankingLines(view),
    ...approvalLines(view),
    ...view.actions.map((action): [string, string] => [
      t`did`,
      `${formatTimeOfDay(action.atMs)} ${action.id} ${term(action.purpose)} ${formatAction(action.spec)}: ${term(action.state)}${action.detail === null ? '' : ` (${action.detail})`}`,
    ]),
    ...outputLines(view),
    ...view.said.map(({ said, was, hit }): [string, string] => [
      t`expected`,
      t`${said}; measured ${was}${expectationMetSuffix(hit)}`,
    ]),
    [t`outcome`, view.outcome === null ? t`none yet` : outcomeText(view.outcome)],
  ];
  const body = lines.flatMap(([label, text]) => {
    if (shown.includes(label)) return [];
    const isVerbatim = label === t`  add rule` || view.patchLines?.includes(text);
    return hanging(`  ${padToWidth(label, 10)} `, text, isVerbatim ? Number.POSITIVE_INFINITY : width);
  });
  return [`${view.id}  ${decisionStateText(view)}  ${dateTimeText(plan.atMs)}`, ...body].join('\n');
}

/**
 * Formats the predictions that user-supplied ML models made for this decision, each with the model's version, MLflow
 * run and file hash.
 */
function modelLines({ models = [] }: DecisionView): [label: string, text: string][] {
  return models.flatMap(
    ({ model, sha256, registry, atMs, entity, metric, probability, isBasis }): [string, string][] => {
      const subject = `${entity.kind}/${entity.id}`;
      const output =
        probability === null
          ? t`${model} forecast ${metric} of ${subject} at ${formatTimeOfDay(atMs)}`
          : t`${model} gave ${subject} a failure probability of ${percentText(probability)} at ${formatTimeOfDay(atMs)}`;
      const source =
        registry === null
          ? t`the file`
          : t`MLflow model ${registry.model}, version ${registry.version}, run ${registry.runId ?? t`none`}`;
      return [
        [isBasis ? t`rests on` : t`context`, output],
        ['', `${source}, SHA-256 ${sha256}`],
      ];
    },
  );
}

function assumptionLines(rehearsal: Rendered<Rehearsal>): [label: string, text: string][] {
  if (rehearsal.status !== 'rehearsed') return [];
  const alone = t`doing nothing recovers in ${percentText(rehearsal.recoversAlone)} of the samples`;
  return [['', t`${alone}; assumes: ${rehearsal.assumptions.join('; ')}`]];
}

function blastRadiusText({ plan: { blastRadius, risk } }: DecisionView): string {
  const { instances, healthyInstances, capacityRatio } = blastRadius;
  return t`${instances.join(', ') || t`no instance`}; ${healthyInstances.length} healthy, ${percentText(capacityRatio)} of capacity; risk ${term(risk)}`;
}

function verdictLines({ verdict }: DecisionView): [string, string][] {
  if (verdict === null) return [[t`verdict`, t`not judged yet`]];
  const passed = passedChecksOf(verdict);
  const would = verdict.wouldEffect === null ? '' : t` (would be ${term(verdict.wouldEffect).toUpperCase()})`;
  const effect = term(verdict.effect).toUpperCase();
  return [
    [
      t`verdict`,
      isVerdictDueToApproval(verdict) ? verdict.why : t`${effect}${would} by ${verdict.rule}: ${verdict.why}`,
    ],
    ...evidenceLines(verdict),
    ...verdict.checks
      .filter((check) => !check.ok)
      .map((check): [string, string] => [`  ${term(check.effect)}`, `${check.name}: ${check.why}`]),
    ...verdict.checks
      .filter(({ name }) => verdict.setAside?.includes(name))
      .map((check): [string, string] => [t`  waived`, `${check.name}: ${check.why}`]),
    [t`  passed`, passed.length === 0 ? t`nothing` : t`${passed.length} checks (--all shows them)`],
    ...verdict.checks.flatMap(({ ruleToAdd }): [string, string][] => (ruleToAdd ? [[t`  add rule`, ruleToAdd]] : [])),
    ...verdict.wouldBeAutoIf.map((text): [string, string] => [t`  runs if`, text]),
    [t`policy`, t`${verdict.policyHash.slice(0, 12)}, mode ${term(verdict.mode)}`],
  ];
}

function evidenceLines(verdict: NonNullable<DecisionView['verdict']>): [string, string][] {
  const row = evidenceRowOf(verdict);
  if (row === null) return [];
  return [
    [t`proof`, row.state],
    ...row.unmet.map((text): [string, string] => [`  ${t`unmet`}`, text]),
    [`  ${t`met`}`, row.met || t`nothing`],
  ];
}

function llmRankingLines({ advice }: DecisionView): [string, string][] {
  if (advice === null) return [];
  const { result, why: reason, model, explanation } = advice;
  return [
    [t`adviser`, t`${term(result)}: ${reason} (model ${model})`],
    ...(explanation ? [[t`  it wrote`, `"${explanation}" (${t`unverified`})`] as [string, string]] : []),
  ];
}

function approvalLines({ approval }: DecisionView): [string, string][] {
  if (approval === null) return [];
  const { need, answers, state } = approval;
  const head: [string, string] = [
    t`approval`,
    t`${term(state)}: needs ${need.need} of ${need.from.join(', ')}, until ${dateTimeText(approval.expiresAtMs)}`,
  ];
  return [
    head,
    ...(approval.why !== null && state !== 'approved' && state !== 'rejected'
      ? [[t`  because`, approval.why] as [string, string]]
      : []),
    ...answers.map((answer): [string, string] => [
      t`  answer`,
      t`${formatTimeOfDay(answer.atMs)} ${term(answer.answer)} by ${answer.person.id} (${answer.person.via})${answer.reason === null ? '' : `: ${answer.reason}`}`,
    ]),
  ];
}

function outputLines({ card }: DecisionView): [string, string][] {
  const row = card?.rows.find(({ key }) => key === 'output');
  return row?.lines.map((line, index) => [index === 0 ? row.label.toLowerCase() : '', line]) ?? [];
}
