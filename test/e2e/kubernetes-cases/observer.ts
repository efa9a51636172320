import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { IncidentSummary } from '../../../views/incident.ts';
import { programPath } from '../fixture/program.ts';
import { startKubernetesAgent } from '../kubernetes/start-agent.ts';
import type { CaseOutput } from './score.ts';

/** Starts the agent in mode `observe`, and reads what it found through the command line, as a user would. */
export async function startObserver() {
  const policy = '{ version: 1, name: observe-only, mode: observe, timezone: UTC, rules: [] }';
  const agent = await startKubernetesAgent({}, [], { policy });
  const cli = async (...args: string[]) => {
    const command = [programPath(), ...args, '--config', agent.config, '--lang', 'en'];
    const env = { ...process.env, COLUMNS: '500' };
    // A non-zero exit code can accompany an answer, such as `status` with findings.
    const { stdout } = await promisify(execFile)(process.execPath, command, { env, maxBuffer: 2 ** 26 }).catch(
      (error: { stdout?: string }) => (error.stdout ? { stdout: error.stdout } : Promise.reject(error)),
    );
    return stdout;
  };
  return {
    /** Lists incidents and warnings once, and returns a function that selects those of one namespace. */
    async snapshot() {
      const incidents: IncidentSummary[] = JSON.parse(await cli('incident', 'ls', '-o', 'json')).incidents;
      const warnings: string[] = JSON.parse(await cli('status', '-o', 'json')).status.warnings ?? [];
      return async (namespace: string, question: string): Promise<CaseOutput> => {
        const findings = warnings.filter((line) => line.includes(namespace));
        for (const { id, entity, title, causes } of incidents) {
          // Match only these fields: the full text may mention other namespaces on the same node.
          if (JSON.stringify([entity, title, causes[0]]).includes(namespace))
            findings.push(await cli('incident', 'show', id));
        }
        return { findings, answer: await cli('ask', question, '--model', 'none') };
      };
    },
    [Symbol.asyncDispose]: agent[Symbol.asyncDispose],
  };
}
