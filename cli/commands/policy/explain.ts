import type { PolicyExplanation } from '../../../agent/guard/policy-analysis/explain.ts';
import type { LivePolicyExplanation } from '../../../agent/guard/policy-analysis/explain-live.ts';
import type { PolicyTestFacts } from '../../../agent/policy/fact-overrides.ts';
import { workloadRoles } from '../../../model/inventory.ts';
import { t, term } from '../../../model/messages/language.ts';
import { type Rendered, renderForDisplay } from '../../../model/messages/render.ts';
import { loadConfigIfPresent } from '../../config-file.ts';
import { type DaemonResponse, postToDaemon, responseBodyOrThrow } from '../../daemon-client.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, textOption, usageError } from '../../io.ts';
import { padToWidth } from '../../table.ts';
import { loadPolicyLazily } from './lazy-policy.ts';

/** `homeostat policy explain`. Exits with 0 even if the verdict is deny. */
export async function explainPolicy(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const [action, target] = args as readonly [string, string];
  const file = textOption(options, 'policy');
  const candidate = file === null ? null : await loadPolicyLazily(io, file);
  const set = factsOf(options.set);
  const live = options.simulated ? null : await askAgent(io, { action, target, set, policy: candidate?.text });
  if (live !== null) {
    printResult(io, live, () => `${explanationText(live.subject, live, options.all === true)}\n${live.basis}`);
    return exitCodes.done;
  }
  // The guard is loaded only if no daemon has answered.
  const { explainPolicyForAction } = await import('../../../agent/guard/policy-analysis/explain.ts');
  const { defaultExplainTime } = await import('../../../agent/policy/fact-overrides.ts');
  const policy = candidate ?? (await loadPolicyLazily(io, null));
  const explained = explainPolicyForAction(action, target, policy, { ...roleInName(io, target, set), ...set });
  if (!explained.ok) throw new CliError(exitCodes.usage, explained.problems);
  const timeNote =
    policy.windows.length > 0 && set.at === undefined
      ? t`Windows were evaluated at ${defaultExplainTime} in ${policy.timezone}, not now; --set at=TIME changes that.`
      : [];
  printResult(io, renderForDisplay(explained.explanation), (explanation) =>
    [
      explanationText(`${action} ${target}`, explanation, options.all === true),
      t`Evaluated on a simulated healthy cluster, not on yours; --set changes its facts.`,
      timeNote,
    ]
      .flat()
      .join('\n'),
  );
  return exitCodes.done;
}

/** Null if no agent can answer. A policy can be explained without one, so that is no error. */
async function askAgent(io: CliIo, question: object): Promise<Rendered<LivePolicyExplanation> | null> {
  let answer: DaemonResponse = null;
  try {
    const config = loadConfigIfPresent(io);
    answer = config && (await postToDaemon(config, '/v1/policy/explain', question));
    return answer && (responseBodyOrThrow(answer) as Rendered<LivePolicyExplanation>);
  } catch (error) {
    if (!(error instanceof CliError) || answer?.status === 422) throw error;
    io.log(t`the live cluster was not used: ${error.message}`);
    return null;
  }
}

/**
 * Guesses the target's role from a name such as `worker-3`, when no agent knows the target. Logs the
 * guess. A role given with `--set` takes precedence.
 */
function roleInName(io: CliIo, target: string, set: PolicyTestFacts): PolicyTestFacts {
  const role = workloadRoles.find((known) => target.replace(/-\d+$/, '') === known);
  if (role === undefined || set['target.role'] !== undefined) return {};
  io.log(t`assuming target.role=${role} from the name; override it with --set target.role=ROLE`);
  return { 'target.role': role };
}

/** Parses `fact=value` arguments, converting numbers and booleans. */
function factsOf(given: CliOptions[string]): PolicyTestFacts {
  const facts: Record<string, string | number | boolean> = {};
  for (const text of Array.isArray(given) ? (given as readonly string[]) : []) {
    const equals = text.indexOf('=');
    if (equals < 1)
      throw usageError('--set', t`"${text}" is not fact=value`, t`such as --set diagnosis.confidence=0.9`);
    facts[text.slice(0, equals)] = factValue(text.slice(equals + 1));
  }
  return facts;
}

function factValue(text: string): string | number | boolean {
  if (text === 'true' || text === 'false') return text === 'true';
  return /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text;
}

function explanationText(subject: string, explanation: Rendered<PolicyExplanation>, showsAll: boolean): string {
  const shown = explanation.checks.filter(({ ok }) => showsAll || !ok);
  const hidden = explanation.checks.length - shown.length;
  return [
    `${term(explanation.effect).toUpperCase()}  ${subject}`,
    t`  by ${explanation.rule}: ${explanation.why}`,
    ...shown.map(
      ({ name, ok, effect = 'deny', why }) => `  ${padToWidth(ok ? t`pass` : term(effect), 4)}  ${name}: ${why}`,
    ),
    ...(hidden === 0 ? [] : [t`  other checks that pass: ${hidden} (--all lists them)`]),
    ...explanation.wouldBeAutoIf.map((text) => t`  allowed if: ${text}`),
    ...explanation.checks.flatMap(({ ruleToAdd }) =>
      ruleToAdd ? [t`To allow it, add this under rules:`, `  ${ruleToAdd}`] : [],
    ),
  ].join('\n');
}
