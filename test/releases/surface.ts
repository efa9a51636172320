/**
 * The public interface that scripts and dashboards rely on, extracted in the same way from a release and from the
 * current code.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The scenario whose responses are compared: a worker crashes and is restarted, and a broker hangs and needs an
 * approval.
 */
export const releaseDrillScenario = `version: 1
name: frozen
duration: 1h
cluster: { preset: stream-small }
faults:
  - { at: 10s, kind: instance-crash, target: worker-3 }
  - { at: 40s, kind: instance-hang, target: broker-2 }
expect:
  causes: [{ kind: instance-crash, entity: worker-3 }, { kind: instance-hang, entity: broker-2 }]
`;

/** Routes and command lines whose JSON output is frozen, if the release has them. */
export const releaseProbes = [
  ...['/healthz', '/readyz', '/v1/status', '/v1/incidents', '/v1/incidents/INC-0001', '/v1/decisions/D-1'],
  ...['/v1/approvals', '/v1/inventory', '/v1/impact?entity=node-1', '/v1/forecasts', '/v1/models', '/v1/sources'],
  ...['/v1/fleet', '/v1/alerts', '/v1/feedback', '/v1/calibration', '/v1/describe?entity=worker-1'],
  ...['status', 'incident ls', 'incident show INC-0001', 'why D-1', 'forecast', 'map', 'map --impact node-1'],
  ...['audit ls', 'audit verify', 'report', 'report INC-0001', 'record ls', 'models ls', 'doctor', 'config show'],
  ...['policy lint policy.yaml', 'policy test policy.yaml', 'policy replay policy.yaml --since 1d'],
  ...[
    'policy explain instance.restart worker-1',
    'playbook ls',
    'playbook lint',
    'playbook test restart-dead-instance',
  ],
  ...['chaos ls', 'chaos faults', 'pause worker-1 --for 1h --why frozen', 'why D-999'],
];

/** Commands, flags, routes, codes and keys of files, one per line, from the generated reference of a checkout. */
export function publicNamesIn(checkout: string): string[] {
  const read = (name: string) => readFileSync(join(checkout, 'docs/reference', name), 'utf8');
  const firstCells = (name: string) => [...read(name).matchAll(/^\| `([^`]+)`/gm)].map(([, cell]) => cell);
  const paths: Record<string, object> = JSON.parse(read('openapi.json')).paths;
  return [
    ...read('cli.md').split(/^## /m).slice(1).flatMap(commandLines),
    ...[...read('cli.md').matchAll(/^\| (\d+) \| (\w+) \|$/gm)].map(([, code, name]) => `exit ${code} ${name}`),
    ...Object.entries(paths).flatMap(([path, methods]) => Object.keys(methods).map((one) => `route ${one} ${path}`)),
    ...firstCells('metrics.md').map((name) => `metric ${name}`),
    ...firstCells('actions.md').map((name) => `action ${name}`),
    ...firstCells('reason-codes.md').map((name) => `reason ${name}`),
    ...['config', 'policy', 'playbook', 'scenario'].flatMap((file) =>
      [...new Set(keysOf(JSON.parse(read(`homeostat-${file}-v1.schema.json`)), ''))].map((key) => `key ${file} ${key}`),
    ),
  ];
}

function commandLines(section: string): string[] {
  const flags = [...section.matchAll(/^\| `(?:-\w, )?(--[\w-]+)/gm)].map(([, flag]) => ` ${flag}`);
  return ['', ...flags].map((flag) => `command ${section.split('\n')[0]}${flag}`);
}

function keysOf(schema: unknown, path: string): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const { properties = {}, items, additionalProperties, anyOf = [], oneOf = [] } = schema as Record<string, never>;
  return [
    ...Object.entries(properties).flatMap(([key, inner]) => [`${path}.${key}`, ...keysOf(inner, `${path}.${key}`)]),
    ...keysOf(items, `${path}[]`),
    ...keysOf(additionalProperties, `${path}.*`),
    ...[...anyOf, ...oneOf].flatMap((form) => keysOf(form, path)),
  ];
}

/** Homeostat's own metric names and types in a Prometheus exposition. */
export function ownMetricsIn(text: string): string[] {
  return [...text.matchAll(/^# TYPE (homeostat_\S+ \w+)/gm)].map(([, metric]) => `own-metric ${metric}`);
}

/** For each object path, the object's fields and their JSON types. */
export type JsonFieldTypes = Record<string, Record<string, string>>;

/**
 * Collects the fields of JSON output.
 * @param output one JSON document, or JSON lines
 * @param which whether a field must be in all or in any of the objects at one path
 */
export function jsonFieldsIn(output: string, which: 'all' | 'any'): JsonFieldTypes {
  const fields: JsonFieldTypes = {};
  const visit = (value: unknown, path: string): void => {
    if (typeof value !== 'object' || value === null) return;
    if (Array.isArray(value)) return void value.map((item) => visit(item, `${path}[]`));
    // Records of different types have different fields.
    const here = 'type' in value ? `${path}<${value.type}>` : path;
    const own = Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, typeOf(inner)]));
    const before = fields[here] ?? own;
    const merged = Object.entries({ ...own, ...before }).filter(
      ([key]) => which === 'any' || (key in own && key in before),
    );
    fields[here] = Object.fromEntries(merged.map(([key, type]) => [key, type === 'null' ? (own[key] ?? type) : type]));
    for (const [key, inner] of Object.entries(value)) visit(inner, `${here}.${key}`);
  };
  for (const text of output.split(/\n(?=\{)/)) if (text.trim() !== '') visit(JSON.parse(text), '$');
  return fields;
}

function typeOf(value: unknown): string {
  return value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
}
