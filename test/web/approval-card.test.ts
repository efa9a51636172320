import { expect, test } from 'vitest';
import { noKeepAliveHeaders, startTestSite } from './site.ts';

test('an approval has its chart and buttons, no command line, and its checks and hashes folded', async () => {
  await using site = await startTestSite();
  const { id, planHash } = site.untilApprovalRequested();
  const page = await (await fetch(site.url, { headers: noKeepAliveHeaders })).text();
  const card = /<article.*?<\/article>/s.exec(page)![0].replace(/<template.*?<\/template>/gs, '');
  const [open, folded] = card.split('<details') as [string, string];
  expect(open).toMatch(/class="is-why">worker-3 .*class="is-change">.*class="picture"/s);
  expect(open).toContain(`data-posts="/v1/approvals/${id}/answer"`);
  expect(open).not.toMatch(/homeostat approve|\/override|instance\.ready\(/);
  expect(folded).toContain(planHash);
});
