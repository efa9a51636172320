import { errorSignatureOf } from '../../../../model/logs/error-signatures.ts';
import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import type { KubeCause } from '../cause.ts';
import { formatValueOnOneLine } from '../field-paths.ts';
import type { DiagnosedService } from '../shapes.ts';
import type { DiagnosisSubject } from '../subject.ts';
import { podSpecPathOf } from '../workloads.ts';
import { quotesWord, type SpecRule } from './explanation.ts';

interface Variable {
  readonly name: string;
  /** Undefined if only the kubelet knows it, as for a Secret. */
  readonly value: string | undefined;
  /** `env`, or the object that holds the value. */
  readonly source: string;
}

/** Every definition in the kubelet's order, `envFrom` before `env`. The last one of a name wins. */
function containerVariablesOf({ container, configMaps }: DiagnosisSubject): Variable[] {
  const mapOf = (name?: string) => configMaps.find(({ ref }) => ref.name === name)?.map;
  const imported = (container?.envFrom ?? []).flatMap(({ prefix = '', configMapRef }) => {
    const map = mapOf(configMapRef?.name);
    return (map?.keys ?? []).map((key) => ({
      name: prefix + key,
      value: map!.data[key],
      source: `envFrom ConfigMap ${configMapRef!.name}`,
    }));
  });
  const own = (container?.env ?? []).map(({ name, value = '', valueFrom }) => {
    const { configMapKeyRef: map, secretKeyRef: secret } = valueFrom ?? {};
    if (map) return { name, value: mapOf(map.name)?.data[map.key], source: `ConfigMap ${map.name}` };
    return { name, value: valueFrom ? undefined : value, source: secret ? `Secret ${secret.name}` : 'env' };
  });
  return [...imported, ...own];
}

export const effectiveVariablesOf = (subject: DiagnosisSubject): Variable[] => [
  ...new Map(containerVariablesOf(subject).map((one) => [one.name, one])).values(),
];

export const variableFieldOf = (subject: DiagnosisSubject, name: string): KubeCause['field'] =>
  subject.fields('container.env.value|valueFrom').findLast(({ path }) => path.includes(`.env[name=${name}]`));

export const commandWordsOf = ({ container }: DiagnosisSubject): string[] => [
  ...(container?.command ?? []),
  ...(container?.args ?? []),
];

const isBlamed = (text: string, { name, value = '' }: Variable): boolean =>
  quotesWord(text, name) ||
  (value.trim().length > 2 &&
    !/^(true|false|error|info|\[secret\])$/i.test(value.trim()) &&
    quotesWord(text, value.trim()));

const serviceLink: SpecRule = ({ subject, text }) => {
  const { graph, workload, spec, container } = subject;
  if (spec.enableServiceLinks === false) return null;
  const defined = containerVariablesOf(subject).map(({ name }) => name);
  const errors = text
    .split('\n')
    .filter((line) => !errorSignatureOf(line)?.isNetwork)
    .join('\n');
  for (const {
    metadata,
    spec: { clusterIP, ports },
  } of graph.all<DiagnosedService>('services', workload.ref.namespace)) {
    if (!clusterIP || clusterIP === 'None' || metadata.name === 'kubernetes') continue;
    const prefix = metadata.name.toUpperCase().replaceAll('-', '_');
    const [name, value] = [
      `${prefix}_PORT`,
      `${ports?.[0]?.protocol?.toLowerCase() ?? 'tcp'}://${clusterIP}:${ports?.[0]?.port}`,
    ];
    const isQuoted = errors.includes(value);
    // Images that turn every variable with their prefix into a setting name only that setting.
    const isSetting =
      container?.image?.includes(metadata.name) && /port is deprecated|PORT[._]\d+[._]TCP/i.test(errors);
    if (defined.includes(name) || !(isQuoted || isSetting || quotesWord(errors, name))) continue;
    const usesLinks = /(?<!KUBERNETES)_SERVICE_(HOST|PORT)|_TCP_ADDR/.test(
      JSON.stringify([spec, subject.configMaps.map(({ map }) => map.data)]),
    );
    const hint = templated(phrase('Set enableServiceLinks to false, or set {0} in the container'), name);
    return {
      why: templated(
        phrase('{0} gets {1} as a service link, which Kubernetes injects for the Service {2}'),
        subject.name,
        `${name}=${value}`,
        metadata.name,
      ),
      field: { path: `${podSpecPathOf(workload)}.enableServiceLinks`, value: 'true' },
      fix: subject.patchFix(
        hint,
        { enableServiceLinks: false },
        { path: 'enableServiceLinks', isShownWrong: isQuoted && !usesLinks, hint },
      ),
    };
  }
  return null;
};

const unexpandedReference: SpecRule = ({ subject, text }) => {
  const variables = containerVariablesOf(subject);
  const words = commandWordsOf(subject);
  const hasShell = words.some((word) => /(^|\/)(ba|a|da|z)?sh$/.test(word));
  const holders = [
    ...variables,
    ...(hasShell ? [] : words.map((value) => ({ name: 'command/args', value, source: 'env' }))),
  ];
  for (const [index, { name, value = '', source }] of holders.entries())
    for (const [written, used = ''] of value.matchAll(/(?<!\$)\$[({]?([A-Za-z_]\w*)[)}]?/g)) {
      const definedAt = variables.findIndex((one) => one.name === used);
      const [isKubeSyntax, isLater] = [written.startsWith('$('), definedAt > index];
      const isExpanded = isKubeSyntax && source === 'env' && definedAt >= 0 && definedAt < index;
      if (isExpanded || !(text.toLowerCase().includes(written.toLowerCase()) || (isLater && quotesWord(text, name))))
        continue;
      const order = isLater
        ? phrase('{0} is defined later in env: move it before {1}')
        : phrase('{0} is not defined: add it to env before {1}');
      const advice =
        isKubeSyntax && source === 'env'
          ? order
          : phrase('No shell reads {1}. Kubernetes expands only $({0}), and only in env values, command and args');
      return {
        why: templated(
          phrase('{0} gets the literal text {1} in {2}: the reference is not expanded'),
          subject.name,
          written,
          name,
        ),
        field:
          variableFieldOf(subject, name) ??
          subject.fields('container.args|command').find((one) => one.value.includes(written)),
        fix: { text: templated(advice, used, name) },
      };
    }
  return null;
};

const strayCharacters: SpecRule = ({ subject, text }) => {
  const found = effectiveVariablesOf(subject).find(
    (one) => /^(\S+\s+|\s+\S+|"\S+"|'\S+')$/.test(one.value ?? '') && isBlamed(text, one),
  );
  if (found === undefined) return null;
  const { name, value = '', source } = found;
  const path = `env[name=${name}].value`;
  const advice = templated(phrase('Remove the extra characters from {0} in {1}'), name, source);
  const isCertain =
    source === 'env' && value.endsWith('\n') && text.includes(`${value.trim()}\\n`) && !value.includes('[secret]');
  return {
    why: templated(
      phrase('{0} gets {1} from {2}: the trailing newline, whitespace or quotes are part of the value'),
      subject.name,
      `${name}=${JSON.stringify(value)}`,
      source,
    ),
    field: variableFieldOf(subject, name),
    fix: isCertain
      ? subject.containerFix(
          advice,
          { env: [{ name, value: value.trim() }] },
          { path, isShownWrong: true, hint: advice },
        )
      : { text: advice },
  };
};

/** Secrets are never read, so the error itself must show the newline. */
const secretNewline: SpecRule = ({ subject, text, cause }) => {
  const secrets = subject.fields('container.env.valueFrom.secretKeyRef', 'container.envFrom.secretRef');
  // A logfmt message may itself end in a newline.
  const errors = text.replace(/(\b(?:msg|message|err|error)="[^"\n]*)\\n"/g, '$1"');
  if (
    secrets.length === 0 ||
    !/invalid (header (field )?value|control character|character in header)|\w(\\n|%0A)\\?["'@](?![,}])/i.test(errors)
  )
    return null;
  return {
    why: templated(phrase('{0}. A value from a Secret may have a trailing newline'), cause.summary),
    evidence: subject.lines('container.env.valueFrom.secretKeyRef', 'container.envFrom.secretRef').slice(0, 3),
    fix: { text: templated(phrase('Check how the value was encoded: echo without -n adds a newline')) },
  };
};

const overridden: SpecRule = ({ subject, text, cause }) => {
  const all = containerVariablesOf(subject);
  for (const last of effectiveVariablesOf(subject)) {
    const earlier = all.find(({ name, value }) => name === last.name && value !== last.value);
    if (earlier === undefined || !isBlamed(text, last)) continue;
    const [winner, loser] = [last, earlier].map(
      ({ value = '?', source }) => `${formatValueOnOneLine(value)} (${source})`,
    );
    return {
      // Overriding is often intended, so the symptom stays first.
      why: templated(
        phrase('{0}. {1} is defined twice, and the last definition applies: {2} overrides {3}'),
        cause.summary,
        last.name,
        winner!,
        loser!,
      ),
      field: variableFieldOf(subject, last.name),
      fix: { text: templated(phrase('Check which definition of {0} is intended'), last.name) },
    };
  }
  return null;
};

export const environmentRules = [serviceLink, unexpandedReference, strayCharacters, secretNewline, overridden];
