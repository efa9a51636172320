import { createHash } from 'node:crypto';
import { once } from 'node:events';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
  unknownActionResponse,
} from '../../../model/actions/action-answer.ts';
import type { PackageJob } from '../../../model/patching/patch.ts';
import type { ActionRequest } from '../../shared/polled-engine.ts';
import { type HostActionHandler, type HostFeatureContext, hostRefusedExitCode } from '../feature.ts';
import { hostActionArrivalMsMax } from '../reboot.ts';
import type { HostPackageState } from './host-state.ts';
import { type HostPackageJob, parsePackageJob } from './listing.ts';
import { canInstallPackagesOn } from './script.ts';
import type { PackageSettings } from './settings.ts';

type PackageAction = 'node.fetch-packages' | 'node.patch';
type PackageRequest = ActionRequest<PackageAction>;

const failures: Readonly<Record<NonNullable<PackageJob['failure']>, string>> = {
  locked: 'another program holds the package lock',
  'mirror-unreachable': 'the package mirror is unreachable',
  'not-available': "the version is in none of the host's repositories",
  broken: 'packages are half installed',
  other: 'the package job failed',
};

/**
 * Converts a package job's state to an action result. A running job gives `unknown`, so the agent checks again until
 * the action times out.
 */
function resultOf({ state, failure, detail, hasChanged }: HostPackageJob, host: string): EngineActionResponse {
  if (state === 'running') return unknownActionResponse(`the package job is still running on ${host}`);
  if (state === 'succeeded') return okActionResponse(detail);
  const why = `${failures[failure ?? 'other']} (${detail})`;
  return hasChanged ? partialActionResponse(why) : refusedActionResponse(`${why}; nothing was changed`);
}

const changesOf = ({ spec }: PackageRequest) =>
  spec.params.changes.map((one) => `${one.package}=${one.from}=${one.to}`);

/**
 * Builds a unique name for a package job and its systemd unit. The action id alone is not enough, because ids start
 * over if the agent's journal is reset.
 */
function keyOf(request: PackageRequest, clusterId: string): string {
  const call = JSON.stringify([clusterId, request.actionId, request.incidentId, request.spec.name, changesOf(request)]);
  const id = request.actionId.replace(/[^\w.-]/g, '-').slice(0, 60);
  return `${id}-${createHash('sha256').update(call).digest('hex').slice(0, 12)}`;
}

/** Waits for a package job's result; null if the host has no such job. */
async function awaitJob(state: HostPackageState, key: string, { timeoutMs, signal }: PackageRequest) {
  const waitS = Math.min(60, Math.floor(timeoutMs / 2_000));
  const { code, lines } = await state.host.call('packages-job', [key, `${waitS}`], signal);
  const job = parsePackageJob(lines);
  if (job === null && (code !== 0 || lines.length > 0)) throw new Error(lines.join(' ').slice(0, 300));
  if (job === null) return null;
  // List the host's packages again before returning, so that the inventory already shows the new versions.
  if (job.state !== 'running')
    await Promise.race([state.list(), once(AbortSignal.timeout(Math.floor(timeoutMs / 4)), 'abort')]);
  // The forced command of 0.2.0 reports a job as interrupted while systemd re-executes, so the later reading counts.
  const later =
    job.state === 'failed' && state.host.isOutdated ? await state.host.call('packages-job', [key, '0'], signal) : null;
  return resultOf(parsePackageJob(later?.lines ?? []) ?? job, state.host.name);
}

export function packageActionHandler(
  settings: PackageSettings,
  states: ReadonlyMap<string, HostPackageState>,
  { clock, clusterId }: Pick<HostFeatureContext, 'clock' | 'clusterId'>,
): HostActionHandler<PackageAction> {
  const stateOf = ({ spec }: PackageRequest): HostPackageState => {
    const state = states.get(spec.target.id);
    if (state === undefined) throw new Error(`${spec.target.id} is not a configured host`);
    return state;
  };
  const readBack = async (request: PackageRequest, intendedAtMs: number): Promise<EngineActionResponse> =>
    (await awaitJob(stateOf(request), keyOf(request, clusterId), request)) ?? {
      status: clock.nowMs() - intendedAtMs < hostActionArrivalMsMax ? 'unknown' : 'refused',
      detail: `${request.spec.target.id} has no package job for ${request.actionId}`,
    };
  return {
    readBack,
    async prepare(request) {
      const { host } = stateOf(request);
      if (!canInstallPackagesOn(settings, host))
        throw new Error(`the setting \`packages.install\` does not allow installing on ${host.name}`);
      // Contact the host before sending the job. If the host is unreachable now, the action is cleanly refused instead
      // of having an unknown result.
      await host.refresh(['packages'], request.signal);
      const operation = request.spec.name === 'node.patch' ? 'install' : 'fetch';
      const args = [operation, keyOf(request, clusterId), request.actionId, ...changesOf(request)];
      return async () => {
        const { code, lines } = await host.call('packages-start', args, request.signal);
        if (code === hostRefusedExitCode) return refusedActionResponse(lines.join(' ').slice(0, 300));
        return readBack(request, clock.nowMs());
      };
    },
  };
}
