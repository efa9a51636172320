/** `init` writes the chart's values under this name, beside the configuration. */
export const valuesFileName = 'helm-values.yaml';
