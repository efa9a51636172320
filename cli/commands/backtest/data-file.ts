import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { type ParsedTable, parseTable } from '../../../config/files/table.ts';
import { readTextFile } from '../../../config/files/text-file.ts';
import type { TableSource } from '../../../config/files/unreadable-file.ts';
import { t } from '../../../model/messages/language.ts';
import { type CliIo, type CliOptions, notFoundError, textOption, usageError } from '../../io.ts';
import { asUsageError } from '../../user-file.ts';

export function choiceOption<Choice extends string>(
  options: CliOptions,
  name: string,
  choices: readonly Choice[],
): Choice | undefined {
  const text = textOption(options, name);
  const choice = choices.find((one) => one === text?.toLowerCase());
  if (text === null || choice !== undefined) return choice;
  throw usageError(flagOf(name), t`"${text}" is not a valid value`, t`one of ${choices.join(', ')}`);
}

const flagOf = (name: string): string => `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

export function tableSourceFromOptions(file: string, options: CliOptions): TableSource {
  return {
    file,
    encoding: textOption(options, 'encoding') ?? undefined,
    column: textOption(options, 'column') ?? undefined,
    decimal: choiceOption(options, 'decimal', ['point', 'comma']),
    dateOrder: choiceOption(options, 'dateOrder', ['dmy', 'mdy', 'ymd']),
    where: [options.where ?? []].flat().map(String),
    skipInvalid: options.skipInvalid === true,
    formatOption: (option, value) => (value === undefined ? flagOf(option) : `${flagOf(option)} ${value}`),
  };
}

function textOf(io: CliIo, source: TableSource): string {
  const path = resolve(io.workDir, source.file);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw notFoundError('<file>', t`${source.file} is not a regular file`);
  return readTextFile(path, source);
}

/**
 * Reads the non-empty lines of a log file.
 * @throws CliError
 */
export function readLogFileLines(io: CliIo, file: string, options: CliOptions): string[] {
  const text = asUsageError(() => textOf(io, { ...tableSourceFromOptions(file, options), isLog: true }));
  return text
    .replaceAll('\0', '')
    .split(/\r\n|\r|\n/)
    .filter((line) => line.trim() !== '');
}

/**
 * Parses a table file and passes it to `read`.
 * @throws CliError if the file cannot be parsed or `read` rejects a column
 */
export function readTableFile<Result>(io: CliIo, source: TableSource, read: (table: ParsedTable) => Result): Result {
  return asUsageError(() => read(parseTable(textOf(io, source), source)));
}
