import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { parsePolicy } from '../../agent/guard/parse-policy.ts';
import { initCommand } from '../../cli/commands/init/init.ts';
import { addDrafts } from '../../cli/commands/review/commands-file.ts';
import { localPersonId } from '../../cli/local-person.ts';
import { commandsSchema } from '../../config/commands/schema.ts';
import { parseConfig } from '../../config/config.ts';
import { signedSettingsOf } from '../../config/reviewed-texts.ts';
import { entry, kilnWith } from './review-fixture.ts';

const [fire, slots] = [entry('fire', 'fire'), entry('slots', 'slots')];
const cool = entry('cool', 'cool', { advice: 'unattended' });
const sweep = entry('sweep', 'sweep', { advice: 'unattended', deletes: 'Broken pots.' });
const settledRole = 'roles: { kiln: storage }';
const correction = (program: string) => ({
  probes: [{ name: 'fire', workload: 'kiln', purpose: 'Why.', exec: [program] }],
});

describe('review by flags', () => {
  test('a list runs nothing, and shows first what an entry may delete', async () => {
    const kiln = await kilnWith({ commands: { probes: [fire], repairs: [sweep], unprobed: ['Glazing.'] } });
    const { stdout } = await kiln.run('review');
    expect(stdout).toMatch(/repair sweep\n {2}MAY DELETE +Broken pots. \(as its author claims\)/);
    expect(stdout).toMatch(/No probe covers this work:\n {2}- Glazing./);
    expect([await kiln.waiting(), kiln.ran]).toEqual([['role:kiln', 'fire', 'sweep'], []]);
  });

  test('an accepted entry is tried, and signed by its owner; the others neither run nor change', async () => {
    const kiln = await kilnWith({ commands: { probes: [fire], inspections: [slots], repairs: [cool] } });
    expect(await kiln.run('review --accept fire cool')).toMatchObject({ exitCode: 0 });
    expect([kiln.states(), kiln.ran]).toEqual([{ fire: 'accepted', slots: 'draft', cool: 'accepted' }, ['fire']]);
    expect(parse(kiln.read('commands.yaml')).probes[0].accepted.by).toBe(localPersonId());
    expect(kiln.read('commands.yaml') + kiln.read('policy.yaml')).toMatch(/# My commands.*# My policy/s);
    expect(kiln.rules()).toEqual(['command-cool']);
  });

  test('--unattended follows the advice only where nothing is deleted and no parameter is free', async () => {
    const free = entry('free', '', {
      advice: 'unattended',
      exec: ['free', { param: 'n' }],
      params: { n: { any: 'number' } },
    });
    const wipe = entry('wipe', 'wipe', { advice: 'unattended', effects: ['destroys-state'] });
    const kiln = await kilnWith({ commands: { repairs: [cool, sweep, wipe, free, entry('shy', 'shy')] } });
    const { stdout, stderr } = await kiln.run('review --accept-all --unattended');
    expect(kiln.rules()).toEqual(['cool', 'cool-alone', 'sweep', 'wipe', 'free', 'shy'].map((id) => `command-${id}`));
    expect([stderr, stdout]).toEqual([
      expect.stringContaining('nobody has read'),
      expect.stringContaining('at most once'),
    ]);
    expect(await kiln.run('policy lint --strict')).toMatchObject({ exitCode: 0 });
    expect([await kiln.waiting(), kiln.ran]).toEqual([['role:kiln'], []]);
  });

  test.each(['ask@2', 'autonomous@1'])(
    'under %s, which runs no trials, a repair only asks, and its owner is told',
    async (preset) => {
      const kiln = await kilnWith({ commands: { repairs: [cool] }, preset });
      expect((await kiln.run('review --accept cool --unattended')).stdout).toContain('runs no trials');
      expect([kiln.rules(), (await kiln.run('policy lint --strict')).exitCode]).toEqual([['command-cool'], 0]);
    },
  );

  test('doctor knows the action of an accepted repair', async () => {
    const kiln = await kilnWith({ commands: { repairs: [cool] } });
    await kiln.run('review --accept cool');
    const { stdout } = await kiln.run('doctor');
    expect(stdout).toMatch(/policy.*rules/);
    expect(stdout).not.toContain('is not declared');
  });

  test('a changed repair waits, and loses its old rule when it is accepted again', async () => {
    const kiln = await kilnWith({ commands: { repairs: [cool] } });
    await kiln.run('review --accept cool --unattended');
    kiln.edit('commands.yaml', '- cool', '- smash');
    expect(kiln.states()).toEqual({ cool: 'changed' });
    await kiln.run('review --accept cool');
    expect([kiln.states(), kiln.rules()]).toEqual([{ cool: 'accepted' }, ['command-cool']]);
  });

  test('a revoked repair neither runs nor waits, and the policy is as it was', async () => {
    const kiln = await kilnWith({ commands: { repairs: [cool] }, config: settledRole });
    const policy = kiln.read('policy.yaml');
    await kiln.run('review --accept cool --unattended');
    await kiln.run('review --revoke cool');
    await kiln.run('review --accept-all');
    expect([kiln.states(), kiln.read('policy.yaml')]).toEqual([{ cool: 'declined' }, policy]);
  });

  test('a broken policy stops an acceptance, and no revocation', async () => {
    const kiln = await kilnWith({ commands: { repairs: [cool, sweep] } });
    await kiln.run('review --accept cool');
    kiln.edit('policy.yaml', 'timezone', 'timezon');
    expect((await kiln.run('review --accept sweep')).stderr).toContain('policy.yaml:4');
    await kiln.run('review --revoke cool');
    expect(kiln.states()).toEqual({ cool: 'declined', sweep: 'draft' });
  });

  test('a repair whose rule would take the id of another is not accepted', async () => {
    const kiln = await kilnWith({ commands: { repairs: [cool, entry('cool-alone', 'other')] } });
    await kiln.run('review --accept-all --unattended');
    expect([kiln.states(), kiln.rules()]).toEqual([
      { cool: 'accepted', 'cool-alone': 'draft' },
      ['command-cool', 'command-cool-alone'],
    ]);
  });

  test.each([
    [['broken-2', 'mended'], 'accepted', ['broken', 'broken-2', 'mended']],
    [['broken-2', 'broken-3', 'mended'], 'declined', ['broken', 'broken-2', 'broken-3']],
  ])('--accept-all tries at most two of the corrections %j', async (programs, state, ran) => {
    const kiln = await kilnWith({ commands: { probes: [entry('fire', 'broken')] }, replies: programs.map(correction) });
    expect(await kiln.run('review --accept-all')).toMatchObject({ exitCode: 0 });
    expect([kiln.states(), kiln.ran]).toEqual([{ fire: state }, ran]);
  });

  test('an entry that could not be started is neither corrected nor left out', async () => {
    const kiln = await kilnWith({ commands: { probes: [entry('fire', 'unsent')] }, replies: [correction('mended')] });
    await kiln.run('review --accept-all');
    expect([kiln.states(), kiln.ran]).toEqual([{ fire: 'draft' }, []]);
  });

  test('a changed repair is not accepted while the running agent has the rule that let the old text run alone', async () => {
    const kiln = await kilnWith({ commands: { repairs: [cool] }, config: settledRole });
    await kiln.run('review --accept cool --unattended');
    kiln.edit('commands.yaml', '- cool', '- smash');
    const statesSeen: string[] = [];
    const server = createServer((_, response) => {
      statesSeen.push(kiln.states().cool!);
      const read = parsePolicy(kiln.read('policy.yaml'), 'policy.yaml');
      response.end(
        JSON.stringify({ status: { policyHash: statesSeen.length > 1 && read.ok ? read.policy.hash : 'old' } }),
      );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    kiln.edit('homeostat.yaml', 'port: 2', `port: ${(server.address() as AddressInfo).port}`);
    await kiln.run('review --accept cool');
    expect([statesSeen, kiln.states()]).toEqual([['changed', 'changed'], { cool: 'accepted' }]);
  });

  test('--accept never accepts or runs a correction', async () => {
    const kiln = await kilnWith({ commands: { probes: [entry('fire', 'broken')] }, replies: [correction('mended')] });
    expect(await kiln.run('review --accept fire')).toMatchObject({ exitCode: 8 });
    expect([kiln.states(), kiln.ran]).toEqual([{ fire: 'draft' }, ['broken']]);
    expect(kiln.read('commands.yaml')).toContain('mended');
  });

  test.each([
    { exec: ['fire', 'a\u001b[2Kb'] },
    { exec: ['fire', 'a\rb'] },
    { exec: ['rm', 'a\u00a0b'] },
    { purpose: 'It is \u202esafe.' },
    { exec: ['fire', '--password=plum-Tart-walrus7'] },
    { credentials: { KEY: { file: './absent' } } },
  ])('an entry with %j is shown safely, and cannot be accepted', async (rest) => {
    const kiln = await kilnWith({ commands: { probes: [{ ...fire, ...rest }] } });
    expect((await kiln.run('review --list')).stdout).not.toMatch(/[^\n\P{Cc}]|\u202e|walrus/u);
    await kiln.run('review --accept-all');
    expect([kiln.states(), kiln.ran]).toEqual([{ fire: 'draft' }, []]);
  });

  test('line breaks, an address and the name of a credential are shown as they are, and can be accepted', async () => {
    const exec = ['sh', '-c', 'PGPASSWORD="$KEY" psql -h 127.0.0.1\necho 가마'];
    const kiln = await kilnWith({ commands: { probes: [{ ...fire, exec }] } });
    await kiln.run('review --accept fire');
    expect(kiln.states()).toEqual({ fire: 'accepted' });
  });

  test('nothing is tried or left out under the emergency stop', async () => {
    const kiln = await kilnWith({ commands: { probes: [fire] } });
    kiln.write('STOP', '');
    await kiln.run('review --accept-all');
    expect([kiln.states(), kiln.ran]).toEqual([{ fire: 'draft' }, []]);
  });

  test.each([
    ['--accept fire frie', 3],
    ['--accept fire --role klin=worker', 3],
    ['--accept fire --role kiln=boss', 2],
    ['--accept fire --revoke fire', 2],
    ['--accept fire --list', 2],
    ['--unattended', 2],
  ])('review %s is refused, and changes nothing', async (flags, exitCode) => {
    const kiln = await kilnWith({ commands: { probes: [fire] } });
    expect(await kiln.run(`review ${flags}`)).toMatchObject({ exitCode, stderr: expect.stringContaining('hint') });
    expect([kiln.states(), kiln.ran]).toEqual([{ fire: 'draft' }, []]);
  });

  test.each([
    '# roles:\n  # kiln: taken to hold data, because it has a volume',
    'roles:\n  kiln: worker # it works [guess]',
  ])('--role makes the role the owner’s word: %j', async (roles) => {
    const kiln = await kilnWith({ config: `${roles}\n\n# notify:` });
    expect(await kiln.waiting()).toEqual(['role:kiln']);
    await kiln.run('review --role kiln=worker');
    expect(kiln.read('homeostat.yaml').replace(/^accepted:.*\n( {2}.*\n)*/m, '')).toMatch(
      /\nroles:( \{ |\n {2})kiln: worker( \})?\n\n# notify:\n$/,
    );
    expect(await kiln.waiting()).toEqual([]);
  });

  test('a suggested path is requested only once it is accepted, and kept only if it answers', async () => {
    const suggested = ['/pots', '/cracked'].map(
      (path) => `  # - { workload: kiln, probe: { port: 80, path: ${path} } }`,
    );
    const kiln = await kilnWith({ config: [settledRole, '# slis:', ...suggested].join('\n') });
    expect([await kiln.waiting(), kiln.paths]).toEqual([['kiln:80/pots', 'kiln:80/cracked'], []]);
    await kiln.run('review --accept-all');
    expect(await kiln.waiting()).toEqual(['kiln:80/cracked']);
    await kiln.run('review --revoke kiln:80/pots');
    expect(parse(kiln.read('homeostat.yaml')).slis).toMatchObject([{ probe: { path: '/pots' }, enabled: false }]);
  });

  test('a path that release 0.7.0 chose waits until it is accepted', async () => {
    const written =
      '# Check these roles: only a worker\nslis:\n  - { workload: kiln, probe: { port: 80, path: /pots } }';
    const kiln = await kilnWith({ config: `${settledRole}\n${written}` });
    expect(await kiln.waiting()).toEqual(['kiln:80/pots']);
    await kiln.run('review --accept kiln:80/pots');
    expect(await kiln.waiting()).toEqual([]);
  });

  test('a drafted profile is confirmed, and the configuration still loads once the last one is revoked', async () => {
    const kiln = await kilnWith({ config: `${settledRole}\nprofiles: [./profiles]` });
    mkdirSync(join(kiln.folder, 'profiles/kiln'), { recursive: true });
    kiln.write('profiles/kiln/profile.yaml', 'version: 1\ndescription: kiln\ndraft:\n  workloads: [kiln]\n');
    expect(await kiln.waiting()).toEqual(['profile:kiln']);
    await kiln.run('review --accept profile:kiln');
    expect(parse(kiln.read('profiles/kiln/profile.yaml')).draft).toMatchObject({
      confirmed: true,
      confirmedBy: localPersonId(),
    });
    await kiln.run('review --revoke profile:kiln');
    expect([kiln.read('homeostat.yaml').includes('profiles'), await kiln.waiting()]).toEqual([false, []]);
  });

  test('the acceptance of a role, a path and a profile is signed, for as long as each stays as it is', async () => {
    const path = '  # - { workload: kiln, probe: { port: 80, path: /pots } }';
    const kiln = await kilnWith({ config: `profiles: [./profiles]\n# slis:\n${path}` });
    mkdirSync(join(kiln.folder, 'profiles/kiln'), { recursive: true });
    kiln.write('profiles/kiln/profile.yaml', 'version: 1\ndescription: kiln\ndraft:\n  workloads: [kiln]\n');
    const signed = () => {
      const parsed = parseConfig(kiln.read('homeostat.yaml'), join(kiln.folder, 'homeostat.yaml'), kiln);
      const config = parsed.ok ? parsed.config : expect.unreachable();
      return signedSettingsOf(config).map(({ name, by }) => [name, by]);
    };
    await kiln.run('review --accept-all --role kiln=worker');
    expect(signed()).toEqual(['role:kiln', 'kiln:80/pots', 'profile:kiln'].map((name) => [name, localPersonId()]));
    kiln.edit('homeostat.yaml', 'kiln: worker', 'kiln: gateway');
    kiln.edit('profiles/kiln/profile.yaml', 'description: kiln', 'description: oven');
    await kiln.run('review --revoke kiln:80/pots');
    expect(signed()).toEqual([]);
  });

  test.each([
    [{ probes: [fire] }, ['shop-kiln']],
    [undefined, []],
  ])('beside the commands %j, drafting notes the services %j', async (commands, services) => {
    const kiln = await kilnWith(commands && { commands });
    await kiln.run('review --draft');
    expect(Object.keys(parse(kiln.read('homeostat.yaml')).draftedFor ?? {})).toEqual(services);
  });

  test('a commands file that was deleted holds nothing, and is drafted again', async () => {
    const kiln = await kilnWith({ config: 'commands: ./commands.yaml', replies: [correction('fire')] });
    await kiln.run('review --draft');
    expect(kiln.states()).toEqual({ fire: 'draft' });
  });

  test('--draft gives an installation without commands its drafts, and runs none', async () => {
    const kiln = await kilnWith({ replies: [correction('fire')] });
    expect(await kiln.run('review --draft kiln')).toMatchObject({ exitCode: 0 });
    expect([parse(kiln.read('homeostat.yaml')).commands, kiln.states(), kiln.ran]).toEqual([
      './commands.yaml',
      { fire: 'draft' },
      [],
    ]);
  });

  test('new drafts replace only drafts, and bring no acceptance', async () => {
    const own = { ...entry('own', 'own'), draftedBy: undefined };
    const kiln = await kilnWith({ commands: { probes: [fire, slots, own, entry('gone', 'gone')] } });
    await kiln.run('review --accept fire --revoke gone');
    const { accepted } = parse(kiln.read('commands.yaml')).probes[0];
    const probes = ['fire', 'slots', 'own', 'gone', 'new'].map((name) => entry(name, 'other', { accepted }));
    const added = addDrafts(join(kiln.folder, 'homeostat.yaml'), commandsSchema.parse({ probes }));
    expect(added.map(({ entry: { name } }) => name)).toEqual(['slots', 'new']);
    expect(kiln.states()).toEqual({ fire: 'accepted', slots: 'draft', own: 'draft', gone: 'declined', new: 'draft' });
  });
});

describe('review in a terminal', () => {
  test('Enter alone decides nothing, and Ctrl-C loses no answer', async () => {
    const kiln = await kilnWith({ commands: { probes: [fire], inspections: [slots], repairs: [cool, sweep] } });
    const { exitCode } = await kiln.answer(['w', '', 'a', 'r', 'a']);
    expect([exitCode, kiln.ran, kiln.rules()]).toEqual([130, ['fire'], ['command-cool']]);
    expect(kiln.states()).toEqual({ fire: 'accepted', slots: 'declined', cool: 'accepted', sweep: 'draft' });
    expect(parse(kiln.read('homeostat.yaml')).roles).toEqual({ kiln: 'worker' });
  });

  test.each([
    ['y', ['command-sweep']],
    ['sweep', ['command-sweep', 'command-sweep-alone']],
  ])('a repair that deletes runs alone only if its name is typed (%s)', async (typed, rules) => {
    const kiln = await kilnWith({ commands: { repairs: [sweep] }, config: settledRole });
    await kiln.answer(['a', typed]);
    expect(kiln.rules()).toEqual(rules);
  });

  test('a text that changes while it is read is not accepted, and is shown again', async () => {
    const kiln = await kilnWith({ commands: { probes: [fire] }, config: settledRole });
    const swap = () => {
      kiln.edit('commands.yaml', '- fire', '- smash');
      return 'a';
    };
    const { screen } = await kiln.answer([swap]);
    expect([kiln.states(), kiln.ran]).toEqual([{ fire: 'draft' }, []]);
    expect(screen).toMatch(/Runs +fire.*Runs +smash/s);
  });

  test('a correction is shown before it runs', async () => {
    const kiln = await kilnWith({
      commands: { probes: [entry('fire', 'broken')] },
      config: settledRole,
      replies: [correction('mended')],
    });
    expect((await kiln.answer(['a'])).screen).toMatch(/Runs +mended/);
    expect(kiln.ran).toEqual(['broken']);
    await kiln.answer(['a']);
    expect(kiln.states()).toEqual({ fire: 'accepted' });
  });

  test('an edit is shown again, and one with an error changes nothing', async () => {
    const kiln = await kilnWith({ commands: { probes: [entry('fire', 'broken')] }, config: settledRole });
    const before = kiln.read('commands.yaml');
    expect((await kiln.answer(['e', 'd'], { EDITOR: 'sed -i s/exec/exce/' })).screen).toContain('did you mean exec');
    expect(kiln.read('commands.yaml')).toBe(before);
    await kiln.answer(['e', 'a'], { EDITOR: 'sed -i s/broken/mended/' });
    expect([kiln.states(), kiln.ran]).toEqual([{ fire: 'accepted' }, ['mended']]);
  });

  test('it asks for the file of a missing credential, and never keeps a typed password', async () => {
    const probe = { ...fire, credentials: { KEY: { file: './absent' } } };
    const kiln = await kilnWith({ commands: { probes: [probe] }, config: settledRole });
    kiln.write('key', 'glaze-key-of-the-kiln');
    await kiln.answer(['c', 'hunter2', 'c', 'key', 'a']);
    expect(kiln.read('commands.yaml')).not.toContain('hunter2');
    expect([kiln.states(), parse(kiln.read('commands.yaml')).probes[0].credentials]).toEqual([
      { fire: 'accepted' },
      { KEY: { file: './key' } },
    ]);
  });

  test('with nothing waiting, it revokes an entry and drafts new ones', async () => {
    const kiln = await kilnWith({
      commands: { inspections: [slots] },
      config: settledRole,
      replies: [correction('fire')],
    });
    await kiln.run('review --accept slots');
    expect((await kiln.answer(['o', 'slots', 'r', 'd', '', 'a', 'q'])).exitCode).toBe(0);
    expect(kiln.states()).toEqual({ slots: 'declined', fire: 'accepted' });
  });

  test.each([
    [['', 's', 'r', 'a'], ['fire'], 'doctor'],
    [['n'], [], 'review'],
  ])('init --learn goes on into the review, and with the answers %j runs %j', async (answers, ran, next) => {
    const kiln = await kilnWith({ replies: Array(3).fill({ claims: [], ...correction('fire') }) });
    const options = {
      compose: 'shop',
      policy: 'autonomous',
      learn: true,
      probe: false,
      scrape: false,
      llm: kiln.url,
      model: 'm',
    };
    const { screen } = await kiln.answer([...answers], {}, (io) => initCommand(io, ['out'], options));
    expect([kiln.ran, screen]).toEqual([ran, expect.stringContaining(`next: homeostat ${next}`)]);
  });

  test('effects and causes are shown in words', async () => {
    const repairs = [entry('cool', 'cool', { effects: ['releases'], for: ['pool-exhausted'] })];
    const { screen } = await (await kilnWith({ commands: { repairs }, config: settledRole })).answer([]);
    expect(screen).toMatch(/Effects +it lets work go on that was held back.*Offered for +pool exhausted/s);
  });

  test('a long script is shown whole within the terminal', async () => {
    const script = `for pot in $(kilnctl ls); do\n  kilnctl fire '${'hot '.repeat(40)}' "$pot" ${'x-'.repeat(70)}\ndone`;
    const kiln = await kilnWith({
      commands: { probes: [{ ...fire, exec: ['sh', '-c', script] }] },
      config: settledRole,
    });
    const lines = (await kiln.answer([])).screen.split('\n');
    const quoted = lines.filter((line) => /^ {2}[|:] /.test(line)).join('\n');
    expect(quoted.replaceAll('\n  : ', '').replace(/^ {2}\| /gm, '')).toBe(script);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });
});
