/** Kinds of patch that the usual bounds refuse, and that have narrow bounds of their own. */
export const widerPatches = ['file-lines', 'heap-size', 'counts', 'duplicate-variable', 'image-tag'] as const;
export type WiderPatch = (typeof widerPatches)[number];

const help: Readonly<Record<WiderPatch, string>> = {
  'file-lines':
    'edit up to 10 lines of a file in a ConfigMap with data.FILE={"replace":"OLD TEXT","with":"NEW TEXT"}, once for each place ' +
    '(add "line":N if the text occurs twice; an empty "replace" inserts before that line, or appends); its readers are restarted',
  'heap-size':
    'change -Xmx, -Xms, MaxRAMPercentage or --max-old-space-size in a variable such as JAVA_OPTS, keeping the rest of it',
  counts: 'set a number in a variable such as MAX_USERS',
  'duplicate-variable': 'remove the last entry of a variable that is defined twice with env[name=NAME]=null',
  'image-tag': 'set another tag of the same image repository',
};

/** Tells a model how to write the wider patches. */
export const widerPatchHelp = `A patch may also: ${Object.values(help).join('; ')}.`;
