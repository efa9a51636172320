import { isPlainMap } from '../../../model/collections/plain-map.ts';
import { draftedFaultHint } from '../../../model/logs/error-signatures.ts';
import { translated } from '../../../model/messages/language.ts';
import {
  type ClaimOf,
  literalPattern,
  metricUsesOf,
  type ProfileClaim,
  type SeriesSelection,
  valuesPattern,
  wholeMetric,
} from './claim.ts';
import { labelNamesOf, seriesIn } from './readings.ts';
import type { SampledProgram } from './sample-programs.ts';

type Keys = Record<string, unknown>;

/** The content of a `profile.yaml` that makes these claims. */
export function profileDocument(program: SampledProgram, claims: readonly ProfileClaim[], draft: Keys): Keys {
  const { name, workloads, executable } = program;
  const [telling] = claims.flatMap(metricUsesOf);
  const recognize = {
    ...(executable && { commands: [literalPattern(executable)] }),
    ...(telling && { metrics: [telling.metric] }),
  };
  const head = { version: 1, description: name, draft: { workloads, ...draft }, recognize };
  const { conditions, ...rest } = merged([head, ...claims.map((claim) => keysOf(claim, program))]);
  const absentWhenZero = claims.flatMap((claim) =>
    claim.kind === 'queue' && claim.absentWhenZero ? claim.metric : [],
  );
  if (rest.up && absentWhenZero.length > 0) rest.absentWhenZero = absentWhenZero;
  // The signs of one fault are checked one by one, and written as one condition.
  const faults = Map.groupBy([conditions].flat().filter(isPlainMap), ({ id }) => id);
  return { ...rest, ...(faults.size > 0 && { conditions: [...faults.values()].map(merged) }) };
}

/** Joins lists and maps. Of any other value, the first counts. */
function merged(parts: readonly Keys[]): Keys {
  const whole: Keys = {};
  for (const [key, value] of parts.flatMap(Object.entries)) {
    const known = whole[key];
    if (Array.isArray(known))
      whole[key] = [...new Map([...known, ...value].map((item) => [JSON.stringify(item), item])).values()];
    else whole[key] = isPlainMap(known) ? merged([known, value]) : (known ?? value);
  }
  return whole;
}

const selected = ({ metric, label, values }: SeriesSelection) => ({
  from: metric,
  ...(label && { where: { [label]: valuesPattern(values) } }),
});

const counted = ({ metric, label, bad }: ClaimOf<'requests' | 'calls'>) => ({
  counters: [metric],
  ...(label && { failed: [{ labels: [label], matches: valuesPattern(bad) }] }),
});

function keysOf(claim: ProfileClaim, program: SampledProgram): Keys {
  const labelsOf = (metric: string) => labelNamesOf(seriesIn(program, wholeMetric(metric)));
  switch (claim.kind) {
    case 'requests': {
      const ignore = healthRoutes(program, labelsOf(claim.metric));
      const durations = claim.histogram && { durations: [claim.histogram] };
      return { ...(ignore.length > 0 && { ignore }), requests: { ...counted(claim), ...durations } };
    }
    case 'calls':
      return { calls: [{ ...counted(claim), callee: { name: [claim.calleeLabel] } }] };
    case 'jobs': {
      const { done, failed, workerLabel } = claim;
      const errors = failed ? [{ name: 'work.errors', ...selected(failed) }] : [];
      return {
        ...(workerLabel && { workerLabel }),
        metrics: [{ name: 'work.completed', ...selected(done) }, ...errors],
      };
    }
    case 'duration': {
      const { histogram } = claim;
      const times = /_(ms|milliseconds)$/.test(histogram) ? 1 : 1_000;
      return { metrics: [{ name: 'work.duration', from: `${histogram}_sum`, per: `${histogram}_count`, times }] };
    }
    case 'active':
    case 'blocked':
      return { metrics: [{ name: `work.${claim.kind}`, ...selected(claim.gauge) }] };
    case 'up':
      return { up: claim.metric };
    case 'queue': {
      const { metric, label, enqueued, dequeued } = claim;
      const rates = { ...(enqueued && { enqueued: [enqueued] }), ...(dequeued && { dequeued: [dequeued] }) };
      return { queues: { depth: [metric], labels: [label], ...rates } };
    }
    case 'resource': {
      const { metric, limit, isFree } = claim;
      const [used, part] = [isFree ? [limit, { from: metric, times: -1 }] : metric, labelsOf(limit)];
      const more = { ...(part.length > 0 && { part }), ...(limit.includes('bytes') && { unit: 'By' }) };
      // A well-known name, such as `memory`, would bring a restart as its remedy.
      return { resources: [{ name: `${program.name}-${claim.name}`, used, limit, ...more }] };
    }
    case 'data':
      return { holdsData: true, ...(claim.inMemory && { keepsDataInMemory: true }) };
    case 'log':
    case 'client-log':
      return faultOf(claim, program, {
        [claim.kind === 'log' ? 'logs' : 'clientLogs']: claim.texts.map(literalPattern),
      });
    case 'above':
    case 'below': {
      const { of, over, kind, bound, rate } = claim;
      const threshold = { ...selected(of), ...(rate && { rate }), ...(over && { over }), [kind]: bound };
      return faultOf(claim, program, { metrics: [{ all: [threshold] }] });
    }
    default:
      return claim satisfies never;
  }
}

/** The advice is fixed, since an operator might follow a model's. */
function faultOf({ name, title, role, heldByClients }: ClaimOf<'log' | 'above'>, program: SampledProgram, sign: Keys) {
  const next = translated(draftedFaultHint);
  const traits = { role, ...(heldByClients && { heldByClients }) };
  return { conditions: [{ id: `${program.name}-${name}`, title: `* ${title}`, next, ...traits, ...sign }] };
}

/** What the generic profiles leave out of requests, for the labels that this counter has. */
const healthRoutes = ({ knownProfiles }: SampledProgram, present: readonly string[]) =>
  knownProfiles
    .flatMap(({ generic, requests, ignore }) => (generic && requests ? ignore : []))
    .map(({ labels, matches }) => ({
      labels: labels.filter((label) => present.includes(label)),
      matches: matches.source.slice('^(?:'.length, -')$'.length).replaceAll('\\/', '/'),
    }))
    .filter(({ labels }) => labels.length > 0);
