import type { ProcessExit, Workload } from '../../../model/inventory.ts';
import { t } from '../../../model/messages/language.ts';
import type { LintFinding } from '../../policy/lint/finding.ts';
import { allOf, equalsAnyOf, type Formula, formulaOf } from '../../policy/lint/formula.ts';
import { describeInvalidValue, invalidValuesIn } from '../../policy/lint/invalid-values.ts';
import { describeRuleDefect } from '../../policy/lint/rule-defects.ts';
import { selectorFormulaOf, statefulRolesHoldData } from '../../policy/lint/rule-formula.ts';
import { type DomainOf, isSatisfiable, type ValueDomain } from '../../policy/lint/satisfiable.ts';
import {
  amountDomain,
  countDomain,
  membersOfUnion,
  ruleDomains,
  setDomain,
  statesByKind,
} from '../../policy/lint/variable-domains.ts';
import { parseExpression } from '../conditions/conditions.ts';
import type { PlaybookFile } from './playbook-schema.ts';

type Rollout = NonNullable<Workload['rollout']> | 'done';

const counts = [
  ...['desired', 'ready', 'readyOnOpenNodes', 'members', 'floor', 'ceiling', 'warm'].map((name) => `workload.${name}`),
  ...['pool.desired', 'pool.floor', 'pool.reserved', 'job.attempts', 'job.parallelism'],
  ...['node.carries', 'cluster.illNodes', 'cluster.openNodes'],
];

const resultDomains: Readonly<Record<string, ValueDomain>> = {
  'instance.state': setDomain(statesByKind.instance!),
  'job.state': setDomain(statesByKind.job!),
  'entity.lastExit': setDomain(
    membersOfUnion<ProcessExit['reason']>({ exited: 0, 'out-of-memory': 0, evicted: 0, unknown: 0 }),
  ),
  'workload.rollout': setDomain(membersOfUnion<Rollout>({ rolling: 0, paused: 0, stuck: 0, done: 0 })),
  'pool.memberState': setDomain(['starting', 'running', 'parked', 'failed', 'gone']),
  // The surge of a rollout can take the share above 1, but a larger bound is a percentage.
  'workload.healthyShare': { ...amountDomain, max: 2 },
  'instance.upMs': amountDomain,
  'node.downMs': amountDomain,
  ...Object.fromEntries(counts.map((name) => [name, countDomain])),
};

const sharedDomainOf = ruleDomains(null);
const domainOf: DomainOf = (variable) => resultDomains[variable.replace(/\([^()]*\)$/, '')] ?? sharedDomainOf(variable);

type Path = LintFinding['path'];

/** Invalid values and contradictions in the conditions of a playbook that loads. */
export function playbookFindings({ trigger, diagnose, checks, steps, verify }: PlaybookFile): LintFinding[] {
  const roles = trigger.roles === undefined ? [] : [equalsAnyOf('target.role', trigger.roles)];
  return [
    ...contradictionIn([selectorFormulaOf(trigger.match ?? {}, 'target'), ...roles], ['trigger', 'match']),
    ...findingsIn(diagnose.of, ['diagnose', 'of'], diagnose.require === diagnose.of.length),
    ...findingsIn(checks, ['checks']),
    ...steps.flatMap(({ when = [], until = [] }, i) => [
      ...findingsIn(when, ['steps', i, 'when']),
      ...findingsIn(until, ['steps', i, 'until']),
    ]),
    ...findingsIn(verify.expect, ['verify', 'expect']),
  ];
}

function findingsIn(conditions: readonly string[], path: Path, needsAll = true): LintFinding[] {
  const formulas = conditions.map((text) => formulaOf(parseExpression(text).ast));
  const ofEach = formulas.flatMap((formula, i): LintFinding[] => {
    const invalid = invalidValuesIn(formula, domainOf).map((one) => ({
      code: 'PLAYBOOK_INVALID_VALUE',
      path: [...path, i],
      word: String(one.value),
      ...describeInvalidValue(one),
    }));
    return invalid.length > 0 ? invalid : contradictionIn([formula], [...path, i]);
  });
  return ofEach.length === 0 && needsAll ? contradictionIn(formulas, path) : ofEach;
}

function contradictionIn(formulas: readonly Formula[], path: Path): LintFinding[] {
  if (isSatisfiable(allOf([...formulas, statefulRolesHoldData]), domainOf)) return [];
  const { hint } = describeRuleDefect({ kind: 'contradiction', formula: allOf(formulas) });
  return [{ code: 'PLAYBOOK_NEVER_HOLDS', path, message: t`${path.join('.')} can never hold`, hint }];
}
