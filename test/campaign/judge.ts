import { runJudgeRound } from './judge-round.ts';
import { campaignArguments, reportCampaign } from './report.ts';

/*
 * `npm run campaign -- judge --count N [--seed S]`: each seed draws a fault, an action, what that action really does, the
 * kind of telemetry, the timing, a model, and one twist: a second fault, an operator's fix, a fault that passes by itself, or a
 * restart of the agent. The whole agent plays it under `autonomous@2`, and is compared with the fixture's own account of the work.
 */

const { count, seed } = campaignArguments(200);
const rounds = Array.from({ length: count }, (_, index) => runJudgeRound(seed + index));
const [acted, repaired, lost] = (['hasActed', 'isRepaired', 'hasLostWork'] as const).map(
  (key) => rounds.filter((round) => round[key]).length,
);
// An agent that never acts, or never confirms a repair, would break no rule.
const isEmpty = count >= 100 && (repaired === 0 || lost === 0);
reportCampaign(
  'campaign:judge',
  count,
  [
    ...rounds.flatMap(({ failures }) => failures),
    ...(isEmpty ? ['no repair was counted, or no action lost work'] : []),
  ],
  `${acted} with an action, ${repaired} counted repairs, ${lost} actions that lost measured work`,
);
