import type { ObjectRef } from '../../../../model/conditions/condition.ts';
import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { matchesLabelSelector } from '../../label-selector.ts';
import type { KubeLabelSelector } from '../../objects.ts';
import { parseQuantity } from '../../quantity.ts';
import { firstValueAtFieldPath } from '../field-paths.ts';
import type { CauseExplanation } from '../semantics/explanation.ts';
import type { CachedKubeObject } from '../shapes.ts';

/** Why no PersistentVolume of its class binds to a pending claim. */
export function explainUnboundClaim(
  claim: CachedKubeObject,
  volumes: readonly CachedKubeObject[],
): CauseExplanation | null {
  const { name, namespace } = claim.metadata;
  const isReleased = ({ status }: CachedKubeObject) => status?.phase === 'Released';
  const own = volumes.filter(isReleased).find((one) => {
    const earlier = firstValueAtFieldPath<ObjectRef>(one, 'spec.claimRef');
    return one.metadata.name === claim.spec?.volumeName || (earlier?.name === name && earlier.namespace === namespace);
  });
  if (own)
    return {
      why: templated(
        phrase(
          'The claim {0} cannot bind: PersistentVolume {1} is Released, and its claimRef still names a deleted claim',
        ),
        name,
        own.metadata.name,
      ),
      fix: {
        text: templated(
          phrase(
            'If its data is meant for this claim, let spec.claimRef of the volume name the claim, without a uid. Do not delete the volume',
          ),
        ),
      },
    };
  const free = volumes.filter(({ status }) => status?.phase === 'Available');
  if (free.length === 0 || !free.every((one) => mismatchOf(claim, one))) return null;
  return {
    why: templated(
      phrase('The claim {0} cannot bind: PersistentVolume {1} does not match its {2}'),
      name,
      free[0]!.metadata.name,
      mismatchOf(claim, free[0]!)!,
    ),
  };
}

function mismatchOf({ spec: asked = {} }: CachedKubeObject, { spec = {}, metadata }: CachedKubeObject): string | null {
  const bytesAt = (root: object, path: string) => parseQuantity(firstValueAtFieldPath<string>(root, path)) ?? 0;
  const [modes = [], offered = []] = [asked.accessModes, spec.accessModes] as string[][];
  if (modes.some((one) => !offered.includes(one))) return 'accessModes';
  if (bytesAt(asked, 'resources.requests.storage') > bytesAt(spec, 'capacity.storage'))
    return 'resources.requests.storage';
  if (asked.selector && !matchesLabelSelector(asked.selector as KubeLabelSelector, metadata.labels ?? {}))
    return 'selector';
  return ['volumeMode', 'storageClassName'].find((key) => (asked[key] ?? '') !== (spec[key] ?? '')) ?? null;
}
