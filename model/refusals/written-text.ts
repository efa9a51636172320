import { phrase } from '../messages/language.ts';
import { type WrittenRefusalCode, type WrittenStepPreview, writtenCommandCharsMax } from '../plans/written-repair.ts';
import { type Statement, templated } from '../statement.ts';
import { whyNotShown } from './shown-text.ts';
import { unknownHostIn } from './unknown-host.ts';

/* Why a step that a model wrote is never shown. These checks stop accidents; the boundary is the person. */

export type WrittenRefusal = Extract<WrittenStepPreview, { readonly ok: false }>;

export const writtenRefusal = (
  code: WrittenRefusalCode,
  template: string,
  ...values: readonly (string | number | Statement)[]
): WrittenRefusal => ({ ok: false, code, why: templated(template, ...values) });

const problems = {
  empty: phrase('The command is empty, or begins with an option. Begin it with the name of a program'),
  long: phrase('The command has {0} characters, and at most {1} are allowed. Write a shorter one that does one thing'),
  hidden: phrase(
    'The step cannot be shown as it would run: {0}. Write one line, name hosts by their names, and take secrets from the container’s variables',
  ),
  label: phrase('The step holds {0}, which only stands for hidden text. Leave that part out'),
  host: phrase('The step names the host {0}, which the application’s settings do not. Use one of its own services'),
};

/** What the redactor and the pseudonyms leave in the texts that a model reads. */
const redactionLabel = /\[(?:secret|ip|email)\]|secret~[0-9a-f]{12}/;

export function refusalOfLabelIn(text: string): WrittenRefusal | null {
  const label = redactionLabel.exec(text)?.[0];
  return label === undefined ? null : writtenRefusal('WRITTEN_NOT_SHOWN', problems.label, label);
}

export const refusalOfHiddenText = (why: string): WrittenRefusal =>
  writtenRefusal('WRITTEN_NOT_SHOWN', problems.hidden, why);

export function refusalOfHostIn(text: string, knownWords: ReadonlySet<string>): WrittenRefusal | null {
  const host = unknownHostIn(text, knownWords);
  return host === undefined ? null : writtenRefusal('WRITTEN_UNKNOWN_HOST', problems.host, host);
}

/**
 * The checks of a command that need no engine; null if it passes them.
 * @param knownWords from `knownWordsIn`; without them, hosts are not checked
 */
export function refusalOfCommand(script: string, knownWords?: ReadonlySet<string>): WrittenRefusal | null {
  if (/^\s*$|^[-+]/.test(script)) return writtenRefusal('WRITTEN_INVALID', problems.empty);
  if (script.length > writtenCommandCharsMax)
    return writtenRefusal('WRITTEN_NOT_SHOWN', problems.long, script.length, writtenCommandCharsMax);
  const why = whyNotShown(script);
  if (why !== null) return refusalOfHiddenText(why);
  return refusalOfLabelIn(script) ?? (knownWords ? refusalOfHostIn(script, knownWords) : null);
}
