import { closestMatch } from '../../../config/closest-match.ts';
import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import type { Pod } from '../objects.ts';
import {
  fieldEvidenceLine,
  formatObjectRef,
  type KubeFix,
  kubectlCommand,
  kubectlTarget,
  relevantFieldFix,
  type SuggestedChange,
} from './cause.ts';
import { expandListField, formatValueOnOneLine, locateFields } from './field-paths.ts';
import type { DiagnosisGraph } from './graph.ts';
import { type ObjectReference, objectReferencesOf } from './references.ts';
import type { CachedConfigMap, ContainerSpec, PodSpec } from './shapes.ts';
import { type DiagnosedWorkload, declaredPodSpecOf, podSpecPatchOf, podSpecPathOf } from './workloads.ts';

interface Field {
  readonly path: string;
  readonly value: string;
}

type FieldJudgement = Pick<SuggestedChange, 'path' | 'isShownWrong' | 'isExample' | 'hint'>;

/** The workload, pod and container being diagnosed, with methods to look up their spec fields. */
export class DiagnosisSubject {
  readonly graph: DiagnosisGraph;
  readonly workload: DiagnosedWorkload;
  readonly pod: Pod | null;
  readonly spec: PodSpec;
  readonly container: ContainerSpec | undefined;

  constructor(graph: DiagnosisGraph, workload: DiagnosedWorkload, pod: Pod | null = null, containerName?: string) {
    this.graph = graph;
    this.workload = workload;
    this.pod = pod;
    this.spec = declaredPodSpecOf(workload, pod).spec;
    const all = [...this.spec.containers, ...(this.spec.initContainers ?? [])];
    this.container = all.find(({ name }) => name === containerName);
  }

  get ref(): ObjectRef {
    return { ...this.workload.ref, ...(this.container && { container: this.container.name }) };
  }

  get isInit(): boolean {
    return this.container !== undefined && !this.spec.containers.includes(this.container);
  }

  /** A display name such as `container app of pod shop/web-5d9c7-x2x7q`. */
  get name(): Statement {
    const { namespace } = this.workload.ref;
    const whole = formatObjectRef(
      this.pod ? { kind: 'Pod', namespace, name: this.pod.metadata.name } : this.workload.ref,
    );
    if (this.container === undefined) return templated('{0}', whole);
    return this.isInit
      ? templated(phrase('Init container {0} of {1}'), this.container.name, whole)
      : templated(phrase('Container {0} of {1}'), this.container.name, whole);
  }

  get references(): ObjectReference[] {
    return objectReferencesOf(this.workload.ref, this.spec, podSpecPathOf(this.workload));
  }

  /**
   * The pod spec fields that match the patterns and are set. The prefix `container.` selects the container being
   * diagnosed, or all containers if none was chosen.
   */
  fields(...patterns: readonly string[]): Field[] {
    const own = this.container && `[name=${this.container.name}]`;
    return patterns.flatMap((pattern) => {
      const isOwn = pattern.startsWith('container.');
      return locateFields(this.spec, pattern.replace(/^container\./, 'containers|initContainers.'))
        .filter(({ path }) => !isOwn || !own || /^\w+(\[.*?\])/.exec(path)?.[1] === own)
        .map(({ path, value }) => ({
          path: `${podSpecPathOf(this.workload)}.${path}`,
          value: formatValueOnOneLine(withoutToken(value)),
        }))
        .filter(({ value }) => value !== '{}' && value !== '[]');
    });
  }

  lines(...patterns: readonly string[]): Statement[] {
    return this.fields(...patterns).map(({ path, value }) =>
      fieldEvidenceLine(this.workload.ref, shortPath(path), value),
    );
  }

  /** The variables, arguments and ConfigMap entries whose name or value the text mentions. */
  mentionedIn(text: string): Statement[] {
    const tokens = new Set(text.match(/[\w-]{3,}/g));
    const variables = [...tokens].filter((word) => /^[A-Z][A-Z0-9]*_[A-Z0-9_]+$/.test(word));
    const isNamed = (name: string) => (/[_.A-Z]/.test(name) && text.includes(name)) || closestMatch(name, variables);
    const isQuoted = (value: unknown) =>
      typeof value === 'string' &&
      (tokens.has(value) || (value.length > 4 && value.length < 200 && text.includes(value.replace(/^\w+:\/\//, ''))));
    const own = locateFields(this.container ?? this.spec.containers, 'env|args')
      .flatMap(expandListField)
      .filter(({ value }) => {
        const { name = '', value: set = value } = value as { name?: string; value?: unknown };
        return isNamed(name) || isQuoted(set);
      })
      .map(({ path, value }) => {
        const { name: _, ...rest } = value as Record<string, unknown>;
        return fieldEvidenceLine(this.workload.ref, path, typeof value === 'string' ? value : (rest.value ?? rest));
      });
    const entries = this.configMaps.flatMap(({ ref, map }) =>
      Object.entries(map.data)
        .filter(([key, value]) => isNamed(key) || isQuoted(value.trim()))
        .map(([key, value]) => fieldEvidenceLine(ref, `data.${key}`, value)),
    );
    return [...own, ...entries].slice(0, 4);
  }

  get configMaps(): { readonly ref: ObjectRef; readonly map: CachedConfigMap }[] {
    const refs = new Map(
      this.references.flatMap(({ to }) => (to.kind === 'ConfigMap' ? [[to.name, to] as const] : [])),
    );
    return [...refs.values()].flatMap((ref) => {
      const map = this.graph.find<CachedConfigMap>(ref);
      return map ? { ref, map } : [];
    });
  }

  /**
   * A suggested fix with a `kubectl patch` command for the pod spec. Bare pods and Jobs cannot be patched, so
   * their fix has text but no command.
   */
  patchFix(text: Statement, patch: object, field: FieldJudgement): KubeFix {
    const { ref } = this.workload;
    const merge = podSpecPatchOf(this.workload, patch);
    const change = { ...field, object: ref, merge };
    if (ref.kind === 'Pod' || ref.kind === 'Job') return { text, change };
    return { text, change, command: kubectlCommand(ref, 'patch', kubectlTarget(ref), '-p', JSON.stringify(merge)) };
  }

  containerFix(text: Statement, patch: object, field: FieldJudgement): KubeFix {
    const [list, name] = [this.isInit ? 'initContainers' : 'containers', this.container?.name];
    // A patch that names an injected sidecar would add a container without an image to the template.
    const isDeclared = locateFields(declaredPodSpecOf(this.workload).spec, `${list}.name`).some(
      ({ value }) => value === name,
    );
    const judged = {
      ...field,
      path: `${list}[name=${name}].${field.path}`,
      isShownWrong: field.isShownWrong && isDeclared,
    };
    return this.patchFix(text, { [list]: [{ name, ...patch }] }, judged);
  }

  relevantFieldFix(field: Pick<Field, 'path'> | undefined, hint?: Statement): KubeFix | undefined {
    return field && relevantFieldFix(this.workload.ref, shortPath(field.path), hint);
  }
}

const shortPath = (path: string): string => path.replace(/^(spec\.jobTemplate\.)?spec\.template\.spec\./, '');

/** Drops the service account token volume and the two default tolerations, which every pod has. */
const withoutToken = (value: unknown): unknown =>
  Array.isArray(value)
    ? value.filter((one) => one?.name !== 'kube-api-access' && one?.tolerationSeconds !== 300)
    : value;
