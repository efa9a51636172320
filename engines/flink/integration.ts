import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { selectEngineConditionTypes } from '../../model/conditions/engine-condition-types.ts';
import { phrase } from '../../model/messages/language.ts';
import { createDescribeEntityQuery, polledIntegration } from '../shared/polled-engine.ts';
import { webScanTarget } from '../shared/web-scan-target.ts';
import { flinkConditionTypes } from './condition-types.ts';
import { type FlinkSettings, flinkSettings } from './settings.ts';

const open = async (given: FlinkSettings, context: IntegrationContext) =>
  (await import('./flink.ts')).openFlink(given, context);

const { check, open: openPolled } = polledIntegration('flink', open);

export const flinkIntegration: Integration<typeof flinkSettings> = {
  kind: 'flink',
  means: phrase('jobs and TaskManagers of a Flink cluster'),
  needs: phrase('the REST API of its JobManagers; the jar of each job that it may run again'),
  settings: flinkSettings,
  example: { urls: ['http://jobmanager:8081'] },
  trust: 'engine',
  owns: ['job'],
  conditions: [
    ...flinkConditionTypes,
    ...selectEngineConditionTypes(
      'unheard',
      'job-looping',
      'job-saturated',
      'job-waiting',
      'job-behind',
      'checkpoints-fail',
      'job-state-lost',
    ),
  ],
  server: { names: 'flink|(job|task)managers?(\\.sh)?|org\\.apache\\.flink\\.runtime\\..+', ports: [6123] },
  runbookCommands: async () => (await import('./runbook-commands.ts')).translateFlinkCommand,
  actions: ['job.rescale', 'job.stop', 'job.restart', 'job.restore'],
  questions: {
    checkpoints: {
      means: phrase('its last checkpoint, savepoint and exception'),
      about: ['job'],
      ask: createDescribeEntityQuery(open),
    },
  },
  open: openPolled,
  scan: async (given, context) => (await import('./scan.ts')).scanFlink(given, context),
  scanTargets: [
    webScanTarget({
      name: 'flink',
      example: 'http://jobmanager:8081',
      key: 'urls',
      httpPort: 8081,
      pages: /\/index\.html$/,
    }),
  ],
  async check(given, context) {
    const findings = await check(given, context);
    if (given.kubernetes === undefined) return findings;
    const { checkFlinkOperatorPermissions } = await import('./operator/permissions.ts');
    return [...findings, ...(await checkFlinkOperatorPermissions(given.kubernetes, context))];
  },
};
