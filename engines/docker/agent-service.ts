import { statSync } from 'node:fs';
import { stringify } from 'yaml';
import type { AgentServiceRequest, Installation } from '../../model/cluster/installer.ts';
import { t } from '../../model/messages/language.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';

/** Compose would read `$` as the start of a variable. */
const literal = (text: string): string => text.replaceAll('$', '$$$$');
const bind = (path: string) => ({ type: 'bind', source: literal(path), target: literal(path) });

/**
 * A Compose file that keeps the agent running. It is a project of its own, so that the agent does not watch itself,
 * and `docker compose down` on the application leaves it running.
 */
export function composeServiceFor(socketPath: string, request: AgentServiceRequest): Installation {
  const { file, folder, configFile, clusterId, version, variables } = request;
  const socketGroup = statSync(socketPath, { throwIfNoEntry: false })?.gid;
  const homeostat = {
    image: `\${HOMEOSTAT_IMAGE:-homeostat:${version}}`,
    command: ['run', '--config', literal(configFile)],
    restart: 'unless-stopped',
    // The configuration names published ports on 127.0.0.1, and the command line looks for the API there.
    network_mode: 'host',
    // The state is readable only by its owner, who must still be able to use the command line.
    user: `${process.getuid?.() ?? 0}:${process.getgid?.() ?? 0}`,
    ...(socketGroup !== undefined && { group_add: [String(socketGroup)] }),
    // The folder keeps its path, so that the commands that the agent prints also work outside the container.
    volumes: [bind(folder), bind(socketPath)],
    environment: variables,
    read_only: true,
    tmpfs: ['/tmp'],
    cap_drop: ['ALL'],
    security_opt: ['no-new-privileges:true'],
    stop_grace_period: '30s',
  };
  const name = `homeostat-${clusterId.toLowerCase().replaceAll('.', '-')}`;
  const head = t`Keeps the agent running. Reference: docs/guides/own-stack.md`;
  return {
    text: `# ${head}\n${stringify({ name, services: { homeostat } }, { lineWidth: 0, version: '1.1' })}`,
    // A `.env` file or a variable that names the application's project must not put the agent into that project.
    command: `docker compose --project-name ${name} --file ${shellQuote(file)} up --detach`,
    notes: [
      t`It needs the image ${`homeostat:${version}`}: in a checkout, run \`npm run image && docker load --input out/homeostat.tar\`.`,
    ],
  };
}
