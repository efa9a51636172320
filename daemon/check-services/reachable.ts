import { type OutboundSettings, pickOutboundSettings } from '../../config/outbound.ts';
import { findOutboundError } from '../../net/error.ts';
import { OutboundHttp } from '../../net/http-client.ts';
import { sendToReceiver } from '../../notifiers/send.ts';

/**
 * Checks that the credentials can be read and that the server answers, for a URL that must not be requested. The
 * request goes to another path of the same server.
 * @throws OutboundError
 */
export async function checkReachable(settings: OutboundSettings, url: URL): Promise<void> {
  await new OutboundHttp(settings).headers(url);
  await sendToReceiver(pickOutboundSettings(settings), `${url.origin}/homeostat-doctor`, {
    method: 'OPTIONS',
    bytesMax: 0,
  }).catch((error) => {
    if (findOutboundError(error)?.kind !== 'redirect') throw error;
  });
}
