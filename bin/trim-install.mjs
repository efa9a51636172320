// Runs as `postinstall`. Deletes what no running program reads from the dependencies of a global installation.
import { readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
/** Source maps, TypeScript, and the C headers of the bundled Node.js. */
const unused = /\.([cm]?[jt]s\.map|[cm]?ts)$|\/node-(bin-)?(linux|darwin)-\w+\/include$/;

function trim(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (unused.test(path) && (entry.isFile() || entry.name === 'include')) rmSync(path, { recursive: true });
    else if (entry.isDirectory()) trim(path);
  }
}

// A linked checkout is global too, and needs its types.
const isInstalledCopy = process.env.npm_config_global === 'true' && basename(dirname(root)) === 'node_modules';
try {
  if (isInstalledCopy && !process.env.HOMEOSTAT_KEEP_SOURCES) trim(join(root, 'node_modules'));
} catch (error) {
  console.error(`warning: the installation works, but was not trimmed: ${error.message}`);
}
