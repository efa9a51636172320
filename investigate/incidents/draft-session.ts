import { redactText } from '../../agent/knowledge/redact.ts';
import { llmLanguageNames } from '../../agent/plan/model/options.ts';
import { refusalIn } from '../../agent/plan/proposals/draft.ts';
import {
  investigatedDraftSchema,
  parseInvestigatedDraft,
} from '../../agent/plan/proposals/investigated-draft-schema.ts';
import { blameIn } from '../../agent/plan/proposals/named-moves.ts';
import type { DraftChecker } from '../../agent/ports.ts';
import { noIncident } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { DraftBrief, DraftSubjects, InvestigationReport } from '../../model/investigation/investigated-draft.ts';
import type { InvestigationToolCall, LlmUsage, ToolFact } from '../../model/investigation/investigation.ts';
import { investigationTools, isObjectTool } from '../../model/investigation/investigation-tools.ts';
import { inLanguage } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { widerPatchHelp } from '../../model/patches/wider-repairs.ts';
import type { Statement } from '../../model/statement.ts';
import type { InvestigationTranscript } from '../../views/answers/investigator.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import { callsPerStepMax } from '../llm/budget.ts';
import type { PromptOptions } from '../llm/turns.ts';
import { type LlmInvestigator, zeroLlmUsage } from '../llm-investigator.ts';
import { promptText, promptWithFacts, serializeForLlm } from '../prompts.ts';
import { checkResult, withCheck } from './check-tool.ts';
import { withCompactFacts } from './compact-facts.ts';
import { followUpCalls, type InvestigationSubject, openingCalls, shortenQuietLog } from './opening.ts';
import { reportOf } from './report.ts';

/** The share of the budget that the first draft may use. The rest is kept for a correction. */
const firstShare = 0.8;
const correctionSteps = 3;
/** The share of a prompt that one repeated text, such as a refused draft, may take. */
const echoShare = 0.2;
/** Room for reasoning and a report, so that the first reply need not be repeated. */
const reportTokens = 4_096;

/** Each runs the guard and the twin in the control loop. */
const checksMax = 6;

/** What an investigation gains under the policy's `modelMoves`. */
interface Naming {
  readonly earlier: readonly { readonly finding: object; readonly inspects: boolean }[];
  subjectsOf(shown: readonly ToolFact[]): DraftSubjects;
}

/** What the model has read and spent for one investigation and its corrections, which share one budget. */
export class DraftSession {
  readonly looks: InvestigationTranscript['looks'][number][] = [];
  /** The findings so far. They outlive a refused draft and a failed correction. */
  report: InvestigationReport | null = null;
  readonly #consultant: LlmInvestigator;
  readonly #callTool: (call: ToolCall) => Promise<InvestigationToolCall>;
  readonly #shown = new Set<ToolFact>();
  readonly #naming: Naming | undefined;
  /** Repeated in each new prompt, which has no earlier tool calls. */
  readonly #checked: object[] = [];
  #checkCount = 0;
  #factCount = 0;
  #spent = zeroLlmUsage;
  #lastReply = '';

  constructor(
    consultant: LlmInvestigator,
    callTool: (call: ToolCall) => Promise<InvestigationToolCall>,
    naming?: Naming,
  ) {
    this.#naming = naming;
    this.#consultant = consultant;
    this.#callTool = callTool;
  }

  /** Gives the model what the rules found, where there is no incident to read it from. */
  tell(finding: readonly string[]): void {
    const facts = finding.map((text) => ({ id: 'finding', text: sanitizeText(text) }));
    this.#keep(
      { by: 'rules', tool: 'incidents', about: '', facts, leftOut: 0, problem: null },
      this.#consultant.nowMs(),
    );
  }

  async open(subject: InvestigationSubject, inventory: Inventory | null): Promise<void> {
    const { isAlways } = this.#consultant;
    await this.#readAhead(openingCalls(subject, inventory, isAlways));
    if (!isAlways) return;
    const calls = followUpCalls(subject, inventory, this.looks, this.#naming !== undefined);
    await this.#readAhead(calls, this.#naming && shortenQuietLog);
  }

  /** Notes why the planner sent the change back. */
  refuse({ why, diff }: NonNullable<DraftBrief['refused']>): void {
    if (this.report?.change)
      this.report = {
        ...this.report,
        change: { ...this.report.change, refusedBecause: why, ...(diff?.length ? { diff } : {}) },
      };
  }

  async run(brief: DraftBrief, reserved: LlmUsage, signal: AbortSignal, checker?: DraftChecker) {
    const consultant = this.#consultant;
    const { isAlways, investigationBudget } = consultant;
    const left = eachBudget((what) =>
      Math.max(0, Math.min(reserved[what], investigationBudget[what] - this.#spent[what])),
    );
    const mayDraft = brief.mayPatch || brief.moves.length > 0 || Boolean(brief.actions?.length);
    const mayBeCorrected = brief.refused === null && mayDraft;
    const allowed = mayBeCorrected
      ? {
          ...left,
          steps: Math.max(left.steps - correctionSteps, Math.ceil(left.steps * firstShare)),
          tokens: left.tokens * firstShare,
        }
      : left;
    // A patch that may not be applied is still the clearest way to show a fix.
    const hasObjects = this.looks.some(({ tool, facts }) => isObjectTool(tool) && facts.length > 0);
    const wantsPatch = brief.mayPatch || (isAlways && hasObjects);
    const language = llmLanguageNames[consultant.access.language ?? 'en'];
    const reading = consultant.readTool((call) => this.#look(call));
    const tool =
      checker && brief.actions && mayDraft ? withCheck(reading, (change) => this.#check(change, checker)) : reading;
    const result = await consultant.converse({
      system: (form) =>
        systemPrompt(form, allowed.steps, language, wantsPatch ? patchHelp(brief) : 'The patch must be null.') +
        (brief.actions ? promptText('name-moves.md') : ''),
      user: ({ rejected }, bytesMax) =>
        this.#show(promptWithFacts(this.#task(brief, rejected, bytesMax), this.looks, bytesMax)),
      tool: { ...tool, read: async (...call) => this.#show(await tool.read(...call)) },
      replySchema: investigatedDraftSchema({ ...brief, mayPatch: wantsPatch }),
      isValid: (text) => this.#take(text),
      ...(isAlways && { replyTokens: reportTokens }),
      allowed,
      signal,
    });
    this.#spent = eachBudget((what) => this.#spent[what] + result.spent[what]);
    this.#lastReply = 'text' in result.reply ? result.reply.text : '';
    return { ...result, ...this.#read() };
  }

  #read(): { shown: ToolFact[]; subjects?: DraftSubjects } {
    const shown = [...this.#shown];
    return { shown, ...(this.#naming && { subjects: this.#naming.subjectsOf(shown) }) };
  }

  async #check(change: object, checker: DraftChecker): Promise<string> {
    if (++this.#checkCount > checksMax) return JSON.stringify({ problem: `not run: at most ${checksMax} checks` });
    const read = this.#read();
    // Only the change is checked, so any cause and citation will do.
    const reply = JSON.stringify({ cause: 'check', evidence: read.shown[0]?.id, ...change });
    const usage = { model: this.#consultant.access.model, promptTokens: 0, completionTokens: 0 };
    const refusal = refusalIn(await new Promise((done) => checker({ ok: true, reply, ...read, ...usage }, done)));
    const result = checkResult(refusal);
    this.#checked.push({ draft: sanitizeText(JSON.stringify(change)), ...result });
    return serializeForLlm(result);
  }

  /** Keeps the findings of any reply, and returns whether it is well-formed. */
  #take(reply: string): boolean {
    // The reply may repeat an earlier finding without citing it.
    const isInspected = (fact: ToolFact) =>
      this.#naming?.earlier.some(({ inspects }) => inspects) ||
      this.looks.some(({ tool, facts }) => investigationTools[tool].inspects && facts.includes(fact));
    const { shown, subjects } = this.#read();
    const report = reportOf(reply, shown, isInspected, this.report);
    this.report = report && { ...this.report, ...report, ...blameIn(reply, subjects) };
    return parseInvestigatedDraft(reply) !== undefined;
  }

  /** Keeps the order of the calls, so that the same cluster gives the same request. */
  async #readAhead(calls: readonly ToolCall[], shorten = (found: InvestigationToolCall) => found): Promise<void> {
    const startMs = this.#consultant.nowMs();
    // A read that failed must not look like one that found nothing. That nothing has changed is a finding too.
    const isTelling = ({ tool, facts, problem }: InvestigationToolCall) =>
      facts.length > 0 || (problem !== null && this.#consultant.isAlways) || (this.#naming && tool === 'changes');
    for (const found of await Promise.all(calls.map((call) => this.#callTool(call))))
      if (isTelling(found)) this.#keep({ ...shorten(found), by: 'rules' }, startMs);
  }

  async #look(call: ToolCall): Promise<InvestigationToolCall> {
    const startMs = this.#consultant.nowMs();
    return this.#keep({ ...(await this.#callTool(call)), by: 'model' }, startMs);
  }

  /** Numbers the facts, so that a citation means one log line or field rather than all of its source. */
  #keep(found: InvestigationToolCall, startMs: number): InvestigationToolCall {
    const facts = found.facts.map(({ id, text }) => ({ id: `${id}#${++this.#factCount}`, text }));
    const look = { ...found, facts, startMs, endMs: this.#consultant.nowMs() };
    this.looks.push(look);
    return look;
  }

  /** A fact that did not fit, or was withheld as an order, cannot be cited. */
  #show(message: string): string {
    for (const fact of this.looks.flatMap(({ facts }) => facts))
      if (message.includes(JSON.stringify(fact))) this.#shown.add(fact);
    return this.#naming ? withCompactFacts(message) : message;
  }

  #task(
    { incidentId, moves, actions, mayPatch, tried, refused }: DraftBrief,
    rejected: string | null,
    bytesMax: number,
  ): object {
    const echo = (text: string) => redactText(text).slice(0, Math.max(0, bytesMax * echoShare));
    const say = (what: Statement) => echo(inLanguage('en', () => renderStatement(what)));
    return {
      ...(incidentId !== noIncident && { incident: incidentId }),
      moves,
      actions,
      earlier: this.#naming?.earlier.map(({ finding }) => finding),
      ...(this.#checked.length > 0 && { checked: this.#checked }),
      mayPatch,
      tried: tried.map(({ plan, result }) => `${say(plan)}: ${result}`),
      ...(rejected && { previousReply: echo(rejected) }),
      ...(refused && { refused: { draft: echo(this.#lastReply), code: refused.code, why: say(refused.why) } }),
    };
  }
}

function eachBudget(of: (what: keyof LlmUsage) => number): LlmUsage {
  return { steps: of('steps'), tokens: of('tokens'), cost: of('cost'), timeMs: of('timeMs') };
}

/** The brief of an investigation that only explains. */
export const explainOnly: DraftBrief = { incidentId: noIncident, moves: [], mayPatch: false, tried: [], refused: null };

function patchHelp({ mayPatch }: DraftBrief): string {
  const use = mayPatch
    ? 'If only a patch beyond these bounds would help, draft it: the operator is shown it as a diff.'
    : 'No patch will be applied now, but the operator is shown it as a diff.';
  return [promptText('patch.md').trim(), widerPatchHelp, use].join('\n');
}

function systemPrompt(
  { offersTools, rejected }: PromptOptions,
  steps: number,
  language: string,
  patch: string,
): string {
  const turn = offersTools
    ? `Use the tool look until you know the cause. You have ${steps} turns at most, each with up to ${callsPerStepMax} calls.`
    : 'This is your last turn, and you have no tools: answer now.';
  return promptText('investigate-and-draft.md')
    .replace(
      '{{turn}}',
      rejected === null ? turn : `${turn} Your previous reply was not the JSON object described below.`,
    )
    .replace('{{patch}}', () => patch)
    .replace('{{language}}', language);
}
