import type { EarlyWarning } from '../../prediction/warning.ts';
import { dateTimeText } from '../../text.ts';
import { t } from '../language.ts';

export const warningMessages = {
  warning: ({ warning }: { warning: EarlyWarning }) =>
    warning.kind === 'unconfirmed' ? formatWarning(warning) : `${warning.about} ${formatWarning(warning)}`,
};

function formatWarning(warning: EarlyWarning): string {
  switch (warning.kind) {
    case 'expires':
      return t`is valid until ${dateTimeText(warning.atMs)}`;
    case 'nearly-used':
      return t`has used ${Math.round(100 * warning.ratio)} % of its ${warning.what}`;
    case 'blocks-drains':
      return t`allows no disruption of its ${warning.healthy} healthy members: the next node drain will block`;
    case 'unconfirmed':
      return t`Warning: ${warning.detail} (to dismiss it, annotate the object with homeostat.dev/dismiss=${warning.type})`;
    case 'not-renewed':
      return t`has not been renewed since ${dateTimeText(warning.atMs)}: its holder is down or stuck`;
    case 'not-run':
      return t`was due at ${dateTimeText(warning.atMs)} and has not run`;
    case 'unusable':
      return t`cannot be used: ${warning.detail}`;
  }
}
