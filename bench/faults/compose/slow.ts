import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { dockerIntegration } from '../../../engines/docker/integration.ts';
import { type CallDelays, serveSlowly } from '../slow-proxy.ts';

/** Puts a slow proxy in place of the socket that the agent's configuration names. */
export function slowDownDocker(agentFolder: string, delays: CallDelays): Promise<Disposable> {
  const [file, path] = [join(agentFolder, 'homeostat.yaml'), join(agentFolder, 'sock')];
  const config = parseDocument(readFileSync(file, 'utf8'));
  const integrations: { kind: string }[] = config.toJS().integrations;
  const index = integrations.findIndex(({ kind }) => kind === dockerIntegration.kind);
  const { socketPath } = dockerIntegration.settings.parse(integrations[index]);
  config.setIn(['integrations', index, 'socketPath'], path);
  writeFileSync(file, config.toString({ lineWidth: 0 }));
  return serveSlowly(createServer(), { path }, (options) => request({ ...options, socketPath }), delays);
}
