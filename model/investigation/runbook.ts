/** One Markdown file from the folders in `runbooks`, unredacted. */
export interface Runbook {
  readonly file: string;
  readonly text: string;
}

/** Splits a runbook at its headings. The body of each section is on one line. */
export function runbookSectionsOf(markdown: string): { heading: string; body: string }[] {
  const sections = [{ heading: '', lines: [] as string[] }];
  let isCode = false;
  for (const line of markdown.split('\n')) {
    if (line.startsWith('```')) isCode = !isCode;
    else if (!isCode && /^#+ /.test(line)) sections.push({ heading: line.replace(/^#+/, '').trim(), lines: [] });
    else if (line.trim() !== '') sections.at(-1)!.lines.push(line.trim());
  }
  return sections.map(({ heading, lines }) => ({ heading, body: lines.join(' ') }));
}
