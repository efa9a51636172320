import { phrase } from '../../../../model/messages/language.ts';
import { type Statement, templated } from '../../../../model/statement.ts';
import { parseQuantity } from '../../quantity.ts';
import { locateFields } from '../field-paths.ts';
import { DiagnosisSubject } from '../subject.ts';
import { commandWordsOf, effectiveVariablesOf } from './environment.ts';
import { containerSubjectsOf, type SpecRule, setFieldText } from './explanation.ts';
import { containerMountsOf } from './mounts.ts';

/** The smallest memory limit with which container runtimes start a container. */
const usableBytesMin = 6 * 2 ** 20;

/** `512m` and `512` as `512Mi`. The server stores `2000m` as `2` and `2000` as `2k`. */
function intendedSize(written: string): string | null {
  const [, digits, unit] = /^(\d+)(m|k|)$/.exec(written) ?? [];
  const mebibytes = Number(digits) * (unit === 'k' ? 1_000 : 1);
  return mebibytes >= 16 && mebibytes <= 16_384 ? `${mebibytes}Mi` : null;
}

const sizeWithoutUnit: SpecRule = ({ subject: whole, cause }) => {
  // A node under pressure evicts pods whatever their limits.
  if (cause.type === 'pod-evicted' && !/ephemeral (local )?storage/.test(JSON.stringify(cause.summary))) return null;
  const resource = cause.type === 'pod-evicted' ? 'ephemeral-storage' : 'memory';
  for (const subject of containerSubjectsOf(whole)) {
    const written = String(subject.container!.resources?.limits?.[resource]);
    const bytes = parseQuantity(written);
    if (!bytes || bytes >= usableBytesMin || /Mi?$/.test(written)) continue;
    const [path, size] = [`resources.limits.${resource}`, intendedSize(written)];
    const template = new DiagnosisSubject(subject.graph, subject.workload, null, subject.container!.name).container;
    const request = intendedSize(String(template?.resources?.requests?.[resource]));
    const resources = { limits: { [resource]: size }, ...(request && { requests: { [resource]: request } }) };
    const hint = templated(phrase('Write the size in Mi or Gi: m means millibytes, and a plain number means bytes'));
    return {
      ...(resource === 'memory' && { type: 'container-cannot-start' }),
      why: templated(
        phrase('{0} has the {1} limit {2}, which is {3} bytes'),
        subject.name,
        resource,
        written,
        String(Number(bytes.toFixed(3))),
      ),
      field: subject.fields(`container.${path}`)[0],
      evidence: [hint],
      fix: size
        ? subject.containerFix(setFieldText(subject, path, size), { resources }, { path, isShownWrong: true, hint })
        : { text: hint },
    };
  }
  return null;
};

const heapAboveLimit: SpecRule = ({ subject, cause }) => {
  const limitBytes = parseQuantity(subject.container?.resources?.limits?.memory);
  if (!limitBytes || !cause.field?.path.endsWith('limits.memory')) return null;
  const settings = [...effectiveVariablesOf(subject).map(({ value }) => value), ...commandWordsOf(subject)].join(' ');
  const [flag, amount, unit = '', nodeMebibytes] =
    [...settings.matchAll(/-Xmx(\d+)([kmg])?|--max.old.space.size=(\d+)/gi)].at(-1) ?? [];
  const heapBytes = nodeMebibytes
    ? Number(nodeMebibytes) * 2 ** 20
    : Number(amount) * 1_024 ** ['', 'k', 'm', 'g'].indexOf(unit.toLowerCase());
  if (!(heapBytes >= limitBytes)) return null;
  return {
    why: templated(phrase('{0}. Its heap setting {1} does not fit into that limit'), cause.summary, flag!),
    fix: { text: templated(phrase('Lower the heap size, or raise the memory limit above it')) },
  };
};

const memoryVolume: SpecRule = ({ subject, cause }) => {
  const mount = containerMountsOf(subject).find(({ volume }) => volume.emptyDir?.medium === 'Memory');
  if (mount === undefined || !cause.field?.path.endsWith('limits.memory')) return null;
  return {
    why: templated(
      phrase('{0}. Files in {1} count against that limit, because the emptyDir {2} has medium Memory'),
      cause.summary,
      mount.mountPath,
      mount.name,
    ),
  };
};

export const resourceRules = [sizeWithoutUnit, heapAboveLimit, memoryVolume];

/** Says where the requests and limits come from that a pod has and its template lacks. */
export function defaultedResourceLines(whole: DiagnosisSubject): Statement[] {
  const { graph, workload } = whole;
  return (whole.container ? [whole] : containerSubjectsOf(whole))
    .flatMap(({ container }) => {
      const declared = new DiagnosisSubject(graph, workload, null, container!.name).container?.resources;
      const defaults = graph.all('limitranges', workload.ref.namespace).flatMap((range) =>
        locateFields(range, 'spec.limits.default|defaultRequest.cpu|memory|ephemeral-storage').flatMap(
          ({ path, value }) => {
            const [side, resource] = [
              path.includes('Request') ? 'requests' : 'limits',
              path.split('.').at(-1)!,
            ] as const;
            const isDeclared = declared?.[side]?.[resource] ?? declared?.limits?.[resource];
            if (isDeclared || (whole.pod && container!.resources?.[side]?.[resource] !== value)) return [];
            return templated(
              phrase('{0} is not in the template: it is the default of LimitRange {1}'),
              `${side}.${resource}=${value}`,
              range.metadata.name,
            );
          },
        ),
      );
      const copied = Object.keys(declared?.limits ?? {}).filter(
        (one) => !declared?.requests?.[one] && !whole.pod?.spec.nodeName,
      );
      return [
        ...defaults,
        ...copied.map((one) =>
          templated(phrase('The template has no {0} request, so the request defaults to the limit'), one),
        ),
      ];
    })
    .slice(0, 3);
}
