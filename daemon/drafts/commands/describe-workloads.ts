import { redactText } from '../../../agent/knowledge/redact.ts';
import { withoutPromptInjection } from '../../../agent/monitor/logs/prompt-injection.ts';
import type { ListedCommand } from '../../../config/commands/acceptance.ts';
import type { LlmConfig } from '../../../config/config.ts';
import { generalTools } from '../../../model/investigation/container-setup.ts';
import { logTemplateOf } from '../../../model/logs/error-lines.ts';
import { redactedFileLines } from '../../../model/secrets/file-lines.ts';
import { LogRedactor } from '../../../model/secrets/log-redactor.ts';
import type { ReadWorkload } from './read-workloads.ts';

export type DraftingConsent = Pick<LlmConfig, 'plans' | 'investigate' | 'writesRepairs'>;

/** For each workload. Together they make about 6,000 tokens. */
const bytesMax = { settings: 3_500, processes: 1_200, files: 7_000, log: 4_500, looks: 1_200 };

/** A container's id or numbered name does not outlive a deploy. */
const ofOneInstance = /^[\da-f]{12}$|-\d+(\.|$)/;

export const maySendLogs = ({ plans, investigate }: DraftingConsent): boolean => Boolean(plans || investigate);

/** Redacts first, since a secret that is cut short is no longer recognized. */
export const quoted = (text: string, charsMax = 300): string =>
  withoutPromptInjection(redactText(text), false)
    .replace(/[\p{C}\p{Zl}\p{Zp}]+/gu, ' ')
    .trimEnd()
    .slice(0, charsMax);

/** Each line is indented, so that none can pose as a heading. */
export function section(title: string, lines: readonly string[], bytes: number): string[] {
  let leftBytes = bytes;
  const shown = lines.filter((line) => {
    leftBytes -= Buffer.byteLength(line) + 3;
    return leftBytes >= 0;
  });
  const count = shown.length < lines.length ? ` (${shown.length} of ${lines.length} lines)` : '';
  return lines.length === 0 ? [] : [`### ${title}${count}`, ...shown.map((line) => `  ${line}`)];
}

/** What the model is told of the application, within what the owner has agreed to send. */
export function describeWorkloads(
  workloads: readonly ReadWorkload[],
  present: readonly ListedCommand[],
  consent: DraftingConsent,
): string {
  const firstWithText = new Map<string, string>();
  const described = workloads.map((workload) => {
    const { service, dependsOn, hostNames, placeKeys, setup, looks } = workload;
    const missing = generalTools.filter((tool) => !setup.tools?.includes(tool));
    const facts = [
      `replicas: ${service.desired}`,
      `programs: ${[service.executable ?? [], service.programs.map(({ name }) => name)].flat().join(', ')}`,
      `host names: ${hostNames.filter((name) => !ofOneInstance.test(name)).join(', ')}`,
      `calls: ${dependsOn.join(', ') || 'none known'}`,
      setup.tools ? `general tools: ${setup.tools.join(', ')}; not found: ${missing.join(', ')}` : [],
      placeKeys.includes('user') ? [] : 'commands run as the user of the container',
    ].flat();
    const files = consent.writesRepairs ? setup.files : [];
    const unseen = files.filter(({ text }) => !firstWithText.has(text));
    const fileLines = files.flatMap(({ path, text }) => {
      const first = firstWithText.get(text);
      if (first !== undefined) return `### file ${quoted(path)}: as in ${first}`;
      firstWithText.set(text, service.name);
      return section(`file ${quoted(path)}`, settingLinesOf(text), bytesMax.files / unseen.length);
    });
    const processes = [...new Set(setup.processes)].map((line) => quoted(line));
    return [
      `## workload ${service.name}`,
      ...facts.map((fact) => quoted(fact)),
      ...(maySendLogs(consent)
        ? section(
            'settings',
            setup.settings.map((line) => quoted(line, 600)),
            bytesMax.settings,
          )
        : []),
      ...(consent.writesRepairs ? section('processes', processes, bytesMax.processes) : []),
      ...fileLines.slice(0, 400),
      ...(consent.writesRepairs
        ? section(
            'seen inside',
            looks.map((line) => quoted(line)),
            bytesMax.looks,
          )
        : []),
      ...(maySendLogs(consent)
        ? section('log, one line of each kind, with its count', kindsOfLines(workload.log), bytesMax.log)
        : []),
    ].join('\n');
  });
  const entries = present.map(({ kind, entry }) =>
    quoted(`${kind}: ${entry.name} in ${entry.workload}: ${entry.purpose}`),
  );
  return [...described, section('entries that are present', entries, 8_000).join('\n')].join('\n\n').trim();
}

/** Without comments, which fill most of a default configuration. */
const settingLinesOf = (text: string): string[] =>
  redactedFileLines(text)
    .filter((line) => !/^\s*(#|;|\/\/|$)/.test(line))
    .slice(0, 1_000)
    .map((line) => quoted(line));

/** The most frequent kinds first, since those are the application's work. */
function kindsOfLines(log: readonly string[]): string[] {
  const redactor = new LogRedactor();
  const lines = log.slice(-5_000).map((line) => redactor.redact('', line));
  return [...Map.groupBy(lines, (line) => logTemplateOf(line).slice(0, 120)).values()]
    .sort((a, b) => b.length - a.length)
    .slice(0, 200)
    .map((same) => `${same.length}x ${quoted(same.at(-1)!, 240)}`);
}
