import { isLossOfNodes } from '../../model/incident.ts';
import { t } from '../../model/messages/language.ts';
import type { Risk, RiskReport } from '../../model/simulation/risk.ts';
import { durationText } from '../../model/text.ts';
import { html } from '../html/html.ts';
import { collapsibleListHtml, type KeyFigure, renderHtmlReport } from '../html/html-report.ts';
import { lossBarsHtml } from '../html/loss-bars.ts';
import { hanging } from '../plain-text.ts';
import { reportSectionHtml } from '../reporting/sheet.ts';
import {
  adviceText,
  breachText,
  faultTitle,
  harmlessText,
  headroomText,
  lossText,
  repairText,
  unknownTexts,
} from './sentences.ts';

const rowsMax = 15;

function headline({ risks, unknown, holds }: RiskReport): string {
  if (risks.length + unknown.length === 0) return t`No fault that was played breaks an SLO.`;
  if (risks.length + holds.length === 0) return t`The effect of every fault is unknown.`;
  return t`Faults that break an SLO: ${risks.length} of ${risks.length + unknown.length + holds.length}. Unknown: ${unknown.length}.`;
}

const crumbsOf = ({ cluster, policy, horizonMs }: RiskReport) => [
  cluster,
  t`policy ${policy}`,
  t`each fault simulated for at least ${durationText(horizonMs)}`,
];

function otherSections(report: RiskReport): { heading: string; lines: string[] }[] {
  return [
    { heading: t`Headroom`, lines: report.headroom.map(headroomText) },
    { heading: t`Not known to be safe`, lines: [...report.warnings, ...unknownTexts(report)] },
    { heading: t`Harmless`, lines: report.holds.map(harmlessText) },
  ].filter(({ lines }) => lines.length > 0);
}

/** A lost machine takes many services with it, and would always head the list with what its owner knows already. */
const isOfMachines = ({ fault }: Risk): number => Number(isLossOfNodes(fault));

/** An instance whose crash and hang both break an SLO is one weakness, which the worse of the two leads. */
function weaknessesOf(risks: readonly Risk[]): { lead: string; lines: string[] }[] {
  const ordered = risks.toSorted((a, b) => isOfMachines(a) - isOfMachines(b));
  const groups = Map.groupBy(ordered, ({ fault, target }) => `${fault.replace(/^instance-.*/, 'instance')} ${target}`);
  return [...groups.values()].flatMap(([worst, ...others]) => {
    if (worst === undefined) return [];
    const also = others.map((risk) =>
      [breachText, lossText, repairText, ...(risk.advice === worst.advice ? [] : [adviceText])]
        .map((text) => text(risk))
        .join(' '),
    );
    return { lead: breachText(worst), lines: [lossText(worst), repairText(worst), adviceText(worst), ...also] };
  });
}

export function riskReportText(report: RiskReport, width: number): string {
  const { assumed } = report;
  const weaknesses = weaknessesOf(report.risks);
  const rest = ({ length }: readonly unknown[]) => (length > rowsMax ? [`    ${t`and ${length - rowsMax} more`}`] : []);
  const indented = (line: string) => hanging('    ', line, width);
  return [
    [headline(report), crumbsOf(report).join(', ')],
    ...weaknesses
      .slice(0, rowsMax)
      .map(({ lead, lines }, index) => [
        ...hanging(`${index + 1}. `.padStart(4), lead, width),
        ...lines.flatMap(indented),
      ]),
    rest(weaknesses),
    ...otherSections(report).map(({ heading, lines }) => [
      heading,
      ...lines.slice(0, rowsMax).flatMap((line) => hanging('  - ', line, width)),
      ...rest(lines),
    ]),
    [`${t`Assumed values: ${assumed.length}`}. ${t`--report FILE lists them, and every fault.`}`],
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

function figuresOf({ risks, headroom: [least] }: RiskReport): KeyFigure[] {
  const count = (...repairs: string[]) => String(risks.filter(({ repair }) => repairs.includes(repair)).length);
  return [
    { of: t`Not repaired`, value: count('no', 'blocked'), beside: t`${count('blocked')} blocked by the guard` },
    {
      of: t`Repaired by the agent`,
      value: count('alone', 'after-approval'),
      beside: t`${count('after-approval')} after an approval`,
    },
    { of: t`Headroom`, value: least ? `${least.factor}x` : t`unknown`, beside: least?.target ?? '' },
  ];
}

export function riskReportHtml(report: RiskReport): string {
  const { risks, assumed } = report;
  const bars = lossBarsHtml(
    t`fault`,
    [
      { name: t`with the agent`, tone: 'acted' },
      { name: t`without the agent`, tone: 'seen' },
    ],
    risks
      .filter(({ repair }) => repair !== 'not-played')
      .slice(0, rowsMax)
      .map((risk) => ({ name: faultTitle(risk), lost: [risk.sloMsLost, risk.sloMsLostNoAgent] })),
  );
  const rows = weaknessesOf(risks).map(({ lead, lines }) => ({ lead, text: lines.join(' ') }));
  return renderHtmlReport({
    crumbs: crumbsOf(report),
    answer: headline(report),
    ...(risks[0] && { beside: breachText(risks[0]) }),
    figures: figuresOf(report),
    body: [
      ...(risks.length === 0
        ? []
        : [
            html`<h2>${t`SLO time lost`}</h2>${bars}`,
            reportSectionHtml({ heading: t`Risks of services, then of machines, worst first`, rows }),
          ]),
      ...otherSections(report).map(
        ({ heading, lines }) => html`<h2>${heading}</h2><ul>${lines.map((line) => html`<li>${line}</li>`)}</ul>`,
      ),
      collapsibleListHtml(
        t`Assumed values: ${assumed.length}`,
        assumed.map(({ path, why }) => `${path}: ${why}`),
      ),
    ],
  });
}
