import { randomBytes } from 'node:crypto';
import { addAbortSignal } from 'node:stream';
import type { BoundedOutput } from '../shared/instance-commands.ts';
import type { KubernetesApi } from '../shared/kube-api.ts';
import type { ContainerProcesses } from '../shared/run-in-container.ts';

/*
 * Reads the WebSocket of a pod's `exec`. The first byte of each message is its channel. The Kubernetes client library
 * can do this too, but loading it would use a fifth of the agent's memory.
 */

const execProtocol = 'v4.channel.k8s.io';

interface ExecStatus {
  readonly status?: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] };
}

/** The API cannot set a variable, and its audit log records the arguments. */
export function processesOfPod(api: KubernetesApi, podPath: string, container: string): ContainerProcesses {
  return {
    setsVariables: false,
    async start({ exec, stdin }, signal) {
      const query = new URLSearchParams({ container, stdout: 'true', stderr: 'true', ...(stdin && { stdin: 'true' }) });
      for (const argument of exec) query.append('command', argument);
      const socket = await api.webSocket({ path: `${podPath}/exec?${query}`, signal }, execProtocol);
      if (stdin) socket.write(inputFrames(Buffer.from(stdin)));
      return async (output, readSignal) => {
        const status = await readExecStream(addAbortSignal(readSignal, socket), output);
        return exitCodeOf(status) ?? status.message ?? '';
      };
    },
  };
}

/** Each frame is so short that its length fits into its second byte. A client must mask what it sends. */
function inputFrames(input: Buffer): Buffer {
  const frames: Uint8Array[] = [];
  for (let from = 0; from < input.length; from += shortFrameBytesMax - 1) {
    const payload = Buffer.of(inputChannel, ...input.subarray(from, from + shortFrameBytesMax - 1));
    const mask = randomBytes(4);
    frames.push(
      Buffer.of(0x80 | opcodes.binary, 0x80 | payload.length, ...mask),
      payload.map((byte, index) => byte ^ mask.readUInt8(index % 4)),
    );
  }
  return Buffer.concat(frames);
}

function exitCodeOf({ status, details }: ExecStatus): number | undefined {
  const code = status === 'Success' ? 0 : details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  return code === undefined ? undefined : Number(code);
}

const [inputChannel, statusChannel] = [0, 3];
const opcodes = { continuation: 0, binary: 2, close: 8 };
const shortFrameBytesMax = 125;
/** Servers send at most 32 KiB at a time. */
const frameBytesMax = 1_048_576;

/** @throws if the stream ends without a status */
export async function readExecStream(socket: AsyncIterable<Buffer>, output: BoundedOutput): Promise<ExecStatus> {
  let channel: number | undefined;
  let status = '';
  for await (const { opcode, isLast, payload } of framesOf(socket)) {
    if (opcode === opcodes.close) break;
    if (opcode > opcodes.close) continue;
    if (opcode !== opcodes.continuation) channel = payload[0];
    const data = payload.subarray(opcode === opcodes.continuation ? 0 : 1);
    if (channel === statusChannel) status = `${status}${data}`.slice(0, frameBytesMax);
    else output.write(data);
    if (isLast && status !== '') return JSON.parse(status) as ExecStatus;
  }
  throw new Error('the connection closed before the command ended');
}

/** RFC 6455, section 5.2. A server's frames have no mask. */
async function* framesOf(socket: AsyncIterable<Buffer>) {
  let rest = Buffer.of();
  for await (const part of socket) {
    rest = Buffer.concat([rest, part]);
    while (rest.length >= 2) {
      const [flags, short] = [rest.readUInt8(0), rest.readUInt8(1) & 0x7f];
      const start = short === 127 ? 10 : short === 126 ? 4 : 2;
      if (rest.length < start) break;
      const length = short === 127 ? Number(rest.readBigUInt64BE(2)) : short === 126 ? rest.readUInt16BE(2) : short;
      if (length > frameBytesMax) throw new Error(`a frame is longer than ${frameBytesMax} bytes`);
      if (rest.length < start + length) break;
      yield { opcode: flags & 0x0f, isLast: flags >= 0x80, payload: rest.subarray(start, start + length) };
      rest = rest.subarray(start + length);
    }
  }
}
