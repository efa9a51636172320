import type { FutileRollbackReason } from '../../cluster/inventory-terms.ts';
import { t } from '../language.ts';

interface Unready {
  workload: string;
  unready: number;
  replicas: number;
}

const notReady = ({ workload, unready, replicas }: Unready) =>
  t`${unready} of ${replicas} replicas of ${workload} are not ready`;

function defectText({ reason, detail = '' }: FutileRollbackReason): string {
  switch (reason) {
    case 'needs-the-same':
      return t`the previous version also needs ${detail}; restore that first`;
    case 'only-restarted':
      return t`the previous version differs only by a restart; check the configuration and dependencies that it reads at startup`;
    case 'fails-too':
      return t`no replica of the previous version is ready either`;
    case 'rolled-back-from':
      return t`the previous version was itself rolled back`;
  }
}

/** Messages on why a restart or a rollback would not fix the cause. */
export const sharedCauseMessages = {
  'dependency-down': (it: Unready & { dependency: string; desired: number }) =>
    it.desired === 0
      ? t`${notReady(it)}, and its dependency ${it.dependency} is scaled to 0; scale that up first`
      : t`${notReady(it)}, and its dependency ${it.dependency} has 0 of ${it.desired} replicas ready; restore that first`,
  'dependency-just-back': ({ dependency }: { dependency: string }) =>
    t`the dependency ${dependency} has just started; waiting for the replicas to reconnect`,
  'first-restart-unverified': ({ instances }: { instances: readonly string[] }) =>
    t`waiting to see whether the restart of ${instances.join(', ')} helps`,
  'restart-did-not-help': (it: Unready & { instances: readonly string[] }) =>
    t`${notReady(it)}, and restarting ${it.instances.join(', ')} did not help; check what they share: dependencies, configuration, network`,
  'restart-group-too-large': (it: Unready & { count: number; most: number }) =>
    t`${notReady(it)}, so a shared cause is likely: at most ${it.most} are restarted at once, not ${it.count}`,
  'rollback-cannot-help': ({ workload, defect }: { workload: string; defect: FutileRollbackReason }) =>
    t`rolling back ${workload} cannot help: ${defectText(defect)}`,
};
