import { phrase, t, term } from '../../../model/messages/language.ts';
import { formatDateTimeWithZone } from '../../../model/text.ts';
import { lastRolloutView, type PatchAnswerView, type RolloutView } from '../../../views/rollout.ts';
import {
  noRollbackLines,
  suspectOrBlockedUpdateLines,
  undoneLines,
  undoneOf,
  withRebootText,
} from '../../../views/rollout-text.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, postToDaemonAndWait, responseBodyOrThrow } from '../../daemon-client.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, textOption } from '../../io.ts';
import { readViewFromDaemonOrJournal } from '../../read-view.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';

/** `homeostat patch plan`. Changes nothing, so it exits with 0 regardless of the guard's verdict. */
export async function patchPlanCommand(io: CliIo): Promise<number> {
  const config = loadConfig(io);
  const answer = await getFromDaemon(config, '/v1/rollout/plan');
  if (answer === null) throw noDaemonError(config);
  const view = responseBodyOrThrow(answer) as PatchAnswerView;
  const heading = {
    auto: view.message,
    ask: t`needs an approval: ${view.message}`,
    deny: t`denied now: ${view.message}`,
  };
  printResult(io, view, () => answerText(io, view, heading[view.effect]));
  return exitCodes.done;
}

/** `homeostat patch start`. Exit code 5 if it is denied, 6 while it waits for approval. */
export async function patchStartCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const body = { retry: options.retry === true };
  const view = (await postToDaemonAndWait(loadConfig(io), '/v1/rollout/start', body)) as PatchAnswerView;
  printResult(io, view, () =>
    view.effect === 'deny' ? t`denied now: ${view.message}` : answerText(io, view, view.message),
  );
  return { auto: exitCodes.done, ask: exitCodes.waiting, deny: exitCodes.denied }[view.effect];
}

export async function patchAbortCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const body = { why: textOption(options, 'why') ?? '', rollBack: options.rollBack === true };
  const view = (await postToDaemonAndWait(loadConfig(io), '/v1/rollout/abort', body)) as PatchAnswerView;
  printResult(io, view, () => [view.message, t`next: ${'homeostat patch status'}`].join('\n'));
  return exitCodes.done;
}

export async function patchStatusCommand(io: CliIo): Promise<number> {
  const view = await readViewFromDaemonOrJournal(io, loadConfig(io), '/v1/rollout', (knowledge) => ({
    rollout: lastRolloutView(knowledge),
  }));
  const none = () => [t`there has been no patch rollout`, t`next: ${'homeostat patch plan'}`];
  const text = ({ id, state, why }: RolloutView) => [
    `${id} ${term(state)}: ${why}`,
    ...rolloutLines(io, view.rollout!),
  ];
  printResult(io, view, () => (view.rollout === null ? none() : text(view.rollout)).join('\n'));
  return exitCodes.done;
}

function answerText(io: CliIo, { rollout, leftOut, undone = [] }: PatchAnswerView, heading: string): string {
  const left = leftOut.map(({ version, hosts, why }) => t`left out: ${version} (hosts: ${hosts}): ${why}`);
  return [
    heading,
    ...left,
    ...undoneLines(undone, Infinity),
    ...(rollout === null ? [] : rolloutLines(io, rollout)),
  ].join('\n');
}

function rolloutLines(io: CliIo, rollout: RolloutView): string[] {
  const { hosts, startAtMs, timing, endedAtMs, state, approvalId } = rollout;
  const table = tableTextWithSelectedColumns(
    io,
    [phrase('WAVE'), phrase('HOST'), phrase('ZONE'), phrase('UPDATES'), phrase('STATE'), phrase('DECISION')],
    hosts.map((host) => [
      host.wave === 0 ? t`canary` : `${host.wave}`,
      host.isLeader ? t`${host.host} (leader)` : host.host,
      host.zone,
      updatesText(host),
      term(host.state),
      host.decisionIds.at(-1) ?? null,
    ]),
  );
  const when = startAtMs === null ? timing : `${formatDateTimeWithZone(startAtMs)}, ${timing}`;
  const reasons = hosts.flatMap(({ host, state, why }) =>
    why === null || state === 'patched' ? [] : `${host}: ${why}`,
  );
  const next = state === 'waiting-approval' ? [t`next: ${`homeostat approve ${approvalId}`}`] : [];
  return [
    ...(endedAtMs === null ? [t`start: ${when}`] : []),
    ...suspectOrBlockedUpdateLines(rollout),
    ...noRollbackLines(hosts, Number.POSITIVE_INFINITY).map((line) => t`no rollback: ${line}`),
    '',
    table,
    ...reasons,
    ...undoneLines(undoneOf(rollout), Infinity),
    ...next,
  ];
}

function updatesText(host: RolloutView['hosts'][number]): string {
  const [first = '', ...more] = host.updates.map((one) => `${one.package} ${one.installed} -> ${one.candidate}`);
  return withRebootText(more.length > 0 ? `${first} +${more.length}` : first, host);
}
