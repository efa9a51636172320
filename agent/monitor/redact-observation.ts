import type { ExternalAlert } from '../../model/alerts/external-alert.ts';
import { parseRequestLine } from '../../model/logs/access-line.ts';
import type { ClusterEvent, InventoryObservation, LogLine, Observation } from '../../model/observation.ts';
import type { LogRedactor } from '../../model/secrets/log-redactor.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import { withoutColourCodes } from '../../model/strings/colour-codes.ts';

type Reported = Exclude<Observation, InventoryObservation>;

/**
 * Masks the secrets and personal data in the application's text, before the monitor keeps any of it. Ids, and the labels
 * by which policies select, stay. Inventories, inspections and searched series are redacted where they are read.
 */
export function redactObservation(observation: Reported, logs: LogRedactor): Reported {
  switch (observation.kind) {
    case 'log': {
      const { entity, text: written } = observation;
      const plain = written.includes('\u001b') ? withoutColourCodes(written) : written;
      const text = logs.redact(entity.id, plain);
      return text === written ? observation : { ...observation, text, ...requestOf(observation, plain) };
    }
    case 'span': {
      const name = withoutSecrets(observation.name);
      return name === observation.name ? observation : { ...observation, name };
    }
    case 'event':
      return { ...observation, attributes: redactAttributes(observation.attributes) };
    case 'alerts': {
      const silences = observation.silences?.map((one) => ({ ...one, why: withoutSecrets(one.why) })) ?? null;
      return { ...observation, alerts: observation.alerts.map(redactAlert), silences };
    }
    case 'change': {
      const { text, from, to, link } = observation.change;
      const texts = { text: withoutSecrets(text), from: orNull(from), to: orNull(to), link: orNull(link) };
      return { ...observation, change: { ...observation.change, ...texts } };
    }
    default:
      return observation;
  }
}

/** A request is counted even if a label has taken the place of a field by which it is recognized. */
function requestOf(line: LogLine, written: string): Pick<LogLine, 'request'> {
  const request = line.request ?? parseRequestLine(written);
  return request === undefined ? {} : { request: { ...request, path: request.path && withoutSecrets(request.path) } };
}

const orNull = (text: string | null): string | null => text && withoutSecrets(text);

/** The audit needs to know who acted, and the guard compares versions with those in the inventory. */
const identifyingAttributes: ReadonlySet<string> = new Set(['person', 'controller', 'version', 'previous']);

const redactAttributes = (attributes: ClusterEvent['attributes']): ClusterEvent['attributes'] =>
  Object.fromEntries(
    Object.entries(attributes).map(([key, value]) => [
      key,
      typeof value === 'string' && !identifyingAttributes.has(key) ? withoutSecrets(value) : value,
    ]),
  );

/** Its labels only say which entity it is about, and are not kept. */
function redactAlert(alert: ExternalAlert): ExternalAlert {
  const { summary, description, runbookUrl, query } = alert;
  return {
    ...alert,
    summary: withoutSecrets(summary),
    ...(description !== undefined && { description: withoutSecrets(description) }),
    runbookUrl: orNull(runbookUrl),
    query: orNull(query),
  };
}
