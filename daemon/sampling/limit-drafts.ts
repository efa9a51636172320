import { createHash } from 'node:crypto';
import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { readTextOrProblem } from '../../config/files/read-text.ts';
import { replaceWholeFile } from '../../config/files/replace-file.ts';
import type { Profile } from '../../config/profile.ts';
import { parseProfile, profileFilesIn } from '../../config/profile-files.ts';
import { stampOfFiles } from '../reviewed/file-stamp.ts';

/**
 * The model's answers about limits, each a small profile that `review` lists. They are kept apart from the other
 * profiles, because an unconfirmed one of those makes every repair of its application ask.
 */
export class LimitDrafts {
  readonly #folder: string;
  #read: { readonly stamp: string; readonly profiles: readonly Profile[] } = { stamp: '', profiles: [] };

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** The same object until a file changes. One that is invalid is left out, and `review` says why. */
  profiles(): readonly Profile[] {
    const files = profileFilesIn(this.#folder).sort();
    const stamp = stampOfFiles(files);
    if (stamp === this.#read.stamp) return this.#read.profiles;
    const profiles = files.flatMap((file) => {
      const text = readTextOrProblem(file);
      const parsed = text.ok ? parseProfile(text.text, file) : text;
      return parsed.ok ? { ...parsed.value, name: basename(dirname(file)), file } : [];
    });
    this.#read = { stamp, profiles };
    return profiles;
  }

  /** A rejected draft leaves its folder behind, so its question is not asked again. */
  hasAsked(program: string, resource: string): boolean {
    const file = this.#fileOf(program, resource);
    return existsSync(file) || existsSync(`${file}.rejected`);
  }

  /** @throws the error of the file system */
  keep(program: string, resource: string, document: object): void {
    const file = this.#fileOf(program, resource);
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    replaceWholeFile(file, stringify(document));
  }

  #fileOf(program: string, resource: string): string {
    const plain = program.replaceAll(/[^\w-]+/g, '-').slice(0, 60);
    const mark = plain === program ? '' : `-${createHash('sha256').update(program).digest('hex').slice(0, 6)}`;
    return join(this.#folder, `${plain}${mark}-${resource}-limit`, 'profile.yaml');
  }
}
