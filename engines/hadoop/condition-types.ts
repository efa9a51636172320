import type { ConditionType } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';
import { hadoopHealthTypes } from './health/fault.ts';

export const blocksMissingType: ConditionType = {
  id: 'blocks-missing',
  title: phrase('Files of * are unreadable'),
  layer: 'storage',
  severity: 1,
  holdDownMs: 0,
};

export const replicationStalledType: ConditionType = {
  id: 'replication-stalled',
  title: phrase('Blocks of * stay under-replicated'),
  layer: 'configuration',
  severity: 4,
  holdDownMs: 900_000,
};

export const journalLaggingType: ConditionType = {
  id: 'journal-lagging',
  title: phrase('* lags behind the edit log'),
  layer: 'instance',
  severity: 3,
  holdDownMs: 30_000,
};

const storageUnusableType: ConditionType = {
  id: 'hdfs-storage-unusable',
  title: phrase('* cannot use its storage directories'),
  layer: 'storage',
  severity: 3,
  holdDownMs: 0,
  fatalLogTexts: [
    'Incompatible clusterIDs',
    'NameNode is not formatted',
    'Too many failed volumes',
    'a gap in the edit log',
  ],
  runbook: phrase(
    'Check that the right volumes are mounted and writable. Do not format the NameNode: that discards all files.',
  ),
};

export const hadoopConditionTypes = [
  ...hadoopHealthTypes,
  storageUnusableType,
  blocksMissingType,
  replicationStalledType,
  journalLaggingType,
];
