import type { AgentCommand, CommandRequest, CommandResult, PatchCommand } from '../../model/command.ts';
import { isRebootPlanned, type PatchAnswer, packageVersionKey, type Rollout } from '../../model/patching/rollout.ts';
import { type Statement, statement } from '../../model/statement.ts';
import { describeRebootObstacle, rebootObstaclesOf } from '../monitor/hosts.ts';
import { groupsOfOperator } from '../policy/authorization.ts';
import type { StepLog } from '../step-log.ts';
import { onlyNeedsRolloutApproval, pendingHostVerdicts, requestRolloutApproval } from './approval.ts';
import { rolloutPauseReason } from './next-host.ts';
import { isRolloutOutdated } from './run-rollout.ts';
import { draftPatchRollout, evaluatePendingUpdates, rolloutSummary } from './select.ts';
import {
  type AgentStateForPatching,
  activeRollout,
  createPatchingContext,
  currentRollout,
  hasRolloutBegun,
  isRolloutWindingDown,
  type PatchingContext,
  updateRollout,
} from './state.ts';
import { isInPatchWindow } from './timing.ts';
import { whyNoReboot } from './undone.ts';
import { beginRolloutAbort, endRollout } from './wind-down.ts';

type Result = CommandResult<Statement>;
type Request = CommandRequest & { readonly command: PatchCommand };

export const isPatchCommand = (command: AgentCommand): command is PatchCommand => command.type.endsWith('-rollout');

/** Handles `patch plan`, `patch start` and `patch abort`. */
export function runPatchCommand(agent: AgentStateForPatching, log: StepLog, request: Request, nowMs: number): Result {
  const { command } = request;
  const step = createPatchingContext(agent, log, nowMs);
  if (step === null) return { ok: false, code: 'PATCH_NO_INVENTORY', message: statement('no-inventory'), hint: null };
  if (command.type === 'abort-rollout') return abort(step, request, command);
  if (agent.guard.policy.patching === undefined)
    return answer(step, 'deny', statement('patching-not-configured'), null);
  return command.type === 'plan-rollout' ? preview(step) : start(step, request, command.retry);
}

function answer(
  step: PatchingContext,
  effect: PatchAnswer['effect'],
  message: Statement,
  rollout: Rollout | null,
): Result {
  const planned = new Set(rollout?.hosts.flatMap(({ updates }) => updates.map(packageVersionKey)));
  const excluded = (step.agent.guard.policy.patching === undefined ? [] : (step.inventory.hostPackages ?? []))
    .flatMap((packages) => evaluatePendingUpdates(step, packages, false))
    .filter(
      ({ update, why }) => why !== null && !(why.code === 'version-did-harm' && planned.has(packageVersionKey(update))),
    );
  const leftOut = [
    ...Map.groupBy(excluded, ({ update, why }) => `${packageVersionKey(update)} ${why!.code}`).values(),
  ].map((same) => ({ version: packageVersionKey(same[0]!.update), hosts: same.length, why: same[0]!.why! }));
  const undone = (step.inventory.hostPackages ?? []).flatMap((packages) => {
    const isLeft = packages.isRebootDue && !rollout?.hosts.some(({ nodeId }) => nodeId === packages.nodeId);
    const why = isLeft ? whyNoReboot(step, packages) : null;
    return why === null ? [] : { host: packages.nodeId, why: statement('reboot-left-due', { why }) };
  });
  return { ok: true, message, patch: { effect, rollout, leftOut, ...(undone.length > 0 && { undone }) } };
}

/** Before any package list has been read, the agent cannot know that no update is due. */
function nothingToPatch(step: PatchingContext): Result {
  return step.inventory.hostPackages?.length
    ? answer(step, 'auto', statement('no-update-due'), null)
    : answer(step, 'deny', statement('packages-not-read'), null);
}

/** The guard's verdict on a whole rollout, which is denied only if no host may start. */
function verdictOf(step: PatchingContext, rollout: Rollout): readonly [PatchAnswer['effect'], Statement] {
  const verdicts = pendingHostVerdicts(step, rollout);
  const asking = verdicts.find(onlyNeedsRolloutApproval);
  if (asking !== undefined) return ['ask', asking.why];
  const isDenied = verdicts.every(
    ({ effect, retryAfterMs }) => effect !== 'auto' && (retryAfterMs ?? Infinity) > 60_000,
  );
  const isBusy = rollout.hosts.some(({ state }) => state === 'patching');
  return isDenied && !isBusy && verdicts.length > 0
    ? ['deny', verdicts[0]!.why]
    : ['auto', rolloutSummary(rollout.hosts)];
}

function preview(step: PatchingContext): Result {
  const rollout = activeRollout(step) ?? draftPatchRollout(step, step.nowMs);
  if (rollout === null) return nothingToPatch(step);
  // Show the hosts that the guard would hold back, even if it lets others through.
  const isBusy = hasRolloutBegun(rollout);
  const hosts = rollout.hosts.map((host) => {
    const [obstacle] = isBusy || !isRebootPlanned(host) ? [] : rebootObstaclesOf(step.inventory, host.nodeId);
    return obstacle ? { ...host, why: describeRebootObstacle(host.nodeId, obstacle) } : host;
  });
  return answer(step, ...verdictOf(step, rollout), { ...rollout, hosts });
}

function start(step: PatchingContext, { person: operator, liveGroups }: Request, retry: boolean): Result {
  const { agent, nowMs, settings } = step;
  const active = activeRollout(step);
  if (active !== null && isRolloutWindingDown(active))
    return answer(step, 'deny', statement('rollout-winding-down', { rollout: active.id }), active);
  const reusesActive = active !== null && (hasRolloutBegun(active) || !(retry || isRolloutOutdated(step, active)));
  const rollout = reusesActive ? active : draftPatchRollout(step, nowMs, retry);
  if (rollout === null) return nothingToPatch(step);
  const isPrivileged = groupsOfOperator(operator.id, agent.guard.policy, liveGroups).some((group) =>
    settings.startOutsideWindow.includes(group),
  );
  const ignoresWindow =
    settings.windows.length === 0 || (isPrivileged && !isInPatchWindow(step)) || rollout.ignoresWindow;
  if (!ignoresWindow && !isInPatchWindow(step))
    return answer(step, 'deny', statement('outside-patch-window', { person: operator.id }), rollout);
  const [effect, why] = verdictOf(step, rollout);
  if (effect === 'deny') return answer(step, effect, why, rollout);
  if (!reusesActive && active !== null) endRollout(step, 'superseded', statement('rollout-plan-changed'));
  const started = {
    startedBy: operator,
    ignoresWindow,
    startAtMs: nowMs,
    timing: statement('started-by', { person: operator.id }),
  };
  if (reusesActive) updateRollout(step, started);
  else step.log.note({ ...rollout, ...started });
  if (currentRollout(step).state === 'waiting-approval' || requestRolloutApproval(step))
    return answer(step, 'ask', currentRollout(step).why, currentRollout(step));
  const message = statement('rollout-started', { rollout: rollout.id, why: rolloutPauseReason(step) ?? why });
  return answer(step, 'auto', message, currentRollout(step));
}

function abort(
  step: PatchingContext,
  { person: operator }: Request,
  { why: reason, rollBack }: Extract<PatchCommand, { type: 'abort-rollout' }>,
): Result {
  const active = activeRollout(step);
  if (active === null) {
    const hint = statement('command', { command: 'homeostat patch status' });
    return { ok: false, code: 'ROLLOUT_UNKNOWN', message: statement('no-active-rollout'), hint };
  }
  const why = statement('aborted-by', { person: operator.id, reason });
  if (!hasRolloutBegun(active)) endRollout(step, 'aborted', why);
  else if (rollBack && active.state !== 'rolling-back') updateRollout(step, { state: 'rolling-back', why });
  else if (!isRolloutWindingDown(active)) beginRolloutAbort(step, why);
  const { id, endedAtMs } = currentRollout(step);
  const message = statement(endedAtMs === null ? 'rollout-winding-down' : 'rollout-aborted', { rollout: id });
  return answer(step, 'auto', message, currentRollout(step));
}
