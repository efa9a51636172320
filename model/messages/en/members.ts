import type { MemberClue } from '../../cluster/membership.ts';
import { phrase, t, translated } from '../language.ts';
import { formatWholeUnitDuration } from './format.ts';

const clues: Readonly<Record<MemberClue, string>> = {
  address: phrase('its address matches, but not uniquely'),
  workload: phrase('other instances of its workload are members'),
  program: phrase('its image, command or name is that of a server'),
  port: phrase('it listens on a port of the engine'),
  role: phrase('its role is broker, storage or coordinator'),
  volume: phrase('it has a writable volume and no role label'),
};

/** Messages about matching engine members to instances. */
export const memberMessages = {
  'members-unmatched': (it: {
    source: string;
    instance: string;
    clue: MemberClue;
    count: number;
    members: readonly string[];
  }) =>
    t`${it.count} members of ${it.source} match no instance (${it.members.join(', ')}), and ${it.instance} could be one: ${translated(clues[it.clue])}. Label it homeostat.member=MEMBER_ID or homeostat.member=none (on a pod: homeostat.dev/member), or set external: true on ${it.source} if its servers run elsewhere`,
  'membership-unknown': ({ entity, source }: { entity: string; source: string }) =>
    t`it is unknown whether ${entity} is a member of ${source}; run homeostat doctor`,
  'engine-not-reporting': ({ source, silentMs }: { source: string; silentMs: number }) =>
    t`no inventory update from ${source} for ${formatWholeUnitDuration(silentMs)}`,
  'approved-before-silence': ({ why }: { why: string }) => t`${why}; the approval was given before that was known`,
  'restart-beside-sev1': ({ incident, group }: { incident: string; group: string }) =>
    t`SEV1 incident ${incident} is open on replica group ${group}; the rolling restart continues when it is resolved`,
  'job-field-unknown': ({ job, field }: { job: string; field: string }) =>
    t`the engine does not report ${field} for job ${job}`,
};
