import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { commandsSchema } from '../../config/commands/schema.ts';
import { readingsIn } from '../../daemon/commands/readings.ts';
import { entry, kilnWith } from './review-fixture.ts';

const first = { reads: [entry('recipes', 'recipes')], unprobed: ['Firing, since its recipes are not shown.'] };
const second = { probes: [entry('fire', 'fire')], reads: [entry('more', 'more')], unprobed: [] };
const kilnThatReads = (writesRepairs = true) => kilnWith({ replies: [first, second], writesRepairs });

test('a read that the model asks for waits, and its card says where the output goes', async () => {
  const kiln = await kilnThatReads();
  const { stdout } = await kiln.run('review --list --draft');
  expect(stdout.replace(/\s+/g, ' ')).toContain('provider is sent its output');
  await kiln.run('review --list --draft');
  expect([kiln.states().recipes, kiln.ran]).toEqual(['draft', []]);
});

test('an accepted read is sent to the model, whose further drafts wait, and which may not ask for more', async () => {
  const kiln = await kilnThatReads();
  await kiln.run('review --list --draft');
  await kiln.run('review --accept recipes');
  expect(kiln.asked.map((body) => body.includes('### recipes in kiln\\n  3 9'))).toEqual([false, true]);
  expect([kiln.states(), new Set(kiln.ran)]).toEqual([{ recipes: 'accepted', fire: 'draft' }, new Set(['recipes'])]);
  expect(parse(kiln.read('commands.yaml')).unprobed).toEqual([]);
});

test('--accept-all accepts the further drafts too, and the running agent leaves the read alone', async () => {
  const kiln = await kilnThatReads();
  await kiln.run('review --accept-all --draft');
  expect(kiln.states()).toEqual({ recipes: 'accepted', fire: 'accepted' });
  const running = readingsIn(commandsSchema.parse(parse(kiln.read('commands.yaml'))));
  expect(running.map(({ entry }) => entry.name)).toEqual(['fire']);
});

test('the correction of an entry is sent what was read for it', async () => {
  const broken = { probes: [entry('fire', 'broken')] };
  const kiln = await kilnWith({ replies: [first, broken, second], writesRepairs: true });
  await kiln.run('review --accept-all --draft');
  expect([kiln.states().fire, kiln.asked[2]]).toEqual(['accepted', expect.stringContaining('### recipes in kiln')]);
});

test('a model that may not be sent the output of commands gets no read', async () => {
  const kiln = await kilnThatReads(false);
  await kiln.run('review --accept-all --draft');
  expect([kiln.states(), kiln.ran, kiln.asked.length]).toEqual([{}, [], 1]);
});

test('a parameter cannot rest on a read, which the agent never runs', () => {
  const repair = entry('free', '', { exec: ['free', { param: 'n' }], params: { n: { printedBy: 'slots' } } });
  const isValid = (rest: object) =>
    commandsSchema.safeParse({ inspections: [entry('slots', 'slots', rest)], repairs: [repair] }).success;
  expect([isValid({}), isValid({ once: true })]).toEqual([true, false]);
});
