import { constants, getPriority, setPriority } from 'node:os';
import { compileAgentFiles } from '../../daemon/portable-agent-files.ts';
import type { WhatIfJob } from '../../daemon/what-if-client.ts';
import { setLanguage } from '../../model/messages/language.ts';
import { captureScenario } from '../capture/capture.ts';
import { createPlayer } from './player.ts';
import { answerWhatIf } from './what-if.ts';

setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
process.on('message', ({ question, cluster, files, language }: WhatIfJob) => {
  setLanguage(language);
  const compiled = compileAgentFiles(files);
  if (compiled === null) throw new Error(`the policy ${files.policy.name} does not load`);
  const { scenario, warnings } = captureScenario(cluster);
  process.send?.(answerWhatIf(createPlayer(scenario, compiled), question, warnings));
});
