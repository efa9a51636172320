/** The words of a metric's or a setting's name, in lower case and without a plural's `s`. */
export const wordsOfName = (name: string): string[] =>
  name
    .replace(/([a-z])([A-Z])/g, '$1_$2')
    .toLowerCase()
    .replace(/[:.-]+/g, '_')
    .replace(/_in_(use|flight)/g, '_in$1')
    .replace(/_(max(?!imum)|num(?!ber))(?=[a-z]{3})/g, '_$1_')
    .split(/_+/)
    .map((word) => word.replace(/(?<=ss)es$|(?<![su])s$/, ''));

const fillers = /^(|max|maximum|limit|quota|capacity|size|length|depth|count|num|number|of|total|byte|[kmg]i?b)$/;
const nounsOf = (name: string): string[] =>
  wordsOfName(name).flatMap((word) => (fillers.test(word) ? [] : word.replace(/^queued$/, 'queue')));
const namesBytes = (name: string): boolean => wordsOfName(name).some((word) => /^(byte|[kmg]i?b)$/.test(word));

/** Whether a metric is named after all that a setting is, as `relay_queue_length` is after `MAX_QUEUE_SIZE`. */
export function isNamedAfter(metric: string, setting: string): boolean {
  const [own, wanted] = [nounsOf(metric), nounsOf(setting)];
  return wanted.length > 0 && wanted.every((noun) => own.includes(noun)) && namesBytes(metric) === namesBytes(setting);
}
