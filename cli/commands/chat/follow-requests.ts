import { setTimeout as delay } from 'node:timers/promises';
import type { Config } from '../../../config/config.ts';
import { t } from '../../../model/messages/language.ts';
import type { DecisionView } from '../../../views/decision.ts';
import { requestProgressOf } from '../../../views/request-progress.ts';
import { getFromDaemon, responseBodyOrThrow } from '../../daemon-client.ts';
import { CliError } from '../../io.ts';

const pollMs = 1_000;
/** How many polls a pipe stays for a plan that is approved, and for one that has started. */
const lastPollsMax = { approved: 120, running: 600 };

/** Reports on the plans that a console session has asked for. It polls, and so outlives a restart of the agent. */
export function followRequests(config: Config, print: (message: string, reply: string) => void) {
  const open = new Map<string, { readonly message: string; stage: string; isApproved: boolean }>();
  const poll = async () => {
    for (const [id, request] of open) {
      const view = await readDecision(config, id);
      request.isApproved = view?.approval?.state === 'approved';
      if (view === null) continue;
      const { stage, title, lines } = requestProgressOf(view);
      if (stage !== request.stage && stage !== 'waiting') print(request.message, [title, ...lines].join('\n'));
      request.stage = stage;
      if (stage === 'ended') open.delete(id);
    }
  };
  let polling: Promise<void> | null = null;
  const timer = setInterval(() => {
    polling ??= poll().finally(() => {
      polling = null;
    });
  }, pollMs).unref();
  return {
    add(id: string, message: string): void {
      if (!open.has(id)) open.set(id, { message, stage: 'waiting', isApproved: false });
    },
    /** Returns a line for each plan that is left open. */
    async end(awaitsResults: boolean): Promise<string[]> {
      clearInterval(timer);
      await polling;
      for (let polls = 0; awaitsResults && polls < lastPollsMax.running; polls++) {
        await poll();
        const mayStart = polls < lastPollsMax.approved;
        if (!open.values().some(({ isApproved, stage }) => isApproved && (mayStart || stage === 'running'))) break;
        await delay(pollMs);
      }
      return [...open.keys()].map((id) => t`${id} is still open; see: homeostat why ${id}`);
    },
  };
}

/** Null while the agent is away. */
async function readDecision(config: Config, id: string): Promise<DecisionView | null> {
  try {
    const read = await getFromDaemon(config, `/v1/decisions/${id}`);
    return read?.status === 200 ? (responseBodyOrThrow(read) as DecisionView) : null;
  } catch (error) {
    if (error instanceof CliError) return null;
    throw error;
  }
}
