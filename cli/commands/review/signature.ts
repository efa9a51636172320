import { setInYaml } from '../../../config/edit-yaml.ts';
import { reviewedTextsOf } from '../../../config/reviewed-texts.ts';
import { isoTime } from '../../../model/text.ts';
import { localPersonId } from '../../local-person.ts';
import { readUserFile } from '../../user-file.ts';
import { writeConfig } from './replace-file.ts';
import type { Outcome, ReviewSession } from './session.ts';

/** Notes who has accepted the role, path or profile that has just been written. The agent journals that. */
export function signAccepted(session: ReviewSession, name: string): Outcome {
  const config = session.config();
  const hash = reviewedTextsOf(config).find((one) => one.name === name)?.hash;
  const signature = { by: localPersonId(), at: isoTime(session.io.nowMs()), hash };
  if (hash) writeConfig(session.io, setInYaml(readUserFile(config.file), ['accepted', name], signature));
  return { name, result: 'accepted' };
}
