import { existsSync, globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** A folder of this name holds drafts if it has the marker file; so one that a team named so by itself is still loaded. */
export const draftsFolder = 'drafts';
export const draftsMarker = '.drafts';

/** Every `NAME/playbook.yaml` in a folder, and every `ENGINE/NAME/playbook.yaml`, but no draft. */
export function playbooksIn(folder: string): string[] {
  return playbooksAndDraftsIn(folder).filter((file) => !holdsDrafts(dirname(dirname(file))));
}

export function playbooksAndDraftsIn(folder: string): string[] {
  return globSync(['*/playbook.yaml', '*/*/playbook.yaml'], { cwd: folder })
    .map((file) => join(folder, file))
    .sort();
}

function holdsDrafts(folder: string): boolean {
  return basename(folder) === draftsFolder && existsSync(join(folder, draftsMarker));
}
