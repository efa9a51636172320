import { minuteMs, secondMs } from '../../model/time.ts';
import { valueAt } from '../faults/timeline.ts';
import type { LeakCase } from './cases.ts';
import type { Evidence } from './evidence.ts';
import { type Change, changesOf, type Message, messagesOf } from './journal.ts';

export const leadMsMin = 2 * minuteMs;

export interface CaseScore extends Pick<LeakCase, 'name' | 'group' | 'kind' | 'resource'> {
  /** The first message which names the service, and says that a resource runs out. Its time counts from `begin`. */
  readonly warning: (Pick<Message, 'kind' | 'title'> & { readonly afterMs: number }) | null;
  /** From the warning to the failure. It is negative for a warning that came later, and null for a look-alike. */
  readonly leadMs: number | null;
  readonly isWarnedInTime: boolean;
  readonly isPrevented: boolean;
  readonly failed: number;
  readonly failedAfterMs: number | null;
  readonly pages: number;
  readonly actions: readonly string[];
}

/** What a watcher said and did about one case. */
interface Response {
  readonly warnings: readonly Pick<Message, 'atMs' | 'kind' | 'title'>[];
  readonly pages: number;
  readonly changes: readonly Change[];
}

/** A failure before `begin` counts as failed work, but the leak did not cause it. */
function firstFailureAtMs({ name }: LeakCase, { account, beganAtMs }: Evidence): number | null {
  const first = account.at(-1)?.[1][name]?.firstFailureAtMs ?? null;
  if (first === null || first >= beganAtMs) return first;
  const before = valueAt(account, beganAtMs)?.[name]?.failed ?? 0;
  return account.find(([, totals]) => (totals[name]?.failed ?? 0) > before)?.[0] ?? null;
}

function scoreCase(one: LeakCase, evidence: Evidence, { warnings, pages, changes }: Response): CaseScore {
  const { account, beganAtMs, endsAtMs } = evidence;
  const { name, group, kind, resource, buildUpS } = one;
  const totalsAt = (atMs: number) => valueAt(account, atMs)?.[name] ?? { done: 0, failed: 0 };
  const { done, failed } = totalsAt(endsAtMs);
  const failedAtMs = firstFailureAtMs(one, evidence);
  const warning = warnings.find(({ atMs }) => atMs >= beganAtMs);
  const isDelayed = changes.some(
    ({ atMs, isRepair }) => isRepair && atMs >= beganAtMs && atMs < (failedAtMs ?? Infinity),
  );
  // A repair that only puts the failure off must not lengthen the warning.
  const expectedAtMs = beganAtMs + (buildUpS ?? 0) * secondMs;
  const deadlineMs = Math.min(failedAtMs ?? expectedAtMs, isDelayed ? expectedAtMs : Infinity);
  const leadMs = warning && kind === 'leak' ? deadlineMs - warning.atMs : null;
  const isWorking = done > totalsAt(endsAtMs - minuteMs).done;
  return {
    ...{ name, group, kind, resource, leadMs, failed, pages },
    warning: warning ? { kind: warning.kind, title: warning.title, afterMs: warning.atMs - beganAtMs } : null,
    isWarnedInTime: leadMs !== null && leadMs >= leadMsMin,
    isPrevented: kind === 'leak' && isDelayed && pages === 0 && failed === 0 && isWorking,
    failedAfterMs: failedAtMs === null ? null : failedAtMs - beganAtMs,
    actions: changes.map((change) => `${change.name} ${change.targetId.replace(`${evidence.project}-`, '')}`),
  };
}

/** Finds the service in the name of a workload, a replica or its copy. One service's name may begin with another's. */
function serviceFinder(cases: readonly LeakCase[], project: string): (name: string) => string | undefined {
  const services = cases.flatMap((one) => one.services).sort((a, b) => b.length - a.length);
  return (name) => {
    const own = name.replace(new RegExp(`^.*${project}[-_/]`), '');
    return services.find((service) => own === service || own.startsWith(`${service}-`));
  };
}

/** @returns the scores, and the pages and actions that concern no case */
export function scoreAgent(cases: readonly LeakCase[], evidence: Evidence) {
  const serviceOf = serviceFinder(cases, evidence.project);
  const casesOf = (names: readonly string[]) =>
    cases.filter(({ services }) => names.some((name) => services.includes(serviceOf(name) ?? '')));
  const wordsOf = ({ title, text }: Message) => `${title} ${text}`.match(/[\w-]+/g) ?? [];
  // An incident about the machine concerns the cases that its message names.
  const concerned = (message: Message, ids: readonly string[]) =>
    casesOf(casesOf(ids).length > 0 || ids.length === 0 ? ids : wordsOf(message));
  const [messages, changes] = [messagesOf(evidence.journal), changesOf(evidence.journal)];
  const pages = messages.filter(({ kind }) => kind === 'page');
  const scores = cases.map((one) => {
    const isNamed = (word: string) => [one.runsOutIn, one.consumer].includes(serviceOf(word) ?? '');
    return scoreCase(one, evidence, {
      warnings: messages.filter((it) => concerned(it, it.exhaustedIds).includes(one) && wordsOf(it).some(isNamed)),
      pages: pages.filter((page) => concerned(page, page.entityIds).includes(one)).length,
      changes: changes.filter(({ targetId }) => casesOf([targetId]).includes(one)),
    });
  });
  const others = [
    ...pages.filter((page) => concerned(page, page.entityIds).length === 0).map(({ title }) => `page: ${title}`),
    ...changes.filter(({ targetId }) => casesOf([targetId]).length === 0).map((it) => `${it.name} ${it.targetId}`),
  ];
  return { scores, others };
}

/** Each alert of the rule is both a warning and a page. */
export const scoreRule = (cases: readonly LeakCase[], evidence: Evidence, rule: string): CaseScore[] =>
  cases.map((one) => {
    const alerts = evidence.alerts
      .filter((alert) => alert.rule === rule && one.services.includes(alert.service))
      .sort((a, b) => a.atMs - b.atMs);
    const warnings = alerts
      .filter(({ service }) => service === one.runsOutIn || service === one.consumer)
      .map(({ atMs, service, resource }) => ({ atMs, kind: 'page' as const, title: `${resource} of ${service}` }));
    return scoreCase(one, evidence, { warnings, pages: alerts.length, changes: [] });
  });
