import { existsSync, mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import stringWidth from 'string-width';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { isPlaintextOverNetwork } from '../../../api/access.ts';
import { apiAddress } from '../../../api/address.ts';
import { apiTokenFilePath } from '../../../api/tokens.ts';
import { readDeclaredActions } from '../../../config/commands/declared-actions.ts';
import type { Config } from '../../../config/config.ts';
import { customActionDefinitions } from '../../../config/custom-action-definitions.ts';
import { stateFiles } from '../../../config/state-files.ts';
import { checkIntegrations } from '../../../daemon/check-integrations.ts';
import { checkLlm } from '../../../daemon/check-llm.ts';
import { checkLogStore } from '../../../daemon/check-log-store.ts';
import { checkClusterNames } from '../../../daemon/check-names.ts';
import { checkExternalServices } from '../../../daemon/check-services/check-services.ts';
import { checkPagingCoverage } from '../../../daemon/check-services/paging-coverage.ts';
import { sendTestPage } from '../../../daemon/check-services/test-page.ts';
import { checkClusterSize } from '../../../daemon/cluster-size.ts';
import { checkCommands, checkCommandsFile } from '../../../daemon/commands/check-commands.ts';
import { checkCustomActions } from '../../../daemon/custom-actions/check.ts';
import { checkLooks } from '../../../daemon/looks/check-looks.ts';
import { checkCustomModels } from '../../../daemon/models/check.ts';
import { hasOnnxRuntime, onnxRuntimeMissingMessage } from '../../../daemon/onnx/runtime.ts';
import { checkProfiles } from '../../../daemon/profile-tests.ts';
import { phrase, t, term, translated } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { compactMetricValueText } from '../../../views/format-amounts.ts';
import type { ModelsView, OwnModelView } from '../../../views/models.ts';
import type { Overview } from '../../../views/overview.ts';
import type { SourceRow } from '../../../views/sources.ts';
import { loadConfig, readFileArgument } from '../../config-file.ts';
import { type DaemonResponse, getFromDaemon, portConflictHint } from '../../daemon-client.ts';
import { checkDatabase } from '../../database.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, textOption, usageError } from '../../io.ts';
import { padToWidth } from '../../table.ts';
import { checkAgentFiles } from './check-files.ts';
import { checkConfigInForce, checkStateDirectory } from './check-state.ts';
import { checkMeasuredWork } from './check-work.ts';

/**
 * `homeostat doctor`. It creates the state directory, and sends a page only with `--test-page`. It exits with 8 if any
 * check is not ok. The warning that nobody would be paged is the exception, because running without a receiver is valid.
 */
export async function doctorCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const team = teamOf(config, options);
  const daemon = await askDaemon(config, '/v1/status');
  const policy = checkPolicy(io, config);
  const isDaemonReady = daemon !== null && checkDaemon(config, daemon).result === 'ok';
  const paging = checkPagingCoverage(config);
  const findings = [
    checkConfigInForce(config, isDaemonReady),
    policy.finding,
    ...checkAgentFiles(io, config, policy.loaded),
    ...(await checkProfiles(config.profiles)).findings,
    ...checkCommandsFile(config),
    ...(await checkLogStore(config)),
    ...checkOnnx(config),
    ...(await checkCustomModels(config, await loadedModels(config))),
    checkStateDir(config),
    ...checkStateDirectory(config),
    ...(await checkDatabase(config)),
    checkApi(config),
    ...(await checkCluster(io, config, policy.loaded)),
    checkDaemon(config, daemon),
    ...checkOwnResources(daemon),
    ...checkSources(await askDaemon(config, '/v1/sources')),
    ...(await checkExternalServices(config, { userGroups: policy.userGroups, isDaemonReady })),
    ...(await checkLlm(config.llm)),
    paging,
    ...(options.testPage === true ? await sendTestPage(config, team) : []),
  ];
  printResult(io, { findings }, () => findingsText(findings));
  return findings.every((finding) => finding.result === 'ok' || finding === paging)
    ? exitCodes.done
    : exitCodes.findings;
}

/** Names are checked only if every integration works, because a missing source would make them look wrong. */
async function checkCluster(io: CliIo, config: Config, policy: Policy | null): Promise<IntegrationCheckFinding[]> {
  const findings = await checkIntegrations(config, io.integrations);
  if (findings.some(({ result }) => result === 'FAIL')) return findings;
  return [
    ...findings,
    ...(await checkLooks(config, io.integrations)),
    ...(await checkCommands(config, io.integrations)),
    ...(await checkCustomActions(config, policy, io.integrations)),
    ...(await checkClusterNames(config, policy, io.integrations)),
    ...(await checkMeasuredWork(io, config)),
    ...(await checkClusterSize(config, io.integrations)),
  ];
}

function ok(what: string, says: string): IntegrationCheckFinding {
  return { result: 'ok', what, says, fix: null };
}

/** The team whose pager gets the test page; null for the default receivers. */
function teamOf({ notify }: Config, options: CliOptions): string | null {
  const team = textOption(options, 'pager');
  if (team === null || (options.testPage === true && Object.hasOwn(notify.pagers, team))) return team;
  throw usageError(
    '--pager',
    t`needs --test-page, and a name from notify.pagers`,
    Object.keys(notify.pagers).join(', ') || null,
  );
}

/** Checks the policy and returns the Slack user groups that it names, which the bot must be able to read. */
function checkPolicy(
  io: CliIo,
  config: Config,
): {
  readonly finding: IntegrationCheckFinding;
  readonly loaded: Policy | null;
  readonly userGroups: readonly string[];
} {
  const what = phrase('policy');
  const failed = (says: string, fix: string) => ({
    finding: { result: 'FAIL' as const, what, says, fix },
    loaded: null,
    userGroups: [],
  });
  try {
    const { path, text } = readFileArgument(io, config.policy);
    const parsed = parsePolicy(text, path, customActionDefinitions(readDeclaredActions(config)));
    if (!parsed.ok)
      return failed(t`${parsed.problems.length} validation errors`, `homeostat policy lint ${shellQuote(path)}`);
    const { policy } = parsed;
    const says = t`${policy.name}, mode ${term(policy.mode)}, ${policy.rules.length} rules`;
    return {
      finding: ok(what, says),
      loaded: policy,
      userGroups: Object.values(policy.people).flatMap(({ slackGroup }) => slackGroup ?? []),
    };
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return failed(error.message, 'homeostat init');
  }
}

/**
 * Warn if the state directory has less free space than this. On a quiet cluster, the journal takes weeks to fill it.
 */
const freeBytesMin = 100 * 2 ** 20;

function checkOnnx({ models }: Config): IntegrationCheckFinding[] {
  if (models.length === 0 || hasOnnxRuntime()) return [];
  const { says, fix } = onnxRuntimeMissingMessage;
  return [{ result: 'WARN', what: 'models', says: translated(says), fix: translated(fix) }];
}

/** The custom models that a running daemon has loaded. */
async function loadedModels(config: Config): Promise<readonly OwnModelView[]> {
  const answer = config.models.length === 0 ? null : await askDaemon(config, '/v1/models');
  const isGood = answer !== null && !(answer instanceof CliError) && answer.status === 200;
  return isGood ? ((answer.body as ModelsView).own ?? []) : [];
}

/**
 * Checks that the state directory is writable and has free space. Writes a real file, because permissions do not reveal
 * a full or read-only disk.
 */
function checkStateDir({ stateDir }: Config): IntegrationCheckFinding {
  try {
    mkdirSync(stateDir, { recursive: true, mode: 0o700 });
    const probe = mkdtempSync(join(stateDir, 'doctor-'));
    try {
      writeFileSync(join(probe, 'probe'), 'x'.repeat(4_096), { flush: true });
    } finally {
      rmSync(probe, { recursive: true });
    }
  } catch (error) {
    const fix = t`free disk space there, or set stateDir to a folder that this user can write`;
    return { result: 'FAIL', what: phrase('state'), says: (error as Error).message, fix };
  }
  const { bavail, bsize } = statfsSync(stateDir);
  const says = t`${stateDir}, ${compactMetricValueText(bavail * bsize, 'By')} free`;
  if (bavail * bsize >= freeBytesMin) return ok(phrase('state'), says);
  return {
    result: 'WARN',
    what: phrase('state'),
    says,
    fix: t`free disk space there: an agent that cannot write its journal takes no action`,
  };
}

function checkApi({ api }: Config): IntegrationCheckFinding {
  const where = `${api.host}:${api.port}`;
  if (!isPlaintextOverNetwork(api)) return ok(phrase('api'), `${where}${api.tls === null ? '' : t` with TLS`}`);
  const says = t`${where} without TLS: tokens and responses can be read in transit`;
  return {
    result: 'WARN',
    what: phrase('api'),
    says,
    fix: t`set api.tls, or api.host: 127.0.0.1 behind a proxy that has it`,
  };
}

/** Returns the daemon's response, or the error instead of throwing it. */
async function askDaemon(config: Config, path: string): Promise<DaemonResponse | CliError> {
  try {
    return await getFromDaemon(config, path);
  } catch (error) {
    if (error instanceof CliError) return error;
    throw error;
  }
}

/** The first start writes the journal, or only the name key if the journal is in a database. */
function hasEverRun({ stateDir }: Config): boolean {
  const { journal, nameKey } = stateFiles(stateDir);
  return existsSync(journal) || existsSync(nameKey);
}

/** Checks that the responding daemon belongs to this configuration. */
function checkDaemon(config: Config, answer: DaemonResponse | CliError): IntegrationCheckFinding {
  const where = apiAddress(config);
  const problem = (says: string, fix: string | null): IntegrationCheckFinding => ({
    result: 'FAIL',
    what: phrase('daemon'),
    says,
    fix,
  });
  if (answer instanceof CliError) return problem(answer.message, answer.problems[0]?.hint ?? null);
  const start = `homeostat run --config ${shellQuote(config.file)}`;
  if (answer === null && !hasEverRun(config)) return ok(phrase('daemon'), t`not started yet; start it with: ${start}`);
  const absent = where.endsWith(':0') ? t`no daemon is running` : t`no daemon responds at ${where}`;
  if (answer === null) return { ...problem(absent, start), result: 'WARN' };
  if (answer.status !== 200) return { ...problem(t`answered ${answer.status}`, null), result: 'WARN' };
  const { status } = answer.body as Overview;
  if (status.clusterId !== config.cluster.id) {
    return problem(
      t`the daemon at ${where} belongs to cluster ${escapeForDisplay(status.clusterId)}`,
      translated(portConflictHint),
    );
  }
  // A daemon writes the token file on its first start. If the file is missing, the responding daemon must use another
  // state directory.
  if (!existsSync(apiTokenFilePath(config.stateDir))) {
    return problem(
      t`the daemon at ${where} has another state directory than ${config.stateDir}`,
      translated(portConflictHint),
    );
  }
  return status.ready
    ? ok(phrase('daemon'), t`ready at ${where}`)
    : { ...problem(status.notReadyWhy ?? '', null), result: status.leader ? 'ok' : 'WARN' };
}

/**
 * Checks the daemon's memory, CPU and API calls against its configured limits (`ownLimits`). Returns nothing if no
 * daemon is running.
 */
function checkOwnResources(answer: DaemonResponse | CliError): IntegrationCheckFinding[] {
  const isGood = answer !== null && !(answer instanceof CliError) && answer.status === 200;
  const own = isGood ? (answer.body as Overview).status.own : null;
  if (own == null) return [];
  const says = [
    t`${Math.round(own.memoryBytes / 2 ** 20)} of ${Math.round(own.memoryBytesMax / 2 ** 20)} MiB`,
    t`${own.cpuRatio.toFixed(2)} of ${own.cpuRatioMax} cores`,
    t`${own.callsPerMinute} of ${own.callsPerMinuteMax} calls a minute`,
  ].join(', ');
  const isOver = own.memoryBytes > own.memoryBytesMax || own.cpuRatio > own.cpuRatioMax;
  if (!isOver && own.callsPerMinute < own.callsPerMinuteMax) return [ok('own use', says)];
  return [{ result: 'WARN', what: 'own use', says, fix: t`raise ownLimits, or monitor less with this agent` }];
}

/** Reports ingestion problems and dropped data, if a daemon is running. */
function checkSources(answer: DaemonResponse | CliError): IntegrationCheckFinding[] {
  if (answer === null || answer instanceof CliError || answer.status !== 200) return [];
  const { sources } = answer.body as { readonly sources: readonly SourceRow[] };
  return sources.flatMap(({ name, problem, leftOut }) => [
    ...(problem === null ? [] : [warning(name, problem.says, 'homeostat sources')]),
    ...leftOut.flatMap(({ count, says, fix }) =>
      fix === null ? [] : [warning(name, t`${count} samples or lines dropped: ${says}`, fix)],
    ),
  ]);
}

function warning(source: string, says: string, fix: string): IntegrationCheckFinding {
  return { result: 'WARN', what: `${source} arrives`, says: escapeForDisplay(says), fix };
}

function findingsText(findings: readonly IntegrationCheckFinding[]): string {
  const width = Math.max(...findings.map(({ what }) => stringWidth(checkedText(what))));
  const lines = findings.map(
    ({ result, what, says, fix }) =>
      `${padToWidth({ ok: t`ok`, WARN: t`WARN`, FAIL: t`FAIL` }[result], 5)} ${padToWidth(checkedText(what), width)} ${says}${fix === null ? '' : t`   fix: ${fix}`}`,
  );
  return [...lines, countText(findings)].join('\n');
}

/** Readable labels for some check ids. The ids themselves must not change. */
const labels = new Map([
  ['own use', phrase('own resources')],
  ['arrives', phrase('ingest')],
  ['rights', phrase('permissions')],
  ['rights to see', phrase('RBAC permissions to read')],
  ['rights to act', phrase('RBAC permissions to remediate')],
]);

/** Returns the display label for a check id, which may be preceded by an integration's name. */
function checkedText(what: string): string {
  const labelOf = (id: string) => translated(labels.get(id) ?? id);
  return labelOf(what) === what ? what.replace(/(?<= ).+/, labelOf) : labelOf(what);
}

function countText(findings: readonly IntegrationCheckFinding[]): string {
  const count = (wanted: IntegrationCheckFinding['result']) =>
    findings.filter(({ result }) => result === wanted).length;
  return t`${count('ok')} ok, ${count('WARN')} warnings, ${count('FAIL')} failed`;
}
