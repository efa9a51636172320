import { asked, refused, stated } from './hazard.ts';

const lastCopy = refused(
  'GUARD_OBJECTION',
  'Takes away the last in-sync replica, the only copy of a block, or a pod that its PDB protects',
  'disruptions',
);
const killed = stated('A process that outlasts its grace period is killed in the middle of a write', 'dockerStop');
const recreated = refused(
  'GUARD_CAPACITY',
  'A strategy such as `Recreate` stops more ready pods than the limits allow',
);
const unbudgeted = refused(
  'GUARD_OBJECTION',
  'A rollout that cannot be slowed breaks a PDB, which Kubernetes does not check',
  'disruptions',
);
const olderVersion = asked('GUARD_OLDER_VERSION', 'An earlier version opens a volume that a later one has migrated');

export const workloadHazards = {
  'instance.restart': [
    lastCopy,
    asked('GUARD_RESUME_POINT', 'A job on the instance loses its state'),
    asked('GUARD_DATA_LOSS', 'A pod loses data that it keeps in ephemeral volumes'),
    killed,
  ],
  'instance.stop': [
    lastCopy,
    killed,
    refused('actuator', 'Docker deletes a `--rm` container and its anonymous volumes'),
  ],
  'instance.start': [
    asked('GUARD_RESTART_RISK', 'A one-shot task runs twice, or a JobManager starts its job empty'),
    stated('A former primary that was stopped to fence it accepts writes again; put it on hold'),
  ],
  'instance.reconnect-network': [
    stated('A container that was disconnected on purpose is reachable again; put it on hold'),
  ],
  'workload.scale': [
    refused('GUARD_DATA_LOSS', 'A scale-in deletes the PVCs of a StatefulSet with `whenScaled: Delete`'),
    stated('A database that no integration reports loses a member, or gains one while it is unhealthy', 'statefulSets'),
    refused('GUARD_DATA_LOSS', 'A scale-in on Docker deletes anonymous volumes that hold data'),
  ],
  'workload.set-resources': [recreated, stated('A memory limit below what the program needs gets each replica killed')],
  'workload.rollback': [
    olderVersion,
    stated(
      'Only the pod template goes back, not ConfigMaps or an external database. Under the presets, a rollback asks if a log, command or job mentions a migration; for a silent one, set `homeostat.dev/rollback: never`',
      'deployments',
    ),
  ],
  'workload.restart': [recreated, unbudgeted, stated('New pods pick up a moved image tag or a changed ConfigMap')],
  'workload.pause-rollout': [
    stated('Two versions keep serving, and a corrected template waits until the rollout is resumed'),
  ],
  'workload.resume-rollout': [stated('Every edit made during the pause rolls out'), unbudgeted],
  'workload.set-autoscaler': [
    stated('More replicas exhaust the connections of a shared database'),
    refused('GUARD_DATA_LOSS', 'A lower maximum removes replicas, and with `whenScaled: Delete` their PVCs'),
  ],
  'workload.keep-warm': [stated('Idle replicas are billed, and the value overrides a cluster-wide minimum of Knative')],
  'change.revert': [
    refused('GUARD_DANGLING_REFERENCE', 'Another reader loses a key, port or object that it needs'),
    refused('actuator', 'A later edit of the same field is overwritten'),
    olderVersion,
    stated('The change was a security fix, or a program depends on the new value'),
  ],
  'resource.patch': [
    refused('actuator', 'A field runs new code, grants a privilege or sends data out of the cluster'),
    refused('actuator', 'An edit made since the dry run is overwritten'),
    refused('GUARD_DANGLING_REFERENCE', 'Another reader loses a key, port or object that it needs'),
    olderVersion,
    stated('A program gives an ordinary-looking setting a harmful meaning'),
  ],
  'command.run': [
    asked('always', 'The command deletes or corrupts whatever its user can reach, and nothing undoes that'),
    refused('actuator', 'Its container can control the host or the agent, or was replaced since the preview'),
    stated('A log line that an outsider wrote has led the model to a harmful command that looks helpful'),
  ],
  'setting.change': [
    asked('always', 'The setting runs code, or a container that is created again loses the files outside its volumes'),
    refused('actuator', 'An edit made since the preview is overwritten'),
    stated('The next deploy removes the setting, because its source was not changed'),
  ],
  'traffic.shed': [stated('Valid requests are dropped')],
  'person.page': [stated('Wakes the on-call needlessly, and sends the incident’s text to the paging provider')],
} as const;
