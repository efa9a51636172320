/**
 * `node tools/tui-recording.ts` writes the guide's recording and pictures of the terminal UI to docs/img.
 * It presses keys in the UI while the agent works on a seeded simulation, so each run gives the same files.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTestView } from '../test/tui/fixture.ts';
import { nightSource, tuiSession } from '../test/tui/session.ts';
import { playNight } from '../test/views/bad-night.ts';
import { incidentNumber } from '../tui/view-model/format.ts';
import { styledSpan } from '../tui/view-model/text.ts';
import { type Frame, terminalSvg } from './tui-recording/svg.ts';

const view = createTestView({ columns: 100, rows: 27 });
const night = await playNight('outage', 0);
const tui = tuiSession(nightSource(night), view);
const frames: Frame[] = [];

const save = (name: string, shown: readonly Frame[], title: string) =>
  writeFileSync(join(import.meta.dirname, `../docs/img/${name}.svg`), terminalSvg(shown, view, title));

async function record(keys: string, seconds: number, caption: string, picture?: string): Promise<void> {
  await tui.type(keys);
  frames.push({ lines: [...tui.lines(), [], [styledSpan(` ${caption}`, 'acting')]], seconds });
  if (picture) save(picture, [{ lines: tui.lines(), seconds }], caption);
}

await night.playTo(27);
await record('', 6, 'Several faults at once: the impact, the step that helps most, and the causes');
await record(':pods\n', 3, ':pods lists the instances, the unhealthy first');
await record(':queues\n\n', 4, 'Enter opens an entity', 'tui-entity');
await record('1e', 4, 'e shows the evidence');
await record('←\n', 6, 'The plan: why, what changes, what to expect, and what waiting costs', 'tui-approve');
await record('a', 2, 'a opens the approval');
await record(`\t\n${incidentNumber(tui.ui().dialog!.incidentId!)}`, 2, 'No single key changes a cluster');
await tui.type('\n');
await night.playTo(30);
await record('g', 5, 'The agent acts, and measures the result');
save('tui', frames, 'The terminal UI during a simulated outage');
