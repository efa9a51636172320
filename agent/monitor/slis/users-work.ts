import { type Sli, sumWork } from '../../../model/telemetry/sli.ts';
import { minuteMs } from '../../../model/time.ts';
import { resultsOfSli } from '../command-results.ts';
import type { Monitor } from '../monitor.ts';
import { applicationOf } from './applications.ts';
import { slisNear } from './sli-index.ts';
import type { WorkPeriod } from './work-history.ts';

/** A route that a change has removed is missed within this time. */
const afterChangeMs = 2 * minuteMs;

const steadySteps = 4;

/** What a source's counts say of the users' work. */
export function usersWorkOf(monitor: Monitor, sli: Sli, period: WorkPeriod, rejected = 0): WorkPeriod {
  const own = withoutProbes(monitor, sli, period);
  return own.good === 0 && rejected > 0 && hasLostRoutes(monitor, sli, period)
    ? { ...own, bad: own.bad + rejected }
    : own;
}

/** A service counts the agent's probes among its requests, where they would hide failures and pass for demand. */
function withoutProbes(monitor: Monitor, sli: Sli, period: WorkPeriod): WorkPeriod {
  const { work, sliSettings, commands } = monitor;
  if (sliSettings.probed.length + commands.size === 0 || sli.source !== 'metric') return period;
  const { fromMs, toMs, instanceId, good } = period;
  // A first count, such as the one of `doctor`, is of the time before the probes.
  if (!work.has(sli.id)) return period;
  const probes = slisNear(work, [sli.workloadId])
    .filter((probe) => isCountedBy(monitor, probe, sli))
    .flatMap(({ id, isCommand }) =>
      work.periods(id, { fromMs: fromMs - minuteMs, toMs }).map((run) => ({ ...run, isCommand })),
    )
    .filter((probe) => probe.toMs > fromMs && (!instanceId || probe.isCommand || probe.instanceId === instanceId));
  const rest = good - sumWork(probes).good;
  if (probes.every(({ isCommand }) => isCommand))
    return rest === good ? period : { ...period, good: Math.max(0, rest) };
  // One probe may fall on either side of a scrape. With fewer requests than that, the counter leaves their path out.
  return rest === good || rest < -1 ? period : { ...period, good: rest > 1 ? rest : 0 };
}

/** A command probe may reach any replica in its application, and is taken to do one piece of work there in each run. */
const isCountedBy = (monitor: Monitor, probe: Sli, { workloadId, application, unit }: Sli): boolean =>
  probe.isCommand
    ? probe.application === application && resultsOfSli(monitor, probe)?.last.probe?.work === unit
    : probe.source === 'probe' && probe.workloadId === workloadId && unit === 'requests';

/** Whether steady good work has given way to rejections with a change. Scanners are rejected at any time. */
function hasLostRoutes(monitor: Monitor, { id, application }: Sli, { toMs }: WorkPeriod): boolean {
  const steps = monitor.work.steps(id, toMs);
  const lastGoodAtMs = steps.findLast(({ good }) => good > 0)?.toMs;
  // The change, and the good work before it, are forgotten sooner than an outage may end.
  if (lastGoodAtMs === undefined || toMs - lastGoodAtMs > afterChangeMs)
    return steps.length > steadySteps && steps.slice(-steadySteps - 1, -1).every(({ bad }) => bad > 0);
  return monitor.events.some(({ name, entity, observedAtMs }) => {
    if ((name !== 'workload.deployed' && name !== 'config.changed') || toMs - observedAtMs > afterChangeMs)
      return false;
    const before = steps.filter((step) => step.toMs <= Math.min(observedAtMs, lastGoodAtMs)).slice(-steadySteps);
    return (
      applicationOf(monitor, entity.id) === application &&
      before.length === steadySteps &&
      before.every(({ good }) => good > 0)
    );
  });
}
