import { z } from 'zod';
import type { CheckContext, Finding } from '../../../agent/integration.ts';
import { t } from '../../../model/words/language.ts';
import { KubeResources } from '../../kube-resources.ts';
import type { OperatorSettings } from '../settings.ts';
import { resourceTypes } from './resources.ts';

const review = z.object({ status: z.object({ allowed: z.boolean() }) });

/** For `doctor`. What a poll needs fails the poll; this finds what only an action would miss. */
export async function checkPermissions(settings: OperatorSettings, context: CheckContext): Promise<Finding[]> {
  const kube = new KubeResources(settings, context);
  const wanted = (settings.namespaces.length === 0 ? [''] : settings.namespaces).flatMap((namespace) =>
    Object.values(resourceTypes).flatMap(({ plural: resource }) =>
      ['get', 'patch'].map((verb) => ({ group: 'flink.apache.org', resource, verb, namespace })),
    ),
  );
  const ask = async (resourceAttributes: (typeof wanted)[number]) => {
    const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
    const body = { spec: { resourceAttributes } };
    const answer = await kube.send({ method: 'POST', path, body, signal: context.signal });
    const { verb, resource, namespace } = resourceAttributes;
    return review.parse(answer).status.allowed ? [] : [`${verb} ${resource}${namespace && ` (${namespace})`}`];
  };
  const warning = (says: string): Finding[] => [
    { result: 'WARN', what: 'RBAC', says, fix: t`docs/engines/${'flink'}.md lists what it needs` },
  ];
  return Promise.all(wanted.map(ask)).then(
    (all) => (all.flat().length === 0 ? [] : warning(t`actions on Flink jobs lack: ${all.flat().join(', ')}`)),
    ({ message }) => warning(t`permissions were not checked: ${message}`),
  );
}
