import { stated } from '../../model/statement.ts';
import { type ConditionFacts, type ConditionFunction, jobIn, NoData } from './condition-facts.ts';
import { expectReporting } from './group-facts.ts';

function reported<Field extends 'state' | 'repeatable' | 'parallelism' | 'parallelismMax'>(field: Field) {
  return (facts: ConditionFacts, { id }: { readonly id: string }) => {
    const value = jobIn(facts, id)[field];
    expectReporting(facts, { kind: 'job', id });
    if (value === undefined) throw new NoData(stated('job-field-unknown', { job: id, field }));
    return value;
  };
}

export const jobFunctions: ConditionFunction[] = [
  {
    signature: 'job.state(Entity): string',
    means: 'pending, running, succeeded, failed, stopped or unknown',
    call: reported('state'),
  },
  {
    signature: 'job.attempts(Entity): double',
    means: 'how often it was started',
    call: (facts, entity) => jobIn(facts, entity.id).attempts,
  },
  {
    signature: 'job.repeatable(Entity): bool',
    means: 'its engine says that it may run again; no answer where the engine does not say',
    call: reported('repeatable'),
  },
  {
    signature: 'job.parallelism(Entity): double',
    means: 'of its widest part; no answer where its engine does not say',
    call: reported('parallelism'),
  },
  {
    signature: 'job.parallelismMax(Entity): double',
    means: 'as far as it could be rescaled with the slots that are free',
    call: reported('parallelismMax'),
  },
  {
    signature: 'job.restorable(Entity): bool',
    means: 'a savepoint of it is known, and how to run it',
    call: (facts, entity) => jobIn(facts, entity.id).restorable ?? false,
  },
  {
    signature: 'job.outOfMemoryAt(Entity): double',
    means: 'bytes with which a process of it ran out of memory; 0 where none did',
    call: (facts, entity) => jobIn(facts, entity.id).outOfMemoryAtBytes ?? 0,
  },
];
