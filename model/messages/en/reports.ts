import { formatDateTimeWithZone } from '../../text.ts';
import { t } from '../language.ts';

/** Messages about external alerts, silences and changes. */
export const reportMessages = {
  'alert-fires': ({ rule, text }: { rule: string; text: string }) =>
    t`alert ${rule} fires${text === '' ? '' : `: ${text}`}`,

  'quiet-asked': (it: { source: string; by: string; why: string; untilMs: number }) =>
    t`no pages until ${formatDateTimeWithZone(it.untilMs)}: silenced in ${it.source} by ${it.by}${it.why === '' ? '' : `, "${it.why}"`}`,

  // Why no cause is named if an alert is the only evidence, with what the operator should check
  'alert-of-stranger': ({ name, rule }: { name: string; rule: string }) =>
    t`alert ${rule} is about ${name}, which no integration knows: check its labels and which integration should cover it`,
  'alert-alone': () => t`an alert fires, but no integration reports a fault that explains it`,
};
