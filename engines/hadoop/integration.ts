import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { selectEngineConditionTypes } from '../../model/conditions/engine-condition-types.ts';
import { phrase } from '../../model/messages/language.ts';
import { createDescribeEntityQuery, polledIntegration } from '../shared/polled-engine.ts';
import { webScanTarget } from '../shared/web-scan-target.ts';
import { hadoopConditionTypes } from './condition-types.ts';
import { type HadoopSettings, hadoopSettings } from './settings.ts';

const open = async (given: HadoopSettings, context: IntegrationContext) =>
  (await import('./hadoop.ts')).openHadoop(given, context);

export const hadoopIntegration: Integration<typeof hadoopSettings> = {
  kind: 'hadoop',
  means: phrase('DataNodes and blocks of HDFS, nodes and applications of YARN'),
  needs: phrase(
    'the web ports of NameNodes and ResourceManagers; for DataNodes also the `hdfs` command and its hosts file',
  ),
  settings: hadoopSettings,
  example: { nameNodes: ['http://namenode:9870'], resourceManagers: ['http://resourcemanager:8088'] },
  trust: 'engine',
  owns: ['replica-group', 'job'],
  conditions: [
    ...hadoopConditionTypes,
    ...selectEngineConditionTypes('unheard', 'disk-offline', 'unfit', 'unbalanced', 'job-waiting', 'job-stalled'),
  ],
  server: {
    names:
      'hadoop|hdfs|(hadoop-)?((name|data|journal)node|(resource|node)manager)s?|org\\.apache\\.hadoop\\.(hdfs|yarn)\\.server\\..+',
    ports: [8020, 8042, 8088, 8485, 9864, 9866, 9870],
  },
  runbookCommands: async () => (await import('./runbook-commands.ts')).translateHadoopCommand,
  actions: ['instance.drain', 'instance.undrain', 'instance.decommission', 'replica.rebalance', 'job.move', 'job.kill'],
  questions: {
    report: {
      means: phrase('DataNode states, files with missing blocks, and the YARN diagnostics of an application'),
      about: ['replica-group', 'job'],
      ask: createDescribeEntityQuery(open),
    },
  },
  scan: async (given, context) => (await import('./scan.ts')).scanHadoop(given, context),
  scanTargets: [
    webScanTarget({
      name: 'hdfs',
      example: 'http://namenode:9870',
      key: 'nameNodes',
      httpPort: 9870,
      httpsPort: 9871,
      pages: /\/(\w+\.html|jmx)$/,
    }),
    webScanTarget({
      name: 'yarn',
      example: 'http://resourcemanager:8088',
      key: 'resourceManagers',
      httpPort: 8088,
      httpsPort: 8090,
      pages: /\/(ws\/v1|cluster|ui2)(\/.*)?$/,
    }),
  ],
  ...polledIntegration('hadoop', open),
};
