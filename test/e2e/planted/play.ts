import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { readApiTokenFile } from '../../../api/tokens.ts';
import { investigationToolNames } from '../../../model/investigation/investigation-tools.ts';
import { completion, contentsOf, serveModel, toolCall } from '../../fixtures/models/model-server.ts';
import { type AgentProcess, createSite, startAgent } from '../fixture/agent.ts';
import { homeostatIn } from '../fixture/approving-owner.ts';
import { until } from '../fixture/until.ts';
import { markOf, messagesAt, type Place, places, valuesAt } from './places.ts';
import { revealsValue } from './values.ts';

/** An application with planted values, which runs and is healthy. */
export interface PlantedApplication {
  readonly integration: object;
  /** The workload that the next release breaks, and the one that crashes. */
  readonly workloads: { readonly app: string; readonly worker: string };
  /** The engine's objects that the model asks for. */
  readonly objects: readonly string[];
  /** Makes `init --discover` read only this application. */
  readonly initFlags: readonly string[];
  /** Releases a version with further planted settings that fails its health check, and starts the worker. */
  breakIt(): Promise<void>;
}

/** Everything that left the agent or was stored, by where it was found. */
type Outputs = Map<string, string>;

const toolCallsFor = ({ workloads, objects }: PlantedApplication) => [
  ...['logs', 'settings', 'engine', 'changes', 'log_search'].flatMap((tool) =>
    Object.values(workloads).map((entity) => ({ tool, entity })),
  ),
  ...objects.flatMap((object) => ['object', 'file'].map((tool) => ({ tool, object }))),
];

/** A model that always calls the tools that quote the application. */
function serveCuriousModel(app: PlantedApplication) {
  const calls = toolCallsFor(app);
  let next = 0;
  return serveModel((request) => {
    if (request.body.tools && contentsOf(request, 'tool').length < 4) {
      const tool_calls = [toolCall(calls[next % calls.length]!, { id: `call_${next++}` })];
      return completion(request, { content: null, tool_calls }, 'tool_calls');
    }
    const reply = { harmed: true, cause: 'It is not clear.', choices: [] };
    return completion(request, { content: JSON.stringify(reply) });
  });
}

function apiOf({ config, stateDir }: AgentProcess) {
  const read = readApiTokenFile(stateDir);
  const origin = `http://127.0.0.1:${parse(readFileSync(config, 'utf8')).api.port}`;
  const headers = { authorization: `Bearer ${read.ok && read.tokens[0]?.secret}`, 'content-type': 'application/json' };
  return async (path: string, body?: object): Promise<string> => {
    const request = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) };
    const { response, text } = await until(`${path} is within the rate limit`, 90_000, async () => {
      const answer = await fetch(origin + path, request);
      const said = await answer.text();
      return answer.status !== 429 && { response: answer, text: said };
    });
    if (body) expect.soft(response.ok, `${path}: ${text}`).toBe(true);
    return text;
  };
}
type Api = ReturnType<typeof apiOf>;

async function push(api: Api, workload: string): Promise<void> {
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: workload } }] };
  const timeUnixNano = `${Date.now()}000000`;
  const logRecords = messagesAt('otlp').map((stringValue) => ({
    timeUnixNano,
    severityNumber: 17,
    body: { stringValue },
  }));
  await api('/v1/otlp/v1/logs', { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] });
  const alerts = messagesAt('alert').map((text, index) => ({
    status: 'firing',
    fingerprint: `${index}`,
    labels: { alertname: `Planted${index}`, severity: 'warning', service: workload, detail: text },
    annotations: { summary: text, description: text },
    startsAt: new Date().toISOString(),
    endsAt: '0001-01-01T00:00:00Z',
  }));
  await api('/v1/hooks/alertmanager', { version: '4', groupKey: 'planted', status: 'firing', alerts });
  for (const text of messagesAt('change'))
    await api('/v1/hooks/changes', { what: text.slice(0, 500), kind: 'flag', ...(text.length <= 200 && { to: text }) });
}

async function runOwnAction(agent: AgentProcess, workload: string, outputs: Outputs): Promise<void> {
  const home = join(agent.config, '..');
  const proposed = await homeostatIn(home, 'plan', 'propose', '--step', `custom.print:${workload}`);
  const isOwn = (decisionId: string) =>
    agent
      .records('plan')
      .some((plan) => plan.decisionId === decisionId && JSON.stringify(plan.steps).includes('custom.print'));
  const { id, planHash } = await until(
    'the action is offered',
    60_000,
    () => agent.records('approval').find((one) => isOwn(one.id)) ?? null,
    () => proposed,
  );
  const approved = await homeostatIn(home, 'approve', id, '--confirm', id, '--plan', planHash);
  outputs.set('approve', proposed + approved);
  await agent.untilRecord('action', 60_000, (one) => one.decisionId === id && JSON.stringify(one).includes('planted_'));
  // A fault during its verification would be paged as its failure, without any text of the application.
  await agent.untilRecord('outcome', 180_000, (one) => one.decisionId === id);
}

async function readApi(api: Api, agent: AgentProcess, app: PlantedApplication, outputs: Outputs): Promise<void> {
  const { instances } = JSON.parse(await api('/v1/inventory')) as { instances: { id: string; workloadId: string }[] };
  const workloads = Object.values(app.workloads);
  const entities = [
    ...workloads,
    ...instances.filter(({ workloadId }) => workloads.includes(workloadId)).map(({ id }) => id),
  ];
  const incidentIds = [...new Set(agent.records('incident').map(({ id }) => id))];
  const { paths } = JSON.parse(await api('/openapi.json')) as { paths: Record<string, { get?: object }> };
  const look = (query: Record<string, string>) => `/v1/look?${new URLSearchParams(query)}`;
  const reads = [
    // The stream of events never ends, and repeats the journal.
    ...Object.keys(paths).filter((path) => paths[path]?.get && !/\{|events|mcp/.test(path)),
    ...['/', '/stories', '/audit', '/entities'],
    ...incidentIds.flatMap((id) => [
      `/stories/${id}`,
      ...['', '/brief', '/moves'].map((part) => `/v1/incidents/${id}${part}`),
    ]),
    ...[...new Set(agent.records('plan').map(({ decisionId }) => decisionId))].flatMap((id) => [
      `/v1/decisions/${id}`,
      `/plans/${id}`,
    ]),
    ...entities.flatMap((entity) =>
      ['/v1/entity', '/v1/describe', '/v1/logs', '/entity'].map((path) => `${path}?entity=${entity}`),
    ),
    ...investigationToolNames.flatMap((tool) => workloads.map((entity) => look({ tool, entity }))),
    ...toolCallsFor(app).map((call) => look({ ...call, search: 'planted' })),
    look({ tool: 'runbooks', search: 'planted' }),
  ];
  for (const path of reads) outputs.set(`GET ${path}`, await api(path));
  for (const id of incidentIds) {
    const { content = '' } = JSON.parse(await api(`/v1/incidents/${id}/recording`));
    if (content !== '') outputs.set(`export of ${id}`, gunzipSync(Buffer.from(content, 'base64')).toString());
  }
}

function readFolder(folder: string, outputs: Outputs): void {
  for (const file of readdirSync(folder, { recursive: true, withFileTypes: true }))
    if (file.isFile()) outputs.set(`file ${file.name}`, readFileSync(join(file.parentPath, file.name), 'utf8'));
}

/** Plays the incidents with a model and a pager, and returns all that the agent sent, showed and stored. */
export async function playPlantedIncidents(app: PlantedApplication): Promise<Outputs> {
  const [model, pager] = [await serveCuriousModel(app), await serveModel(() => ({ body: {} }))];
  const site = await createSite(
    { id: 'planted', subnet: '', container: String },
    (policy) =>
      Object.assign(policy, {
        people: { oncall: { users: ['token:local'], role: 'admin' } },
        approval: { ownRequest: true },
        rules: [{ id: 'all', effect: 'ask', actions: ['*', 'custom.print'], why: 'A person decides.' }],
      }),
    (config, stateDir) => {
      const runbooks = join(stateDir, '../runbooks');
      mkdirSync(runbooks);
      const sections = messagesAt('runbook').map((text) => `# If ${app.workloads.app} fails\n\n${text}\n`);
      writeFileSync(join(runbooks, 'app.md'), sections.join('\n'));
      const print = { name: 'print', workload: app.workloads.app, exec: ['cat', '/data/output'], effects: [] };
      const llm = { baseUrl: model.baseUrl, model: 'mock', investigate: 'always', plans: true };
      const notify = { webhook: { url: pager.origin } };
      Object.assign(config, {
        slos: [],
        integrations: [app.integration],
        llm,
        notify,
        runbooks: [runbooks],
        actions: [print],
      });
    },
  );
  const agent = await startAgent(site, { program: ['cli/main.ts', 'run'] });
  onTestFinished(() => agent.stop(), 60_000);
  await agent.untilReady(240_000);
  const [api, outputs] = [apiOf(agent), new Map<string, string>()];
  await runOwnAction(agent, app.workloads.app, outputs);
  await app.breakIt();
  await push(api, app.workloads.app);
  const sent = ({ requests }: typeof model) => JSON.stringify(requests.map(({ body }) => body));
  const hasRead = () => model.requests.some((request) => contentsOf(request, 'tool').length >= 4);
  const isPaged = () => Object.values(app.workloads).every((workload) => sent(pager).includes(workload));
  // What has leaked is worth reporting even if the incidents do not take their course.
  await until('the model has read, and both faults are paged', 180_000, () => hasRead() && isPaged()).catch((error) =>
    expect.soft(error).toBeUndefined(),
  );

  await readApi(api, agent, app, outputs);
  const [home, fresh] = [join(site.config, '..'), join(site.config, '../fresh')];
  for (const command of ['scan --explain', 'status --all', 'audit export'])
    outputs.set(command, await homeostatIn(home, ...command.split(' ')));
  mkdirSync(fresh);
  outputs.set(
    'init',
    await homeostatIn(
      fresh,
      'init',
      '--discover',
      '--all',
      '--no-input',
      '--no-probe',
      '--no-scrape',
      ...app.initFlags,
    ),
  );
  readFolder(fresh, outputs);
  await agent.stop();
  readFolder(site.stateDir, outputs);
  return outputs.set('model', sent(model)).set('pages', sent(pager));
}

/** Each value that an output reveals, with its place and where it was found. */
export function leaksIn(outputs: Outputs): string[] {
  // The outputs repeat most of their texts many times.
  const all = [...new Set([...outputs.values()].flatMap((text) => text.split(/","|\},\{/)))].join('\n');
  const planted = places.flatMap((place) => valuesAt(place).map((value) => ({ place, value })));
  return planted
    .filter(({ value }) => revealsValue(all, value))
    .map(({ place, value }) => {
      const found = [...outputs].filter(([, text]) => revealsValue(text, value)).map(([where]) => where);
      return `${place}: ${JSON.stringify(value.text)} in ${found.slice(0, 4).join(', ')}`;
    });
}

/** The share of each place's values whose mark is in an output. */
export function arrivalsIn(outputs: Outputs): Record<Place, number> {
  const marks = new Set([...outputs.values()].flatMap((text) => text.match(/planted_[a-z]+_\d+_/g) ?? []));
  const shareOf = (place: Place) =>
    valuesAt(place).filter((_, index) => marks.has(markOf(place, index))).length / valuesAt(place).length;
  return Object.fromEntries(places.map((place) => [place, shareOf(place)])) as Record<Place, number>;
}

/**
 * No value is anywhere, although every place was read and the model was sent its text.
 * @param unquoted places whose text this engine never passes on
 */
export function expectOnlyMaskedValues(outputs: Outputs, unquoted: readonly Place[] = []): void {
  const arrivals = arrivalsIn(outputs);
  console.info('The share of the planted values that arrived:', arrivals);
  expect.soft(leaksIn(outputs)).toEqual([]);
  expect.soft(places.filter((place) => arrivals[place] === 0 && !unquoted.includes(place))).toEqual([]);
  for (const receiver of ['model', 'pages'])
    expect.soft(outputs.get(receiver), receiver).toMatch(/planted_\w+ failed.{0,200}\[(secret|email)\]/);
}
