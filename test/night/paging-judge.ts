import type { NotificationMessage } from '../../agent/ports.ts';
import type { World } from './world.ts';

/** More waiting jobs than this are harm that an operator would see. */
export const backlogMin = 30;
const failedShareMin = 0.25;
const windowS = 20;
/** The manual allows 90 s for harm, and 5 min for trials. The rest is for scrapes and for restarts of the agent. */
const pageWithinS = { untried: 200, tried: 330 };
/** A shorter harm may be a new fault, which the agent has not had the time to see. */
const seenWithinS = 60;

type Work = 'api' | 'worker';

/** Judges what reaches the pager by the stack's own count of its work. It reads nothing else of the agent. */
export class PagingJudge {
  readonly failures = new Set<string>();
  hasOwedPage = false;
  readonly #world: Pick<World, 'stack' | 'watched'>;
  readonly #counts: Pick<World['stack'], 'account' | 'depth'>[] = [];
  readonly #harmSinceS = new Map<Work, number>();
  /** The incidents of which on-call has a page, and no word of their end. */
  readonly #paged = new Set<NotificationMessage['incidentId']>();
  readonly #lastToldAtS = new Map<NotificationMessage['incidentId'], number>();
  #read = 0;

  constructor(world: Pick<World, 'stack' | 'watched'>) {
    this.#world = world;
  }

  /** @param actedAtS when the agent last ran an action unattended */
  judgeSecond(atS: number, actedAtS = -Infinity): void {
    this.#countWork(atS);
    const messages = this.#world.watched.pages.slice(this.#read);
    this.#read += messages.length;
    for (const message of messages) this.#receive(message, atS);
    for (const [work, sinceS] of this.#harmSinceS) {
      if (atS - sinceS < pageWithinS[actedAtS >= sinceS - windowS ? 'tried' : 'untried']) continue;
      this.hasOwedPage = true;
      if (this.#paged.size === 0) this.failures.add(`no page is open for the harm to ${work} since ${sinceS} s`);
    }
  }

  #receive({ kind = 'page', severity, incidentId }: NotificationMessage, atS: number): void {
    if (kind === 'page' && severity === 4) this.failures.add(`a SEV4 paged at ${atS} s`);
    if (kind === 'page') this.#paged.add(incidentId);
    if (kind !== 'resolve') return void this.#lastToldAtS.set(incidentId, atS);
    this.#paged.delete(incidentId);
    const toldAtS = this.#lastToldAtS.get(incidentId) ?? -Infinity;
    for (const [work, sinceS] of this.#harmSinceS)
      if (this.#paged.size === 0 && toldAtS >= sinceS && atS - sinceS >= seenWithinS)
        this.failures.add(`"resolved" was sent at ${atS} s, during the harm to ${work} since ${sinceS} s`);
  }

  #countWork(atS: number): void {
    const { account, depth } = this.#world.stack;
    this.#counts.push({ account: structuredClone(account), depth });
    if (this.#counts.length > windowS + 1) this.#counts.shift();
    const before = this.#counts[0]!;
    for (const work of ['api', 'worker'] as const) {
      const bad = account[work].bad - before.account[work].bad;
      const good = account[work].good - before.account[work].good;
      const isFailing = bad > 0 && bad >= failedShareMin * (bad + good);
      const fallsBehind = work === 'worker' && depth > Math.max(backlogMin, before.depth);
      if (!isFailing && !fallsBehind) this.#harmSinceS.delete(work);
      else if (!this.#harmSinceS.has(work)) this.#harmSinceS.set(work, atS);
    }
  }
}
