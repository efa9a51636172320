/** Checks the packages whose code the bundle holds, and lists them with the notices that their licenses require. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Undefined for our own modules, and for the bundler's helpers, whose ids are not paths. */
const packageFolderOf = (file: string) => /^\/(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0];
/** The key of a package in package-lock.json. */
const lockPathOf = (folder: string) => folder.slice(folder.indexOf('node_modules/'));

const namesOwnLocation = /\b(__dirname|__filename|import\.meta\.\w+|_*require(\(\))?\.resolve)\b/;
/** Why each package that asks for its own location still works from the bundle. */
const workWhenMoved: Readonly<Record<string, string>> = {
  '@colors/colors': 'Only a message of it mentions __dirname.',
  '@grpc/grpc-js': 'Its .proto files serve only the image builds of dockerode, and Homeostat builds no image.',
  dockerode: 'Its .proto files serve only image builds.',
  ink: 'Only under DEV=true does it look for files, and it runs without them.',
  ssh2: 'Its WebAssembly is inline, and its one program is for Windows.',
  undici: 'It only shortens stack traces.',
  'yoga-layout': 'Its WebAssembly is inline.',
};

/**
 * A bundled package no longer finds its own files, and fails only when it reads one.
 * @param modules the bundled code of each module, by the module's path
 * @throws Error if a package that nobody has checked may read such a file
 */
export function assertMovable(modules: Readonly<Record<string, { readonly code: string | null }>>): void {
  for (const [file, { code }] of Object.entries(modules)) {
    const name = packageFolderOf(file)?.split('node_modules/').at(-1);
    if (name === undefined || name in workWhenMoved || !namesOwnLocation.test(code ?? '')) continue;
    throw new Error(
      `${file} uses its own location, which bundling changes. Move the package that Homeostat imports to "dependencies" in package.json, or say in tools/bundled-packages.ts why ${name} works anyway.`,
    );
  }
}

/** Code that a package copied from elsewhere has its license in its own folder, so every folder above a module counts. */
function noticeFilesOf(packageFolder: string, modules: readonly string[]): string[] {
  const folders = new Set<string>();
  for (const file of modules)
    for (let folder = dirname(file); folder.startsWith(packageFolder); folder = dirname(folder)) folders.add(folder);
  return [...folders]
    .flatMap((folder) => readdirSync(folder, { withFileTypes: true }))
    .filter((entry) => entry.isFile() && /^(licen[cs]e|notice|copying)(?!.*\.([cm]?[jt]s|map)$)/i.test(entry.name))
    .map(({ parentPath, name }) => join(parentPath, name))
    .sort();
}

/** Some packages ship no license file, so the heading repeats what package.json declares. */
function noticeOf(folder: string, modules: readonly string[]): string {
  const { name, version, license, author } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const heading = [`${name}@${version}`, license, author?.name ?? author].filter(Boolean).join(', ');
  const texts = noticeFilesOf(folder, modules).map(
    (file) => `${name}${file.slice(folder.length)}\n\n${readFileSync(file, 'utf8').trim()}`,
  );
  return [`==== ${heading}`, ...texts].join('\n\n');
}

/** Writes `bundled-packages.json` and `THIRD-PARTY-LICENSES` into the built folder. */
export function writeBundledPackages(builtFolder: string, moduleIds: readonly string[]): void {
  const files = moduleIds.filter((id) => packageFolderOf(id) !== undefined);
  const modules = Map.groupBy(files, (file) => packageFolderOf(file)!);
  const folders = [...modules.keys()].sort();
  const notices = folders.map((folder) => noticeOf(folder, modules.get(folder)!));
  writeFileSync(join(builtFolder, 'bundled-packages.json'), JSON.stringify(folders.map(lockPathOf), null, 2));
  writeFileSync(join(builtFolder, 'THIRD-PARTY-LICENSES'), `${notices.join('\n\n')}\n`);
}
