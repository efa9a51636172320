/** What npm installs of this checkout, worked out without a registry. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, lstatSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../config/package-root.ts';

/** The most that an installation may take on the disk. */
export const installedBytesMax = 80_000_000;

const readJson = (file: string) => JSON.parse(readFileSync(join(packageRoot(), file), 'utf8'));

/** The folders of the packages that an installation on this system has, relative to the checkout. */
function installedPackages(): string[] {
  const locked: Record<string, { dev?: true; devOptional?: true }> = readJson('package-lock.json').packages;
  return Object.entries(locked)
    .filter(([path, { dev, devOptional }]) => path.lastIndexOf('node_modules/') === 0 && !dev && !devOptional)
    .map(([path]) => path)
    .filter((path) => existsSync(join(packageRoot(), path)));
}

/** The package's own files and folders, except the built program. */
function shippedPaths(): string[] {
  const files: string[] = readJson('package.json').files;
  return ['package.json', ...files.filter((path) => path !== 'dist' && !path.startsWith('!'))];
}

/** Gives a folder the files and packages of an installation, as links into the checkout. */
export function linkInstallation(folder: string): void {
  for (const path of [...shippedPaths(), ...installedPackages()]) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    symlinkSync(join(packageRoot(), path), join(folder, path));
  }
}

const blockBytes = 4096;
/** Counts whole blocks, as `du` does on a usual file system, whatever this one is. */
const bytesOf = (paths: readonly string[]) =>
  paths.reduce((bytes, path) => bytes + Math.ceil(lstatSync(path).size / blockBytes) * blockBytes, 0);

export const bytesOnDisk = (folder: string): number =>
  bytesOf(globSync('**', { cwd: folder }).map((path) => join(folder, path)));

/** The size of an installation with this built program. It errs upwards, since it counts all of docs/. */
export function installedBytes(builtFolder: string): number {
  const tracked = execFileSync('git', ['ls-files', '-z', '--', ...shippedPaths()], { cwd: packageRoot() });
  const inCheckout = (path: string) => join(packageRoot(), path);
  const files = String(tracked).split('\0').filter(Boolean).map(inCheckout).filter(existsSync);
  const folders = [builtFolder, ...installedPackages().map(inCheckout)];
  return folders.reduce((bytes, folder) => bytes + bytesOnDisk(folder), bytesOf(files));
}

/** Each way in which built code names a package that Node.js must find: an import, or a call of any `require`. */
const packageReference =
  /(?:^(?:import|export) (?:.* from )?|(?<!['`])\b(?:import|import\.meta\.resolve|_*require(?:\$\d+|\(\))?)\(|createRequire\(.*?\)\()"([@a-z][^"]*)"/gm;

export function packagesLoadedBy(builtFolder: string): string[] {
  const texts = globSync('**/*.js', { cwd: builtFolder }).map((file) => readFileSync(join(builtFolder, file), 'utf8'));
  return [...new Set(texts.flatMap((text) => [...text.matchAll(packageReference)].map(([, name]) => name!)))].sort();
}
