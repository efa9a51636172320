/**
 * `npm run image [-- --out FOLDER --key FILE --onnx --aws --ssh]` builds the container image archive and its SBOM. The
 * build is reproducible, and needs no registry or container engine.
 * The image holds the built program, the Node.js that runs this script and its system libraries.
 * `--key` signs the image and the SBOM.
 * `--ssh` builds the variant for the `hosts` integration. It adds this machine's `ssh`, and `sh` for ProxyJump and
 * ProxyCommand.
 */
import { execFileSync } from 'node:child_process';
import { hash, sign } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { parseArgs } from 'node:util';

const root = join(import.meta.dirname, '..');
const readJson = (file: string) => JSON.parse(readFileSync(join(root, file), 'utf8'));
const { version, files } = readJson('package.json') as { version: string; files: string[] };
const node = process.execPath;
const run = (program: string, ...args: string[]) =>
  execFileSync(program, args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 });
const digestOf = (file: string): string => hash('sha256', readFileSync(file));

const { out, key, onnx, aws, ssh } = parseArgs({
  options: {
    out: { type: 'string', default: 'out' },
    key: { type: 'string' },
    onnx: { type: 'boolean' },
    aws: { type: 'boolean' },
    ssh: { type: 'boolean' },
  },
}).values;

const extraBinaries = ssh ? ['/usr/bin/ssh', '/bin/sh'] : [];
const libraries = [
  ...new Set([node, ...extraBinaries].flatMap((program) => run('ldd', program).match(/\/\S+/g)!)),
].sort();
const variant = ssh ? '-ssh' : '';

type Locked = { version: string; integrity: string; license?: string; dependencies?: object };
const locked: Record<string, Locked> = readJson('package-lock.json').packages;

/** Where Node.js finds `name` from the package at the lock file's path `from`. */
function lockPathOf(name: string, from = ''): string {
  const path = join(from, 'node_modules', name);
  return path in locked || from === '' ? path : lockPathOf(name, from.slice(0, from.lastIndexOf('node_modules/')));
}

/** `npm sbom --omit=dev` is not used, because it omits production packages that dev tools also depend on. */
function withDependencies(names: readonly string[]): string[] {
  const paths = new Set(names.map((name) => lockPathOf(name)));
  for (const path of paths)
    for (const name of Object.keys(locked[path]!.dependencies ?? {})) paths.add(lockPathOf(name, path));
  return [...paths].sort();
}

const sdkPackages = Object.keys(readJson('package.json').peerDependencies).filter((name) =>
  name.startsWith('@aws-sdk/'),
);
const optedIn = [...(onnx ? ['onnxruntime-web'] : []), ...(aws ? sdkPackages : [])];
/** The packages in the image's node_modules, and those whose code is in dist/, by their paths in the lock file. */
const installed = withDependencies([...Object.keys(locked['']!.dependencies!), ...optedIn]);
const bundled: string[] = readJson('dist/bundled-packages.json');

function pack(folder: string, archive: string, ...what: string[]): string {
  const reproducibleFlags = [
    '--sort=name',
    '--mtime=@0',
    '--owner=0',
    '--group=0',
    '--numeric-owner',
    '--mode=a=rX',
    '--hard-dereference',
  ];
  run('tar', '-C', folder, '--format=gnu', ...reproducibleFlags, '-cf', archive, ...what);
  return `sha256:${digestOf(archive)}`;
}

/** The base layer has no package manager, and no shell except in the `--ssh` variant. */
function packBase(folder: string, archive: string): string {
  const write = (path: string, text: string, mode = 0o644) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode });
  };
  write('etc/passwd', 'homeostat:x:65532:65532::/var/lib/homeostat:\n');
  write('bin/homeostat', "#!/bin/node\nimport('/app/dist/cli/main.js');\n", 0o755);
  cpSync(node, join(folder, 'bin/node'));
  for (const tool of extraBinaries) cpSync(realpathSync(tool), join(folder, 'bin', basename(tool)));
  // The image has no ld.so.cache, so the libraries go where the loader always looks. Only the loader keeps its path.
  const placeOf = (library: string) => (basename(library).startsWith('ld-') ? library : `usr/lib/${basename(library)}`);
  for (const library of libraries) cpSync(realpathSync(library), join(folder, placeOf(library)));
  return pack(folder, archive, '.');
}

function packProgram(archive: string): string {
  const needed = installed.filter((path) => !path.includes('/node_modules/'));
  const own = files.filter((path) => !/^(!|examples$|docs$|charts$)/.test(path)).concat('examples/policies');
  // Node.js loads only one build of the ONNX runtime; the others are for browsers.
  const forBrowsers = ['ort-wasm-simd-threaded.*.wasm', 'ort.all.*', 'ort.web*', 'ort.jspi.*'];
  const excludes = ['*.map', '*.d.ts', '*.d.[cm]ts', '.bin', ...forBrowsers].map((pattern) => `--exclude=${pattern}`);
  return pack(root, archive, '--transform=s,^,app/,S', ...excludes, 'package.json', ...own, ...needed);
}

function packImage(archive: string): void {
  using work = mkdtempDisposableSync(join(tmpdir(), 'homeostat-image-'));
  const at = (name: string) => join(work.path, name);
  const config = {
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    os: 'linux',
    config: {
      User: '65532:65532',
      // Reduce memory use. By default V8's young generation grows to 192 MiB, and malloc creates an arena per thread.
      Env: ['PATH=/bin', 'NODE_ENV=production', 'NODE_OPTIONS=--max-semi-space-size=4', 'MALLOC_ARENA_MAX=2'],
      Entrypoint: ['/bin/homeostat'],
    },
    rootfs: { type: 'layers', diff_ids: [packBase(at('base'), at('base.tar')), packProgram(at('program.tar'))] },
  };
  const manifest = {
    Config: 'config.json',
    RepoTags: [`homeostat:${version}${variant}`],
    Layers: ['base.tar', 'program.tar'],
  };
  writeFileSync(at('config.json'), JSON.stringify(config));
  writeFileSync(at('manifest.json'), JSON.stringify([manifest]));
  pack(work.path, archive, 'manifest.json', 'config.json', ...manifest.Layers);
}

function toComponent(path: string): object {
  const { version, integrity, license } = locked[path]!;
  const name = path.split('node_modules/').at(-1)!;
  const [, bits, digest = ''] = /^sha(\d+)-(\S+)/.exec(integrity) ?? [];
  return {
    type: 'library',
    'bom-ref': path,
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    hashes: [{ alg: `SHA-${bits}`, content: Buffer.from(digest, 'base64').toString('hex') }],
    ...(license && { licenses: [{ expression: license }] }),
  };
}

/** CycloneDX SBOM, without fields that vary between builds. */
function billOfMaterials(archive: string): string {
  const hashesOf = (file: string) => [{ alg: 'SHA-256', content: digestOf(file) }];
  const components = [
    {
      type: 'platform',
      name: 'node',
      version: run(node, '-p', 'process.versions.node').trim(),
      hashes: hashesOf(node),
    },
    ...[...extraBinaries, ...libraries].map((file) => ({
      type: 'file',
      name: basename(realpathSync(file)),
      hashes: hashesOf(file),
    })),
    ...[...new Set([...installed, ...bundled])].sort().map(toComponent),
  ];
  const metadata = { component: { type: 'container', name: 'homeostat', version, hashes: hashesOf(archive) } };
  return JSON.stringify({ bomFormat: 'CycloneDX', specVersion: '1.5', version: 1, metadata, components }, null, 2);
}

mkdirSync(out, { recursive: true });
const [image, bill] = [`homeostat${variant}.tar`, `homeostat${variant}.cdx.json`].map((name) =>
  join(realpathSync(out), name),
) as [string, string];
packImage(image);
writeFileSync(bill, billOfMaterials(image));
for (const file of [image, bill]) {
  if (key !== undefined)
    writeFileSync(`${file}.sig`, sign('sha256', readFileSync(file), readFileSync(key)).toString('base64'));
  console.log(`${digestOf(file)}  ${file}`);
}
