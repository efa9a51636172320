import { isLikelyToFail, sumOutcomes } from '../../agent/plan/ranking/priors.ts';
import type { FleetQueryResult, PlaybookExperience } from '../../model/cluster/fleet.ts';
import { currentLocale } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { type FleetReport, parseFleetReport, platformLimitsVersion } from './report.ts';

/** An agent counts as silent once its last report is this old, ms. This is longer than a failover takes. */
const silentAfterMs = 60_000;

interface FleetAgentView extends Partial<Pick<FleetReport, 'isEdge' | 'mode' | 'policy' | 'limits' | 'open'>> {
  readonly name: string;
  /**
   * The state that the agent reported: `ready`, `paused`, `stopped` or `blind` (no telemetry). It is `silent` if the
   * report is stale, and `unreadable` if it is invalid.
   */
  readonly state: string;
  /** Age of the agent's report. */
  readonly ageMs: number;
}

/** All agents that share a database, with those that need attention first. */
export interface FleetView {
  /** Why the last exchange with the database failed. */
  readonly problem: string | null;
  /** Hash of the current safety limits that apply to all agents in the fleet; null if there are none. */
  readonly limits: string | null;
  readonly agents: readonly FleetAgentView[];
  readonly incidents: readonly (Omit<FleetReport['incidents'][number], 'title'> & {
    readonly agent: string;
    readonly title: string;
  })[];
  /** Policy settings on which some agents differ from the majority. A null value means that the setting is not set. */
  readonly differences: readonly {
    readonly setting: string;
    readonly agents: readonly string[];
    readonly value: string | null;
    readonly usual: string | null;
  }[];
  readonly learned: readonly (PlaybookExperience & {
    readonly agents: readonly string[];
    readonly isDoubted: boolean;
  })[];
}

type NamedReport = FleetReport & { readonly agent: string };

/** @param sinceMs how long ago the database was read */
export function fleetView({ limits, words }: FleetQueryResult, sinceMs = 0, problem: string | null = null): FleetView {
  const read = words.map((stored) => ({
    name: escapeForDisplay(stored.agent),
    ageMs: stored.ageMs + sinceMs,
    report: parseFleetReport(stored),
  }));
  const reports = read.flatMap(({ name, report }) => (report === null ? [] : { ...report, agent: name }));
  const agents = read.map(({ name, ageMs, report }): FleetAgentView => {
    if (report === null) return { name, ageMs, state: 'unreadable' };
    const { settings, incidents, experience, ...fields } = report;
    return { name, ageMs, ...fields, state: ageMs > silentAfterMs ? 'silent' : fields.state };
  });
  return {
    problem: problem && escapeForDisplay(problem),
    limits: platformLimitsVersion(limits),
    agents: agents.sort(
      (a, b) => Number(a.state === 'ready') - Number(b.state === 'ready') || (b.open ?? 0) - (a.open ?? 0),
    ),
    incidents: reports
      .flatMap(({ agent, incidents }) => incidents.map((one) => ({ agent, ...one, title: one.title[currentLocale()] })))
      .sort((a, b) => a.severity - b.severity),
    differences: differencesOf(reports),
    learned: learnedBy(reports),
  };
}

function differencesOf(reports: readonly NamedReport[]): FleetView['differences'] {
  const policies = reports.map(({ agent, settings }) => ({ agent, says: new Map(settings) }));
  return [...new Set(policies.flatMap(({ says }) => [...says.keys()]))].flatMap((setting) => {
    const groups = Map.groupBy(policies, ({ says }) => says.get(setting) ?? null);
    const [most, ...others] = [...groups].sort(([, a], [, b]) => b.length - a.length);
    return others.map(([value, group]) => ({
      setting,
      agents: group.map(({ agent }) => agent),
      value,
      usual: most![0],
    }));
  });
}

function learnedBy(reports: readonly NamedReport[]): FleetView['learned'] {
  const all = reports.flatMap(({ agent, experience }) => experience.map((one) => ({ agent, ...one })));
  return [...Map.groupBy(all, ({ playbook, cause }) => `${playbook} ${cause}`).values()]
    .map((same) => {
      const { playbook, cause } = same[0]!;
      return {
        playbook,
        cause,
        ...sumOutcomes(same),
        agents: same.map(({ agent }) => agent),
        isDoubted: isLikelyToFail(same),
      };
    })
    .sort((a, b) => b.failed - a.failed || b.succeeded - a.succeeded);
}
