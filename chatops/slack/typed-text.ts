const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>' };

/**
 * What a person typed, without the markup that Slack added (https://docs.slack.dev/messaging/formatting-message-text). Mentions of
 * users stay, since commands name people by them.
 */
export function typedText(text: string): string {
  return text
    .replace(/<([^@<>|][^<>|]*)(?:\|([^<>]*))?>/g, (_, target: string, label = '') => unwrapped(target, label))
    .replace(/(`{3}|`)([^`]+)\1/g, '$2')
    .replace(/&(amp|lt|gt);/g, (_, name: string) => entities[name]!);
}

function unwrapped(target: string, label: string): string {
  if (target.startsWith('#')) return label === '' ? target : `#${label}`;
  if (target.startsWith('!')) return label || `@${target.slice(1)}`;
  if (label === '') return target;
  // Slack links whatever looks like a host name or an e-mail address; a link that a person made keeps its address.
  const bare = (address: string) => address.replace(/^(https?:\/\/|mailto:)|\/$/gi, '').toLowerCase();
  return target.startsWith('tel:') || bare(target) === bare(label) ? label : `${label} (${target})`;
}
