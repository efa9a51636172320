import { isDeepStrictEqual } from 'node:util';
import type { Tool } from '@modelcontextprotocol/client';
import type { LogStoreConfig } from '../../config/log-store.ts';
import { isPlainMap } from '../../model/collections/plain-map.ts';
import type { Inspection } from '../../model/investigation/inspection.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import { t } from '../../model/messages/language.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { readableNamespaces } from '../../views/query/read-access.ts';
import type { ToolScope } from '../../views/query/tool-scope.ts';
import { listedLogStoreTools, withClient } from '../llm/mcp-client.ts';

/**
 * The server's descriptions of its tools are results too, so that they are no more trusted than a log line.
 * @returns a text if the call is refused or fails
 */
export async function fetchLogStore(
  store: LogStoreConfig | undefined,
  query: string,
  scope: ToolScope,
): Promise<Inspection<ToolFact> | string> {
  if (store === undefined) return t`No \`logStore\` is configured.`;
  if (readableNamespaces(scope) !== null)
    return t`The log store cannot be confined to what you may read; use the tool log_search.`;
  const [, name = '', rest] = /^([^\s{]*)(.*)/s.exec(query.trim()) ?? [];
  const args = tryParseJson(rest || '{}');
  if (query.trim() !== '' && !(store.readOnlyTools.includes(name) && isPlainMap(args)))
    return t`Write a tool and its arguments as a JSON object. The tools are: ${store.readOnlyTools.join(', ')}`;
  if (!rest || !isPlainMap(args)) {
    const tools = await listedLogStoreTools(store);
    return asFacts(
      tools.flatMap((tool) =>
        name === '' ? `${tool.name}: ${tool.description ?? ''}` : tool.name === name ? parametersOf(tool) : [],
      ),
    );
  }
  const { content, structuredContent, isError } = await withClient(store, (client) =>
    client.callTool({ name, arguments: args }),
  );
  const texts = content.flatMap((part) =>
    part.type === 'text' ? part.text : part.type === 'resource' && 'text' in part.resource ? part.resource.text : [],
  );
  if (isError) return `${name}: ${texts.join(' ')}`;
  // A server may repeat its structured result as text, or only summarize it there.
  const inText = texts.map((text) => tryParseJson(text) ?? text);
  const values = [...inText, ...(structuredContent && !repeats(structuredContent, inText) ? [structuredContent] : [])];
  // Joined, because a private key spans several lines.
  const lines = withoutSecrets(recordsOf(values).join('\n')).split('\n').filter(Boolean);
  const unread = content.length - texts.length;
  return { ...asFacts(lines), gaps: unread > 0 ? [`${unread} parts of the result that are links or not text`] : [] };
}

/** The SDKs wrap a result that is no object in `{ result }`, and send each item of a list as a text of its own. */
function repeats(structured: unknown, inText: readonly unknown[]): boolean {
  const [only, ...others] = isPlainMap(structured) ? Object.values(structured) : [];
  const forms = others.length === 0 ? [structured, only] : [structured];
  return forms.some((form) => isDeepStrictEqual(form, inText) || inText.some((text) => isDeepStrictEqual(form, text)));
}

const asFacts = (lines: readonly string[]) => ({ found: lines.map((text) => ({ id: 'log-store', text })), gaps: [] });

const parametersOf = ({ inputSchema: { properties = {}, required = [] } }: Tool): string[] =>
  Object.entries(properties).map(
    ([key, schema]) => `${key}${required.includes(key) ? ' (required)' : ''} ${JSON.stringify(schema)}`,
  );

type Field = readonly [path: string, value: unknown];

const isEmptyList = (value: unknown) => Array.isArray(value) && value.length === 0;
const messageKey = /(^|\.)_?(message|msg|line|log|body|text)$/i;

/** The fields of a nested object, each under its path. */
function fieldsOf(value: unknown, path: string): Field[] {
  if (isPlainMap(value))
    return Object.entries(value).flatMap(([key, inner]) => fieldsOf(inner, path ? `${path}.${key}` : key));
  return [[path, value]];
}

/**
 * A line for each record, with its message first because long lines are cut. An object that holds a list of records is a
 * wrapper, and each of its own fields gets a line before them. JSON's escapes are removed, since they would hide a
 * secret from the redactor.
 */
function recordsOf(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(recordsOf);
  if (!isPlainMap(value)) return [String(value)];
  const fields = fieldsOf(value, '');
  const holdsRecords = ([path, inner]: Field) =>
    Array.isArray(inner) && inner.some((item) => typeof item === 'object' || messageKey.test(path.replace(/s$/, '')));
  const {
    lists = [],
    messages = [],
    others = [],
  } = Object.groupBy(fields, (field) =>
    holdsRecords(field) ? 'lists' : messageKey.test(field[0]) ? 'messages' : 'others',
  );
  const own = [...messages, ...others].map(([path, inner]) => `${path}=${recordsOf(inner).join(', ')}`);
  const nested = lists.map(([path, items]) => `${path}=${recordsOf(items).join('\n')}`);
  const isWrapper = lists.length > 0 || (messages.length === 0 && fields.some(([, inner]) => isEmptyList(inner)));
  return isWrapper ? [...own, ...nested] : [own.join(' ')];
}
