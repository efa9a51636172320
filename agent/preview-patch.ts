import { formatEngineObjectRef } from '../model/conditions/condition.ts';
import { phrase } from '../model/messages/language.ts';
import { type PatchPreview, type PatchRequest, patchRefusal } from '../model/patches/resource-patch.ts';
import { templated } from '../model/statement.ts';
import type { Actuator } from './ports.ts';

/** Gets a dry run from the named integration, or else from the only one that has the object. */
export function requestPatchPreview(
  actuators: readonly Actuator[],
  { patch, integration }: { readonly patch: PatchRequest; readonly integration?: string | undefined },
  done: (preview: PatchPreview) => void,
): void {
  const able = actuators.filter(({ name, previewPatch }) => previewPatch && (integration ?? name) === name);
  const object = formatEngineObjectRef(patch.object);
  if (able.length === 0)
    done(patchRefusal('PATCH_UNAVAILABLE', templated(phrase('No integration can patch {0}'), object)));
  const answers: PatchPreview[] = [];
  for (const actuator of able)
    actuator.previewPatch?.(patch, (answer) => {
      if (answers.push(answer) < able.length) return;
      const found = answers.filter((one) => one.ok || one.code !== 'PATCH_NOT_FOUND');
      const several = phrase('Several clusters may have {0}. Propose the patch for an incident in one of them');
      const isAmbiguous = found.length > 1 && found.some(({ ok }) => ok);
      done(isAmbiguous ? patchRefusal('PATCH_INVALID', templated(several, object)) : (found[0] ?? answer));
    });
}
