/** Kinds of patch that a policy permits only by listing them in `limits.widerRepairs`. */
export const widerPatches = ['file-lines', 'heap-size', 'counts', 'duplicate-variable', 'image-tag'] as const;
export type WiderPatch = (typeof widerPatches)[number];

/** Those, and the further moves that are then offered for an incident. */
export const widerRepairs = [...widerPatches, 'dependencies', 'custom-actions', 'change-sets', 'protections'] as const;

const help: Readonly<Record<WiderPatch, string>> = {
  'file-lines':
    'edit up to 10 lines of a file in a ConfigMap with data.FILE={"replace":"OLD TEXT","with":"NEW TEXT"}, once for each place ' +
    '(add "line":N if the text occurs twice; an empty "replace" inserts before that line, or appends); its readers are restarted',
  'heap-size':
    'change -Xmx, -Xms, MaxRAMPercentage or --max-old-space-size in a variable such as JAVA_OPTS, keeping the rest of it',
  'duplicate-variable': 'remove the last entry of a variable that is defined twice with env[name=NAME]=null',
  counts: 'set a number in a variable such as MAX_USERS',
  'image-tag': 'set another tag of the same image repository',
};

/** Tells a model how to write the wider patches that a policy permits. Empty if it permits none. */
export function widerPatchHelp(permitted: readonly string[] = []): string {
  const texts = widerPatches.filter((kind) => permitted.includes(kind)).map((kind) => help[kind]);
  return texts.length === 0 ? '' : `A patch may also: ${texts.join('; ')}.`;
}
