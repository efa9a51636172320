import { stringify } from 'yaml';
import type { AgentState } from '../../agent/agent-state.ts';
import { effectiveMode } from '../../agent/guard/guard.ts';
import { acknowledgementsOf } from '../../agent/knowledge/acknowledgements.ts';
import { actionHistory } from '../../agent/knowledge/action-history.ts';
import { openListedIncidents } from '../../agent/knowledge/incident-queries.ts';
import { incidentHeadline } from '../../agent/knowledge/incident-title.ts';
import { redactText } from '../../agent/knowledge/redact.ts';
import { isSourceSilent } from '../../agent/monitor/monitor.ts';
import { playbookOutcomeCounts } from '../../agent/plan/ranking/priors.ts';
import { expandedPolicyOf } from '../../agent/policy/expand-preset.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { type FleetReport, platformLimitsVersion, reportedIncidentsMax } from './report.ts';

/**
 * Builds the status report that this agent shares with the other agents. It has no timestamp, so they need to fetch it
 * again only when something changes.
 */
export function ownFleetReport(agent: AgentState, isEdge: boolean, nowMs: number): FleetReport {
  const { knowledge, guard } = agent;
  const open = openListedIncidents(knowledge);
  return {
    isEdge,
    state: stateOf(agent, nowMs),
    mode: effectiveMode(guard),
    policy: guard.policy.name,
    limits: platformLimitsVersion(guard.platformLimits),
    settings: settingsOf(guard.policy.text),
    open: open.length,
    incidents: open.slice(0, reportedIncidentsMax).map((incident) => {
      const { id, severity, state, waitsFor, decisionIds } = incident;
      const about = waitsFor ? [waitsFor, id] : [id];
      const acknowledgement = about.flatMap((one) => acknowledgementsOf(knowledge, one)).at(-1);
      // An incident stays open briefly after a successful remediation; report it as `verifying` during that time.
      const outcome = knowledge.decisions.get(decisionIds.at(-1)!)?.outcome;
      const isSettling = state === 'open' && outcome?.result === 'succeeded' && nowMs - outcome.atMs < 60_000;
      const renderTitle = () => redactText(renderStatement(incidentHeadline(knowledge, incident)));
      return {
        id,
        severity,
        state: isSettling ? 'verifying' : state,
        title: { en: inLanguage('en', renderTitle), ko: inLanguage('ko', renderTitle) },
        owner: acknowledgement?.handsBack === false ? acknowledgement.by : null,
        called: [...new Set(about.flatMap((one) => knowledge.calls.get(one) ?? []).flatMap(({ to }) => to))],
      };
    }),
    experience: playbookOutcomeCounts(actionHistory(knowledge, nowMs)),
  };
}

function stateOf({ guard, knowledge, monitor }: AgentState, nowMs: number): string {
  if (guard.stop !== null) return 'stopped';
  if (knowledge.paused !== null) return 'paused';
  const hasData = monitor.rawParts.keys().some((source) => !isSourceSilent(monitor, source, nowMs));
  return hasData ? 'ready' : 'blind';
}

/** Flattens a policy's text to key-value pairs, with keys such as `limits.storm.atLeast` and `rules.cordon.effect`. */
function settingsOf(policy: string): [string, string][] {
  const { mode, timezone, limits, approval, capacity, overrides, modelMayChoose, windows, rules } =
    expandedPolicyOf(policy);
  const flat = (map: object, prefix: string): [string, string][] =>
    Object.entries(map).flatMap(([key, value]): [string, string][] => {
      if (value === undefined || key === 'why') return [];
      if (value?.constructor === Object) return flat(value, `${prefix}${key}.`);
      return [[prefix + key, redactText(stringify(value, { collectionStyle: 'flow', lineWidth: 0 }).trim())]];
    });
  const byId = Object.fromEntries(rules.map(({ id, ...rule }: { id: string }) => [id, rule]));
  return flat({ mode, timezone, limits, approval, capacity, overrides, modelMayChoose, windows, rules: byId }, '');
}
