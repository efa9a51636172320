import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { counted, type Look, largestFirst, peerName } from './look-target.ts';
import { calleeNames, socketsOf } from './sockets.ts';

export const lookAtConnections: Look = async (target) => {
  const { ports, inbound, outbound } = await socketsOf(target);
  const callees = await calleeNames(target, outbound);
  const lines = counted([
    ...outbound.map(({ state }, index) => `to ${callees[index]}, ${state}`),
    ...inbound.map(({ port, peer, state }) => `from ${peerName(target, peer)} to port ${port}, ${state}`),
  ]);
  const clients = inbound.flatMap(({ peer, state }) => (state === 'established' && target.instanceAt(peer)) || []);
  const [workloadId = '', held = []] = largestFirst(clients, (client) => client.workloadId)[0] ?? [];
  const text = phrase('{0} holds {1} of the {2} connections to {3}');
  const summary = templated(text, workloadId, held.length, inbound.length, target.id);
  const holderId = largestFirst(held, ({ id }) => id)[0]?.[0];
  return {
    lines: [`listening ports: ${ports.join(', ') || 'none'}`, ...lines],
    findings: held.length > inbound.length / 2 ? [{ cause: 'connections-held', holderId, summary }] : [],
  };
};
