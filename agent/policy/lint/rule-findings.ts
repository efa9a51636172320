import { newestActionCatalogueVersion } from '../../../model/actions/action-versions.ts';
import { type ActionName, actionEntryOf, isBuiltInActionName, isPagingAction } from '../../../model/actions.ts';
import { t } from '../../../model/messages/language.ts';
import { matchesGlob } from '../../../model/strings/glob.ts';
import { verdictEffects } from '../../../model/verdict.ts';
import { actionsGrantedBy, actionsMatching, customActionPattern } from '../action-patterns.ts';
import type { Policy, PolicyRule } from '../policy.ts';
import type { PolicyFile } from '../policy-schema.ts';
import { autonomousPreset, presets } from '../presets.ts';
import { clusterNamesIn } from './cluster-names.ts';
import type { LintFinding } from './finding.ts';
import { allOf, anyOf, comparisonsIn, equalsAnyOf, negationOf, withText } from './formula.ts';
import { nearestValueHint } from './invalid-values.ts';
import {
  canRuleMatch,
  defectsOfRule,
  describeRuleDefect,
  doesDefectPermitMore,
  type RuleDefect,
} from './rule-defects.ts';
import { conditionFormulaOf, ruleFormulaOf } from './rule-formula.ts';
import { type DomainOf, isSatisfiable } from './satisfiable.ts';
import { ruleDomains } from './variable-domains.ts';

/** Rules that have invalid values, can never match, or can never decide. */
export function ruleFindings(file: PolicyFile, policy: Policy): LintFinding[] {
  const domainOf = ruleDomains(policy.names, policy.rules);
  return file.rules.flatMap(({ id, actions }, i) => {
    const rule = policy.rules.find((one) => one.id === id)!;
    const defects = defectsOfRule(rule, domainOf).map((defect) => defectFinding(rule, defect));
    const findings =
      defects.length > 0
        ? defects
        : [
            ...unusedActionFindings(rule, actions, domainOf),
            ...customActionFindings(rule, policy),
            ...pageFindings(rule),
            ...shadowFindings(rule, policy, domainOf),
            ...modeFindings(rule, policy),
          ];
    return [...findings, ...modelMoveFindings(rule, domainOf), ...namespaceFindings(rule, policy)].map((one) => ({
      ...one,
      message: t`rule ${id}: ${one.message}`,
      path: ['rules', i, ...one.path],
    }));
  });
}

function defectFinding(rule: PolicyRule, defect: RuleDefect): LintFinding {
  const { message, hint } = describeRuleDefect(defect);
  const asks = doesDefectPermitMore(rule, defect) && [...rule.actions].some((action) => action !== 'person.page');
  return {
    code: defect.kind === 'value' || defect.kind === 'negation' ? 'POLICY_INVALID_VALUE' : 'POLICY_NEVER_MATCHES',
    path: [rule.clauses.length > 0 ? 'when' : 'match'],
    ...(defect.kind === 'value' && { word: String(defect.value) }),
    message: asks ? t`${message}; until that is corrected, its actions need an approval` : message,
    hint,
  };
}

/** Only a warning, which restricts nothing, because some engines allow more characters. */
function namespaceFindings({ id, match }: PolicyRule, policy: Policy): LintFinding[] {
  return clusterNamesIn(policy)
    .filter(
      ({ usedBy, field, name }) => usedBy === `rules.${id}` && field === 'namespace' && /[^a-z\d_.*/-]/.test(name),
    )
    .map(({ name }) => ({
      code: 'POLICY_INVALID_VALUE',
      path: [match?.namespace?.includes(name) ? 'match' : 'when'],
      word: name,
      message: t`${JSON.stringify(name)} is not a valid name for a namespace`,
      hint: t`write it in lower case, without spaces or curly quotes`,
    }));
}

/** A rule that restricts what the model proposes, but not the same step if the model chooses it as a move. */
function modelMoveFindings(rule: PolicyRule, domainOf: DomainOf): LintFinding[] {
  const condition = conditionFormulaOf(rule);
  if (!rule.restricts || !comparisonsIn(condition).some(({ variable }) => variable === 'plan.playbook')) return [];
  const holdsFor = (playbook: string) => withText(condition, 'plan.playbook', playbook);
  const gap = allOf([equalsAnyOf('plan.origin', ['model']), holdsFor('proposal'), negationOf(holdsFor('move-step'))]);
  if (!isSatisfiable(gap, domainOf)) return [];
  const message = t`it restricts proposals, but not the moves that the model chooses`;
  const hint = t`test plan.origin instead: != "rules" covers the model and operators, and == "model" the model alone`;
  return [{ code: 'POLICY_MISSES_MODEL_MOVES', path: ['when'], word: 'proposal', message, hint }];
}

function pageFindings({ effect, patterns }: PolicyRule): LintFinding[] {
  if (effect !== 'ask' || !patterns.includes('person.page')) return [];
  const message = t`a page never waits for approval, so person.page runs without asking`;
  const hint = t`move it to an auto rule, or to a deny rule to forbid pages`;
  return [{ code: 'POLICY_NEVER_ASKS', path: ['actions', patterns.indexOf('person.page')], message, hint }];
}

/** Entries of `actions:` that have no effect, in a rule that otherwise works. */
function unusedActionFindings(rule: PolicyRule, patterns: readonly string[], domainOf: DomainOf): LintFinding[] {
  return patterns.flatMap((pattern, i): LintFinding[] => {
    if (customActionPattern.test(pattern)) return [];
    const at = { code: 'POLICY_NEVER_MATCHES', path: ['actions', i] };
    const actions = actionsMatching([pattern]).filter((action) => rule.actions.has(action));
    if (actions.some((action) => canRuleMatch(rule, action, domainOf))) return [];
    if (actions.length > 0) return [{ ...at, ...describeRuleDefect({ kind: 'actions', actions }) }];
    const hint =
      actionsGrantedBy([pattern], newestActionCatalogueVersion).length > 0
        ? t`name those that you want in a rule, or set actionCatalogue: ${newestActionCatalogueVersion}`
        : t`these are granted only by name: ${actionsMatching([pattern]).join(', ')}`;
    return [{ ...at, message: t`${pattern} grants no action`, hint }];
  });
}

/** Names of the owner's actions that are not declared, and patterns that were meant to grant them. */
function customActionFindings(
  { patterns, effect, grants }: PolicyRule,
  { customActions, rules }: Policy,
): LintFinding[] {
  const declared = customActions?.map(({ name }) => name);
  return patterns.flatMap((pattern, i): LintFinding[] => {
    if (!customActionPattern.test(pattern)) return [];
    const at = { code: 'POLICY_NEVER_MATCHES', path: ['actions', i] };
    const covered = declared?.filter((name) => matchesGlob(name, pattern));
    if (declared && covered?.length === 0)
      return [
        { ...at, message: t`${pattern} is not declared under \`actions\``, hint: nearestValueHint(pattern, declared) },
      ];
    const granted = effect === 'auto' ? [...grants] : rules.flatMap((rule) => [...rule.grants]);
    if (effect === 'deny' || granted.some((name) => matchesGlob(name, pattern))) return [];
    const hint = t`these are granted only by name: ${covered?.join(', ') ?? 'custom.NAME'}`;
    return [{ ...at, message: t`${pattern} grants no action`, hint }];
  });
}

/** The strictest rule wins, so a rule never decides if stricter ones match wherever it does. */
function shadowFindings(rule: PolicyRule, { rules }: Policy, domainOf: DomainOf): LintFinding[] {
  const unmatchedBy = (others: readonly PolicyRule[], action: ActionName) =>
    negationOf(anyOf(others.filter(({ actions }) => actions.has(action)).map((other) => ruleFormulaOf(other, action))));
  const isCoveredBy = (others: readonly PolicyRule[]) =>
    [...rule.actions].every((action) => !canRuleMatch(rule, action, domainOf, unmatchedBy(others, action)));
  // A rule that has to earn its autonomy asks until then, whatever another rule grants.
  const stricter = rules.filter(
    ({ effect, earned }) =>
      verdictEffects.indexOf(effect) < verdictEffects.indexOf(rule.effect) ||
      (rule.effect === 'auto' && rule.earned === null && earned !== null),
  );
  if (rule.actions.size === 0) return [];
  if (!isCoveredBy(stricter)) {
    const proven = rules.filter(({ evidence }) => evidence === 'proven');
    if (
      rule.effect !== 'auto' ||
      proven.includes(rule) ||
      proven.length === 0 ||
      !isCoveredBy([...stricter, ...proven])
    )
      return [];
    const message = t`it never acts by itself: without proven evidence, a stricter rule always matches too`;
    return [
      {
        code: 'POLICY_NEVER_ACTS',
        path: ['id'],
        message,
        hint: t`give it the id of the preset’s rule that it should replace`,
      },
    ];
  }
  const needed = stricter.reduce((kept, one) => {
    const without = kept.filter((other) => other !== one);
    return isCoveredBy(without) ? without : kept;
  }, stricter);
  const message = t`it never decides, because a stricter rule always matches too: ${needed.map(({ id }) => id).join(', ')}`;
  const hint = t`the strictest rule wins in any order, and what no rule allows is denied; narrow the stricter rule, or remove one`;
  return [{ code: 'POLICY_NEVER_DECIDES', path: ['id'], message, hint }];
}

/** An `auto` rule that the mode always turns into an approval. A mode that the file itself lowers is meant to. */
function modeFindings({ effect, grants }: PolicyRule, { mode, preset }: Policy): LintFinding[] {
  const entries = [...grants]
    .filter(isBuiltInActionName)
    .filter((name) => !isPagingAction(name))
    .map((name) => actionEntryOf(name));
  if (effect !== 'auto' || entries.length === 0) return [];
  const finding = (message: string, hint: string) => [{ code: 'POLICY_NEVER_ACTS', path: ['effect'], message, hint }];
  const isInherited = preset !== undefined && presets[preset].mode === mode;
  if (isInherited && (mode === 'observe' || mode === 'propose'))
    return finding(
      t`it never acts, because ${preset} has the mode ${mode}`,
      t`set mode: guarded, or extends: ${autonomousPreset}`,
    );
  if (entries.length < grants.size) return [];
  if (entries.every(({ alwaysAsks }) => alwaysAsks))
    return finding(t`it never acts, because its actions ask in every mode`, t`write effect: ask`);
  return mode === 'guarded' && entries.every(({ reversible }) => !reversible)
    ? finding(
        t`it never acts, because the mode guarded asks for what cannot be undone`,
        t`set mode: autonomous, or write effect: ask`,
      )
    : [];
}
