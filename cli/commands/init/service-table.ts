import type { MoveOutlook } from '../../../agent/guard/policy-analysis/service-outlook.ts';
import type { StackService } from '../../../daemon/discovery/stack.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import { presentWorkText, shortList } from '../../stack-text.ts';
import { tableText } from '../../table.ts';
import type { DiscoveryWithSlis } from './set-up-slis.ts';

type Outlook = Pick<MoveOutlook, 'service' | 'effect' | 'evidence' | 'needsCrash'>;

const rowsMax = 20;

/** The one table of `init`: each service, what measures its work, and which repairs the policy allows. */
export function serviceTable(found: DiscoveryWithSlis, outlooks: readonly Outlook[]): string {
  const rows = found.stack.services
    .filter(({ isInfrastructure, ready, desired }) => !isInfrastructure || ready < desired)
    .sort((a, b) => Number(a.ready >= a.desired) - Number(b.ready >= b.desired))
    .map((service) => [
      shortList([service.name]),
      `${service.ready}/${service.desired}`,
      shortList(programNamesOf(service), 2) || null,
      workText(service, found),
      repairsText(outlooks.filter((outlook) => outlook.service === service.id)),
    ]);
  if (rows.length === 0) return t`No service of an application was found.`;
  const head = [phrase('SERVICE'), phrase('READY'), phrase('PROGRAM'), phrase('WORK'), phrase('REPAIRS')];
  const rest = rows.length > rowsMax ? [t`${rows.length - rowsMax} more; homeostat scan -o json lists all`] : [];
  return [tableText(head, rows.slice(0, rowsMax)), ...rest].join('\n');
}

/** A program that no profile recognizes is named by its image or executable. */
const programNamesOf = ({ programs, executable }: StackService): string[] =>
  programs.length > 0 || executable === undefined ? programs.map(({ name }) => name) : [executable];

/** The service's own counts are preferred to a probe's, and trusted counts to weak ones. */
function workText({ id }: StackService, { stack, slis }: DiscoveryWithSlis): string {
  const [best] = slis.survey.slis
    .filter(({ workloadId }) => workloadId === id)
    .sort((a, b) => Number(b.isTrusted) - Number(a.isTrusted) || b.good + b.bad - (a.good + a.bad));
  if (best !== undefined) return presentWorkText(best);
  const queues = stack.queues.filter(({ consumers }) => consumers.includes(id)).map((queue) => queue.id);
  return queues.length > 0 ? t`consumes ${shortList(queues, 2)}` : t`not measured`;
}

function repairsText(outlooks: readonly Outlook[]): string {
  const names = { crash: t`start`, hang: t`restart`, regression: t`undo`, saturation: t`scale` };
  const afterCrash = { ...names, regression: t`undo of a crash`, saturation: t`more memory` };
  const alone = outlooks
    .filter(({ effect }) => effect === 'auto')
    .map(({ evidence, needsCrash }) => (needsCrash ? afterCrash : names)[evidence]);
  if (alone.length > 0) return t`unattended: ${alone.join(', ')}`;
  return outlooks.some(({ effect }) => effect === 'ask') ? t`after approval` : t`none`;
}
