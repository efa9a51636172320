import { t } from '../../model/messages/language.ts';
import { textsIn, whyNotFaithful } from '../../model/refusals/shown-text.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import type { CommandEntry } from './schema.ts';

/** An approval card and the journal show a command only after redaction, so that must leave it as it is. */
export function whyCommandNotFaithful(entry: CommandEntry): string | null {
  const isMasked = textsIn([entry.exec, 'steps' in entry ? entry.steps : []]).some(
    (word) => withoutSecrets(word) !== word,
  );
  const masked = t`it cannot be shown faithfully, because it holds what may be a secret; pass that under \`credentials\``;
  return whyNotFaithful(entry) ?? (isMasked ? masked : null);
}
