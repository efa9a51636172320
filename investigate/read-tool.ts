import { z } from 'zod';
import type { InvestigationToolCall } from '../model/investigation/investigation.ts';
import {
  investigationToolParameters,
  investigationTools,
  type ToolName,
  toolsInBrief,
} from '../model/investigation/investigation-tools.ts';
import { argumentsSchemaOfTool, type ToolCall } from '../views/answers/tool-call.ts';
import type { LlmConversation } from './llm/turns.ts';
import { formatToolResult } from './prompts.ts';

/**
 * Exposes all read tools as one tool with an enum parameter, because fifteen definitions would fill half of a 4k
 * context.
 * @param engineQuestions descriptions of the queries that the configured engines support
 * @param hasBrief the model has read a brief, so the tools that it sums up are only named
 */
export function combinedReadTool(
  offered: readonly ToolName[],
  engineQuestions: readonly string[],
  runTool: (call: ToolCall) => Promise<InvestigationToolCall>,
  hasBrief: boolean,
): LlmConversation['tool'] {
  const described = offered.filter((name) => !(hasBrief && toolsInBrief.includes(name)));
  const lines = described.map((name) => {
    const questions = name === 'engine' ? engineQuestions.join('; ').slice(0, engineCharsMax) : '';
    return `${name}: ${[investigationTools[name].means, questions].filter(Boolean).join('; ')}`;
  });
  if (described.length < offered.length) lines.push('The others show at length what the brief sums up.');
  const taken = new Set<string>(offered.flatMap((name) => investigationTools[name].takes));
  const parameters = Object.entries(investigationToolParameters)
    .filter(([name]) => taken.has(name))
    .map(([name, description]) => [name, { type: name === 'minutes' ? 'integer' : 'string', description }]);
  return {
    name: 'look',
    description: 'Reads facts about the cluster.',
    schema: {
      type: 'object',
      required: ['tool'],
      properties: {
        tool: { type: 'string', enum: offered, description: lines.join('\n') },
        ...Object.fromEntries(parameters),
      },
    },
    async read(name, args, bytesMax) {
      const call = callOf(name, args, offered);
      return typeof call === 'string'
        ? JSON.stringify({ problem: call })
        : formatToolResult(await runTool(call), bytesMax);
    },
  };
}

const engineCharsMax = 400;

/**
 * Parses tool arguments leniently: LLMs also call a read tool by its own name, and fill unused parameters with null, ''
 * or 0.
 */
function callOf(name: string, args: unknown, offered: readonly ToolName[]): ToolCall | string {
  const given = z.record(z.string(), z.unknown()).catch({}).parse(args);
  const tool = offered.find((one) => one === (name === 'look' ? given.tool : name));
  if (tool === undefined) return `call look with tool: one of ${offered.join(', ')}`;
  const { data, error } = argumentsSchemaOfTool(tool).safeParse(
    Object.fromEntries(Object.entries(given).filter(([, one]) => one)),
  );
  return error?.issues.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; ') ?? { ...data, tool };
}
