import { addAbortSignal, type Duplex, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { setTimeout as wait } from 'node:timers/promises';
import type { Container, Exec } from 'dockerode';
import type { BoundedOutput } from '../shared/instance-commands.ts';
import type { ContainerProcesses } from '../shared/run-in-container.ts';

const pollMs = 200;

/**
 * @param send sends the one request that starts the process
 * @param shared variables for every process, which are no secrets
 */
export function processesOfContainer(
  container: Container,
  send: (request: () => Promise<Duplex>) => Promise<Duplex> = (request) => request(),
  shared: Readonly<Record<string, string>> = {},
): ContainerProcesses {
  return {
    setsVariables: true,
    async start({ exec: args, env, user, workdir }, abortSignal) {
      // Unlike the command, its variables do not appear in the engine's events.
      const Env = Object.entries({ ...shared, ...env }).map(([name, value]) => `${name}=${value}`);
      const options = { Cmd: [...args], Env, User: user, WorkingDir: workdir, AttachStdout: true, AttachStderr: true };
      const exec = await container.exec({ ...options, abortSignal });
      const stream = await send(() => exec.start({ abortSignal }));
      return (output, signal) => readExec(exec, stream, output, signal);
    },
  };
}

/** Reads a started command to its end, and returns its exit code. */
async function readExec(exec: Exec, stream: Duplex, output: BoundedOutput, abortSignal: AbortSignal): Promise<number> {
  const sink = new Writable({
    write(part, _encoding, done) {
      output.write(part);
      done();
    },
  });
  exec.modem.demuxStream(stream, sink, sink);
  await finished(addAbortSignal(abortSignal, stream), { writable: false });
  // A pooled connection may be closed just as it is used again. The exit code is still there, so it is asked for once more.
  const inspect = () => exec.inspect({ abortSignal });
  // A command may close its output before it ends.
  for (; ; await wait(pollMs, undefined, { signal: abortSignal })) {
    const { Running, ExitCode } = await inspect().catch(inspect);
    if (!Running && ExitCode !== null) return ExitCode;
  }
}
