import { randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { expect } from 'vitest';
import type { EngineQuerySubject, IntegrationCheckContext, IntegrationContext } from '../../agent/integration.ts';
import type { ActionCall, EngineActionResponse, FreshFactsResponse } from '../../agent/ports.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { t } from '../../model/messages/language.ts';
import { lastPart } from '../contract/watch-collector.ts';

const contextIn = (folder: string) =>
  ({
    clock: { nowMs: Date.now },
    calls: { take: () => true, used: () => 0, perMinute: Infinity },
    kept: { read: () => null, write: () => {} },
    pathOf: (written: string) => resolve(folder, written),
  }) as unknown as IntegrationContext & IntegrationCheckContext;

const named = (kind: string) => builtInIntegrations.find((one) => one.kind === kind)!;

/** The `homeostat doctor` output for one integration. */
export async function doctorOutputOf(kind: string, settings: object, withinMs = 20_000): Promise<string> {
  const context = { ...contextIn('.'), signal: AbortSignal.timeout(withinMs) };
  const findings = await named(kind).check(named(kind).settings.parse(settings), context);
  return findings.map(({ result, says }) => `${result} ${says}`).join('\n');
}

/** Opens an integration, so that a test can poll it, query it and run actions. */
export async function openIntegrationDriver(kind: string, settings: object, folder: string) {
  const open = await named(kind).open(named(kind).settings.parse(settings), contextIn(folder));
  if (!open.ok) throw new Error(JSON.stringify(open));
  return {
    async poll() {
      const answer = await new Promise<FreshFactsResponse>((done) =>
        open.collector.readFacts({ entities: [], timeoutMs: 20_000 }, done),
      );
      if (!answer.ok) throw new Error(answer.message);
      return lastPart(answer.observations)!;
    },
    /** Runs the integration's first query. */
    async ask(subject: EngineQuerySubject): Promise<string> {
      const [question] = Object.values(named(kind).questions ?? {});
      const context = { ...contextIn(folder), signal: AbortSignal.timeout(20_000) };
      return (await question!.ask(named(kind).settings.parse(settings), subject, context, t)).join('\n');
    },
    /** Runs an action and reads it back while its status is unknown. Returns `STATUS detail`. */
    async act(spec: ActionSpec): Promise<string> {
      const call = {
        actionId: randomUUID(),
        incidentId: 'INC-0001',
        spec,
        epoch: 1,
        generation: null,
        timeoutMs: 90_000,
      } as ActionCall;
      const atMs = Date.now();
      let answer = await new Promise<EngineActionResponse>((done) => open.actuator!.apply(call, done));
      const status = async () => {
        if (answer.status === 'unknown')
          answer = await new Promise((done) => open.actuator!.readBack(call, atMs, done));
        return answer.status;
      };
      await expect.poll(status, { timeout: 90_000, interval: 1_000, message: answer.detail }).not.toBe('unknown');
      return `${answer.status} ${answer.detail}`;
    },
    [Symbol.asyncDispose]: async () => open.close?.(),
  };
}
