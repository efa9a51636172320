import type { Condition } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import { callBudgetUsedUpMessage } from '../../../net/rest-client.ts';
import { sanitizeErrorLine } from '../../shared/error-text.ts';
import { isRequestTimeout, type KafkaBroker, type KafkaState } from '../state.ts';
import { brokerFault } from './condition.ts';

/**
 * Brokers on which the controllers and the agent's own connection disagree. Every crash and start looks like this for
 * some seconds.
 */
export function listenerConditions({ brokers, quorum, gaps }: KafkaState): Condition[] {
  // Without a confirmed quorum, dead brokers stay listed.
  if (quorum === null || gaps?.quorum?.why === 'failed') return [];
  return brokers.flatMap((broker) => {
    const { id, address, isListed, tookMs, error } = broker;
    const twin = brokers.find((one) => one.id !== id && one.isListed && one.address === address);
    if (!isListed) return tookMs !== null && twin === undefined ? fenced(broker) : [];
    const field = { path: 'advertised.listeners', value: address };
    const fix = {
      text: templated(
        phrase(
          'Set advertised.listeners to an address of this broker that clients can reach. If it is right, check DNS, firewalls, max.connections, and the listener’s TLS and SASL settings.',
        ),
      ),
    };
    if (twin !== undefined) {
      const summary = templated(
        phrase('brokers {0} and {1} both advertise {2}, so clients reach only one of them'),
        id,
        twin.id,
        address,
      );
      return brokerFault('broker-unreachable', id, { summary, field, fix });
    }
    // A broker that accepts the connection and then answers late is slow or hung.
    if (error === undefined || error === callBudgetUsedUpMessage() || isRequestTimeout(broker)) return [];
    const summary = templated(
      phrase('broker {0} is registered, but the agent cannot connect to it: {1}'),
      id,
      sanitizeErrorLine(error),
    );
    return brokerFault('broker-unreachable', id, { summary, field, fix, confidence: 0.85 });
  });
}

const controllerAdvice = phrase(
  'Check its connection to the controllers or ZooKeeper, the disk of its metadata log, and its garbage collection pauses.',
);

const fenced = ({ id, address }: KafkaBroker): Condition =>
  brokerFault('broker-fenced', id, {
    summary: templated(
      phrase('broker {0} answers at {1}, but the controllers do not count it as a member'),
      id,
      address,
    ),
    fix: { text: templated(controllerAdvice) },
  });

/** @param answering the ids of the controllers whose process responds */
export function laggingControllerConditions({ quorum, gaps }: KafkaState, answering: ReadonlySet<number>): Condition[] {
  if (quorum === null || gaps?.quorum !== undefined) return [];
  const caughtUp = quorum.voters.filter(({ isCaughtUp }) => isCaughtUp).length;
  return quorum.voters
    .filter(({ id, isCaughtUp }) => !isCaughtUp && answering.has(id))
    .map(({ id }) =>
      brokerFault('controller-lagging', id, {
        summary: templated(
          phrase(
            'controller {0} is running, but does not keep up with the leader {1}; {2} of {3} voters are caught up',
          ),
          id,
          quorum.leader,
          caughtUp,
          quorum.voters.length,
        ),
        fix: { text: templated(controllerAdvice) },
      }),
    );
}
