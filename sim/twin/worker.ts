import { parentPort } from 'node:worker_threads';
import { rehearsePlans } from './rehearse.ts';
import type { TwinReply, TwinRequest } from './threaded-twin.ts';

parentPort!.on('message', ({ number, plans, snapshot }: TwinRequest) => {
  parentPort!.postMessage({ number, rehearsals: rehearsePlans(plans, snapshot) } satisfies TwinReply);
});
