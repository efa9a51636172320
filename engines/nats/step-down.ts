import type { EngineActionResponse } from '../../agent/ports.ts';
import { okActionResponse, refusedActionResponse, unknownActionResponse } from '../../model/actions/action-answer.ts';

export interface NatsLeaderStepDownRequest {
  readonly streamName: string;
  /** `host:port` of servers to try. */
  readonly servers: readonly string[];
  /** Server name of the wanted successor; null lets the servers elect. */
  readonly preferred: string | null;
}

/** Without a timeout the client waits 20 s for an unresponsive server. */
const connectTimeoutMs = 1_000;

/**
 * Asks the leader of a stream to step down (`$JS.API.STREAM.LEADER.STEPDOWN`, JetStream wire API). The request is sent
 * once; without a reply, its outcome must be read back from the servers.
 */
export async function requestLeaderStepDown(
  { streamName, servers, preferred }: NatsLeaderStepDownRequest,
  timeoutMs: number,
): Promise<EngineActionResponse> {
  const { connect } = await import('@nats-io/transport-node');
  const notAfterMs = Date.now() + timeoutMs;
  const timeout = Math.max(1, Math.min(connectTimeoutMs, timeoutMs));
  const connection = await connect({
    servers: [...servers],
    timeout,
    reconnect: false,
    pingInterval: 1_000,
    maxPingOut: 2,
    name: 'homeostat',
  }).catch((error: Error) => error);
  if (connection instanceof Error) return refusedActionResponse(`no connection: ${connection.message}`);
  try {
    // A process that was suspended past the deadline must not send a stale request.
    if (Date.now() > notAfterMs) return refusedActionResponse('the action timed out before the request was sent');
    const payload = preferred === null ? '' : JSON.stringify({ placement: { preferred } });
    const subject = `$JS.API.STREAM.LEADER.STEPDOWN.${streamName}`;
    const reply = await connection.request(subject, payload, { timeout: timeoutMs });
    return read(reply.json<StepDownReply>(), streamName);
  } catch (error) {
    const { name, message } = error as Error;
    // With no responders, the request certainly had no effect.
    return name === 'NoRespondersError'
      ? refusedActionResponse('no server of the stream responded (no responders)')
      : unknownActionResponse(message);
  } finally {
    await connection.close();
  }
}

interface StepDownReply {
  readonly success?: boolean;
  readonly error?: { readonly description: string };
}

function read({ success, error }: StepDownReply, streamName: string): EngineActionResponse {
  if (success === true) return okActionResponse(`the leader of ${streamName} stepped down`);
  return refusedActionResponse(error?.description ?? 'the servers gave no reason');
}
