import { type Document, isMap, isScalar, isSeq } from 'yaml';
import { isPlainReadPath } from '../model/telemetry/http-work.ts';
import type { SliEntry } from './sli.ts';

/* Tells what `init` guessed from what the owner wrote, by the comments in `homeostat.yaml`. */

/** Ends the comment of each guessed role, in every language. The owner confirms the role by deleting it. */
export const guessMark = '[guess]';

/** The reasons that release 0.7.0 wrote behind a guessed role, in English and Korean. */
const earlierReason =
  /^ ?(it (fetches its own work|runs the proxy|runs \S+ only as a client|answers requests, and has no volume|is no known data store|has no volume, keeps)|작업을 스스로 가져오며|프록시를 실행합니다|\S+ 클라이언트로만 실행합니다|요청에 응답하며 볼륨이|알려진 데이터 저장소가 아니며|볼륨이 없고 데이터는)/;
/** Release 0.7.0 wrote this heading whenever it chose the paths of probes without asking. */
const earlierHeading = /^# (Check these roles: only a worker|역할을 확인하세요\. worker와)/m;

export interface InitGuesses {
  /** Keys of `roles`. */
  readonly roles: readonly string[];
  /** Indexes into `slis`, of the probes that nobody may have accepted. */
  readonly probes: readonly number[];
}

export function initGuessesIn(document: Document, text: string): InitGuesses {
  const [roles, slis] = [document.get('roles'), document.get('slis')];
  const guessed = (isMap(roles) ? roles.items : []).flatMap(({ key, value }) => {
    const comment = (isScalar(value) && value.comment) || '';
    return comment.includes(guessMark) || earlierReason.test(comment) ? String(key) : [];
  });
  const entries = isSeq(slis) && earlierHeading.test(text) ? slis.items : [];
  return { roles: guessed, probes: entries.flatMap((entry, index) => (isEarlierProbe(entry) ? index : [])) };
}

/** Release 0.7.0 wrote `{ workload: web, probe: { port: 80, path: /orders } }`, so any further key is the owner's. */
function isEarlierProbe(entry: unknown): boolean {
  if (!isMap(entry) || !entry.flow || entry.items.length !== 2) return false;
  const probe = entry.get('probe');
  return isMap(probe) && probe.items.length === 2 && isPlainReadPath(String(probe.get('path')));
}

interface GuessedSettings {
  readonly slis?: readonly SliEntry[];
  readonly guessedRoles?: readonly string[];
}

export const withGuesses = <Config extends GuessedSettings>(
  config: Config,
  { roles, probes }: InitGuesses,
): Config => ({
  ...config,
  ...(roles.length > 0 && { guessedRoles: roles }),
  ...(probes.length > 0 && {
    slis: config.slis?.map((entry, index) => (probes.includes(index) ? { ...entry, isUnreviewed: true } : entry)),
  }),
});
