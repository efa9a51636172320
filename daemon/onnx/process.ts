/** Runs one ONNX file for daemon/onnx/runner.ts, and is the only place that loads the runtime. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import { Worker } from 'node:worker_threads';
import { env, InferenceSession, Tensor } from 'onnxruntime-web';
import { minutesAhead } from '../../model/own-model.ts';

export type Reply = { readonly output: number[] } | { readonly problem: string };

const [file, sha256, task] = process.argv.slice(2);

// A model in an endless loop would not notice that the agent was killed.
const endWithParent = `setInterval(() => process.ppid === ${process.ppid} || process.kill(process.pid, 'SIGKILL'), 1000)`;
new Worker(endWithParent, { eval: true, execArgv: [] }).unref();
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
  // A classifier gives its label first and its probabilities last, that of the positive class at the end.
  const name = session.outputNames.at(-1)!;
  const feeds = { [session.inputNames[0]!]: new Tensor('float32', input, [1, input.length]) };
  const { data, size } = (await session.run(feeds, [name]))[name]!;
  if (task === 'forecast' ? size !== minutesAhead : size < 1 || size > 2) {
    throw new Error(`it returns ${size} numbers; expected ${task === 'forecast' ? minutesAhead : '1 or 2'}`);
  }
  return Array.from(data as Float32Array, Number).slice(task === 'forecast' ? 0 : -1);
}

/** mlflow.onnx.log_model moves larger weights into files of their own, unless it is told not to. */
function problemOf(error: Error | undefined): string {
  const message = String(error?.message ?? error);
  if (!/external data/i.test(message)) return message.replace(/\s+/g, ' ').slice(0, 500);
  return 'its weights are in external files; save it as one file, with save_as_external_data=False';
}

const reply = (said: Reply) => process.send!(said);
process.on('message', (input: number[]) => {
  infer(input).then(
    (output) => reply({ output }),
    (error) => reply({ problem: problemOf(error) }),
  );
});
