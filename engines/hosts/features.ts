import { packagesFeature } from './packages/feature.ts';
import { containmentFeature, securityFeature } from './security/features.ts';
import { systemFeature } from './system-feature.ts';
import { unitsFeature } from './units/feature.ts';

/** Every feature of the engine; feature.ts says how to add one. `system` is first, because the others use what it reads. */
export const features = [
  systemFeature, //
  unitsFeature,
  securityFeature,
  containmentFeature,
  packagesFeature,
] as const;
