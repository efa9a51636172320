import { limitExpression } from '../../../model/actions/workload.ts';
import type { ActionName, ActionSpec } from '../../../model/actions.ts';
import { mainContainerOf } from '../../../model/cluster/containers.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { PlaybookConditionFacts } from '../conditions/condition-facts.ts';
import { evaluateNumericExpression } from '../conditions/conditions.ts';
import { withLimitedContainer } from '../playbooks/limited-container.ts';

type Unit = 'count' | 'bytes' | 'cores' | 'ratio';

/**
 * An action parameter that a proposer can set, such as a replica count. `current` is a CEL expression for its present
 * value.
 */
interface Tunable {
  readonly param: string;
  readonly unit: Unit;
  readonly current: string;
  /** CEL expressions for the action's other parameters; null leaves a parameter unchanged. */
  readonly others?: Readonly<Record<string, string | null>>;
}

const limitTunables = (container?: string): Tunable[] => [
  {
    param: 'memoryBytes',
    unit: 'bytes',
    current: limitExpression('memoryLimit', container),
    others: { cpuCores: null },
  },
  { param: 'cpuCores', unit: 'cores', current: limitExpression('cpuLimit', container), others: { memoryBytes: null } },
];

const tunables: Readonly<Partial<Record<ActionName, readonly Tunable[]>>> = {
  'workload.scale': [{ param: 'to', unit: 'count', current: 'workload.desired(target.workload)' }],
  'workload.set-autoscaler': [
    {
      param: 'ceiling',
      unit: 'count',
      current: 'workload.ceiling(target.workload)',
      others: { floor: 'workload.floor(target.workload)' },
    },
  ],
  'job.rescale': [{ param: 'parallelism', unit: 'count', current: 'job.parallelism(target)' }],
  'job.enlarge': [{ param: 'memoryBytes', unit: 'bytes', current: 'job.outOfMemoryAt(target)' }],
  'storage.enlarge': [{ param: 'bytes', unit: 'bytes', current: 'volume.orderedBytes(target)' }],
  'traffic.shed': [{ param: 'ratio', unit: 'ratio', current: '0.0' }],
};

const byteUnits: Readonly<Record<string, number>> = { Ti: 2 ** 40, Gi: 2 ** 30, Mi: 2 ** 20 };

interface Notation {
  /** Returns NaN if the text is not in this notation. `current` is 0 if it is unknown or unlimited. */
  parse(text: string, current: number): number;
  format(value: number, current: number): string;
  /**
   * The accepted values: wide enough for any remediation, but narrow enough to catch a wrong unit or an extra digit.
   */
  range(current: number): readonly [min: number, max: number];
  /** Default values, offered after those that playbooks compute. */
  defaults(current: number): readonly number[];
}

const notations: Readonly<Record<Unit, Notation>> = {
  count: {
    parse: (text, current) =>
      /^[+-]?\d{1,9}$/.test(text) ? Number(text) + (/^\d/.test(text) ? 0 : current) : Number.NaN,
    format: (value, current) => (value > current ? `+${value - current}` : `${value}`),
    range: (current) => [0, Math.max(4 * current, current + 16)],
    defaults: (current) => [current + 1, current + 2, Math.max(1, 2 * current)],
  },
  bytes: {
    parse(text) {
      const [, amount, unit = ''] = /^(\d{1,9}(?:\.\d{1,3})?)([MGT]i)B?$/.exec(text) ?? [];
      return Math.round(Number(amount) * (byteUnits[unit] ?? Number.NaN));
    },
    format(value) {
      const [unit, size] = Object.entries(byteUnits).find(([, one]) => value % one === 0) ?? ['Mi', 2 ** 20];
      return `${Math.ceil(value / size)}${unit}`;
    },
    range: (current) => (current > 0 ? [Math.ceil(current / 2), 4 * current] : [64 * 2 ** 20, 64 * 2 ** 30]),
    defaults: (current) => (current > 0 ? [Math.round(1.5 * current), 2 * current] : []),
  },
  cores: {
    parse: (text) => (/^\d{1,7}m$/.test(text) ? Number.parseInt(text, 10) / 1_000 : Number.NaN),
    format: (value) => `${Math.round(1_000 * value)}m`,
    range: (current) => (current > 0 ? [current / 2, 4 * current] : [0.1, 16]),
    defaults: (current) => (current > 0 ? [2 * current] : []),
  },
  ratio: {
    parse: (text) =>
      /^(\d{1,3}%|0(\.\d{1,3})?)$/.test(text) ? Number.parseFloat(text) / (text.endsWith('%') ? 100 : 1) : Number.NaN,
    format: (value) => `${Math.round(100 * value)}%`,
    range: () => [0, 0.9],
    defaults: () => [0.2, 0.5],
  },
};

/** The values that one action accepts on one target, as operators write them: `+2`, `5`, `2Gi`, `1500m`, `40%`. */
export interface AllowedActionValues {
  /** The action's parameters for a value; null if it is malformed or out of range. */
  parse(text: string): Record<string, number | string | null> | null;
  format(action: ActionSpec): string | null;
  readonly defaults: readonly string[];
  /** The valid ranges, such as `0..24`. */
  readonly ranges: readonly string[];
}

/** The values that a proposer may give for an action on a target; null if the action takes no value. */
export function allowedActionValues(
  action: ActionName,
  target: EntityRef,
  facts: PlaybookConditionFacts,
): AllowedActionValues | null {
  if (action === 'workload.set-resources') return allowedLimits(target, facts);
  const own = tunables[action];
  return own === undefined ? null : valuesOf(own, target, facts);
}

/** Where pods have several containers, a value may name one: `shipper=128Mi`. */
function allowedLimits(target: EntityRef, facts: PlaybookConditionFacts): AllowedActionValues {
  const { topology } = facts;
  const unnamed = valuesOf(limitTunables(), target, facts);
  if (topology === null || mainContainerOf(target.id, topology) === undefined) return unnamed;
  const declared = topology.workloads.get(target.id)?.containers ?? [];
  const named = new Map(declared.map(({ name }) => [name, valuesOf(limitTunables(name), target, facts)]));
  return {
    ...unnamed,
    parse(text) {
      const [, container, amount = text] = /^(.+)=(.+)$/.exec(text) ?? [];
      const params = (container === undefined ? unnamed : named.get(container))?.parse(amount);
      const bound = params && withLimitedContainer(facts, target.id, { ...params, ...(container && { container }) });
      return bound && named.has(String(bound.container)) ? bound : null;
    },
    format(spec) {
      const amount = unnamed.format(spec);
      return amount !== null && 'container' in spec.params ? `${spec.params.container}=${amount}` : amount;
    },
    ranges: [...named].flatMap(([name, { ranges }]) => ranges.map((range) => `${name}=${range}`)),
  };
}

function valuesOf(settable: readonly Tunable[], target: EntityRef, facts: PlaybookConditionFacts): AllowedActionValues {
  const number = (expression: string | null) =>
    expression === null ? null : evaluateNumericExpression(expression, target, facts);
  const own = settable.map((one) => ({ ...one, ...notations[one.unit], now: number(one.current) ?? 0 }));
  return {
    parse(text) {
      for (const { param, others = {}, parse, range, now } of own) {
        const [value, [min, max]] = [parse(text, now), range(now)];
        if (!(value >= min && value <= max)) continue;
        const rest = Object.entries(others).map(([name, expression]) => [name, number(expression)]);
        return { ...Object.fromEntries(rest), [param]: value };
      }
      return null;
    },
    format({ params }) {
      const values: Readonly<Record<string, unknown>> = params;
      const set = own.find(({ param }) => typeof values[param] === 'number');
      return set?.format(values[set.param] as number, set.now) ?? null;
    },
    defaults: own.flatMap(({ defaults, format, now }) => defaults(now).map((value) => format(value, now))),
    ranges: own.map(({ range, format, now }) =>
      range(now)
        .map((value) => format(value, Number.POSITIVE_INFINITY))
        .join('..'),
    ),
  };
}
