import { workloadOrSelf } from '../../agent/monitor/inventory-index.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { conditionLinesWithoutFix } from '../../model/conditions/condition-lines.ts';
import { entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { InvestigationReport } from '../../model/investigation/findings.ts';
import type { InvestigationToolCall, LlmUsage } from '../../model/investigation/investigation.ts';
import { inLanguage, t } from '../../model/messages/language.ts';
import type { Brief } from '../../model/plans/brief.ts';
import { sum } from '../../model/statistics.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { type InvestigationView, reportView } from '../../views/investigation.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import type { LlmInvestigator } from '../llm-investigator.ts';
import { ToolReading } from './tool-reading.ts';

export interface ExplainRequest {
  readonly findings: readonly Condition[];
  readonly signal?: AbortSignal | undefined;
  /** `reading` is a tool call, such as `logs api`. `tokens` counts the investigations that have ended. */
  onProgress?(progress: {
    finding: Condition;
    done: number;
    total: number;
    reading: string | null;
    tokens: number;
  }): void;
}

export interface ExplainedFindings {
  /** In the order of the findings; null for one that needs no model. */
  readonly investigations: (InvestigationView | null)[];
  readonly tokens: number;
  readonly cost: number;
}

interface ExplainSources {
  readonly consultant: LlmInvestigator;
  readonly inventory: Inventory | null;
  callTool(call: ToolCall): Promise<InvestigationToolCall>;
  /** The brief of the application that has these findings. */
  briefOf(findings: readonly Condition[]): Promise<Brief>;
}

/** Whether the rules lack a certain fix. */
export const isHardFinding = ({ fix, advisory }: Condition): boolean => !advisory && fix?.patch === undefined;

/** Investigates the hard findings, the worst first, and those of one workload together. All share `ask.perDay`. */
export async function explainConditions(
  { findings, signal = new AbortController().signal, onProgress }: ExplainRequest,
  { consultant, inventory, callTool, briefOf }: ExplainSources,
): Promise<ExplainedFindings> {
  const hard = findings.filter(isHardFinding).toSorted((a, b) => (a.severity ?? 3) - (b.severity ?? 3));
  const groups = [...Map.groupBy(hard, ({ entity }) => entityKey(workloadOrSelf(entity, inventory))).values()];
  const usages: LlmUsage[] = [];
  const spent = (what: keyof LlmUsage) => sum(usages.map((usage) => usage[what]));
  const views = new Map<Condition, InvestigationView>();
  for (const [index, group] of groups.entries()) {
    const [finding] = group;
    if (finding === undefined) continue;
    const progress = (done: number, reading: string | null) =>
      onProgress?.({ finding, done, total: groups.length, reading, tokens: spent('tokens') });
    progress(index, null);
    const tools = new ToolReading(consultant, (call) => {
      progress(index, sanitizeText([...new Set([call.tool, ...Object.values(call)])].join(' ')));
      return callTool(call);
    });
    const allowed = signal.aborted ? 'CANCELLED' : consultant.allowance(spent, consultant.investigationBudget);
    let view = viewOf(null, consultant, 0, String(allowed));
    if (typeof allowed !== 'string') {
      tools.tell(inLanguage('en', () => group.flatMap((condition) => conditionLinesWithoutFix(condition))));
      await tools.open({ entity: finding.entity, namespace: finding.object.namespace }, inventory);
      tools.tell(linesOf(await briefOf(group)));
      const { reply, report, spent: usage } = await tools.explain(allowed, signal);
      usages.push(usage);
      view = viewOf(
        report,
        consultant,
        usage.tokens,
        'text' in reply ? 'REPLY_SHAPE' : [reply.problem, reply.reason].filter(Boolean).join(': '),
      );
    }
    for (const condition of group) views.set(condition, view);
    progress(index + 1, null);
  }
  return {
    investigations: findings.map((finding) => views.get(finding) ?? null),
    tokens: spent('tokens'),
    cost: spent('cost'),
  };
}

/** Each fact gets a number by which the model cites it, so the brief's own numbers are left out. */
const linesOf = ({ text }: Brief): string[] => text.split('\n').flatMap((line) => line.replace(/^\[\d+\] /, '') || []);

/** @param problem why there is no report, if there is none */
function viewOf(
  report: InvestigationReport | null,
  { access }: LlmInvestigator,
  tokens: number,
  problem: string,
): InvestigationView {
  const view = reportView(report, access.model, tokens);
  if (report === null) return { ...view, problem };
  const { target = '', diff = [] } = report.change ?? {};
  return diff.length === 0
    ? view
    : {
        ...view,
        refused: { target, diff, reason: t`a scan changes nothing, and has not checked this change`, waits: false },
      };
}
