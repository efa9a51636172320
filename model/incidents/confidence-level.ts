import { t } from '../messages/language.ts';

/** A cause's confidence is a sum of chosen weights and no measured frequency, so screens show a level instead of the number. */
export function confidenceLevelText(confidence: number): string {
  if (confidence >= 0.8) return t`high confidence`;
  return confidence >= 0.6 ? t`medium confidence` : t`low confidence`;
}
