import { z } from 'zod';
import type { Integration } from '../../agent/integration.ts';
import { clusterSelectorSchema } from '../../config/cluster-selector.ts';
import { phrase } from '../../model/messages/language.ts';
import { certAndKeyRefinement, httpAccessSettings, httpUrlSchema, resolveHttpAccess } from '../../net/access.ts';

const settings = z
  .object({
    url: httpUrlSchema.describe('URL of one Alertmanager, including any path prefix (`/alertmanager` for Mimir)'),
    alertsAreSymptoms: z
      .boolean()
      .optional()
      .describe('whether its alerts are queried evidence, which a model may investigate; default: false'),
    only: clusterSelectorSchema
      .optional()
      .describe('alerts and silences with another value of these labels are ignored; default: `cluster.selector`'),
    ...httpAccessSettings,
  })
  .refine(...certAndKeyRefinement);

export const alertmanagerIntegration: Integration<typeof settings> = {
  kind: 'alertmanager',
  means: phrase('alerts from your own rules, and silences, which suppress pages'),
  needs: phrase('an Alertmanager from 0.16 on, or a server with its API'),
  settings,
  example: { url: 'http://10.0.0.5:9093', alertsAreSymptoms: true },
  trust: 'queried',
  selectsCluster: true,
  owns: [],
  actions: [],
  async check({ url, only, alertsAreSymptoms: _, ...given }, { signal, pathOf }) {
    const { checkAlertmanager } = await import('./check.ts');
    return checkAlertmanager({ url, ...resolveHttpAccess(given, pathOf) }, signal, only);
  },
  async open({ url, only, alertsAreSymptoms: areSymptoms, ...given }, { clock, timer, calls, pathOf }) {
    const { alertmanagerCollector } = await import('./alertmanager-collector.ts');
    const server = { url, ...resolveHttpAccess(given, pathOf) };
    return {
      ok: true,
      collector: alertmanagerCollector({ server, clock, timer, calls, areSymptoms, only }),
      actuator: null,
    };
  },
};
