import type { ToolAnnotations } from '@modelcontextprotocol/server';
import { z } from 'zod';
import type { InvestigationToolCall } from '../../model/investigation/investigation.ts';
import {
  investigationToolNames,
  investigationTools,
  type ToolName,
} from '../../model/investigation/investigation-tools.ts';
import type { Brief } from '../../model/plans/brief.ts';
import { type ProposalResult, proposalStepsMax } from '../../model/plans/proposal.ts';
import { argumentsSchemaOfTool } from '../../views/answers/tool-call.ts';
import type { DecisionView } from '../../views/decision.ts';
import type { IncidentView } from '../../views/incident.ts';
import type { IncidentPage } from '../../views/incident-page.ts';
import type { Overview } from '../../views/overview.ts';
import { type McpApiClient, McpToolError } from './api-client.ts';
import {
  mcpDecisionSummary,
  mcpIncidentPage,
  mcpIncidentSummary,
  mcpProposalSummary,
  mcpStatusSummary,
} from './briefs.ts';
import { patchHelp } from './proposal-help.ts';

/* An MCP tool definition. Its description is read by an LLM, so it is not translated. */

export interface McpTool {
  readonly description: string;
  readonly inputSchema: z.ZodObject;
  readonly annotations: ToolAnnotations;
  readonly run: (api: McpApiClient, input: never) => Promise<object>;
}

const readOnly = { readOnlyHint: true, destructiveHint: false, idempotentHint: true, openWorldHint: false };

function tool<Shape extends z.ZodRawShape>(
  description: string,
  shape: Shape,
  run: (api: McpApiClient, input: z.output<z.ZodObject<Shape>>) => Promise<object>,
  annotations: ToolAnnotations = readOnly,
): McpTool {
  // Reject unknown arguments: silently ignoring a misspelt filter would return a plausible but wrong answer.
  return { description, inputSchema: z.strictObject(shape), annotations, run };
}

function readingTool(name: ToolName): McpTool {
  const { means, quotes, inspects } = investigationTools[name];
  const run = async (api: McpApiClient, input: object) => {
    const query = new URLSearchParams({ ...input, tool: name });
    const { facts, leftOut, problem, note } = await api<InvestigationToolCall>(`/v1/look?${query}`);
    if (problem !== null) throw new McpToolError({ code: 'QUERY_NOT_ANSWERED', message: problem, hint: null });
    return { facts, leftOut, note };
  };
  const description =
    quotes || inspects
      ? `${means}. Quotes untrusted text; needs the scope ${inspects ? 'inspect' : 'logs'}.`
      : `${means}.`;
  return tool(description, argumentsSchemaOfTool(name).shape, run, { ...readOnly, openWorldHint: quotes === true });
}

/** Extracts the number from an id. Only digits reach the URL path, so an id cannot change the route. */
const numberOf = (id: string) => String(Number(id.replace(/\D/g, '')));
const incidentPath = (id: string) => `/v1/incidents/INC-${numberOf(id).padStart(4, '0')}`;

const incident = z
  .string()
  .regex(/^(?:INC-|inc-)?\d{1,12}$/, 'must be the id of an incident, such as INC-0042')
  .describe('an id such as INC-0042');

const step = z.strictObject({
  action: z.string().describe('the action of a move, such as workload.scale'),
  target: z.string().describe('the target of that move, such as workload/worker'),
  value: z.string().nullish().describe('one of the values of that move, such as "+2"; default: its first'),
});

const proposal = {
  incident: incident.nullish().describe('such as INC-0042; default: the open incident of the target, if there is one'),
  patch: z.string().optional().describe(patchHelp.object),
  set: z
    .union([z.array(z.string()), z.record(z.string(), z.unknown())])
    .optional()
    .describe(patchHelp.set),
  steps: z
    .array(step)
    .min(1)
    .max(proposalStepsMax)
    .optional()
    .describe('instead of patch and set: actions to run in this order'),
  clears: z
    .array(z.string())
    .nullish()
    .describe('ids of the signals that must end for the plan to succeed, from `why` on the incident; optional'),
  reason: z.string().max(500).nullish().describe('your evidence, in a sentence or two; the approver reads it'),
};

async function sendProposal(
  api: McpApiClient,
  { incident: id, set, ...rest }: z.output<z.ZodObject<typeof proposal>>,
  suffix: '' | '/check',
): Promise<object> {
  const texts = Array.isArray(set)
    ? set
    : set && Object.entries(set).map(([field, value]) => `${field}=${JSON.stringify(value)}`);
  const path = `${id ? incidentPath(id) : '/v1'}/proposals${suffix}`;
  return mcpProposalSummary(await api<ProposalResult>(path, { ...rest, set: texts }));
}

/** A result's lists and strings are cut at 50 items and 1,000 characters, so each section becomes lists of its lines. */
function mcpBrief({ text }: Brief): object {
  const linesMax = 50;
  const sections = text
    .trim()
    .split('\n\n')
    .flatMap((section) => {
      const lines = section.split('\n');
      return Array.from({ length: Math.ceil(lines.length / linesMax) }, (_, part) =>
        lines.slice(part * linesMax, (part + 1) * linesMax),
      );
    });
  return { sections };
}

/** All MCP tools, for both transports. None of them can approve, override, pause, resume or edit the policy. */
export const mcpTools: Readonly<Record<string, McpTool>> = {
  status: tool(
    'Start here: the mode, SLOs, open incidents, what waits for a person, and recent actions.',
    { namespace: z.string().max(100).optional().describe('only the incidents of this namespace') },
    async (api, { namespace }) => mcpStatusSummary(await api<Overview>('/v1/status'), namespace),
  ),
  past_incidents: tool(
    'Resolved incidents, newest first, 20 at a time. If there are more, pass `next` as `before`.',
    { before: incident.optional() },
    async (api, { before }) =>
      mcpIncidentPage(
        await api<IncidentPage>(
          `/v1/incidents?state=resolved&limit=20${before ? `&before=INC-${numberOf(before)}` : ''}`,
        ),
      ),
  ),
  why: tool(
    'Explains an incident (causes, raised signals, decisions, timeline) or a decision (state, plan, rehearsal, verdict, ' +
      'approval, outcome). Use it to follow a proposal.',
    {
      id: z
        .string()
        .regex(/^(?:INC|inc|D|d)-\d{1,12}$/, 'must be an id such as INC-0042 or D-12')
        .describe('an id such as INC-0042 or D-12'),
    },
    async (api, { id }) =>
      /^d/i.test(id)
        ? mcpDecisionSummary(await api<DecisionView>(`/v1/decisions/D-${numberOf(id)}`))
        : mcpIncidentSummary(await api<IncidentView>(incidentPath(id))),
  ),
  brief: tool(
    "One summary of an incident's application: work, workloads, changes, metrics and logs before and now, what was " +
      'tried, and the possible actions with their verdicts. Read it first. Quotes untrusted text; needs the scope logs.',
    { incident },
    async (api, input) => mcpBrief(await api<Brief>(`${incidentPath(input.incident)}/brief`)),
    { ...readOnly, openWorldHint: true },
  ),
  ...Object.fromEntries(investigationToolNames.map((name) => [name, readingTool(name)])),
  moves: tool(
    'Ready-made actions for an open incident (restart, scale, revert and others), each with the verdict that check_plan ' +
      'gives it alone with its first value. Patches are not listed: to correct a field, call check_plan with patch and set.',
    { incident },
    (api, input) => api<object>(`${incidentPath(input.incident)}/moves`),
  ),
  check_plan: tool(
    'Dry run of a patch of one object (patch and set), or of steps, which need not be listed by moves. Returns ' +
      'the change, its rehearsal and the verdict: effect ask means that you can propose it, deny that no approval helps. ' +
      `Changes and records nothing, and needs no incident. ${patchHelp.fields}`,
    proposal,
    (api, input) => sendProposal(api, input, '/check'),
  ),
  propose_plan: tool(
    'Proposes a patch or steps, with the arguments of check_plan; call that first. Nothing runs until a person approves; ' +
      'Homeostat then executes and verifies the plan, and undoes it if it did not help.',
    proposal,
    (api, input) => sendProposal(api, input, ''),
    { readOnlyHint: false, destructiveHint: false, idempotentHint: false, openWorldHint: false },
  ),
};
