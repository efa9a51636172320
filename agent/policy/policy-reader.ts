import { createHash } from 'node:crypto';
import { documentProblems, parseDocumentWithSchema } from '../../config/document.ts';
import { defaultActionCatalogueVersion } from '../../model/actions/action-versions.ts';
import { grantKinds } from '../../model/plans/plan-evidence.ts';
import type { Problem } from '../../model/problem.ts';
import type { ApprovalNeed } from '../../model/verdict.ts';
import { actionsGrantedBy, actionsMatching } from './action-patterns.ts';
import { canApprove } from './authorization.ts';
import { compileRuleCondition, type RuleClause } from './conditions.ts';
import { withCustomActions } from './custom-actions.ts';
import { expandPreset } from './expand-preset.ts';
import { cronFreeze, dateFreeze } from './freezes.ts';
import { type LintFinding, locateFindings } from './lint/finding.ts';
import { sideEffectNotes } from './lint/notes.ts';
import { ruleFindings } from './lint/rule-findings.ts';
import {
  ambiguousWindowFindings,
  approvalFindings,
  modelPlaybookFindings,
  windowFindings,
} from './lint/setting-findings.ts';
import type { Policy, PolicyRule } from './policy.ts';
import { type PolicyFile, policySchema } from './policy-schema.ts';
import { validatePolicy } from './policy-validation.ts';
import { explicitLimitsOf, limitsApplyingToRecovery } from './recovery-limits.ts';
import { compileCronWindow, type PolicyWindow, type RecurringWindow } from './windows.ts';

type Where = (path: readonly PropertyKey[]) => string;
type Paths = readonly (readonly PropertyKey[])[];
type Compiled =
  | { readonly ok: true; readonly policy: Policy; readonly where: Where }
  | { readonly ok: false; readonly problems: readonly Problem[] };

const readPolicy = (text: string, fileName: string) =>
  parseDocumentWithSchema(text, fileName, { schema: policySchema, prefix: 'POLICY' }, expandPreset);

/**
 * Like `parsePolicy`, but without running the inline tests. Used by `policy test`.
 * @param droppedNegations those of the original file, if `text` was generated from one
 */
export function compilePolicy(text: string, fileName: string, droppedNegations?: Paths): Compiled {
  const read = readPolicy(text, fileName);
  const problems = documentProblems(read, validatePolicy);
  if (!read.ok || problems.length > 0) return { ok: false, problems };
  const policy = compile(read.value, text, read.raw, droppedNegations ?? read.droppedNegations);
  return { ok: true, policy, where: read.where };
}

/**
 * The mistakes in a policy that loads, each with its position.
 * @param nowMs without it, windows that are past are not reported
 */
export function lintPolicy(policy: Policy, fileName: string, nowMs?: number): readonly Problem[] {
  return located(policy, fileName, (file) => [
    ...ruleFindings(file, policy),
    ...approvalFindings(file, policy),
    ...windowFindings(file, nowMs),
    ...ambiguousWindowFindings(file),
    ...modelPlaybookFindings(file, policy),
  ]);
}

/** Effects of a correct policy that its author may not expect, each with its position. */
export function policyNotes(policy: Policy, fileName: string): readonly Problem[] {
  return located(policy, fileName, (file) => sideEffectNotes(file, policy));
}

function located({ text }: Policy, fileName: string, find: (file: PolicyFile) => LintFinding[]): readonly Problem[] {
  const read = readPolicy(text, fileName);
  if (!read.ok) return read.problems;
  // A preset's rule has no line, and overruling it is no mistake.
  const rules = read.value.rules.slice(0, (read.raw as { rules?: unknown[] }).rules?.length ?? 0);
  return locateFindings(find({ ...read.value, rules }), text, read.where);
}

export function policyHashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

function compile(file: PolicyFile, text: string, raw: unknown, droppedNegations: Paths): Policy {
  const writtenLimits = explicitLimitsOf(expandPreset(raw));
  const approval = compileApproval(file);
  const catalogue = file.actionCatalogue ?? defaultActionCatalogueVersion;
  const rules = file.rules
    .map(
      (rule, i): PolicyRule => ({
        ...compileRule(rule, approval, catalogue),
        ...(droppedNegations.some((path) => path.join('.') === `rules.${i}.when`) && { hasDroppedNegation: true }),
      }),
    )
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  const unindexed = {
    name: file.name,
    preset: file.extends,
    text,
    hash: policyHashOf(text),
    mode: file.mode,
    timezone: file.timezone,
    people: file.people,
    modelMayChoose: new Set(file.modelMayChoose),
    genericMitigations: file.genericMitigations,
    modelMoves: file.modelMoves,
    giveBack: file.giveBack,
    limits: file.limits,
    writtenLimits,
    ownLimits: explicitLimitsOf(raw),
    bindingRecovery: limitsApplyingToRecovery(file, writtenLimits),
    approval,
    ownRequest: file.approval.ownRequest,
    ownUnblock: file.approval.ownUnblock,
    escalation: file.escalation?.map(({ to, after }) => ({ to: [to], afterMs: after })) ?? [
      { to: approval.from, afterMs: 0 },
    ],
    overrides: file.overrides,
    capacity: file.capacity,
    security: file.security,
    containment: file.containment,
    patching: file.patching,
    patchWindows: compilePatchWindows(file),
    windows: compileWindows(file),
    rules,
    names: null,
    tests: file.tests,
  };
  return withCustomActions(unindexed, null);
}

/**
 * Default lifetime of an approval request: long enough to read the plan, and short enough that the cluster has not
 * changed much.
 */
const expiresMsDefault = 600_000;

function compileApproval({ approval: written, people }: PolicyFile): ApprovalNeed {
  const from = written.from ?? Object.keys(people).filter((id) => canApprove(people[id]!.role));
  const need = written.need ?? 1;
  return { from, need, oneFromEach: written.oneFromEach ?? false, expiresMs: written.expires ?? expiresMsDefault };
}

function compileRule(written: PolicyFile['rules'][number], approval: ApprovalNeed, catalogue: number): PolicyRule {
  const granted = actionsGrantedBy(written.actions, catalogue);
  const needsProof =
    written.evidence === 'proven' && !grantKinds.some((kind) => written.when === `plan.evidence == "${kind}"`);
  const restricts = written.effect !== 'auto' || written.earned !== undefined || written.approval !== undefined;
  return {
    id: written.id,
    effect: written.effect,
    patterns: written.actions,
    actions: new Set(restricts ? actionsMatching(written.actions) : granted),
    grants: new Set(granted),
    match: written.match ?? null,
    restricts,
    clauses: [...compileClauses(written.when), ...(needsProof ? compileClauses('plan.evidence != "none"') : [])],
    approval: written.approval === undefined ? null : stricter(written.approval, approval),
    evidence: written.evidence ?? 'engine',
    earned: written.earned ?? null,
    why: written.why,
  };
}

/** Throws on an invalid condition, because an empty clause list would always match. */
function compileClauses(when: string | undefined): readonly RuleClause[] {
  if (when === undefined) return [];
  const compiled = compileRuleCondition(when);
  if (!compiled.ok) throw new Error(`a condition was not checked: ${when}: ${compiled.message}`);
  return compiled.clauses;
}

function stricter(written: NonNullable<PolicyFile['rules'][number]['approval']>, base: ApprovalNeed): ApprovalNeed {
  return {
    from: written.from ?? base.from,
    need: Math.max(written.need ?? base.need, base.need),
    oneFromEach: (written.oneFromEach ?? false) || base.oneFromEach,
    expiresMs: written.expires ?? base.expiresMs,
  };
}

function compilePatchWindows({ patching, timezone }: PolicyFile): RecurringWindow[] {
  return (patching?.windows ?? []).map(({ cron, lasts }) => {
    const compiled = compileCronWindow(cron, lasts, timezone);
    if (!compiled.ok) throw new Error(`a patch window was not checked: ${compiled.message}`);
    return compiled;
  });
}

function compileWindows({ windows, timezone }: PolicyFile): PolicyWindow[] {
  const byId = Object.entries(windows).sort(([a], [b]) => (a < b ? -1 : 1));
  return byId.map(([id, { cron, lasts, from, to, zone = timezone, effect, why, allowPages }]) => {
    const spanAt = cron === undefined ? dateFreeze(from!, to!, zone) : cronFreeze(cron, lasts!, zone);
    return { id, effect, why, spanAt, ...((allowPages ?? cron === undefined) && { sparesPages: true }) };
  });
}
