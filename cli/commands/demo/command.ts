import { DemoPlanner } from '../../../daemon/demo-planner.ts';
import { t } from '../../../model/messages/language.ts';
import type { DemoPlannerView } from '../../../tui/demo-source.ts';
import { hanging } from '../../../views/plain-text.ts';
import { type CliIo, type CliOptions, wholeNumberOption } from '../../io.ts';
import { hasTerminal, terminalUiOptions } from '../../tui-options.ts';
import { demoLlmOf } from './real-model.ts';
import { demoPresetOf } from './script.ts';
import { demoCaption, plannerLabel, plannerNote } from './stories.ts';
import { summaryWidth } from './summary.ts';

/** Default seed, so that the demo is the same every time unless `--seed` is given. */
const demoSeed = 1;

/** `homeostat demo`: the terminal UI on a terminal, plain lines elsewhere. */
export async function demoCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const seed = wholeNumberOption(options, 'seed', demoSeed);
  const planner = new DemoPlanner(demoLlmOf(io, options));
  const isOnScreen = !io.json && hasTerminal(io);
  const preset = demoPresetOf(isOnScreen && options.ask === true);
  // On stderr, because each progress line on stdout starts with its record's name.
  for (const text of io.json ? [] : [demoCaption(preset), plannerNote(planner)])
    io.log(`${hanging('', text, summaryWidth).join('\n')}\n`);
  if (!isOnScreen) {
    const { runDemo } = await import('./demo.ts');
    return runDemo({ ...io, seed, planner });
  }
  return demoOnScreen(io, seed, planner, options);
}

/**
 * Shows the demo in the terminal UI. If the user quits early, the rest runs headless, because the exit code depends on
 * the whole run.
 */
async function demoOnScreen(io: CliIo, seed: number, planner: DemoPlanner, options: CliOptions): Promise<number> {
  const uiOptions = terminalUiOptions(io, options);
  const [{ startDemo, concludeDemo }, { createDemoSource }, { runTerminalUi }, { serveDemoWebUi }] = await Promise.all([
    import('./demo.ts'),
    import('../../../tui/demo-source.ts'),
    import('../../../tui/main.ts'),
    import('../../../daemon/demo-web-ui.ts'),
  ]);
  const night = startDemo(seed, { planner, asksForAll: options.ask === true });
  // Where no port may be opened, the demo runs without the web UI.
  const web = await serveDemoWebUi(night.run, io.integrations).catch(() => null);
  const shownPlanner: DemoPlannerView = {
    label: plannerLabel(planner),
    whyStopped() {
      if (planner.failure !== null)
        return t`The model gave no usable reply (${planner.failure.code}). q shows the next step.`;
      return planner.isAnswering ? t`The clock stands still while the model reads the brief.` : null;
    },
    lastBriefOf: (id) => planner.exchanges.findLast(({ incidentId }) => incidentId === id)?.brief,
  };
  await runTerminalUi(createDemoSource(night.run, web?.url, night.preset, shownPlanner), uiOptions).finally(() =>
    web?.[Symbol.asyncDispose](),
  );
  if (!night.run.isOver() && planner.failure === null)
    io.log(t`running the rest of the simulated night without the terminal UI; Ctrl-C stops it`);
  return concludeDemo(await night.finish(), io);
}
