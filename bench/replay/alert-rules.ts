import type { Exposed } from './exporters.ts';

type Labels = Exposed['labels'];

/** A rule as people write them: what must hold, for how long, and whether somebody is paged. */
interface Rule {
  readonly alert: string;
  readonly severity: 'critical' | 'warning';
  readonly forMs: number;
  /** What holds now, by the labels that the alert carries. */
  holds(values: ByName): Iterable<Labels>;
}

type ByName = ReadonlyMap<string, readonly Exposed[]>;

const minuteMs = 60_000;
const where = (values: ByName, name: string, holds: (one: Exposed) => boolean): Labels[] =>
  (values.get(name) ?? []).filter(holds).map(({ labels }) => labels);

/** Ordinary ones, after those that many clusters carry; the one for processor time is as eager as they often are. */
const rules: readonly Rule[] = [
  {
    alert: 'TargetDown',
    severity: 'critical',
    forMs: 5 * minuteMs,
    holds: (values) => where(values, 'up', ({ labels, value }) => value === 0 && labels.job === 'node-exporter'),
  },
  {
    alert: 'PodNotReady',
    severity: 'critical',
    forMs: 10 * minuteMs,
    holds: (values) => where(values, 'kube_pod_status_ready', ({ value }) => value === 0),
  },
  {
    alert: 'DiskAlmostFull',
    severity: 'critical',
    forMs: 5 * minuteMs,
    holds: (values) => {
      const sizes = new Map(values.get('node_filesystem_size_bytes')?.map((one) => [one.labels.instance, one.value]));
      const isFull = ({ labels, value }: Exposed) => value < 0.1 * (sizes.get(labels.instance) ?? 0);
      return where(values, 'node_filesystem_avail_bytes', isFull);
    },
  },
  {
    alert: 'ClockSkew',
    severity: 'warning',
    forMs: 10 * minuteMs,
    holds: (values) => where(values, 'node_timex_offset_seconds', ({ value }) => Math.abs(value) > 0.05),
  },
];

/** Evaluates the rules as a server does: what has held for long enough fires until it no longer holds. */
export class AlertRules {
  readonly #since = new Map<string, number>();

  /** @returns the series `ALERTS` of what fires now */
  evaluate(exposed: readonly Exposed[], nowMs: number): Exposed[] {
    const values = Map.groupBy(exposed, ({ name }) => name);
    const held = new Set<string>();
    const firing = rules.flatMap(({ alert, severity, forMs, holds }) =>
      [...holds(values)].flatMap((labels): Exposed | [] => {
        const key = `${alert} ${JSON.stringify(labels)}`;
        held.add(key);
        const sinceMs = this.#since.get(key) ?? nowMs;
        this.#since.set(key, sinceMs);
        if (nowMs - sinceMs < forMs) return [];
        return { name: 'ALERTS', labels: { ...labels, alertname: alert, alertstate: 'firing', severity }, value: 1 };
      }),
    );
    for (const key of this.#since.keys()) if (!held.has(key)) this.#since.delete(key);
    return firing;
  }
}
