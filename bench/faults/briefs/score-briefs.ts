import { join, resolve } from 'node:path';
import { median } from '../../../model/statistics.ts';
import { ProcessPool } from '../../process-pool.ts';
import { funnelOf, tableText } from '../funnel.ts';
import { hasRecording, readTruths, type Truth } from '../recording.ts';
import { stages } from '../score.ts';
import type { Stack } from '../stack.ts';
import type { BriefJob, BriefResult } from './play-case.ts';
import { neutralName, storeReplies } from './replies.ts';

interface BriefOptions {
  readonly stacks: readonly Stack[];
  readonly jobs: number;
  readonly output: string;
  /** Without a folder, the stored replies are played. */
  readonly briefs?: string | undefined;
  readonly wait?: boolean | undefined;
  readonly accept?: boolean | undefined;
  isChosen(truth: Truth): boolean;
}

/** Prints each stack's funnel with the model's replies, and what those cost. */
export async function scoreBriefs(options: BriefOptions, nodeOptions: readonly string[]): Promise<void> {
  const folder = options.briefs === undefined ? null : { path: resolve(options.briefs), waits: options.wait === true };
  const file = join(import.meta.dirname, 'play-process.ts');
  using pool = new ProcessPool<BriefJob, BriefResult>(file, options.jobs, nodeOptions);
  // The cases are shuffled, so that the requests that wait together come from different stacks.
  const jobs = options.stacks
    .flatMap((stack) =>
      readTruths(stack)
        .filter(hasRecording)
        .filter(options.isChosen)
        .map((truth) => ({ name: `${stack.name}, ${truth.id}`, stack, truth, folder })),
    )
    .sort((a, b) => neutralName(a.name).localeCompare(neutralName(b.name)));
  const results = await pool.run(jobs, (result, { name, stack }) => {
    if (options.accept) storeReplies(stack.name, { [result.id]: result.replies });
    if (folder?.waits) console.error(`${name}: ${stages.findLast((stage) => result[stage]) ?? 'done'}`);
  });
  for (const stack of options.stacks) {
    const own = results.filter((_, index) => jobs[index]?.stack === stack).sort((a, b) => a.id.localeCompare(b.id));
    const truths = jobs.flatMap((job) => (job.stack === stack ? job.truth : []));
    const cases = own.map(({ replies: _, ...result }) => result);
    const funnel = { ...funnelOf(stack.name, truths, own), ...costOf(own), cases };
    console.log(options.output === 'json' ? JSON.stringify(funnel) : `${stack.name}\n${casesText(own)}`);
  }
  const truths = jobs.map(({ truth }) => truth);
  if (options.output === 'table') console.log(summaryText(truths, results, folder?.path ?? null));
}

function costOf(results: readonly BriefResult[]) {
  const asked = results.filter(({ requests }) => requests > 0);
  return {
    medianRequests: asked.length === 0 ? 0 : median(asked.map(({ requests }) => requests)),
    medianTokens: asked.length === 0 ? 0 : median(asked.map(({ tokens }) => tokens)),
    unanswered: results.filter(({ unanswered }) => unanswered !== null).length,
    offeredWhenHealthy: results.filter(({ healthy }) => healthy?.isOffered).length,
  };
}

const casesText = (results: readonly BriefResult[]): string =>
  tableText(
    ['case', 'reached', 'blamed', 'first offer', 'requests', 'tokens', 'no reply yet'],
    results.map((result) => [
      result.id,
      stages.findLast((stage) => result[stage]) ?? '-',
      result.culprit ?? '-',
      result.firstOffer ?? '-',
      result.requests,
      result.tokens,
      result.unanswered ?? '',
    ]),
  );

function summaryText(truths: readonly Truth[], results: readonly BriefResult[], folder: string | null): string {
  const { faults, curable, detected, located, offered } = funnelOf('', truths, results);
  const { medianRequests, medianTokens, unanswered, offeredWhenHealthy } = costOf(results);
  const alarms = results.flatMap(({ healthy }) => healthy?.actsOnFalseAlarm ?? []);
  return [
    `Of ${faults} faults, ${detected} were detected and ${located} located. The first offer was the cure in ${offered} of ${curable} curable ones.`,
    `Something was offered in ${offeredWhenHealthy} of ${truths.length - faults} healthy recordings.`,
    alarms.length > 0 &&
      `The model chose an action for ${alarms.filter(Boolean).length} of ${alarms.length} false alarms.`,
    `The median case took ${medianRequests} requests and ${medianTokens} tokens.`,
    unanswered > 0 && `${unanswered} cases have a request without a reply, so the rules stood in there.`,
    unanswered > 0 && folder && `Write NAME.reply.json beside each NAME.prompt.md in ${folder}, and run this again.`,
  ]
    .filter(Boolean)
    .join('\n');
}
