import { createHash } from 'node:crypto';
import type { Clock, Collector, PastTime, Timer } from '../../agent/ports.ts';
import { alertSeverityOf, toExternalAlert } from '../../model/alerts/alertmanager-alert.ts';
import type { AlertMeasurement, ExternalAlert } from '../../model/alerts/external-alert.ts';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import { dayMs, isWaiting, minuteMs, secondMs } from '../../model/time.ts';
import { formatHttpFailure } from '../../net/fetch-text.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import {
  type AlertRule,
  annotationsOf,
  comparedValueOf,
  isSeriesOfAlert,
  readAlertRules,
  ruleOfAlert,
} from './alert-rules.ts';
import { evaluatePromql, runPromqlInstantQuery } from './query.ts';
import type { PrometheusLabels, PrometheusSeries } from './series.ts';
import type { PrometheusResult, PrometheusSource } from './source.ts';

interface RuleAlertOptions {
  readonly source: PrometheusSource;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly past?: PastTime | undefined;
  readonly intervalMs?: number | undefined;
}

/** In an alert storm, critical alerts come first. */
const alertsMax = 500;
const expressionCharsMax = 2_000;
const chart = { steps: 60, stepMs: 30 * secondMs };
/** How many rules are charted in one poll; the others follow in the next. */
const chartsPerPoll = 10;
/** Prometheus's default lookback, after which it takes a series to be gone. */
const lookbackMs = 5 * minuteMs;

/** Adds the polling of the server's firing alerts to a collector. */
export function withRuleAlerts(collector: Collector, options: RuleAlertOptions): Collector {
  const { source, clock, timer, past, intervalMs = 15_000 } = options;
  let stop = (): void => {};
  return {
    ...collector,
    start(emit, report) {
      collector.start(emit, report);
      const stopping = new AbortController();
      const { signal } = stopping;
      const poller = new RuleAlertPoller(source, signal, (problem) => signal.aborted || report(problem));
      let polls = 0;
      const task = startRepeatingTask({ clock, timer, past, intervalMs }, async () => {
        // The inventories come first, so that an alert finds its entity.
        if (++polls === 1) return;
        const alerts = await poller.poll(clock.nowMs());
        if (alerts === null || signal.aborted) return;
        const observedAtMs = clock.nowMs();
        emit([{ kind: 'alerts', source: 'prometheus', observedAtMs, alerts, silences: [], areSymptoms: true }]);
      });
      stop = () => {
        stopping.abort();
        task.end();
      };
    },
    stop() {
      stop();
      collector.stop();
    },
  };
}

interface Firing {
  readonly labels: PrometheusLabels;
  readonly rule: AlertRule | undefined;
  alert: ExternalAlert;
  /** When the server last listed it. */
  listedAtMs: number;
  charts: number;
  chartDueAtMs: number;
}

type Evaluate = (query: string) => Promise<PrometheusResult<PrometheusSeries[]>>;

/** Reads the state of alerts from the series `ALERTS`, which unlike the rules API can also be read in the past. */
export class RuleAlertPoller {
  readonly #source: PrometheusSource;
  readonly #signal: AbortSignal;
  readonly #report: (problem: string) => void;
  readonly #firing = new Map<string, Firing>();

  constructor(source: PrometheusSource, signal: AbortSignal, report: (problem: string) => void) {
    this.#source = source;
    this.#signal = signal;
    this.#report = report;
  }

  /** The alerts that fire, and once those that have ended. Null if the server did not answer, which ends nothing. */
  async poll(nowMs: number): Promise<ExternalAlert[] | null> {
    const listed = await runPromqlInstantQuery(this.#source, { metric: 'ALERTS' }, this.#signal);
    if (!listed.ok) {
      this.#report(`cannot query its alerts: ${formatHttpFailure(listed)}`);
      return null;
    }
    const active = listed.found.map(({ labels }) => ({ ...identityOf(labels), state: labels.alertstate }));
    const started = active.filter(({ key, state }) => state === 'firing' && !this.#firing.has(key));
    await this.#add(started, nowMs);
    // An alert that is pending again has not recovered.
    const keys = new Set(active.map(({ key }) => key));
    const evaluate = this.#evaluator();
    const ended = new Set<Firing>();
    for (const [key, firing] of this.#firing) {
      if (keys.has(key)) firing.listedAtMs = nowMs;
      else if (await hasRecovered(firing, evaluate, nowMs)) ended.add(firing);
    }
    await this.#chart(ended, nowMs);
    return [...this.#firing].map(([key, firing]) => {
      if (!ended.has(firing)) return firing.alert;
      this.#firing.delete(key);
      return { ...firing.alert, endedAtMs: nowMs };
    });
  }

  async #add(started: readonly ReturnType<typeof identityOf>[], nowMs: number): Promise<void> {
    const { critical = [], warning = [] } = Object.groupBy(started, ({ labels }) => alertSeverityOf(labels));
    const added = [...critical, ...warning].slice(0, alertsMax - this.#firing.size);
    if (added.length === 0) return;
    const [rules, onsets] = await Promise.all([
      readAlertRules(this.#source, this.#signal),
      runPromqlInstantQuery(this.#source, { metric: 'ALERTS_FOR_STATE' }, this.#signal),
    ]);
    if (!rules.ok) this.#report(`cannot read its alert rules: ${formatHttpFailure(rules)}`);
    const activeSinceS = new Map(
      (onsets.ok ? onsets.found : []).map(({ labels, points }) => [identityOf(labels).key, points[0]?.value]),
    );
    for (const { key, labels } of added) {
      const rule = rules.ok ? ruleOfAlert(rules.found, labels) : undefined;
      const sinceMs = Math.max(0, Math.min(nowMs, (activeSinceS.get(key) ?? Infinity) * secondMs));
      const annotations = rule ? annotationsOf(rule, labels) : {};
      const sent = {
        labels,
        annotations,
        fingerprint: key,
        startsAt: new Date(sinceMs).toISOString(),
        generatorURL: '',
      };
      const alert: ExternalAlert = { ...toExternalAlert(sent, null), isUnrouted: true };
      this.#firing.set(key, { labels, rule, alert, listedAtMs: nowMs, charts: 0, chartDueAtMs: 0 });
    }
  }

  /** Each new chart is a journal record, so they get rarer while an alert lasts. */
  async #chart(ended: ReadonlySet<Firing>, nowMs: number): Promise<void> {
    const { steps, stepMs } = chart;
    const fromMs = nowMs - steps * stepMs;
    const seconds = (ms: number) => String(ms / secondMs);
    const evaluate = this.#evaluator({ start: seconds(fromMs), end: seconds(nowMs), step: seconds(stepMs) });
    const due = [...this.#firing.values()].filter(
      (firing) => firing.rule && (ended.has(firing) || !isWaiting(firing.chartDueAtMs, nowMs, dayMs)),
    );
    for (const alike of [...Map.groupBy(due, ({ rule }) => rule?.query).values()].slice(0, chartsPerPoll))
      for (const firing of alike) {
        const measured = await measurementOf(firing, evaluate, fromMs);
        if (measured !== null) firing.alert = { ...firing.alert, measured };
        firing.chartDueAtMs = nowMs + exponentialBackoffMs(minuteMs, firing.charts++, dayMs);
      }
  }

  /** Sends each query once, however many alerts its rule has. */
  #evaluator(range?: Record<string, string>): Evaluate {
    const answers = new Map<string, ReturnType<Evaluate>>();
    return (query) => {
      const answer = answers.get(query) ?? evaluatePromql(this.#source, query, this.#signal, range);
      answers.set(query, answer);
      return answer;
    };
  }
}

function identityOf({ __name__: _, alertstate: __, ...labels }: PrometheusLabels) {
  const sorted = JSON.stringify(Object.entries(labels).toSorted());
  return { labels, key: createHash('sha256').update(sorted).digest('hex').slice(0, 16) };
}

/** Null if the query failed. */
async function pointsOf({ rule, labels }: Firing, query: string, evaluate: Evaluate) {
  const result = await evaluate(query);
  if (!result.ok) return null;
  const own = result.found.filter((series) => rule && isSeriesOfAlert(rule, series.labels, labels));
  // Of several, the one with the most labels is the alert's.
  const [closest] = own.toSorted((a, b) => Object.keys(b.labels).length - Object.keys(a.labels).length);
  return closest?.points ?? [];
}

/**
 * A server also stops listing an alert when it restarts, and when the samples stop. So the expression must be false on
 * a value that is there, or else the series must be gone for good.
 */
async function hasRecovered(firing: Firing, evaluate: Evaluate, nowMs: number): Promise<boolean> {
  const { rule, listedAtMs } = firing;
  if (rule === undefined || Math.abs(nowMs - listedAtMs) >= lookbackMs) return true;
  if ((await pointsOf(firing, rule.query, evaluate))?.length !== 0) return false;
  const { query, threshold } = comparedValueOf(rule.query);
  return threshold === null || Boolean((await pointsOf(firing, query, evaluate))?.length);
}

/** If the query fails, an earlier chart is kept. */
async function measurementOf(firing: Firing, evaluate: Evaluate, fromMs: number): Promise<AlertMeasurement | null> {
  if (firing.rule === undefined) return null;
  const { query, threshold } = comparedValueOf(firing.rule.query);
  const points = await pointsOf(firing, query, evaluate);
  if (points === null && firing.alert.measured !== undefined) return null;
  const { steps, stepMs } = chart;
  const byStep = new Map(points?.map(({ atMs, value }) => [Math.round((atMs - fromMs) / stepMs), value]));
  const values = Array.from({ length: steps + 1 }, (_, step) => byStep.get(step) ?? null);
  return { expression: firing.rule.query.slice(0, expressionCharsMax), threshold, fromMs, stepMs, values };
}
