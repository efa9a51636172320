import type { Logger } from 'pino';
import type { AgentState } from '../agent/agent-state.ts';
import type { PolicyReload } from '../agent/core.ts';
import { unresolvedPolicyRejection } from '../agent/knowledge/policy-rejection.ts';
import { withCustomActions } from '../agent/policy/custom-actions.ts';
import { withConfiguredNames } from '../agent/policy/lint/rule-defects.ts';
import type { Policy } from '../agent/policy/policy.ts';
import type { Config } from '../config/config.ts';
import { isSameData } from '../model/collections/same-data.ts';
import { inLanguage } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import type { AgentMode } from '../model/verdict.ts';
import { loadPolicy, policyErrorsText } from './agent-files.ts';
import type { LiveAgentApi } from './live-api.ts';
import { fileChangedAtMs } from './reviewed/file-stamp.ts';
import type { TimeSource } from './system-clock.ts';

interface PolicyWatcherOptions {
  readonly config: Config;
  readonly logger: Logger;
  readonly time: TimeSource;
  readonly policy: Policy;
}

/**
 * Reloads the policy file when it changes. If the file is invalid, the last valid policy stays in force, but the agent
 * stops acting without approval until a valid file loads.
 */
export class PolicyWatcher {
  readonly #options: PolicyWatcherOptions;
  readonly #api: Pick<LiveAgentApi, 'noteRefusal'>;
  #last: PolicyReload;
  #changedAtMs: number | null = null;

  constructor(options: PolicyWatcherOptions, api: Pick<LiveAgentApi, 'noteRefusal'>) {
    this.#options = options;
    this.#api = api;
    this.#last = accepted(options.policy);
  }

  get policy(): Policy {
    return this.#last.policy;
  }

  get isValid(): boolean {
    return this.#last.problem === null;
  }

  /**
   * Reads the file if it has changed, or if the owner's actions have.
   * @returns the input for the core; null if nothing has changed
   */
  reload(customActions: NonNullable<Policy['customActions']>): PolicyReload | null {
    const isSame = isSameData(customActions, this.policy.customActions ?? []);
    if (!isSame) {
      // A revoked repair must go even if the file turns out to be invalid.
      this.#last = { ...this.#last, policy: withCustomActions(this.policy, customActions) };
      // Its warnings depend on the actions too, so the file is read again.
      this.#changedAtMs = Number.NaN;
    }
    return this.#reloadIfChanged() || !isSame ? this.#last : null;
  }

  /**
   * Sets the policy and mode of a state that was just restored from the journal, before its first step. A rejection by
   * another replica binds too, while this replica's file is only an older copy of the last valid policy.
   * @returns the reload that the journal still lacks, or null
   */
  restore({ guard, knowledge }: AgentState): PolicyReload | null {
    this.#reloadIfChanged();
    const { policy, mode, problem } = this.#last;
    Object.assign(guard, { policy, mode, policyProblem: problem });
    const rejection = unresolvedPolicyRejection(knowledge);
    if (rejection === null) return problem === null ? null : this.#last;
    if (problem !== null) return null;
    const file = rejection.rejectedFile;
    if (file?.lastValidHash !== policy.hash || (this.#changedAtMs ?? 0) > file.changedAtMs) return this.#last;
    guard.mode = loweredMode(policy);
    guard.policyProblem = renderStatement(rejection.why);
    return null;
  }

  /** The first call always reads the file, which may have changed while the daemon was starting. */
  #reloadIfChanged(): boolean {
    const { config, logger, time } = this.#options;
    const changedAtMs = fileChangedAtMs(config.policy);
    if (changedAtMs === this.#changedAtMs) return false;
    const isFirstRead = this.#changedAtMs === null && this.#last.problem === null;
    this.#changedAtMs = changedAtMs;
    const loaded = loadPolicy(config.policy, this.policy.customActions);
    if (loaded.ok) {
      if (isFirstRead && loaded.policy.hash === this.policy.hash) return false;
      this.#last = accepted(withConfiguredNames(loaded.policy, this.policy.names));
      logger.info({ hash: this.policy.hash, mode: this.policy.mode }, 'policy loaded');
      return true;
    }
    const { policy } = this;
    const [problem, mode] = [policyErrorsText(loaded), loweredMode(policy)];
    this.#api.noteRefusal(
      inLanguage('ko', () => policyErrorsText(loadPolicy(config.policy, this.policy.customActions))),
    );
    const rejectedFile = { lastValidHash: policy.hash, changedAtMs: changedAtMs ?? time.clock.nowMs() };
    this.#last = { type: 'policy', policy, mode, problem, rejectedFile };
    logger.error({ problem, mode }, 'policy rejected; the last valid policy stays in force, and the mode is lowered');
    return true;
  }
}

const accepted = (policy: Policy): PolicyReload => ({ type: 'policy', policy, mode: policy.mode, problem: null });

const loweredMode = ({ mode }: Policy): AgentMode => (mode === 'observe' ? 'observe' : 'propose');
