import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';

/** A model that answers through the relay's files is slower than one behind an API. */
export function extendPlanTimeout(agentFolder: string): void {
  const file = join(agentFolder, 'homeostat.yaml');
  const config = parseDocument(readFileSync(file, 'utf8'));
  config.setIn(['llm', 'planTimeout'], '2m');
  writeFileSync(file, config.toString({ lineWidth: 0 }));
}
