import { relative } from 'node:path';
import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';
import { parseDocument } from 'yaml';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { expandedPolicyOf } from '../../../agent/policy/expand-preset.ts';
import { enableEarnedAutonomy } from '../../../config/earn-rule.ts';
import { t } from '../../../model/messages/language.ts';
import { readKnowledgeFromStateDir } from '../../../stores/journal-file.ts';
import {
  type AutoApprovalCandidate,
  autoApprovalCandidates,
  autoApprovalThreshold,
} from '../../../views/policy-suggest.ts';
import { loadConfig, readFileArgument } from '../../config-file.ts';
import { type CliIo, exitCodes, printResult } from '../../io.ts';
import { withJournalFile } from '../../journal.ts';
import { loadNamedPolicy } from './policy.ts';

interface Suggestion extends AutoApprovalCandidate {
  /** A diff of the policy file, for `patch` or `git apply -p0`. */
  readonly diff: string;
  /** Validation errors that the file would have after the change, such as a policy test that no longer passes. */
  readonly thenWrong: readonly string[];
}

const unifiedDiff = { context: 3, headerOptions: FILE_HEADERS_ONLY };

/** `homeostat policy suggest`. Changes nothing; exit code 8 if there is a suggestion to review. */
export function suggestPolicy(io: CliIo, args: readonly string[]): number {
  const config = loadConfig(io);
  const named = args[0] ?? config.policy;
  const policy = loadNamedPolicy(io, named);
  const { path, text } = readFileArgument(io, named);
  const name = relative(io.workDir, path);
  const earned = autoApprovalCandidates(withJournalFile(config, readKnowledgeFromStateDir), policy, io.nowMs());
  const suggestions = earned.flatMap((one): Suggestion[] => {
    const changed = enableEarnedAutonomy(withRuleWritten(text, one.rule), one.rule, autoApprovalThreshold);
    if (changed === null) return [];
    const parsed = parsePolicy(changed, path);
    const thenWrong = parsed.ok ? [] : parsed.problems.map(({ message }) => message);
    const diff = createTwoFilesPatch(name, name, text, changed, undefined, undefined, unifiedDiff);
    return [{ ...one, diff, thenWrong }];
  });
  printResult(io, { file: path, suggestions }, suggestionsText);
  return suggestions.length === 0 ? exitCodes.done : exitCodes.findings;
}

/** A preset's rule is changed by a copy in the file. */
function withRuleWritten(text: string, ruleId: string): string {
  const document = parseDocument(text);
  const isRule = ({ id }: { id: string }) => id === ruleId;
  if (document.toJS().rules?.some(isRule)) return text;
  if (!document.has('rules')) document.set('rules', document.createNode([]));
  document.addIn(['rules'], expandedPolicyOf(text).rules.find(isRule));
  return document.toString({ lineWidth: 0 });
}

function suggestionsText({ suggestions }: { readonly suggestions: readonly Suggestion[] }): string {
  const { succeededMin, lowerBound } = autoApprovalThreshold;
  if (suggestions.length === 0)
    return t`no suggestion: no rule that needs approval has ${succeededMin} successes and a lower bound of ${lowerBound}`;
  return suggestions
    .map(({ rule, evidence, diff, thenWrong }) =>
      [
        t`# ${rule} needs approval, but its track record has earned automatic action for:`,
        ...evidence.map(
          ({ playbook, succeeded, failed, lowerBound: bound }) =>
            t`#   ${playbook}: ${succeeded + failed} runs, ${succeeded} succeeded, lower bound ${bound.toFixed(2)}`,
        ),
        ...thenWrong.map((message) => t`#   change with it: ${message}`),
        diff,
      ].join('\n'),
    )
    .join('\n');
}
