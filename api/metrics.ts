import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { isCustomActionName } from '../model/actions/custom-action.ts';
import { actionCatalogue } from '../model/actions.ts';
import type { Incident } from '../model/incident.ts';
import type { Outcome } from '../model/outcome.ts';
import type { Approval } from '../model/plans/approval.ts';
import type { JournalRow } from '../model/record.ts';
import { wellKnownMetric } from '../model/telemetry/metrics.ts';
import { agentModes, type Verdict } from '../model/verdict.ts';
import {
  type AgentApi,
  type AgentResourceUsage,
  isRequestIncident,
  listedIncidents,
  runsInWaves,
} from '../views/agent-api.ts';
import type { InvestigationTranscript } from '../views/answers/investigator.ts';
import { createClusterGauges } from './cluster-metrics.ts';
import { createNodeGroupGauges } from './node-metrics.ts';
import { createPatchGauges } from './patch-metrics.ts';
import { collectProcessMetrics } from './process-metrics.ts';
import { version } from './version.ts';

/** Histogram buckets for the time that verifying a plan's result takes, in seconds. */
const verifyBucketsSeconds = [5, 10, 30, 60, 120, 300, 600, 1_800];
const waitBucketsSeconds = [10, 30, 60, 300, 600, 1_800, 3_600];
const severities = ['1', '2', '3', '4'];

/**
 * The agent's own Prometheus metrics. Label values come from fixed lists (effects, action names, modes, configured
 * collectors), never from telemetry. This keeps label cardinality bounded.
 */
export interface AgentMetrics {
  /** Updates the counters for one journalled row. */
  readonly count: (row: JournalRow) => void;
  readonly countQuestion: (transcript: InvestigationTranscript) => void;
  /** Renders all metrics in the Prometheus text format. */
  readonly text: () => Promise<string>;
  readonly contentType: string;
}

export function createAgentMetrics(agent: AgentApi): AgentMetrics {
  const registry = new Registry();
  collectProcessMetrics(registry);
  const countRow = createCounters(registry, agent);
  const setGauges = createGauges(registry, agent);
  const setClusterGauges = createClusterGauges(registry, agent);
  const setNodeGroupGauges = createNodeGroupGauges(registry, agent);
  const setPatchGauges = createPatchGauges(registry, agent);
  return {
    count: countRow,
    countQuestion: createQuestionCounters(registry),
    contentType: registry.contentType,
    text() {
      setGauges();
      setClusterGauges();
      setPatchGauges();
      setNodeGroupGauges();
      return registry.metrics();
    },
  };
}

function createCounters(registry: Registry, agent: AgentApi): (row: JournalRow) => void {
  const registers = [registry];
  const decisions = new Counter({
    name: 'homeostat_decisions_total',
    help: 'Verdicts of the guard',
    labelNames: ['effect', 'action'],
    registers,
  });
  const actions = new Counter({
    name: 'homeostat_actions_total',
    help: 'Actions, by result',
    labelNames: ['action', 'result'],
    registers,
  });
  const verify = new Histogram({
    name: 'homeostat_verify_duration_seconds',
    help: 'Time from the last action of a plan to its verified outcome',
    buckets: verifyBucketsSeconds,
    registers,
  });
  const wait = new Histogram({
    name: 'homeostat_approval_wait_seconds',
    help: 'Time from an approval request until it is answered or closed',
    buckets: waitBucketsSeconds,
    registers,
  });
  const incidents = new Counter({
    name: 'homeostat_incidents_total',
    help: 'Incidents opened',
    labelNames: ['severity'],
    registers,
  });
  // Initialize the series to 0, since Prometheus sees no increase in a series' first sample.
  for (const severity of severities) incidents.inc({ severity }, 0);
  for (const action of Object.keys(actionCatalogue))
    for (const result of ['succeeded', 'failed']) actions.inc({ action, result }, 0);

  const countVerdict = (verdict: Verdict) => {
    const steps = agent.knowledge().decisions.get(verdict.decisionId)?.plan.steps ?? [];
    for (const name of new Set(steps.map((step) => step.action.name))) {
      if (name in actionCatalogue || isCustomActionName(name)) decisions.inc({ effect: verdict.effect, action: name });
    }
  };
  const countOutcome = (outcome: Outcome) => {
    const done = [...(agent.knowledge().decisions.get(outcome.decisionId)?.actions.values() ?? [])];
    for (const action of done) actions.inc({ action: action.spec.name, result: outcome.result });
    const lastAtMs = Math.max(...done.filter((action) => action.purpose === 'apply').map((action) => action.atMs));
    if (Number.isFinite(lastAtMs)) verify.observe((outcome.atMs - lastAtMs) / 1_000);
  };
  const countApproval = (approval: Approval) => {
    if (approval.state !== 'requested') wait.observe((approval.atMs - approval.requestedAtMs) / 1_000);
  };
  // A storm is dated from its first fault, so its first record may come later than that.
  const stormIds = new Set<string>();
  const isNew = ({ id, atMs, openedAtMs, resolvedAtMs, storm, stormId }: Incident) => {
    if (storm === undefined) return atMs === openedAtMs && stormId === undefined;
    if (resolvedAtMs !== null) stormIds.delete(id);
    return resolvedAtMs === null && !stormIds.has(id) && Boolean(stormIds.add(id));
  };
  return ({ record }) => {
    if (record.type === 'verdict') countVerdict(record);
    else if (record.type === 'outcome') countOutcome(record);
    else if (record.type === 'approval') countApproval(record);
    else if (record.type === 'incident' && isNew(record)) {
      incidents.inc({ severity: String(record.severity) });
    }
  };
}

function createQuestionCounters(registry: Registry): AgentMetrics['countQuestion'] {
  const counter = (name: string, help: string, labelNames: string[] = []) =>
    new Counter({ name: `homeostat_${name}_total`, help, labelNames, registers: [registry] });
  const questions = counter('questions', 'Investigations, by how the language model took part', ['model']);
  const tokens = counter('question_tokens', 'Language model tokens used by investigations', ['type']);
  const cost = counter('question_cost', 'Cost of investigations, in the currency of llm.ask.price');
  return ({ answer, steps }) => {
    questions.inc({ model: answer.model === null ? 'none' : answer.model.problem === null ? 'answered' : 'failed' });
    cost.inc(answer.cost);
    for (const { inputTokens, outputTokens } of steps) {
      tokens.inc({ type: 'input' }, inputTokens);
      tokens.inc({ type: 'output' }, outputTokens);
    }
  };
}

function createGauges(registry: Registry, agent: AgentApi): () => void {
  const registers = [registry];
  const gauge = (name: string, help: string, labelNames: string[] = []) =>
    new Gauge({ name: `homeostat_${name}`, help, labelNames, registers });
  const dataAge = gauge('data_age_seconds', 'Age of the newest data of a collector', ['source']);
  const refused = gauge('refused', 'Samples and log lines dropped since the agent started', ['source', 'reason']);
  const mode = gauge('mode', '1 for the mode in force', ['mode']);
  const policy = gauge('policy_info', '1 for the policy in force', ['version']);
  const forecastError = gauge('forecast_error_ratio', 'Largest past error of the forecasts of a metric', ['metric']);
  const flags = gauge('flag', '1 while the status flag is set', ['flag']);
  const open = gauge('open_incidents', 'Incidents that are not resolved', ['severity']);
  const waiting = gauge('waiting_approvals', 'Pending approval requests');
  const ownUse = gauge('own_use', 'Resource use of the agent: memory in bytes, CPU in cores, API calls per minute', [
    'resource',
  ]);
  const ownLimit = gauge('own_limit', 'Resource limits of the agent (ownLimits)', ['resource']);
  gauge('build_info', '1 for the running version', ['version']).set({ version }, 1);
  return () => {
    const status = agent.status();
    for (const perScrape of [dataAge, policy, forecastError, open]) perScrape.reset();
    for (const [source, ageMs] of Object.entries(status.dataAgeMs)) {
      if (ageMs !== null) dataAge.set({ source }, ageMs / 1_000);
    }
    for (const [source, counts] of Object.entries(status.refused)) {
      for (const [reason, count] of Object.entries(counts)) refused.set({ source, reason }, count);
    }
    for (const name of agentModes) mode.set({ mode: name }, status.mode === name ? 1 : 0);
    policy.set({ version: status.policyHash.slice(0, 12) }, 1);
    flags.set({ flag: 'ready' }, Number(status.ready));
    flags.set({ flag: 'lease-held' }, Number(status.holdsLease));
    flags.set({ flag: 'paused' }, Number(status.paused !== null));
    flags.set({ flag: 'stop' }, Number(status.stop !== null));
    flags.set({ flag: 'policy-refused' }, Number(status.policyProblem !== null));
    setOwnUse(status.own, ownUse, ownLimit);
    setFromKnowledge(agent, { forecastError, open, waiting });
  };
}

function setOwnUse(own: AgentResourceUsage | null, use: Gauge, limit: Gauge): void {
  if (own === null) return;
  use.set({ resource: 'memory' }, own.memoryBytes);
  use.set({ resource: 'cpu' }, own.cpuRatio);
  use.set({ resource: 'calls' }, own.callsPerMinute);
  limit.set({ resource: 'memory' }, own.memoryBytesMax);
  limit.set({ resource: 'cpu' }, own.cpuRatioMax);
  limit.set({ resource: 'calls' }, own.callsPerMinuteMax);
}

interface KnowledgeGauges {
  readonly forecastError: Gauge;
  readonly open: Gauge;
  readonly waiting: Gauge;
}

function setFromKnowledge(agent: AgentApi, { forecastError, open, waiting }: KnowledgeGauges): void {
  const knowledge = agent.knowledge();
  for (const severity of severities) open.set({ severity }, 0);
  for (const incident of listedIncidents(knowledge)) {
    if (isRequestIncident(incident)) continue;
    if (incident.resolvedAtMs === null) open.inc({ severity: String(incident.severity) });
  }
  const asking = [...knowledge.decisions.values()].filter(({ approval }) => approval?.state === 'requested');
  waiting.set(asking.filter(({ plan }) => !runsInWaves(knowledge, plan)).length);
  const worst = new Map<string, number>();
  for (const { metric, pastErrorRatio } of knowledge.forecasts.values()) {
    const label = wellKnownMetric(metric) === undefined ? 'other' : metric;
    if (pastErrorRatio !== null) worst.set(label, Math.max(worst.get(label) ?? 0, pastErrorRatio));
  }
  for (const [metric, ratio] of worst) forecastError.set({ metric }, ratio);
}
