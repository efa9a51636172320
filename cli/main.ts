import { runCommandLine } from './program.ts';
import { openStartCache } from './start-cache.ts';

// Ignore EPIPE: a reader such as `head` may close the pipe early, and the command should still finish.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});

const integrations = async () => (await import('../daemon/integrations.ts')).builtInIntegrations;
const openCache = () => openStartCache(process.env, import.meta.filename);
process.exitCode = await runCommandLine(process.argv.slice(2), process, integrations, openCache);
