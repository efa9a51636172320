import { metadataV12 } from '@platformatic/kafka/apis';
import { expect, onTestFinished, test } from 'vitest';
import { BrokerConnections } from '../../engines/kafka/brokers.ts';
import { kafkaSettings } from '../../engines/kafka/settings.ts';
import { canRun } from '../servers/availability.ts';
import { freePorts, LocalServers, waitTimeoutMs } from './data-engines/kafka-processes.ts';

/** An unsigned JWT, which Kafka's default validator accepts. */
const tokenOf = (sub: string) =>
  [{ alg: 'none' }, { sub, exp: 4_000_000_000 }]
    .map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`)
    .join('');

test.runIf(canRun('java'))(
  'no request fails when renewed credentials name another principal',
  { timeout: 900_000 },
  async () => {
    const processes = new LocalServers();
    onTestFinished(() => processes[Symbol.asyncDispose]());
    const [inside, sasl, controller] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
    const properties = `node.id=1
process.roles=broker,controller
listeners=INSIDE://${inside},SASL://${sasl},CONTROLLER://${controller}
listener.security.protocol.map=INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT
inter.broker.listener.name=INSIDE
controller.listener.names=CONTROLLER
controller.quorum.voters=1@${controller}
connections.max.reauth.ms=10000
sasl.enabled.mechanisms=OAUTHBEARER
listener.name.sasl.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;`;
    await processes.startKafka('broker', '4.4.0', properties, []);
    await processes.admin(inside!, 1);
    const settings = kafkaSettings.parse({
      brokers: [sasl],
      oauth: { tokenFile: processes.file('token', tokenOf('first')) },
    });
    const brokers = new BrokerConnections(settings, { pathOf: String } as never);
    onTestFinished(() => brokers.close());
    const ask = () =>
      brokers.change(sasl!, (one) => metadataV12.api.async(one, [], false, false).then(() => one.instanceId));
    const polling = { timeout: waitTimeoutMs, interval: 500 };
    await expect.poll(ask, polling).toBeDefined();
    const first = await ask();
    processes.file('token', tokenOf('second'));
    const errors: string[] = [];
    const askTwice = () =>
      Promise.all([ask(), ask()].map((one) => one.catch(({ message }) => void errors.push(message))));
    await expect.poll(askTwice, polling).not.toContain(first);
    expect(errors).toEqual([]);
    processes.file('token', 'revoked');
    await expect.poll(() => askTwice().then(() => errors[0]), polling).toMatch(/rejected|authentication/i);
  },
);
