import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { Config } from '../../config/config.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { notifiersOf } from '../notifiers.ts';
import { systemTime } from '../system-clock.ts';

/** Says which receivers get a page that no team owns, and warns if there are none. */
export function checkPagingCoverage(config: Config): IntegrationCheckFinding {
  const what = phrase('paging');
  const { notify } = config;
  const names = notifiersOf({ ...config, notify: { ...notify, pagers: {} } }, systemTime.clock).map(({ name }) => name);
  if (names.length > 0) return { result: 'ok', what, says: t`pages go to ${names.join(', ')}`, fix: null };
  const says =
    Object.keys(notify.pagers).length > 0
      ? t`nobody would be paged for an incident that belongs to no team under notify.pagers`
      : t`nobody would be paged, because no receiver is configured`;
  return {
    result: 'WARN',
    what,
    says,
    fix: t`add a receiver under notify; docs/integrations/receivers.md has examples`,
  };
}
