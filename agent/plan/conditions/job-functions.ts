import { statement } from '../../../model/statement.ts';
import { type ConditionFunction, NoDataError, type PlaybookConditionFacts, requireJob } from './condition-facts.ts';
import { requireEngineReporting } from './group-facts.ts';

function reported<Field extends 'state' | 'repeatable' | 'parallelism' | 'parallelismMax'>(field: Field) {
  return (facts: PlaybookConditionFacts, { id }: { readonly id: string }) => {
    const value = requireJob(facts, id)[field];
    requireEngineReporting(facts, { kind: 'job', id });
    if (value === undefined) throw new NoDataError(statement('job-field-unknown', { job: id, field }));
    return value;
  };
}

export const jobConditionFunctions: ConditionFunction[] = [
  {
    signature: 'job.state(Entity): string',
    means: 'pending, running, succeeded, failed, stopped or unknown',
    call: reported('state'),
  },
  {
    signature: 'job.attempts(Entity): double',
    means: 'number of attempts of the job',
    call: (facts, entity) => requireJob(facts, entity.id).attempts,
  },
  {
    signature: 'job.repeatable(Entity): bool',
    means: 'the engine reports the job as safe to run again; unknown if the engine does not report this',
    call: reported('repeatable'),
  },
  {
    signature: 'job.parallelism(Entity): double',
    means: 'highest parallelism of any part of the job; unknown if the engine does not report it',
    call: reported('parallelism'),
  },
  {
    signature: 'job.parallelismMax(Entity): double',
    means: 'highest parallelism that the job could reach with the free slots',
    call: reported('parallelismMax'),
  },
  {
    signature: 'job.restorable(Entity): bool',
    means: 'the job has a known savepoint, and the agent can resubmit it',
    call: (facts, entity) => requireJob(facts, entity.id).restorable ?? false,
  },
  {
    signature: 'job.outOfMemoryAt(Entity): double',
    means: 'memory size, in bytes, at which a process of the job ran out of memory; 0 if none did',
    call: (facts, entity) => requireJob(facts, entity.id).outOfMemoryAtBytes ?? 0,
  },
];
