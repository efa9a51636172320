const light = `
  --paper: #fbfaf8; --ink: #1d1c1a; --soft: #6a6760; --line: #e6e3dc; --wash: #f1eee8;
  --blue: #2456a6; --green: #2f7a4d; --amber: #a8680c; --red: #b3362b;`;

/**
 * The stylesheet of all HTML reports. Colour always has a meaning and is never the only cue: blue for agent actions,
 * green for success, amber for anomalies, red for a limit or a loss.
 */
export const reportStylesheet = `
:root {
  color-scheme: light dark; ${light}
  font-size: clamp(16px, 10px + .45vw, 30px);
}
@media (prefers-color-scheme: dark) {
  :root {
    --paper: #161614; --ink: #eceae5; --soft: #a19d94; --line: #33322d; --wash: #24231f;
    --blue: #8fb4ee; --green: #7cc698; --amber: #e0ab5c; --red: #ee8a7f;
  }
}
* { box-sizing: border-box }
body {
  margin: 0; background: var(--paper); color: var(--ink);
  font: 1rem/1.55 Inter, Pretendard, system-ui, "Apple SD Gothic Neo", "Malgun Gothic", "Noto Sans CJK KR", sans-serif;
  font-variant-numeric: tabular-nums; word-break: keep-all; overflow-wrap: anywhere;
  print-color-adjust: exact; -webkit-print-color-adjust: exact;
}
main { max-width: 59rem; margin: auto; padding: 2.5rem 2rem 3.5rem }
h1, h2, h3, p, ol, ul, dl, dd, figure { margin: 0; padding: 0; list-style: none }
h1 { font-size: clamp(1.5rem, 1rem + 2vw, 2.125rem); line-height: 1.22; letter-spacing: -.015em; text-wrap: balance; margin: .25em 0 .9em }
h1, h2, h3, th, b { font-weight: 600 }
h2 { font-size: 1.125rem; margin: 2.75rem 0 .75rem }
h3 { font-size: 1rem; margin: 1.5rem 0 .5rem }
a { color: inherit; text-decoration-color: var(--soft); text-underline-offset: .2em }
small, h1 span, .crumb, .figures dt, .figures dd + dd, figcaption, footer, time, th { color: var(--soft) }
small, .crumb, .figures dt, .figures dd + dd, figcaption, footer, table { font-size: .875rem }
figcaption { margin: 0 0 1rem 3rem }
h2 small, h3 small { font-weight: 400; margin-left: .5em }
code { font: .8125rem/1.5 ui-monospace, Menlo, "DejaVu Sans Mono", monospace; background: var(--wash); padding: .125rem .375rem; border-radius: .25rem }

.figures { display: grid; grid-auto-flow: column; grid-auto-columns: 1fr; border-block: 1px solid var(--line) }
.figures div { padding: 1rem 1.25rem 1.125rem 0 }
.figures div + div { border-left: 1px solid var(--line); padding-left: 1.25rem }
.figures dt + dd { font-size: 1.625rem; font-weight: 600; letter-spacing: -.01em }

table { border-collapse: collapse; width: 100%; overflow-wrap: break-word }
th, td { text-align: left; vertical-align: top; padding: .5rem .75rem .5rem 0; border-top: 1px solid var(--line) }
thead th { border-top: 0; font-weight: 400 }
.story td:first-child, .story td:last-child { width: 7rem }
.scroll { overflow-x: auto }

svg { display: block; overflow: visible }
svg:where(:not(.graph)) { width: 100% }
svg text { fill: var(--soft); font-size: .75rem; paint-order: stroke; stroke: var(--paper); stroke-width: .25rem; stroke-linejoin: round }
.plot { overflow: hidden }
.picture { height: 13rem; width: calc(100% - 7rem); margin: 2.25rem 4rem 2rem 3rem; font-size: .75rem }
.grid, .stem { stroke: var(--line) }
.usual { fill: var(--wash) }
.limit { stroke: var(--red); stroke-dasharray: 5 4 }
svg .bad { fill: var(--red) }
.odd { fill: var(--amber); fill-opacity: .25 }
.band { fill: var(--blue); fill-opacity: .14 }
.line { fill: none; stroke: var(--blue); stroke-width: 2; stroke-linejoin: round; vector-effect: non-scaling-stroke }
.ahead { stroke-dasharray: 2 4 }
.without { stroke: var(--soft); stroke-width: 1.5; stroke-dasharray: 6 4 }

.bars { height: 1.1rem; min-width: clamp(5rem, 25vw, 12rem); margin-top: .1rem }
.key { display: inline-block; width: .6rem; height: .6rem; margin-right: .4rem }

.timeline { margin-top: 1.25rem }
.timeline th, .timeline td { border: 0 }
.timeline tbody th { font-weight: 400; padding: 0 1.25rem 0 0; vertical-align: middle; color: var(--ink); white-space: nowrap; width: 1% }
.timeline td { padding: 0; vertical-align: middle; height: 2rem }
.timeline td:last-child { text-align: right; white-space: nowrap; padding-left: 1.25rem; width: 1% }
.timeline svg { height: 2rem }
.span { stroke-width: .6rem; stroke-linecap: round }

.seen { --tone: var(--soft) }
.acted { --tone: var(--blue) }
.held { --tone: var(--green) }
.missed { --tone: var(--red) }
.other { --tone: var(--amber) }
circle, .bars rect { fill: var(--tone) }
.span { stroke: var(--tone) }
.key, .moments li::before { background: var(--tone) }
svg .number { fill: var(--paper); stroke: none; font-weight: 600 }

.moments { counter-reset: moment }
.moments li { counter-increment: moment; display: grid; grid-template-columns: 1.25rem 5.25rem 1fr; gap: .75rem; padding: .5rem 0 }
.moments li::before {
  content: counter(moment); display: grid; place-items: center; width: 1.25rem; height: 1.25rem; margin-top: .15rem;
  border-radius: 50%; color: var(--paper); font-size: .75rem; font-weight: 600;
}
.moments dl div { display: grid; grid-template-columns: 4.5rem 1fr 4.5rem 1fr; gap: 0 .75rem; font-size: .875rem; padding-top: .25rem }
.moments dt { color: var(--soft) }

.next li { border-top: 1px solid var(--line); padding: .875rem 0 1rem; display: grid; gap: .5rem; justify-items: start }
.next .picture { height: 6rem; margin-top: 1.5rem }
.next small { display: inline-block }
.figures + figure { padding-top: 1rem }
details { margin-top: 1.5rem; border-top: 1px solid var(--line) }
summary { cursor: pointer; padding: .625rem 0 }
ul li { padding: .25rem 0 }
.written { overflow-wrap: anywhere }
.written .is-heading { margin-top: .75rem; font-weight: 600 }
.written .is-warning::before { content: "! " }
.written blockquote { margin: .25rem 0; padding-left: .75rem; border-left: 3px dotted var(--line); font-style: italic }
.written code { display: block; padding-left: calc(.5rem + 2ch); text-indent: -2ch; border-left: 3px solid; white-space: break-spaces; font-variant-ligatures: none; direction: ltr; unicode-bidi: bidi-override }
.written code i { background: radial-gradient(circle, #8889 1px, transparent 1.5px) }
.log { white-space: pre-wrap; font: .75rem/1.6 ui-monospace, Menlo, "DejaVu Sans Mono", monospace; padding-bottom: 1rem }

@media (max-width: 45rem) {
  main { padding: 1.5rem 1.125rem 2.5rem }
  .figures { grid-auto-flow: row }
  .figures div + div { border-left: 0; border-top: 1px solid var(--line); padding-left: 0 }
  .timeline tr { display: grid; grid-template-columns: 1fr auto; margin: 0 .75rem }
  .timeline td:nth-child(2) { grid-area: 2 / 1 / 3 / 3 }
  .timeline td:last-child { width: auto }
  .timeline tbody svg, .timeline tbody td:nth-child(2) { height: 1.25rem }
  .moments li { grid-template-columns: 1.25rem 1fr; gap: 0 .75rem }
  .moments li > div { grid-column: 2 }
  .moments dl div { grid-template-columns: 4.5rem 1fr }
}
@media print {
  :root { ${light} --paper: #fff; font-size: 10pt }
  main { max-width: none; padding: 0 }
  figure, tr, li { break-inside: avoid }
  h2, h3 { break-after: avoid }
  a { text-decoration: none }
}
`;
