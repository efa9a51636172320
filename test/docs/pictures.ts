import { join } from 'node:path';
import { html, raw } from 'hono/html';
import { type Browser, chromium } from 'playwright-core';
import { themeOf } from '../../tui/theme.ts';
import { renderTuiFrame } from '../../tui/view-model/frame.ts';
import type { TextSpan } from '../../tui/view-model/text.ts';
import { createTestView, pressKeys, recordedUiSnapshot } from '../tui/fixture.ts';
import { startTestSite } from '../web/site.ts';
import { chatHtml } from './chat-picture.ts';

/*
 * `npm run pictures` writes the manual's screenshots to docs/img, from the fixtures that the front ends are tested
 * with. Needs Debian's `chromium` and `fonts-dejavu-core`.
 */

const root = join(import.meta.dirname, '../..');
const imagePath = (name: string) => join(root, 'docs/img', `${name}.png`);

/** The keys that open each terminal screen from the overview. */
const screens = { 'tui-overview': [], 'tui-approve': ['a'] };

const styles = `
  :root { --cyan: #56c8d8; --green: #7ec87e; --yellow: #e5c07b; --red: #f47067; --magenta: #d2a8ff }
  main { display: inline-block; padding: 16px }
  .terminal { font: 15px/18px "DejaVu Sans Mono"; white-space: pre; color: #dde1e6; background: #14171c }
  .chat { font: 15px/22px "DejaVu Sans"; width: 800px; border: 1px solid #ccc; border-left: 5px solid #e5a000 }
  h3 { margin: 0 0 8px }
  th { text-align: left; vertical-align: top; padding-right: 12px }
  button { font: inherit; margin: 12px 8px 0 0; padding: 4px 12px }`;

function spanHtml({ text, style }: TextSpan) {
  const { color, bold, dimColor } = themeOf('dark', undefined)[style];
  const css = [color && `color:var(--${color})`, bold && 'font-weight:bold', dimColor && 'opacity:.65'];
  return html`<span style="${css.filter(Boolean).join(';')}">${text}</span>`;
}

function terminalHtml(keys: readonly string[]) {
  const day = recordedUiSnapshot('day-in-codes.jsonl');
  const view = createTestView({ columns: 110, rows: 32 });
  const lines = renderTuiFrame(day, pressKeys(keys, day, view), view);
  return html`<main class="terminal">${lines.map((line) => html`${line.map(spanHtml)}<br>`)}</main>`;
}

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
  await page.screenshot({ path: imagePath('page'), caret: 'initial', clip: { x: 0, y: 0, width: 1440, height: 740 } });
}

await using browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--disable-lcd-text'] });
for (const [name, keys] of Object.entries(screens)) await captureHtml(browser, name, terminalHtml(keys));
await captureHtml(browser, 'chat', await chatHtml());
await captureWebUi(browser);
