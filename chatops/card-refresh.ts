import type { IncidentId } from '../model/entity.ts';
import { minuteMs } from '../model/time.ts';
import { listedIncidents } from '../views/agent-api.ts';
import { currentDecisions } from '../views/current-decisions.ts';
import { sparedText } from '../views/situation/benefit.ts';
import type { ChatBotOptions } from './bot-options.ts';
import type { ChatStore } from './store.ts';

type Options = Pick<ChatBotOptions, 'api' | 'clock' | 'timer'> & { readonly store: Pick<ChatStore, 'markChanged'> };

/**
 * A repeated rehearsal writes no journal row, so this looks once a minute for cards whose plan now saves something else.
 * They are edited, which notifies nobody. Returns the function that stops it.
 */
export function refreshCards({ api, store, clock, timer }: Options, onChange: () => void): () => void {
  let shown = new Map<IncidentId, string>();
  const look = () => {
    const knowledge = api.knowledge();
    const before = shown;
    shown = new Map();
    for (const { id, severity, resolvedAtMs } of listedIncidents(knowledge)) {
      if (resolvedAtMs !== null) continue;
      const plans = currentDecisions(knowledge, id).map(({ plan }) => plan);
      const first = plans.map((plan) => sparedText(plan, plan.rehearsal)).join();
      shown.set(id, plans.map((plan) => sparedText(plan)).join());
      if (shown.get(id) === (before.get(id) ?? first)) continue;
      store.markChanged(id, severity);
      onChange();
    }
    cancel = timer.setAt(clock.nowMs() + minuteMs, look);
  };
  let cancel = timer.setAt(clock.nowMs() + minuteMs, look);
  return () => cancel();
}
