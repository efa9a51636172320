import type { ActionSpec } from '../actions.ts';
import { earlierQuotes } from '../locales/ko/earlier-quotes.ts';
import { shipped } from '../locales/ko/shipped.ts';
import { type ReasonCode, reasonCodes } from '../plans/reason-codes.ts';
import { durationText, formatAction, formatDateTimeWithZone, formatTimeWithZone } from '../text.ts';
import { analysisMessages } from './en/analysis.ts';
import { capacityMessages } from './en/capacity.ts';
import { causeMessages } from './en/causes.ts';
import { commandMessages } from './en/commands.ts';
import { conditionMessages } from './en/conditions.ts';
import { engineConditionMessages } from './en/engine-conditions.ts';
import { executionMessages } from './en/execution.ts';
import { exhaustionMessages } from './en/exhaustion.ts';
import { faultMessages } from './en/faults.ts';
import { feedbackMessages } from './en/feedback.ts';
import { guardMessages } from './en/guard.ts';
import { journalMessages } from './en/journal.ts';
import { memberMessages } from './en/members.ts';
import { modelMessages } from './en/models.ts';
import { pagingMessages } from './en/paging.ts';
import { patchingMessages } from './en/patching.ts';
import { pipelineMessages } from './en/pipeline.ts';
import { planMessages } from './en/plan.ts';
import { proposalMessages } from './en/proposals.ts';
import { recoveryMessages } from './en/recovery.ts';
import { reportMessages } from './en/reports.ts';
import { restartMessages } from './en/restarts.ts';
import { revertMessages } from './en/revert.ts';
import { serverlessMessages } from './en/serverless.ts';
import { serviceMessages } from './en/services.ts';
import { sharedCauseMessages } from './en/shared-cause.ts';
import { stateAfterMessages } from './en/state-after.ts';
import { throughputMessages } from './en/throughput.ts';
import { twinMessages } from './en/twin.ts';
import { warningMessages } from './en/warnings.ts';
import { t, translated } from './language.ts';

/**
 * The message catalogue: for every statement code, its values and its English text. Codes are stored in the journal, so
 * they are never renamed or reused. Pass external text as `text`, `why`, `reason` or `detail`, because those fields are
 * redacted.
 */
export const englishMessageCatalogue = {
  /** Verbatim text. Only text from the built-in playbooks and policies is translated. */
  quoted: ({ text }: { text: string }) =>
    Object.hasOwn(shipped, text) || Object.hasOwn(earlierQuotes, text) ? translated(text) : text,
  /** A sentence from an integration's own template. This lets integrations add messages without new statement codes. */
  templated: ({ template, detail }: { template: string; detail: readonly string[] }) =>
    translated(template).replace(/\{(\d+)\}/g, (_, index) => detail[index] ?? ''),
  /** A subject and a reason, such as `worker-3: it is not ready`. */
  about: ({ what, why }: { what: string; why: string }) => `${what}: ${why}`,
  action: ({ spec }: { spec: ActionSpec }): string => formatAction(spec),
  'time-span': ({ ms }: { ms: number }) => durationText(ms),
  /** A text without a figure does not age. */
  'as-of': (it: { text: string; atMs: number; isExact: boolean; showsDate: boolean }) => {
    if (!/(^|[\s(])\d/.test(it.text)) return it.text;
    const time = (it.showsDate ? formatDateTimeWithZone : formatTimeWithZone)(it.atMs).replace(/(:\d\d):\d\d/, '$1');
    return `${it.text} (${it.isExact ? t`as of ${time}` : t`seen by ${time}`})`;
  },
  /** Several statements, one after the other. */
  each: ({ all }: { all: readonly string[] }) => all.join('; '),
  'reason-code': ({ code }: { code: ReasonCode }) => translated(reasonCodes[code]),
  'reason-with-detail': ({ code, detail }: { code: ReasonCode; detail: string }) =>
    `${code}: ${translated(reasonCodes[code])} (${detail})`,
  ...guardMessages,
  ...memberMessages,
  ...sharedCauseMessages,
  ...revertMessages,
  ...stateAfterMessages,
  ...pipelineMessages,
  ...throughputMessages,
  ...planMessages,
  ...proposalMessages,
  ...twinMessages,
  ...conditionMessages,
  ...executionMessages,
  ...pagingMessages,
  ...commandMessages,
  ...feedbackMessages,
  ...recoveryMessages,
  ...journalMessages,
  ...modelMessages,
  ...analysisMessages,
  ...exhaustionMessages,
  ...causeMessages,
  ...faultMessages,
  ...reportMessages,
  ...engineConditionMessages,
  ...restartMessages,
  ...warningMessages,
  ...capacityMessages,
  ...serverlessMessages,
  ...serviceMessages,
  ...patchingMessages,
};
