/** `node bench/faults/export-example.ts` writes the recording that the demo points to, from a case of this benchmark. */
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { runCommandLine } from '../../cli/program.ts';
import { packageRoot } from '../../config/package-root.ts';
import { builtInIntegrations } from '../../daemon/integrations.ts';
import { readRecording } from './recording.ts';
import { replayAndRead } from './replay/replay-case.ts';
import { loadStack } from './stack.ts';

const stack = loadStack('task-queue');
const recording = readRecording(stack, '14-spoil-setting-api');
const out = join(packageRoot(), 'examples/recordings/bad-setting.jsonl.gz');
const exitCode = await replayAndRead(stack, recording, (folder) => {
  const argv = ['incident', 'export', '1', '--out', out, '--config', join(folder, 'homeostat.yaml')];
  return runCommandLine(argv, process, async () => builtInIntegrations);
});
if (exitCode === 0) {
  // The benchmark names its copy of the stack at random.
  writeFileSync(out, gzipSync(gunzipSync(readFileSync(out)).toString().replaceAll(recording.cluster, 'invoices')));
  chmodSync(out, 0o644);
}
process.exit(exitCode);
