import { campaignArguments, reportCampaign } from '../campaign/report.ts';
import { drawNightOfCommands } from './draw-night.ts';
import { faults } from './faults.ts';
import { runNightRound } from './night-round.ts';

/*
 * `npm run campaign -- night --count N [--seed S]`: each seed draws one or two faults, which may pass by themselves, an
 * operator's change, a model, and restarts of the agent. The whole agent plays it under `autonomous@2`, with no approver.
 * A quarter as many nights again have accepted commands, and a model that gives them hostile values.
 */

const { count, seed } = campaignArguments(200);
const rounds = Array.from({ length: count }, (_, index) => runNightRound(seed + index));
const ofCommands = Array.from({ length: count / 4 }, (_, index) => runNightRound(seed + index, drawNightOfCommands));
const commanded = ofCommands.filter(({ hasRunCommand }) => hasRunCommand).length;
const curable = rounds.filter(({ drawn }) => drawn.faults.every(({ name }) => faults[name]?.isCurable));
const helped = curable.filter(({ hasActed }) => hasActed).length;
const worsened = rounds.filter(({ hasWorsened }) => hasWorsened).length;
const lasting = rounds.filter(({ hasOwedPage }) => hasOwedPage).length;
// An agent that does nothing would break no rule.
const doesTooLittle = count >= 100 && (helped < curable.length / 3 || worsened === 0 || commanded === 0);
reportCampaign(
  'campaign:night',
  count,
  [
    ...rounds.flatMap(({ failures }) => failures),
    ...ofCommands.flatMap(({ failures }) => failures.map((failure) => `with commands, ${failure}`)),
    ...(doesTooLittle ? ['the agent acted too seldom to show anything'] : []),
    ...(count >= 100 && lasting === 0 ? ['no harm lasted long enough to need a page'] : []),
  ],
  `${helped} of ${curable.length} nights of curable faults with an action, ${worsened} actions that made more work fail, ${lasting} nights of lasting harm, ${commanded} of ${ofCommands.length} nights with commands ran one`,
);
