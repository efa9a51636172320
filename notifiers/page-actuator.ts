import type {
  ActionCall,
  Actuator,
  EngineActionResponse,
  NotificationMessage,
  PagedGroup,
  SendPage,
} from '../agent/ports.ts';
import { refusedActionResponse, unknownActionResponse } from '../model/actions/action-answer.ts';
import { isNotificationDelivered } from '../model/alerts/paging.ts';
import type { DecisionId, IncidentId } from '../model/entity.ts';
import { inLanguage, type Language, translated } from '../model/messages/language.ts';

/** What a page says about its decision. The title is the incident's; null if there is no incident. */
export type PageDetailsOf = (
  id: DecisionId,
  incidentId: IncidentId,
) => { readonly title: string | null; readonly text: string };

/**
 * The actuator for `person.page`, which sends pages through the outbox. The action succeeds as soon as one receiver
 * accepts the page.
 * @param send null if no receiver is configured; the action is then unsupported
 * @param groups the groups to page
 */
export function pageActuator(
  send: SendPage | null,
  detailsOf: PageDetailsOf = () => ({ title: null, text: '' }),
  groups: () => readonly PagedGroup[] = () => [],
  pageLanguage: Language = 'en',
): Actuator {
  const answered = new Map<string, EngineActionResponse>();
  return {
    name: 'page',
    actions: new Set(send === null ? [] : ['person.page' as const]),
    apply: (call, done) =>
      inLanguage(pageLanguage, () =>
        page(send, { detailsOf, callees: groups }, call, (answer) => {
          answered.set(call.actionId, answer);
          done(answer);
        }),
      ),
    readBack: (call, _intendedAtMs, done) =>
      queueMicrotask(() =>
        done(answered.get(call.actionId) ?? unknownActionResponse('it is unknown whether the page was delivered')),
      ),
  };
}

function page(
  send: SendPage | null,
  { detailsOf, callees }: { readonly detailsOf: PageDetailsOf; readonly callees: () => readonly PagedGroup[] },
  call: ActionCall,
  done: (answer: EngineActionResponse) => void,
): void {
  if (send === null || call.spec.name !== 'person.page') {
    queueMicrotask(() => done(refusedActionResponse(`the pager does not support ${call.spec.name}`)));
    return;
  }
  const { severity, summary } = call.spec.params;
  const decisionId = call.actionId.slice(0, call.actionId.lastIndexOf('.')) as DecisionId;
  const { title, text: details } = detailsOf(decisionId, call.incidentId);
  const text = [details, title === null ? '' : translated(summary), `homeostat why ${decisionId}`]
    .filter((part) => part !== '')
    .join('\n');
  const note: NotificationMessage = {
    severity,
    title: title ?? translated(summary),
    text,
    incidentId: call.incidentId,
    decisionId,
    reason: { rule: call.spec.name, code: 'PLAN_NONE' },
    to: callees(),
  };
  let isAnswered = false;
  send(note, ({ deliveries }) => {
    const isAccepted = isNotificationDelivered({ deliveries });
    if (isAnswered || (!isAccepted && deliveries.some(({ status }) => status === 'pending'))) return;
    isAnswered = true;
    const answers = deliveries.map(({ receiver, status, detail }) => `${receiver}: ${detail || status}`);
    done({ status: isAccepted ? 'ok' : 'refused', detail: answers.join('; ') || 'no receiver is configured' });
  });
}
