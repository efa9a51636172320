import type { Integration } from '../../../agent/integration.ts';
import { blindSpotsOf } from '../../../daemon/discovery/blind-spots.ts';
import { type Stack, type StackQueue, serviceNameIn } from '../../../daemon/discovery/stack.ts';
import { lookPermissions } from '../../../model/investigation/look.ts';
import { t } from '../../../model/messages/language.ts';
import type { SurveyedGoal } from '../../../model/telemetry/metric-survey.ts';
import { minuteMs } from '../../../model/time.ts';
import { blindSpotText } from '../../stack-text.ts';
import { rolesSection } from './prepare-night.ts';
import { type DiscoveryWithSlis, sliSection } from './set-up-slis.ts';
import { yamlText } from './yaml-text.ts';

/** Keeps the file short. The agent also watches services that have no SLO. */
const suggestionsMax = 10;
/** Off by default, so that an older configuration sends a model nothing new. */
const optIns = ['alertsAreSymptoms', 'watchCounters', 'findLimits'];

export const optInsOf = ({ example }: Integration) =>
  Object.fromEntries(optIns.filter((key) => key in example).map((key) => [key, true]));

/** The integrations, SLOs and suggestions for a discovered stack, as paragraphs of `homeostat.yaml`. */
export function discoveredSections({ scans, stack, slis, hasOwnProfiles }: DiscoveryWithSlis): string[] {
  const declare = (isAssigned: boolean) =>
    stack.queues.flatMap((queue) => (queue.consumers.length > 0 === isAssigned ? declarationOf(stack, queue) : []));
  const [queues, unassigned] = [declare(true), declare(false).slice(0, suggestionsMax)];
  const integrations = scans.map(({ integration, given }) => {
    const { kind, evaluatesSlosWith } = integration;
    const optIn = optInsOf(integration);
    const entry = yamlText([{ kind, ...given, ...optIn, ...(evaluatesSlosWith && queues.length > 0 && { queues }) }]);
    if ('looks' in integration.settings.shape && !(given && 'looks' in given))
      return `${entry}\n  # looks: [${lookPermissions.join(', ')}]   # ${t`allow the fixed, read-only commands inside containers`}`;
    if (!evaluatesSlosWith || unassigned.length === 0) return entry;
    const rest = queues.length > 0 ? prefixed('  ', yamlText(unassigned)) : yamlText({ queues: unassigned });
    return `${entry}\n${prefixed('  # ', rest)}`;
  });
  const { accepted, commented } = slis.scraping;
  integrations.push(
    ...accepted.map((entry) => yamlText([entry])),
    ...commented.map((entry) => prefixed('# ', yamlText([entry]))),
  );
  const slos = suggestedSlos(stack);
  // One look cannot tell whether the workers are idle at night.
  const ifBusy = serviceSlos(stack, 'working');
  const spots = blindSpotsOf(stack).map((spot) => `- ${blindSpotText(spot)}`);
  return [
    hasOwnProfiles ? 'profiles: [./profiles]' : [],
    `integrations:\n${prefixed('  ', integrations.join('\n'))}`,
    slis.night ? rolesSection(slis.night) : [],
    sliSection(stack, slis),
    slos.length > 0
      ? `# ${t`Suggestions: set each objective, and each bound in ms, to what your users need.`}\n${yamlText({ slos })}`
      : [],
    ifBusy.length > 0
      ? prefixed(
          '  # ',
          `# ${t`Uncomment if some task must finish every five minutes, day and night.`}\n${yamlText(ifBusy)}`,
        )
      : [],
    spots.length > 0 ? prefixed('# ', [t`NOT VISIBLE`, ...spots].join('\n')) : [],
  ].flat();
}

const prefixed = (prefix: string, text: string): string => text.replace(/^/gm, prefix);

function declarationOf(stack: Stack, { id, queries, consumers, producers, broker }: StackQueue) {
  const nameOf = (service: string) => serviceNameIn(stack, service);
  return {
    id,
    ...queries,
    consumers: consumers.map(nameOf),
    ...(producers.length > 0 && { producers: producers.map(nameOf) }),
    ...(broker !== undefined && { broker: nameOf(broker) }),
  };
}

const slugOf = (name: string): string => name.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, '-');

const goal = { objective: '99%', window: '30d' };

function serviceSlos({ services }: Stack, suffix: 'ok' | SurveyedGoal['name']) {
  return services
    .toSorted((a, b) => Number(b.isManaged) - Number(a.isManaged) || (b.requests?.perS ?? 0) - (a.requests?.perS ?? 0))
    .flatMap(({ name, requests, goals, isInfrastructure }) => {
      const queries = suffix === 'ok' ? requests : goals.find((found) => found.name === suffix);
      if (queries === undefined || isInfrastructure) return [];
      const { errors, total } = queries;
      return { id: `${slugOf(name)}-${suffix}`, entity: { kind: 'workload', id: name }, errors, total, ...goal };
    })
    .slice(0, suggestionsMax);
}

export function suggestedSlos(stack: Stack) {
  const ofQueues = stack.queues
    .filter(({ consumers }) => consumers.length > 0)
    .map(({ id }) => ({
      id: `${slugOf(id)}-on-time`,
      entity: { kind: 'queue', id },
      metric: 'queue.oldest_age',
      below: minuteMs,
      ...goal,
    }));
  return [
    ...serviceSlos(stack, 'ok'),
    ...ofQueues.slice(0, suggestionsMax),
    ...serviceSlos(stack, 'fast'),
    ...serviceSlos(stack, 'done'),
  ];
}
