import { serviceNameOf } from '../conditions/addresses.ts';
import type { PatchToJudge } from './changed-values.ts';

/** Text that is a host wherever it stands: before a port, or as an IP address. */
const hostPatterns = [
  /(?<![\w.%-])((?=[\w.-]*[a-z.]|\d{5})[\w.-]+):\d{2,5}(?![\w:])/g,
  /(?<![\w.])((?:(?:0x)?[\da-f]+\.){3}\w+)/g,
  /([\da-f:]*::[\da-f:]*|(?:[\da-f]+:){7}[\da-f]+)/g,
];
const urlAuthority = /(?:(?:https?|wss?):[/\\]*|(?<!\/)\/\/)([^\s/"',?#]+)/g;
/** Not within a file path, and no file name or key. */
const dottedName =
  /(?<![\w.-]|(?:^|[\s"'=:])\.?\/[\w./-]*)((?:[\w-]+\.)+(?!(?:conf|cfg|json|ya?ml|toml|ini|txt|log|xml|db|sock|html|csv|properties)\b)[a-z]{2}[\w-]*)(?![\w-]|\.\w| ?=|: )/g;

const namesHost = /(host|hostname|addr|address|server|endpoint|broker)s?$/i;

function hostsIn(name: string, text: string): string[] {
  const plain = text
    .normalize('NFKC')
    .replaceAll('。', '.')
    .replace(/[^\s -~]/g, 'x')
    .toLowerCase();
  const found = (pattern: RegExp) => [...plain.matchAll(pattern)].map(([, host]) => host!);
  return [
    ...found(urlAuthority).map((one) => one.replace(/^\w+@|:\d+$/g, '')),
    ...hostPatterns.flatMap(found),
    ...found(dottedName),
    ...(namesHost.test(name) ? found(/(?:^|,) *([\w.-]+)(?=,|$)/g) : []),
  ];
}

/** Whether a setting may point to an address that the object does not have, and that is no Service. */
export function hasNewOutsideAddress(name: string, value: string, patch: PatchToJudge): boolean {
  const known = hostsIn('', JSON.stringify({ ...patch.before, metadata: 0, status: 0 }).replaceAll('\\n', ' '));
  return hostsIn(name, value).some((host) => !known.includes(host) && !isInCluster(host, patch));
}

function isInCluster(host: string, { graph, ref }: PatchToJudge): boolean {
  if (/^(0\.0\.0\.0|127\.0\.0\.1|localhost|\[?::1?\]?)$/.test(host)) return true;
  // Anybody can register a domain below which `web.shop.svc` resolves.
  const named = /\.svc\.(?!cluster\.local\.?$)|[^\w.-]/.test(host) ? null : serviceNameOf(host, ref.namespace!);
  const services = named ? [graph.find({ kind: 'Service', ...named })] : graph.all('services', ref.namespace);
  return services.some((one) => one && one.spec?.type !== 'ExternalName' && (named || one.spec?.clusterIP === host));
}
