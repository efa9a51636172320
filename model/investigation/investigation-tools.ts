import { phrase } from '../messages/language.ts';

/** The parameters that investigation tools accept. All are optional. */
export const investigationToolParameters = {
  entity: 'an id such as worker-3 or queue/orders, or a pod name',
  incident: 'an id such as INC-0042',
  search: phrase('only results that contain one of these words'),
  minutes: phrase('how far back; default 60'),
  namespace: phrase('only this namespace'),
  kind: 'such as Service',
  object: 'KIND/NAMESPACE/NAME, or Node/NAME',
  query: 'PromQL, such as sum by (job) (rate(http_requests_total[5m]))',
  load: 'a multiple of the load, such as 2',
} as const;

export interface InvestigationTool {
  readonly means: string;
  readonly takes: readonly (keyof typeof investigationToolParameters)[];
  /**
   * The tool's results quote logs or text that users wrote. Reading them needs extra permission, and their content
   * counts as unverified.
   */
  readonly quotes?: true;
  /** Only for a caller with `mayInspect`. */
  readonly inspects?: true;
  /** A model is offered it only if the configuration turns it on. */
  readonly isOptIn?: true;
}

const look = { takes: ['entity', 'search'], quotes: true, inspects: true, isOptIn: true } as const;

const table = {
  incidents: {
    means: phrase('Incidents around an entity, or all: cause, since when, evidence'),
    takes: ['entity', 'incident', 'namespace'],
  },
  anomalies: {
    means: phrase('Current anomalies, compared with the baseline and with peers'),
    takes: ['entity', 'search', 'namespace'],
  },
  series: {
    means: phrase('Metrics of an entity: latest, earliest, minimum and maximum value'),
    takes: ['entity', 'search', 'minutes'],
  },
  inventory: {
    means: phrase('Inventory and state: an entity with its members, or the cluster'),
    takes: ['entity', 'search', 'namespace'],
  },
  map: { means: phrase('What stops or degrades with an entity, and what it depends on'), takes: ['entity'] },
  events: {
    means: phrase('Engine events: starts, exits, elections, rollouts'),
    takes: ['entity', 'search', 'minutes', 'namespace'],
  },
  logs: {
    means: phrase('Recent logs of an entity, similar lines counted; search shows each match'),
    takes: ['entity', 'search'],
    quotes: true,
  },
  traces: { means: phrase('Service calls: rate, latency and errors'), takes: ['entity'] },
  journal: {
    means: phrase('Plans, verdicts, actions and their outcomes'),
    takes: ['entity', 'incident', 'search', 'namespace'],
  },
  forecasts: { means: phrase('Forecast limit breaches and predicted failures'), takes: ['entity'] },
  changes: {
    means: phrase('Deploys, configuration and other changes, recent or before an incident'),
    takes: ['entity', 'incident', 'minutes', 'search', 'namespace'],
  },
  similar: {
    means: phrase('Earlier incidents with a similar cause, signals and location: actions and outcome'),
    takes: ['incident'],
  },
  playbooks: {
    means: phrase('Available playbooks, for the causes of an incident or all'),
    takes: ['incident', 'search'],
  },
  runbooks: {
    means: phrase('Sections of the team’s own runbooks, the best fit first'),
    takes: ['search'],
    quotes: true,
  },
  engine: {
    means: phrase('Details of an entity, queried from its engines'),
    takes: ['entity', 'search'],
    quotes: true,
  },
  objects: {
    means: phrase('Lists objects such as Deployments, Services, ConfigMaps and pods'),
    takes: ['kind', 'namespace', 'search'],
    quotes: true,
  },
  object: {
    means: phrase('One object: its events, redacted spec and status'),
    takes: ['object', 'entity', 'namespace', 'search'],
    quotes: true,
  },
  file: {
    means: phrase('The files in a ConfigMap, as numbered lines without comments'),
    takes: ['object', 'namespace', 'search'],
    quotes: true,
    inspects: true,
  },
  log_search: {
    means: phrase('Searches logs over a period, previous runs too: when each kind of line began and ended'),
    takes: ['entity', 'search', 'minutes'],
    quotes: true,
    inspects: true,
  },
  settings: {
    means: phrase('Image, command, redacted variables, limits and mounts of a container'),
    takes: ['entity', 'search'],
    quotes: true,
    inspects: true,
  },
  dependencies: {
    means: phrase('What an entity calls, directly or not, and what calls it, with their health'),
    takes: ['entity'],
    inspects: true,
  },
  metrics: {
    means: phrase('Names of the metrics in Prometheus'),
    takes: ['search', 'namespace'],
    quotes: true,
    inspects: true,
  },
  promql: {
    means: phrase('Evaluates a query in Prometheus over a period; a bare metric name shows its labels'),
    takes: ['query', 'minutes', 'namespace'],
    quotes: true,
    inspects: true,
  },
  what_if: {
    means: phrase('Simulates another load, or else the loss of an entity or of each node'),
    takes: ['entity', 'load'],
    inspects: true,
  },
  sessions: { ...look, means: phrase('Sessions of PostgreSQL, MySQL or Redis by client, and who holds a lock') },
  processes: { ...look, means: phrase('Whether each process in a container is stopped, blocked or busy') },
  connections: { ...look, means: phrase('TCP connections of a container, by peer') },
  space: { ...look, means: phrase('Free space of the file systems in a container') },
  growth: { ...look, means: phrase('What fills the volumes of a container, and which files are growing') },
  reach: { ...look, means: phrase('Tries DNS and TCP from a container to each address in its settings') },
  log_store: {
    ...look,
    takes: ['query', 'search'],
    means: phrase(
      'The team’s log store. No query lists its tools, TOOL shows the arguments, and TOOL with a JSON object calls it',
    ),
  },
} as const satisfies Readonly<Record<string, InvestigationTool>>;

export type ToolName = keyof typeof table;
/** The investigator's read-only tools. The LLM, `--help` and the reference all use these descriptions. */
export const investigationTools: Readonly<Record<ToolName, InvestigationTool>> = table;
export const investigationToolNames = Object.keys(table) as readonly ToolName[];
/** The configured model is offered these only with `llm.investigate`. */
export const isObjectTool = (tool: ToolName): boolean => tool === 'object' || tool === 'objects' || tool === 'file';

/** The brief sums up what these show, so their names say enough beside one. */
export const toolsInBrief: readonly ToolName[] = [
  ...(['incidents', 'anomalies', 'series', 'inventory', 'map', 'events', 'traces', 'journal', 'forecasts'] as const),
  ...(['changes', 'similar', 'playbooks', 'runbooks', 'settings', 'dependencies'] as const),
  ...(['processes', 'connections', 'space', 'growth'] as const),
];

/** The tools that a model is offered. `mayInspect` needs `llm.investigate: always` or `scan --explain`. */
export function toolsForModel(
  access: { readonly isDetailed: boolean; readonly mayInspect: boolean },
  optedIn: readonly ToolName[] = [],
): ToolName[] {
  return investigationToolNames
    .filter((tool) => !investigationTools[tool].isOptIn || optedIn.includes(tool))
    .filter(
      (tool) => (access.isDetailed || !isObjectTool(tool)) && (access.mayInspect || !investigationTools[tool].inspects),
    );
}
