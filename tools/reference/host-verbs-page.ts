import { forcedCommandFor, loadHostFeatures } from '../../engines/hosts/load-features.ts';
import { hostsSettings } from '../../engines/hosts/settings.ts';
import { markdownPage, markdownTable } from './markdown.ts';

const features = await loadHostFeatures();

/** Each setting that adds verbs, after those that it builds on. */
const grants: Readonly<Record<string, object>> = {
  hosts: {},
  units: { units: ['UNIT'] },
  reboot: { reboot: true },
  packages: { packages: { install: false } },
  'packages.install': { packages: { install: true } },
  'packages.restartServices': { packages: { install: true, restartServices: true } },
  'security.journal': { security: { journal: true } },
  'security.cpu': { security: { cpu: true } },
  'security.egress': { security: { egress: true } },
  'containment.block': { containment: { block: true } },
  'containment.throttle': { containment: { throttle: true } },
  'containment.lock': { containment: { lock: true } },
};

export function hostVerbsPage(): string {
  const host = { name: 'host', address: 'host', sshArgs: [], groups: [], labels: {} };
  const granted = Object.entries(grants).flatMap(([key, settings]) =>
    forcedCommandFor(features, hostsSettings.parse(settings), host).verbs.map((row) => ({ key, row })),
  );
  const rows = [...Map.groupBy(granted, ({ row }) => row[0]).values()].map((same) => {
    const [request, access, what] = same[0]!.row;
    // `packages.restartServices` works only together with `packages.install`.
    const own = same.filter(({ key }, i) => i === 0 || key !== 'packages.restartServices');
    const keys = own.map(({ key }) => key).filter((key, _, all) => !all.some((one) => key.startsWith(`${one}.`)));
    return [`\`${request}\``, keys.includes('hosts') ? 'always' : `\`${keys.join('`, `')}\``, access, what];
  });
  return markdownPage(
    'What the agent can do on a host',
    "The agent's SSH key runs only these requests, as root, and only those that the [settings](../engines/hosts.md) enable. " +
      'The script that `homeostat hosts setup` prints starts with the rows for its host. The policy binds the agent, but not somebody who has its key. `homeostat-session` reads these same requests from its input.',
    markdownTable(['Request', 'Enabled by', 'Access', 'What'], rows),
  );
}
