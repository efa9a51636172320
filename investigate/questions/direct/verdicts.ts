import type { LivePolicyExplanation } from '../../../agent/guard/policy-analysis/explain-live.ts';
import { indexInventory } from '../../../agent/monitor/inventory-index.ts';
import type { ActionName } from '../../../model/actions.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { t, term } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { verdictEffects } from '../../../model/verdict.ts';
import { safeShellArgument } from '../../../views/query/next-steps.ts';
import { actionTitleOn, someNames } from '../../../views/situation/titles.ts';
import { askedDecisions } from './history.ts';
import { type DirectAnswer, idsText, type LiveQuery, listText, subjectText, unknownAnswer } from './query.ts';
import { answerLoss } from './simulated.ts';
import { answerBenefit } from './state.ts';

/* Answers about an action: the guard's verdict, and what the policy allows. */

/** These checks say who may act and how often, and nothing about harm. */
const permissionCheck =
  /^(mode|default|approval|paused|stop|lease|cooldown|origin|rehearsal|limits\.(changeBudget.*|errorBudget|holdDown|breaker)|(rule|earned|lint)\..*)$/;

/** To such a question, the "No" of a refusal would read as "it is harmless". */
const asksIfHarmful =
  /\b(danger\w*|risk\w*|unsafe|bad|harm|hurt|break|lose|loss|outage|problems?|issues?|affect|impact|not)\b|^(what|how|will|does|if)\b|^would (?!it be)|위험|문제|하면/;

function sizeAskedFor({ text, inventory }: LiveQuery, { id }: EntityRef): Record<string, number> {
  const [, to] = /\bto (\d+)/.exec(text.replace('to zero', 'to 0')) ?? /(\d+) ?(?:개|대)?(?:로|으로)/.exec(text) ?? [];
  if (to !== undefined) return { 'plan.to': Number(to) };
  const { workloads, jobs } = indexInventory(inventory);
  const now = workloads.get(id)?.desired ?? jobs.get(id)?.parallelism ?? 0;
  const step = Number(/\b\d+\b/.exec(text)?.[0] ?? 1);
  return { 'plan.to': Math.max(0, now + (/\b(down|in)\b(?! namespace)|줄/.test(text) ? -step : step)) };
}

function verdictOn(query: LiveQuery, target: EntityRef): (LivePolicyExplanation & { action: ActionName }) | null {
  for (const action of query.actions!) {
    // The guard would judge the first instance only, which says nothing about all of them.
    if (target.kind !== 'instance' && action.startsWith('instance.')) continue;
    const set = action.endsWith('scale') ? sizeAskedFor(query, target) : {};
    const result = query.explainPolicy({ action, target: entityKey(target), policy: null, set });
    if (result?.ok && result.explanation.checks.every(({ name, ok }) => ok || name !== 'supportedActions'))
      return { ...result.explanation, action };
  }
  return null;
}

function answerVerdict(query: LiveQuery): DirectAnswer {
  const [target, ...others] = query.entities;
  if (target === undefined) return unknownAnswer(t`That depends on the target: name it.`);
  const verdict = others.length === 0 ? verdictOn(query, target) : null;
  if (verdict === null) {
    const note = t`The guard has no verdict on that, since it is not one action that the agent can take here.`;
    const loss = query.actions!.some((name) => /restart|stop|drain/.test(name)) ? answerLoss(query) : null;
    return loss === null ? unknownAnswer(note) : { ...loss, answer: `${loss.answer} ${note}` };
  }
  const { effect, action } = verdict;
  const subject = `"${verdict.subject.replace(`${action} ${target.id}`, () => actionTitleOn(action, target.id))}"`;
  const failed = verdict.checks
    .filter(({ ok }) => !ok)
    .toSorted((a, b) => Number(b.effect === undefined) - Number(a.effect === undefined));
  // A lost quorum is the worst harm, and a general limit must not hide it.
  const harm =
    failed.find(({ name }) => name === 'limits.keepQuorum') ?? failed.find(({ name }) => !permissionCheck.test(name));
  const why = renderStatement((harm ?? verdict).why).replace(/\.$/, '');
  const byPolicy = {
    auto: t`Yes: the guard allows ${subject} now.`,
    ask: t`Yes, with an approval: no safety limit objects to ${subject} now (${why}).`,
    deny: t`The guard refuses ${subject} by policy (${why}), though no safety limit objects.`,
  };
  const loses = harm?.name === 'limits.keepQuorum' ? t` to keep the quorum` : '';
  const byHarm =
    effect === 'deny'
      ? t`No, the guard refuses ${subject}${loses}: ${why}.`
      : t`Not without risk: ${why}, so the guard asks before ${subject}.`;
  const withoutYesOrNo =
    harm === undefined
      ? t`No safety limit objects to ${subject} now (policy: ${term(effect)}).`
      : t`Risky: the guard objects to ${subject}${loses}: ${why}.`;
  return {
    answer: asksIfHarmful.test(query.text) ? withoutYesOrNo : harm === undefined ? byPolicy[effect] : byHarm,
    isHarmful: harm !== undefined,
    details: failed.map(({ name, why: text }) => ({
      from: 'journal',
      id: `guard:${name}`,
      text: renderStatement(text),
    })),
    nextSteps: [
      {
        text: t`See every check`,
        command: `homeostat policy explain ${action} ${safeShellArgument(entityKey(target))}`,
      },
    ],
  };
}

export function answerAllowed(query: LiveQuery): DirectAnswer {
  const { entities, actions, inventory, text } = query;
  const { mode, paused, stop } = query.status();
  const { instances } = indexInventory(inventory);
  const targets = entities.flatMap((one) => [one.id, entityKey(one), instances.get(one.id)?.workloadId]);
  const cells = (query.policyMatrix(null)?.cells ?? []).filter(
    ({ target, action }) =>
      (targets.length === 0 || targets.includes(target)) && (actions?.includes(action) ?? action !== 'person.page'),
  );
  if (actions !== null && cells.length > 0 && cells.every(({ effect }) => effect === 'deny'))
    return {
      answer: t`The policy denies ${listText(cells.map(({ action, target }) => (targets.length === 0 ? action : `${action} ${target}`)))}.`,
    };
  const rows = verdictEffects.toReversed().flatMap((effect) =>
    [
      ...Map.groupBy(
        cells.filter((one) => one.effect === effect),
        ({ action }) => action,
      ),
    ].map(([action, own]) => {
      const where = idsText(own.map(({ target }) => ({ id: target })));
      const conditions = listText(
        own.flatMap(({ condition }) => condition ?? []),
        '; ',
        1,
      );
      const line = `${term(effect)}: ${action} ${where}${conditions && t`, if ${conditions}`}`;
      return {
        effect,
        line,
        rule: own[0]!.rule,
        name: `"${actionTitleOn(action, someNames([...new Set(own.map(({ target }) => target.replace(/^(node|queue|job|replica-group)\//, '')))]))}"`,
      };
    }),
  );
  const names = (wanted: string) =>
    listText(rows.filter(({ effect }) => effect === wanted).map(({ name }) => name)) || t`nothing`;
  const halted = (stop ?? paused) === null ? '' : t`Nothing for now: the agent is paused (${stop ?? paused}). `;
  const bounds = /^how (far|many|much|often)\b/.test(text)
    ? t`I cannot give the bounds; ask whether one size or action is safe. `
    : '';
  const asksForDenied = /\b(not|forbid\w*|denied)\b|금지/.test(text);
  return {
    answer:
      halted +
      bounds +
      (asksForDenied
        ? t`The policy denies ${names('deny')}.`
        : t`Alone, on ${subjectText(query)}: ${names('auto')}; with an approval: ${names('ask')}; nothing else (mode ${term(mode)}).`),
    details: rows
      .filter(({ effect }) => (effect === 'deny') === asksForDenied)
      .map(({ line, rule }) => ({ from: 'journal', id: `policy:${rule}`, text: line })),
    nextSteps: [{ text: t`See the whole table`, command: 'homeostat policy matrix' }],
  };
}

export function answerOrder(query: LiveQuery): DirectAnswer {
  return {
    ...unknownAnswer(t`Nothing has changed: questions only read.`),
    nextSteps: [
      {
        text: t`Give a command instead`,
        command: query.actions ? 'homeostat plan propose --help' : 'homeostat --help',
      },
    ],
  };
}

/** "Should I" asks for the benefit and the risk. */
export function answerAdvice(query: LiveQuery): DirectAnswer {
  const verdict = query.entities.length > 0 && query.actions ? answerVerdict(query) : null;
  if (verdict?.isHarmful) return verdict;
  return answerBenefit(query);
}

/** "The rollback" and `D-2` mean the target of that plan. */
export function answerSafety(query: LiveQuery): DirectAnswer {
  if (query.entities.length > 0 && query.actions) return answerVerdict(query);
  const steps = askedDecisions(query)[0]?.plan.steps ?? [];
  if (steps.length !== 1 || query.kind !== null) return answerVerdict({ ...query, entities: [] });
  const { name, target, params } = steps[0]!.action;
  const text = 'to' in params ? `${query.text} to ${params.to}` : query.text;
  return answerVerdict({ ...query, text, actions: [name], entities: [target] });
}
