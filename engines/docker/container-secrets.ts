import { knownSecrets } from '../../model/secrets/known-secrets.ts';
import { learnObjectSecrets, learnSettingSecrets } from '../../model/secrets/learn-secrets.ts';
import {
  type ContainerSettings,
  composeServiceOf,
  dockerComposeLabels,
  homeostatContainerLabels,
} from './container.ts';

const namingLabels = [
  dockerComposeLabels.project,
  dockerComposeLabels.service,
  homeostatContainerLabels.workload,
  homeostatContainerLabels.instance,
];

/** Makes the secrets in a container's definition known to the redactor. Call it before the container's log is read. */
export function learnContainerSecrets({ Name = '', Config }: ContainerSettings): void {
  knownSecrets.readOnce(JSON.stringify([Name, Config]), () => {
    const { Env, Image, Entrypoint, Cmd, Healthcheck } = Config;
    const labels = Config.Labels ?? {};
    for (const entry of Env ?? []) {
      const [name = '', ...value] = entry.split('=');
      learnSettingSecrets(name, value.join('='));
    }
    learnObjectSecrets({ image: Image, labels, Healthcheck, command: [Entrypoint ?? [], Cmd ?? []].flat() });
    for (const name of [Name.replace(/^\//, ''), composeServiceOf(labels), ...namingLabels.map((key) => labels[key])])
      knownSecrets.addPublicName(name ?? '');
  });
}
