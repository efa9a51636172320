import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { addDrafts } from '../../../cli/commands/review/commands-file.ts';
import { acceptedCommands, listCommands } from '../../../config/commands/acceptance.ts';
import { parseCommands } from '../../../config/commands/read-commands.ts';
import { commandsSchema } from '../../../config/commands/schema.ts';
import { parseConfig } from '../../../config/config.ts';
import { builtInIntegrations } from '../../../daemon/integrations.ts';
import { application, clusterWith } from '../../cli/init-cluster.ts';
import { adminShell } from './cluster.ts';

const described = (name: string, secret: string) => ({
  name,
  workload: 'shop/web',
  purpose: 'Why.',
  credentials: { TOKEN: { secret, key: 'token' } },
});

/** Words that Helm, which reads YAML 1.1, could take for something else. */
const exec = ['sh', '-c', 'echo "{{ .Values }}" <a\n  echo 1: # 2', 'on', '0o7', '1e3', '007', '1:30', '~'];

/** Not for a concurrent suite, in which `clusterWith` would remove its folder when another test ends. */
export function testReviewedValues(): void {
  test('the chart installs what the review has accepted, and mounts only those Secrets', async () => {
    const { init, run, folder, read, write } = await clusterWith(application('shop'));
    await init('--policy autonomous');
    write('out/helm-values.yaml', `${read()}isolatePods: true\n`);
    const probes = [described('order', 'probe'), described('unread', 'admin')].map((entry) => ({ ...entry, exec }));
    const repairs = [{ ...described('cool', 'repair'), exec, effects: [], timeout: '30s', advice: 'unattended' }];
    addDrafts(join(folder, 'out/homeostat.yaml'), commandsSchema.parse({ probes, repairs }));
    const { stdout } = await run(
      'review --config out/homeostat.yaml --accept order cool --unattended --role shop/web=gateway',
    );
    expect(stdout).toMatch(/pods\/exec in: shop.*helm upgrade --install homeostat .* --kube-context lab/s);

    const made = parseAllDocuments(
      await adminShell(`helm template homeostat charts/homeostat -f ${folder}/out/helm-values.yaml`),
    );
    const objects = made.map((one) => one.toJS());
    const { data } = objects.find((one) => one?.kind === 'ConfigMap');
    const commands = parseCommands(data['commands.yaml'], 'commands.yaml');
    const accepted = commands.ok ? listCommands(acceptedCommands(commands.commands)) : [];
    expect(
      accepted.map(({ entry }) => entry.name),
      stringify(commands),
    ).toEqual(['order', 'cool']);
    const installed = parseConfig(data['homeostat.yaml'], '/etc/homeostat/homeostat.yaml', {
      kinds: builtInIntegrations,
    });
    expect(installed).toMatchObject({
      config: { commands: '/etc/homeostat/commands.yaml', roles: { 'shop/web': 'gateway' } },
    });
    expect(data['homeostat.yaml']).not.toContain('[guess]');
    expect(parsePolicy(data['policy.yaml'], 'policy.yaml').ok).toBe(true);
    const actions = parse(data['policy.yaml']).rules.flatMap((rule: { actions: string[] }) => rule.actions);
    expect(actions).toEqual(expect.arrayContaining(['instance.isolate', 'custom.cool']));

    const [volume] = objects.find((one) => one?.kind === 'Deployment').spec.template.spec.volumes;
    expect(volume.projected.sources.slice(1)).toEqual(
      ['probe', 'repair'].map((name) => ({
        secret: { name, optional: true, items: [{ key: 'token', path: `command-secrets/${name}/token` }] },
      })),
    );
    const roles = objects.filter((one) => one?.kind === 'Role' && JSON.stringify(one).includes('pods/exec'));
    expect(roles.map(({ metadata }) => metadata.namespace)).toEqual(['shop']);
  });
}
