import type { Condition, ConditionType } from '../../model/conditions/condition.ts';
import type { Instance } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { minuteMs } from '../../model/time.ts';

export const memoryKillType: ConditionType = {
  id: 'process-oom-killed',
  title: phrase('Processes of * run out of memory'),
  layer: 'instance',
  severity: 3,
  holdDownMs: 0,
};

/** A pool loses a process only when a large task comes, so the fault outlasts each kill. */
const lastsMs = 10 * minuteMs;

interface SurvivedKills {
  readonly instance: Instance;
  readonly killsAtMs: readonly number[];
}

/** One condition for each workload whose containers have lately lost processes to the OOM killer, and live on. */
export function memoryKillConditions(containers: readonly SurvivedKills[], nowMs: number): Condition[] {
  const hit = containers.filter(({ killsAtMs }) => killsAtMs.some((atMs) => nowMs - atMs < lastsMs));
  return [...Map.groupBy(hit, ({ instance }) => instance.workloadId)].flatMap(([id, own]): Condition | [] => {
    if (own[0] === undefined) return [];
    const { name, memoryLimitBytes } = own[0].instance;
    const entity = { kind: 'workload', id } as const;
    return {
      type: memoryKillType.id,
      key: `${memoryKillType.id} ${id}`,
      entity,
      explains: [entity],
      object: { kind: 'Container', namespace: null, name },
      reason: 'OOMKilled',
      summary:
        memoryLimitBytes === null
          ? templated(
              phrase('Container {0} has no memory limit, and loses processes when its host runs out of memory'),
              name,
            )
          : templated(
              phrase('Container {0} has lost processes to the OOM killer at its memory limit of {1} MiB'),
              name,
              Math.round(memoryLimitBytes / 2 ** 20),
            ),
      evidence: own
        .slice(0, 3)
        .map(({ instance }) => templated(phrase('Docker reported an oom event for {0}'), instance.name)),
      fix: { text: templated(phrase('Raise its memory limit, or find what uses the memory')) },
      confidence: 0.95,
    };
  });
}
