import type { EngineQuery, EngineQuerySubject, Integration } from '../agent/integration.ts';
import { redactText } from '../agent/knowledge/redact.ts';
import type { Config } from '../config/config.ts';
import { noAids } from '../investigate/tools/reading-aids.ts';
import { bindTranslatorToLanguage } from '../model/messages/language.ts';
import { withoutColourCodes } from '../model/strings/colour-codes.ts';
import type { EngineQueryResult } from '../views/agent-api.ts';
import {
  type ConfiguredIntegration,
  configuredIntegrations,
  type IntegrationPorts,
  integrationContextOf,
} from './open-integrations.ts';
import { createIntegrationIdPrefixer } from './prefix-ids.ts';
import type { SecretPseudonymizer } from './safe-names.ts';
import { runWithTimeout } from './with-timeout.ts';

/**
 * Runs the integrations' diagnostic queries about one entity.
 * @param subjects the entity's id and name in each integration, keyed by integration name
 */
export type IntegrationQueryRunner = (
  subjects: ReadonlyMap<string, EngineQuerySubject>,
) => Promise<EngineQueryResult[]>;

const queryTimeoutMs = 3_000;
const linesMax = 50;
const lineCharsMax = 500;

/**
 * Runs the integrations' diagnostic queries in parallel. Results are truncated and redacted; a failed query returns its
 * error.
 */
export function createIntegrationQueryRunner(
  { config, integrations }: { readonly config: Config; readonly integrations: readonly Integration[] },
  ports: IntegrationPorts,
  names: SecretPseudonymizer,
  aids = noAids,
): IntegrationQueryRunner {
  const context = integrationContextOf(config, ports);
  const runQuery = async (
    { entry, integration }: ConfiguredIntegration,
    question: EngineQuery,
    known: EngineQuerySubject,
  ) => {
    const revealed = names.reveal(known) ?? known;
    const subject = entry.isNamed
      ? createIntegrationIdPrefixer(entry.name, integration.owns).questioned(revealed)
      : revealed;
    const t = bindTranslatorToLanguage();
    try {
      const output = await runWithTimeout(ports, aids.timeoutMs(queryTimeoutMs), (signal) =>
        question.ask(entry.settings, subject, { ...context, signal }, t),
      );
      // Redact the joined text, because a private key spans several lines.
      const lines =
        output.length === 0 ? [] : redactText(aids.nameAddresses(withoutColourCodes(output.join('\n')))).split('\n');
      return { lines: lines.slice(-linesMax).map((line) => line.slice(0, lineCharsMax)), problem: null };
    } catch (error) {
      return { lines: [], problem: redactText((error as Error).message) };
    }
  };
  return (subjects) =>
    Promise.all(
      configuredIntegrations(config, integrations).flatMap((configured) => {
        const integration = configured.entry.name;
        const subject = subjects.get(integration);
        if (subject === undefined) return [];
        return Object.entries(configured.integration.questions ?? {})
          .filter(([, { about }]) => about.includes(subject.kind))
          .map(async ([question, one]) => ({
            integration,
            question,
            means: one.means,
            ...(await runQuery(configured, one, subject)),
          }));
      }),
    );
}
