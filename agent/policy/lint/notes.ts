import type { ValidationError } from '../../../config/document.ts';
import {
  actionsAddedAfter,
  defaultActionCatalogueVersion,
  newestActionCatalogueVersion,
} from '../../../model/actions/action-versions.ts';
import { t } from '../../../model/messages/language.ts';
import { actionsMatching } from '../action-patterns.ts';
import type { Policy } from '../policy.ts';
import type { PolicyFile } from '../policy-schema.ts';

/** Notes on effects of a valid policy that its author may not expect. */
export function sideEffectNotes(file: PolicyFile, policy: Policy): ValidationError[] {
  return [
    ...[...policy.bindingRecovery].flatMap((name) => recoveryNote(name, policy)),
    ...file.rules.flatMap(({ id, effect, actions }, i) =>
      actions.flatMap((pattern) =>
        effect !== 'deny' && pattern.includes('*') ? patternNotes(id, pattern, ['rules', i, 'actions'], file) : [],
      ),
    ),
  ];
}

function recoveryNote(name: string, policy: Policy): ValidationError[] {
  const message = describeRecoveryImpact(name, policy);
  if (message === null) return [];
  const [limit = name] = name.split('.');
  const written = limit === 'windows' ? name.split('.') : ['limits', ...name.split('.')];
  const isInKeepList = policy.limits.recovery.keep.some((entry) => entry === limit);
  const hint = isInKeepList
    ? t`if that is not intended, remove ${limit} from limits.recovery.keep`
    : t`if that is not intended, add ${limit === 'windows' ? name : limit} to limits.recovery.setAside`;
  const path = isInKeepList ? ['limits', 'recovery', 'keep'] : written;
  return [{ code: 'POLICY_HOLDS_BACK_RECOVERY', path, message, hint }];
}

/** Explains how a limit can delay recovery from an outage; null if it cannot. */
function describeRecoveryImpact(name: string, { limits, windows }: Policy): string | null {
  const window = windows.find(({ id }) => name === `windows.${id}`);
  if (window?.effect === 'deny')
    return t`${name} holds back recovery: while it is open, nothing that is down is started`;
  if (window !== undefined) return t`${name} holds back recovery: while it is open, every start needs an approval`;
  switch (name) {
    case 'targetsAtOnce':
      return t`limits.targetsAtOnce holds back recovery: instances are started ${limits.targetsAtOnce} at a time`;
    case 'changeBudget.perTarget':
    case 'changeBudget.perCluster':
      return t`limits.${name} holds back recovery: once the budget is spent, instances stay down`;
    case 'storm':
    case 'fixable':
      if (limits[name] === undefined) return null;
      return t`limits.${name} holds back recovery: a large outage is not remediated automatically`;
    case 'errorBudget':
      if (limits.errorBudget === undefined) return null;
      return t`limits.errorBudget holds back recovery: an outage that has spent the error budget is not remediated automatically`;
    default:
      return null;
  }
}

function patternNotes(
  id: string,
  pattern: string,
  path: ValidationError['path'],
  { actionCatalogue: declaredVersion, rules }: PolicyFile,
): ValidationError[] {
  const named = new Set(rules.flatMap(({ actions }) => actions));
  const left = actionsAddedAfter(declaredVersion ?? defaultActionCatalogueVersion).filter(
    (name) => !named.has(name) && actionsMatching([pattern]).includes(name),
  );
  const notes: ValidationError[] = [];
  if (left.length > 0) {
    const message = t`"${pattern}" in rule ${id} does not grant these newer actions: ${left.join(', ')}`;
    const hint = t`name those that you want in a rule, or set actionCatalogue: ${newestActionCatalogueVersion}`;
    notes.push({ code: 'POLICY_WILDCARD', path, message, hint });
  }
  if (declaredVersion === undefined && pattern === '*') {
    const added = actionsAddedAfter(1).filter(
      (name) => !actionsAddedAfter(defaultActionCatalogueVersion).includes(name),
    );
    const message = t`"*" in rule ${id} also grants the actions that catalogue ${defaultActionCatalogueVersion} added: ${added.join(', ')}`;
    const hint = t`set actionCatalogue: ${defaultActionCatalogueVersion} to confirm that, or actionCatalogue: 1 to exclude them`;
    notes.push({ code: 'POLICY_WILDCARD', path, message, hint });
  }
  return notes;
}
