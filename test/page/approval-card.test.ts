import { expect, test } from 'vitest';
import { ownConnection, startSite } from './site.ts';

test('a card whose rehearsal shows no difference says so once, and gives the reason for the plan', async () => {
  await using site = await startSite();
  site.question();
  const page = await (await fetch(site.url, { headers: ownConnection })).text();
  expect(page.match(/rehearsal shows no difference/g)).toHaveLength(1);
  expect(page).not.toContain('in rehearsal');
  expect(page).toMatch(/proposed because of the diagnosis \(memory-leak of [^)]*worker-3, confidence 0\.\d\d\)/);
}, 60_000);
