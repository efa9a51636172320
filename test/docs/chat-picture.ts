import { html } from 'hono/html';
import { incidentCard } from '../../chatops/incident-card.ts';
import { approvalsView } from '../../views/approvals.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { playNight } from '../views/bad-night.ts';

/** The bot's approval request, in a neutral frame: each chat platform draws it in its own style. */
export async function chatHtml() {
  const { api, nowMs } = await playNight('outage', 27);
  const { incidentId } = approvalsView(api.knowledge(), nowMs())[0]!;
  const options = { clusterId: api.status().clusterId, tokenOf: () => '', pageUrl: 'https://homeostat.example.com' };
  const { title, facts, chart, link, lines, buttons } = incidentCard(
    situationSourcesOf(api),
    incidentId,
    options,
  )!.message;
  // DejaVu has no emoji.
  return html`<main class="chat" style="border-left-color:#d33">
    <h3><span style="color:#d33">●</span>${title.replace(/^\S+/, '')}</h3>
    <table>${facts.map(({ label, value }) => html`<tr><th>${label}<td>${value}`)}</table>
    <p style="font-family:'DejaVu Sans Mono';background:#f4f4f4;padding:8px;margin:8px 0">${chart}</p>
    <a href="${link!.url}">${link!.label}</a><div>${lines}</div>
    ${buttons.map(({ label }) => html`<button>${label}</button>`)}</main>`;
}
