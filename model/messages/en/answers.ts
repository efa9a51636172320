import { type ActionSpec, actionDoneText } from '../../actions.ts';
import { causeTitle } from '../../incidents/cause-title.ts';
import { confidenceLevelText } from '../../incidents/confidence-level.ts';
import type { CitedSentence, InvestigationAnswer, SentenceRejection } from '../../investigation/investigation.ts';
import type { Signal } from '../../signal.ts';
import { countedText, durationText, formatTimeOfDay } from '../../text.ts';
import { phrase, t, term } from '../language.ts';
import { renderStatement } from '../render-statement.ts';

/** The texts of the investigator's answers. */
export const investigatorTexts = {
  /** Translates a code, such as the state of an instance, node or decision, into a display term. */
  term: (code: string) =>
    code.startsWith('would-') ? t`not run, as the agent only observes` : term(code, code.replaceAll('-', ' ')),
  cause: causeTitle,
  signal: ({ entity, explanation }: Signal) => `${entity.id}: ${renderStatement(explanation)}`,
  done: (spec: ActionSpec) => actionDoneText(spec, spec.target.id),

  ongoing: (cause: string, forMs: number) => t`${cause}; it has lasted ${durationText(forMs)}.`,
  resolved: (cause: string, agoMs: number) => t`${cause}; it was resolved ${durationText(agoMs)} ago.`,
  unexplained: (name: string) => t`Something is wrong with ${name}, and the cause is uncertain`,
  onlyNear: (name: string) => t`No anomaly on ${name} itself. Nearby: `,
  noOpenIncident: (name: string | null, elsewhere: number) =>
    `${name === null ? t`No incident is open` : t`No incident is open around ${name}`}${elsewhere === 0 ? '' : t`; elsewhere: ${elsewhere}`}.`,
  notYetIncident: (object: string, cause: string) => t`${object}: ${cause}; no incident is open for it yet.`,
  errorsQuoted: () => t`Its logs or events show errors.`,
  notReporting: () => t`The cluster is not reporting; this is the last known state. `,
  unknown: (name: string, nearest: string | null) =>
    nearest === null ? t`No entity is named ${name}.` : t`No entity is named ${name}; did you mean ${nearest}?`,
  ambiguous: (names: string) => t`Which one do you mean: ${names}?`,
  needsEntity: () => t`Which entity? Name one; homeostat map lists them.`,
  nothingIn: (heading: string) => t`${heading}: nothing is on record.`,
  noRecordOf: (tools: readonly string[]) =>
    t`The journal has ${tools.map((tool) => (tool === 'changes' ? t`no change before it` : t`no earlier incident like it`)).join(t` and `)}`,
  found: (heading: string, count: number) => t`${heading}: ${count} found.`,
  withheld: () =>
    t`Logs, runbooks and engine details need the operator role in chat, or a token with the scope logs; a team's data needs membership of that team.`,
  privateReply: () => t`Only visible to you: others here may lack access`,

  incident: (cause: string, severity: number, sinceMs: number, endMs: number | null) =>
    t`${cause}: severity ${severity}, ${endMs === null ? t`since ${formatTimeOfDay(sinceMs)}` : t`${formatTimeOfDay(sinceMs)} to ${formatTimeOfDay(endMs)}`} UTC`,
  against: (text: string) => t`against it: ${text}`,
  /** Shown as a plain score, because only calibrated probabilities are shown as percentages. */
  confidence: confidenceLevelText,
  rival: (cause: string, confidence: number) => t`also possible: ${cause} (${confidenceLevelText(confidence)})`,
  decision: (action: string, state: string, rule: string | null) =>
    `${action}: ${state}${rule === null ? '' : t`, by the rule ${rule}`}`,
  similar: (cause: string, agoMs: number, alike: readonly string[], done: readonly string[], durationMs: number) =>
    t`${cause}, ${durationText(agoMs)} earlier (same ${alike.join(', ')}). ${done.join('; ') || t`Nothing was done`}; resolved after ${durationText(durationMs)}`,
  stops: (name: string, others: string) => t`without ${name} these stop: ${others}`,
  weakens: (name: string, others: string) => t`without ${name} these are degraded: ${others}`,
  dependsOn: (name: string, others: string) => t`${name} depends on ${others}`,
  quorum: (name: string, group: string, keeps: boolean) =>
    keeps ? t`without ${name}, ${group} keeps its quorum` : t`without ${name}, ${group} loses its quorum`,
  members: (name: string, healthy: number, all: number) => t`${name}: ${healthy} of ${all} are ready`,
  series: (name: string, it: { now: string; first: string; low: string; high: string }, overMs: number) =>
    t`${name}: last ${it.now}, ${it.first} ${durationText(overMs)} ago; between ${it.low} and ${it.high}`,

  approve: (action: string) => t`Approve or deny the pending plan: ${action}`,
  reviewDenied: (action: string) => t`Review the plan that was denied: ${action}`,
  lift: () => t`See what blocks the remediation, and override it`,
  acknowledge: () => t`Acknowledge the incident`,
  describe: (name: string) => t`See what the engine reports for ${name}`,
  writeReport: () => t`Write an incident report`,
  drill: (playbook: string) => t`The model proposes ${playbook}; see it on a simulated cluster`,
  seeSources: () => t`Find out why the cluster is not reporting`,

  toolRunning: (what: string) => t`looking at ${what}`,
  toolsUsed: (tools: string) => t`looked at: ${tools}`,
  timelinePrompt: (id: string) => t`Why did ${id} happen? Give a timeline for a reader who has no context.`,
  unverified: () => t`unverified`,
  modelCause: (cause: string) => t`The model disagrees: ${cause}`,
  modelSuggestion: (what: string) => t`${what} (according to the model)`,
  modelFailed: (code: string) => t`The model added nothing (${code}); this is the rule-based answer`,
  dropped: (count: number, flaws: string) => t`dropped ${countedText(count, 'statement')} from the model: ${flaws}`,
  flaws: {
    'no-record': phrase('no record'),
    'value-not-in-record': phrase('a number or name that is not in the cited record'),
    'link-or-order': phrase('a link or an instruction'),
    'not-a-valid-choice': phrase('no valid choice'),
    'refers-to-dropped': phrase('a reference to a dropped statement'),
  } satisfies Record<SentenceRejection, string>,
  sure: {
    sure: phrase('Sure'),
    likely: phrase('Likely'),
    unsure: phrase('Not sure'),
    disputed: phrase('Rules and model disagree'),
  } satisfies Record<InvestigationAnswer['sure'], string>,
  wouldSettle: (what: string) => t`To confirm, check ${what}`,
  headings: {
    incidents: phrase('What is wrong'),
    anomalies: phrase('Anomalies'),
    series: phrase('Measured'),
    inventory: phrase('State'),
    map: phrase('Dependencies in both directions'),
    events: phrase('Events'),
    logs: phrase('Recent logs'),
    traces: phrase('Calls'),
    journal: phrase('Plans'),
    forecasts: phrase('Forecasts'),
    changes: phrase('Changed before'),
    similar: phrase('Last time'),
    playbooks: phrase('Playbooks'),
    runbooks: phrase('Runbook'),
    engine: phrase('Engine details'),
    objects: phrase('Listed objects'),
    object: phrase('Spec and status'),
    file: phrase('Lines of the file'),
    log_store: phrase('Found in the logs'),
    log_search: phrase('Found in the logs'),
    settings: phrase('Container settings'),
    sessions: phrase('Inside the container'),
    processes: phrase('Inside the container'),
    connections: phrase('Inside the container'),
    space: phrase('Inside the container'),
    growth: phrase('Inside the container'),
    reach: phrase('Inside the container'),
    what_if: phrase('Simulated'),
    dependencies: phrase('Calls and callers'),
    metrics: phrase('Metric names'),
    promql: phrase('Query result'),
    model: phrase('The model adds'),
    sure: phrase('Confidence'),
    next: phrase('What you can do'),
  } satisfies Record<CitedSentence['from'] | 'sure' | 'next', string>,
};
