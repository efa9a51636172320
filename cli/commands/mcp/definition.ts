import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

export const mcpCommands: readonly CliCommandEntry[] = [
  {
    name: 'mcp',
    args: '',
    summary: phrase('Serve MCP on stdio: other agents can investigate and propose plans, but not approve them'),
    options: [
      ['--url <url>', phrase('address of a remote daemon; needs --token-file or HOMEOSTAT_MCP_TOKEN')],
      [
        '--token-file <file>',
        phrase('file with the token to use; default: a dedicated MCP token, created on first use'),
      ],
      ['--print-token', phrase('print the dedicated MCP token, for a client of POST /mcp, and exit')],
    ],
    example: 'homeostat mcp --config homeostat.yaml',
    load: async () => (await import('./mcp.ts')).mcpCommand,
  },
];
