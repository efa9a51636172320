import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { selectEngineConditionTypes } from '../../model/conditions/engine-condition-types.ts';
import { phrase } from '../../model/messages/language.ts';
import { createDescribeEntityQuery, polledIntegration } from '../shared/polled-engine.ts';
import { sparkConditionTypes } from './condition-types.ts';
import { type SparkSettings, sparkSettings } from './settings.ts';

const open = async (given: SparkSettings, context: IntegrationContext) =>
  (await import('./spark.ts')).openSpark(given, context);
const openForCheck = async (given: SparkSettings, context: IntegrationContext) =>
  (await import('./spark.ts')).openSparkForOneLook(given, context, 20_000);

export const sparkIntegration: Integration<typeof sparkSettings> = {
  kind: 'spark',
  means: phrase('Spark applications on Kubernetes, on YARN or standalone, and standalone workers'),
  needs: phrase(
    'read access to the cluster manager and the drivers’ web UIs; to resubmit, the master’s REST port or the Spark operator',
  ),
  settings: sparkSettings,
  example: { urls: ['http://spark-master:8080'] },
  trust: 'engine',
  owns: ['job', 'replica-group'],
  server: {
    names: 'spark|spark-class|start-(master|worker)\\.sh|org\\.apache\\.spark\\.deploy\\.(master|worker)\\..+',
    ports: [7077],
  },
  actions: ['instance.drain', 'job.restart', 'job.enlarge', 'job.kill'],
  conditions: [...sparkConditionTypes, ...selectEngineConditionTypes('unheard', 'unfit', 'job-waiting', 'job-stalled')],
  questions: {
    stages: {
      means: phrase('its executors, and its stages with their slowest tasks'),
      about: ['job'],
      ask: createDescribeEntityQuery(open),
    },
  },
  ...polledIntegration('spark', open),
  check: polledIntegration('spark', openForCheck).check,
  checkTimeoutMs: 30_000,
  scan: async (given, context) => (await import('./scan/scan.ts')).scanSpark(given, context),
  scanTargets: [
    { name: 'spark', example: './event-log', recognizes: /^[^:]+$/, settings: (path) => ({ eventLogDir: path }) },
  ],
};
