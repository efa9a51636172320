/**
 * `node tools/bundle.ts FOLDER` compiles the program into that folder, with the code that it uses from packages. Only
 * the `dependencies` and `peerDependencies` of package.json are loaded from node_modules.
 * Finding, reading and linking some 800 small modules would take most of a command's time, so those that commands share
 * are joined into a few files.
 */
import { cpSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { build, type Plugin } from 'rolldown';
import { ko } from '../model/locales/ko.ts';
import { assertMovable, writeBundledPackages } from './bundled-packages.ts';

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
const copiedAsWritten = ['web/browser', 'engines/hosts/packages/host', 'api/response-schemas.json'];

const builtName = (id: string) => relative(root, id).replace(/\.ts$/, '.js');

const { dependencies, peerDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const installedNames = Object.keys({ ...dependencies, ...peerDependencies });

/** A bundled package may need another version than the installed one, so only our own imports are left to Node.js. */
const installedPackages: Plugin = {
  name: 'installed-packages',
  resolveId: {
    filter: { id: new RegExp(`^(${installedNames.join('|')})(/|$)`) },
    handler: (id, importer) => (importer?.includes('/node_modules/') ? null : { id, external: true }),
  },
};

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

/** Every command decodes its configuration, but only a named encoding such as CP949 needs these large tables. */
const encodingTablesAsFile: Plugin = {
  name: 'encoding-tables-as-file',
  resolveId: {
    filter: { id: /^\.\/multi-byte\.encodings\.json$/ },
    handler(id, importer) {
      this.emitFile({ type: 'asset', fileName: 'encodings.json', source: readFileSync(join(dirname(importer!), id)) });
      return { id: '../encodings.json', external: true };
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

const { output } = await build({
  cwd: root,
  input: { 'cli/main': 'cli/main.ts' },
  platform: 'node',
  // Bundled packages try to load these, and work without them.
  external: [/\.node$/, 'cpu-features', 'react-devtools-core'],
  plugins: [installedPackages, lazyBuiltIns, koreanAsJson, encodingTablesAsFile, ownPaths],
  // By default this is a warning, and the program fails only when it reaches the import.
  onLog: (level, log, report) => report(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log),
  checks: { pluginTimings: false, ineffectiveDynamicImport: false },
  output: {
    dir: folder,
    chunkFileNames: 'chunks/[name].js',
    comments: { legal: true, annotation: false, jsdoc: false },
    // Libraries recognize errors and messages by the names of their classes.
    keepNames: true,
    codeSplitting: {
      groups: Object.entries(sharedFiles).map(([name, modules]) => ({
        name: `shared-${name}`,
        test: (id) => modules.includes(id.slice(root.length + 1)),
      })),
    },
  },
});
for (const path of copiedAsWritten) cpSync(join(root, path), join(folder, path), { recursive: true });
const chunks = output.filter((file) => file.type === 'chunk');
for (const { modules } of chunks) assertMovable(modules);
const moduleIds = chunks.flatMap((chunk) => chunk.moduleIds);
writeBundledPackages(folder, moduleIds);
