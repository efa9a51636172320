import type { KubeRequest, KubernetesApi } from '../../shared/kube-api.ts';
import { kubeApiPath, withKubeSelectorQuery } from '../collections.ts';
import { KubeListWatch, type KubeListWatchOptions } from '../list-watch.ts';
import type { KubernetesObject } from '../objects.ts';
import type { KubeChangeHistory } from './change-history.ts';
import { releaseAnnotations } from './helm-releases.ts';

/** The control plane writes a Secret for each token. */
const ofWorkloads = 'type!=kubernetes.io/service-account-token';

/** With no other type to fall back on, a server that cannot leave out the content refuses the request. */
const metadataOnly = (request: KubeRequest, kind: string): KubeRequest => ({
  ...request,
  headers: { accept: `application/json;as=${kind};g=meta.k8s.io;v=v1` },
});

/** The annotation of a client-side apply repeats the content, so only those that name a Helm release are kept. */
function withoutAnnotations({ metadata }: KubernetesObject): KubernetesObject {
  const { annotations: all = {}, managedFields = [], ...rest } = metadata;
  const annotations = Object.fromEntries(releaseAnnotations.flatMap((key) => (key in all ? [[key, all[key]]] : [])));
  // Whoever wrote the content last is its author, and a new version stands for the content.
  const writers = managedFields.map((entry) => ({ ...entry, fieldsV1: { 'f:revision': {} } }));
  return { metadata: { ...rest, annotations, managedFields: writers } } as KubernetesObject;
}

/** Records when Secrets are written, and by whom, without asking for their content. It does nothing where that is forbidden. */
export function watchSecretVersions(
  { api, clock, timer }: Pick<KubeListWatchOptions<KubernetesObject>, 'api' | 'clock' | 'timer'>,
  namespaces: readonly string[],
  history: KubeChangeHistory,
): KubeListWatch<KubernetesObject>[] {
  const ofMetadata: KubernetesApi = {
    ...api,
    request: (request) => api.request(metadataOnly(request, 'PartialObjectMetadataList')),
    follow: (request, ...rest) => api.follow(metadataOnly(request, 'PartialObjectMetadata'), ...rest),
  };
  return (namespaces.length > 0 ? namespaces : [null]).map(
    (namespace) =>
      new KubeListWatch<KubernetesObject>({
        api: ofMetadata,
        clock,
        timer,
        path: withKubeSelectorQuery(kubeApiPath('v1', 'secrets', namespace), ofWorkloads),
        isOne: false,
        transform: (secret) => ({ metadata: { ...withoutAnnotations(secret).metadata, managedFields: [] } }),
        onWhole: ({ before, after }, isFirstList) =>
          history.recordSecret(before, after && withoutAnnotations(after), clock.nowMs(), isFirstList),
        onListed: () => history.listed('Secret', namespace, clock.nowMs()),
        onChange: () => {},
      }),
  );
}
