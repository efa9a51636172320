import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseDocument, type Scalar, visit } from 'yaml';
import { decideVerdictWithoutHints } from '../../agent/guard/decide.ts';
import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { type PolicyCell, policyCells } from '../../agent/guard/policy-analysis/matrix.ts';
import { lintPolicy } from '../../agent/policy/policy-reader.ts';
import { actionEntryOf } from '../../model/actions.ts';
import type { EntityRef } from '../../model/entity.ts';
import { policyMatrixView } from '../../views/policy-matrix.ts';
import { policySheet } from '../../views/policy-matrix-sheet.ts';
import { policySheetLines } from '../../views/policy-matrix-text.ts';
import { noonMs, policyOf, testCluster } from '../agent/guard/fixture.ts';
import { type RandomChoices, seededChoices } from '../campaign/choices.ts';
import { isNightly } from '../e2e/fixture/nightly.ts';
import { randomPolicyScope, randomSituation } from './random-policy.ts';

const [policies, changesPerFile] = isNightly ? [1_000, 100] : [25, 4];
const timeout = 1_800_000;
const rank = { deny: 0, ask: 1, auto: 2 };
const inventory = testCluster();

function targetOf({ target, kind, action }: PolicyCell, { pick }: RandomChoices): EntityRef {
  const { targetKind, otherTargetKind } = actionEntryOf(action);
  if (kind !== 'workload' || ![targetKind, otherTargetKind].includes('instance'))
    return { kind, id: target.replace(`${kind}/`, '') };
  return { kind: 'instance', id: pick(inventory.instances.filter(({ workloadId }) => workloadId === target)).id };
}

test(`under ${policies} random policies no verdict exceeds its cell, and only a rule makes a cell auto`, {
  timeout,
}, () => {
  const reached = { deny: 0, ask: 0, auto: 0 };
  const broken: object[] = [];
  for (let seed = 1; seed <= policies; seed += 1) {
    const choices = seededChoices(seed);
    const scope = randomPolicyScope(choices);
    const offline = new Map(
      policyCells({ ...scope, cluster: null }).map((one) => [`${one.target} ${one.action}`, one.effect]),
    );
    for (const cell of policyCells(scope)) {
      const verdict = decideVerdictWithoutHints(randomSituation(choices, scope, cell.action, targetOf(cell, choices)));
      // The test cluster's workloads are named after their roles.
      const general = offline.get(`${cell.kind === 'workload' ? cell.target : `${cell.kind}/*`} ${cell.action}`)!;
      const rule = scope.policy.rules.find(({ id }) => id === cell.rule);
      const isWritten =
        (rule?.effect === 'auto' || (rule?.effect === 'ask' && cell.action === 'person.page')) &&
        (rule.grants.has(cell.action) || cell.action.startsWith('evidence.'));
      const isRestricted = verdict.checks.some(
        ({ ok, name }) => !ok && /^(rule\.|earned\.|lint\.|default$)/.test(name),
      );
      const holds = {
        isBound: rank[verdict.effect] <= Math.min(rank[cell.effect], rank[general]),
        isByRule: cell.effect !== 'auto' || isWritten,
        hidesNoCondition: cell.effect !== 'auto' || cell.condition !== null || !isRestricted,
        isJudged: verdict.rule !== 'guard',
      };
      if (Object.values(holds).includes(false))
        broken.push({ seed, holds, cell, general, verdict: `${verdict.effect} ${verdict.rule}` });
      if (verdict.effect === cell.effect) reached[cell.effect] += 1;
    }
  }
  expect(broken.slice(0, 3)).toEqual([]);
  // The bound would hold trivially if limits denied everything.
  expect(Math.min(...Object.values(reached))).toBeGreaterThan(5 * policies);
  if (isNightly) console.log('verdicts that reached their cell', reached);
});

/** Changes one key or value: a typo, another number, or a word from elsewhere in the file. */
function withRandomChange(text: string, { pick, int }: RandomChoices): string {
  const document = parseDocument(text);
  const scalars: Scalar[] = [];
  visit(document, { Scalar: (_, node) => void scalars.push(node) });
  const node = pick(scalars);
  const { value } = node;
  const [word, at] = [String(value), int(String(value).length)];
  const others = [
    word.slice(0, at) + word.slice(at + 1),
    `${word.slice(0, at)}s${word.slice(at)}`,
    word.replace(/\d+/, (digits) => `${Number(digits) + 1}`),
    word.replace(/^(ask|deny)$/, 'auto'),
    word.replace('==', '!='),
    pick(scalars).value,
  ];
  node.value =
    typeof value === 'number'
      ? value + pick([-1, 1, 100])
      : typeof value === 'boolean'
        ? !value
        : pick(others.filter((one) => one !== value));
  return document.toString();
}

const shipped = globSync(['examples/*/policy.yaml', 'examples/policies/*.yaml', 'sim/policy.yaml']).sort();

test.each(shipped)('a random change to %s is reported by lint or shown by the matrix', { timeout }, (file) => {
  const policy = policyOf(readFileSync(file, 'utf8'));
  const scope = { policy, mode: policy.mode, platformLimits: '', cluster: { inventory, canBeDone: () => true } };
  const known = lintPolicy(policy, file).length;
  const reformatted = policyOf(parseDocument(policy.text).toString());
  expect(policyMatrixView(scope, reformatted, noonMs).settings).toEqual([]);
  for (let seed = 1; seed <= changesPerFile; seed += 1) {
    const changed = parsePolicy(withRandomChange(policy.text, seededChoices(seed + policy.text.length)), file);
    if (!changed.ok || lintPolicy(changed.policy, file).length > known) continue;
    const view = policyMatrixView(scope, changed.policy, noonMs);
    expect(view.settings, `seed ${seed}`).not.toEqual([]);
    expect(policySheetLines(policySheet(view), 10_000).join('\n')).toContain(view.settings![0]!.key);
  }
});
