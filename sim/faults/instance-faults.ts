import { phrase } from '../../model/messages/language.ts';
import type { EffectName } from '../cluster/effects.ts';
import { isSimInstanceHealthy, terminateProcess } from '../cluster/instances.ts';
import type { SimClusterState } from '../cluster/state.ts';
import { type Fault, type FaultKind, faultNumberParam } from './fault.ts';

/** The fault is remediated once the instance is healthy again or has been removed. */
function stillUnhealthy(state: SimClusterState, fault: Fault): boolean {
  const instance = state.instances.get(fault.target.id);
  return instance !== undefined && !isSimInstanceHealthy(state, instance);
}

export const instanceCrashFault: FaultKind = {
  kind: 'instance-crash',
  means: phrase('the process exits; with restart policy `no` it stays down'),
  targets: ['instance'],
  onset: 'sudden',
  params: {
    exitCode: { unit: 'factor', range: [1, 255], fallback: 1, means: phrase('exit code of the process') },
  },
  addressedBy: ['instance.restart', 'instance.start', 'workload.scale'],
  begin(state, fault) {
    const instance = state.instances.get(fault.target.id);
    if (instance === undefined) return;
    state.emitter.log(
      fault.target,
      'fatal',
      `panic: unexpected state in dispatcher, exiting with ${faultNumberParam(fault, 'exitCode')}`,
    );
    terminateProcess(state, instance, { exitCode: faultNumberParam(fault, 'exitCode') });
  },
  end() {},
  isLive: stillUnhealthy,
};

const hangEffectOf = (fault: Fault): EffectName => (faultNumberParam(fault, 'errorRatio') > 0 ? 'stuckRatio' : 'hang');

export const instanceHangFault: FaultKind = {
  kind: 'instance-hang',
  means: phrase('the process runs but does nothing and does not answer its health check'),
  targets: ['instance'],
  onset: 'sudden',
  params: {
    errorRatio: {
      unit: 'ratio',
      range: [0, 1],
      fallback: 0,
      means: phrase('if above 0, only a connection pool hangs: the health check passes, and this share of items fails'),
    },
  },
  addressedBy: ['instance.restart', 'workload.scale'],
  begin(state, fault) {
    state.effects.set(fault.target, hangEffectOf(fault), fault.id, faultNumberParam(fault, 'errorRatio') || 1);
    if (hangEffectOf(fault) === 'stuckRatio')
      state.emitter.log(fault.target, 'error', 'timed out waiting for a free connection in the pool');
  },
  end: (state, fault) => state.effects.clear(fault.target, hangEffectOf(fault), fault.id),
  isLive: (state, fault) =>
    state.effects.holds(fault.target, hangEffectOf(fault), fault.id) || stillUnhealthy(state, fault),
};

export const memoryLeakFault: FaultKind = {
  kind: 'memory-leak',
  means: phrase('the working set grows until the process is restarted or killed at its limit'),
  targets: ['instance'],
  onset: 'creeping',
  params: {
    rate: {
      unit: 'bytes-per-time',
      range: [0.5, 100_000],
      fallback: 349.5,
      means: phrase('growth, such as 20MiB/min'),
    },
  },
  addressedBy: ['instance.restart', 'instance.start', 'workload.set-resources', 'workload.scale'],
  begin: (state, fault) => state.effects.set(fault.target, 'leakBytesPerMs', fault.id, faultNumberParam(fault, 'rate')),
  end: (state, fault) => state.effects.clear(fault.target, 'leakBytesPerMs', fault.id),
  isLive: (state, fault) =>
    state.effects.holds(fault.target, 'leakBytesPerMs', fault.id) || stillUnhealthy(state, fault),
};
