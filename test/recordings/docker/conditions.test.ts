import { afterEvents } from '../../engines/docker/after-events.ts';
import { faked, recorded, testCauses, testConditions } from '../harness/condition-cases.ts';

const service = (entity: RegExp, title: string) => recorded('docker/swarm', title, { phase: 'start', entity });

const events = (title: string, ...all: string[]) =>
  faked('recordings hold no events', title, async () => afterEvents(all, 60).conditions.map(({ type }) => type));

testConditions('docker', {
  'process-oom-killed': [
    events('a killed child', '10 oom'),
    events('a killed main process', '10 oom', '10.1 die 137', '11 start'),
  ],
  'swarm-tasks-missing': [service(/crashes/, 'a task that exits with 3'), service(/once/, 'a task that has completed')],
  'swarm-job-failed': [service(/report/, 'a job that exits with 5'), service(/migrate/, 'a job that has completed')],
  'swarm-update-failed': [service(/api/, 'an automatic rollback'), service(/web/, 'a rollback by an operator')],
  'swarm-unreadable': [
    recorded('docker/swarm', 'managers without a quorum', { phase: 'no-quorum' }),
    recorded('docker/swarm', 'a quorum that returns after 40 s', { phase: 'blip' }),
  ],
});

testCauses({
  // Without a quorum, `docker info` is too slow for the inventory.
  'docker/swarm': [
    'swarm-job-failed',
    'swarm-tasks-missing',
    'swarm-unreadable',
    'swarm-update-failed',
    'telemetry-lost',
  ],
});
