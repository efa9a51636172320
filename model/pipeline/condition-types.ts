import type { Condition, ConditionType } from '../conditions/condition.ts';
import { phrase } from '../messages/language.ts';

/** The faults of a pipeline that are the same on every engine. An integration may report them without declaring them. */
export const pipelineConditionTypes = {
  /** Carries `Condition.loss`. */
  lost: { id: 'records-lost', title: phrase('* lost records'), layer: 'job', severity: 2, holdDownMs: 0 },
  /** Carries `Condition.dueAtMs`. */
  expiring: {
    id: 'records-expiring',
    title: phrase('Records are about to expire before * reads them'),
    layer: 'job',
    severity: 2,
    holdDownMs: 0,
  },
  /** Carries `Condition.dueAtMs`, if the storage still grows. */
  filling: {
    id: 'storage-filling',
    title: phrase('The storage of * is filling up'),
    layer: 'storage',
    severity: 3,
    holdDownMs: 0,
  },
} as const satisfies Record<string, ConditionType>;

export const suspectedLossTitle = phrase('* may have lost records');

const ofStage = <Id extends string>(id: Id, title: string, severity: 3 | 4 = 3) =>
  ({ id, title, layer: 'job', severity, holdDownMs: 0 }) as const;

/** The faults that the agent itself derives from the flows of stages. */
export const stageConditionTypes = {
  stalled: ofStage('stage-stalled', phrase('* is running but delivers nothing')),
  missed: ofStage('stage-missed-run', phrase('* missed its run')),
  silent: ofStage('stage-silent', phrase('Producers stopped writing to *')),
  failing: ofStage('stage-errors', phrase('Records are failing in *')),
  starved: ofStage('stage-starved', phrase('* has no input'), 4),
} satisfies Record<string, ConditionType>;

/** A loss, or the forecast of one, follows from a stall and is never its reason. */
export const isConsequenceOfStall = ({ type, loss }: Pick<Condition, 'type' | 'loss'>): boolean =>
  loss !== undefined || type === pipelineConditionTypes.expiring.id;
