import { durationText } from '../../text.ts';
import { t } from '../language.ts';

interface Restored {
  path: string;
  from: string | null;
  to: string | null;
}

export const revertMessages = {
  'change-not-revertible': ({ changeId }: { changeId: string }) =>
    t`change ${changeId} can no longer be reverted as planned: its fields, or the fault that was blamed on it, have changed`,
  'change-is-recent': (it: { changeId: string; agoMs: number; quietMs: number }) =>
    t`change ${it.changeId} may have been made by hand ${durationText(it.agoMs)} ago; limits.personQuiet is ${durationText(it.quietMs)}`,
  'restores-field': ({ path, from, to }: Restored) =>
    t`sets ${path} from ${from ?? t`(unset)`} back to ${to ?? t`(unset)`}`,
  'restarts-readers': ({ workloads }: { workloads: readonly string[] }) =>
    t`replaces the instances of ${workloads.join(', ')} one by one`,
  'takes-back': ({ why }: { why: string }) => t`${why}; waived, because it takes back or ends a change that has begun`,
  'proven-instead': ({ why }: { why: string }) => t`${why}; the proven evidence answers that`,
  'undoes-what-fails': ({ why }: { why: string }) =>
    t`${why}; the limit does not hold back the undo of what fails already`,
  'no-revert-known': ({ target }: { target: string }) => t`no revert of a change of ${target} is on record`,
};
