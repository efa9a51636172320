import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { parseDocument } from 'yaml';
import { loadScenarios } from '../../cli/commands/chaos/scenario-files.ts';
import { packageRoot } from '../../daemon/agent-files.ts';
import type { CliTestBench } from '../cli/fixture.ts';
import { frozenLines, frozenReleases, newestRelease, startAgent, unpackRelease } from './fixture.ts';
import { announcedRemovals, isNameAnnounced } from './removals.ts';
import { publicNamesIn } from './surface.ts';

async function jsonOf(bench: CliTestBench, line: string) {
  const { exitCode, stdout } = await bench.run(`${line} -o json`);
  expect(exitCode, `${line}: ${stdout}`).toBe(0);
  return JSON.parse(stdout);
}

describe('the newest release', () => {
  const bench = unpackRelease(newestRelease);
  afterAll(bench.remove);
  const files = (...patterns: string[]) => {
    const found = globSync(patterns, { cwd: join(bench.folder, 'files') }).map((file) => `files/${file}`);
    expect(found).not.toEqual([]);
    return found;
  };
  const json = (line: string) => jsonOf(bench, line);
  /** Follows the changelog's upgrade step for a removed key, which is to delete it. */
  const withoutRemovedKeys = (file: string) => {
    const document = parseDocument(readFileSync(join(bench.folder, file), 'utf8'));
    for (const path of announcedRemovals.map((name) => name.split('.')))
      if (document.hasIn(path)) document.deleteIn(path);
    bench.write(file, String(document));
    return file;
  };

  test('its commands, flags, exit codes, routes, metrics, actions, reason codes and keys exist, or are announced', () => {
    const current = new Set(publicNamesIn(packageRoot()));
    // The agent's own metrics need a daemon, so json.test.ts checks them.
    const gone = frozenLines('names.txt').filter((name) => !name.startsWith('own-metric') && !current.has(name));
    expect(
      gone.filter((name) => !isNameAnnounced(name, announcedRemovals)),
      'Restore these names, or name them in the first sentence of an item under "Removed" in CHANGELOG.md',
    ).toEqual([]);
  });

  test('its configurations load without a warning', async () => {
    for (const file of files('examples/*/homeostat*.yaml').map(withoutRemovedKeys))
      expect(await bench.run(`config show --config ${file}`), file).toMatchObject({ exitCode: 0, stderr: '' });
  });

  test('its policies load and pass their tests', async () => {
    for (const file of files('**/policy*.yaml', 'examples/policies/*.yaml').map(withoutRemovedKeys))
      await json(`policy test ${file}`);
  });

  test('its playbooks load and pass their tests', async () => {
    const { playbooks } = await json('playbook lint files/playbooks');
    expect(playbooks).toHaveLength(files('playbooks/**/playbook.yaml').length);
    expect((await json('playbook test files/playbooks')).tests.length).toBeGreaterThan(0);
  });

  test('its scenarios load', () => {
    for (const file of files('**/scenarios/*.yaml', 'playbooks/**/drill.yaml'))
      loadScenarios([join(bench.folder, file)]);
  });
});

test.each(frozenReleases)('the state of release %s is read, and an agent continues its journal', async (release) => {
  const bench = unpackRelease(release);
  onTestFinished(bench.remove);
  const { rows } = await jsonOf(bench, 'audit verify');
  expect(await jsonOf(bench, 'why D-1')).toMatchObject({ outcome: { result: 'succeeded' } });
  const { incidents } = await jsonOf(bench, 'incident ls');
  const agent = await startAgent(bench, incidents[0].openedAtMs + 1_200_000);
  onTestFinished(agent.close);
  await agent.until('/v1/incidents', 'INC-0003');
  expect(JSON.parse(await agent.call('/v1/status')).holds).toMatchObject([{ why: 'frozen' }]);
  expect((await jsonOf(bench, 'audit verify')).rows).toBeGreaterThan(rows);
});
