import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { AgentState } from '../../agent/agent-state.ts';
import type { Integration } from '../../agent/integration.ts';
import { ingestObservations } from '../../agent/monitor/ingest.ts';
import type { Collector } from '../../agent/ports.ts';
import type { Config } from '../../config/config.ts';
import type { IntegrationPorts } from '../../daemon/open-integrations.ts';
import { linesOf, Recorder } from '../../daemon/replay/recorder.ts';
import { startSeriesSearch } from '../../daemon/start-series-search.ts';
import { SimulationKernel } from '../../sim/twin/kernel/kernel.ts';
import { Shop } from '../agent/plan/brief/shop.ts';

test.each([true, false])(
  'with writesRepairs: %s, the agent reads files, and never records them',
  async (writesRepairs) => {
    const shop = new Shop();
    const kernel = new SimulationKernel(shop.nowMs);
    const setup = async () => ({ files: [{ path: '/etc/app.conf', text: 'slots = 8' }] });
    const integrations = [{ kind: 'engine', inspector: () => ({ setup }) }] as unknown as Integration[];
    const config = {
      ...{ file: '/homeostat.yaml', slis: [], llm: { writesRepairs } },
      integrations: [{ kind: 'engine', name: 'engine', settings: {} }],
    } as unknown as Config;
    const ports = { clock: kernel, timer: kernel, calls: { take: () => true } } as unknown as IntegrationPorts;
    using search = startSeriesSearch(
      { config, integrations },
      ports,
      () => shop as unknown as AgentState,
      () => {},
    );
    const recorder = new Recorder(kernel);
    const engine: Collector = { name: 'engine', start() {}, stop() {}, readFacts() {} };
    const { collectors } = recorder.watch(search.watch({ collectors: [engine] }));
    collectors[0]!.start(
      (batch) => ingestObservations(shop.monitor, kernel.nowMs(), batch),
      () => {},
    );
    for (let second = 0; second < 6; second++) {
      await setImmediate();
      kernel.runUntilMs(kernel.nowMs() + 1_000);
    }
    expect(shop.monitor.setups.of('api')?.last.files[0]?.text).toBe(writesRepairs ? 'slots = 8' : undefined);
    expect(recorder.chunks().flatMap(linesOf)).toEqual([]);
  },
);
