import { entityNamed, readBriefReply } from '../../agent/plan/model/reply.ts';
import { explanationText, type ModelRequest, requestOf } from '../../agent/plan/model/request.ts';
import { type EntityRef, noIncident } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { InvestigationToolCall, LlmUsage, ToolFact } from '../../model/investigation/investigation.ts';
import { investigationTools, isObjectTool } from '../../model/investigation/investigation-tools.ts';
import type { InvestigationTranscript } from '../../views/answers/investigator.ts';
import type { ToolCall } from '../../views/answers/tool-call.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';
import { callsPerStepMax } from '../llm/budget.ts';
import { longestFitting } from '../llm/fit-prompt.ts';
import type { PromptOptions } from '../llm/turns.ts';
import { type LlmInvestigator, zeroLlmUsage } from '../llm-investigator.ts';
import { loadPrompts, promptText, promptWithFacts } from '../prompts.ts';
import { withCompactFacts } from './compact-facts.ts';
import { followUpCalls, type InvestigationSubject, openingCalls, shortenQuietLog } from './opening.ts';
import { type CitableText, reportOf } from './report.ts';

/** The share of the budget that a reply with steps may use. The rest is kept for a correction. */
const firstShare = 0.8;
const correctionSteps = 3;
/** Once the model has read with its tools, the brief leaves this share of a new prompt to what they returned. */
const factsShare = 0.3;
/** Room for reasoning and findings, so that the first reply need not be repeated. */
const reportTokens = 4_096;

/** Sends a request with the read-only tools. What was read and spent carries over to the corrections of that request. */
export class ToolReading {
  readonly looks: InvestigationTranscript['looks'][number][] = [];
  readonly #consultant: LlmInvestigator;
  readonly #callTool: (call: ToolCall) => Promise<InvestigationToolCall>;
  readonly #shown = new Set<ToolFact>();
  #lastNumber: number;
  #spent = zeroLlmUsage;

  /** @param briefText the facts are numbered after its lines, so that one number cites either */
  constructor(
    consultant: LlmInvestigator,
    callTool: (call: ToolCall) => Promise<InvestigationToolCall>,
    briefText = '',
  ) {
    this.#consultant = consultant;
    this.#callTool = callTool;
    this.#lastNumber = Number(briefText.match(/(?<=^\[)\d+(?=\] )/gm)?.at(-1) ?? 0);
  }

  /** Gives the model what the rules found, where there is no incident to read it from. */
  tell(finding: readonly string[]): void {
    const facts = finding.map((text) => ({ id: 'finding', text: sanitizeText(text) }));
    this.#keep(
      { by: 'rules', tool: 'incidents', about: '', facts, leftOut: 0, problem: null },
      this.#consultant.nowMs(),
    );
  }

  /** Reads what the model will need first, where there is no brief. */
  async open(subject: InvestigationSubject, inventory: Inventory | null): Promise<void> {
    await this.#readAhead(openingCalls(subject, inventory));
    await this.#readAhead(followUpCalls(subject, inventory, this.looks), shortenQuietLog);
  }

  async ask(request: ModelRequest, reserved: LlmUsage, signal: AbortSignal) {
    const consultant = this.#consultant;
    const { question, replySchema } = request;
    const left = eachBudget((what) =>
      Math.max(0, Math.min(reserved[what], consultant.investigationBudget[what] - this.#spent[what])),
    );
    const mayBeCorrected = question.refused === undefined && question.stepKinds?.includes('menu');
    const steps = Math.max(left.steps - correctionSteps, Math.ceil(left.steps * firstShare));
    const allowed = mayBeCorrected ? { ...left, steps, tokens: left.tokens * firstShare } : left;
    const startsWithBrief = question.tools === 'beside-brief';
    const tool = consultant.readTool((call) => this.#look(withFullName(call, question.subjects)), { startsWithBrief });
    const result = await consultant.converse({
      system: (form) => request.system + toolsPrompt(form, allowed.steps, startsWithBrief),
      user: (_, bytesMax) => this.#opening(request, bytesMax),
      startsWithBrief,
      tool: { ...tool, read: async (...call) => this.#show(await tool.read(...call)) },
      replySchema,
      isValid: (text) => !('error' in readBriefReply(text, question)),
      ...(startsWithBrief
        ? { replyTokens: request.maxCompletionTokens }
        : consultant.isAlways && { replyTokens: reportTokens }),
      allowed,
      signal,
    });
    this.#spent = eachBudget((what) => this.#spent[what] + result.spent[what]);
    return result;
  }

  /** Asks only for the cause, from what has been read and told. It needs no incident. */
  async explain(allowed: LlmUsage, signal: AbortSignal) {
    // A patch that is not applied is still the clearest way to show a fix.
    const hasObjects = this.looks.some(({ tool, facts }) => isObjectTool(tool) && facts.length > 0);
    const request = requestOf(
      { prompts: loadPrompts(), language: this.#consultant.access.language ?? 'en' },
      {
        ...{ incidentId: noIncident, menu: [], subjects: [], isPredicted: true, inspects: false },
        ...{ tools: 'without-brief', stepKinds: hasObjects ? ['patch'] : [] },
      },
      explanationText,
    );
    const result = await this.ask(request, allowed, signal);
    const reply = 'text' in result.reply ? readBriefReply(result.reply.text, request.question) : null;
    const report = reply === null || 'error' in reply ? null : reportOf(reply, request.question, this.citable(''));
    return { ...result, report };
  }

  /** The model's words may rest on anything that it was shown, whether it cites that or not. */
  citable(briefText: string): CitableText {
    const inspects = this.looks.some(
      ({ tool, facts }) => investigationTools[tool].inspects && facts.some((fact) => this.#shown.has(fact)),
    );
    return { briefText, facts: [...this.#shown], inspects };
  }

  #opening(request: ModelRequest, bytesMax: number): string {
    // Without a limit, the caller only measures the brief.
    if (this.looks.length === 0 || bytesMax === Infinity) return longestFitting(request, bytesMax);
    const brief = `${longestFitting(request, (1 - factsShare) * bytesMax)}\nFACTS FROM THE TOOLS\n`;
    return brief + this.#show(promptWithFacts(this.looks, bytesMax - Buffer.byteLength(brief)));
  }

  /** Keeps the order of the calls, so that the same cluster gives the same request. */
  async #readAhead(calls: readonly ToolCall[], shorten = (found: InvestigationToolCall) => found): Promise<void> {
    const startMs = this.#consultant.nowMs();
    // A read that failed must not look like one that found nothing. That nothing has changed is a finding too.
    const isTelling = ({ tool, facts, problem }: InvestigationToolCall) =>
      facts.length > 0 || problem !== null || tool === 'changes';
    for (const found of await Promise.all(calls.map((call) => this.#callTool(call))))
      if (isTelling(found)) this.#keep({ ...shorten(found), by: 'rules' }, startMs);
  }

  async #look(call: ToolCall): Promise<InvestigationToolCall> {
    const startMs = this.#consultant.nowMs();
    return this.#keep({ ...(await this.#callTool(call)), by: 'model' }, startMs);
  }

  /** Numbers the facts, so that a citation means one log line or field rather than all of its source. */
  #keep(found: InvestigationToolCall, startMs: number): InvestigationToolCall {
    const facts = found.facts.map(({ id, text }) => ({ id: `${id}#${++this.#lastNumber}`, text }));
    const look = { ...found, facts, startMs, endMs: this.#consultant.nowMs() };
    this.looks.push(look);
    return look;
  }

  /** A fact that did not fit, or was withheld as an order, cannot be cited. */
  #show(message: string): string {
    for (const fact of this.looks.flatMap(({ facts }) => facts))
      if (message.includes(JSON.stringify(fact))) this.#shown.add(fact);
    return withCompactFacts(message);
  }
}

/** The brief shortens names. */
function withFullName(call: ToolCall, subjects: readonly EntityRef[]): ToolCall {
  const entity = call.entity === undefined ? undefined : entityNamed(call.entity, subjects);
  return entity !== undefined && !call.entity?.includes('/') ? { ...call, entity: entity.id } : call;
}

function eachBudget(of: (what: keyof LlmUsage) => number): LlmUsage {
  return { steps: of('steps'), tokens: of('tokens'), cost: of('cost'), timeMs: of('timeMs') };
}

function toolsPrompt({ offersTools, rejected }: PromptOptions, steps: number, hasBrief: boolean): string {
  const use = hasBrief
    ? 'If the brief shows the cause and its cure, answer at once, since the fault lasts while you read. Use the tool look, which needs no approval, only for a fact that would change your answer, with all your calls in one turn.'
    : 'Use the tool look until you know the cause.';
  const turn = offersTools
    ? `${use} You have ${steps} turns at most, each with up to ${callsPerStepMax} calls.`
    : 'This is your last turn, and you have no tools: answer now.';
  const again =
    rejected === null
      ? ''
      : ' Your previous reply was not the JSON object described above, or named what the menu lacks.';
  return promptText('tools.md').replace('{{turn}}', turn + again);
}
