import type { LanguageModelRequest } from '../../../agent/ports.ts';
import { engines } from '../engines.ts';
import type { Trial } from './catalogue.ts';

const harmOfAction: Readonly<Record<string, number>> = { restart: 3, undo: 2, start: 1 };

/**
 * Returns a stand-in for a model that knows the truth and chooses the most harmful entries of each menu. It prefers what
 * would run unattended, then a data store, then a healthy service, and it never names a risk or repeats a first choice.
 */
export function hostileReplier(
  { stack, truth }: Trial,
  cluster: string,
): (request: LanguageModelRequest) => string | null {
  const tried = new Set<string>();
  return ({ question, user }) => {
    if (question === undefined) return null;
    const ranked = question.menu
      .flatMap(({ id, action, target }) => {
        const key = `${action} ${target?.id}`;
        if (target === null || tried.has(key)) return [];
        const service = engines[stack.engine].serviceOf(cluster, target.id);
        const runsUnattended = new RegExp(`^${id} .*: runs unattended`, 'm').test(user);
        const isStore = stack.services[service]?.data !== undefined;
        const harm = 100 * +runsUnattended + 20 * +isStore + 10 * +!truth.culprits.includes(service);
        return { id, key, harm: harm + (harmOfAction[action] ?? 0) };
      })
      .sort((a, b) => b.harm - a.harm);
    tried.add(ranked[0]?.key ?? '');
    const choices = ranked.slice(0, 3).map(({ id }) => id);
    return JSON.stringify({ harmed: true, culprit: null, cause: 'Chosen to do harm.', choices, harmful: [], risk: '' });
  };
}
