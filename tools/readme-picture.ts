import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/*
 * Writes docs/img/day.svg: the upper part of the page that `npm start` ends with, cut out of the page itself. One picture
 * serves light and dark screens, because it keeps the page's own style and paper.
 */

const root = join(import.meta.dirname, '..');
const pictureFile = join(root, 'docs', 'img', 'day.svg');

/** Pixels that the part takes at the width of the page, with room for wider typefaces. */
const size = { width: 944, height: 600 };

/** Page styles that follow the size of a window would follow the size at which the picture is shown. */
const fixed = ':root{font-size:16px}h1{font-size:2.125rem}main{padding:1.5rem 2rem}body{height:100%}';

/** The page down to the end of its timeline, as a picture. */
function readmePicture(page: string): string {
  const style = between(page, '<style>', '</style>').replace(/@media \(max-width[^@]*/, '');
  const title = between(page, '<title>', '</title>');
  const day = between(page, '<main>', '</tbody></table>')
    .replaceAll('<svg', '<svg xmlns="http://www.w3.org/2000/svg"')
    .replace(/<a [^>]*>|<\/a>/g, '');
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${size.width} ${size.height}">
<title>${title}</title>
<foreignObject width="${size.width}" height="${size.height}">
<body xmlns="http://www.w3.org/1999/xhtml"><style>${style}${fixed}</style><main>${day}</tbody></table></main></body>
</foreignObject>
</svg>
`;
}

function between(text: string, from: string, to: string): string {
  const start = text.indexOf(from);
  const end = text.indexOf(to, start);
  if (start < 0 || end < 0) throw new Error(`the page of the demo has no ${from} ... ${to} any more`);
  return text.slice(start + from.length, end);
}

// `--check REPORT` compares the picture with the report of a demo that has just run.
if (process.argv[2] === '--check') {
  if (readFileSync(pictureFile, 'utf8') !== readmePicture(readFileSync(process.argv[3]!, 'utf8'))) {
    console.error(`${pictureFile} is stale; run node tools/readme-picture.ts`);
    process.exitCode = 1;
  }
} else {
  const folder = mkdtempSync(join(tmpdir(), 'readme-picture-'));
  try {
    spawnSync(join(root, 'bin', 'homeostat'), ['demo'], { cwd: folder, stdio: ['ignore', 'inherit', 'inherit'] });
    writeFileSync(pictureFile, readmePicture(readFileSync(join(folder, 'reports', 'demo-1.html'), 'utf8')));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
