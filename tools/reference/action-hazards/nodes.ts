import { asked, refused, stated } from './hazard.ts';

const tooMany = refused('GUARD_NODE_BUDGET', 'Too many nodes of a group are out of service');
const quorum = refused('GUARD_QUORUM', 'A replica group loses its quorum');
const spending = refused('GUARD_SPENDING', 'The nodes cost more than the policy’s spending ceiling');
const localData = refused(
  'GUARD_NODE_REMOVAL',
  'A local volume or the last copy of a replica is erased with the machine’s disks',
  'instanceStore',
);
const evidence = stated('Command lines, addresses and other sensitive details are copied to the agent’s disk');
const attackResumes = stated('An attack that is not over continues');

export const nodeHazards = {
  'node.cordon': [tooMany, stated('A pod whose volume is on the node stays pending if it is recreated')],
  'node.uncordon': [stated('New pods land on a node whose fault or maintenance is not over')],
  'node.drain': [
    refused('GUARD_STRANDED', 'An evicted pod can run on no other node', 'disruptions'),
    refused('GUARD_OBJECTION', 'A Job that may not run twice is evicted'),
    tooMany,
    refused('GUARD_OBJECTION', 'The drain ends halfway, at a pod that two PDBs select'),
    refused('actuator', 'The drain ends halfway, at an eviction that admission control refuses'),
    asked('GUARD_DATA_LOSS', 'A pod loses data that it keeps in ephemeral volumes'),
  ],
  'node.reboot': [quorum, stated('The machine does not boot again, and needs its console')],
  'node.park': [quorum, stated('The remaining nodes cannot carry a sudden peak')],
  'node.unpark': [stated('The node returns without the updates that it missed')],
  'node.fetch-packages': [stated('The downloads use disk space and hold the package manager’s lock')],
  'node.patch': [
    refused('GUARD_PATCH_PLAN', 'A package that the policy excludes is updated'),
    asked('GUARD_PATCH_ASK', 'A new kernel does not boot, or no earlier version is available for a rollback'),
    stated(
      'A rollback is a downgrade, which can break the host and does not undo what install scripts did to data',
      'dpkg',
    ),
  ],
  'node.restart-services': [
    refused('GUARD_PATCH_PLAN', 'A service is restarted outside a patch rollout'),
    stated('A service drops its connections, or fails on a configuration that was changed since it started'),
  ],
  'node-group.grow': [spending, stated('The new machines use up a quota that other groups need')],
  'node-group.remove-node': [localData, stated('Files that no integration reports are lost', 'instanceStore')],
  'node-group.park-node': [localData, stated('The machine may come back with another public address', 'ec2Stop')],
  'node-group.unpark-node': [spending, stated('The machine returns without the updates that it missed')],
  'node-group.set-floor': [
    spending,
    stated('The group stays large after the minimum is lowered, if nothing scales it in'),
  ],
  'node-group.reserve': [
    spending,
    stated('The autoscaler buys larger machines than the plan priced, which are billed until it removes them'),
  ],
  'evidence.save-host': [evidence],
  'evidence.save-pod': [evidence],
  'traffic.block-address': [
    refused('GUARD_PROTECTED', 'The agent, a cluster member, a gateway or a name server is locked out'),
    stated('Every user behind a shared address is blocked; list it in `containment.neverBlock`'),
  ],
  'traffic.block-destination': [
    refused('GUARD_PROTECTED', 'The host loses a database or another server in a private range'),
    stated('The host loses a public service that has moved to a new address'),
  ],
  'traffic.unblock-address': [attackResumes],
  'instance.throttle': [stated('A legitimate service becomes too slow for its callers')],
  'instance.unthrottle': [attackResumes],
  'instance.isolate': [
    refused(
      'actuator',
      'The pod only seems isolated, because it uses the host’s network or another policy allows its traffic',
    ),
    stated('The pod stops serving, but can still be reached from its own node', 'networkPolicies'),
  ],
  'instance.unisolate': [attackResumes],
  'account.lock': [
    refused('GUARD_PROTECTED', 'Root or the agent’s own account is locked'),
    asked('always', 'An operator or a service loses its login'),
  ],
  'account.unlock': [asked('always', 'Stolen credentials work again')],
} as const;
