/**
 * `node tools/bundle.ts FOLDER` compiles the program into that folder. Finding, reading and linking some 800 small
 * modules took most of a command's time, so those that commands share are joined into a few files.
 */
import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { build, type Plugin } from 'rolldown';
import { ko } from '../model/locales/ko.ts';

const root = join(import.meta.dirname, '..');
const folder = resolve(process.argv[2] ?? join(root, 'dist'));

/** Each file holds these modules and what they import, except what an earlier file holds. */
const sharedFiles = {
  program: ['cli/program.ts', 'cli/start-cache.ts'],
  client: ['cli/cached-config.ts', 'cli/read-view.ts', 'cli/since.ts'],
  views: ['cli/commands/status/status.ts', 'cli/commands/why/why.ts'],
  yaml: ['node_modules/yaml/dist/index.js'],
  schemas: ['config/config.ts', 'daemon/integrations.ts'],
};
/** The packages that short commands load, and the bundler's helpers. All others stay in node_modules. */
const joinedNames: string[] = JSON.parse(readFileSync(join(root, 'tools/joined-packages.json'), 'utf8'));
const joinedPackages = new RegExp(`^(${joinedNames.join('|')}|@oxc-project/runtime)(/|$)`);
const copiedAsWritten = ['web/browser', 'engines/hosts/packages/host', 'api/response-schemas.json'];

const isOurs = (id: string) => /\.tsx?$/.test(id);
const builtName = (id: string) => relative(root, id).replace(/\.ts$/, '.js');

/** An `import` of a built-in module runs all its lazy getters; those of `node:http` load a second HTTP client. */
const lazyBuiltIns: Plugin = {
  name: 'lazy-built-ins',
  renderChunk: (code) =>
    code
      .replace(/^import "node:.+";$/gm, '')
      .replace(
        /^import (\{.+\}|[\w$]+) from ("node:.+");$/gm,
        (_, names: string, id) =>
          `const ${names.replaceAll(' as ', ': ')} = globalThis.process.getBuiltinModule(${id});`,
      ),
};

/** The Korean catalogue is large. As JSON it is parsed several times faster, and only by those who read Korean. */
const koreanAsJson: Plugin = {
  name: 'korean-as-json',
  load: {
    filter: { id: /\/model\/locales\/korean-texts\.ts$/ },
    handler() {
      this.emitFile({ type: 'asset', fileName: 'model/locales/ko.json', source: JSON.stringify(ko) });
      return `import { readFileSync } from 'node:fs';
        let texts;
        export const koreanTexts = () => (texts ??= JSON.parse(readFileSync(new URL('ko.json', import.meta.url), 'utf8')));`;
    },
  },
};

/** The two ways in which a module names a file that is loaded by path, such as that of a worker thread. */
const pathReference = /siblingWorkerUrl\(import\.meta\.url, '(.+?)'\)|`([^`]+)\$\{extname\(import\.meta\.url\)\}`/g;

/** Keeps `import.meta.url` at the module's own path, and builds the files that it finds from there. */
const ownPaths: Plugin = {
  name: 'own-paths',
  transform: {
    filter: { id: /\.ts$/, code: 'import.meta.url' },
    handler(code, id) {
      for (const [, sibling, path] of code.matchAll(pathReference)) {
        const file = join(dirname(id), `${sibling ?? path}.ts`);
        this.emitFile({ type: 'chunk', id: file, fileName: builtName(file) });
      }
      return code.replaceAll('import.meta.url', `new URL('__DIST__/${builtName(id)}', import.meta.url).href`);
    },
  },
  renderChunk: (code, { fileName }) => code.replaceAll('__DIST__', relative(dirname(fileName), '.')),
};

function licensesOf(moduleIds: readonly string[]): string {
  const packages = new Set(moduleIds.flatMap((id) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? []));
  const files = [...packages]
    .sort()
    .flatMap((cwd) => globSync('{LICENSE,license}*', { cwd }).map((name) => join(cwd, name)));
  return files.map((file) => `${file.split('node_modules/').at(-1)}\n\n${readFileSync(file, 'utf8')}`).join('\n\n');
}

const { output } = await build({
  cwd: root,
  // The benchmark of the terminal UI imports the second.
  input: { 'cli/main': 'cli/main.ts', 'tui/components/app': 'tui/components/app.tsx' },
  platform: 'node',
  external: (id, importer = '') => /^[@a-z]/.test(id) && isOurs(importer) && !joinedPackages.test(id),
  plugins: [lazyBuiltIns, koreanAsJson, ownPaths],
  checks: { pluginTimings: false, ineffectiveDynamicImport: false },
  output: {
    dir: folder,
    chunkFileNames: 'chunks/[name].js',
    comments: false,
    codeSplitting: {
      groups: Object.entries(sharedFiles).map(([name, modules]) => ({
        name: `shared-${name}`,
        test: (id) => modules.includes(id.slice(root.length + 1)),
      })),
    },
  },
});
for (const path of copiedAsWritten) cpSync(join(root, path), join(folder, path), { recursive: true });
const moduleIds = output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
writeFileSync(join(folder, 'THIRD-PARTY-LICENSES'), licensesOf(moduleIds));
