import { lstatSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Config } from '../../../config/config.ts';
import { readProfiles } from '../../../config/profile-files.ts';
import { draftProfile, type ProfileDraft } from '../../../daemon/drafts/profile/draft-profile.ts';
import { type DraftingLlm, tokensPerProgram } from '../../../daemon/drafts/profile/model-claims.ts';
import type { SampledProgram } from '../../../daemon/drafts/profile/sample-programs.ts';
import { learnOwnSecrets } from '../../../daemon/keep-known-secrets.ts';
import { systemTime } from '../../../daemon/system-clock.ts';
import { createChatLanguageModel } from '../../../investigate/llm/chat-model.ts';
import { t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { minuteMs } from '../../../model/time.ts';
import { hanging, padToWidth } from '../../../views/plain-text.ts';
import { CliError, type CliIo, exitCodes } from '../../io.ts';
import { yamlText } from '../init/yaml-text.ts';

/** `file` is null if no claim held, and so nothing was written. */
export type WrittenDraft = Omit<ProfileDraft, 'document' | 'isModelUnavailable'> & { readonly file: string | null };

/** Call it before sampling, so that the configuration's own secrets are redacted too. */
export function prepareDrafting(io: CliIo, config: Config): DraftingLlm | null {
  learnOwnSecrets(config);
  const { llm } = config;
  if (llm === null) return null;
  // Only `investigate` consents to sending logs.
  const readsLogs = llm.investigate !== false;
  const { origin } = new URL(llm.baseUrl);
  io.log(
    readsLogs
      ? t`To draft, ${llm.model} at ${origin} is sent redacted metrics, alert rules and log templates.`
      : t`To draft, ${llm.model} at ${origin} is sent redacted metrics and alert rules.`,
  );
  const model = createChatLanguageModel({ ...llm, ask: { perQuestion: { tokens: tokensPerProgram } } }, systemTime);
  return { model, readsLogs, timeoutMs: Math.max(llm.timeoutMs, 3 * minuteMs) };
}

export const profileExistsError = (file: string): CliError =>
  new CliError(exitCodes.failed, {
    code: 'PROFILE_EXISTS',
    message: t`already exists: ${file}`,
    where: dirname(file),
    hint: t`choose another folder, or edit the existing files`,
  });

/**
 * Drafts each program into `FOLDER/NAME/profile.yaml`. Once the model is unavailable, the remaining programs are drafted
 * without it, because each request could wait for minutes.
 */
export async function writeDrafts(
  programs: readonly SampledProgram[],
  folder: string,
  llmFor: (program: SampledProgram) => DraftingLlm | null,
): Promise<WrittenDraft[]> {
  const drafts: WrittenDraft[] = [];
  let unansweredFor: string | null = null;
  for (const program of programs) {
    const file = join(folder, program.name, 'profile.yaml');
    if (onFile(file, () => lstatSync(file, { throwIfNoEntry: false }))) throw profileExistsError(file);
    // Two programs may share a library, whose metrics only one profile can read.
    const earlier = readProfiles(drafts.flatMap((draft) => (draft.file ? dirname(draft.file) : [])));
    const knownProfiles = [...(earlier.ok ? earlier.profiles : []), ...program.knownProfiles];
    const needsModel = program.metrics.size > 0 || Boolean(program.executable);
    const llm = needsModel && unansweredFor === null ? llmFor(program) : null;
    const { document, isModelUnavailable, ...draft } = await draftProfile({ ...program, knownProfiles }, llm);
    const modelFailure =
      needsModel && unansweredFor !== null
        ? t`the model was not asked, because it did not answer about ${unansweredFor}`
        : draft.modelFailure;
    if (isModelUnavailable) unansweredFor = program.name;
    const isUseful = draft.claims.some(({ kept }) => kept);
    if (isUseful)
      onFile(file, () => {
        mkdirSync(dirname(file), { recursive: true });
        const head = t`Drafted from live samples. Reference: docs/reference/rules/profiles.md`;
        writeFileSync(file, `# ${head}\n${yamlText(document)}\n`, { flag: 'wx' });
      });
    drafts.push({ ...draft, modelFailure, file: isUseful ? file : null });
  }
  return drafts;
}

function onFile<Result>(file: string, access: () => Result): Result {
  try {
    return access();
  } catch (error) {
    const hint = t`check the path and its permissions`;
    throw new CliError(exitCodes.failed, {
      code: 'PROFILE_NOT_WRITTEN',
      message: (error as Error).message,
      where: file,
      hint,
    });
  }
}

export function draftText(
  { name, workloads, claims, confirmed, tokens, modelFailure, file }: WrittenDraft,
  width: number,
): string {
  const wrapped = (prefix: string, text: string) => hanging(prefix, escapeForDisplay(text, 1_000), width);
  const rows = claims
    .toSorted((a, b) => Number(b.kept) - Number(a.kept))
    .flatMap((row) => {
      const prefix = `  ${padToWidth(row.kept ? 'ok' : t`dropped`, 9)}${row.kind.padEnd(12)}`;
      const result = row.kept
        ? [t`now: ${row.value}`, row.confirmedBy ? t`agrees with ${row.confirmedBy}` : []].flat().join('; ')
        : row.reason;
      return [
        ...wrapped(prefix, row.by === 'model' ? t`${row.claim} (by the model)` : row.claim),
        ...wrapped(' '.repeat(23), result),
      ];
    });
  const notes = [
    modelFailure ? t`Drafted by convention alone: ${modelFailure}` : [],
    tokens > 0 ? t`The model used ${tokens} tokens.` : [],
    file === null ? t`None of the drafted rules passed its check, so no profile is written.` : [],
    confirmed
      ? []
      : t`Check the model's claims with homeostat review. Until then, this profile only counts work, and no unattended repair rests on it.`,
  ].flat();
  const head = wrapped('', t`Profile ${name}, for ${workloads.join(', ')}`);
  return [...head, ...rows, ...notes.flatMap((note) => wrapped('  ', note))].join('\n');
}
