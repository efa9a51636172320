import { alertsCommands } from './alerts/definition.ts';
import { askCommands } from './ask/definition.ts';
import { auditCommands } from './audit/definition.ts';
import { backtestCommands } from './backtest/definition.ts';
import { changeCommands } from './change/definition.ts';
import { chaosCommands } from './chaos/definition.ts';
import { chatCommands } from './chat/definition.ts';
import { completionCommands } from './completion/definition.ts';
import { configCommands } from './config/definition.ts';
import { controlCommands } from './control/definition.ts';
import { demoCommands } from './demo/definition.ts';
import { describeCommands } from './describe/definition.ts';
import { doctorCommands } from './doctor/definition.ts';
import type { CliCommandEntry } from './entry.ts';
import { feedbackCommands } from './feedback/definition.ts';
import { fleetCommands } from './fleet/definition.ts';
import { forecastCommands } from './forecast/definition.ts';
import { hostsCommands } from './hosts/definition.ts';
import { incidentCommands } from './incident/definition.ts';
import { initCommands } from './init/definition.ts';
import { keepCommands } from './keep/definition.ts';
import { mapCommands } from './map/definition.ts';
import { mcpCommands } from './mcp/definition.ts';
import { modelsCommands } from './models/definition.ts';
import { patchCommands } from './patch/definition.ts';
import { planCommands } from './plan/definition.ts';
import { playbookCommands } from './playbook/definition.ts';
import { policyCommands } from './policy/definition.ts';
import { profileCommands } from './profile/definition.ts';
import { trackRecordCommands } from './record/definition.ts';
import { replayCommands } from './replay/definition.ts';
import { reportCommands } from './report/definition.ts';
import { reviewCommands } from './review/definition.ts';
import { runDaemonCommands } from './run/definition.ts';
import { scanCommands } from './scan/definition.ts';
import { shadowCommands } from './shadow/definition.ts';
import { sourcesCommands } from './sources/definition.ts';
import { statusCommands } from './status/definition.ts';
import { storeCommands } from './store/definition.ts';
import { tuiCommands } from './tui/definition.ts';
import { webCommands } from './web/definition.ts';
import { whyCommands } from './why/definition.ts';

/** Every CLI command. Within a command group, the help lists them in this order. */
export const cliCommands: readonly CliCommandEntry[] = [
  ...runDaemonCommands,
  ...shadowCommands,
  ...demoCommands,
  ...tuiCommands,
  ...chatCommands,
  ...statusCommands,
  ...scanCommands,
  ...webCommands,
  ...mcpCommands,
  ...sourcesCommands,
  ...describeCommands,
  ...incidentCommands,
  ...whyCommands,
  ...replayCommands,
  ...controlCommands,
  ...planCommands,
  ...changeCommands,
  ...patchCommands,
  ...feedbackCommands,
  ...forecastCommands,
  ...mapCommands,
  ...auditCommands,
  ...storeCommands,
  ...askCommands,
  ...policyCommands,
  ...playbookCommands,
  ...profileCommands,
  ...alertsCommands,
  ...reportCommands,
  ...trackRecordCommands,
  ...modelsCommands,
  ...backtestCommands,
  ...fleetCommands,
  ...hostsCommands,
  ...chaosCommands,
  ...initCommands,
  ...reviewCommands,
  ...keepCommands,
  ...doctorCommands,
  ...configCommands,
  ...completionCommands,
];
