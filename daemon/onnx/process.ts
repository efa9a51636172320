/**
 * Reply of the child process that runs one ONNX file for daemon/onnx/runner.ts. Only that process loads the ONNX
 * runtime.
 */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import { Worker } from 'node:worker_threads';
import { env, InferenceSession, Tensor } from 'onnxruntime-web';
import { forecastHorizonMinutes } from '../../model/prediction/own-model.ts';

export type OnnxReply = { readonly output: number[] } | { readonly problem: string };

const [file, sha256, task] = process.argv.slice(2);

// A watchdog thread kills this process if its parent dies. The main thread cannot do that while a model is stuck in a
// loop.
const exitWithParent = `setInterval(() => process.ppid === ${process.ppid} || process.kill(process.pid, 'SIGKILL'), 1000)`;
new Worker(exitWithParent, { eval: true, execArgv: [] }).unref();
setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
env.wasm.numThreads = 1;

function load(): Promise<InferenceSession> {
  const bytes = readFileSync(file!);
  if (hash('sha256', bytes) !== sha256) throw new Error(`its stored copy ${file} has changed`);
  return InferenceSession.create(bytes);
}

let session: InferenceSession | undefined;

async function infer(input: number[]): Promise<number[]> {
  session ??= await load();
  // A classifier outputs its label first and its probabilities last, with the positive class at the end.
  const name = session.outputNames.at(-1)!;
  const feeds = { [session.inputNames[0]!]: new Tensor('float32', input, [1, input.length]) };
  const { data, size } = (await session.run(feeds, [name]))[name]!;
  if (task === 'forecast' ? size !== forecastHorizonMinutes : size < 1 || size > 2) {
    throw new Error(`it returns ${size} numbers; expected ${task === 'forecast' ? forecastHorizonMinutes : '1 or 2'}`);
  }
  return Array.from(data as Float32Array, Number).slice(task === 'forecast' ? 0 : -1);
}

/**
 * Formats an inference error. Adds advice for weights in external files, which mlflow.onnx.log_model creates by default
 * for large models.
 */
function problemOf(error: Error | undefined): string {
  const message = String(error?.message ?? error);
  if (!/external data/i.test(message)) return message.replace(/\s+/g, ' ').slice(0, 500);
  return 'its weights are in external files; save it as one file, with save_as_external_data=False';
}

const reply = (message: OnnxReply) => process.send!(message);
process.on('message', (input: number[]) => {
  infer(input).then(
    (output) => reply({ output }),
    (error) => reply({ problem: problemOf(error) }),
  );
});
