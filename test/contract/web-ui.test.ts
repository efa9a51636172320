import axe from 'axe-core';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { inLanguage, translated } from '../../model/messages/language.ts';
import { incidentUrl } from '../../views/web-link.ts';
import { scriptOfTurns, startStreamingOpenAi } from '../fixtures/openai/streaming-openai.ts';
import { canRun } from '../servers/availability.ts';
import { startTestSite } from '../web/site.ts';

let browser: Browser;
/** If set, a screenshot of every checked screen is saved in this folder. */
const screenshotDir = process.env.HOMEOSTAT_PICTURES;

/** Opens a tab that records page errors, CSP violations and requests to other hosts. */
async function openTab(options: BrowserContextOptions = {}) {
  const page = await browser.newPage({ locale: 'en', ...options });
  page.setDefaultTimeout(60_000);
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.message));
  page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && faults.push(message.text()));
  page.on(
    'request',
    (request) => /^http:\/\/(127\.0\.0\.1|localhost):/.test(request.url()) || faults.push(request.url()),
  );
  const close = async () => {
    // A route handler still in flight would throw an unhandled error.
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    await page.close();
  };
  return { page, faults, [Symbol.asyncDispose]: close };
}

async function checkAccessibility(page: Page, name: string) {
  await page.waitForLoadState();
  if (screenshotDir)
    await page.screenshot({
      path: `${screenshotDir}/${name}.png`,
      fullPage: !(await page.isVisible('dialog')),
      caret: 'initial',
    });
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source);
  const violations =
    'axe.run({ preload: false, resultTypes: ["violations"] }).then((all) => all.violations.map(({ id, nodes }) => id + nodes[0].html))';
  expect.soft(await page.evaluate(violations), name).toEqual([]);
  expect.soft(await page.evaluate('document.documentElement.scrollWidth - innerWidth'), name).toBeLessThanOrEqual(0);
}

async function press(page: Page, ...keys: string[]) {
  await page.waitForLoadState();
  for (const key of keys) await page.keyboard.press(key);
}

const waitForElement = (page: Page, selector: string, hasText = '') =>
  page.locator(selector, { hasText }).first().waitFor();

/** Simulates returning to the tab, which refreshes it without waiting for the timer. */
const triggerRefresh = (page: Page) => page.evaluate('document.dispatchEvent(new Event("visibilitychange"))');

/** Signs in from the open sign-in dialog. */
async function signIn(page: Page) {
  await press(page, 'Shift+Tab', 'Shift+Tab', 'Enter');
  await waitForElement(page, '[name=name]:focus');
  await press(page, ...'maria', 'Enter');
  await waitForElement(page, '#top', 'Maria');
}

const phone = { width: 360, height: 640 };

const tour = [
  ['2', 'map'],
  ['3', 'forecast'],
  ['4', 'stories'],
  ['5', 'sources'],
  ['6', 'week'],
  ['1', ''],
  ['e', 'stories/INC-0001'],
] as const;

const variants = [
  [1440, 'light', 'en'],
  [1440, 'dark', 'ko'],
  [375, 'light', 'ko'],
  [375, 'dark', 'en'],
] as const;

describe.runIf(canRun('chromium'))('the web UI in Chromium', { timeout: 300_000 }, () => {
  beforeAll(async () => {
    browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
  });
  afterAll(() => browser.close());

  test("a plan is rehearsed and proposed from the form, then awaits approval beside the playbook's plan", async () => {
    await using site = await startTestSite({ scenario: 'crash' });
    await using tab = await openTab();
    const { page } = tab;
    site.untilApprovalRequested();
    await page.goto(`${site.url}/stories/INC-0001/propose#ticket=${await site.ticket()}`);
    await waitForElement(page, '#top', 'Sign out');
    await page.getByLabel('Step 1').selectOption({ label: 'workload.scale:workload/worker:+2' });
    await page.getByRole('button', { name: 'Rehearse' }).press('Enter');
    await waitForElement(page, 'dialog', 'verdict: ASK');
    await checkAccessibility(page, 'propose');
    expect(site.knowledge.decisions.size).toBe(1);
    await press(page, 'Shift+Tab', ...'more', 'Enter');
    await waitForElement(page, '#need-D-2', 'proposed by token:local');
    expect(site.knowledge.decisions.get('D-2')!.plan.proposal).toMatchObject({ steps: [{ value: '+2' }] });
    expect(tab.faults).toEqual([]);
  });

  test('a list leads to an entity, which is held and released; logs, ask and the audit log answer', async () => {
    await using site = await startTestSite({ scenario: 'crash' });
    await using tab = await openTab({ viewport: { width: 390, height: 850 }, colorScheme: 'dark' });
    const { page } = tab;
    site.untilApprovalRequested();
    await page.goto(`${site.url}/entities?kind=instances#ticket=${await site.ticket()}`);
    await waitForElement(page, '#top', 'token:local');
    await checkAccessibility(page, 'entities');
    await page.locator('tbody a').first().click();
    await waitForElement(page, 'h1', 'worker-3');
    await checkAccessibility(page, 'entity');
    await press(page, 'h', 'Shift+Tab', 'x', 'Enter');
    await waitForElement(page, '#notice', 'worker-3');
    expect([...site.knowledge.holds.keys()]).toEqual(['instance/worker-3']);
    await page.click('[data-posts="/v1/release"]');
    await press(page, 'Shift+Tab', 'x', 'Enter');
    await waitForElement(page, '[data-posts="/v1/hold"]');
    expect(site.knowledge.holds.size).toBe(0);
    await press(page, 'l');
    await waitForElement(page, '#result > *');
    await press(page, 'u');
    await waitForElement(page, '.audit li', 'token:local');
    await checkAccessibility(page, 'audit');
    await press(page, 'q');
    await page.fill('[name=text]', 'what is wrong?');
    await press(page, 'Enter');
    await waitForElement(page, '#result', 'worker-3');
    await checkAccessibility(page, 'ask');
    await page.fill('[name=text]', 'pause broker-2 for 2h');
    await press(page, 'Enter');
    await page.click('dialog[open] .go');
    await waitForElement(page, '#notice', 'resume broker-2');
    expect(tab.faults).toEqual([]);
  });

  test('on a phone, the link from a page leads through single sign-on to a rejection, and one press takes it back', async () => {
    await using site = await startTestSite({ scenario: 'crash' });
    await using tab = await openTab({ viewport: phone });
    const { page } = tab;
    site.untilApprovalRequested();
    await page.goto(incidentUrl(site.url, 'INC-0001')!);
    await page.getByRole('button', { name: 'Reject' }).click();
    await signIn(page);
    expect(new URL(page.url()).pathname).toBe('/stories/INC-0001');
    await page.getByRole('button', { name: 'Reject' }).click();
    await page.fill('dialog [name=reason]', 'not now');
    await page.click('dialog .go');
    await waitForElement(page, '#again-D-1');
    await checkAccessibility(page, 'phone-rejected');
    await page.click('#again-D-1 button');
    const repeated = () => site.knowledge.decisions.values().find(({ plan }) => plan.offeredAgain);
    await waitForElement(page, '#notice', 'again');
    await page.click(`#need-${repeated()!.id} button.go`);
    await page.fill('dialog [pattern]', 'INC-0001 ');
    await page.click('dialog .go');
    await waitForElement(page, '#notice', 'approved');
    expect(repeated()!.approval!.answers).toMatchObject([{ person: repeated()!.plan.offeredAgain!.by }]);
    expect(tab.faults).toEqual([]);
  });

  test('on a phone, no tab, faulty box, figure or time label is cut or covered', async () => {
    await using site = await startTestSite({ scenario: 'crash' });
    await using tab = await openTab({ viewport: phone });
    const { page } = tab;
    site.untilApprovalRequested();
    site.pass(60_000);
    const spansOf = (selector: string) =>
      page.evaluate<[number, number][]>(
        `[...document.querySelectorAll('${selector}')].map((one) => one.getBoundingClientRect()).filter(({ width }) => width > 0).map(({ left, right }) => [left, right])`,
      );
    for (const [name, path, selector] of [
      ['now', '/', '#top nav a'],
      ['map', '/map', '.graph rect.sick'],
      ['entities', '/entities', 'tbody tr:first-child > :nth-child(-n+3)'],
    ]) {
      await page.goto(site.url + path);
      await checkAccessibility(page, `phone-${name}`);
      const [[left, right]] = (await spansOf('main')) as [[number, number]];
      const spans = await spansOf(selector!);
      expect
        .soft([spans.length > 0, spans.filter(([from, to]) => from < left || to > right)], name)
        .toEqual([true, []]);
    }
    await page.goto(`${site.url}/entity?q=workload/worker`);
    await checkAccessibility(page, 'phone-entity');
    const labels = await spansOf('.gallery > :first-child text[y="100%"]');
    expect(labels.length).toBeGreaterThan(1);
    expect(labels.filter(([from], index) => index > 0 && from <= labels[index - 1]![1])).toEqual([]);
  });

  test("a model's answer is shown as text and is still there after Back, and the end of a session is announced", async () => {
    const model = await startStreamingOpenAi();
    onTestFinished(() => void model.close());
    const evidence = ['inventory:workload/broker'];
    const claims = ['The brokers are well.', 'The brokers are <b>fine</b>.'].map((text) => ({ text, evidence }));
    model.setScript(scriptOfTurns({ calls: [['inventory', {}]] }, { says: { claims } }));
    await using site = await startTestSite({ scenario: 'crash', modelUrl: model.baseUrl });
    await using tab = await openTab();
    const { page } = tab;
    site.untilApprovalRequested();
    await page.goto(`${site.url}/ask#ticket=${await site.ticket()}`);
    await waitForElement(page, '#top', 'Sign out');
    await page.fill('[name=text]', 'why is orders late?');
    await press(page, 'Enter');
    await waitForElement(page, '#result', 'worker-3');
    await checkAccessibility(page, 'model-answer');
    expect([await page.textContent('#result'), await page.locator('#result b').count()]).toEqual([
      expect.stringContaining('The brokers are well.'),
      0,
    ]);
    const answer = await page.textContent('#result');
    await page.click('nav [href="/map"]');
    await waitForElement(page, '.graph');
    await page.goBack();
    await waitForElement(page, '#result', 'worker-3');
    expect([await page.textContent('#result'), await page.inputValue('[name=text]')]).toEqual([
      answer,
      'why is orders late?',
    ]);
    await page.goto(`${site.url}/stories/INC-0001/propose`);
    await waitForElement(page, '#draft');
    await page.goBack();
    await waitForElement(page, '#result', 'worker-3');
    site.age(25 * 3_600_000);
    await triggerRefresh(page);
    await waitForElement(page, '#notice', 'session has ended');
    expect([await page.textContent('#result'), tab.faults]).toEqual(['', []]);
  });

  test.each(variants)(
    'keyboard alone leads from an alert to a verified action: %i px, %s, %s',
    async (width, colorScheme, locale) => {
      await using site = await startTestSite();
      await using tab = await openTab({ viewport: { width, height: 850 }, colorScheme, locale });
      const { page } = tab;
      const localized = (text: string) => inLanguage(locale, () => translated(text));
      const checkScreen = (name: string) => checkAccessibility(page, `${name}-${width}-${colorScheme}-${locale}`);
      await page.goto(site.url);
      await waitForElement(page, 'h1', localized('All is well.'));
      const { id } = site.untilApprovalRequested();
      const decision = () => site.knowledge.decisions.get(id)!;
      await waitForElement(page, 'h2', localized('One thing needs you.'));
      expect(await page.title()).toMatch(/^\(1\)/);
      await press(page, 'a');
      await signIn(page);
      for (const [key, path] of tour) {
        await press(page, key);
        await page.waitForURL(`${site.url}/${path}`);
        if (path === 'forecast') await waitForElement(page, 'canvas');
        await checkScreen(path.split('/').at(-1) || 'now');
      }
      // Neither a stray Enter nor a wrong number approves.
      await press(page, 'a', 'Enter', 'a', 'Tab', 'Enter', '9', 'Enter');
      await waitForElement(page, 'dialog input:focus:invalid');
      await waitForElement(page, 'dialog .production', 'stream-small');
      await checkScreen('dialog');
      expect(decision().approval!.answers).toEqual([]);
      await press(page, 'Backspace', ...'0001', 'Enter');
      await waitForElement(page, '#notice', id);
      expect(decision().approval!.answers).toMatchObject([
        { answer: 'approve', person: { id: 'oidc:maria', via: 'page' } },
      ]);
      expect(site.until(() => decision().outcome)).toMatchObject({ result: 'succeeded', verifiedBy: 'effect' });
      await press(page, '1');
      await waitForElement(page, '.state.held', localized('It took effect'));
      await checkScreen('verified');
      expect(tab.faults).toEqual([]);
    },
  );

  test('an open tab keeps typed text, closes a resolved approval request, and shows when it is out of date', async () => {
    await using site = await startTestSite();
    await using tab = await openTab();
    const { page } = tab;
    const { id, planHash } = site.untilApprovalRequested();
    await page.goto(`${site.url}/#ticket=${await site.ticket()}`);
    await waitForElement(page, '#top', 'token:local');
    expect([page.url(), await page.evaluate('document.cookie')]).toEqual([`${site.url}/`, '']);
    await press(page, 'o', 'Tab', 'Enter');
    await waitForElement(page, '#notice', 'INC-0001');
    await waitForElement(page, '.ask', 'Acknowledged with the API token');
    await press(page, 'r', 'Shift+Tab', ...'wait');
    site.pass(20_000);
    await waitForElement(page, '.ask', '9 min left');
    expect(await page.inputValue('dialog :focus')).toBe('wait');
    await site.asToken(`/v1/approvals/${id}/answer`, { answer: 'deny', planHash, reason: 'no' });
    await triggerRefresh(page);
    await waitForElement(page, '#notice', 'Review it again.');
    expect(await page.isVisible('dialog')).toBe(false);
    for (const command of ['pause', 'resume']) {
      await page.click(`#open-${command}`);
      await press(page, 'Shift+Tab', 'x', 'Enter');
    }
    await waitForElement(page, '#open-pause');
    for (const isOffline of [true, false]) {
      await page.context().setOffline(isOffline);
      await triggerRefresh(page);
      await page.locator('#lost').waitFor({ state: isOffline ? 'visible' : 'hidden' });
    }
    expect(tab.faults).toEqual([]);
  });

  test("a freeze can be overridden and a plan stopped; capacity is shown, with times in the user's time zone", async () => {
    const more = `windows: { freeze: { cron: "0 0 * * *", lasts: 24h, effect: deny, why: change freeze } }
overrides: [{ limits: [windows], by: [oncall] }]
capacity: { mode: recommend }`;
    const amend = (policy: string) => policy.replace(/^tests:.*/ms, more);
    await using site = await startTestSite({ scenario: 'crashes', amend });
    await using tab = await openTab({ timezoneId: 'Asia/Seoul', viewport: { width: 375, height: 850 } });
    const { page } = tab;
    const control = (event: string) => site.knowledge.controls.find((one) => one.event === event);
    const send = async (button: string) => {
      await triggerRefresh(page);
      await page.getByRole('button', { name: button }).first().click();
      await press(page, 'Shift+Tab', 'x', 'Enter');
      await page.locator('dialog').waitFor({ state: 'hidden' });
    };
    site.pass(5 * 60_000);
    await page.goto(`${site.url}/forecast#ticket=${await site.ticket()}`);
    await waitForElement(page, '#top', 'token:local');
    await waitForElement(page, 'tbody tr', 'worker');
    await page.click('#zone');
    await waitForElement(page, '#bottom', 'All times are Asia/Seoul.');
    await checkAccessibility(page, 'capacity');
    site.pass(90_000);
    await page.goto(site.url);
    await checkAccessibility(page, 'freeze');
    await send('Override for 30 min');
    expect(control('overridden')).toMatchObject({ person: { via: 'page' } });
    const { id, planHash } = site.untilApprovalRequested();
    await site.asToken(`/v1/approvals/${id}/answer`, { answer: 'approve', planHash });
    site.until(() => site.knowledge.decisions.get(id)!.actions.size);
    await send('Stop after this step');
    expect(control('stop-after-step')).toMatchObject({ decisionId: id });
    expect(tab.faults).toEqual([]);
  });

  test('a session renews only while the OIDC provider still authorizes the user', async () => {
    await using site = await startTestSite();
    await using tab = await openTab({ extraHTTPHeaders: { via: 'proxy' } });
    const { page } = tab;
    await page.goto(`${site.url}/sources`);
    await checkAccessibility(page, 'door');
    await press(page, 'Tab', 'Enter');
    await waitForElement(page, '[name=name]:focus');
    await press(page, ...'maria', 'Enter');
    await waitForElement(page, 'h1', 'Every source is reporting.');
    const renewed = page.waitForResponse(/\/page\/callback\?/);
    site.age(15 * 60_000);
    await renewed;
    await waitForElement(page, 'h1', 'Every source is reporting.');
    site.provider.groups.maria = [];
    site.age(15 * 60_000);
    await waitForElement(page, '#door', 'oidc:maria is not a member of any group');
  });

  test('scripts total under 100 kB on the wire, the chart handles 10,000 points, and injected script does not run', async () => {
    await using site = await startTestSite();
    await using tab = await openTab();
    const { page } = tab;
    site.untilApprovalRequested();
    await page.route('**/page/series?*', async (route) => {
      const rows = Array.from({ length: 10_000 }, (_, i) => [i, 1e6 * (i % 97), null, null, null]);
      await route.fulfill({ json: { ...(await (await route.fetch()).json()), rows } });
    });
    await page.goto(`${site.url}/forecast`);
    await waitForElement(page, 'canvas');
    expect(await page.evaluate('document.querySelector("forecast-chart:has(canvas)").plot.data[1].length')).toBe(
      10_000,
    );
    const sizes = await page.evaluate<number[]>(
      'performance.getEntriesByType("resource").filter(({ name }) => name.endsWith(".js")).map((one) => one.encodedBodySize)',
    );
    expect(sizes.filter((bytes) => bytes > 0)).toHaveLength(5);
    expect(sizes.reduce((sum, bytes) => sum + bytes)).toBeLessThan(100_000);
    await page.evaluate(
      'document.body.append(Object.assign(document.createElement("script"), { text: "window.ran = true" }))',
    );
    expect(await page.evaluate('window.ran')).toBeUndefined();
  });
});
