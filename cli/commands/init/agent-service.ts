import { join } from 'node:path';
import { version } from '../../../api/version.ts';
import type { AgentServiceRequest, Installation } from '../../../model/cluster/installer.ts';
import { t } from '../../../model/messages/language.ts';
import { usageError } from '../../io.ts';
import type { Discovery } from './discover.ts';

/** The container inherits these from the shell that starts it. No value is written to the file. */
const proxyVariables = ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY'];

/** For `init --service`: the file that keeps the agent running beside what was discovered. Nothing is written yet. */
export async function prepareAgentService(
  { scans }: Discovery,
  place: Pick<AgentServiceRequest, 'folder' | 'configFile' | 'clusterId'>,
  keyVariable: string | null,
): Promise<Installation & { readonly file: string }> {
  const [engine, other] = scans.filter(({ integration }) => integration.trust === 'engine');
  if (engine?.integration.agentService === undefined || other !== undefined)
    throw usageError(
      '--service',
      t`no Compose service is written for these sources`,
      t`use --compose without --kubeconfig`,
    );
  const file = join(place.folder, 'compose.yaml');
  const variables = keyVariable === null ? proxyVariables : [keyVariable, ...proxyVariables];
  return { file, ...(await engine.integration.agentService(engine.settings, { ...place, file, version, variables })) };
}
