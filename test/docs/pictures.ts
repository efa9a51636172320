import { join } from 'node:path';
import { html, raw } from 'hono/html';
import { type Browser, chromium } from 'playwright-core';
import { startTestSite } from '../web/site.ts';
import { chatHtml } from './chat-picture.ts';

/*
 * `npm run pictures` writes the manual's screenshots to docs/img, from the fixtures that the front ends are tested
 * with. Needs Debian's `chromium` and `fonts-dejavu-core`.
 */

const root = join(import.meta.dirname, '../..');
const imagePath = (name: string) => join(root, 'docs/img', `${name}.png`);

const styles = `
  main { display: inline-block; padding: 16px }
  .chat { font: 15px/22px "DejaVu Sans"; width: 800px; border: 1px solid #ccc; border-left: 5px solid #e5a000 }
  h3 { margin: 0 0 8px }
  th { text-align: left; vertical-align: top; padding-right: 12px }
  button { font: inherit; margin: 12px 8px 0 0; padding: 4px 12px }`;

async function captureHtml(browser: Browser, name: string, body: ReturnType<typeof html>): Promise<void> {
  await using page = await browser.newPage();
  await page.setContent(String(await html`<!doctype html><style>${raw(styles)}</style>${body}`));
  await page.locator('main').screenshot({ path: imagePath(name) });
}

async function captureWebUi(browser: Browser): Promise<void> {
  await using site = await startTestSite();
  await using page = await browser.newPage({ locale: 'en', viewport: { width: 1440, height: 1100 } });
  site.untilApprovalRequested();
  await page.goto(`${site.url}/#ticket=${await site.ticket()}`);
  await page.locator('#top', { hasText: 'Sign out' }).waitFor();
  await page.screenshot({ path: imagePath('page'), caret: 'initial', clip: { x: 0, y: 0, width: 1440, height: 980 } });
}

await using browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--disable-lcd-text'] });
await captureHtml(browser, 'chat', await chatHtml());
await captureWebUi(browser);
