import type { CustomActionDefinition } from '../../model/actions/custom-action.ts';
import type { ActionName } from '../../model/actions.ts';
import type { Statement } from '../../model/statement.ts';
import type { AgentMode, ApprovalNeed, VerdictEffect } from '../../model/verdict.ts';
import type { RuleClause } from './conditions.ts';
import type { OperatorGroup, PolicyFile, PolicyLimits, PolicyTest } from './policy-schema.ts';
import type { TargetSelector } from './selector.ts';
import type { PolicyWindow, RecurringWindow } from './windows.ts';

/** A compiled policy rule. It matches if its selector holds and all its clauses are true. */
export interface PolicyRule {
  readonly id: string;
  readonly effect: VerdictEffect;
  /** `actions:` as written. */
  readonly patterns: readonly string[];
  readonly actions: ReadonlySet<ActionName>;
  /**
   * The actions that the rule can allow. A pattern does not include actions newer than the policy's `actionCatalogue`
   * version, so that an upgrade grants nothing new.
   */
  readonly grants: ReadonlySet<ActionName>;
  readonly match: TargetSelector | null;
  /** Whether the rule can make a verdict stricter than it would be without the rule. */
  readonly restricts: boolean;
  /** `when:` began with an unquoted `!`, which the clauses lack. */
  readonly hasDroppedNegation?: true;
  readonly clauses: readonly RuleClause[];
  readonly approval: ApprovalNeed | null;
  readonly evidence: 'engine' | 'queried' | 'proven';
  readonly earned: { readonly succeededMin: number; readonly lowerBound: number } | null;
  readonly why: string;
}

/**
 * A rule with a mistake that permits more than its author meant. All actions of a restricting rule then need an
 * approval, and those of an `auto` rule need one where it matches.
 */
export interface RuleSuspension {
  readonly rule: PolicyRule;
  readonly why: Statement;
}

/** The names that a condition may use besides the built-in causes. */
export interface ConfiguredNames {
  readonly causes: readonly string[];
  readonly playbooks: readonly string[];
}

/** The groups that are paged at one escalation step. */
export interface EscalationLevel {
  readonly to: readonly string[];
  /** Delay after the previous page. */
  readonly afterMs: number;
}

/** A validated and compiled policy file: defaults filled in, values in base units, conditions as closures. */
export interface Policy {
  readonly name: string;
  readonly preset?: PolicyFile['extends'];
  /** The source text of the file, without what its preset adds. */
  readonly text: string;
  /** First 16 hex digits of the SHA-256 of the text. */
  readonly hash: string;
  readonly mode: AgentMode;
  readonly timezone: string;
  readonly people: Readonly<Record<string, OperatorGroup>>;
  readonly modelMayChoose: ReadonlySet<string>;
  readonly genericMitigations: boolean;
  readonly modelMoves: boolean;
  readonly giveBack: boolean;
  readonly limits: PolicyLimits;
  /** The keys that the file sets explicitly under `limits`, such as `changeBudget.perTarget`. */
  readonly writtenLimits: ReadonlySet<string>;
  /** Those of them that do not come from its preset. */
  readonly ownLimits: ReadonlySet<string>;
  /** Limits that also apply to a plan that only starts stopped instances. */
  readonly bindingRecovery: ReadonlySet<string>;
  readonly approval: ApprovalNeed;
  readonly ownRequest: boolean;
  /** Whether the only approver may approve their own request to lift a block. */
  readonly ownUnblock: boolean;
  /** Whether a page goes out without the approval that a rule or the mode asks for. */
  /** Levels that are paged in order until someone acknowledges; never empty. */
  readonly escalation: readonly EscalationLevel[];
  readonly overrides: PolicyFile['overrides'];
  readonly capacity?: PolicyFile['capacity'];
  readonly security?: PolicyFile['security'];
  readonly containment: PolicyFile['containment'];
  readonly patching?: PolicyFile['patching'];
  readonly patchWindows?: readonly RecurringWindow[];
  readonly windows: readonly PolicyWindow[];
  /** Sorted by id, so that nothing can depend on their order in the file. */
  readonly rules: readonly PolicyRule[];
  readonly rulesByAction: ReadonlyMap<ActionName, readonly PolicyRule[]>;
  /** Null until the policy has been checked against a configuration. */
  readonly names: ConfiguredNames | null;
  /** The actions that the configuration declares; null without a configuration. */
  readonly customActions: readonly CustomActionDefinition[] | null;
  readonly suspendedBy: ReadonlyMap<ActionName, readonly RuleSuspension[]>;
  readonly tests: readonly PolicyTest[];
}

/** A team or platform policy, which can only add restrictions. */
export interface RestrictingPolicy extends Policy {
  /** The limits that this policy sets explicitly. */
  readonly named: readonly string[];
}
