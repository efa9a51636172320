import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { stageCrashes } from './docker.ts';
import { endCluster, isClusterUp, stageBadRelease, stageLostNodes } from './kubernetes.ts';
import { dockerGoals, type Goal, isPage, kubernetesGoals, type StormResult } from './score.ts';
import type { Stage, StormOptions } from './stage.ts';
import { type Watched, watch } from './watch.ts';

/** In the order in which they run. Lost nodes come last, because they come back without their pods. */
const storms = {
  crashes: { stage: stageCrashes, goalsOf: dockerGoals },
  'bad-release': { stage: stageBadRelease, goalsOf: kubernetesGoals },
  'lost-nodes': { stage: stageLostNodes, goalsOf: kubernetesGoals },
};
const defaults = { pods: 5_000, nodes: 100, containers: 200, calm: 90, watch: 480 };
/** Asking a large cluster for its state costs CPU time of its own. */
const checkEveryMs = 10_000;
/** The watch goes on for this long after the repair, to see late incidents and pages. */
const afterRepairMs = 60_000;

/** The arguments of a page's last command to approve, which is the one that needs no terminal. */
const approvalIn = (text: string) => [...text.matchAll(/homeostat approve ([\w -]+)$/gm)].at(-1)?.[1];

async function play(stage: Stage, { calmS, watchS, policy }: StormOptions): Promise<StormResult> {
  const calm = await watch(stage, calmS, async () => false);
  const struckAtMs = Date.now();
  let [checkedAtMs, wasBroken, repairedAtMs] = [0, false, Number.POSITIVE_INFINITY];
  const approved = new Set<string>();
  const isOver = async () => {
    const pages = (await stage.messages()).filter(isPage);
    const offered = new Set(pages.flatMap(({ text }) => approvalIn(text) ?? []));
    for (const args of policy === 'ask' ? offered.difference(approved) : []) {
      approved.add(args);
      await stage.approve(args.split(' '));
    }
    if (Date.now() - checkedAtMs >= checkEveryMs) {
      checkedAtMs = Date.now();
      const isRepaired = await stage.isRepaired();
      wasBroken ||= !isRepaired;
      repairedAtMs = wasBroken && isRepaired ? Math.min(repairedAtMs, Date.now()) : Number.POSITIVE_INFINITY;
    }
    return Date.now() - repairedAtMs >= afterRepairMs;
  };
  const [storm] = await Promise.all([watch(stage, watchS, isOver), stage.strike()]);
  return {
    description: stage.description,
    struck: [...stage.struck],
    struckAtMs,
    calm,
    storm,
    repairedS: Number.isFinite(repairedAtMs) ? Math.round((repairedAtMs - struckAtMs) / 1_000) : null,
    approvals: approved.size,
    restarts: await stage.restarts(),
    messages: await stage.messages(),
    incidents: await stage.incidents().catch(() => null),
  };
}

function reportOf(result: StormResult, goals: readonly Goal[]): string {
  const after = (atMs: number) => `${Math.round((atMs - result.struckAtMs) / 1_000)} s`;
  const costs = (phase: string, { costs, load, seconds, calls }: Watched) =>
    [
      `${phase}, ${Math.round(seconds)} s at a load of up to ${load.toFixed(1)}`,
      ...Object.entries(costs).map(
        ([name, one]) => `${name} ${one.cores.toFixed(3)} cores, ${Math.round(one.peakMiB)} MiB`,
      ),
      ...(calls ? [`${calls.used} calls a minute`] : []),
    ].join('; ');
  return [
    result.description,
    ...goals.map(({ goal, figure, isMet }) => `${isMet ? 'met' : 'MISSED'}: ${goal}: ${figure}`),
    costs('calm', result.calm),
    costs('storm', result.storm),
    result.repairedS === null ? 'not repaired' : `repaired after ${result.repairedS} s`,
    `approvals: ${result.approvals}`,
    ...(result.incidents ?? []).map((one) => `${after(one.openedAtMs)}: ${one.id}, ${one.state}: ${one.headline}`),
    ...result.messages.map((one) => `${after(one.atMs)}: ${isPage(one) ? 'page' : one.kind}: ${one.title}`),
  ].join('\n  ');
}

/**
 * `npm run -s bench -- live-storms [--pods N] [--nodes N] [--containers N] [--calm SECONDS] [--watch SECONDS]
 * [--policy ask] [--keep] [STORM...]`: storms on a real Kubernetes and a real Docker Engine, against the built agent. Returns 1 if a goal is
 * missed. `--keep` leaves the Kubernetes cluster running for the next call.
 */
export async function runLiveStorms(args: readonly string[]): Promise<number> {
  const options = Object.fromEntries(Object.keys(defaults).map((name) => [name, { type: 'string' } as const]));
  const parsed = parseArgs({
    args: [...args],
    options: { ...options, policy: { type: 'string', default: 'autonomous' }, keep: { type: 'boolean' } },
    allowPositionals: true,
  });
  const [{ keep, policy, ...values }, positionals] = [parsed.values, parsed.positionals];
  const sizes = {
    ...defaults,
    ...Object.fromEntries(Object.entries(values).map(([name, text]) => [name, Number(text)])),
  };
  const isValid = Object.values(sizes).every((size) => Number.isInteger(size) && size > 0) && sizes.pods % 10 === 0;
  if (
    !isValid ||
    (policy !== 'autonomous' && policy !== 'ask') ||
    !positionals.every((name) => Object.hasOwn(storms, name))
  ) {
    console.error(
      `live-storms takes the storms ${Object.keys(storms).join(', ')}, the policy autonomous or ask, whole numbers above 0, and pods in tens`,
    );
    return 2;
  }
  const root = mkdtempSync(join(tmpdir(), 'live-storms-'));
  await using shared = new AsyncDisposableStack();
  if (!keep && !isClusterUp()) shared.defer(async () => void (isClusterUp() && (await endCluster())));
  let exitCode = 0;
  for (const [name, { stage, goalsOf }] of Object.entries(storms)) {
    if (positionals.length > 0 && !positionals.includes(name)) continue;
    const given = { ...sizes, calmS: sizes.calm, watchS: sizes.watch, policy, folder: join(root, name) } as const;
    mkdirSync(given.folder);
    await using opened = new AsyncDisposableStack();
    const result = await play(await stage(opened, given), given);
    const goals = goalsOf(result);
    writeFileSync(join(given.folder, 'result.json'), JSON.stringify(result));
    console.log(`${name}: ${reportOf(result, goals)}\n  The agent's log and journal are in ${given.folder}.`);
    if (goals.some(({ isMet }) => !isMet)) exitCode = 1;
  }
  return exitCode;
}
