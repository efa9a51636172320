import { isDeepStrictEqual } from 'node:util';
import { redactText } from '../../../agent/knowledge/redact.ts';
import { profileSchema } from '../../../config/profile.ts';
import { t } from '../../../model/messages/language.ts';
import { type ClaimCheck, checkClaim, dropped } from './check-claim.ts';
import { claimSchema, metricUsesOf, type ProfileClaim, type SeriesSelection } from './claim.ts';
import { conventionalClaims } from './conventional-claims.ts';
import { askForClaims, type DraftingLlm } from './model-claims.ts';
import { profileDocument } from './profile-document.ts';
import type { SampledProgram } from './sample-programs.ts';

type CheckedClaim = { readonly kind: string; readonly claim: string; readonly by: 'convention' | 'model' } & ClaimCheck;

export interface ProfileDraft extends Pick<SampledProgram, 'name' | 'workloads'> {
  readonly claims: readonly CheckedClaim[];
  /** False if it says something on a model's word alone. */
  readonly confirmed: boolean;
  readonly tokens: number;
  readonly modelFailure: string | null;
  /** The model timed out, could not be reached or refused the key, so it is not worth asking again. */
  readonly isModelUnavailable: boolean;
  readonly document: object;
}

/** Drafts a valid profile, whatever the model replies. */
export async function draftProfile(program: SampledProgram, llm: DraftingLlm | null): Promise<ProfileDraft> {
  const conventional = conventionalClaims(program);
  const answer = llm && (await askForClaims(program, llm));
  const accepted = new Map<string, ProfileClaim>();
  const claims: CheckedClaim[] = [];
  let confirmed = true;
  // Where a profile has room for one claim, the model chooses.
  for (const given of [...(answer?.claims ?? []), ...conventional]) {
    const by = conventional.some((own) => isDeepStrictEqual(own, given)) ? 'convention' : 'model';
    const { data: claim } = claimSchema.safeParse(given);
    if (claim === undefined || holdsSecret(claim)) {
      const reason = claim ? t`it holds what may be a secret or an address` : t`a draft cannot say this`;
      claims.push({ kind: 'invalid', claim: redactText(JSON.stringify(given)).slice(0, 80), by, ...dropped(reason) });
      continue;
    }
    const isTaken =
      accepted.has(slotOf(claim, program)) || accepted.values().some((other) => differOnType(claim, other));
    if (isTaken && by === 'convention') continue;
    const check = isTaken ? dropped(t`an earlier claim has its place`) : checkInProfile(claim, program);
    claims.push({ kind: claim.kind, claim: claimText(claim), by, ...check });
    if (!check.kept) continue;
    accepted.set(slotOf(claim, program), claim);
    if (by === 'model' && !check.confirmedBy) confirmed = false;
  }
  const model = claims.some(({ by, kept }) => kept && by === 'model') && answer?.model;
  const document = profileDocument(program, [...accepted.values()], { ...(model && { model }), confirmed });
  const { name, workloads } = program;
  return {
    name,
    workloads,
    claims,
    confirmed,
    tokens: answer?.tokens ?? 0,
    modelFailure: answer?.failure ?? null,
    isModelUnavailable: answer?.isUnavailable ?? false,
    document,
  };
}

function checkInProfile(claim: ProfileClaim, program: SampledProgram): ClaimCheck {
  const { data, error } = profileSchema.safeParse(profileDocument(program, [claim], {}));
  if (error) return dropped(t`a draft cannot say this`);
  const id = data.conditions[0]?.id ?? '';
  const other = program.knownProfiles.find(({ conditions }) => conditions.some((known) => known.id === id));
  return other ? dropped(t`${id} is also a condition of ${other.name}`) : checkClaim(claim, program);
}

/** The agent reads each metric in one way, also an untyped one. */
const differOnType = (a: ProfileClaim, b: ProfileClaim): boolean =>
  metricUsesOf(a).some((own) => metricUsesOf(b).some(({ metric, type }) => metric === own.metric && type !== own.type));

const holdsSecret = (value: unknown): boolean =>
  typeof value === 'string' ? redactText(value) !== value : Object.values(value ?? {}).some(holdsSecret);

function slotOf(claim: ProfileClaim, { metrics }: SampledProgram): string {
  // One program may run in several roles, each with a counter of its own.
  if (claim.kind === 'requests') return `requests ${metrics.get(claim.metric)?.series[0]?.target}`;
  if (claim.kind === 'jobs') return `jobs ${metrics.get(claim.done.metric)?.series[0]?.target}`;
  if (claim.kind === 'resource' || claim.kind === 'calls') return `${claim.kind} ${claim.metric}`;
  return 'title' in claim ? `${claim.kind} ${claimText(claim)}` : claim.kind;
}

const selectionText = ({ metric, label, values }: SeriesSelection): string =>
  label === null ? metric : `${metric}{${label}=${values.join('|')}}`;

function claimText(claim: ProfileClaim): string {
  if ('texts' in claim) return `${claim.title}: "${claim.texts.join('", "')}"`;
  if ('bound' in claim) {
    const value = [selectionText(claim.of), claim.over ?? []].flat().join(' / ');
    return `${claim.title}: ${value} ${claim.kind === 'above' ? '>' : '<'} ${claim.bound}`;
  }
  if ('bad' in claim && claim.label) return t`${claim.metric}, bad: ${`${claim.label}=${claim.bad.join('|')}`}`;
  if ('done' in claim)
    return claim.failed
      ? t`${selectionText(claim.done)}, bad: ${selectionText(claim.failed)}`
      : selectionText(claim.done);
  if ('gauge' in claim) return selectionText(claim.gauge);
  if ('inMemory' in claim) return claim.inMemory ? 'holdsData, keepsDataInMemory' : 'holdsData';
  return metricUsesOf(claim)
    .map(({ metric }) => metric)
    .join(', ');
}
