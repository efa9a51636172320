import type { AgentResourceLimits } from '../../config/config.ts';
import type { ShedWork } from '../../model/alerts/load-shedding.ts';
import { phrase, t, translated } from '../../model/messages/language.ts';
import type { Overload } from '../resource-use.ts';
import type { AgentFaultTracker } from '../self-fault.ts';

const shedTexts: Readonly<Record<ShedWork, string>> = {
  forecasts: phrase('it updates no forecasts and repeats no rehearsals'),
  inspections: phrase('it does not inspect or sample containers by itself, or search for abnormal series'),
  planning: phrase('it plans for a few incidents at a time'),
};

const wayOut = phrase(
  'it still detects faults, pages and obeys STOP, and resumes the rest by itself; if this lasts, raise `ownLimits` or divide the cluster among several agents',
);

/** Shows what the agent has shed in `status`, and has one notice sent. */
export function reportOverload(
  tracker: Pick<AgentFaultTracker, 'report' | 'clear'>,
  limits: AgentResourceLimits,
  overload: Overload | null,
): void {
  if (overload === null) {
    tracker.clear('overload');
    return;
  }
  const { resource, use, shed, slowdown } = overload;
  const mebibytes = (bytes: number) => Math.round(bytes / 2 ** 20);
  const localizedMessage = () => {
    const measured =
      resource === 'memory'
        ? t`its memory reached ${mebibytes(use.memoryBytes)} MiB, and \`ownLimits.memory\` is ${mebibytes(limits.memoryBytes)} MiB`
        : t`its CPU use reached ${use.cpuRatio.toFixed(2)} cores, and \`ownLimits.cpuRatio\` is ${limits.cpuRatio}`;
    const less = [
      ...shed.map((work) => translated(shedTexts[work])),
      ...(slowdown > 1 ? [t`its control loop runs every ${slowdown} s`] : []),
    ];
    return t`the agent is overloaded: ${measured}; so ${less.join('; ')}`;
  };
  void tracker.report('overload', { code: `OVERLOAD_${resource.toUpperCase()}`, localizedMessage, wayOut });
}
